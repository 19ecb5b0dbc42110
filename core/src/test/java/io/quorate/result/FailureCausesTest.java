// SPDX-License-Identifier: Apache-2.0
package io.quorate.result;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.ClusterReadException;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.error.ConsentRequiredException;
import io.quorate.error.KafkaOperationException;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.gap.StoredSubjects;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;

class FailureCausesTest {
    private static final Subject CLUSTER = new Subject.Cluster();
    private static final Gap OLD = new Gap("fenced brokers", Gap.Category.UNSUPPORTED, "too old");
    private static final Gap DOWN =
            new Gap(StoredSubjects.parse("groups of broker 2"), Gap.Category.UNREACHABLE, "offline");
    private static final Gap DENIED =
            AdminErrors.gap(StoredSubjects.parse("group a"), new GroupAuthorizationException("no"));

    @Test
    void orElseThrowReturnsAllThatTheClusterSupports() {
        assertThat(Observed.present(1).orElseThrow()).isOne();
        assertThat(Observed.of(1, List.of(OLD)).orElseThrow()).isOne();
    }

    @Test
    void orElseThrowThrowsWithItsGaps() {
        assertThatThrownBy(Observed.of(1, List.of(OLD, DOWN, DENIED))::orElseThrow)
                .hasCauseInstanceOf(TimeoutException.class)
                .hasMessage("Could not read groups of broker 2: offline; and 1 more")
                .isInstanceOfSatisfying(
                        ClusterReadException.class, e -> assertThat(e.gaps()).containsExactly(DOWN, DENIED));
        assertThatThrownBy(Observed.unavailable(OLD)::orElseThrow).isInstanceOf(ClusterReadException.class);
    }

    @Test
    void theFirstFailureIsTheCauseAlsoAfterAGarbageCollection() {
        OperationResult all = OperationResult.allOf(List.of(failures(List.of()), failures(List.of(DENIED, DOWN))));
        System.gc();

        assertThatThrownBy(all::requireSuccess).hasCauseExactlyInstanceOf(GroupAuthorizationException.class);
    }

    @Test
    void aTextThatOnlyLooksLikeAnErrorHasNoCause() {
        Gap gap = new Gap(StoredSubjects.parse("group a"), Gap.Category.FAILED, "GroupAuthorizationException: no");

        assertThat(gap.cause()).isEqualTo(DENIED.cause());
        assertThatThrownBy(failures(List.of(gap))::requireSuccess).hasNoCause();
    }

    @Test
    void aCauseShowsNothingThatWasRedacted() {
        Problem problem =
                AdminErrors.problem(CLUSTER, new InvalidRequestException("bad hunter2", new Exception("hunter2")));

        assertThat(new KafkaOperationException("bad [hidden]", List.of(problem.withMessage("bad [hidden]"))).getCause())
                .isInstanceOf(InvalidRequestException.class)
                .hasMessage("bad [hidden]")
                .hasNoCause();
    }

    @Test
    void aCauseRepeatsOnlyTheFirstLine() {
        assertThatThrownBy(failures(List.of(DOWN, DENIED))::requireSuccess)
                .hasMessageContaining("group a")
                .cause()
                .hasMessage("Not done: groups of broker 2: offline");
    }

    @Test
    void aMissingConsentDecidesOnlyIfItIsTheSoleObstacle() {
        Reason consent = Reason.needsConsent(CLUSTER, "no consent");
        Reason transaction = Reason.of(Problem.Kind.CONFLICT, CLUSTER, "open transaction");

        assertThat(new KafkaOperationException("Refused", List.of(consent)))
                .hasCauseExactlyInstanceOf(ConsentRequiredException.class);
        KafkaOperationException both = new KafkaOperationException("Refused", List.of(consent, transaction));
        assertThat(both.decisiveProblem()).contains(transaction);
        assertThat(both).hasNoCause();
    }

    @Test
    void aCauseKeepsTheReasonThatFollowsAHeading() {
        assertThat(new KafkaOperationException("Refused:\n  first\n  second", List.of(DOWN)).getCause())
                .hasMessage("Refused: first");
    }

    @Test
    void aWrappedResultFailsForTheSameCause() {
        OperationResult denied = failures(List.of(DENIED));

        assertThatThrownBy(new CombinedResult("shop: " + denied.describe(), List.of(denied))::requireSuccess)
                .hasCauseExactlyInstanceOf(GroupAuthorizationException.class);
    }

    @Test
    void combinedResultsSayHowMuchWasChanged() {
        OperationResult made = ChangeResult.made(CLUSTER, "Done.");
        OperationResult needless = OperationResult.allOf(List.of());
        OperationResult refused = failures(List.of(DENIED));
        OperationResult unanswered =
                ChangeResult.notMade("No response.", AdminErrors.writeProblem(CLUSTER, new TimeoutException()));

        assertThat(Stream.of(
                                List.of(needless, refused),
                                List.of(made, refused),
                                List.of(made, needless),
                                List.of(made, unanswered))
                        .map(steps -> OperationResult.allOf(steps).changed()))
                .containsExactly(
                        OperationResult.Changed.NOTHING,
                        OperationResult.Changed.PART,
                        OperationResult.Changed.ALL,
                        OperationResult.Changed.UNKNOWN);
    }

    private static OperationResult failures(List<Gap> gaps) {
        return OperationResult.allOf(gaps.stream()
                .map(gap -> ChangeResult.notMade("Not done: " + gap.subject() + ": " + gap.cause(), gap))
                .toList());
    }
}
