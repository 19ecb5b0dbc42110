// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Topic;
import io.quorate.internal.risk.ReplicaDefaults;
import io.quorate.internal.risk.UnreadLeaders;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Reads what shows whether edits of topic configs delete records: the defaults of the topics' brokers, and the logs of the leaders whose
 * defaults stay unknown, as they do with an application's own client. Topic declarations, config changes and restores use it.
 */
public final class EditEvidenceReader {
    private final AdminCalls calls;
    private final TopicDefaultsReader defaults;

    public EditEvidenceReader(AdminCalls calls) {
        this.calls = calls;
        this.defaults = new TopicDefaultsReader(calls);
    }

    /**
     * Returns the state with the described defaults and the {@linkplain ClusterState#partitionsAtRiskByKey() partitions at risk}. It needs no
     * ACL on the cluster, and sends no request without edits and topics.
     *
     * @param furtherTopics topics without edits whose defaults are needed too
     */
    public ClusterState readInto(
            ClusterState state, Collection<ReplicaDefaults> edits, Collection<Topic> furtherTopics) {
        return readInto(state, edits, furtherTopics, state.brokerConfigs().gaps());
    }

    /** The same for a caller that has read the brokers' configs apart from the state, with these gaps. */
    public ClusterState readInto(
            ClusterState state,
            Collection<ReplicaDefaults> edits,
            Collection<Topic> furtherTopics,
            List<Gap> brokerConfigGaps) {
        Set<Topic> topics = new LinkedHashSet<>(furtherTopics);
        edits.forEach(edit -> topics.add(edit.topic()));
        ClusterState described = defaults.readInto(state, topics, brokerConfigGaps);
        Map<String, Set<TopicPartition>> atRisk = UnreadLeaders.findPartitionsAtRisk(
                described,
                edits,
                partitions -> OldestRecords.ofPartitions(
                        calls.within(defaults.timeLimit()).leaders(topics), partitions));
        return atRisk.isEmpty()
                ? described
                : described.toBuilder().partitionsAtRiskByKey(atRisk).build();
    }
}
