// SPDX-License-Identifier: Apache-2.0
package io.quorate.group.transaction;

import io.quorate.cluster.Clusters;
import io.quorate.internal.admin.PlanOrigin;
import io.quorate.result.ReleasedTicket;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** Released tickets to abort a transaction of each standing. */
class ReleasedAbortTest {
    @Test
    void aTicketCoversOnlyItsTransactions() throws IOException {
        ReleasedTicket ticket = ReleasedTicket.named("transactions");

        ticket.assertIsOf(planDespiteUnknown(transactions(30)), "ends");
        ticket.assertRefuses(planDespiteUnknown(transactions(31)), "from offset 31");
    }

    @Test
    void aTicketCoversTheLaterDecisionToAbortDespiteAnUnknownCoordinator() throws IOException {
        ReleasedTicket ticket = ReleasedTicket.named("transactions-unknown-coordinator");

        ticket.assertIsOf(plan(transactions(30)), "ends");
        planDespiteUnknown(transactions(30)).requireSameAs(ticket.json());
        ticket.assertRefuses(planDespiteUnknown(transactions(31)), "from offset 31");
    }

    private static List<OpenTransaction> transactions(long firstOffsetOfUnknown) {
        return List.of(
                transaction(1, Optional.of("checkout"), OpenTransaction.Standing.ONGOING, 10),
                transaction(2, Optional.empty(), OpenTransaction.Standing.HANGING, 20),
                transaction(3, Optional.empty(), OpenTransaction.Standing.UNKNOWN, firstOffsetOfUnknown));
    }

    private static OpenTransaction transaction(
            long producerId, Optional<String> transactionalId, OpenTransaction.Standing standing, long firstOffset) {
        return new OpenTransaction(
                new TopicPartition("orders", 0),
                new OpenTransaction.Writer(producerId, 4, 5, transactionalId),
                standing,
                firstOffset,
                Clusters.NOW,
                Set.of("billing"));
    }

    /** Does what {@link TransactionChanges#plan} does, which needs a broker for the ids. */
    private static TransactionPlan plan(List<OpenTransaction> chosen) {
        return TransactionPlan.of(chosen, planDespiteUnknown(chosen).origin());
    }

    /** Does what {@link TransactionChanges#planDespiteUnknown} does. */
    private static TransactionPlan planDespiteUnknown(List<OpenTransaction> chosen) {
        var origin = new PlanOrigin("cluster", Map.of("orders", new Uuid(7, 1)));
        return TransactionPlan.despiteUnknown(chosen, origin);
    }
}
