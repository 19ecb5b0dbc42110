// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.architecture.ReleasedFile;
import io.quorate.internal.planning.StoredPlanJson;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ReleasedPurgeTest {
    @Test
    void aTicketIsReadWholeAndItsChecksumsShowAnEdit() throws IOException {
        String ticket = ReleasedFile.of("bb4c173/ticket-purge.json").text();

        RecordDeletionPlan plan = StoredPlanJson.readApplicablePlan(
                ticket, RecordDeletionPlan.KIND, stored -> RecordDeletionPlan.read(stored, false));

        plan.requireSameAs(ticket);
        ReleasedFile.assertWhole(ticket, plan.toJson());
        assertThatThrownBy(() -> plan.requireSameAs(ticket.replace("\"logEnd\": 10", "\"logEnd\": 11")))
                .hasMessageContaining("cuts");
    }

    @Test
    void aTicketKeepsItsLeaderEpochs() throws IOException {
        String ticket = ReleasedFile.of("6597e731/ticket-records.json").text();

        RecordDeletionPlan plan = StoredPlanJson.readApplicablePlan(
                ticket, RecordDeletionPlan.KIND, stored -> RecordDeletionPlan.read(stored, false));

        plan.requireSameAs(ticket);
        ReleasedFile.assertWhole(ticket, plan.toJson());
    }

    @Test
    void theTicketToDeleteATopicKeepsItsReadersAndHighestTimestamps() throws IOException {
        String ticket = ReleasedFile.of("6597e731/ticket-topic.json").text();

        TopicDeletionPlan plan =
                StoredPlanJson.readApplicablePlan(ticket, TopicDeletionPlan.KIND, TopicDeletionPlan::new);

        plan.requireSameAs(ticket);
        ReleasedFile.assertWhole(ticket, plan.toJson());
    }
}
