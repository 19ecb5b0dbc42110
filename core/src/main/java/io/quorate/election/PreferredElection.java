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
 */
final class PreferredElection {
    private final ElectionReader reader;
    private final Map<TopicPartition, Integer> elected = new HashMap<>();
    private final Set<TopicPartition> notNeeded = new HashSet<>();
    private final Map<TopicPartition, Gap> failed = new TreeMap<>(ByPartition.ORDER);
    /** The partitions that may still get their leader, each with the reason why it does not have it yet. */
    private final Map<TopicPartition, Gap> pending = new TreeMap<>(ByPartition.ORDER);

    private final Set<TopicPartition> sent = new HashSet<>();

    PreferredElection(ElectionReader reader) {
        this.reader = reader;
    }

    ElectionResult run(ClusterState state, Collection<TopicPartition> partitions, List<Gap> listingGaps) {
        for (TopicPartition name : partitions) {
            if (Partitions.find(state, name)
                    .filter(PreferredElection::isLedAsPreferred)
                    .isPresent()) {
                notNeeded.add(name);
            } else {
                pending.put(name, ElectionReader.failure(name, Problem.Kind.FAILED, "the election was not sent"));
            }
        }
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
                Stream.concat(listingGaps.stream(), failed.values().stream()).toList());
    }

    private int pollAndElect() {
        reader.tryToRead(pending.keySet(), Set.of(Section.TOPICS)).ifPresent(this::updateAndElect);
        return pending.size();
    }

    private void updateAndElect(ClusterState state) {
        List.copyOf(pending.keySet()).forEach(name -> updateOutcome(state, name));
        // Partitions that were never sent go first, so that a batch that keeps failing does not hold up the others.
        List<TopicPartition> due = PreferredLeaders.dueForElection(state, pending.keySet()).stream()
                .sorted(Comparator.comparing(sent::contains))
                .toList();
        PreferredLeaders.electOneRound(due, this::send).forEach((name, error) -> {
            Gap gap = AdminErrors.gap(new Subject.Partition(name), error);
            if (AdminErrors.isTransient(error)) {
                pending.put(name, ElectionReader.outcomeUnknown(gap.withMessage(gap.cause())));
            } else {
                fail(name, gap);
            }
        });
    }

    private Map<TopicPartition, KafkaException> send(Set<TopicPartition> batch) {
        sent.addAll(batch);
        batch.forEach(name -> pending.put(
                name,
                ElectionReader.outcomeUnknown(Reason.of(
                        TimeoutException.class,
                        new Subject.Partition(name),
                        "the election was sent, but no broker reported the new leader in time"))));
        return reader.calls().replicas().electPreferredLeaders(batch);
    }

    private void updateOutcome(ClusterState state, TopicPartition name) {
        Optional<Partition> found = Partitions.find(state, name);
        if (found.isEmpty()) {
            Gap gap = Partitions.explainAbsence(state, name);
            // After a read without an answer, the partition stays pending. If its election was sent, it keeps the
            // reason that the outcome is unknown.
            if (gap.category() != Gap.Category.UNREACHABLE) {
                // A read that is denied, say, does not show what has become of an election that was sent.
                boolean mayBeElected = sent.contains(name) && gap.category() != Gap.Category.VANISHED;
                fail(name, mayBeElected ? ElectionReader.outcomeUnknown(gap.withMessage(gap.cause())) : gap);
            } else if (!sent.contains(name)) {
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
        } else if (isLedAsPreferred(now)) {
            pending.remove(name);
            elected.put(name, preferred);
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
