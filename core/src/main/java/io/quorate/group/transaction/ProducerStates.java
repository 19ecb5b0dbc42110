// SPDX-License-Identifier: Apache-2.0
package io.quorate.group.transaction;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.group.transaction.OpenTransaction.Standing;
import io.quorate.group.transaction.OpenTransaction.Writer;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.admin.ListingVisibility;
import io.quorate.problem.Subject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Finds the open transactions of partitions, for {@link OpenTransactions} and {@link TransactionChanges}. It asks the leaders which
 * producers have one, and then the transaction coordinators whether each is ongoing or hanging.
 */
final class ProducerStates {
    private static final Subject LISTING_SUBJECT = new Subject.Other("transactions");

    private final AdminCalls calls;

    ProducerStates(AdminCalls calls) {
        this.calls = calls;
    }

    /** Returns every transaction that is open in these partitions, without its waiting groups. Adds failed reads to {@code gaps}. */
    List<OpenTransaction> findOpenTransactions(Collection<TopicPartition> partitions, List<Gap> gaps) {
        return findOpenTransactions(partitions, gaps, ongoing -> false);
    }

    /** Like the method above, but leaves out the ongoing transactions that {@code ignored} accepts. */
    List<OpenTransaction> findOpenTransactions(
            Collection<TopicPartition> partitions, List<Gap> gaps, Predicate<TransactionDescription> ignored) {
        Map<TopicPartition, List<ProducerState>> states = readProducersInTransaction(partitions, gaps);
        Set<Long> ids = new HashSet<>();
        states.values().forEach(all -> all.forEach(state -> ids.add(state.producerId())));
        if (ids.isEmpty()) {
            return List.of();
        }
        Observed<Map<Long, CoordinatorView>> known = askCoordinators(ids);
        gaps.addAll(known.gaps());
        Optional<Gap> hidden = known.value()
                .filter(listed -> !listed.keySet().containsAll(ids))
                .flatMap(listed ->
                        new ListingVisibility(calls).findHiddenTransactionsGap().or(this::offlineCoordinators));
        hidden.ifPresent(gaps::add);
        // A transaction that no coordinator lists is hanging only if the listing is known to be complete.
        Standing unlisted = known.value().isEmpty() || hidden.isPresent() ? Standing.UNKNOWN : Standing.HANGING;
        List<OpenTransaction> open = new ArrayList<>();
        states.forEach((partition, all) -> all.forEach(state ->
                open.add(transaction(partition, state, known.orElse(Map.of()).get(state.producerId()), unlisted))));
        open.removeIf(one -> one.standing() == Standing.ONGOING
                && Optional.ofNullable(known.orElse(Map.of()).get(one.writer().producerId()))
                        .flatMap(CoordinatorView::description)
                        .filter(ignored)
                        .isPresent());
        return withoutEnded(open, gaps);
    }

    /** Asks only the leader whether the transaction is still open. Returns false, and adds to {@code gaps}, if the read fails. */
    boolean isOpenAtLeader(OpenTransaction transaction, List<Gap> gaps) {
        return readProducersInTransaction(Set.of(transaction.partition()), gaps).values().stream()
                .flatMap(List::stream)
                .anyMatch(state -> state.producerId() == transaction.writer().producerId()
                        && state.currentTransactionStartOffset().orElseThrow() == transaction.firstOffset());
    }

    /** Whether the gap says that a broker did not answer the request to list its transactions. */
    static boolean isUnreachableListing(Gap gap) {
        return gap.category() == Gap.Category.UNREACHABLE && gap.subject().equals(LISTING_SUBJECT);
    }

    /** No broker lists the transactions of an offline partition, and none reports an error. */
    private Optional<Gap> offlineCoordinators() {
        LeaderCalls leaders = calls.leaders(List.of());
        if (!leaders.partitionCounts(Set.of("__transaction_state")).isComplete()) {
            return new ListingVisibility(calls).findTransactionCoordinatorGap();
        }
        return Optional.of(leaders.offlinePartitions("__transaction_state"))
                .filter(offline -> !offline.isEmpty())
                .map(offline -> new Gap(
                        "transactions whose coordinator is offline",
                        Gap.Category.UNREACHABLE,
                        "partitions " + offline + " of __transaction_state have no leader"));
    }

    static Subject subject(TopicPartition partition) {
        return new Subject.Part("producers", "of", new Subject.Partition(partition));
    }

    /**
     * Asks the leaders again about the hanging transactions, and drops those that are gone. A transaction that ends between the responses
     * of its leader and its coordinator only appears to hang.
     */
    private List<OpenTransaction> withoutEnded(List<OpenTransaction> open, List<Gap> gaps) {
        Map<TopicPartition, List<ProducerState>> again = readProducersInTransaction(
                open.stream()
                        .filter(one -> one.standing() == Standing.HANGING)
                        .map(OpenTransaction::partition)
                        .collect(Collectors.toSet()),
                gaps);
        return open.stream()
                .filter(one -> one.standing() != Standing.HANGING
                        || again.getOrDefault(one.partition(), List.of()).stream()
                                .anyMatch(state ->
                                        state.currentTransactionStartOffset().orElseThrow() == one.firstOffset()))
                .toList();
    }

    private Map<TopicPartition, List<ProducerState>> readProducersInTransaction(
            Collection<TopicPartition> partitions, List<Gap> gaps) {
        Map<TopicPartition, List<ProducerState>> states = new HashMap<>();
        if (partitions.isEmpty()) {
            return states;
        }
        gaps.addAll(calls.leaders(List.of())
                .describeProducers(partitions)
                .forEachValueCollectingGaps(ProducerStates::subject, (partition, found) -> {
                    List<ProducerState> writing = found.activeProducers().stream()
                            .filter(state ->
                                    state.currentTransactionStartOffset().isPresent())
                            .toList();
                    if (!writing.isEmpty()) {
                        states.put(partition, writing);
                    }
                }));
        return states;
    }

    /** A transaction as its coordinator knows it. */
    record CoordinatorView(String transactionalId, Optional<TransactionDescription> description) {}

    private Observed<Map<Long, CoordinatorView>> askCoordinators(Set<Long> producerIds) {
        Collection<TransactionListing> listed;
        try {
            listed = calls.transactions()
                    .list(options -> options.filterProducerIds(producerIds))
                    .get();
        } catch (KafkaException e) {
            return Observed.unavailable(AdminErrors.gap(LISTING_SUBJECT, e));
        }
        Map<Long, CoordinatorView> known = new HashMap<>();
        if (listed.isEmpty()) {
            return Observed.present(known);
        }
        Observed<Map<String, TransactionDescription>> described = calls.transactions()
                .describe(
                        listed.stream().map(TransactionListing::transactionalId).toList())
                .observed(id -> new Subject.Other("transaction " + id));
        for (TransactionListing listing : listed) {
            String id = listing.transactionalId();
            known.put(
                    listing.producerId(),
                    new CoordinatorView(
                            id, Optional.ofNullable(described.orElse(Map.of()).get(id))));
        }
        return Observed.of(known, described.gaps());
    }

    private static OpenTransaction transaction(
            TopicPartition partition, ProducerState state, @Nullable CoordinatorView known, Standing unlisted) {
        Optional<TransactionDescription> description =
                Optional.ofNullable(known).flatMap(CoordinatorView::description);
        Standing standing;
        if (known == null) {
            standing = unlisted;
        } else if (description.isEmpty()) {
            standing = Standing.UNKNOWN;
        } else {
            standing =
                    description.filter(found -> isOpen(found, partition, state)).isPresent()
                            ? Standing.ONGOING
                            : Standing.HANGING;
        }
        long began = standing == Standing.ONGOING
                ? description.orElseThrow().transactionStartTimeMs().orElse(state.lastTimestamp())
                : state.lastTimestamp();
        return new OpenTransaction(
                partition,
                new Writer(
                        state.producerId(),
                        state.producerEpoch(),
                        state.coordinatorEpoch().orElse(0),
                        Optional.ofNullable(known).map(CoordinatorView::transactionalId)),
                standing,
                state.currentTransactionStartOffset().orElseThrow(),
                Instant.ofEpochMilli(began),
                Set.of());
    }

    /**
     * Whether the coordinator will still end the transaction in this partition. It writes markers only for the partitions in its list, and
     * keeps that list until it has written them all.
     */
    static boolean isOpen(TransactionDescription known, TopicPartition partition, ProducerState state) {
        return known.producerId() == state.producerId()
                && known.producerEpoch() >= state.producerEpoch()
                && known.topicPartitions().contains(partition);
    }
}
