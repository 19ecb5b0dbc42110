// SPDX-License-Identifier: Apache-2.0
package io.quorate.conditions;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Await;
import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.NodeState;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterBuilder;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.testkit.security.Security;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A shared cluster. Node 1 is also the controller, and broker 3 is the one that fails, so it hosts no internal topic. */
final class Environment implements AutoCloseable {
    enum Kind {
        PLAINTEXT,
        SASL,
        ZOOKEEPER,
        SINGLE_NODE
    }

    static final List<String> INTERNAL_TOPICS = List.of("__consumer_offsets", "__transaction_state");

    final Kind kind;
    final TestCluster cluster;
    final Brokers brokers;
    final Oracle oracle;
    final Map<String, Object> operator;
    /** The last run, if its topic can be used again. */
    Optional<Names> reusable = Optional.empty();

    private Environment other;

    Environment(Kind kind) throws Exception {
        this.kind = kind;
        cluster = builder(kind).start();
        brokers = new Brokers(cluster, new HashSet<>());
        oracle = new Oracle(brokers);
        operator = kind == Kind.SASL ? cluster.principal(Names.OPERATOR) : Map.of();
        for (String topic : INTERNAL_TOPICS) {
            oracle.create(topic, Map.of(0, replicas(1, 2)));
            oracle.set(Oracle.topic(topic), "cleanup.policy", "compact");
        }
    }

    private static TestClusterBuilder builder(Kind kind) {
        // Long sessions: a busy machine must not fence a broker.
        TestClusterBuilder builder = TestCluster.builder()
                .timeouts(Timeouts.KAFKA_DEFAULTS)
                .startTimeout(Duration.ofMinutes(3))
                .property("broker.session.timeout.ms", "12000")
                .property("broker.heartbeat.interval.ms", "500")
                .property("replica.fetch.backoff.ms", "50")
                .property("replica.fetch.wait.max.ms", "100")
                .property("replica.fetch.max.bytes", "16384")
                .property("auto.leader.rebalance.enable", "false")
                .property("min.insync.replicas", "1")
                .property("offsets.topic.num.partitions", "1")
                .property("transaction.state.log.num.partitions", "1")
                .property("controller.quota.window.num", "2");
        if (kind != Kind.ZOOKEEPER) {
            // Each run makes several metadata changes in a row, and each would wait 25 ms for others to join its batch.
            builder.property("controller.quorum.append.linger.ms", "0");
        }
        if (kind == Kind.SASL) {
            builder.security(Security.saslPlain().withAuthorizer());
        } else {
            builder.property("super.users", "User:ANONYMOUS")
                    .property(
                            "authorizer.class.name",
                            kind == Kind.ZOOKEEPER
                                    ? "kafka.security.authorizer.AclAuthorizer"
                                    : "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        }
        return switch (kind) {
            case ZOOKEEPER ->
                builder.version("2.6.3")
                        .layout(Layout.ZOOKEEPER)
                        .nodes(3)
                        // As with KRaft: on a busy machine, no broker may lose its session.
                        .property("zookeeper.session.timeout.ms", "12000")
                        // Before 2.7, a commit that waits for followers can miss their fetch and time out (KAFKA-8334).
                        .property("offsets.commit.required.acks", "1")
                        .property("inter.broker.protocol.version", "2.6");
            case SINGLE_NODE -> builder.nodes(1);
            default ->
                builder.node(NodeSpec.combined(1)).node(NodeSpec.broker(2)).node(NodeSpec.broker(3));
        };
    }

    List<Integer> replicas(int leader, int follower) {
        return kind == Kind.SINGLE_NODE ? List.of(1) : List.of(leader, follower);
    }

    /** A second cluster, started on first use. */
    Environment other() throws Exception {
        if (other == null) {
            other = new Environment(Kind.SINGLE_NODE);
        }
        return other;
    }

    /** Takes a broker away, and waits until the controller has fenced it. */
    void fail(int broker, Action<Integer> fault) throws Exception {
        fault.run(broker);
        brokers.failed().add(broker);
        oracle.reconnect();
        Await.until(() -> assertThat(oracle.onlineBrokers()).doesNotContain(broker));
        brokers.awaitMetadata();
        oracle.reconnect();
    }

    void recover(int broker) throws Exception {
        if (reusable.isPresent()) {
            oracle.delete(Set.of(reusable.get().topic()));
            reusable = Optional.empty();
        }
        if (cluster.node(broker).state() == NodeState.RUNNING) {
            cluster.resume(broker);
        } else {
            cluster.start(broker);
        }
        brokers.failed().remove(broker);
        Await.until(() -> assertThat(oracle.onlineBrokers()).contains(broker));
        Await.until(() -> assertThat(oracle.partitions())
                .allMatch(partition ->
                        partition.isr().size() == partition.replicas().size()));
        brokers.awaitMetadata();
    }

    @Override
    public void close() {
        try (cluster;
                oracle) {
            if (other != null) {
                other.close();
            }
        }
    }
}
