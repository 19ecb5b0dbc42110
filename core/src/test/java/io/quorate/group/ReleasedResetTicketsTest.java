// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Clusters;
import io.quorate.cluster.Observed;
import io.quorate.internal.admin.PlanOrigin;
import io.quorate.internal.planning.StoredPlanJson;
import io.quorate.result.ReleasedTicket;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** Released tickets of offset resets, which are planned again and also read. */
class ReleasedResetTicketsTest {
    private static final TopicPartition COMMITTED = new TopicPartition("orders", 0);
    private static final TopicPartition UNCOMMITTED = new TopicPartition("orders", 1);

    @Test
    void aTicketCoversOnlyItsOffsetsAndOptions() throws IOException {
        ReleasedTicket ticket = ReleasedTicket.named("reset");

        ticket.assertIsOf(plan(toOffset(50).createGroup(), GroupPhase.EMPTY), "changes", "partitionCounts");
        ticket.assertIsOf(read(ticket), "changes", "partitionCounts", "createGroup");
        ticket.assertRefuses(plan(toOffset(51).createGroup(), GroupPhase.EMPTY), "offset in orders-0");
        ticket.assertRefuses(plan(toOffset(50).allowUncheckedOffsets(), GroupPhase.EMPTY), "allowUncheckedOffsets");
    }

    @Test
    void aTicketThatWasFiledWhileItsGroupRanCoversTheResetAfterTheStop() throws IOException {
        ReleasedTicket ticket = ReleasedTicket.named("reset-before-stop");

        ticket.assertIsOf(plan(toOffset(50).allowUncheckedOffsets(), GroupPhase.STABLE), "awaitsStop");
        plan(toOffset(50).allowUncheckedOffsets(), GroupPhase.EMPTY).requireSameAs(ticket.json());
        ticket.assertRefuses(plan(toOffset(50).createGroup(), GroupPhase.EMPTY), "createGroup");

        ResetPlan restored = read(ticket);
        restored.requireSameAs(ticket.json());
        assertThat(restored.isExecutable()).isTrue();
        assertThat(restored.toJson()).contains("\"awaitsStop\": true", "\"allowUncheckedOffsets\": true");
    }

    private static ResetRequest.Builder toOffset(long offset) {
        return ResetRequest.builder("billing", new ResetTarget.Offset(offset)).topics(Set.of("orders"));
    }

    /** Plans as {@link ResetRun} does, from what it would have read. */
    private static ResetPlan plan(ResetRequest.Builder request, GroupPhase phase) {
        var group =
                new ResetObservation.Standing(GroupType.CLASSIC, phase, phase == GroupPhase.EMPTY ? 0 : 1, "consumer");
        var log = Observed.present(new ResetObservation.Range(10, 100));
        var observed = new ResetObservation(
                Observed.present(Optional.of(group)),
                Observed.present(Map.of(COMMITTED, 40L)),
                Map.of(COMMITTED, log, UNCOMMITTED, log),
                Set.of(),
                Map.of());
        var origin = new PlanOrigin("cluster", Map.of("orders", new Uuid(7, 1)));
        return ResetTruncation.withLeaderEpochs(
                ResetPlans.withOrigin(ResetDecision.plan(request.build(), observed, Clusters.NOW), origin),
                Map.of(COMMITTED, 4, UNCOMMITTED, 5));
    }

    private static ResetPlan read(ReleasedTicket ticket) {
        return StoredPlanJson.readApplicablePlan(ticket.json(), StoredReset.KIND, StoredReset::read);
    }
}
