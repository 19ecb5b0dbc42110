// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.HostLimits;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.PreflightFinding.Severity;
import io.quorate.upgrade.plan.Sketch;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostChecksTest {
    private static final UpgradeRequest UPGRADE =
            UpgradeRequest.to(KafkaVersion.of("4.3.1")).build();

    private final Sketch cluster = Sketch.ofBrokers(3).voters(1, 2, 3).level("metadata.version", 21);
    private final Map<Integer, NodeStatus> statuses = new HashMap<>();
    private final Map<Integer, Observed<Optional<String>>> obstacles = new HashMap<>();
    private final Map<Integer, Observed<HostLimits>> limits = new HashMap<>();

    @BeforeEach
    void allHostsAreReady() {
        for (int node = 1; node <= 3; node++) {
            statuses.put(node, NodeStatus.running(node, "1@1", Optional.empty()));
            obstacles.put(node, Observed.present(Optional.empty()));
        }
    }

    @Test
    void aMissingReleaseBlocks() {
        obstacles.put(2, Observed.present(Optional.of("it is not unpacked")));
        assertThat(finding(UPGRADE).describe())
                .contains("FAILED: 4.3.1 cannot be installed on node 2: it is not unpacked", "plan again");

        statuses.put(3, NodeStatus.unknown(3, "Connection refused"));
        assertThat(finding(UPGRADE).saw()).as("all at once").hasSize(2);
    }

    @Test
    void aRefusedHostBlocksDespiteAnOverrideAndEvenIfItsNodeKeepsRunning() {
        limits.put(3, Observed.present(HostLimits.refused("its script is too old")));

        PreflightFinding finding = finding(UpgradeRequest.restart()
                .onlyNodes(Set.of(1))
                .override(PreflightCheck.HOSTS, "checked by hand")
                .build());

        assertThat(finding.blocks()).isTrue();
        assertThat(finding.saw()).containsExactly("node 3 cannot be used: its script is too old");
    }

    @Test
    void anUnknownStatusBlocksUpgradesAndRestarts() {
        statuses.put(3, NodeStatus.unknown(3, "Connection refused"));

        assertThat(finding(UPGRADE).describe()).contains("FAILED: the status of node 3 is unknown: Connection refused");
        assertThat(finding(UpgradeRequest.restart().build()).blocks()).isTrue();
    }

    @Test
    void aStoppedNodeBlocksOnlyIfItsBrokerIsOnline() {
        statuses.put(3, NodeStatus.stopped(3, Optional.empty()));
        assertThat(finding(UPGRADE).describe()).contains("FAILED: broker 3 is online");

        cluster.fenced(3);
        assertThat(finding(UPGRADE).severity()).isEqualTo(Severity.PASSED);
    }

    @Test
    void whatALifecycleCannotTellIsAWarning() {
        obstacles.put(1, Observed.unavailable(new Gap("release", Gap.Category.UNSUPPORTED, "old script")));
        obstacles.remove(2);
        statuses.remove(3);
        assertThat(finding(UPGRADE).severity()).isEqualTo(Severity.WARNING);
        assertThat(finding(UPGRADE).saw()).hasSize(3);

        statuses.clear();
        assertThat(finding(UPGRADE).severity()).isEqualTo(Severity.WARNING);
    }

    @Test
    void aSettingThatWouldNotReachKafkaBlocks() {
        limits.put(2, Observed.present(HostLimits.of(List.of(), List.of(), Map.of("num.io.threads", "overridden"))));
        ConfigChange change = ConfigChange.setting("num.io.threads", "3");

        assertThat(finding(UpgradeRequest.restart().change(change).build()).describe())
                .contains("FAILED: num.io.threads cannot be changed on node 2: overridden");
        assertThat(finding(UpgradeRequest.restart()
                                .change(NodeRole.BROKER, change)
                                .build())
                        .blocks())
                .isTrue();
        assertThat(finding(UpgradeRequest.restart().change(1, change).build()).blocks())
                .isFalse();
    }

    @Test
    void aNewSecretForAFileThatEveryUserCanReadBlocks() {
        UpgradeRequest secret = UpgradeRequest.restart()
                .change(ConfigChange.setting("ssl.key.password", "hunter2"))
                .build();
        assertThat(finding(secret).severity())
                .as("the host does not report the mode")
                .isEqualTo(Severity.PASSED);

        limits.put(2, Observed.present(HostLimits.NONE.withWorldReadableFile("/etc/k", Set.of())));
        assertThat(finding(secret).describe())
                .contains("FAILED: ssl.key.password cannot be written on node 2", "/etc/k", "chmod o-r")
                .doesNotContain("hunter2");
        assertThat(finding(UPGRADE).severity()).isEqualTo(Severity.PASSED);

        limits.put(2, Observed.present(HostLimits.NONE.withWorldReadableFile("/etc/k", Set.of("ssl.key.password"))));
        assertThat(finding(secret).describe()).contains("WARNING: a different value of ssl.key.password");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            reporter.apiKey      | hunter2                         | true
            a.sasl.jaas.config   | Module required Password="x";   | true
            a.sasl.jaas.config   | Module required useKeyTab=true; | false
            ssl.key.password     | ${file:/etc/secrets:key}        | false
            ssl.key.password     | ''                              | false
            reporter.useToken    | true                            | false
            reporter.token.file  | /etc/token                      | false
            """)
    void onlyWhatTheHostTakesForASecretBlocks(String key, String value, boolean blocks) {
        limits.put(2, Observed.present(HostLimits.NONE.withWorldReadableFile("/etc/k", Set.of())));

        assertThat(finding(UpgradeRequest.restart()
                                .change(ConfigChange.setting(key, value))
                                .build())
                        .blocks())
                .isEqualTo(blocks);
    }

    @Test
    void anUnsupportedHostBlocksOnlyIfItsNodeIsRestarted() {
        limits.put(1, Observed.present(HostLimits.of(List.of(), List.of("short timeout"), Map.of())));
        limits.put(2, Observed.present(HostLimits.of(List.of("KillMode=mixed"), List.of(), Map.of())));

        assertThat(finding(UPGRADE).describe()).contains("FAILED: node 2 cannot be restarted safely: KillMode=mixed");
        assertThat(finding(UpgradeRequest.restart().onlyNodes(Set.of(1)).build())
                        .describe())
                .contains("node 1: short timeout")
                .doesNotContain("FAILED");
    }

    @Test
    void aRestartNeedsNoRelease() {
        obstacles.clear();

        assertThat(finding(UpgradeRequest.restart().build()).severity()).isEqualTo(Severity.PASSED);
    }

    @Test
    void aDecommissionedBrokerThatTheQuorumStillListsIsNotStartedAgain() {
        cluster.observer(4, Duration.ZERO).observer(5, Duration.ofMinutes(1)).observer(6, Duration.ZERO);
        cluster.observer(7, Duration.ofMinutes(1));
        statuses.put(4, NodeStatus.stopped(4, Optional.empty()));
        statuses.put(5, NodeStatus.unknown(5, "no such host"));
        statuses.put(7, NodeStatus.running(7, "1@1", Optional.empty()));

        UpgradePlan plan = plan(UpgradeRequest.restart().build());

        assertThat(plan.nodeIds()).containsExactly(1, 2, 3, 6, 7);
        assertThat(plan.isExecutable()).isTrue();
        assertThat(plan.describe()).contains("node 4 has stopped", "node 5 has stopped");
    }

    private UpgradePlan plan(UpgradeRequest request) {
        return UpgradePlanner.targeting(request)
                .plan(cluster.survey(Era.KRAFT, "3.9.2")
                        .statuses(statuses)
                        .installObstacles(obstacles)
                        .hostLimits(limits)
                        .build());
    }

    private PreflightFinding finding(UpgradeRequest request) {
        return plan(request).preflight().findings().stream()
                .filter(found -> found.check() == PreflightCheck.HOSTS)
                .findFirst()
                .orElseThrow();
    }
}
