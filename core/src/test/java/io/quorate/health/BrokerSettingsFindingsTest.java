// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue.Source;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BrokerSettingsFindingsTest {
    private static final String MS = "log.retention.ms";

    private static ConfigSet configs(Source source, String settings) {
        return Seen.configs(
                source,
                Stream.of(settings.split(" ", -1))
                        .map(one -> one.split("=", 2))
                        .collect(Collectors.toMap(one -> one[0], one -> one[1])));
    }

    private static ClusterState.Builder withBroker(Source source, String settings) {
        return Seen.healthy().toBuilder().brokerConfigs(Observed.present(Map.of(1, configs(source, settings))));
    }

    @ParameterizedTest
    @CsvSource({
        "3600000, log.retention.hours=2, true",
        "3600000, log.retention.hours=1, false",
        "3600000, log.retention.minutes=59, false",
        "3600000, log.retention.hours=-1, true",
        "-1, log.retention.hours=2, false",
        "3600000, log.retention.ms=3600001, true",
        "3600000, log.retention.ms=1000 log.retention.hours=168, false",
        "3600000, log.roll.hours=2, false"
    })
    void onlyARetentionBelowTheFilesIsReportedAndTheClusterStaysHealthy(String dynamic, String file, boolean reported) {
        ClusterHealth health = Seen.check(withBroker(Source.DYNAMIC_BROKER, MS + "=" + dynamic)
                .staticLogDefaults(Map.of(1, configs(Source.STATIC_BROKER, file))));

        assertThat(health.findingIds().contains("retention-overridden")).isEqualTo(reported);
        assertThat(health.describe().contains("Configs.broker(id)")).isEqualTo(reported);
        assertThat(health.status()).isEqualTo(HealthStatus.HEALTHY);
    }

    @ParameterizedTest
    @CsvSource({
        "num.io.threads=32, DYNAMIC_CLUSTER_DEFAULT, num.io.threads=8, true",
        "num.io.threads=32, STATIC_BROKER, num.io.threads=8, true",
        "num.io.threads=32, DYNAMIC_BROKER, num.io.threads=8, false",
        "log.retention.ms=-1, DYNAMIC_CLUSTER_DEFAULT, log.retention.hours=168, true",
        "log.cleaner.min.cleanable.ratio=.50, DYNAMIC_CLUSTER_DEFAULT, log.cleaner.min.cleanable.ratio=0.5, false",
        "a.double=9223372036854775807, DYNAMIC_CLUSTER_DEFAULT, a.double=9.223372036854776E18, false",
        "of.a.later.release=1, STATIC_BROKER, num.io.threads=8, false"
    })
    void aBrokerThatLacksADefaultDegradesTheCluster(String defaults, Source source, String inUse, boolean reported) {
        ClusterState.Builder state = withBroker(source, inUse)
                .clusterDefaults(Observed.present(configs(Source.DYNAMIC_CLUSTER_DEFAULT, defaults)));

        assertThat(Seen.check(state).status()).isEqualTo(reported ? HealthStatus.DEGRADED : HealthStatus.HEALTHY);
        state.brokerConfigs(Observed.unavailable(new Gap("broker configs", Gap.Category.DENIED, "no ACL")));
        assertThat(Seen.check(state).findingIds()).doesNotContain("cluster-defaults-ignored");
    }

    @ParameterizedTest
    @CsvSource({
        "3600000, log.retention.ms=7200000, log.retention.hours=1, the cluster's 2 h, remove",
        "3600000, log.retention.ms=7200000, log.retention.hours=2, the cluster's 2 h, remove",
        "3600000, log.retention.ms=7200000, log.roll.hours=1, the cluster's 2 h, remove",
        "3600000, log.retention.ms=-1, log.retention.hours=3, the cluster's unlimited, remove",
        "3600000, log.retention.ms=7200000, log.retention.hours=3, the file's 3 h, set",
        "3600000, log.retention.ms=1000, log.retention.hours=3, the file's 3 h, set"
    })
    void aBrokersOwnRetentionIsReportedOnceWithTheLongestTimeThatItOverrides(
            String own, String defaults, String file, String longest, String call) {
        ClusterHealth health = withOwnRetention(own, defaults, file);

        assertThat(health.status()).isEqualTo(HealthStatus.HEALTHY);
        assertThat(health.describe())
                .containsOnlyOnce("ConfigUpdate")
                .contains("instead of " + longest + " on broker 1", "Configs.broker(id))." + call);
    }

    /** The last broker ignores the cluster's defaults. */
    @ParameterizedTest
    @CsvSource({
        "7200000, log.retention.ms=7200000",
        "7200001, log.retention.ms=7200000",
        "-1, log.retention.ms=7200000",
        "7200000, message.max.bytes=9",
        "7200000, log.retention.ms=-1 log.roll.ms=1000"
    })
    void noRemovalIsAdvisedUnlessItLengthensTheRetention(String own, String defaults) {
        assertThat(withOwnRetention(own, defaults, "log.retention.hours=1").findingIds())
                .doesNotContain("retention-overridden");
    }

    @ParameterizedTest
    @CsvSource({
        "broker, log.retention.ms=7200000, log.retention.hours=1, true",
        "broker, log.retention.ms=7200000, log.retention.hours=2, false",
        "broker, log.retention.ms=-1, log.roll.hours=2, true",
        "broker, log.retention.ms=604800000, log.roll.hours=2, false",
        "broker, log.retention.bytes=-1, log.retention.bytes=1000, true",
        "broker, log.cleanup.policy=compact, log.roll.hours=2, true",
        "'', log.retention.ms=7200000, log.retention.hours=1, false"
    })
    void aKraftBrokerWhoseFileKeepsLessIsReportedAndTheClusterStaysHealthy(
            String roles, String dynamic, String file, boolean reported) {
        ClusterState.Builder state = withBroker(Source.DYNAMIC_BROKER, dynamic + " process.roles=" + roles);
        assertThat(Seen.check(state).findingIds()).as("the file was not read").doesNotContain("retention-only-dynamic");

        ClusterHealth health = Seen.check(state.staticLogDefaults(Map.of(1, configs(Source.STATIC_BROKER, file))));

        assertThat(health.findingIds().contains("retention-only-dynamic")).isEqualTo(reported);
        assertThat(health.status()).isEqualTo(HealthStatus.HEALTHY);
    }

    private static ClusterHealth withOwnRetention(String own, String defaults, String file) {
        return Seen.check(withBroker(Source.DYNAMIC_BROKER, MS + "=" + own)
                .clusterDefaults(Observed.present(configs(Source.DYNAMIC_CLUSTER_DEFAULT, defaults)))
                .staticLogDefaults(Map.of(1, configs(Source.STATIC_BROKER, file))));
    }

    /** A broker that was observed without a retention has Kafka's seven days. */
    @ParameterizedTest
    @CsvSource({
        "log.retention.hours=168, log.retention.hours=720, true",
        "log.retention.hours=168, log.retention.ms=-1, true",
        "log.retention.hours=1, log.retention.minutes=60, false",
        "log.retention.hours=-1, log.retention.ms=-1, false",
        "log.retention.hours=1, log.retention.ms=3600000 log.retention.hours=2, false",
        "log.retention.hours=720, log.roll.hours=2, true",
        "log.retention.hours=168, log.roll.hours=2, false"
    })
    void differentRetentionTimesAreReportedAndTheClusterStaysHealthy(String one, String two, boolean reported) {
        ClusterHealth health = Seen.check(Seen.healthy().toBuilder()
                .brokerConfigs(Observed.present(
                        Map.of(1, configs(Source.STATIC_BROKER, one), 2, configs(Source.STATIC_BROKER, two)))));

        assertThat(health.findingIds().contains("retention-differs")).isEqualTo(reported);
        assertThat(health.status()).isEqualTo(HealthStatus.HEALTHY);
    }

    @Test
    void anAcceptedRetentionAtRiskChangesNoStatus() {
        ClusterState state = withBroker(
                        Source.DYNAMIC_BROKER,
                        "inter.broker.protocol.version=3.8 log.retention.hours=720 message.max.bytes=9")
                .build();
        HealthPolicy accepting = HealthPolicy.builder().acceptRetentionAtRisk().build();

        assertThat(Seen.check(state).status()).isEqualTo(HealthStatus.DEGRADED);
        assertThat(RetentionAtRisk.find(state, Set.of(), accepting).map(HealthFinding::status))
                .contains(HealthStatus.HEALTHY);
        assertThat(accepting).isNotEqualTo(HealthPolicy.defaults());
    }

    @Test
    void aBrokerThatIgnoresItsOwnConfigsDegradesTheCluster() {
        ClusterHealth health = Seen.check(Seen.healthy().toBuilder().ignoredBrokerConfigs(Map.of(1, List.of(MS))));

        assertThat(health.status()).isEqualTo(HealthStatus.DEGRADED);
        assertThat(health.findingIds()).contains("broker-configs-ignored");
    }
}
