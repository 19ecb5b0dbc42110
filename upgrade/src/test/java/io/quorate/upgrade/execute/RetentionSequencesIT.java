// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static io.quorate.upgrade.execute.RetentionOperation.ofDefault;
import static io.quorate.upgrade.execute.RetentionState.BROKERS;
import static io.quorate.upgrade.execute.RetentionState.CLUSTER;
import static io.quorate.upgrade.execute.RetentionState.HOURS;
import static io.quorate.upgrade.execute.RetentionState.MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.fixture.OldRecords;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.execute.RetentionOperation.Edit;
import io.quorate.upgrade.execute.RetentionOperation.Ending;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Five sequences of {@link RetentionSequencesTest} leave real brokers as they leave the simulation, and old records survive each. */
@Tag("full")
class RetentionSequencesIT {
    private static final List<Integer> CANARY = List.of(2);

    /** Each starts from 30 days in the files and in the cluster's default. */
    private static final List<List<RetentionOperation>> SEQUENCES = List.of(
            List.of(
                    request(Edit.RAISE, CANARY, Ending.FINISH),
                    request(Edit.RAISE, BROKERS, Ending.FINISH),
                    request(Edit.LOWER, BROKERS, Ending.FINISH)),
            List.of(
                    request(Edit.LOWER, CANARY, Ending.ROLL_BACK),
                    request(Edit.RAISE, CANARY, Ending.REVERT),
                    ofDefault(Edit.LOWER)),
            List.of(
                    request(Edit.RAISE, BROKERS, Ending.ABORT),
                    ofDefault(Edit.LOWER),
                    request(Edit.LOWER, BROKERS, Ending.FINISH)),
            List.of(request(Edit.LOWER, BROKERS, Ending.ROLL_BACK), request(Edit.RESPELL, BROKERS, Ending.FINISH)),
            List.of(request(Edit.REMOVE, BROKERS, Ending.FINISH)));

    private static RetentionOperation request(Edit edit, List<Integer> brokers, Ending ending) {
        return new RetentionOperation(edit, brokers, RetentionOperation.Means.REQUEST, ending);
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.8.0", "4.4.0"})
    void realBrokersAgreeWithTheSimulation(String release) throws Exception {
        var builder = TestCluster.builder()
                .version(release)
                .node(NodeSpec.combined(1))
                .node(NodeSpec.broker(2));
        OldRecords.BROKER_PROPERTIES.forEach(builder::property);
        // A starting broker must have applied its dynamic configs before its first retention check.
        builder.property("log.initial.task.delay.ms", "10000")
                .property("broker.session.timeout.ms", "9000")
                .property("min.insync.replicas", "1")
                .startTimeout(Duration.ofMinutes(4));
        try (TestCluster cluster = builder.start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            Real real = new Real(
                    cluster.admin(),
                    Upgrades.of(quorate, new TestClusterLifecycle(cluster), new MemoryUpgradeJournal())
                            .canarySoak(Duration.ZERO));
            real.setDynamic(CLUSTER, 720);
            OldRecords records = OldRecords.on(cluster);
            for (List<RetentionOperation> sequence : SEQUENCES) {
                assertThat(real.state()).isIn(RetentionState.starts());
                assertThat(real.state().dynamic()).isEqualTo(Map.of(CLUSTER, 720L));
                SimulatedRetention simulated = new SimulatedRetention(real.state());
                for (RetentionOperation operation : sequence) {
                    simulated.perform(operation);
                    real.perform(operation);
                    assertThat(real.state()).as("after %s", operation).isEqualTo(simulated.state());
                }
                records.assertKept();
            }
        }
    }

    private static final class Real extends RetentionScene {
        private final Admin admin;
        private final Upgrades upgrades;

        Real(Admin admin, Upgrades upgrades) {
            this.admin = admin;
            this.upgrades = upgrades;
        }

        @Override
        RetentionState state() throws Exception {
            Map<Integer, Map<String, Long>> files = new TreeMap<>();
            Map<String, Long> dynamic = new TreeMap<>();
            for (int broker : BROKERS) {
                Map<String, Long> file = new TreeMap<>();
                Config config = config(broker);
                for (ConfigEntry.ConfigSynonym value : Stream.of(MS, HOURS)
                        .flatMap(key -> config.get(key).synonyms().stream())
                        .toList()) {
                    long hours = RetentionState.hours(value.name(), value.value());
                    switch (value.source()) {
                        case STATIC_BROKER_CONFIG -> file.put(value.name(), hours);
                        case DYNAMIC_BROKER_CONFIG -> dynamic.put(String.valueOf(broker), hours);
                        case DYNAMIC_DEFAULT_BROKER_CONFIG -> dynamic.put(CLUSTER, hours);
                        default -> assertThat(hours).isEqualTo(168);
                    }
                }
                files.put(broker, file);
            }
            return new RetentionState(files, dynamic);
        }

        private Config config(int broker) throws Exception {
            ConfigResource resource = new ConfigResource(ConfigResource.Type.BROKER, String.valueOf(broker));
            return Objects.requireNonNull(
                    admin.describeConfigs(List.of(resource), new DescribeConfigsOptions().includeSynonyms(true))
                            .all()
                            .get()
                            .get(resource));
        }

        @Override
        void setDynamic(String scope, long hours) throws Exception {
            ConfigEntry entry = new ConfigEntry(MS, RetentionState.text(MS, hours));
            admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.BROKER, scope.replace(CLUSTER, "")),
                            List.of(new AlterConfigOp(entry, AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
            for (int broker : BROKERS) {
                Await.until(() -> assertThat(config(broker).get(MS).value()).isEqualTo(entry.value()));
            }
        }

        @Override
        UpgradePlan plan(UpgradeRequest.Builder request) {
            return upgrades.plan(request.build());
        }

        @Override
        RollingUpgradeCoordinator.Builder coordinator() {
            return upgrades.coordinatorBuilder();
        }
    }
}
