// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Gap;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import io.quorate.upgrade.plan.Observation;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.PreflightReport;
import io.quorate.upgrade.plan.internal.Observations;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class StoredObservationsTest {
    static List<Gap> gaps() {
        Subject configs = Gap.topicConfigsSubject("orders");
        return List.of(
                AdminErrors.gap(configs, new TopicAuthorizationException("no")),
                AdminErrors.gap(configs, new SaslAuthenticationException("wrong password")),
                AdminErrors.gap(configs, new org.apache.kafka.common.errors.TimeoutException("late")),
                AdminErrors.gap(configs, new UnknownTopicOrPartitionException("gone")),
                new Gap(configs, Gap.Category.DENIED, "it needs ALTER"),
                new Gap(configs, Gap.Category.UNSUPPORTED, "too old"),
                new Gap(configs, Gap.Category.NOT_ASKED, "it was not requested"));
    }

    @ParameterizedTest
    @MethodSource("gaps")
    void anUnreadPartKeepsTheKindOfItsGap(Gap gap) {
        Observation written = Observations.unread(gap);

        Observation read = StoredObservations.parse(PreflightCheck.REDUNDANCY, written.line());

        assertThat(read).isEqualTo(written);
        assertThat(failed(PreflightCheck.REDUNDANCY, read).kind()).isEqualTo(gap.kind());
        assertThat(new PreflightReport(List.of(failed(PreflightCheck.REDUNDANCY, read))).unverified())
                .isEmpty();
    }

    @Test
    void aWrongSettingIsInvalidEvenIfOtherSettingsWereNotRead() {
        Observation wrong = StoredObservations.parse(PreflightCheck.CONFIGS, "change before: node 1: a is too low");
        PreflightFinding finding = failed(PreflightCheck.CONFIGS, wrong, Observations.unread(gaps().getFirst()));

        assertThat(finding.kind()).isEqualTo(Problem.Kind.INVALID);
        assertThat(finding.saw()).startsWith("change before: node 1: a is too low");
        assertThat(finding.message())
                .startsWith("configs: fix before you start: node 1: a is too low; could not read ");
        assertThat(new PreflightReport(List.of(finding)).unverified())
                .extracting(Problem::kind)
                .containsExactly(Problem.Kind.DENIED);
    }

    @Test
    void aLossKeepsItsCauseAndItsTopics() {
        Observation written = Observations.loss("topics inherit retention.ms=1 instead of 2", "records are deleted")
                .affecting(List.of("a", "b"));

        Observation read = StoredObservations.parse(
                PreflightCheck.DATA_LOSS,
                "topics inherit retention.ms=1 instead of 2: records are deleted. Topics: a, b");

        assertThat(read).isEqualTo(written);
        assertThat(read.lossCause()).contains("topics inherit retention.ms=1 instead of 2");
        assertThat(failed(PreflightCheck.DATA_LOSS, read).kind()).isEqualTo(Problem.Kind.NEEDS_CONSENT);
    }

    @Test
    void aRunningReassignmentIsAConflict() {
        Observation read = StoredObservations.parse(PreflightCheck.REASSIGNMENTS, "a-0 is being reassigned to [1]");

        assertThat(failed(PreflightCheck.REASSIGNMENTS, read).kind()).isEqualTo(Problem.Kind.CONFLICT);
    }

    private static PreflightFinding failed(PreflightCheck check, Observation... observations) {
        return new PreflightFinding(
                check, PreflightFinding.Severity.FAILED, List.of(observations), "", Optional.empty());
    }
}
