// SPDX-License-Identifier: Apache-2.0
package startup;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.security.Security;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.config.ConfigResource;
import static org.assertj.core.api.Assertions.assertThat;
import io.quorate.testkit.cluster.NodeState;

/** A test cluster as a super-user's plain {@code Admin} sees it. */
record Kafka(TestCluster cluster) {
    /** Three brokers with Kafka's own defaults for topics. Node 1 is the controller. */
    static Kafka threeBrokers() {
        return new Kafka(TestCluster.builder()
                .node(NodeSpec.combined(1)).node(NodeSpec.broker(2)).node(NodeSpec.broker(3))
                .property("default.replication.factor", "1").property("min.insync.replicas", "1")
                .property("broker.session.timeout.ms", "9000")
                .security(Security.saslPlain().withAuthorizer())
                .start());
    }

    App app(String... properties) {
        return App.of(cluster.clientConfig(), properties);
    }

    static NewTopic topic(String name, int partitions, int replicas) {
        return new NewTopic(name, partitions, (short) replicas);
    }

    void create(NewTopic... topics) throws Exception {
        cluster.admin().createTopics(List.of(topics)).all().get();
        settle();
    }

    /** Waits until every running broker has applied what the controller has committed. */
    void settle() {
        double end = cluster.node(1).metric("kafka.server:type=raft-metrics", "log-end-offset").orElseThrow();
        cluster.nodes().stream().filter(node -> node.state() == NodeState.RUNNING).forEach(node -> App.eventually(() -> assertThat(
                        node.metric("kafka.server:type=broker-metadata-metrics", "last-applied-record-offset").orElseThrow())
                .isGreaterThanOrEqualTo(end - 1)));
    }

    Set<String> topics() throws Exception {
        settle();
        return cluster.admin().listTopics().names().get();
    }

    /** Partitions, replicas and min ISR, such as {@code 6/3/2}. */
    String shape(String topic) throws Exception {
        var partitions = describe(topic).partitions();
        return partitions.size() + "/" + partitions.get(0).replicas().size() + "/" + config(topic, "min.insync.replicas");
    }

    TopicDescription describe(String topic) throws Exception {
        settle();
        return cluster.admin().describeTopics(List.of(topic)).allTopicNames().get().get(topic);
    }

    String config(String topic, String key) throws Exception {
        settle();
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return cluster.admin().describeConfigs(List.of(resource)).all().get().get(resource).get(key).value();
    }

    /** The settings of a principal with these ACLs on the topics that have its name as their prefix. */
    Map<String, Object> principal(String name, AclOperation... operations) throws Exception {
        cluster.admin().createAcls(Stream.of(operations)
                .map(operation -> new AclBinding(new ResourcePattern(ResourceType.TOPIC, name, PatternType.PREFIXED),
                        new AccessControlEntry("User:" + name, "*", operation, AclPermissionType.ALLOW)))
                .toList()).all().get();
        settle();
        return cluster.principal(name);
    }
}
