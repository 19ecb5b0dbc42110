// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import static io.quorate.upgrade.lifecycle.ConfigChange.setting;
import static io.quorate.upgrade.lifecycle.ConfigChange.unsetting;
import static io.quorate.upgrade.plan.UpgradeRequest.restart;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.PreflightFinding.Severity;
import io.quorate.upgrade.report.UpgradePlanReport;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class ScopedChangesTest {
    private static final String THREADS = "num.io.threads";
    private static final String ADVERTISED = "advertised.listeners";

    /** Nodes 1 and 2 are combined, 3 and 4 are brokers, and 9 is a controller. */
    private final Sketch cluster = Sketch.ofBrokers(4).voters(1, 2, 9);

    private UpgradePlan plan(UpgradeRequest.Builder request) {
        return UpgradePlanner.targeting(request.build())
                .plan(cluster.survey(Era.KRAFT, "4.3.1").build());
    }

    private PreflightFinding configs(UpgradeRequest.Builder request) {
        return plan(request).preflight().findings().stream()
                .filter(finding -> finding.check() == PreflightCheck.CONFIGS)
                .findFirst()
                .orElseThrow();
    }

    private static ConfigChange threads(int count) {
        return setting(THREADS, String.valueOf(count));
    }

    @Test
    void theMostSpecificChangeWins() {
        UpgradePlan plan = plan(restart()
                .change(ConfigChange.of(Map.of(THREADS, "1", "a", "b"), Set.of()))
                .change(NodeRole.BROKER, threads(2))
                .change(NodeRole.COMBINED, threads(3))
                .change(2, threads(4))
                .change(4, unsetting(THREADS)));

        assertThat(Stream.of(9, 3, 1, 2).map(node -> plan.change(node).set().get(THREADS)))
                .containsExactly("1", "2", "3", "4");
        assertThat(plan.change(plan.rolls().getFirst(), 4))
                .isEqualTo(ConfigChange.of(Map.of("a", "b"), Set.of(THREADS)));
    }

    @Test
    void aChangeForOneNodeKeepsTheProtocolPinned() {
        String protocol = "inter.broker.protocol.version";
        UpgradePlan plan = UpgradePlanner.targeting(UpgradeRequest.to(KafkaVersion.of("3.9.2"))
                        .change(2, ConfigChange.of(Map.of(protocol, "3.9", THREADS, "4"), Set.of()))
                        .build())
                .plan(Sketch.ofBrokers(3)
                        .voters(1)
                        .survey(Era.ZOOKEEPER, "2.8.2")
                        .build());

        assertThat(plan.change(plan.rolls().get(0), 2).set()).isEqualTo(Map.of(protocol, "2.8", THREADS, "4"));
        assertThat(plan.change(plan.rolls().get(1), 2)).isEqualTo(unsetting(protocol));
    }

    @Test
    void textReportAndIdentityNameEachScope() {
        UpgradePlan plan = plan(restart()
                .onlyNodes(Set.of(3, 9))
                .change(NodeRole.CONTROLLER, threads(2))
                .change(3, threads(4)));

        assertThat(Stream.of(plan.describe(), UpgradePlanReport.of(plan).html()))
                .allSatisfy(text -> assertThat(text)
                        .contains(
                                "Restarts only nodes 3 and 9",
                                "On each controller node: set num.io.threads=2",
                                "On node 3: set num.io.threads=4",
                                "2 nodes in 2 waves")
                        .doesNotContain("no config changes"));
        assertThat(Stream.of(
                                restart(),
                                restart().onlyNodes(Set.of(3)),
                                restart().onlyNodes(Set.of(4)),
                                restart().change(threads(2)),
                                restart().change(3, threads(2)),
                                restart().change(4, threads(2)),
                                restart().change(NodeRole.BROKER, threads(2)))
                        .map(request -> plan(request).identity()))
                .doesNotHaveDuplicates();
    }

    @Test
    void theChecksOfChosenNodesSeeTheWholeCluster() {
        cluster.fenced(4);

        UpgradePlan plan = plan(restart().onlyNodes(Set.of(3)));

        assertThat(plan.brokerIds()).containsExactly(1, 2, 3, 4);
        assertThat(plan.preflight().blocking())
                .extracting(PreflightFinding::check)
                .contains(PreflightCheck.NODES);
    }

    static Stream<Arguments> impossible() {
        return Stream.of(
                Arguments.of(restart().onlyNodes(Set.of(7)), "onlyNodes names node 7"),
                Arguments.of(restart().change(7, threads(2)), "a change for node 7"),
                Arguments.of(restart().onlyNodes(Set.of(3)).change(4, threads(2)), "for node 4 would have no effect"),
                Arguments.of(
                        restart().onlyNodes(Set.of(3)).change(NodeRole.CONTROLLER, threads(2)),
                        "CONTROLLER would have no effect"),
                Arguments.of(
                        restart().change(NodeRole.BROKER, threads(2)).change(NodeRole.CONTROLLER, unsetting(THREADS)),
                        "disagree on num.io.threads"),
                Arguments.of(restart().change(setting("node.id", "1")), "nodes 2, 3, 4 and 9 would get node.id=1"),
                Arguments.of(restart().change(3, setting("broker.id", "4")), "node 3 would get broker.id=4"));
    }

    @ParameterizedTest
    @MethodSource("impossible")
    void refusesWhatCannotWorkDespiteAnOverride(UpgradeRequest.Builder request, String reason) {
        UpgradePlan plan = plan(request.override(PreflightCheck.CONFIGS, "in a hurry"));

        assertThat(configs(request).severity()).isEqualTo(Severity.IMPOSSIBLE);
        assertThat(plan.isExecutable()).isFalse();
        assertThat(plan.describe()).contains(reason);
        assertThat(UpgradePlanReport.of(plan).html()).contains(reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            advertised.listeners | A://kafka:9092                       | true
            advertised.listeners | A://:9092, B://localhost:9094        | true
            advertised.listeners | A://${env:HOST}:9092,B://[fd00::1]:1 | true
            advertised.listeners | A://${env:HOST}:9092,B://:9094       | false
            advertised.listeners | ${file:/etc/kafka/own:listeners}     | false
            listeners            | A://kafka:9092                       | true
            listeners            | A://:1,B://0.0.0.0:2,C://[::]:3      | false
            listeners            | A://localhost:1,B://127.0.0.1:2      | false
            node.id              | ${env:ID}                            | false
            broker.id            | -1                                   | false
            broker.rack          | a                                    | false
            """)
    void refusesOneAddressForSeveralNodes(String key, String value, boolean refused) {
        assertThat(configs(restart().change(setting(key, value))).blocks()).isEqualTo(refused);
        assertThat(configs(restart().change(NodeRole.COMBINED, setting(key, value)))
                        .blocks())
                .isEqualTo(refused);
        assertThat(configs(restart().change(3, setting(key, value))).blocks()).isFalse();
    }

    @Test
    void comparesNewAddressesWithThoseThatOtherNodesKeep() {
        cluster.brokerConfig(3, ADVERTISED, "A://three:1,L://localhost:2");
        cluster.brokerConfig(4, ADVERTISED, "A://four:1,L://localhost:2");

        assertThat(configs(restart().change(3, setting(ADVERTISED, "A://FOUR:1,L://localhost:2")))
                        .describe())
                .contains("nodes 3 and 4 would have the same address four:1")
                .doesNotContain("localhost");
    }

    @Test
    void refusesToRemoveTheListenerOfItsOwnAdmin() {
        cluster.brokerConfig(3, ADVERTISED, "OLD://localhost:9003,NEW://localhost:9103");

        assertThat(configs(restart().change(3, setting(ADVERTISED, "NEW://localhost:9103")))
                        .describe())
                .contains("FAILED", "broker 3 would lose the listener OLD");
        assertThat(configs(restart().change(3, setting(ADVERTISED, "old://three:9003")))
                        .blocks())
                .isFalse();
    }

    @Test
    void refusesAnInterBrokerListenerThatABrokerWouldNotHave() {
        String name = "inter.broker.listener.name";
        cluster.brokerConfig(3, "listeners", "A://:1,B://:2").brokerConfig(3, name, "B");

        assertThat(configs(restart().change(3, setting(name, "SSL"))).describe())
                .contains("FAILED", "broker 3 would have " + name + "=SSL, but no such listener");
        assertThat(configs(restart().change(3, setting("listeners", "A://:1"))).describe())
                .contains("FAILED", name + "=B, but no such listener");
        assertThat(Stream.of(
                        setting(name, "a"),
                        setting(name, "${env:LISTENER}"),
                        ConfigChange.of(Map.of(name, "SSL", "listeners", "A://:1,SSL://:3"), Set.of())))
                .noneMatch(change -> configs(restart().change(3, change)).blocks());
    }

    @Test
    void checksEachNodeWithItsOwnValues() {
        String segments = "metadata.log.segment.bytes";
        cluster.brokerConfig(3, THREADS, "8").brokerConfig(4, THREADS, "8");

        PreflightFinding found = configs(restart()
                .change(3, setting(segments, "1"))
                .change(9, setting(segments, "2"))
                .change(4, setting("num.io.thread", "4")));

        assertThat(String.join("\n", found.saw()))
                .contains(
                        "broker 3 would get " + segments, "controller 9 would get " + segments, "num.io.thread, which")
                .doesNotContain("broker 4");
    }

    @Test
    void anUpgradeOrAnEmptySetCannotChooseNodes() {
        assertThatIllegalStateException()
                .isThrownBy(() -> UpgradeRequest.to(KafkaVersion.of("4.4.0")).onlyNodes(Set.of(1)));
        assertThatIllegalArgumentException().isThrownBy(() -> restart().onlyNodes(Set.of()));
    }
}
