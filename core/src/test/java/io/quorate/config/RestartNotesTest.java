// SPDX-License-Identifier: Apache-2.0
package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.availability.ElrImpact;
import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.internal.bugs.MinIsrReplay;
import java.time.Instant;
import java.util.List;
import java.util.Map;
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

    @Test
    void onlyTheClustersMinIsrMakesARestartUnsafe() {
        scene.withBroker(1).withTopic("orders", Map.of(), 1).elr = 1;

        assertThat(scene.plan(CLUSTER.set("min.insync.replicas", "2")).describe())
                .contains("KAFKA-19497");
        assertThat(scene.plan(CLUSTER.set("log.retention.ms", "-1")).describe()).doesNotContain("KAFKA-19497");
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
