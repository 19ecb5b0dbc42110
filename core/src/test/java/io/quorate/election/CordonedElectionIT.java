// SPDX-License-Identifier: Apache-2.0
package io.quorate.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.observe.ClusterConditions;
import io.quorate.observe.Live;
import io.quorate.result.OperationResult;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicConsent;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each topic has the replicas [2, 3, 4]. Broker 4 is cordoned, and is lost as the only in-sync replica. */
@Tag("full")
class CordonedElectionIT {
    private static final List<String> TOPICS = List.of("by-kafka", "by-name");

    @Test
    void eachWayPastACordonThatThePlanNamesEndsWithALeader() {
        try (TestCluster cluster = TestCluster.builder()
                        .node(NodeSpec.combined(1))
                        .node(NodeSpec.broker(2))
                        .node(NodeSpec.broker(3))
                        .node(NodeSpec.broker(4))
                        .property("broker.session.timeout.ms", "9000")
                        .property("min.insync.replicas", "1")
                        .start();
                Live live = new Live(cluster)) {
            loseCordonedBrokerFour(cluster, live);
            Admin admin = cluster.admin();
            Elections elections = Quorate.connector()
                    .callTimeout(Live.LONG_ENOUGH)
                    .using(admin)
                    .elections();
            Map<TopicPartition, Integer> third = Map.of(first("by-name"), 3);

            ElectionPlan blocked = Live.until(
                    () -> elections.planUnclean(third), plan -> plan.describe().contains("cordoned"));
            assertThat(blocked.choices()).isEmpty();
            assertThat(blocked.describe()).contains("broker 4, which is cordoned", "unregister it", "name broker 2");

            Elections withoutCreate = Quorate.connector()
                    .callTimeout(Live.LONG_ENOUGH)
                    .using(denyingCreation(admin))
                    .elections();
            ElectionPlan blind = withoutCreate.planUnclean(third);
            assertThat(blind.unverified()).map(gap -> gap.subject().text()).contains("cordon of broker 4");
            ElectionResult rejected = withoutCreate.apply(blind, consent("by-name"));
            assertThat(rejected.changed()).isEqualTo(OperationResult.Changed.NOTHING);
            assertThat(rejected.describe()).contains("broker 4, which is cordoned", "unregister it");

            elections
                    .apply(elections.planUnclean(Map.of(first("by-kafka"), 2)), consent("by-kafka"))
                    .requireSuccess();
            awaitLeader(admin, "by-kafka", 2, List.of(2, 3, 4));

            Live.get(admin.unregisterBroker(4).all());
            cordon(admin, 2, AlterConfigOp.OpType.SET);
            Live.until(
                    () -> elections.planUnclean(third).describe(), text -> text.contains("Remove cordoned.log.dirs"));
            cordon(admin, 2, AlterConfigOp.OpType.DELETE);
            Live.until(() -> isRejected(admin, 2), isRejected -> !isRejected);
            elections.apply(elections.planUnclean(third), consent("by-name")).requireSuccess();
            awaitLeader(admin, "by-name", 3, List.of(2, 3));
            assertThat(Live.get(admin.listTopics().names())).containsExactlyInAnyOrderElementsOf(TOPICS);
        }
    }

    private static void loseCordonedBrokerFour(TestCluster cluster, Live live) {
        Live.get(live.admin()
                .createTopics(TOPICS.stream()
                        .map(name -> new NewTopic(name, Map.of(0, List.of(2, 3, 4))))
                        .toList())
                .all());
        live.awaitEverywhere(Live.settled(TOPICS.toArray(String[]::new)));
        cordon(live.admin(), 4, AlterConfigOp.OpType.SET);
        Live.until(() -> isRejected(live.admin(), 4), isRejected -> isRejected);
        for (int broker : List.of(2, 3, 4)) {
            cluster.stop(broker);
            live.awaitEverywhere(Live.offline(broker));
        }
        cluster.start(2, 3);
        live.awaitEverywhere(ClusterConditions.brokersOnline(Set.of(1, 2, 3)));
    }

    private static void cordon(Admin admin, int broker, AlterConfigOp.OpType operation) {
        Live.get(admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.BROKER, String.valueOf(broker)),
                        List.of(new AlterConfigOp(new ConfigEntry("cordoned.log.dirs", "*"), operation))))
                .all());
    }

    private static boolean isRejected(Admin admin, int broker) {
        return admin.createTopics(
                        List.of(new NewTopic("trial", Map.of(0, List.of(broker)))),
                        new CreateTopicsOptions().validateOnly(true))
                .all()
                .toCompletionStage()
                .handle((_, error) -> error != null)
                .toCompletableFuture()
                .join();
    }

    private static Admin denyingCreation(Admin admin) {
        return (Admin) Proxy.newProxyInstance(
                Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, (_, method, arguments) -> {
                    if (method.getName().equals("createTopics")) {
                        throw new TopicAuthorizationException("No.");
                    }
                    return method.invoke(admin, arguments);
                });
    }

    private static void awaitLeader(Admin admin, String topic, int leader, List<Integer> replicas) {
        Live.until(
                () -> Live.get(admin.describeTopics(List.of(topic)).allTopicNames())
                        .values()
                        .iterator()
                        .next()
                        .partitions()
                        .getFirst(),
                seen -> seen.leader() != null
                        && seen.leader().id() == leader
                        && seen.replicas().stream().map(Node::id).toList().equals(replicas));
    }

    private static Set<TopicConsent> consent(String topic) {
        return Set.of(new TopicConsent(topic, Risk.DATA_LOSS));
    }

    private static TopicPartition first(String topic) {
        return new TopicPartition(topic, 0);
    }
}
