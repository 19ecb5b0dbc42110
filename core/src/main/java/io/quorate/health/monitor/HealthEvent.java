// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import io.quorate.health.HealthStatus;
import io.quorate.health.group.GroupStatus;
import io.quorate.internal.text.Text;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * A change that the health monitor detected by comparing two polls of a cluster. If a change is both made and undone between two polls, the
 * monitor does not see it. If an ISR or leader change lasts for a single poll, the monitor does not report it.
 */
public sealed interface HealthEvent {
    /** {@return the start time of the poll that detected the change; the change itself happened earlier} */
    Instant at();

    /** {@return a human-readable sentence} */
    String describe();

    /**
     * Replicas left the ISR of a partition and were still out of it at the next poll. If a reassignment removes a replica, that removal
     * does not cause this event.
     *
     * @param at when the change was detected
     * @param partition the partition
     * @param before the previous ISR
     * @param after the current ISR
     */
    record IsrShrank(Instant at, TopicPartition partition, List<Integer> before, List<Integer> after)
            implements HealthEvent {
        /** Copies the lists. */
        public IsrShrank {
            before = List.copyOf(before);
            after = List.copyOf(after);
        }

        @Override
        public String describe() {
            return "ISR of " + partition + " shrank from " + before + " to " + after;
        }
    }

    /**
     * Replicas joined the ISR of a partition and were still in it at the next poll. If other replicas left at the same time,
     * {@link IsrShrank} is also reported.
     *
     * @param at when the change was detected
     * @param partition the partition
     * @param before the previous ISR
     * @param after the current ISR
     */
    record IsrExpanded(Instant at, TopicPartition partition, List<Integer> before, List<Integer> after)
            implements HealthEvent {
        /** Copies the lists. */
        public IsrExpanded {
            before = List.copyOf(before);
            after = List.copyOf(after);
        }

        @Override
        public String describe() {
            return "ISR of " + partition + " expanded from " + before + " to " + after;
        }
    }

    /**
     * The leader of a partition changed, and the next poll confirmed the change.
     *
     * @param at when the change was detected
     * @param partition the partition
     * @param before the node id of the previous leader
     * @param after the node id of the current leader
     */
    record LeaderChanged(Instant at, TopicPartition partition, int before, int after) implements HealthEvent {
        @Override
        public String describe() {
            return "leader of " + partition + " changed from " + before + " to " + after;
        }
    }

    /**
     * A partition has no leader, so it cannot be read or written. Reported immediately.
     *
     * @param at when the change was detected
     * @param partition the partition
     * @param lastLeader the node id of the previous leader
     */
    record PartitionOffline(Instant at, TopicPartition partition, int lastLeader) implements HealthEvent {
        @Override
        public String describe() {
            return partition + " is offline; its last leader was broker " + lastLeader;
        }
    }

    /**
     * A partition has a leader again. Reported after two consecutive polls show a leader.
     *
     * @param at when the change was detected
     * @param partition the partition
     * @param leader the node id of the leader
     */
    record PartitionOnline(Instant at, TopicPartition partition, int leader) implements HealthEvent {
        @Override
        public String describe() {
            return partition + " is online again; its leader is broker " + leader;
        }
    }

    /**
     * A broker is fenced or no longer registered. This event is reported without waiting for a second poll, because the controller has
     * already waited for the broker's session timeout.
     *
     * @param at when the change was detected
     * @param nodeId the broker id
     */
    record BrokerFenced(Instant at, int nodeId) implements HealthEvent {
        @Override
        public String describe() {
            return "broker " + nodeId + " is fenced";
        }
    }

    /**
     * A broker came back online, or a new broker joined. Reported after two consecutive polls show it online.
     *
     * @param at when the change was detected
     * @param nodeId the broker id
     */
    record BrokerReturned(Instant at, int nodeId) implements HealthEvent {
        @Override
        public String describe() {
            return "broker " + nodeId + " is online";
        }
    }

    /**
     * The active controller changed.
     *
     * @param at when the change was detected
     * @param before the node id of the previous active controller
     * @param after the node id of the current active controller
     */
    record QuorumLeaderChanged(Instant at, int before, int after) implements HealthEvent {
        @Override
        public String describe() {
            return "active controller changed from " + before + " to " + after;
        }
    }

    /**
     * A topic was deleted and created again: its records are gone.
     *
     * @param at when the change was detected
     * @param topic the topic name
     * @param before the previous topic id
     * @param after the current topic id
     */
    record TopicRecreated(Instant at, String topic, Uuid before, Uuid after) implements HealthEvent {
        @Override
        public String describe() {
            return "topic " + topic + " was recreated; its id changed from " + before + " to " + after;
        }
    }

    /**
     * The health status of the cluster changed.
     *
     * @param at when the change was detected
     * @param before the previous status
     * @param after the current status
     * @param reasons a human-readable summary of the problems that caused the current status
     */
    record StatusChanged(Instant at, HealthStatus before, HealthStatus after, String reasons) implements HealthEvent {
        @Override
        public String describe() {
            return "cluster status changed from " + before + " to " + after + (reasons.isEmpty() ? "" : ": " + reasons);
        }
    }

    /**
     * The status of a consumer group differs from its last known status. Transitions to {@link GroupStatus#UNKNOWN} are not reported, and
     * the previous status of a new group is assumed to be {@link GroupStatus#OK}.
     *
     * @param at when the change was detected
     * @param groupId the group id
     * @param before the previous status
     * @param after the current status
     * @param reason the reason for the current status
     */
    record GroupStatusChanged(Instant at, String groupId, GroupStatus before, GroupStatus after, String reason)
            implements HealthEvent {
        @Override
        public String describe() {
            return Text.printable(
                    "status of group " + groupId + " changed from " + before + " to " + after + ": " + reason);
        }
    }

    /**
     * The cluster became unreachable: no broker responds. Reported immediately.
     *
     * @param at when the change was detected
     * @param reason the error from the Kafka client
     */
    record ClusterLost(Instant at, String reason) implements HealthEvent {
        @Override
        public String describe() {
            return "no broker responds: " + reason;
        }
    }

    /**
     * The cluster is reachable again.
     *
     * @param at when the change was detected
     * @param silentFor how long it was unreachable
     */
    record ClusterBack(Instant at, Duration silentFor) implements HealthEvent {
        @Override
        public String describe() {
            return "the cluster is responding again after " + Text.elapsed(silentFor);
        }
    }
}
