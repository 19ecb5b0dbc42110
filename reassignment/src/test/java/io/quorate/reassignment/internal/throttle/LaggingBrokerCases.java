// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.throttle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.Quorate;
import io.quorate.internal.context.FeatureContext;
import io.quorate.reassignment.Brokers;
import io.quorate.reassignment.Everywhere;
import io.quorate.reassignment.internal.run.AdminGateway;
import io.quorate.reassignment.journal.JournalSession;
import io.quorate.reassignment.journal.MemoryJournal;
import io.quorate.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.AlterConfigsResult;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.DescribeConfigsResult;
import org.apache.kafka.clients.admin.ForwardingAdmin;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.junit.jupiter.api.Test;

/** A broker applies a config after the write has returned. */
@CanIgnoreReturnValue
public abstract class LaggingBrokerCases {
    private static final ConfigResource BROKER = new ConfigResource(ConfigResource.Type.BROKER, "1");
    private static final String CORDONED = "cordoned.log.dirs";

    protected abstract TestCluster cluster();

    /** Acknowledges a deletion at once, and makes it after two reads or before the next write. */
    private static final class LaggingAdmin extends ForwardingAdmin {
        private final Queue<Map<ConfigResource, Collection<AlterConfigOp>>> pending = new ArrayDeque<>();
        private final Admin direct;
        private final String key;
        private int reads;

        LaggingAdmin(TestCluster cluster, String key) {
            super(cluster.clientConfig());
            this.key = key;
            direct = cluster.admin();
        }

        @Override
        public AlterConfigsResult incrementalAlterConfigs(
                Map<ConfigResource, Collection<AlterConfigOp>> changes, AlterConfigsOptions options) {
            catchUp();
            pending.add(changes);
            reads = 0;
            if (changes.values().stream()
                    .flatMap(Collection::stream)
                    .noneMatch(change -> change.opType() == AlterConfigOp.OpType.DELETE)) {
                catchUp();
            }
            return super.incrementalAlterConfigs(changes, options.validateOnly(true));
        }

        @Override
        public DescribeConfigsResult describeConfigs(
                Collection<ConfigResource> resources, DescribeConfigsOptions options) {
            if (++reads > 2) {
                catchUp();
            }
            return super.describeConfigs(resources, options);
        }

        void catchUp() {
            while (!pending.isEmpty()) {
                Optional<String> before = value(direct, key);
                get(direct.incrementalAlterConfigs(pending.remove()).all());
                Everywhere.awaitOnce(
                        direct,
                        state -> value(direct, key).equals(before) ? List.of(key + " is unchanged") : List.of());
            }
        }
    }

    private static Optional<String> value(Admin admin, String key) {
        return get(admin.describeConfigs(List.of(BROKER)).all()).values().stream()
                .map(config -> config.get(key))
                .filter(entry -> entry != null && entry.source() == ConfigEntry.ConfigSource.DYNAMIC_BROKER_CONFIG)
                .map(ConfigEntry::value)
                .findFirst();
    }

    private static <T> T get(KafkaFuture<T> future) {
        return future.toCompletionStage().toCompletableFuture().join();
    }

    @Test
    void aRunDoesNotRestoreTheRateOfTheRunBeforeIt() {
        try (LaggingAdmin admin = new LaggingAdmin(cluster(), ThrottleGateway.LOG_DIR_RATE)) {
            ThrottleGateway gateway = new AdminThrottleGateway(
                    FeatureContext.withDefaults(admin).withCallTimeout(Duration.ofSeconds(30)));
            for (int megabytes : List.of(200, 1)) {
                try (JournalSession session = new MemoryJournal().open("cluster", "plan")) {
                    ThrottleLease lease = new ThrottleLease(gateway, session, megabytes * 1_000_000L);
                    assertThat(lease.renewLogDirs(List.of(1), Set.of(1)).isComplete())
                            .isTrue();
                    assertThat(lease.release(Set.of(1)).isComplete()).isTrue();
                }
            }
            admin.catchUp();
        }

        assertThat(value(cluster().admin(), ThrottleGateway.LOG_DIR_RATE)).isEmpty();
    }

    @Test
    void aRunDoesNotReadTheCordonOfTheRunBeforeIt() {
        assumeTrue(Brokers.areAtLeast("4.3"), "cordons need Kafka 4.3");
        try (LaggingAdmin admin = new LaggingAdmin(cluster(), CORDONED)) {
            AdminGateway gateway = new AdminGateway(
                    FeatureContext.withDefaults(admin), Quorate.using(admin).claims());

            gateway.cordon(1, Optional.of("*"), warning -> {});
            assertThat(value(cluster().admin(), CORDONED)).contains("*");
            gateway.cordon(1, Optional.empty(), warning -> {});

            assertThat(gateway.cordons(Set.of(1))).isEqualTo(Map.of(1, Optional.empty()));
        }
    }

    /** Both writes delete what is not set, so they change nothing. */
    @Test
    void aChangeThatCannotBeReadBackIsAWarningAndNotAFailure() {
        List<String> warnings = new ArrayList<>();
        try (Admin admin = new ForwardingAdmin(cluster().clientConfig()) {
            @Override
            public DescribeConfigsResult describeConfigs(
                    Collection<ConfigResource> resources, DescribeConfigsOptions options) {
                throw new ClusterAuthorizationException("denied");
            }
        }) {
            assertThat(new AdminThrottleGateway(
                                    FeatureContext.withDefaults(admin).withCallTimeout(Duration.ofSeconds(30)))
                            .reportingTo(warnings::add)
                            .alter(Map.of(BROKER, Map.of(ThrottleGateway.LEADER_RATE, ConfigChange.delete()))))
                    .isEmpty();
            assertThat(warnings).singleElement().asString().contains("Broker 1 ", "leader.replication.throttled.rate");

            assumeTrue(Brokers.areAtLeast("4.3"), "cordons need Kafka 4.3");
            new AdminGateway(
                            FeatureContext.withDefaults(admin),
                            Quorate.using(admin).claims())
                    .cordon(2, Optional.empty(), warnings::add);
            assertThat(warnings).hasSize(2).last().asString().contains("Broker 2 ", CORDONED);
        }
    }
}
