// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ConfigValue;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.version.KafkaVersion;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** KAFKA-20890 on brokers with ten-day-old records, whose files keep seven days unless a test says otherwise. */
class RejectedThreadCountsTest {
    private static final String FETCHERS = "num.replica.fetchers";
    private static final String READERS = "remote.log.reader.threads";

    private final SimulatedCluster cluster =
            Simulation.combined(SimulatedCluster.Weather.CALM, KafkaVersion.of("3.9.2"));
    private final Simulation simulation = Simulation.of(cluster);

    @BeforeEach
    void addOldRecords() {
        inFiles(READERS, "10");
        cluster.oldestRecords.put("t0", cluster.now().minus(Duration.ofDays(10)));
        cluster.surroundings = survey -> {
            Map<Integer, Map<String, List<ConfigValue>>> settings = new TreeMap<>();
            cluster.brokerSettings().orElse(Map.of()).forEach((node, broker) -> settings.put(node, broker.values()));
            return survey.brokerSettings(settings).oldestRecords(cluster.observeOldestRecords());
        };
    }

    @ParameterizedTest
    @CsvSource({
        "4.0.1, cluster/remote.log.reader.threads, 40, cluster, false",
        "4.0.1, cluster/remote.log.reader.threads, 20, cluster, true",
        "4.1.2, cluster/remote.log.reader.threads, 40, cluster, true",
        "3.9.2, 1/num.replica.fetchers, 4, 1, false",
        "3.9.2, 1/num.replica.fetchers, 2, 1, true",
        "3.9.2, 1/num.replica.fetchers, 4, 2, true",
        "3.9.2, 1/num.replica.fetchers, 4, cluster, false",
        "3.9.2, cluster/num.replica.fetchers, 4, 1, false"
    })
    void aCountAtEitherLevelEndangersTheRetentionOfBoth(
            String release, String key, String count, String retentionOf, boolean executable) {
        cluster.nodes.values().forEach(node -> node.runs = KafkaVersion.of(release));
        cluster.dynamic.putAll(Map.of(key, count, retentionOf + "/log.retention.ms", "-1"));

        assertThat(plan(UpgradeRequest.restart()).isExecutable()).isEqualTo(executable);
    }

    @ParameterizedTest
    @CsvSource({
        "1, log.retention.ms, -1, 1000, false",
        "1, log.retention.ms, -1, 2000000000, true",
        "1, log.retention.bytes, -1, 1, false",
        "1, log.cleanup.policy, delete, compact, false",
        "cluster, log.retention.ms, -1, 1000, true"
    })
    void aDefaultThatSurvivesCanDeleteMoreThanTheFile(
            String countOf, String key, String own, String shared, boolean executable) {
        inFiles("log.retention.hours", "720");
        cluster.dynamic.putAll(Map.of(countOf + "/" + FETCHERS, "4", "1/" + key, own, "cluster/" + key, shared));

        assertThat(plan(UpgradeRequest.restart()).isExecutable()).isEqualTo(executable);
    }

    @Test
    void theCountOfABrokerThatIsNotRestartedBlocksNothing() {
        cluster.dynamic.putAll(Map.of("1/" + FETCHERS, "4", "1/log.retention.ms", "-1"));

        assertThat(plan(UpgradeRequest.restart().onlyNodes(Set.of(2))).isExecutable())
                .isTrue();
    }

    @Test
    void aRollbackNamesTheBrokerWhoseCountMustBeSetBack() {
        cluster.dynamic.putAll(Map.of("1/" + FETCHERS, "4", "1/log.retention.ms", "-1"));
        UpgradePlan plan = plan(UpgradeRequest.restart().change(ConfigChange.setting(FETCHERS, "4")));
        simulation.start(plan).requireSuccess();

        assertThat(simulation.rollBack(plan).describe()).contains("BLOCKED", "broker 1 rejects", FETCHERS);
        cluster.dynamic.put("1/" + FETCHERS, "2");
        simulation.rollBack(plan).requireSuccess();
    }

    @Test
    void aBrokerWhoseCountMustBeSetBackKeepsNoOtherNodeDown() {
        cluster.dynamic.putAll(Map.of("1/" + FETCHERS, "4", "1/log.retention.ms", "-1"));
        UpgradePlan plan = plan(UpgradeRequest.restart().change(ConfigChange.setting(FETCHERS, "4")));
        simulation.start(plan).requireSuccess();
        String process = cluster.node(1).startId();
        cluster.node(3).running = false;
        cluster.sleep(Duration.ofMinutes(1));

        assertThat(simulation.rollBack(plan).describe()).contains("BLOCKED", "broker 1 rejects");

        assertThat(cluster.node(3).running).isTrue();
        assertThat(cluster.node(1).startId()).isEqualTo(process);
        cluster.dynamic.put("1/" + FETCHERS, "2");
        simulation.rollBack(plan).requireSuccess();
    }

    @Test
    void aBrokerThatIsDownIsNotStartedWithACountThatDeletesRecords() {
        cluster.dynamic.putAll(Map.of("cluster/" + FETCHERS, "4", "cluster/log.retention.ms", "-1"));
        UpgradePlan plan = plan(UpgradeRequest.restart().change(ConfigChange.setting(FETCHERS, "4")));
        simulation.start(plan).requireSuccess();
        cluster.node(3).running = false;
        cluster.sleep(Duration.ofMinutes(1));

        assertThat(simulation.rollBack(plan).describe()).contains("BLOCKED", "brokers reject");

        assertThat(cluster.node(3).running).isFalse();
    }

    @Test
    void aRollbackToAReleaseThatDoesNotCheckThePoolIsNotRefused() {
        UpgradePlan plan = plan(UpgradeRequest.to(KafkaVersion.of("4.0.1")));
        simulation.start(plan).requireSuccess();
        cluster.dynamic.putAll(Map.of("cluster/" + READERS, "40", "cluster/log.retention.ms", "-1"));

        assertThat(simulation.rollBack(plan).describe()).contains("ROLLED_BACK").doesNotContain("KAFKA-20890");
    }

    private void inFiles(String key, String value) {
        cluster.nodes.values().forEach(node -> {
            node.files.put(key, value);
            node.loaded.put(key, value);
        });
    }

    private UpgradePlan plan(UpgradeRequest.Builder request) {
        EnumSet.complementOf(EnumSet.of(PreflightCheck.CONFIGS, PreflightCheck.DATA_LOSS))
                .forEach(check -> request.override(check, "simulated"));
        return UpgradePlanner.targeting(request.build()).plan(simulation.survey());
    }
}
