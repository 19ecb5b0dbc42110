// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Topic;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.text.Text;
import io.quorate.observe.ClusterObservationException;
import io.quorate.problem.Subject;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunStoppedException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Makes restarted brokers lead the partitions again whose preferred leader they are. {@link NodeRoller} calls it once the nodes of a wave
 * have rejoined and their settings were checked. Without it, their load would stay on the other brokers until Kafka rebalances, and the
 * {@link FollowerCheck} and the {@link Soak} could not observe them as leaders.
 *
 * <p>An election that fails or times out only causes a warning. A denied request ends the run.
 */
final class PreferredLeaderElection {
    /** The wait ends when other brokers lead at most this share of the nodes' preferred partitions. */
    private static final int MAX_PERCENT_LED_ELSEWHERE = 5;

    private static final int MAX_ERRORS_SHOWN = 5;

    private final RunContext context;
    private final RecentPolls recentPolls;

    PreferredLeaderElection(RunContext context, RecentPolls recentPolls) {
        this.context = context;
        this.recentPolls = recentPolls;
    }

    /**
     * Requests elections until the nodes lead nearly all of their preferred partitions, or until the timeout. Returns the preferred
     * partitions that they lead in the end. {@code stateAfterRejoin} serves as the first poll.
     */
    Set<TopicPartition> electAndAwait(Set<Integer> nodes, ClusterState stateAfterRejoin) {
        Election election = new Election(nodes, stateAfterRejoin);
        if (!context.poller()
                .timeout(context.settings().leadersTimeout())
                .until("preferred leaders", election::pollAndElect, over -> over)
                .isMet()) {
            context.tracker()
                    .warn("Preferred leadership was not restored on " + Text.named("node", nodes) + " for "
                            + election.preferred.ledElsewhere().size() + " of "
                            + Text.count(election.preferred.count(), "partition") + "."
                            + (election.problems.isEmpty()
                                    ? ""
                                    : " Errors: "
                                            + Text.clauses(
                                                    election.problems.stream()
                                                            .map(Gap::describe)
                                                            .toList(),
                                                    MAX_ERRORS_SHOWN)));
        }
        return election.preferred.led();
    }

    /** The attempts for one wave. An election is repeated only after a new read has shown that it is still needed. */
    private final class Election {
        private final Set<Integer> nodes;
        private PreferredPartitions preferred;
        private List<Gap> problems = List.of();
        private boolean wasElectionRequested;

        Election(Set<Integer> nodes, ClusterState stateAfterRejoin) {
            this.nodes = nodes;
            this.preferred = PreferredPartitions.of(nodes, stateAfterRejoin);
        }

        /** Requests an election if one is still needed. Returns true if the wait is over: none is needed, or the cluster supports none. */
        boolean pollAndElect() {
            if (wasElectionRequested && !tryRefreshLeaders()) {
                return false;
            }
            if (preferred.isMostlyLed()) {
                return true;
            }
            wasElectionRequested = true;
            problems = AdminErrors.gaps(
                    context.gateway().electPreferredLeaders(preferred.ledElsewhere()),
                    partition -> new Subject.Part("leader election", new Subject.Partition(partition)));
            RunStoppedException.throwIfDenied(problems);
            if (problems.stream().anyMatch(gap -> gap.category() == Gap.Category.UNSUPPORTED)) {
                context.tracker()
                        .warn("The cluster does not support ElectLeaders (Kafka before 2.4). With"
                                + " auto.leader.rebalance.enable, the preferred leaders are restored within minutes.");
                return true;
            }
            return false;
        }

        /** Reads the leaders again. Returns false, and keeps the earlier ones, if some topics could not be read. */
        private boolean tryRefreshLeaders() {
            try {
                ClusterState state = recentPolls.observeAndRemember();
                problems = state.topics().gaps().stream()
                        .filter(gap -> gap.category() != Gap.Category.VANISHED)
                        .toList();
                if (problems.isEmpty()) {
                    preferred = PreferredPartitions.of(nodes, state);
                }
            } catch (ClusterObservationException e) {
                problems = List.of(e.gap());
            }
            RunStoppedException.throwIfDenied(problems);
            return problems.isEmpty();
        }
    }

    /** The partitions whose preferred leader is one of the nodes and is in sync, split by whether it leads them. */
    private record PreferredPartitions(Set<TopicPartition> led, Set<TopicPartition> ledElsewhere) {
        static PreferredPartitions of(Set<Integer> nodes, ClusterState state) {
            Set<TopicPartition> led = new HashSet<>();
            Set<TopicPartition> ledElsewhere = new HashSet<>();
            for (Topic topic : state.topics().orElse(Map.of()).values()) {
                for (int index = 0; index < topic.partitionCount(); index++) {
                    if (topic.replicationFactor(index) == 0) {
                        continue; // the cluster does not report replicas
                    }
                    int preferredLeader = topic.replica(index, 0);
                    if (nodes.contains(preferredLeader) && topic.isInSync(index, preferredLeader)) {
                        (topic.leader(index) == preferredLeader ? led : ledElsewhere).add(topic.topicPartition(index));
                    }
                }
            }
            return new PreferredPartitions(led, ledElsewhere);
        }

        int count() {
            return led.size() + ledElsewhere.size();
        }

        boolean isMostlyLed() {
            return ledElsewhere.size() * 100 <= count() * MAX_PERCENT_LED_ELSEWHERE;
        }
    }
}
