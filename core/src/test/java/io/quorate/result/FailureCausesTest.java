// SPDX-License-Identifier: Apache-2.0
package io.quorate.result;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.error.ClusterReadException;
import io.quorate.error.ConsentRequiredException;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.planning.RefusalCause;
import io.quorate.internal.text.Reasons;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;

class FailureCausesTest {
    private static final Gap OLD = new Gap("fenced brokers", Gap.Category.UNSUPPORTED, "too old");
    private static final Gap DOWN = new Gap("groups of broker 2", Gap.Category.UNREACHABLE, "offline");
    private static final Gap DENIED = AdminErrors.gap("group a", new GroupAuthorizationException("no"));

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
        OperationResult all = OperationResult.allOf(
                List.of(OperationResult.ofFailures(List.of()), OperationResult.ofFailures(List.of(DENIED, DOWN))));
        System.gc();

        assertThatThrownBy(all::requireSuccess).hasCauseExactlyInstanceOf(GroupAuthorizationException.class);
    }

    @Test
    void aTextThatOnlyLooksLikeAnErrorHasNoCause() {
        Gap gap = new Gap("group a", Gap.Category.FAILED, "GroupAuthorizationException: no");

        assertThat(gap.cause()).isEqualTo(DENIED.cause());
        assertThatThrownBy(OperationResult.ofFailures(List.of(gap))::requireSuccess)
                .hasNoCause();
    }

    @Test
    void aCauseShowsNothingThatWasRedacted() {
        String reason = AdminErrors.reason(new InvalidRequestException("bad hunter2", new Exception("hunter2")));

        assertThat(Reasons.cause(Reasons.from("bad [hidden]", reason)))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessage("bad [hidden]")
                .hasNoCause();
    }

    @Test
    void aCauseRepeatsOnlyTheFirstLine() {
        assertThatThrownBy(OperationResult.ofFailures(List.of(DOWN, DENIED))::requireSuccess)
                .hasMessageContaining("group a")
                .cause()
                .hasMessage("Not done: groups of broker 2: offline");
    }

    @Test
    void aMissingConsentDecidesOnlyIfItIsTheSoleObstacle() {
        String consent = Reasons.typed("no consent", ConsentRequiredException::new);

        assertThat(RefusalCause.decisiveReasons(List.of(consent))).containsExactly(consent);
        assertThat(RefusalCause.decisiveReasons(List.of(consent, "open transaction")))
                .containsExactly("open transaction");
        assertThat(RefusalCause.decisiveTypedReasons(Stream.of("waits for it", consent)))
                .containsExactly(consent);
    }

    @Test
    void aCauseKeepsTheReasonThatFollowsAHeading() {
        assertThat(Reasons.cause(Reasons.notAllowed("Refused:\n  first\n  second")))
                .hasMessage("Refused: first");
    }
}
