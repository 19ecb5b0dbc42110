// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.admin.AbortTransactionOptions;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTransactionsOptions;
import org.apache.kafka.clients.admin.FenceProducersOptions;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.common.acl.AclOperation;

/** Transactions, as their coordinators know them. */
public final class TransactionCalls {
    private final AdminCalls calls;
    private final Admin admin;

    TransactionCalls(AdminCalls calls) {
        this.calls = calls;
        this.admin = calls.admin();
    }

    public Reply<Collection<TransactionListing>> list(UnaryOperator<ListTransactionsOptions> filter) {
        return calls.read(Call.single("ListTransactions", timeoutMs -> admin.listTransactions(
                        filter.apply(new ListTransactionsOptions().timeoutMs(timeoutMs)))
                .all()));
    }

    public Replies<String, TransactionDescription> describe(Collection<String> ids) {
        return calls.read(
                ids,
                new Call<String, TransactionDescription>(
                                "DescribeTransactions",
                                (batch, timeoutMs) -> admin.describeTransactions(
                                        batch, new DescribeTransactionsOptions().timeoutMs(timeoutMs))::description)
                        .guardedBy(keys -> Coordinators.ofTransactions(calls))
                        .needs(id -> RequiredAcl.transaction(AclOperation.DESCRIBE, id)));
    }

    /** {@code Admin.forceTerminateTransaction} sends the same request, but older clients lack it. */
    public void fenceProducer(String id) {
        calls.write(Call.single("InitProducerId", timeoutMs -> admin.fenceProducers(
                                List.of(id), new FenceProducersOptions().timeoutMs(timeoutMs))
                        .all())
                .needs(key -> RequiredAcl.transaction(AclOperation.WRITE, id)));
    }

    public void abort(AbortTransactionSpec spec) {
        calls.write(Call.single("WriteTxnMarkers", timeoutMs -> admin.abortTransaction(
                                spec, new AbortTransactionOptions().timeoutMs(timeoutMs))
                        .all())
                .needsOnCluster(AclOperation.CLUSTER_ACTION)
                .needs(key -> RequiredAcl.topic(
                        AclOperation.DESCRIBE, spec.topicPartition().topic())));
    }

    /** Whether a transaction is within its own timeout, plus a minute for its coordinator, which checks every 10 s by default. */
    public static boolean isWithinTimeout(TransactionDescription transaction, Instant now) {
        return transaction.transactionStartTimeMs().stream()
                .anyMatch(start -> now.toEpochMilli() - start < transaction.transactionTimeoutMs() + 60_000);
    }
}
