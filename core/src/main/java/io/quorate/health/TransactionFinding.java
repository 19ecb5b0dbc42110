// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.group.transaction.OpenTransaction;
import io.quorate.internal.text.Text;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Transaction problems that a health check found. */
public sealed interface TransactionFinding extends HealthFinding {
    /**
     * Transactions are hanging: they are open, and no coordinator will complete them.
     *
     * @param transactions the hanging transactions
     * @param observedAt when they were seen
     */
    record Hanging(List<OpenTransaction> transactions, Instant observedAt) implements TransactionFinding {
        /** Copies the list. */
        public Hanging {
            transactions = List.copyOf(transactions);
        }

        @Override
        public String id() {
            return "transactions-hanging";
        }

        @Override
        public HealthSeverity severity() {
            return groups().isEmpty() ? HealthSeverity.WARNING : HealthSeverity.CRITICAL;
        }

        private Set<String> groups() {
            return transactions.stream()
                    .flatMap(open -> open.waitingGroups().stream())
                    .collect(Collectors.toCollection(TreeSet::new));
        }

        @Override
        public String message() {
            List<String> places = transactions.stream()
                    .map(open -> open.partition() + " for "
                            + (open.since().isAfter(observedAt)
                                    ? "an unknown time"
                                    : Text.duration(Duration.between(open.since(), observedAt)))
                            + " by producer " + open.writer().producerId())
                    .toList();
            return Text.count(transactions.size(), "transaction is", "transactions are")
                    + " hanging (open, and no coordinator will end " + Text.plural(transactions.size(), "it", "them")
                    + "): " + Text.list(places) + ".";
        }

        @Override
        public String producerImpact() {
            return "Unaffected.";
        }

        @Override
        public String consumerImpact() {
            return "Blocked at the start of the transaction with isolation.level=read_committed"
                    + (groups().isEmpty()
                            ? "."
                            : "; groups that are or will be blocked: " + Text.printable(Text.list(groups())) + ".");
        }

        @Override
        public String remedy() {
            return "Abort them with Quorate.transactionChanges().";
        }
    }
}
