// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.health.TopicReadiness.Status;
import io.quorate.internal.gap.GapSubjects;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;

/** Computes one {@link TopicReadiness}. An instance collects problems as it goes, so it serves only one call. */
final class ReadinessCheck {
    private static final int SHOWN = 5;

    private final ClusterState state;
    private final List<String> down = new ArrayList<>();
    private final List<String> unknown = new ArrayList<>();
    private boolean replicasUnreported;
    private int outOfSync;
    private int withoutMinIsr;

    ReadinessCheck(ClusterState state) {
        this.state = state;
    }

    TopicReadiness check(Set<String> topics) {
        if (topics.isEmpty()) {
            return state.onlineBrokers().isEmpty()
                    ? new TopicReadiness(Status.UNKNOWN, "no broker is online")
                    : new TopicReadiness(Status.UP, "the brokers respond; no topics were checked");
        }
        for (String name : new TreeSet<>(topics)) {
            state.topic(name).ifPresentOrElse(this::addTopicProblems, () -> addAbsentTopic(name));
        }
        if (!down.isEmpty()) {
            return new TopicReadiness(Status.DOWN, Text.clauses(down, SHOWN));
        }
        if (!unknown.isEmpty()) {
            return new TopicReadiness(Status.UNKNOWN, Text.clauses(unknown, SHOWN));
        }
        return new TopicReadiness(
                Status.UP,
                Text.count(topics.size(), "topic exists", "topics exist") + ", every partition has a leader"
                        + describeReplicaChecks());
    }

    private String describeReplicaChecks() {
        if (replicasUnreported) {
            return "; the cluster does not report replicas, so the ISR was not checked";
        }
        String checked = outOfSync == 0
                ? ", and all replicas are in sync"
                : ", and min.insync.replicas is met" + (withoutMinIsr == 0 ? "" : " where known")
                        + "; partitions with a replica out of sync: " + outOfSync;
        return withoutMinIsr == 0
                ? checked
                : checked + "; min.insync.replicas of " + Text.count(withoutMinIsr, "topic")
                        + " is unknown: before Kafka 3.7, a value above the replication factor rejects writes";
    }

    private void addAbsentTopic(String name) {
        Optional<Gap> gap = GapSubjects.gapsHidingTopic(state, name).findFirst();
        if (gap.isPresent()) {
            (gap.get().category() == Gap.Category.DENIED ? down : unknown)
                    .add("topic " + name + " could not be described: "
                            + gap.get().cause());
            return;
        }
        // A listing silently omits topics that the principal may not describe.
        boolean mayBeHidden = state.topicVisibility()
                .gap()
                .filter(hidden -> hidden.category() != Gap.Category.NOT_ASKED)
                .isPresent();
        down.add("topic " + name + " was not found" + (mayBeHidden ? ", or DESCRIBE on it is denied" : ""));
    }

    private void addTopicProblems(Topic topic) {
        replicasUnreported |= topic.replicaGap().isPresent();
        withoutMinIsr += state.minIsr().highest(topic.name()).isEmpty() ? 1 : 0;
        List<String> failures = new ArrayList<>();
        List<String> doubts = new ArrayList<>();
        for (Partition partition : topic.partitions()) {
            if (partition.isOffline()) {
                failures.add("partition " + topic.topicPartition(partition.index()) + " has no leader");
                continue;
            }
            OptionalInt minIsr = state.minIsr().of(topic.name(), partition.leader());
            outOfSync += partition.isFullyInSync() ? 0 : 1;
            if (minIsr.isEmpty() && !partition.isFullyInSync()) {
                doubts.add(describeIsr(topic, partition));
            } else if (!partition.replicas().isEmpty()
                    && partition.isr().size() < state.minIsr().required(topic, partition.index(), minIsr.orElse(0))) {
                failures.add(describeIsr(topic, partition) + ", below min.insync.replicas=" + minIsr.getAsInt());
            }
        }
        if (!failures.isEmpty()) {
            down.add(firstWithCount(failures));
        } else if (!doubts.isEmpty()) {
            unknown.add(firstWithCount(doubts) + ", and min.insync.replicas is unknown: " + whyNoMinIsr(topic.name()));
        } else {
            // Writes may still fail if min.insync.replicas exceeds the replica count and the leader may be older than
            // Kafka 3.7, which caps the value at that count.
            state.minIsr().unknownCap(topic).ifPresent(gap -> unknown.add(gap.subject() + ": " + gap.cause()));
        }
    }

    private static String describeIsr(Topic topic, Partition partition) {
        return "partition " + topic.topicPartition(partition.index()) + " has "
                + partition.isr().size() + " of " + partition.replicas().size() + " replicas in sync";
    }

    private String whyNoMinIsr(String name) {
        return state.minIsr()
                .unreported(name)
                .or(() -> GapSubjects.gapsHidingConfigs(state, name).findFirst())
                .map(Gap::cause)
                .orElse("the topic's configs were not read");
    }

    private static String firstWithCount(List<String> ofPartitions) {
        return ofPartitions.getFirst()
                + (ofPartitions.size() == 1 ? "" : " (" + ofPartitions.size() + " partitions are affected)");
    }
}
