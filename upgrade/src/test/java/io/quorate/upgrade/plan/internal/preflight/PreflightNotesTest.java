// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.upgrade.plan.Sketch;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.internal.UpgradeSurveyBuilder;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What also holds for a sound cluster is a note, and the real fault is still a warning. */
class PreflightNotesTest {
    @Test
    void unlistedBrokersMatterOnceOneHostsReplicas() {
        assertThat(restart(withoutFencedBrokers(sound())))
                .contains("nodes PASSED: this release does not list brokers that are down")
                .doesNotContain("includeFencedBrokers");
        assertThat(restart(withoutFencedBrokers(sound().partition("t", List.of(1, 2, 4), List.of(1, 2)))))
                .contains("nodes WARNING: a broker that hosts replicas is not listed", "replication FAILED");
    }

    @Test
    void transactionsThatTheReleaseDoesNotReportAreANote() {
        assertThat(restart(survey().hangingTransactions(unread(Gap.Category.UNSUPPORTED))))
                .contains("groups PASSED: could not read")
                .doesNotContain("Abort", "no hanging");
        assertThat(restart(survey().hangingTransactions(unread(Gap.Category.UNREACHABLE))))
                .contains("groups WARNING")
                .doesNotContain("Abort");
    }

    @Test
    void aRestartNeedsNoAclOnGroupsAndStillWarnsOfAHangingTransaction() {
        UpgradeSurveyBuilder denied = survey().groups(unread(Gap.Category.DENIED));

        assertThat(restart(denied))
                .contains("groups PASSED: could not read", "are not verified")
                .doesNotContain("Abort");
        assertThat(upgrade(denied, "4.3.1")).contains("groups WARNING");
        assertThat(restart(denied.hangingTransactions(Observed.present(List.of("transaction x is open")))))
                .contains("groups WARNING", "transaction x", "Abort hanging transactions");
        assertThat(restart(survey().groups(unread(Gap.Category.UNREACHABLE)))).contains("groups WARNING");
    }

    @Test
    void onlyAFormerControllerCallsForATemporaryOne() {
        for (Gap.Category secured : List.of(Gap.Category.UNSUPPORTED, Gap.Category.DENIED)) {
            assertThat(upgrade(survey().registeredControllers(unread(secured)), "4.3.1"))
                    .contains("nodes PASSED: a former controller, if any")
                    .doesNotContain("temporary controller");
        }
        assertThat(upgrade(survey().registeredControllers(unread(Gap.Category.UNREACHABLE)), "4.3.1"))
                .contains("nodes WARNING")
                .doesNotContain("temporary controller");
        assertThat(upgrade(survey().registeredControllers(Observed.present(Set.of(1, 2, 3, 7))), "4.3.1"))
                .contains("nodes WARNING: former controller 7", "temporary controller");
    }

    @Test
    void assumptionsWarnOnlyOfWhatTheTargetNewlyNeeds() {
        assertThat(restart(survey())).contains("assumptions PASSED: producers with acks=1");
        assertThat(upgrade(survey(), "4.3.1")).contains("assumptions WARNING", "log4j");
        assertThat(upgrade(sound().survey(Era.ZOOKEEPER, "3.6.2"), "3.9.2")).contains("assumptions PASSED");
        assertThat(upgrade(sound().survey(Era.ZOOKEEPER, "3.5.2"), "3.9.2")).contains("assumptions WARNING", "KIP-902");
    }

    private static Sketch sound() {
        return Sketch.ofBrokers(3)
                .voters(1, 2, 3)
                .topic("t", 2)
                .partition("t", 1, 2, 3)
                .level("metadata.version", 21);
    }

    private static UpgradeSurveyBuilder survey() {
        return sound().survey(Era.KRAFT, "3.9.2")
                .groups(Observed.present(Set.of()))
                .hangingTransactions(Observed.present(List.of()));
    }

    private static UpgradeSurveyBuilder withoutFencedBrokers(Sketch sketch) {
        Gap gap = new Gap("fenced brokers", Gap.Category.UNSUPPORTED, "non-default includeFencedBrokers");
        var brokers = Observed.of(sketch.state().brokers().orElseThrow(), List.of(gap));
        return new UpgradeSurveyBuilder(sketch.builder().brokers(brokers).build(), Era.KRAFT)
                .versions(survey().build().versions());
    }

    private static <T> Observed<T> unread(Gap.Category kind) {
        return Observed.unavailable(new Gap("section", kind, "cause"));
    }

    private static String restart(UpgradeSurveyBuilder survey) {
        return UpgradePlanner.targeting(UpgradeRequest.restart().build())
                .plan(survey.build())
                .describe();
    }

    private static String upgrade(UpgradeSurveyBuilder survey, String target) {
        return UpgradePlanner.targeting(
                        UpgradeRequest.to(KafkaVersion.of(target)).build())
                .plan(survey.build())
                .describe();
    }
}
