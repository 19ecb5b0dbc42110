// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.Observed;
import io.quorate.cluster.VersionRange;
import io.quorate.upgrade.plan.FinalizationStep.Reversibility;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.UpgradePath;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NewerReleaseTest {
    private static final KafkaVersion NEWER = KafkaVersion.of("4.9.0");

    private static UpgradePlan plan(UpgradeSurvey.Builder survey, KafkaVersion to) {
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
        UpgradeSurvey.Builder telling = UpgradeSurvey.builder(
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
    void takesNothingForGrantedInANewMajorRelease() {
        assertThat(plan(cluster(33).survey(Era.KRAFT, "4.4.0"), KafkaVersion.of("5.0.0"))
                        .path())
                .isInstanceOf(UpgradePath.Forbidden.class);
    }
}
