// SPDX-License-Identifier: Apache-2.0
package io.quorate.group.transaction;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.PlanOrigin;
import io.quorate.internal.admin.Recheck;
import io.quorate.internal.context.FeatureContext;
import io.quorate.internal.planning.ClusterMismatch;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.result.OperationResult;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.common.KafkaException;

/**
 * Aborts transactions that were left open. You first make a plan, and then apply it.
 *
 * <pre>{@code
 * List<OpenTransaction> hanging = quorate.transactions().observe().orElseThrow().stream()
 *         .filter(open -> open.standing() == OpenTransaction.Standing.HANGING)
 *         .toList();
 * TransactionChanges transactions = quorate.transactionChanges();
 * TransactionPlan plan = transactions.plan(hanging);
 * LOGGER.info(plan.describe());
 * transactions.apply(plan).requireSuccess();
 * }</pre>
 *
 * <p>Needs Kafka 3.0 or later. A transaction is hanging if it is open in a partition, but the transaction coordinator does not consider it
 * open. Aborting a hanging transaction needs {@code CLUSTER_ACTION} on the cluster. Aborting any other transaction needs {@code WRITE} on
 * its transactional id.
 *
 * <p>Thread-safe.
 */
public final class TransactionChanges {
    private final AdminCalls calls;

    /**
     * For Quorate's own use. Call {@code quorate.transactionChanges()} instead.
     *
     * @param context the settings of the {@code Quorate}
     */
    public TransactionChanges(FeatureContext context) {
        this.calls = context.calls();
    }

    /**
     * Makes a plan to abort the given transactions. Changes nothing.
     *
     * @param chosen the transactions to abort
     * @return the plan, which lists any problems that prevent it from being applied
     */
    public TransactionPlan plan(List<OpenTransaction> chosen) {
        Observed<PlanOrigin> origin = readOrigin(chosen);
        return TransactionPlan.of(chosen, origin.orElse(PlanOrigin.UNKNOWN)).withUnverified(origin.gaps());
    }

    /**
     * Like {@link #plan}, but the plan also includes transactions whose state could not be read from their coordinator
     * ({@link OpenTransaction.Standing#UNKNOWN}). Use this method if a coordinator is permanently lost. If that coordinator had already
     * decided to commit a transaction, that transaction ends up committed in some partitions and aborted in others.
     *
     * @param chosen the transactions to abort
     * @return the plan
     */
    public TransactionPlan planDespiteUnknown(List<OpenTransaction> chosen) {
        Observed<PlanOrigin> origin = readOrigin(chosen);
        return TransactionPlan.despiteUnknown(chosen, origin.orElse(PlanOrigin.UNKNOWN))
                .withUnverified(origin.gaps());
    }

    /** An outage need not refuse a plan or its abort, because {@link #apply} finds each transaction again. */
    private Observed<PlanOrigin> readOrigin(List<OpenTransaction> chosen) {
        return chosen.isEmpty()
                ? Observed.present(PlanOrigin.UNKNOWN)
                : PlanOrigin.read(calls, chosen.stream().map(OpenTransaction::partition));
    }

    private Optional<Reason> findClusterMismatch(TransactionPlan plan) {
        return plan.origin().equals(PlanOrigin.UNKNOWN)
                ? Optional.empty()
                : PlanOrigin.read(calls.briefly(), Stream.empty())
                        .value()
                        .flatMap(now -> ClusterMismatch.find(plan.origin().clusterId(), now.clusterId()));
    }

    /**
     * Aborts the transactions of a plan. Does nothing if the plan has problems. A transaction that has completed since planning is skipped,
     * and a later transaction of the same producer is not affected: each transaction is checked right before its abort. Kafka has no
     * request that aborts only a given ongoing transaction, so one that begins between that check and the abort is still aborted.
     *
     * @param plan the plan
     * @return the transactions that ended, and why the others did not
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public TransactionResult apply(TransactionPlan plan) {
        List<Gap> failures = new ArrayList<>();
        List<Reason> problems =
                plan.isExecutable() ? findClusterMismatch(plan).stream().toList() : plan.problems();
        if (!problems.isEmpty()) {
            problems.forEach(
                    problem -> failures.add(new Gap(Gap.Category.FAILED, problem.about(new Subject.Other("plan")))));
            return new TransactionResult(List.of(), failures, OperationResult.Changed.NOTHING);
        }
        List<OpenTransaction> now = new ProducerStates(calls)
                .findOpenTransactions(
                        plan.ends().stream().map(OpenTransaction::partition).collect(Collectors.toSet()), failures);
        Set<Subject> unread = failures.stream().map(Gap::subject).collect(Collectors.toSet());
        // Asking the coordinators again would then put a whole timeout between each check and its abort.
        boolean asksOnlyLeaders = failures.stream().anyMatch(ProducerStates::isUnreachableListing);
        List<OpenTransaction> ended = new ArrayList<>();
        Set<String> fenced = new HashSet<>();
        int aborted = 0;
        for (OpenTransaction open : plan.ends()) {
            if (unread.contains(ProducerStates.subject(open.partition()))) {
                continue;
            }
            Optional<OpenTransaction> stillOpen = findSame(now, open);
            // The first read and each abort can wait for a broker, while other producers go on to their next
            // transaction.
            if (stillOpen.isPresent()
                    && open.writer().transactionalId().filter(fenced::contains).isEmpty()) {
                List<Gap> gaps = new ArrayList<>();
                stillOpen = asksOnlyLeaders
                        ? stillOpen.filter(found -> new ProducerStates(calls).isOpenAtLeader(found, gaps))
                        : readAgain(open, gaps);
                gaps.stream().filter(gap -> !failures.contains(gap)).forEach(failures::add);
                if (gaps.stream().anyMatch(gap -> gap.subject().equals(ProducerStates.subject(open.partition())))) {
                    continue;
                }
            }
            Optional<Gap> failure = abortIfAsPlanned(open, stillOpen, fenced);
            if (failure.isPresent()) {
                failures.add(failure.get());
            } else {
                ended.add(open);
                aborted += stillOpen.isPresent() ? 1 : 0;
            }
        }
        List<Gap> left = ended.size() == plan.ends().size() ? List.of() : failures;
        return new TransactionResult(ended, left, OperationResult.Changed.of(aborted, left));
    }

    /** Aborts a planned transaction if it is still open. Returns why it does not count as ended. */
    private Optional<Gap> abortIfAsPlanned(
            OpenTransaction planned, Optional<OpenTransaction> stillOpen, Set<String> fenced) {
        if (stillOpen.isPresent() && stillOpen.get().standing() != planned.standing()) {
            return Optional.of(outdated(
                    planned,
                    "its state has changed from " + planned.standing() + " to "
                            + stillOpen.get().standing() + "; plan again"));
        }
        boolean isWriting = false;
        try {
            // An open transaction must be the planned one. One that is gone counts as ended only if the leader knows
            // its producer.
            if (stillOpen.isPresent() ? differsFromPlanned(stillOpen.get(), planned) : !leaderKnowsProducer(planned)) {
                return Optional.of(outdated(
                        planned,
                        "the partition has no such transaction: the plan is for another cluster, or the topic was"
                                + " recreated; check bootstrap.servers, and plan again"));
            }
            if (stillOpen.isPresent()) {
                isWriting = true;
                AdminCalls.writeAndRecheck(() -> abortOrFence(stillOpen.get(), fenced), () -> recheck(planned));
            }
            return Optional.empty();
        } catch (KafkaException e) {
            Subject subject = TransactionPlan.subject(planned);
            return Optional.of(isWriting ? AdminErrors.writeGap(subject, e) : AdminErrors.gap(subject, e));
        }
    }

    private static Gap outdated(OpenTransaction planned, String message) {
        return new Gap(Gap.Category.FAILED, Reason.outdated(TransactionPlan.subject(planned), message));
    }

    private Optional<OpenTransaction> readAgain(OpenTransaction planned, List<Gap> gaps) {
        return findSame(new ProducerStates(calls).findOpenTransactions(Set.of(planned.partition()), gaps), planned);
    }

    private static Optional<OpenTransaction> findSame(List<OpenTransaction> open, OpenTransaction planned) {
        return open.stream().filter(found -> isSame(found, planned)).findFirst();
    }

    private static boolean isSame(OpenTransaction one, OpenTransaction other) {
        return one.partition().equals(other.partition())
                && one.firstOffset() == other.firstOffset()
                && one.writer().producerId() == other.writer().producerId();
    }

    /** Producer ids and offsets repeat from cluster to cluster; the time at which a transaction began does not. */
    private static boolean differsFromPlanned(OpenTransaction found, OpenTransaction planned) {
        return planned.standing() == OpenTransaction.Standing.ONGOING
                && !(found.since().equals(planned.since())
                        && found.writer()
                                .transactionalId()
                                .equals(planned.writer().transactionalId()));
    }

    /** A leader remembers a producer after its transaction has ended, for {@code producer.id.expiration.ms}. */
    private boolean leaderKnowsProducer(OpenTransaction planned) {
        return calls
                .leaders(List.of())
                .describeProducers(List.of(planned.partition()))
                .only()
                .get()
                .activeProducers()
                .stream()
                .anyMatch(producer -> producer.producerId() == planned.writer().producerId()
                        && producer.producerEpoch() >= planned.writer().epoch());
    }

    private Recheck recheck(OpenTransaction open) {
        List<Gap> gaps = new ArrayList<>();
        Optional<OpenTransaction> still = readAgain(open, gaps);
        return gaps.isEmpty()
                ? Recheck.fromAppliedOrUnchanged(
                        still.isEmpty(),
                        still.filter(found -> found.standing() == open.standing())
                                .isPresent())
                : Recheck.UNKNOWN;
    }

    private void abortOrFence(OpenTransaction open, Set<String> fenced) {
        String transactionalId = open.writer().transactionalId().orElse("");
        if (open.standing() != OpenTransaction.Standing.ONGOING) {
            calls.transactions()
                    .abort(new AbortTransactionSpec(
                            open.partition(),
                            open.writer().producerId(),
                            (short) open.writer().epoch(),
                            open.writer().coordinatorEpoch()));
        } else if (!fenced.contains(transactionalId)) {
            // One fencing aborts the transaction in all its partitions, so repeat it only if it failed.
            calls.transactions().fenceProducer(transactionalId);
            fenced.add(transactionalId);
        }
    }
}
