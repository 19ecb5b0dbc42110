// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.Gap;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.result.CombinedResult;
import io.quorate.result.OperationResult;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.junit.jupiter.api.Test;

class GroupResultsTest {
    private static final TopicPartition FIRST = new TopicPartition("orders", 0);
    private static final OffsetChange CHANGE = new OffsetChange(FIRST, OptionalLong.of(5), 0, 0, 10);
    private static final ResetRequest REQUEST =
            ResetRequest.builder("billing", new ResetTarget.Earliest()).build();

    private static ResetResult resetThatFailsWith(KafkaException error) {
        return new ResetResult(
                ResetPlans.of(REQUEST, List.of(CHANGE), List.of(), List.of()),
                List.of(),
                List.of(ResetProblem.notWritten(FIRST, error)));
    }

    @Test
    void aResetResultThatEqualsAnotherFailsForTheSameCause() {
        ResetResult original = resetThatFailsWith(new GroupAuthorizationException("no"));
        ResetResult copy = new ResetResult(
                original.plan(),
                original.applied(),
                original.problems().stream()
                        .map(one -> new ResetProblem(
                                one.category(),
                                new Reason(
                                        one.kind(),
                                        one.subject(),
                                        new String(one.detail().toCharArray()),
                                        one.errorType())))
                        .toList());

        assertThat(copy).isEqualTo(original);
        assertThat(copy.decisiveProblem().map(Problem::kind)).contains(Problem.Kind.DENIED);
        assertThat(copy.changed()).isEqualTo(OperationResult.Changed.NOTHING);
        assertThatThrownBy(copy::requireSuccess).hasCauseInstanceOf(GroupAuthorizationException.class);
    }

    @Test
    void anUnansweredCommitMayStillApply() {
        ResetResult result = resetThatFailsWith(new TimeoutException("late"));

        assertThat(result.changed()).isEqualTo(OperationResult.Changed.UNKNOWN);
        assertThat(result.describe()).contains("1 more may still be reset");
    }

    @Test
    void aConsumerThatJoinsRightBeforeTheCommitIsAConflict() {
        assertThat(resetThatFailsWith(new UnknownMemberIdException("no")).problems())
                .extracting(Problem::kind)
                .containsExactly(Problem.Kind.CONFLICT);
    }

    @Test
    void aDeletionOfSeveralGroupsSaysThatAPartWasDone() {
        List<Gap> failures =
                GroupResults.writeGaps(Map.of("busy", new GroupNotEmptyException("no")), Subject.Group::new);

        CombinedResult result = GroupResults.of(List.of("busy", "idle"), Subject.Group::new, failures);

        assertThat(result.describe()).isEqualTo("Not done: group busy: GroupNotEmptyException: no");
        assertThat(result.changed()).isEqualTo(OperationResult.Changed.PART);
        assertThat(result.problems()).extracting(Problem::kind).containsExactly(Problem.Kind.CONFLICT);
        assertThat(GroupResults.ofFailures(List.of()).changed()).isEqualTo(OperationResult.Changed.NOTHING);
    }

    @Test
    void theNotesOfATicketKeepTheirMeaning() {
        ResetNote uncommitted = ResetNotes.parse(
                "billing",
                "not reset, because the group has no committed offset there: orders-0, a-1.b-12. Its consumers start there");
        ResetNote hidden = ResetNotes.parse(
                "billing", "the group may have more commits, which are not reset, in commits in topics: DENIED (no)");

        assertThat(uncommitted.partitions()).containsExactlyInAnyOrder(FIRST, new TopicPartition("a-1.b", 12));
        assertThat(hidden.kind()).isEqualTo(ResetNote.Kind.HIDDEN_COMMITS);
        assertThat(hidden.unverified().map(Problem::kind)).contains(Problem.Kind.DENIED);
    }
}
