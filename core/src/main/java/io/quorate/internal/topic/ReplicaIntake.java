// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.topic;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.LogDir;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;

/**
 * The one answer to "may this broker take a new replica?". Whatever chooses or counts brokers for new replicas asks here: reassignment plans,
 * rack rules, restores, new topics and the probe's topic.
 *
 * <p>A broker is <i>cordoned</i> if all its log dirs are (KIP-1066, from Kafka 4.3). What the controller then does depends on its release:
 *
 * <ul>
 *   <li>When it chooses replicas itself, it skips the broker ({@code BrokerHeartbeatManager.UsableBrokerIterator} of 4.3.1 and 4.4.0).
 *   <li>4.3 accepts a replica list that names the broker, and so fills a broker that somebody is emptying. Quorate therefore leaves it out.
 *   <li>4.4 rejects such a list for a new topic, a new partition or a reassignment, even if the list only reorders the replicas that the
 *       partition has ({@code ReplicationControlManager.validateManualPartitionAssignment}). See {@link #cordonedBrokerIn}.
 * </ul>
 *
 * <p>The controller keeps a cordon in the broker's registration, which only the broker's own heartbeat changes. So the cordon of a dead broker
 * still applies, no read shows it, and it ends only when the broker returns or is unregistered. {@code CreationPreview.refusesBroker} asks the
 * controller about it.
 */
public enum ReplicaIntake {
    /** The broker is online, and has a working log dir that is not cordoned. */
    OPEN,
    /** The broker is online, and the log dirs of no broker were read. */
    ASSUMED_OPEN,
    /** The broker is online, but did not report its log dirs when the others did. */
    UNANSWERED,
    /** Every log dir of the broker that works is cordoned. */
    CORDONED,
    /** Every log dir of the broker has failed. */
    DISKS_FAILED,
    /** The broker is fenced, or is not listed. It may also be cordoned. */
    OFFLINE;

    private static final Pattern REJECTION = Pattern.compile("broker (\\d{1,10})\\D*cordoned");

    public static ReplicaIntake of(ClusterState state, int nodeId) {
        if (state.broker(nodeId).filter(Broker::isOnline).isEmpty()) {
            return OFFLINE;
        }
        Map<Integer, List<LogDir>> dirsByBroker = state.logDirs().orElse(Map.of());
        if (dirsByBroker.isEmpty()) {
            return ASSUMED_OPEN;
        }
        List<LogDir> dirs = dirsByBroker.getOrDefault(nodeId, List.of());
        if (dirs.isEmpty()) {
            return UNANSWERED;
        }
        if (dirs.stream().anyMatch(ReplicaIntake::isOpen)) {
            return OPEN;
        }
        return dirs.stream().anyMatch(dir -> dir.problem().isEmpty()) ? CORDONED : DISKS_FAILED;
    }

    /** Returns the ids of the listed brokers whose intake matches, in ascending order. */
    public static SortedSet<Integer> brokers(ClusterState state, Predicate<ReplicaIntake> filter) {
        return state.brokers().orElse(List.of()).stream()
                .map(Broker::nodeId)
                .filter(nodeId -> filter.test(of(state, nodeId)))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Whether a broker puts new replicas into this log dir ({@code LogManager.nextLogDirs} of 4.3.1). */
    public static boolean isOpen(LogDir dir) {
        return dir.problem().isEmpty() && !dir.cordoned();
    }

    /**
     * Returns the broker for whose cordon the controller rejected a replica list; empty for any other error. Only Kafka's text tells, because
     * the error code is that of any invalid assignment. It names the lowest such id.
     */
    public static OptionalInt cordonedBrokerIn(Throwable error) {
        Matcher text = REJECTION.matcher(String.valueOf(error.getMessage()));
        return error instanceof InvalidReplicaAssignmentException && text.find()
                ? OptionalInt.of(Integer.parseInt(text.group(1)))
                : OptionalInt.empty();
    }

    /** Whether a plan may choose the broker to receive data. One that did not answer is passed over, because it may be about to fail. */
    public boolean mayBeChosen() {
        return this == OPEN || this == ASSUMED_OPEN;
    }

    /** Whether nothing is known against a new replica. A refusal or an excuse needs the opposite, so that a failed read causes neither. */
    public boolean isPossible() {
        return mayBeChosen() || this == UNANSWERED;
    }

    /** Whether the controller may place a replica of a new topic on the broker, which it does even if the broker is stopped. */
    public boolean isCountedByController() {
        return this != CORDONED;
    }
}
