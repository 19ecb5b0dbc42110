// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Await;
import io.quorate.config.Configs;
import io.quorate.fixture.OldRecords;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterBuilder;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.AlterConfigsResult;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.DescribeConfigsResult;
import org.apache.kafka.clients.admin.ForwardingAdmin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Broker 2 needs a pin of its own when the cluster's defaults change. */
@Tag("full")
class LogDefaultWritesIT {
    private static final ConfigResource SECOND = Configs.broker(2);
    private static final String RETENTION = "log.retention.ms";

    @Test
    void nothingIsWrittenIfABrokerCannotBeReadOrItsPinFails() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                        .version("3.8.0")
                        .node(NodeSpec.combined(1).withProperty("log.retention.hours", "720"))
                        .node(NodeSpec.broker(2).withProperty("log.retention.hours", "1"))
                        .start();
                Admin unreadable = withUnreadableBroker(cluster);
                Admin rejecting = withRejectedPin(cluster)) {
            assertThat(write(unreadable, "log.retention.bytes")).containsOnlyKeys(Configs.cluster());
            assertThat(write(rejecting, "log.segment.bytes")).containsOnlyKeys(Configs.cluster());
            assertThat(write(cluster.admin(), "message.max.bytes")).isEmpty();

            Await.until(() -> assertThat(describe(cluster, Configs.cluster()).entries())
                    .map(ConfigEntry::name)
                    .containsExactlyInAnyOrder("message.max.bytes", RETENTION));
            Await.until(() ->
                    assertThat(describe(cluster, SECOND).get(RETENTION).value()).isEqualTo("3600000"));
        }
    }

    @Test
    void aPinOfTheRollTimeAloneDoesNotResetTheRetention() throws Exception {
        TestClusterBuilder builder = TestCluster.builder()
                .version("3.8.0")
                .node(NodeSpec.combined(1))
                .node(NodeSpec.broker(2).withProperty("log.roll.hours", "1"));
        OldRecords.BROKER_PROPERTIES.forEach(builder::property);
        try (TestCluster cluster = builder.start()) {
            OldRecords old = OldRecords.on(cluster);

            var failures = new LogDefaultWrites(new AdminCalls(cluster.admin(), Duration.ofSeconds(30)))
                    .applyAndPinIfNeeded(Map.of(Configs.cluster(), set("message.max.bytes", "no number")));
            assertThat(failures).containsOnlyKeys(Configs.cluster());
            old.assertKept();

            assertThat(write(cluster.admin(), "message.max.bytes")).isEmpty();
            Await.until(() -> assertThat(
                            describe(cluster, SECOND).get("log.roll.ms").value())
                    .isEqualTo("3600000"));
            old.assertKept();
        }
    }

    private static Map<ConfigResource, KafkaException> write(Admin admin, String key) {
        return new LogDefaultWrites(new AdminCalls(admin, Duration.ofSeconds(30)))
                .applyAndPinIfNeeded(Map.of(Configs.cluster(), set(key, "2000000")));
    }

    private static List<AlterConfigOp> set(String key, String value) {
        return List.of(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET));
    }

    private static Config describe(TestCluster cluster, ConfigResource resource) throws Exception {
        return Objects.requireNonNull(
                cluster.admin().describeConfigs(List.of(resource)).all().get().get(resource));
    }

    private static Admin withUnreadableBroker(TestCluster cluster) {
        return new ForwardingAdmin(new HashMap<>(cluster.clientConfig())) {
            @Override
            public DescribeConfigsResult describeConfigs(
                    Collection<ConfigResource> resources, DescribeConfigsOptions options) {
                var replies =
                        new HashMap<>(super.describeConfigs(resources, options).values());
                replies.computeIfPresent(
                        SECOND,
                        (broker, reply) -> reply.thenApply(config -> {
                            throw new KafkaException("the reply was lost");
                        }));
                return new DescribeConfigsResult(replies) {};
            }
        };
    }

    private static Admin withRejectedPin(TestCluster cluster) {
        return new ForwardingAdmin(new HashMap<>(cluster.clientConfig())) {
            @Override
            public AlterConfigsResult incrementalAlterConfigs(
                    Map<ConfigResource, Collection<AlterConfigOp>> changes, AlterConfigsOptions options) {
                var invalid = new HashMap<>(changes);
                invalid.replace(SECOND, set(RETENTION, "no number"));
                return super.incrementalAlterConfigs(invalid, options);
            }
        };
    }
}
