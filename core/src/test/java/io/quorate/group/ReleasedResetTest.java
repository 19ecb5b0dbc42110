// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.ReleasedFile;
import io.quorate.internal.planning.StoredPlanJson;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ReleasedResetTest {
    @Test
    void aTicketThatWasFiledWhileItsGroupRanIsExecutable() throws IOException {
        String ticket = ReleasedFile.of("bb4c173/ticket-reset.json").text();

        ResetPlan plan = StoredPlanJson.readApplicablePlan(ticket, StoredReset.KIND, StoredReset::read);

        plan.requireSameAs(ticket);
        assertThat(plan.isExecutable()).isTrue();
        assertThat(plan.facts()).containsEntry("offset in orders-0", "3 -> 0");
        assertThat(plan.toJson()).contains("\"followsLogStart\": true", "\"namesPartitions\": false");
    }

    @Test
    void aTicketKeepsItsLeaderEpochsAndPartitionCounts() throws IOException {
        String ticket = ReleasedFile.of("6597e731/ticket-reset.json").text();

        ResetPlan plan = StoredPlanJson.readApplicablePlan(ticket, StoredReset.KIND, StoredReset::read);

        plan.requireSameAs(ticket);
        ReleasedFile.assertWhole(ticket, plan.toJson());
    }
}
