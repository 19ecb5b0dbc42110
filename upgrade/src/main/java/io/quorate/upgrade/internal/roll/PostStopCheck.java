// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Topic;
import io.quorate.internal.text.Text;
import io.quorate.observe.ClusterObservationException;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunProblems;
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
 * Decides whether a node that has just been stopped must be started again unchanged. Another node may have died since the last poll, so
 * that a partition or the quorum went down with this stop. Without this check, the outage would last through the update, and its end would
 * depend on an untried release or setting. It first asks {@link WrongProcessCheck} whether the lifecycle has stopped the wrong process.
 *
 * <p>{@link PreStopCheck} creates it from the last poll before the stop. {@link NodeRestart} calls {@link #pollForLoss} between the stop and the
 * update. If there is a loss, it starts the node and ends the run as {@code BLOCKED}. The call is skipped for a lifecycle that updates a
 * node before its stop.
 *
 * <p>One clean poll is enough to go on. An offline partition must show in several polls, and a lost quorum or an unreadable cluster must
 * last 30 seconds, because the metadata lags. A denied read or a rejected certificate counts as a loss at once. Partitions and the
 * quorum are not checked where the policy allows their loss, or where no broker is left to ask.
 */
final class PostStopCheck {
    /** No election among controllers that are alive takes this long. */
    private static final Duration MAX_ELECTION_TIME = Duration.ofSeconds(30);

    /** Short, because the node stays down while the check polls. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private final RunContext context;
    private final Optional<ClusterState> stateBeforeStop;
    private final Set<Integer> wave;
    private volatile boolean hasFailedElection;
    private Supplier<Optional<String>> certificateRejection = Optional::empty;

    private PostStopCheck(RunContext context, Optional<ClusterState> stateBeforeStop, Set<Integer> wave) {
        this.context = context;
        this.stateBeforeStop = stateBeforeStop;
        this.wave = wave;
    }

    /** A check that never finds a loss: for a resumed restart, a revert, a repair, or a last poll that could not read the cluster. */
    static PostStopCheck disabled(RunContext context) {
        return new PostStopCheck(context, Optional.empty(), Set.of());
    }

    /** A check for the nodes of one wave, which compares the cluster with its state in the last poll before their stop. */
    static PostStopCheck of(RunContext context, ClusterState stateBeforeStop, Set<Integer> wave) {
        return new PostStopCheck(context, Optional.of(stateBeforeStop), Set.copyOf(wave));
    }

    /** Also reports a loss if a controller rejects another one's new certificate, even if a leader was elected. Call it before the stop. */
    void watchElection(Supplier<Optional<String>> rejected) {
        certificateRejection = rejected;
    }

    /** Whether a certificate was rejected, or the brokers responded to the latest poll but reported no active controller. */
    boolean hasFailedElection() {
        return hasFailedElection;
    }

    /** Why a stopped node must be started unchanged, and what the operator should do then. */
    record Loss(Problem problem, String remedy) {
        Loss(String cause, String remedy) {
            this(Reason.of(Problem.Kind.UNSAFE, new Subject.Cluster(), cause), remedy);
        }

        String cause() {
            return problem.message();
        }
    }

    /** Polls until the stop of this node has proved harmless, which returns empty, or until a loss is confirmed. */
    Optional<Loss> pollForLoss(int nodeId) {
        if (stateBeforeStop.isEmpty()) {
            return Optional.empty();
        }
        WrongProcessCheck proof = new WrongProcessCheck(
                context.gateway(), context.lifecycle(), context.signals(), stateBeforeStop.get(), wave);
        if (proof.respondsAlthoughStopped(nodeId)) {
            return Optional.of(new Loss(
                    "node " + nodeId + " of cluster " + stateBeforeStop.get().clusterId() + " still responds",
                    "The lifecycle stopped a different process: check that"
                            + " its hosts and node ids belong to this cluster."));
        }
        if (!shouldPollCluster()) {
            return Optional.empty();
        }
        Evidence evidence = new Evidence(nodeId);
        return context.signals()
                .poller((polls, elapsed) -> POLL_INTERVAL)
                .until("the effect of a stop", evidence::poll, loss -> loss.isEmpty() || evidence.isLossConfirmed)
                .last();
    }

    /** What the polls after one stop have shown so far. */
    private final class Evidence {
        private final int nodeId;
        private final Stopwatch waited = new Stopwatch(context.time());
        private final Set<String> offlineInEveryRead = new TreeSet<>();
        private int polls;
        private int completeTopicReads;

        /** Whether the loss that the latest poll returned is certain, so that polling can end. */
        private boolean isLossConfirmed;

        Evidence(int nodeId) {
            this.nodeId = nodeId;
        }

        /** Returns what seems to be lost now, or empty if all is well, and decides whether that loss is confirmed. */
        Optional<Loss> poll() {
            // A rejected certificate needs no confirmation.
            Optional<String> rejected = certificateRejection.get();
            if (rejected.isPresent()) {
                isLossConfirmed = true;
                hasFailedElection = true;
                return Optional.of(new Loss(rejected.get(), "Call rollBack(plan)."));
            }
            List<Gap> gaps = new ArrayList<>();
            Optional<String> quorumLoss = Optional.empty();
            try {
                ClusterState now = context.gateway().observeReplicas();
                // Only a complete read of the topics counts. A topic that was deleted meanwhile does not matter.
                now.topics().gaps().stream()
                        .filter(gap -> gap.category() != Gap.Category.VANISHED)
                        .forEach(gaps::add);
                if (gaps.isEmpty()) {
                    recordTopicRead(newlyOfflinePartitions(now, nodeId));
                }
                quorumLoss = describeQuorumLoss(now, nodeId);
                if (quorumLoss.isPresent()) {
                    gaps.addAll(now.quorum().gaps());
                }
            } catch (ClusterObservationException e) {
                gaps.add(e.gap());
            }
            Optional<Gap> denied = RunStoppedException.firstDenial(gaps);
            hasFailedElection = quorumLoss.isPresent() && denied.isEmpty();
            // A denied read is final too: the effect of the stop cannot be checked.
            if (denied.isPresent()) {
                isLossConfirmed = true;
                return Optional.of(new Loss(
                        RunProblems.unread("a read was denied: ", denied.get()),
                        RunStoppedException.remedyForDenial(denied.get())));
            }
            int requiredPolls = context.settings().polling().agreeingPolls();
            polls++;
            // Offline partitions are confirmed by enough complete reads. Any other loss must also outlast an election.
            isLossConfirmed = (completeTopicReads >= requiredPolls && !offlineInEveryRead.isEmpty())
                    || (polls >= requiredPolls && waited.hasLasted(MAX_ELECTION_TIME));
            // Name the offline partitions if there are any, otherwise the lost quorum, otherwise the failed read.
            Optional<String> cause = offlineInEveryRead.isEmpty()
                    ? quorumLoss.or(() -> gaps.stream()
                            .findFirst()
                            .map(gap -> "the cluster can no longer be read: " + gap.describe()))
                    : Optional.of(Text.count(offlineInEveryRead.size(), "partition has", "partitions have")
                            + " no leader: " + Text.list(offlineInEveryRead));
            return cause.map(text -> new Loss(
                    text,
                    "Find out which other node failed at the same time. When every node"
                            + " is back in sync, call resume()"
                            + (context.isPlainRestart() ? "." : " or roll back.")));
        }

        /** Counts a complete read of the topics, and keeps the partitions that were offline in every such read. */
        private void recordTopicRead(Set<String> offlineNow) {
            if (completeTopicReads++ == 0) {
                offlineInEveryRead.addAll(offlineNow);
            } else {
                offlineInEveryRead.retainAll(offlineNow);
            }
        }
    }

    private boolean shouldPollCluster() {
        RestartPolicy policy = context.plan().request().policy();
        Set<Integer> remainingBrokers =
                new TreeSet<>(stateBeforeStop.map(ClusterState::onlineBrokers).orElse(Set.of()));
        remainingBrokers.removeAll(wave);
        return policy.level() != SafetyLevel.NONE && !remainingBrokers.isEmpty();
    }

    /** The partitions that have lost their leader since the last poll before the stop, and had this node in their ISR then. */
    private Set<String> newlyOfflinePartitions(ClusterState now, int nodeId) {
        Set<String> offline = new TreeSet<>();
        RestartPolicy policy = context.plan().request().policy();
        if (!policy.level().demands(SafetyLevel.HEALTHY_PARTITIONS_STAY_HEALTHY)) {
            return offline;
        }
        for (Topic topic : now.topics().orElse(Map.of()).values()) {
            Optional<Topic> earlier = stateBeforeStop
                    .flatMap(state -> state.topic(topic.name()))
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

    /** Describes the loss if this node is a voter and the quorum has no leader outside the stopped wave. */
    private Optional<String> describeQuorumLoss(ClusterState now, int nodeId) {
        boolean isVoter = stateBeforeStop
                .flatMap(state -> state.quorum().value())
                .map(quorum -> quorum.isVoter(nodeId))
                .orElse(false);
        if (!isVoter
                || context.plan().era() != Era.KRAFT
                || context.plan().request().policy().quorumRule() == RestartPolicy.QuorumRule.MAY_BE_LOST) {
            return Optional.empty();
        }
        boolean hasRunningLeader = now.quorum()
                .value()
                .map(MetadataQuorum::leadership)
                .map(leadership -> leadership.leaderId() >= 0 && !wave.contains(leadership.leaderId()))
                .orElse(false);
        return hasRunningLeader
                ? Optional.empty()
                : Optional.of("the quorum lost its leader"
                        + now.quorum().gaps().stream()
                                .map(Gap::describe)
                                .findFirst()
                                .map(why -> ": " + why)
                                .orElse(""));
    }
}
