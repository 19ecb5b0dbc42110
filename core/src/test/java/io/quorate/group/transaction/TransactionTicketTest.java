// SPDX-License-Identifier: Apache-2.0
package io.quorate.group.transaction;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.admin.PlanOrigin;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class TransactionTicketTest {
    @Test
    void theDecisionToAbortDespiteAnUnknownCoordinatorMayFollowTheTicket() {
        String ticket =
                TransactionPlan.of(despiteUnknown(4).ends(), PlanOrigin.UNKNOWN).toJson();

        despiteUnknown(4).requireSameAs(ticket);
        assertThatThrownBy(() -> despiteUnknown(9).requireSameAs(ticket)).hasMessageContaining("from offset 9");
    }

    private static TransactionPlan despiteUnknown(long offset) {
        var writer = new OpenTransaction.Writer(7, 1, 0, Optional.empty());
        return TransactionPlans.of(List.of(new OpenTransaction(
                new TopicPartition("orders", 0),
                writer,
                OpenTransaction.Standing.UNKNOWN,
                offset,
                Instant.EPOCH,
                Set.of())));
    }
}
