// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.Observed;
import io.quorate.cluster.VersionRange;
import io.quorate.time.Time;
import io.quorate.upgrade.internal.phase.UpgradeRollback;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.FinalizationStep;
import io.quorate.upgrade.plan.FinalizationStep.Reversibility;
import io.quorate.upgrade.plan.Sketch;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.plan.internal.UpgradeSurveyBuilder;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.ReleaseFacts;
import io.quorate.upgrade.version.ReleaseTable;
import io.quorate.upgrade.version.UpgradePath;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;

class NewerReleaseTest {
    private static final KafkaVersion NEWER = KafkaVersion.of("4.9.0");

    private static UpgradePlan plan(UpgradeSurveyBuilder survey, KafkaVersion to) {
        return UpgradePlanner.targeting(UpgradeRequest.to(to).build()).plan(survey.build());
    }

    private static Sketch cluster(int metadataVersion) {
        return Sketch.ofBrokers(3)
                .voters(1, 2, 3)
                .topic("t", 2)
                .partition("t", 1, 2, 3)
                .level("metadata.version", metadataVersion);
    }

    @Test
    void isPlannedLikeTheNewestKnownOneAndSaysSo() {
        UpgradePlan plan = plan(cluster(30).survey(Era.KRAFT, "4.3.1"), NEWER);

        assertThat(plan.isExecutable()).as(plan.describe()).isTrue();
        assertThat(plan.describe())
                .contains("Quorate has no data for Kafka 4.9; it is planned like 4.4.")
                .doesNotContain("4.9 needs Java")
                .contains("known-issues WARNING: Quorate has no data for Kafka 4.9");
        assertThat(plan.finalization())
                .filteredOn(step -> step.feature().equals("metadata.version"))
                .singleElement()
                .satisfies(step -> assertThat(step.toLevel()).isEqualTo(33));
        assertThat(plan(cluster(30).survey(Era.KRAFT, "4.3.1"), KafkaVersion.of("4.4.9"))
                        .describe())
                .doesNotContain("has no data");
    }

    @Test
    void saysWhatItKnowsOnceEveryNodeRunsIt() {
        Sketch sketch = cluster(33);
        ClusterFeatures told = new ClusterFeatures(
                Map.of("metadata.version", 33), Map.of("metadata.version", new VersionRange(7, 40)));
        UpgradeSurvey rolled = sketch.survey(Era.KRAFT, NEWER.toString()).build();
        UpgradeSurveyBuilder telling = new UpgradeSurveyBuilder(
                        sketch.builder().features(Observed.present(told)).build(), Era.KRAFT)
                .versions(rolled.versions());

        assertThat(plan(telling, NEWER).finalization())
                .filteredOn(step -> step.feature().equals("metadata.version"))
                .singleElement()
                .satisfies(step -> {
                    assertThat(step.toLevel()).isEqualTo(40);
                    assertThat(step.reversibility())
                            .as("nobody knows what the new levels write")
                            .isEqualTo(Reversibility.IRREVERSIBLE);
                });
    }

    @Test
    void aLaterReleaseSupportsWhatIsFinalizedAndCanBeRolledBack() {
        UpgradePlan plan = plan(cluster(40).level("new.version", 1).survey(Era.KRAFT, "4.8.0"), NEWER);

        assertThat(plan.isExecutable()).as(plan.describe()).isTrue();
        assertThat(plan.rollbackBeforeFinalization().isPossible()).isTrue();
        assertThat(plan.finalization())
                .extracting(FinalizationStep::feature)
                .doesNotContain("metadata.version", "new.version");
    }

    @Test
    void theFirstPlanDoesNotRollBackWhatASecondOneHasFinalized() {
        UpgradePlan first = plan(cluster(33).survey(Era.KRAFT, "4.4.0"), NEWER);
        RunJournal journal = new RunJournal(List.of(), Time.system());

        assertThat(UpgradeRollback.availableRollback(
                                first,
                                journal,
                                Optional.of(cluster(33)
                                        .survey(Era.KRAFT, "4.9.0")
                                        .build()
                                        .state()))
                        .isPossible())
                .isTrue();
        assertThat(UpgradeRollback.availableRollback(
                                first,
                                journal,
                                Optional.of(cluster(40)
                                        .survey(Era.KRAFT, "4.9.0")
                                        .build()
                                        .state()))
                        .describe())
                .contains("raised to 40 outside this plan");
    }

    @Test
    void anEarlierReleaseMayNotSupportWhatIsFinalized() {
        KafkaVersion earlier = KafkaVersion.of("4.8.0");
        UpgradePath path = plan(cluster(40).survey(Era.KRAFT, "4.9.0"), earlier).path();

        assertThat(path.isOpen()).isFalse();
        assertThat(path.describe()).contains("no data for Kafka 4.8").doesNotContain("cannot start");
        assertThat(plan(cluster(33).survey(Era.KRAFT, "4.9.0"), earlier).path().isOpen())
                .isTrue();
        assertThat(plan(cluster(40).survey(Era.KRAFT, "4.9.0"), KafkaVersion.of("4.4.0"))
                        .path()
                        .describe())
                .contains("cannot start with metadata.version=40");
    }

    @Test
    void statesNothingAboutTheFormatOfAnUnknownLevel() {
        ReleaseTable table = ReleaseTable.builtIn().toBuilder()
                .release(new ReleaseFacts(
                        NEWER.line(), Optional.empty(), OptionalInt.of(7), OptionalInt.of(40), 17, Map.of()))
                .build();

        assertThat(UpgradePlanner.targeting(UpgradeRequest.to(NEWER).build(), table)
                        .plan(cluster(33).survey(Era.KRAFT, "4.4.0").build())
                        .describe())
                .contains(
                        "no data on whether the metadata format changes",
                        "no data on whether metadata.version 40 can be lowered")
                .doesNotContain("no metadata format change", "cannot read");
    }

    @Test
    void warnsOfARequestedFeatureOnlyIfItStaysOff() {
        assertThat(finalizing(cluster(21), "4.4.0", "kraft.verison"))
                .contains("path WARNING: kraft.verison will not be finalized", "Check the name");
        assertThat(finalizing(cluster(21), "4.0.1", "kraft.version"))
                .contains("kraft.version will not be finalized: that needs an upgrade");
        assertThat(finalizing(cluster(21), "4.4.0", "kraft.version")).doesNotContain("path WARNING");
        assertThat(finalizing(cluster(21).level("kraft.version", 1), "4.0.1", "kraft.version"))
                .doesNotContain("path WARNING");
    }

    @Test
    void namesARequestedLevelThatOnlyTheBrokersKnow() {
        ClusterFeatures features = new ClusterFeatures(
                Map.of("share.version", 2, "done.version", 1),
                Map.of(
                        "share.version",
                        new VersionRange(0, 9),
                        "new.version",
                        new VersionRange(0, 1),
                        "done.version",
                        new VersionRange(0, 1)));

        assertThat(new FinalizationRules(ReleaseTable.builtIn())
                        .describeOmittedFeatures(features.supported().keySet(), List.of(), features))
                .satisfiesExactly(
                        text -> assertThat(text).startsWith("new.version will not be raised to 1"),
                        text -> assertThat(text).startsWith("share.version will not be raised to 9"));
    }

    private static String finalizing(Sketch cluster, String to, String feature) {
        UpgradePlan plan = UpgradePlanner.targeting(UpgradeRequest.to(KafkaVersion.of(to))
                        .alsoFinalize(feature)
                        .build())
                .plan(cluster.survey(Era.KRAFT, "3.9.2").build());
        assertThat(plan.isExecutable()).as(plan.describe()).isTrue();
        return plan.describe();
    }

    @Test
    void mayHaveASettingThatIsNotInTheTable() {
        UpgradePlan plan = setting("4.9.0", "num.aio.threads");

        assertThat(plan.isExecutable()).as(plan.describe()).isTrue();
        assertThat(plan.describe())
                .contains("no data for Kafka 4.9. The closest known setting is num.io.threads")
                .doesNotContain("does not recognize");
        assertThat(setting("4.9.0", "num.io.threads").describe()).doesNotContain("no data");
        assertThat(setting("4.4.0", "num.aio.threads").isExecutable()).isFalse();
        assertThat(setting("4.9.0", "zookeeper.max.in.flight.requests").isExecutable())
                .isFalse();
    }

    private static UpgradePlan setting(String release, String key) {
        return UpgradePlanner.targeting(UpgradeRequest.restart()
                        .change(ConfigChange.of(Map.of(key, "9"), Set.of()))
                        .build())
                .plan(cluster(33).survey(Era.KRAFT, release).build());
    }

    @Test
    void takesNothingForGrantedInANewMajorRelease() {
        assertThat(plan(cluster(33).survey(Era.KRAFT, "4.4.0"), KafkaVersion.of("5.0.0"))
                        .path())
                .isInstanceOf(UpgradePath.Forbidden.class);
    }
}
