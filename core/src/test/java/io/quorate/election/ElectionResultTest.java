// SPDX-License-Identifier: Apache-2.0
package io.quorate.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.result.OperationResult;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class ElectionResultTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @Test
    void aCommitThatProducersMayHaveOvertakenIsAGap() {
        Observed<Map<String, Map<TopicPartition, Long>>> commits = Observed.present(
                Map.of("billing", Map.of(ORDERS, 100L), "ahead", Map.of(ORDERS, 121L), "idle", Map.of(ORDERS, 0L)));
        Map<TopicPartition, Long> ends = Map.of(ORDERS, 120L);

        ElectionResult result = new ElectionResult(
                ElectionType.UNCLEAN,
                Map.of(ORDERS, 2),
                Set.of(),
                List.of(),
                ends,
                UncleanElection.withGapsForOvertakenCommits(commits, ends));

        assertThat(result.isSuccess()).isTrue();
        assertThat(result.commitsBeyondEnd().orElse(Map.of())).containsOnlyKeys("ahead");
        assertThat(result.unverified())
                .hasSize(1)
                .isEqualTo(result.commitsBeyondEnd().gaps());
        assertThat(result.describe()).contains("may be incomplete", "the groups [billing]");
        assertThat(UncleanElection.withGapsForOvertakenCommits(commits, Map.of()))
                .isEqualTo(commits);
    }

    @Test
    void anElectionWithoutAnAnswerMayHaveChangedTheCluster() {
        Gap unanswered = ElectionReader.outcomeUnknown(
                Reason.of(Problem.Kind.UNREACHABLE, new Subject.Partition(ORDERS), "no answer"));
        Gap refused = ElectionReader.failure(ORDERS, Problem.Kind.OUTDATED, "stale");

        assertThat(ElectionResult.of(Map.of(), Set.of(), List.of(unanswered)).changed())
                .isEqualTo(OperationResult.Changed.UNKNOWN);
        assertThat(ElectionResult.of(Map.of(), Set.of(), List.of(refused)).changed())
                .isEqualTo(OperationResult.Changed.NOTHING);
        assertThat(ElectionResult.of(Map.of(ORDERS, 2), Set.of(), List.of(refused))
                        .changed())
                .isEqualTo(OperationResult.Changed.PART);
    }
}
