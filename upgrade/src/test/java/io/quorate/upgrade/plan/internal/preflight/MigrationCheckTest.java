// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.PreflightFinding.Severity;
import io.quorate.upgrade.plan.Sketch;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MigrationCheckTest {
    private static final String FLAG = "zookeeper.metadata.migration.enable";
    private static final UpgradeRequest FOUR =
            UpgradeRequest.to(KafkaVersion.of("4.3.1")).build();

    @Test
    void refusesFourInDualWriteWhereNoBrokerKnowsOfIt() {
        UpgradePlan plan = plan(sketch(), Era.KRAFT, Observed.present(Set.of(11, 12, 13)), FOUR);

        assertThat(plan.isExecutable()).isFalse();
        assertThat(plan.path().describe()).contains("from ZooKeeper to KRaft is in progress");
        assertThat(finding(plan).severity()).isEqualTo(Severity.IMPOSSIBLE);
        assertThat(finding(plan).describe())
                .contains(
                        "controllers [11, 12, 13] run with " + FLAG + "=true",
                        "Finalize the migration or roll it back first");
    }

    @Test
    void refusesFourWhileOneControllerIsNotFinalized() {
        assertThat(plan(sketch(), Era.KRAFT, Observed.present(Set.of(12)), FOUR).isExecutable())
                .isFalse();
    }

    @Test
    void isSureWhenEveryControllerSaidNo() {
        UpgradePlan plan = plan(sketch(), Era.KRAFT, Observed.present(Set.of()), FOUR);

        assertThat(plan.isExecutable()).as(plan.describe()).isTrue();
        assertThat(finding(plan).severity()).isEqualTo(Severity.PASSED);
    }

    @Test
    void takesAControllerThatDoesNotAnswerForUnknownAndNotForGood() {
        Observed<Set<Integer>> seen = Observed.of(
                Set.of(),
                List.of(new Gap("migration of controller 12", Gap.Category.UNREACHABLE, "connection refused")));
        UpgradeRequest born = UpgradeRequest.to(KafkaVersion.of("4.3.1"))
                .override(PreflightCheck.MIGRATION, "it was never on ZooKeeper")
                .build();

        assertThat(finding(plan(sketch(), Era.KRAFT, seen, FOUR)).describe())
                .contains("FAILED", "migration of controller 12", "Set the controllers' endpoints");
        assertThat(plan(sketch(), Era.KRAFT, seen, born).isExecutable()).isTrue();
        // Before metadata.version 3.4-IV0 there was no migration.
        assertThat(finding(plan(sketch().level("metadata.version", 7), Era.KRAFT, seen, FOUR))
                        .severity())
                .isEqualTo(Severity.PASSED);
    }

    @Test
    void refusesEveryOtherReleaseUntilItIsFinalized() {
        UpgradeRequest patch = UpgradeRequest.to(KafkaVersion.of("3.9.2")).build();
        Sketch sketch = sketch().brokerConfig(1, FLAG, "true");

        for (Era era : Era.values()) {
            assertThat(finding(plan(sketch, era, Observed.present(Set.of()), patch))
                            .describe())
                    .contains("FAILED", "broker 1 has " + FLAG + "=true: the migration to KRaft is in progress");
        }
        assertThat(finding(plan(
                                sketch,
                                Era.KRAFT,
                                Observed.present(Set.of()),
                                UpgradeRequest.restart().build()))
                        .severity())
                .isEqualTo(Severity.WARNING);
    }

    private static Sketch sketch() {
        return Sketch.ofBrokers(3)
                .voters(11, 12, 13)
                .level("metadata.version", 21)
                .topic("t", 2)
                .partition("t", 1, 2, 3);
    }

    private static UpgradePlan plan(
            Sketch sketch, Era era, Observed<Set<Integer>> controllers, UpgradeRequest request) {
        return UpgradePlanner.targeting(request)
                .plan(sketch.survey(era, "3.9.1")
                        .migratingControllers(controllers)
                        .build());
    }

    private static PreflightFinding finding(UpgradePlan plan) {
        return plan.preflight().findings().stream()
                .filter(found -> found.check() == PreflightCheck.MIGRATION)
                .findFirst()
                .orElseThrow();
    }
}
