// SPDX-License-Identifier: Apache-2.0
package io.quorate.election;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Partition;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.PreferredLeaders;
import io.quorate.internal.topic.ByPartition;
import io.quorate.internal.topic.Partitions;
import io.quorate.observe.Section;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PreferredLeaderNotAvailableException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Runs one preferred leader election for {@link Elections}: elects in batches until the brokers report each leader, or no partition has
 * been settled for a call timeout.
 *
 * <p>Only the controller can say that no election is needed, because a broker may not know of a reassignment that has just been accepted.
 */
final class PreferredElection {
    private static final Set<Gap.Category> CANNOT_BE_ASKED =
            Set.of(Gap.Category.DENIED, Gap.Category.UNSUPPORTED, Gap.Category.VANISHED);

    private final ElectionReader reader;
    private final Map<TopicPartition, Integer> elected = new HashMap<>();
    private final Set<TopicPartition> notNeeded = new HashSet<>();
    private final Map<TopicPartition, Gap> failed = new TreeMap<>(ByPartition.ORDER);
    /** The partitions that may still get their leader, each with the reason why it does not have it yet. */
    private final Map<TopicPartition, Gap> pending = new TreeMap<>(ByPartition.ORDER);

    private final List<Gap> unverified = new ArrayList<>();
    /** The leader of each partition as a broker first reported it. A view that still has this leader may be older than the election. */
    private final Map<TopicPartition, Integer> formerLeaders = new HashMap<>();

    private final Set<TopicPartition> sent = new HashSet<>();
    /** The partitions whose election the controller has accepted. */
    private final Set<TopicPartition> accepted = new HashSet<>();
    /** Those of them that were sent once more, because no view showed a new leader. */
    private final Set<TopicPartition> repeated = new HashSet<>();
    /** The accepted partitions, and those whose election has an unknown outcome. */
    private final Set<TopicPartition> mayBeElected = new HashSet<>();

    PreferredElection(ElectionReader reader) {
        this.reader = reader;
    }

    ElectionResult run(ClusterState state, Collection<TopicPartition> partitions, List<Gap> listingGaps) {
        partitions.forEach(name ->
                pending.put(name, ElectionReader.failure(name, Problem.Kind.FAILED, "the election was not sent")));
        updateAndElect(state);
        boolean progress = true;
        while (progress && !pending.isEmpty()) {
            int before = pending.size();
            progress = reader.poller()
                    .until("preferred leaders", this::pollAndElect, left -> left < before)
                    .isMet();
        }
        failed.putAll(pending);
        return ElectionResult.of(
                        elected,
                        notNeeded,
                        Stream.concat(listingGaps.stream(), failed.values().stream())
                                .toList())
                .withUnverified(unverified);
    }

    private int pollAndElect() {
        reader.tryToRead(pending.keySet(), Set.of(Section.TOPICS)).ifPresent(this::updateAndElect);
        return pending.size();
    }

    private void updateAndElect(ClusterState state) {
        pending.keySet()
                .forEach(name -> Partitions.find(state, name)
                        .ifPresent(found -> formerLeaders.putIfAbsent(name, found.leader())));
        settleIfAcceptedTwice(state);
        // These need no rounds, because hardly any of them gets a new leader.
        elect(
                state,
                pending.keySet().stream()
                        .filter(name -> Partitions.find(state, name)
                                .filter(found -> needsControllersOpinion(name, found))
                                .isPresent())
                        .toList());
        List.copyOf(pending.keySet()).forEach(name -> updateOutcome(state, name));
        // Partitions that were never sent go first, so that a batch that keeps failing does not hold up the others.
        elect(
                state,
                PreferredLeaders.dueForElection(state, pending.keySet()).stream()
                        .sorted(Comparator.comparing(sent::contains))
                        .limit(PreferredLeaders.MAX_PARTITIONS_PER_ROUND)
                        .toList());
    }

    /**
     * Kafka 2.2 and 2.3 accept an election that is not needed, which looks like one that no broker knows of yet. Only they also accept it a
     * second time.
     */
    private void settleIfAcceptedTwice(ClusterState state) {
        List<TopicPartition> batch = pending.keySet().stream()
                .filter(name -> accepted.contains(name) && !repeated.contains(name))
                .filter(name -> Partitions.find(state, name)
                        .filter(seen -> isLedAsPreferred(seen) && hasFormerLeader(name, seen))
                        .isPresent())
                .toList();
        Set<TopicPartition> alreadyLed = new HashSet<>();
        Map<TopicPartition, KafkaException> errors = reader.calls().replicas().electPreferredLeaders(batch, alreadyLed);
        repeated.addAll(batch);
        for (TopicPartition name : batch) {
            if (!errors.containsKey(name) && !alreadyLed.contains(name)) {
                pending.remove(name);
                notNeeded.add(name);
            }
        }
    }

    /** Whether this view shows no election to be needed or possible, and the controller has not confirmed that. */
    private boolean needsControllersOpinion(TopicPartition name, Partition seen) {
        if (seen.isOffline() || seen.replicas().isEmpty() || accepted.contains(name)) {
            return false;
        }
        return isLedAsPreferred(seen)
                ? !showsElection(name, seen)
                : !sent.contains(name) && !seen.isr().contains(seen.preferredLeader());
    }

    private boolean showsElection(TopicPartition name, Partition seen) {
        return mayBeElected.contains(name) && isLedAsPreferred(seen) && !hasFormerLeader(name, seen);
    }

    private boolean hasFormerLeader(TopicPartition name, Partition seen) {
        return formerLeaders.getOrDefault(name, Partition.NO_LEADER) == seen.leader();
    }

    private void elect(ClusterState state, List<TopicPartition> batch) {
        Set<TopicPartition> alreadyLed = new HashSet<>();
        Map<TopicPartition, KafkaException> errors = reader.calls().replicas().electPreferredLeaders(batch, alreadyLed);
        sent.addAll(batch);
        for (TopicPartition name : batch) {
            Partition seen = Partitions.find(state, name).orElseThrow();
            KafkaException error = errors.get(name);
            if (error != null) {
                recordError(name, seen, error);
            } else if (alreadyLed.contains(name) && (isLedAsPreferred(seen) || !mayBeElected.contains(name))) {
                pending.remove(name);
                notNeeded.add(name);
            } else {
                accepted.add(name);
                mayBeElected.add(name);
                pending.put(
                        name,
                        ElectionReader.outcomeUnknown(Reason.of(
                                TimeoutException.class,
                                new Subject.Partition(name),
                                "the election was sent, but no broker reported the new leader in time")));
            }
        }
    }

    private void recordError(TopicPartition name, Partition seen, KafkaException error) {
        Gap gap = AdminErrors.gap(new Subject.Partition(name), error);
        if (error instanceof PreferredLeaderNotAvailableException) {
            pending.put(
                    name,
                    preferredLeaderUnavailable(
                            name,
                            "its preferred leader is offline or not in the ISR; try again when it has caught up"));
        } else if (AdminErrors.isTransient(error)) {
            mayBeElected.add(name);
            pending.put(name, ElectionReader.outcomeUnknown(gap.withMessage(gap.cause())));
        } else if (isLedAsPreferred(seen) && CANNOT_BE_ASKED.contains(gap.category())) {
            // A call that has nothing to elect works without the right to elect, and on a service without elections.
            pending.remove(name);
            notNeeded.add(name);
            unverified.add(gap.reworded(
                    cause -> "only a broker, whose view may be old, says that the preferred replica leads: " + cause));
        } else {
            fail(name, gap);
        }
    }

    private void updateOutcome(ClusterState state, TopicPartition name) {
        Optional<Partition> found = Partitions.find(state, name);
        if (found.isEmpty()) {
            Gap gap = Partitions.explainAbsence(state, name);
            // After a read without an answer, the partition stays pending. If its election was sent, it keeps the
            // reason that the outcome is unknown.
            if (gap.category() != Gap.Category.UNREACHABLE) {
                // A read that is denied, say, does not show what has become of an election that was sent.
                boolean isUnknown = mayBeElected.contains(name) && gap.category() != Gap.Category.VANISHED;
                fail(name, isUnknown ? ElectionReader.outcomeUnknown(gap.withMessage(gap.cause())) : gap);
            } else if (!mayBeElected.contains(name)) {
                pending.put(name, gap);
            }
            return;
        }
        Partition now = found.get();
        int preferred = now.preferredLeader();
        if (now.replicas().isEmpty()) {
            fail(
                    name,
                    new Gap(
                            new Subject.Partition(name),
                            Gap.Category.UNSUPPORTED,
                            "the cluster does not report replicas"));
        } else if (showsElection(name, now)) {
            pending.remove(name);
            elected.put(name, preferred);
        } else if (accepted.contains(name) && hasFormerLeader(name, now)) {
            return; // this view is older than the election
        } else if (!now.isr().contains(preferred) || now.isOffline()) {
            if (state.onlineBrokers().contains(preferred)) {
                pending.put(
                        name,
                        preferredLeaderUnavailable(
                                name,
                                "its preferred leader, broker " + preferred
                                        + ", is not in the ISR; try again when it has caught up"));
            } else {
                fail(
                        name,
                        preferredLeaderUnavailable(
                                name,
                                "its preferred leader, broker " + preferred
                                        + ", is offline; start it, or decommission it if it is permanently lost"));
            }
        }
    }

    private void fail(TopicPartition name, Gap gap) {
        pending.remove(name);
        failed.put(name, gap);
    }

    private static boolean isLedAsPreferred(Partition partition) {
        return !partition.isOffline() && partition.leader() == partition.preferredLeader();
    }

    private static Gap preferredLeaderUnavailable(TopicPartition name, String cause) {
        return new Gap(
                Gap.Category.FAILED,
                Reason.of(PreferredLeaderNotAvailableException.class, new Subject.Partition(name), cause));
    }
}
