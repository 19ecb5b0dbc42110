// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.Configs;
import io.quorate.fixture.OldRecords;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterBuilder;
import io.quorate.topic.Risk;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.journal.FileUpgradeJournal;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import io.quorate.upgrade.version.KafkaVersion;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Follows old records through restarts of the releases that can lose their retention. */
@Tag("full")
class DynamicDefaultsIT {
    private static final Duration LIMIT = Duration.ofMinutes(4);
    private static final String RETENTION = "log.retention.ms";
    private static final String THIRTY_DAYS = "2592000000";
    private static final RestartPolicy ONE_NODE =
            new RestartPolicy(SafetyLevel.NONE, 0, RestartPolicy.QuorumRule.MAY_BE_LOST, Set.of());

    @Test
    void oldRecordsSurviveTheWholeLifeOfAPin() throws Exception {
        try (TestCluster cluster = builder("3.8.0").start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            Upgrades upgrades = upgrades(cluster, quorate);
            apply(quorate, ConfigUpdate.of(Configs.cluster()).set("message.max.bytes", "2000000"));
            assertThat(pin(cluster)).contains("259200000");

            upgrades.start(upgrades.plan(restart()
                            .change(ConfigChange.setting("log.retention.hours", "720"))
                            .build()))
                    .await(LIMIT)
                    .requireSuccess();
            assertThat(pin(cluster)).contains(THIRTY_DAYS);
            OldRecords records = OldRecords.on(cluster);
            records.assertKept();

            UpgradePlan plan = upgrades.plan(
                    UpgradeRequest.to(KafkaVersion.of("3.9.2")).policy(ONE_NODE).build());
            assertThat(plan.describe()).contains("once the upgrade is finalized, you can remove the pin");
            upgrades.start(plan).await(LIMIT).requireSuccess();
            apply(quorate, ConfigUpdate.of(Configs.cluster()).remove(RETENTION));
            assertThat(upgrades.rollBack(plan).await(LIMIT).describe())
                    .contains("BLOCKED", OldRecords.TOPIC, THIRTY_DAYS);
            apply(
                    quorate,
                    ConfigUpdate.of(Configs.cluster())
                            .set(RETENTION, THIRTY_DAYS)
                            .keepBrokerOverrides());
            upgrades.rollBack(plan).await(LIMIT).requireSuccess();
            records.assertKept();

            upgrades.start(plan).await(LIMIT).requireSuccess();
            upgrades.finalizeUpgrade(plan).await(LIMIT).requireSuccess();
            assertThat(pin(cluster)).contains(THIRTY_DAYS);
            apply(quorate, ConfigUpdate.of(Configs.cluster()).remove(RETENTION));
            assertThat(pin(cluster)).isEmpty();
            records.assertKept();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "3.9.2, '', num.replica.fetchers, 1",
        "3.9.2, 1, num.io.threads, 2",
        "4.0.1, '', remote.log.reader.threads, 10"
    })
    void aRejectedThreadCountStopsTheRunUntilItIsInTheFile(String release, String broker, String key, int inFile)
            throws Exception {
        ConfigUpdate update = ConfigUpdate.of(new ConfigResource(ConfigResource.Type.BROKER, broker));
        try (TestCluster cluster =
                        builder(release).property(key, String.valueOf(inFile)).start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            Upgrades upgrades = upgrades(cluster, quorate);
            apply(quorate, update.set(RETENTION, THIRTY_DAYS).set(key, String.valueOf(2 * inFile)));
            apply(quorate, update.set(key, String.valueOf(4 * inFile)), Risk.DATA_LOSS);
            assertThat(upgrades.start(upgrades.plan(restart().build()))
                            .await(LIMIT)
                            .describe())
                    .contains("BLOCKED", "broker 1 does not use", RETENTION);

            upgrades.start(upgrades.plan(restart()
                            .change(ConfigChange.setting(key, String.valueOf(4 * inFile)))
                            .build()))
                    .await(LIMIT)
                    .requireSuccess();
            OldRecords.on(cluster).assertKept();

            apply(quorate, update.set(key, String.valueOf(8 * inFile)));
            assertThat(upgrades.plan(restart().build()).isExecutable()).isTrue();
            apply(quorate, update.set(key, String.valueOf(8 * inFile + 1)), Risk.DATA_LOSS);
            assertThat(upgrades.plan(restart().build()).describe())
                    .contains("data-loss FAILED", OldRecords.TOPIC, "KAFKA-20890", key);
        }
    }

    private static TestClusterBuilder builder(String release) {
        var builder = TestCluster.builder().version(release).nodes(1).startTimeout(LIMIT);
        OldRecords.BROKER_PROPERTIES.forEach(builder::property);
        // A starting broker must have applied its dynamic configs before its first retention check.
        return builder.property("log.retention.hours", "72")
                .property("log.initial.task.delay.ms", "10000")
                .property("broker.session.timeout.ms", "9000");
    }

    private static UpgradeRequest.Builder restart() {
        return UpgradeRequest.restart().policy(ONE_NODE);
    }

    private static Upgrades upgrades(TestCluster cluster, Quorate quorate) {
        return Upgrades.of(
                        quorate,
                        new TestClusterLifecycle(cluster),
                        FileUpgradeJournal.in(cluster.directory().resolve("journal")))
                .canarySoak(Duration.ZERO);
    }

    private static void apply(Quorate quorate, ConfigUpdate update, Risk... accepted) {
        quorate.configs().apply(quorate.configs().plan(update), accepted).requireSuccess();
    }

    private static Optional<String> pin(TestCluster cluster) throws Exception {
        return Optional.ofNullable(cluster.admin()
                        .describeConfigs(List.of(Configs.cluster()))
                        .all()
                        .get()
                        .get(Configs.cluster()))
                .map(config -> config.get(RETENTION))
                .map(ConfigEntry::value);
    }
}
