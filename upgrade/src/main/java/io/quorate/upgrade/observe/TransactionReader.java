// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.observe;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.TransactionCalls;
import io.quorate.problem.Subject;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;

/** Lists the transactions that have been open for longer than transactions may be. {@link UpgradeObserver} uses it. */
final class TransactionReader {
    /** {@code transaction.max.timeout.ms} is 15 min by default. Older transactions are compared with their own timeout. */
    private static final Duration TOO_LONG = Duration.ofMinutes(16);

    /** Brokers filter by the start of the last transaction, so they would also list producers that are only idle. */
    private static final Set<TransactionState> UNFINISHED = Set.of(
            TransactionState.ONGOING,
            TransactionState.PREPARE_COMMIT,
            TransactionState.PREPARE_ABORT,
            TransactionState.PREPARE_EPOCH_FENCE);

    private final AdminCalls calls;

    TransactionReader(AdminCalls calls) {
        this.calls = calls;
    }

    Observed<List<String>> read(Instant now) {
        Observed<List<String>> found = calls.transactions()
                .list(options -> options.filterStates(UNFINISHED).filterOnDuration(TOO_LONG.toMillis()))
                .map(all -> overdue(all, now)
                        .map(open -> "transaction " + open.transactionalId() + " of producer "
                                + open.producerId() + " has been " + open.state() + " for more than "
                                + TOO_LONG.toMinutes() + " min")
                        .sorted()
                        .toList())
                .observed("transactions");
        boolean isUnsupported = found.gaps().stream().anyMatch(gap -> gap.category() == Gap.Category.UNSUPPORTED);
        return isUnsupported
                ? Observed.unavailable(new Gap(
                        "transactions",
                        Gap.Category.UNSUPPORTED,
                        "brokers before 3.8 do not report how long a transaction has been open"))
                : found;
    }

    /** A transaction whose timeout cannot be read is judged by its age alone. Describing it needs the same ACL as listing it. */
    private Stream<TransactionListing> overdue(Collection<TransactionListing> old, Instant now) {
        if (old.isEmpty()) {
            return Stream.empty();
        }
        var described = calls.transactions()
                .describe(old.stream().map(TransactionListing::transactionalId).toList())
                .observed(id -> new Subject.Other("transaction " + id))
                .orElse(Map.of());
        return old.stream().filter(open -> {
            var description = described.get(open.transactionalId());
            return description == null || !TransactionCalls.isWithinTimeout(description, now);
        });
    }
}
