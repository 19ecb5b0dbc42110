// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds the partition events of one topic at one poll. {@link StateDiffer} creates one for each topic whose leaders or ISRs have changed,
 * or that has a change awaiting confirmation.
 *
 * <p>A single poll may show outdated metadata, so only a partition that goes offline is reported at once. Any other change is first
 * returned by {@link #unconfirmedBaselines()}, with the partition's state before the change: its <i>baseline</i>. The next poll compares the partition
 * with that baseline, and reports whatever differs then. A change that is gone by then causes no event.
 */
final class TopicDiffer {
    private final Topic topic;
    private final Instant at;

    /** By partition index, the baselines of the changes that the previous poll left unconfirmed. */
    private final Map<Integer, Partition> pendingBaselines;

    private final Map<Integer, Partition> unconfirmedBaselines = new HashMap<>();
    private final List<HealthEvent> events = new ArrayList<>();

    TopicDiffer(Topic topic, Instant at, Map<Integer, Partition> pendingBaselines) {
        this.topic = topic;
        this.at = at;
        this.pendingBaselines = pendingBaselines;
    }

    /**
     * Compares one partition with its baseline, which is {@code previous} unless a change awaits confirmation. Adds events for what can be
     * reported, and keeps the baseline of a difference that shows for the first time.
     *
     * @param previous the partition at the previous poll
     * @param current the partition at this poll
     */
    void comparePartition(Partition previous, Partition current) {
        TopicPartition topicPartition = topic.topicPartition(current.index());
        boolean differedAtPreviousPoll = pendingBaselines.containsKey(current.index());
        Partition baseline = pendingBaselines.getOrDefault(current.index(), previous);
        // A pending baseline alone does not show that the previous poll had a leader: it may be for a change of the
        // ISR.
        boolean isBack = baseline.isOffline() && !previous.isOffline() && !current.isOffline();
        // Going offline is reported at once. Coming back is reported only at the second poll that shows a leader: the
        // first one keeps the offline baseline, below.
        if (current.isOffline() && !baseline.isOffline()) {
            events.add(new HealthEvent.PartitionOffline(at, topicPartition, previous.leader()));
        } else if (isBack) {
            events.add(new HealthEvent.PartitionOnline(at, topicPartition, current.leader()));
        }
        if (current.isOffline() || isBack) {
            // The partition is offline, or has just been reported as online again. PartitionOffline and
            // PartitionOnline cover the change of leader, so the baseline takes the current leader, and only the ISR
            // is left to compare.
            baseline = baseline.toBuilder().leader(current.leader()).build();
        }
        Set<Integer> leftIsr = minus(baseline.isr(), current.isr());
        leftIsr.retainAll(current.replicas()); // a replica that was moved away did not fall behind
        Set<Integer> joinedIsr = minus(current.isr(), baseline.isr());
        if (leftIsr.isEmpty() && joinedIsr.isEmpty() && current.leader() == baseline.leader()) {
            return;
        }
        if (!differedAtPreviousPoll || (baseline.isOffline() && !current.isOffline())) {
            // This is the first poll that shows a difference, or a leader of an offline partition, so leave it for the
            // next poll to confirm.
            unconfirmedBaselines.put(current.index(), baseline);
            return;
        }
        // Two polls in a row have differed from the baseline, though not necessarily in the same way. Report what
        // differs now.
        if (!leftIsr.isEmpty()) {
            events.add(new HealthEvent.IsrShrank(at, topicPartition, baseline.isr(), current.isr()));
        }
        if (!joinedIsr.isEmpty()) {
            events.add(new HealthEvent.IsrExpanded(at, topicPartition, baseline.isr(), current.isr()));
        }
        if (current.leader() != baseline.leader()) {
            events.add(new HealthEvent.LeaderChanged(at, topicPartition, baseline.leader(), current.leader()));
        }
    }

    /** Returns, by partition index, the baselines of the changes that the next poll must confirm. */
    Map<Integer, Partition> unconfirmedBaselines() {
        return unconfirmedBaselines;
    }

    List<HealthEvent> events() {
        return events;
    }

    private static Set<Integer> minus(List<Integer> some, List<Integer> others) {
        Set<Integer> rest = new HashSet<>(some);
        others.forEach(rest::remove);
        return rest;
    }
}
