// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Topic;
import io.quorate.internal.text.Reasons;
import io.quorate.internal.text.Text;
import io.quorate.observe.ClusterObservationException;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.internal.run.Stopwatch;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.version.Era;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * The poll right after a stop, when the node is down and nothing is replaced yet. Another node may have died since the last poll, and
 * what both held together is offline now. The remedy that is known to work is to start the node unchanged.
 *
 * <p>An offline partition counts only if a node of the wave was in its ISR and it had a leader before. Partitions are not checked
 * where the policy allows their loss, or where no broker is left to ask.
 */
final class PostStopCheck {
    /** No election among controllers that are alive takes that long. */
    private static final Duration ELECTION = Duration.ofSeconds(30);

    /** Every second between polls is one more without the node. */
    private static final Duration POLL = Duration.ofMillis(500);

    private final RunContext context;
    private final Optional<ClusterState> before;
    private final Set<Integer> wave;
    private volatile boolean hasFailedElection;
    private Supplier<Optional<String>> rejection = Optional::empty;

    private PostStopCheck(RunContext context, Optional<ClusterState> before, Set<Integer> wave) {
        this.context = context;
        this.before = before;
        this.wave = wave;
    }

    /** For nodes that were down before the run looked: there is nothing to compare with. */
    static PostStopCheck open(RunContext context) {
        return new PostStopCheck(context, Optional.empty(), Set.of());
    }

    /** For nodes that are stopped together, after a last poll. */
    static PostStopCheck of(RunContext context, ClusterState before, Set<Integer> wave) {
        return new PostStopCheck(context, Optional.of(before), Set.copyOf(wave));
    }

    /** Makes it a loss if a voter has rejected another, even though a leader was elected. Call it before the stop. */
    void watchElection(Supplier<Optional<String>> rejected) {
        rejection = rejected;
    }

    /** Whether that happened, or the brokers responded to the last poll and found no active controller. */
    boolean hasFailedElection() {
        return hasFailedElection;
    }

    /** Why a stopped node must be started as it was, and what to do then. */
    record Loss(String cause, String remedy) {}

    /** What the stop of this node took away, seen in several polls. */
    Optional<Loss> lost(int nodeId) {
        if (before.isEmpty()) {
            return Optional.empty();
        }
        StopProof proof = new StopProof(context, before.get(), wave);
        if (proof.stillRuns(nodeId)) {
            return Optional.of(new Loss(
                    "node " + nodeId + " of cluster " + before.get().clusterId() + " still responds",
                    "The lifecycle stopped a different process: check that"
                            + " its hosts and node ids belong to this cluster."));
        }
        if (!isAskable()) {
            return Optional.empty();
        }
        Evidence evidence = new Evidence(nodeId);
        return context.signals()
                .poller((polls, elapsed) -> POLL)
                .until("the effect of a stop", evidence::poll, loss -> loss.isEmpty() || evidence.isFinal)
                .last();
    }

    /** What the polls after one stop have shown so far. */
    private final class Evidence {
        private final int nodeId;
        private final Stopwatch waited = new Stopwatch(context.time());
        private final Set<String> offline = new TreeSet<>();
        private int polls;
        private int topicReads;

        private boolean isFinal;

        Evidence(int nodeId) {
            this.nodeId = nodeId;
        }

        Optional<Loss> poll() {
            Optional<String> rejected = rejection.get();
            if (rejected.isPresent()) {
                isFinal = true;
                hasFailedElection = true;
                return Optional.of(new Loss(rejected.get(), "Call rollBack(plan)."));
            }
            List<Gap> gaps = new ArrayList<>();
            Optional<String> quorum = Optional.empty();
            try {
                ClusterState now = context.gateway().observeReplicas();
                now.topics().gaps().stream()
                        .filter(gap -> gap.kind() != Gap.Kind.VANISHED)
                        .forEach(gaps::add);
                if (gaps.isEmpty()) {
                    count(offline(now, nodeId));
                }
                quorum = lostQuorum(now, nodeId);
                if (quorum.isPresent()) {
                    gaps.addAll(now.quorum().gaps());
                }
            } catch (ClusterObservationException e) {
                gaps.add(e.gap());
            }
            Optional<Gap> denied = RunStoppedException.denial(gaps);
            hasFailedElection = quorum.isPresent() && denied.isEmpty();
            if (denied.isPresent()) {
                isFinal = true;
                return Optional.of(new Loss(
                        Reasons.concat("a read was denied: ", denied.get().describe()),
                        RunStoppedException.remedy(denied.get().cause())));
            }
            int needed = context.settings().polling().agreeing();
            polls++;
            isFinal = (topicReads >= needed && !offline.isEmpty()) || (polls >= needed && waited.hasLasted(ELECTION));
            Optional<String> cause = offline.isEmpty()
                    ? quorum.or(() -> gaps.stream()
                            .findFirst()
                            .map(gap -> "the cluster can no longer be read: " + gap.describe()))
                    : Optional.of(Text.count(offline.size(), "partition has", "partitions have") + " no leader: "
                            + Text.list(offline));
            return cause.map(text -> new Loss(
                    text,
                    "Find out which other node failed at the same time. When every node"
                            + " is back in sync, start the same plan again"
                            + (context.isPlainRestart() ? "." : " or roll back.")));
        }

        private void count(Set<String> seen) {
            if (topicReads++ == 0) {
                offline.addAll(seen);
            } else {
                offline.retainAll(seen);
            }
        }
    }

    private boolean isAskable() {
        RestartPolicy policy = context.plan().request().policy();
        Set<Integer> left =
                new TreeSet<>(before.map(ClusterState::onlineBrokers).orElse(Set.of()));
        left.removeAll(wave);
        return policy.level() != SafetyLevel.NONE && !left.isEmpty();
    }

    private Set<String> offline(ClusterState now, int nodeId) {
        Set<String> offline = new TreeSet<>();
        RestartPolicy policy = context.plan().request().policy();
        if (!policy.level().demands(SafetyLevel.HEALTHY_PARTITIONS_STAY_HEALTHY)) {
            return offline;
        }
        for (Topic topic : now.topics().orElse(Map.of()).values()) {
            Optional<Topic> earlier = before.flatMap(state -> state.topic(topic.name()))
                    .filter(same -> same.id().equals(topic.id()));
            if (earlier.isEmpty() || policy.interruptibleTopics().contains(topic.name())) {
                continue;
            }
            for (int index = 0;
                    index < Math.min(topic.partitionCount(), earlier.get().partitionCount());
                    index++) {
                if (topic.leader(index) < 0
                        && earlier.get().leader(index) >= 0
                        && earlier.get().isInSync(index, nodeId)) {
                    offline.add(topic.topicPartition(index).toString());
                }
            }
        }
        return offline;
    }

    private Optional<String> lostQuorum(ClusterState now, int nodeId) {
        boolean isVoter = before.flatMap(state -> state.quorum().value())
                .map(quorum -> quorum.isVoter(nodeId))
                .orElse(false);
        if (!isVoter
                || context.plan().era() != Era.KRAFT
                || context.plan().request().policy().quorumRule() == RestartPolicy.QuorumRule.MAY_BE_LOST) {
            return Optional.empty();
        }
        boolean isLed = now.quorum()
                .value()
                .map(MetadataQuorum::leadership)
                .map(leadership -> leadership.leaderId() >= 0 && !wave.contains(leadership.leaderId()))
                .orElse(false);
        return isLed
                ? Optional.empty()
                : Optional.of("the quorum lost its leader"
                        + now.quorum().gaps().stream()
                                .map(Gap::describe)
                                .findFirst()
                                .map(why -> ": " + why)
                                .orElse(""));
    }
}
