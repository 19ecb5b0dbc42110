// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.availability.QuorumImpact;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Topic;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.run.RunProblems;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.version.Era;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Lists what a restarted node still lacks to count as rejoined. {@link NodeReadiness} applies it to each poll once the nodes are alive.
 *
 * <p>A broker must be online and in the ISR of each of its partitions. A KRaft controller must be in a quorum that has a leader and is
 * caught up. A combined node needs both. An open port would not be enough: a broker with the wrong protocol version answers clients and
 * never joins an ISR.
 *
 * @param era whether the cluster uses ZooKeeper or KRaft
 * @param outOfSyncBefore the replicas that were out of sync when the run began, as named by {@link #replicaKey}; they are not waited for
 */
record ReadinessCriteria(Era era, Set<String> outOfSyncBefore) {

    /** Returns a clause for each condition that the node does not meet; none if it is ready. Ends the run if a needed read was denied. */
    List<Problem> unmetConditions(ClusterState state, NodeStep step) {
        List<Problem> unmet = new ArrayList<>();
        if (step.role().isController() && era == Era.KRAFT) {
            addUnmetControllerConditions(state, step.nodeId(), unmet);
        }
        if (step.role().isBroker()) {
            addUnmetBrokerConditions(state, step.nodeId(), unmet);
        }
        return unmet;
    }

    private void addUnmetControllerConditions(ClusterState state, int nodeId, List<Problem> unmet) {
        RunStoppedException.throwIfDenied(state.quorum().gaps());
        state.quorum().gaps().forEach(gap -> unmet.add(RunProblems.unread("could not read ", gap)));
        MetadataQuorum quorum = state.quorum().value().orElse(null);
        if (quorum == null) {
            return;
        }
        if (quorum.leadership().leaderId() < 0) {
            unmet.add(RunProblems.unmet("the quorum has no leader"));
        }
        if (quorum.replica(nodeId).isEmpty()) {
            unmet.add(RunProblems.unmet("controller " + nodeId + " has not joined the quorum"));
        }
        unmet.addAll(RunProblems.unmet(quorum.notCaughtUp(QuorumImpact.TOLERANCE)));
    }

    private void addUnmetBrokerConditions(ClusterState state, int nodeId, List<Problem> unmet) {
        if (!state.onlineBrokers().contains(nodeId)) {
            unmet.add(RunProblems.unmet("broker " + nodeId + " is "
                    + (state.broker(nodeId).isPresent() ? "registered but fenced" : "not registered")));
            return;
        }
        RunStoppedException.throwIfDenied(state.topics().gaps());
        // A topic that was deleted after it was listed has no ISR to wait for, so its gap is ignored.
        state.topics().gaps().stream()
                .filter(gap -> gap.category() != Gap.Category.VANISHED)
                .forEach(gap -> unmet.add(RunProblems.unread("could not read ", gap)));
        List<String> outOfSyncPartitions = new ArrayList<>();
        for (Topic topic : state.topics().orElse(Map.of()).values()) {
            for (int index = 0; index < topic.partitionCount(); index++) {
                if (hasYetToRejoinIsr(topic, index, nodeId)) {
                    outOfSyncPartitions.add(topic.topicPartition(index).toString());
                }
            }
        }
        if (!outOfSyncPartitions.isEmpty()) {
            unmet.add(RunProblems.unmet("broker " + nodeId + " is not in the ISR of " + outOfSyncPartitions.size()
                    + " of its partitions: " + Text.list(outOfSyncPartitions)));
        }
    }

    /** Whether the node has a replica of this partition that is out of sync, and was not so already when the run began. */
    private boolean hasYetToRejoinIsr(Topic topic, int index, int nodeId) {
        for (int position = 0; position < topic.replicationFactor(index); position++) {
            if (topic.replica(index, position) == nodeId) {
                return !topic.isInSync(index, nodeId)
                        && !outOfSyncBefore.contains(replicaKey(topic.topicPartition(index), nodeId));
            }
        }
        return false;
    }

    /** Names a replica, for example {@code orders-0/2}. The baseline in the run's journal stores these names. */
    static String replicaKey(TopicPartition partition, int nodeId) {
        return partition + "/" + nodeId;
    }
}
