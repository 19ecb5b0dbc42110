// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Topic;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.text.Text;
import io.quorate.observe.ClusterObservationException;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunStoppedException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** Gives nodes that are back the partitions that they lead when everything is well. Only an authorization error ends the run. */
final class PreferredLeaderElection {
    /** Of a hundred partitions of which a node is the preferred leader, so many may be led by others. */
    private static final int FEW = 5;

    private static final int SHOWN = 5;

    private final RunContext context;
    private final RecentPolls polls;

    PreferredLeaderElection(RunContext context, RecentPolls polls) {
        this.context = context;
        this.polls = polls;
    }

    /** Begins with the poll that showed the nodes to be back, and returns the partitions that they lead in the end. */
    Set<TopicPartition> await(Set<Integer> nodes, ClusterState back) {
        Election election = new Election(nodes, back);
        if (!context.poller()
                .timeout(context.settings().leadersTimeout())
                .until("preferred leaders", election::poll, over -> over)
                .isMet()) {
            context.tracker()
                    .warn("Preferred leadership was not restored on " + Text.named("node", nodes) + " for "
                            + election.preferred.away().size() + " of "
                            + Text.count(election.preferred.count(), "partition") + "."
                            + (election.problems.isEmpty()
                                    ? ""
                                    : " Errors: "
                                            + Text.clauses(
                                                    election.problems.stream()
                                                            .map(Gap::describe)
                                                            .toList(),
                                                    SHOWN)));
        }
        return election.preferred.led();
    }

    /** The attempts for one wave. An election is repeated only after a new read. */
    private final class Election {
        private final Set<Integer> nodes;
        private Preferred preferred;
        private List<Gap> problems = List.of();
        private boolean wasSent;

        Election(Set<Integer> nodes, ClusterState back) {
            this.nodes = nodes;
            this.preferred = Preferred.of(nodes, back);
        }

        /** Returns whether the wait is over. */
        boolean poll() {
            if (wasSent && !read()) {
                return false;
            }
            if (preferred.isMostlyLed()) {
                return true;
            }
            wasSent = true;
            problems = AdminErrors.gaps(
                    context.gateway().electPreferredLeaders(preferred.away()),
                    partition -> "leader election of " + partition);
            RunStoppedException.ifDenied(problems);
            if (problems.stream().anyMatch(gap -> gap.kind() == Gap.Kind.UNSUPPORTED)) {
                context.tracker()
                        .warn("The cluster does not support ElectLeaders (Kafka before 2.4). With"
                                + " auto.leader.rebalance.enable, the preferred leaders are restored within minutes.");
                return true;
            }
            return false;
        }

        private boolean read() {
            try {
                ClusterState state = polls.observe();
                problems = state.topics().gaps().stream()
                        .filter(gap -> gap.kind() != Gap.Kind.VANISHED)
                        .toList();
                if (problems.isEmpty()) {
                    preferred = Preferred.of(nodes, state);
                }
            } catch (ClusterObservationException e) {
                problems = List.of(e.gap());
            }
            RunStoppedException.ifDenied(problems);
            return problems.isEmpty();
        }
    }

    /** The partitions whose preferred leader is one of the nodes, and in sync. */
    private record Preferred(Set<TopicPartition> led, Set<TopicPartition> away) {
        static Preferred of(Set<Integer> nodes, ClusterState state) {
            Set<TopicPartition> led = new HashSet<>();
            Set<TopicPartition> away = new HashSet<>();
            for (Topic topic : state.topics().orElse(Map.of()).values()) {
                for (int index = 0; index < topic.partitionCount(); index++) {
                    if (topic.replicationFactor(index) == 0) {
                        continue; // the cluster does not report replicas
                    }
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
