// SPDX-License-Identifier: Apache-2.0
package io.quorate.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.Quorate;
import io.quorate.cluster.Gap;
import io.quorate.error.OperationInterruptedException;
import io.quorate.observe.ClusterConditions;
import io.quorate.observe.Live;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.TestClusterExtension;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicConsent;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.tools.LeaderElectionCommand;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Elections beside Kafka's own tool. Each offline topic has the replicas [4, 2, 3]: broker 4 is stopped with 100 records, broker 2 has 10,
 * and broker 3 has 90.
 */
@CanIgnoreReturnValue
@Tag("full")
class ElectionsIT {
    private static final List<Integer> ORDER = List.of(4, 2, 3);
    private static final List<String> OFFLINE =
            List.of("by-script", "by-quorate", "denied", "stuck", "interrupted", "stale", "lost", "overtaken");

    @RegisterExtension
    static final TestClusterExtension KAFKA = TestClusterExtension.of(TestCluster.builder()
            .node(NodeSpec.combined(1))
            .node(NodeSpec.broker(2))
            .node(NodeSpec.broker(3))
            .node(NodeSpec.broker(4))
            .property("broker.session.timeout.ms", "9000")
            .property("offsets.topic.num.partitions", "1")
            .property("min.insync.replicas", "1")
            .property("auto.leader.rebalance.enable", "false"));

    @TempDir
    private Path directory;

    @BeforeAll
    static void loseTheOnlyInSyncReplica() {
        TestCluster cluster = KAFKA.cluster();
        try (Live live = new Live(cluster);
                var producer = new KafkaProducer<>(
                        cluster.clientConfig(), new ByteArraySerializer(), new ByteArraySerializer())) {
            List<NewTopic> topics = new ArrayList<>(List.of(
                    new NewTopic("__consumer_offsets", Map.of(0, List.of(1))),
                    new NewTopic("preferred-by-script", Map.of(0, List.of(2, 1), 1, List.of(1, 2), 2, List.of(4, 1))),
                    new NewTopic(
                            "preferred-by-quorate", Map.of(0, List.of(2, 1), 1, List.of(1, 2), 2, List.of(4, 1)))));
            OFFLINE.forEach(name -> topics.add(new NewTopic(name, Map.of(0, ORDER))));
            Live.get(live.admin().createTopics(topics).all());
            live.awaitEverywhere(
                    Live.settled(topics.stream().map(NewTopic::name).toArray(String[]::new)));
            for (List<Integer> recordsThenStop : List.of(List.of(10, 2), List.of(80, 3), List.of(10, 4))) {
                OFFLINE.stream()
                        .flatMap(topic -> IntStream.range(0, recordsThenStop.get(0))
                                .mapToObj(_ -> producer.send(new ProducerRecord<>(topic, 0, null, new byte[100]))))
                        .toList()
                        .forEach(Live::get);
                cluster.stop(recordsThenStop.get(1));
                live.awaitEverywhere(Live.offline(recordsThenStop.get(1)));
            }
            Map.of("ahead", 100L, "level", 90L)
                    .forEach((group, offset) -> Live.get(live.admin()
                            .alterConsumerGroupOffsets(
                                    group, Map.of(first("by-quorate"), new OffsetAndMetadata(offset)))
                            .all()));
            Live.get(live.admin()
                    .alterConsumerGroupOffsets("hidden", Map.of(first("overtaken"), new OffsetAndMetadata(100)))
                    .all());
            cluster.start(2, 3);
            live.awaitEverywhere(ClusterConditions.brokersOnline(Set.of(1, 2, 3))
                    .and(state -> Stream.of("preferred-by-script", "preferred-by-quorate")
                            .filter(topic -> !Live.partition(state, topic).isr().contains(2))
                            .toList()));
        }
    }

    @Test
    void aPreferredElectionHasTheOutcomeOfKafkasTool() throws Exception {
        String printed = tool("preferred", all("preferred-by-script"));
        ElectionResult result = elections().electPreferred(all("preferred-by-quorate"));

        assertThat(printed)
                .contains("Successfully completed leader election (PREFERRED) for partitions preferred-by-script-0")
                .contains("Valid replica already elected for partitions preferred-by-script-1")
                .contains("Error completing leader election (PREFERRED) for partition: preferred-by-script-2");
        assertThat(result.elected()).isEqualTo(Map.of(first("preferred-by-quorate"), 2));
        assertThat(result.notNeeded()).containsExactly(new TopicPartition("preferred-by-quorate", 1));
        assertThat(result.failures())
                .map(Gap::describe)
                .singleElement()
                .asString()
                .contains("preferred-by-quorate-2", "broker 4, is offline");
        await("preferred-by-script", 2, List.of(2, 1));
        await("preferred-by-quorate", 2, List.of(2, 1));
    }

    @Test
    void kafkasToolElectsTheFirstLiveReplicaAndQuorateTheNewest() throws Exception {
        tool("unclean", Set.of(first("by-script")));
        await("by-script", 2, ORDER);

        ElectionPlan plan = plan("by-quorate");
        assertThat(plan.choices().getFirst().startFirst()).containsExactly(4);
        assertThat(plan.describe())
                .containsSubsequence(
                        "start or repair broker 4", "Elect broker 3", "Group ahead has committed offset 100");
        assertThat(elections().apply(plan, consent("another")).describe()).contains("Leaders elected: 0", "DATA_LOSS");
        await("by-quorate", -1, ORDER);

        ElectionResult result = elections().apply(plan, consent("by-quorate"));

        assertThat(result.isSuccess()).as(result.describe()).isTrue();
        assertThat(result.elected()).isEqualTo(Map.of(first("by-quorate"), 3));
        assertThat(result.endOffsets()).isEqualTo(Map.of(first("by-quorate"), 90L));
        assertThat(result.commitsBeyondEnd().value()).contains(Map.of("ahead", Map.of(first("by-quorate"), 100L)));
        assertThat(result.unverified())
                .as("nobody has written since the election")
                .isEmpty();
        await("by-quorate", 3, ORDER);
        assertThat(end("by-script")).isEqualTo(10);
        assertThat(end("by-quorate")).isEqualTo(90);
    }

    @Test
    void aGroupWhoseCommitAProducerHasOvertakenIsNamedInAGap() {
        ElectionPlan plan = plan("overtaken");
        try (var producer = new KafkaProducer<>(
                KAFKA.cluster().clientConfig(), new ByteArraySerializer(), new ByteArraySerializer())) {
            Elections elections = intercepting("listOffsets", call -> {
                for (int i = 0; call == 1 && i < 20; i++) {
                    Live.get(producer.send(new ProducerRecord<>("overtaken", new byte[100])));
                }
            });

            ElectionResult result = elections.apply(plan, consent("overtaken"));

            assertThat(end("overtaken")).isEqualTo(110);
            assertThat(result.isSuccess()).as(result.describe()).isTrue();
            assertThat(result.commitsBeyondEnd().gaps())
                    .map(Gap::cause)
                    .singleElement()
                    .asString()
                    .contains("[hidden]");
        }
    }

    @Test
    void theOrderIsRestoredAfterARefusedElection() {
        ElectionResult result = failing("electLeaders", call -> true, () -> new ClusterAuthorizationException("No."))
                .apply(plan("denied"), consent("denied"));

        assertThat(result.failures())
                .map(Gap::describe)
                .singleElement()
                .asString()
                .contains("Missing ACL: ALTER on the cluster");
        await("denied", -1, ORDER);
    }

    @Test
    void anOrderThatCannotBeRestoredIsAFailureThatStatesIt() {
        ElectionResult result = failing(
                        "alterPartitionReassignments", call -> call > 1, () -> new ClusterAuthorizationException("No."))
                .apply(plan("stuck"), consent("stuck"));

        assertThat(result.isSuccess()).isFalse();
        assertThat(result.describe()).contains("Leaders elected: 1", "could not restore [4, 2, 3]");
        await("stuck", 3, List.of(3, 4, 2));
    }

    @Test
    void anElectionThatTimesOutIsSentAgain() {
        ElectionResult result = failing("electLeaders", call -> call == 1, () -> new TimeoutException("Lost."))
                .apply(plan("lost"), consent("lost"));

        assertThat(result.isSuccess()).as(result.describe()).isTrue();
        await("lost", 3, ORDER);
    }

    @Test
    void theOrderIsRestoredAfterAnInterrupt() {
        ElectionPlan plan = plan("interrupted");
        Elections elections = failing("electLeaders", call -> true, () -> {
            Thread.currentThread().interrupt();
            return new OperationInterruptedException("ElectLeaders");
        });

        Throwable thrown = catchThrowable(() -> elections.apply(plan, consent("interrupted")));

        assertThat(Thread.interrupted()).isTrue();
        assertThat(thrown).isInstanceOf(OperationInterruptedException.class).hasNoSuppressedExceptions();
        await("interrupted", -1, ORDER);
    }

    @Test
    void aColleaguesChangeMakesThePlanStale() {
        ElectionPlan plan = plan("stale");
        Live.get(admin().alterPartitionReassignments(
                        Map.of(first("stale"), Optional.of(new NewPartitionReassignment(List.of(2, 4, 3)))))
                .all());
        await("stale", -1, List.of(2, 4, 3));

        assertThat(elections().apply(plan, consent("stale")).describe()).contains("stale", "[2, 4, 3]");
        await("stale", -1, List.of(2, 4, 3));
    }

    @Test
    void nothingIsElectedForAnEmptySelectionOrATypo() {
        assertThat(elections().electPreferred(Set.of()).describe())
                .isEqualTo("Leaders elected: 0; no election needed: 0.");
        assertThat(elections().planUnclean(Set.of()).choices()).isEmpty();
        assertThat(elections()
                        .electPreferred(Set.of(first("typo"), new TopicPartition("denied", 7)))
                        .failures())
                .map(Gap::category)
                .containsExactly(Gap.Category.VANISHED, Gap.Category.VANISHED);
        ElectionPlan plan = elections().planUnclean(Set.of(first("typo"), first("denied")));
        assertThat(elections().apply(plan, consent("denied")).describe()).contains("Leaders elected: 0", "typo-0");
        assertThat(elections().planUnclean().choices())
                .map(ElectionPlan.Choice::partition)
                .contains(first("denied"));
    }

    private static Admin admin() {
        return KAFKA.cluster().admin();
    }

    private static Elections elections() {
        return Quorate.connector().callTimeout(Live.LONG_ENOUGH).using(admin()).elections();
    }

    /** Elections on a client whose method fails for the calls with these numbers, counted from 1. */
    private static Elections failing(String method, IntPredicate calls, Supplier<RuntimeException> failure) {
        return intercepting(method, call -> {
            if (calls.test(call)) {
                throw failure.get();
            }
        });
    }

    /** Elections on a client that passes the number of each call of this method, counted from 1, to an action before it sends the call. */
    private static Elections intercepting(String method, IntConsumer action) {
        AtomicInteger count = new AtomicInteger();
        Admin admin = (Admin) Proxy.newProxyInstance(
                Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, (proxy, called, arguments) -> {
                    if (called.getName().equals(method)) {
                        action.accept(count.incrementAndGet());
                    }
                    try {
                        return called.invoke(admin(), arguments);
                    } catch (InvocationTargetException e) {
                        throw Objects.requireNonNull(e.getCause());
                    }
                });
        return Quorate.connector().callTimeout(Live.LONG_ENOUGH).using(admin).elections();
    }

    private static ElectionPlan plan(String topic) {
        return Live.until(
                () -> elections().planUnclean(Set.of(first(topic))),
                plan -> plan.describe().contains("Broker 3 has newer records than broker 2"));
    }

    private static Set<TopicConsent> consent(String topic) {
        return Set.of(new TopicConsent(topic, Risk.DATA_LOSS));
    }

    private static TopicPartition first(String topic) {
        return new TopicPartition(topic, 0);
    }

    private static Set<TopicPartition> all(String topic) {
        return Set.of(first(topic), new TopicPartition(topic, 1), new TopicPartition(topic, 2));
    }

    private static long end(String topic) {
        return Live.get(admin().listOffsets(Map.of(first(topic), OffsetSpec.latest()))
                        .partitionResult(first(topic)))
                .offset();
    }

    /** Several reads in a row, because each may ask another broker. */
    private static void await(String topic, int leader, List<Integer> replicas) {
        Live.until(
                () -> Stream.generate(() ->
                                Live.get(admin().describeTopics(List.of(topic)).allTopicNames()))
                        .limit(12)
                        .flatMap(found -> found.values().stream())
                        .map(description -> description.partitions().getFirst())
                        .toList(),
                reads -> reads.stream()
                        .allMatch(read ->
                                (read.leader() == null ? -1 : read.leader().id()) == leader
                                        && read.replicas().stream()
                                                .map(Node::id)
                                                .toList()
                                                .equals(replicas)));
    }

    /** Runs Kafka's tool on a file that Quorate wrote. */
    private String tool(String type, Set<TopicPartition> partitions) throws Exception {
        Path file = directory.resolve("partitions.json");
        Elections.writePartitions(partitions, file);
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        LeaderElectionCommand.class.getName(),
                        "--bootstrap-server",
                        KAFKA.cluster().bootstrapServers(),
                        "--election-type",
                        type,
                        "--path-to-json-file",
                        file.toString())
                .redirectErrorStream(true)
                .start();
        try {
            process.getOutputStream().close();
            return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } finally {
            process.destroyForcibly();
        }
    }
}
