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

/**
 * The {@code Admin} calls that list, describe and end transactions. Callers get an instance from {@link AdminCalls}, which describes how
 * reads and writes report errors.
 */
public final class TransactionCalls {
    private final AdminCalls calls;
    private final Admin admin;

    TransactionCalls(AdminCalls calls) {
        this.calls = calls;
        this.admin = calls.admin();
    }

    public Reply<Collection<TransactionListing>> list(UnaryOperator<ListTransactionsOptions> filter) {
        return calls.read(Call.withoutKeys(
                "ListTransactions",
                timeoutMs -> admin.listTransactions(filter.apply(new ListTransactionsOptions().timeoutMs(timeoutMs)))
                        .all()));
    }

    /** Reads the state of each transactional id. An id whose coordinator is known to be offline fails without being sent. */
    public Replies<String, TransactionDescription> describe(Collection<String> ids) {
        return calls.read(
                ids,
                new Call<String, TransactionDescription>(
                                "DescribeTransactions",
                                (batch, timeoutMs) -> admin.describeTransactions(
                                        batch, new DescribeTransactionsOptions().timeoutMs(timeoutMs))::description)
                        .withPrecheck(keys -> OfflineCoordinators.errorsForTransactions(calls))
                        .needsAcl(id -> RequiredAcl.transaction(AclOperation.DESCRIBE, id)));
    }

    /**
     * Fences the producer of a transactional id, which makes the coordinator abort its open transaction.
     * {@code Admin.forceTerminateTransaction} sends the same request, but older clients lack that method.
     */
    public void fenceProducer(String transactionalId) {
        calls.write(Call.withoutKeys(
                        "InitProducerId",
                        timeoutMs -> admin.fenceProducers(
                                        List.of(transactionalId), new FenceProducersOptions().timeoutMs(timeoutMs))
                                .all())
                .needsAcl(key -> RequiredAcl.transaction(AclOperation.WRITE, transactionalId)));
    }

    /** Writes an abort marker directly to one partition, without the coordinator. */
    public void abort(AbortTransactionSpec spec) {
        calls.write(Call.withoutKeys(
                        "WriteTxnMarkers",
                        timeoutMs -> admin.abortTransaction(spec, new AbortTransactionOptions().timeoutMs(timeoutMs))
                                .all())
                .needsClusterAcl(AclOperation.CLUSTER_ACTION)
                .needsAcl(key -> RequiredAcl.topic(
                        AclOperation.DESCRIBE, spec.topicPartition().topic())));
    }

    /**
     * Whether a transaction is younger than its own timeout plus one minute. That minute is for the coordinator, which checks for expired
     * transactions every 10 s by default. False if the transaction has no start time.
     */
    public static boolean isWithinTimeout(TransactionDescription transaction, Instant now) {
        return transaction.transactionStartTimeMs().stream()
                .anyMatch(start -> now.toEpochMilli() - start < transaction.transactionTimeoutMs() + 60_000);
    }
}
