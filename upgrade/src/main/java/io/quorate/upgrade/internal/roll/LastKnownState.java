// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Observed;
import io.quorate.upgrade.internal.run.RunJournal;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Fills the gaps of a poll with what earlier polls have read. {@link RevertCheck} has the result judged before a blind stop. A broker that
 * locks the client out makes different requests fail in each poll, and a failed request must not erase what the run has seen.
 */
final class LastKnownState {
    private static final String MIN_ISR_KEY = "min.insync.replicas";

    private final RunJournal journal;
    private Optional<ClusterState> known = Optional.empty();

    LastKnownState(RunJournal journal) {
        this.journal = journal;
    }

    /** Remembers this poll, and returns it with the last known values in place of those that it could not read. Its gaps remain. */
    ClusterState updateWith(ClusterState polled) {
        ClusterState earlier = known.orElse(polled);
        ClusterState merged = polled.toBuilder()
                .topics(mergeByTopic(earlier.topics(), polled.topics()))
                .topicConfigs(mergeByTopic(earlier.topicConfigs(), polled.topicConfigs()))
                .quorum(merge(earlier.quorum(), polled.quorum()))
                .reassignments(merge(earlier.reassignments(), polled.reassignments()))
                .build();
        known = Optional.of(merged);
        return withMinIsrOfEveryTopic(merged);
    }

    private static <T> Observed<T> merge(Observed<T> earlier, Observed<T> polled) {
        return polled.value()
                .or(earlier::value)
                .map(value -> Observed.of(value, polled.gaps()))
                .orElse(polled);
    }

    private static <T> Observed<Map<String, T>> mergeByTopic(
            Observed<Map<String, T>> earlier, Observed<Map<String, T>> polled) {
        if (polled.isComplete() || earlier.value().isEmpty()) {
            return polled;
        }
        Map<String, T> values = new HashMap<>(earlier.orElse(Map.of()));
        values.putAll(polled.orElse(Map.of()));
        return Observed.of(values, polled.gaps());
    }

    /**
     * The gate does not judge the ISRs of a topic whose min ISR is unknown. Such a topic gets the value that it had when the run began, or
     * else 1, which still protects its last in-sync replica.
     */
    private ClusterState withMinIsrOfEveryTopic(ClusterState state) {
        Map<String, String> baseline = journal.baseline();
        Map<String, ConfigSet> configs = new HashMap<>(state.topicConfigs().orElse(Map.of()));
        for (String topic : state.topics().orElse(Map.of()).keySet()) {
            String minIsr = baseline.getOrDefault(BaselineVerifier.MIN_ISR_PREFIX + topic, "1");
            configs.putIfAbsent(
                    topic,
                    new ConfigSet(Map.of(MIN_ISR_KEY, new ConfigValue(minIsr, ConfigValue.Source.DYNAMIC_TOPIC))));
        }
        return state.toBuilder()
                .topicConfigs(Observed.of(configs, state.topicConfigs().gaps()))
                .build();
    }
}
