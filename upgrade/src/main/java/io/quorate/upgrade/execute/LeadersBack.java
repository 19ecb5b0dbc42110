// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Topic;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.observe.ClusterObservationException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/** Gives nodes that are back the partitions that they lead when everything is well. Never a reason to stop a run. */
final class LeadersBack {
    /** Of a hundred partitions of which a node is the preferred leader, so many may be led by others. */
    private static final int FEW = 5;

    private final RunContext context;
    private final RecentLooks looks;

    LeadersBack(RunContext context, RecentLooks looks) {
        this.context = context;
        this.looks = looks;
    }

    /** Begins with the look that showed the nodes to be back, and returns the partitions that they lead in the end. */
    Set<TopicPartition> await(Set<Integer> nodes, ClusterState back) {
        Wait wait = new Wait(context);
        Preferred preferred = Preferred.of(nodes, back);
        String problem = "";
        while (!preferred.isMostlyLed()) {
            if (wait.hasLasted(context.settings().timeouts().leaders())) {
                context.board()
                        .warn("Nodes " + nodes + " do not lead "
                                + preferred.away().size() + " of the " + preferred.count()
                                + " partitions that they are the preferred leaders of." + problem);
                break;
            }
            Map<TopicPartition, KafkaException> failures = context.gateway().electPreferredLeaders(preferred.away());
            if (failures.values().stream()
                    .anyMatch(error -> AdminErrors.classify(error) == AdminErrors.Kind.UNSUPPORTED)) {
                context.board()
                        .warn(
                                "The cluster does not support ElectLeaders, like Kafka before 2.4; auto.leader.rebalance.enable restores the preferred leaders within minutes.");
                break;
            }
            problem = failures.isEmpty()
                    ? ""
                    : " Failed elections: "
                            + AdminErrors.gaps(failures, TopicPartition::toString).stream()
                                    .limit(5)
                                    .map(Gap::describe)
                                    .toList();
            wait.pause();
            try {
                preferred = Preferred.of(nodes, looks.observe());
            } catch (ClusterObservationException e) {
                problem = " Could not see " + e.gap().describe();
            }
        }
        return preferred.led();
    }

    /** The partitions whose preferred leader is one of the nodes, and in sync. */
    private record Preferred(Set<TopicPartition> led, Set<TopicPartition> away) {
        static Preferred of(Set<Integer> nodes, ClusterState state) {
            Set<TopicPartition> led = new HashSet<>();
            Set<TopicPartition> away = new HashSet<>();
            for (Topic topic : state.topics().orElse(Map.of()).values()) {
                for (int index = 0; index < topic.partitionCount(); index++) {
                    int first = topic.replica(index, 0);
                    if (nodes.contains(first) && topic.isInSync(index, first)) {
                        (topic.leader(index) == first ? led : away).add(topic.topicPartition(index));
                    }
                }
            }
            return new Preferred(led, away);
        }

        int count() {
            return led.size() + away.size();
        }

        boolean isMostlyLed() {
            return away.size() * 100 <= count() * FEW;
        }
    }
}
