// SPDX-License-Identifier: Apache-2.0
package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Observed;
import io.quorate.internal.bugs.MinIsrReplay;
import io.quorate.internal.risk.ElrImpact;
import io.quorate.topic.Risk;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a config plan says about the brokers' next start. */
class RestartNotesTest {
    private static final String THREADS = "num.io.threads";
    private static final ConfigUpdate CLUSTER = ConfigUpdate.of(Configs.cluster());

    private final Scene scene = new Scene();

    @ParameterizedTest
    @CsvSource({"broker, 18, false", "broker, 19, true", "broker, 4, false", "broker, 3, true", "'', 19, false"})
    void warnsOfACountThatAStartingKraftBrokerRejects(String roles, String count, boolean warns) {
        scene.withBroker(
                1,
                Scene.entry("process.roles", roles, ConfigSource.STATIC_BROKER_CONFIG),
                Scene.entry(THREADS, "9", ConfigSource.STATIC_BROKER_CONFIG));

        for (ConfigUpdate update : List.of(CLUSTER, ConfigUpdate.of(Configs.broker(1)))) {
            ConfigPlan plan = scene.plan(update.set(THREADS, count));
            assertThat(plan.describe().contains("KAFKA-20890")).isEqualTo(warns);
            assertThat(scene.objection(plan)).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "broker, 19, log.retention.ms, 2592000000, true",
        "broker, 3, log.retention.ms, -1, true",
        "broker, 19, log.cleanup.policy, compact, true",
        "broker, 18, log.retention.ms, 2592000000, false",
        "broker, 19, log.retention.ms, 86400000, false",
        "broker, 19, log.retention.bytes, 1000, false",
        "'', 19, log.retention.ms, 2592000000, false"
    })
    void aRejectedCountNeedsConsentIfTheFileKeepsLess(
            String roles, String count, String key, String value, boolean loses) {
        scene.withBroker(
                1,
                Scene.entry("process.roles", roles, ConfigSource.STATIC_BROKER_CONFIG),
                Scene.entry(THREADS, "9", ConfigSource.STATIC_BROKER_CONFIG),
                Scene.entry(key, value, ConfigSource.DYNAMIC_BROKER_CONFIG));

        for (ConfigUpdate update : List.of(CLUSTER, ConfigUpdate.of(Configs.broker(1)))) {
            ConfigPlan plan = scene.plan(update.set(THREADS, count));
            assertThat(scene.objection(plan).contains("no consent to [DATA_LOSS]"))
                    .isEqualTo(loses);
            assertThat(scene.objection(plan, Risk.DATA_LOSS)).isEmpty();
        }
    }

    @Test
    void aRejectedCountCanBeTakenBackInStepsAndBlocksNoLongerRetention() {
        BrokerValues broker = BrokerValues.of(Scene.broker(
                Scene.entry("process.roles", "broker", ConfigSource.STATIC_BROKER_CONFIG),
                Scene.entry(THREADS, "8", ConfigSource.STATIC_BROKER_CONFIG),
                Scene.entry("log.retention.ms", "2592000000", ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG)));
        ConfigValue count = new ConfigValue("64", ConfigValue.Source.DYNAMIC_CLUSTER_DEFAULT);
        scene.brokers.put(
                1,
                new BrokerValues(
                        broker.config(),
                        true,
                        broker.settings().withEdits(count.source(), Map.of(THREADS, Optional.of(count)))));

        for (ConfigUpdate update : List.of(CLUSTER.set(THREADS, "32"), CLUSTER.set("log.retention.ms", "-1"))) {
            assertThat(scene.plan(update).describe()).contains("KAFKA-20890");
            assertThat(scene.objection(scene.plan(update))).isEmpty();
        }
    }

    @Test
    void onlyTheClustersMinIsrBeforeKafka42MakesARestartUnsafeAndNeedsConsent() {
        scene.withBroker(1).elr = 1;
        scene.usesKRaft = true;
        ConfigUpdate raise = CLUSTER.set("min.insync.replicas", "2");
        assertThat(scene.objection(scene.plan(raise))).isEmpty();

        scene.metadataVersion = 27;

        assertThat(scene.objection(scene.plan(raise))).contains("no consent to [AVAILABILITY]", "KAFKA-19497");
        assertThat(scene.objection(scene.plan(raise), Risk.AVAILABILITY)).isEmpty();
        assertThat(scene.plan(CLUSTER.set("log.retention.ms", "-1")).describe()).doesNotContain("KAFKA-19497");
    }

    @ParameterizedTest
    @CsvSource({"broker, 2592000000, true", "broker, -1, true", "broker, 604800000, false", "'', -1, false"})
    void aRetentionAboveTheFilesHasANoteOnKraftAndNeedsNoConsent(String roles, String retention, boolean warns) {
        scene.withBroker(1, Scene.entry("process.roles", roles, ConfigSource.STATIC_BROKER_CONFIG));

        ConfigPlan plan = scene.plan(CLUSTER.set("log.retention.ms", retention));

        assertThat(plan.describe().contains("also put the new value into the file of broker 1"))
                .isEqualTo(warns);
        assertThat(scene.objection(plan)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"25, 1, true", "27, 1, true", "27, 0, false", "29, 1, false"})
    void thatNeedsEligibleLeaderReplicasBeforeKafka42(int metadataVersion, int elr, boolean warns) {
        var features = new ClusterFeatures(Map.of("metadata.version", metadataVersion, ElrImpact.FEATURE, elr));
        ClusterState state = ClusterState.builder("here", Instant.EPOCH)
                .features(Observed.present(features))
                .build();

        assertThat(MinIsrReplay.warningIfAffected(state).isPresent()).isEqualTo(warns);
    }
}
