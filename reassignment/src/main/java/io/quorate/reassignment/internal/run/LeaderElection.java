// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import io.quorate.cluster.ClusterState;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.PreferredLeaders;
import io.quorate.observe.ClusterObservationException;
import io.quorate.observe.Section;
import io.quorate.reassignment.internal.run.RunControl.Stop;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Lets preferred replicas lead where they are in sync. A partition whose replicas or their order were changed keeps its
 * leader until an election (seen on 4.3.1).
 *
 * @param check is given the elections that are due, and may throw
 */
public record LeaderElection(
        ClusterGateway gateway, RunControl control, BiConsumer<ClusterState, List<TopicPartition>> check) {
    /** Gives up after so many looks. */
    private static final int MOST_LOOKS = 50;

    /** Elects until none is missing. Returns a sentence for each that still is. */
    public List<String> run(Set<TopicPartition> partitions) {
        return control.retry(
                "electing leaders",
                MOST_LOOKS + partitions.size() / PreferredLeaders.MOST_AT_ONCE,
                () -> look(partitions),
                missing -> control.requested() == Stop.DETACH ? List.of() : missing);
    }

    private List<String> look(Set<TopicPartition> partitions) {
        Set<String> topics = partitions.stream().map(TopicPartition::topic).collect(Collectors.toSet());
        try {
            ClusterState state = gateway.observe(Set.of(Section.TOPICS), topics::contains);
            List<String> missing = RunControl.unseen(state.topics());
            List<TopicPartition> due = PreferredLeaders.due(state, partitions);
            check.accept(state, due);
            Map<TopicPartition, KafkaException> errors =
                    PreferredLeaders.electSome(due, gateway::electPreferredLeaders);
            errors.values().forEach(CallErrors::throwIfFatal);
            for (TopicPartition name : due) {
                KafkaException error = errors.get(name);
                missing.add(name + " is not yet led by its preferred leader"
                        + (error == null ? "" : ": " + AdminErrors.reason(error)));
            }
            return missing;
        } catch (ClusterObservationException | KafkaException e) {
            if (CallErrors.isFatal(e)) {
                throw e;
            }
            return List.of(AdminErrors.reason(e));
        }
    }
}
