// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.cluster.Topic;
import io.quorate.internal.ClaimWarning;
import io.quorate.internal.DiskRemedies;
import io.quorate.internal.text.Reasons;
import io.quorate.internal.text.Text;
import io.quorate.reassignment.plan.internal.bugs.KafkaBugWarnings;
import io.quorate.reassignment.plan.internal.bugs.StrayReplicas;
import io.quorate.reassignment.plan.internal.placement.Placement;
import io.quorate.reassignment.plan.internal.retention.Handover;
import io.quorate.reassignment.plan.internal.retention.ReceiverRetention;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Turns what was seen of a cluster into what the planner works on, and says what would have to be guessed.
 *
 * <ul>
 *   <li>A fenced broker is offline. One whose log dirs are all cordoned or failed keeps what it has and receives nothing,
 *       and so does one that was asked for its log dirs and did not answer: it may be about to die.
 *   <li>A partition that is being reassigned counts as what it will be: copies on their way are replicas out of sync,
 *       copies on their way out are gone.
 * </ul>
 */
final class ClusterReading {
    private final ClusterState state;
    private final Map<TopicPartition, OngoingReassignment> ongoing;
    private final Map<Integer, List<LogDir>> healthyDirs = new HashMap<>();
    private final Set<Integer> withFailedDir;

    private ClusterReading(ClusterState state) {
        this.state = state;
        this.ongoing = state.reassignments().orElse(List.of()).stream()
                .collect(Collectors.toMap(OngoingReassignment::partition, found -> found));
        this.withFailedDir = state.logDirs().orElse(Map.of()).entrySet().stream()
                .filter(dirs ->
                        dirs.getValue().stream().anyMatch(dir -> dir.problem().isPresent()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    static ReplicaMap map(ClusterState state) {
        return new ClusterReading(state).map();
    }

    /** What the request needs and nobody saw, all at once. */
    static List<PlanProblem> unseen(ClusterState state, ReassignmentRequest request) {
        List<PlanProblem> problems = new ArrayList<>();
        // Before Kafka 4.0 fenced brokers are not listed; whoever holds a replica and is not listed counts as offline.
        if (state.brokers().value().isEmpty()) {
            problems.add(notSeen("the brokers", state.brokers().gaps()));
        }
        if (!state.topics().isComplete()) {
            problems.add(notSeen("all topics", state.topics().gaps()));
        }
        if (!state.reassignments().isComplete()) {
            problems.add(
                    notSeen("the ongoing reassignments", state.reassignments().gaps()));
        }
        state.replicaGap().ifPresent(gap -> problems.add(new PlanProblem.NotSeen(gap.subject(), gap.cause())));
        if (request.goal().requiresAllTopicsVisible()) {
            request.omittedTopics(state.topicVisibility())
                    .ifPresent(gap -> problems.add(new PlanProblem.NotSeen("all topics", gap.cause())));
        }
        if (copies(request) && lacksLogDirs(state)) {
            problems.add(notSeen(
                    "the log dirs (needed for cordons and free space)",
                    state.logDirs().gaps()));
        }
        if (request.goal() instanceof ReassignmentGoal.ChangeReplicationFactor change) {
            List<String> unread = state.topics().orElse(Map.of()).keySet().stream()
                    .filter(topic -> request.inScope(topic) && change.factorOf(topic) > 0)
                    .filter(topic -> state.minInSyncReplicas(topic).isEmpty())
                    .toList();
            if (!unread.isEmpty()) {
                problems.add(new PlanProblem.NotSeen(
                        "min.insync.replicas of " + Text.list(unread, 3),
                        Reasons.concat(
                                "a replication factor below it would block producers. ",
                                advice(state.topicConfigs().gaps()))));
            }
        }
        return problems;
    }

    /** Adds to a plan its elections, the receivers that keep less, and what was only partly visible. */
    static ReassignmentPlan withGaps(
            ReassignmentPlan plan,
            ClusterState state,
            Function<Set<TopicPartition>, Map<TopicPartition, Instant>> oldestRecords) {
        ReassignmentRequest request = plan.request();
        List<PlanWarning> warnings = new ArrayList<>();
        List<PlanProblem> problems = new ArrayList<>(StuckMoves.of(plan, state));
        request.omittedTopics(state.topicVisibility())
                .ifPresent(gap -> warnings.add(new PlanWarning(
                        PlanWarning.Kind.BALANCE,
                        "This plan is partial, and covers visible topics only: " + gap.cause())));
        if (plan.problems().stream().anyMatch(PlanProblem.UnknownPartition.class::isInstance)) {
            state.topicVisibility()
                    .gap()
                    .ifPresent(gap -> problems.add(new PlanProblem.NotSeen("all topics", gap.cause())));
        }
        if (copies(request) && !state.logDirs().isComplete()) {
            PlanProblem unread = notSeen(
                    "the log dirs of some brokers, which therefore receive no replicas",
                    state.logDirs().gaps());
            // Neither "nothing to do" nor "no disk is too full" can be said of such brokers.
            if (request.goal().relieves()
                    || (plan.isEmpty() && request.goal() instanceof ReassignmentGoal.RepairLogDirs)
                    || (plan.isEmpty() && request.movement() != MovementPolicy.FORCED_ONLY)) {
                problems.add(unread);
            } else {
                warnings.add(new PlanWarning(PlanWarning.Kind.SIZES, unread.describe()));
            }
        }
        int moving = state.reassignments().orElse(List.of()).size();
        if (moving > 0) {
            warnings.add(new PlanWarning(
                    PlanWarning.Kind.IN_FLIGHT,
                    "Reassignments in flight: " + moving + ". The plan assumes that they complete."));
        }
        if (!state.claims().equals(Observed.present(List.of()))) {
            Set<Integer> brokers = StoredPlan.brokers(plan);
            ClaimWarning.of(state, claim -> brokers.stream().anyMatch(claim::covers), "The run is refused")
                    .filter(any -> !brokers.isEmpty())
                    .ifPresent(text -> warnings.add(new PlanWarning(PlanWarning.Kind.CLAIMED, text)));
        }
        ReassignmentPlan elected = Elections.addTo(plan, state);
        Supplier<Stream<Handover>> handovers =
                () -> Handover.of(state, plan.moves(), elected.elections().keySet());
        ReceiverRetention.ignoringDefaults(
                        state, () -> handovers.get().map(Handover::receiver).collect(Collectors.toSet()))
                .forEach(found -> warnings.add(new PlanWarning(PlanWarning.Kind.RECEIVER_SETTINGS, found.describe())));
        for (var found : ReceiverRetention.of(state, handovers, request.dataLossAllowedOn(), oldestRecords)) {
            if (found.refuses()) {
                problems.add(new PlanProblem.UnusableBroker(found.broker(), found.reason()));
            } else {
                warnings.add(new PlanWarning(PlanWarning.Kind.RECEIVER_SETTINGS, found.describe()));
            }
        }
        if (problems.isEmpty()) {
            warnings.addAll(KafkaBugWarnings.of(plan, state));
            StrayReplicas.warning(plan.moves(), state).ifPresent(warnings::add);
            DiskRemedies.ofTiered(state, state.topics().orElse(Map.of()).keySet().stream())
                    .filter(any -> request.goal() instanceof ReassignmentGoal.RelieveDisks
                            || CopyAdvice.advisesRetention(plan))
                    .ifPresent(text -> warnings.add(new PlanWarning(PlanWarning.Kind.TIERED_STORAGE, text)));
            return elected.withWarnings(warnings);
        }
        problems.addAll(0, plan.problems());
        Placement none = Placement.failed(plan.before(), List.of(), List.copyOf(problems));
        return PlacementSummary.plan(plan.clusterId(), plan.before(), request, none);
    }

    static boolean copies(ReassignmentRequest request) {
        return !(request.goal() instanceof ReassignmentGoal.BalanceLeaders
                || request.goal() instanceof ReassignmentGoal.EvacuateLeadership);
    }

    private static boolean lacksLogDirs(ClusterState state) {
        return !state.logDirs().isComplete() && state.logDirs().orElse(Map.of()).isEmpty();
    }

    private static PlanProblem notSeen(String section, List<Gap> gaps) {
        return new PlanProblem.NotSeen(section, advice(gaps));
    }

    private static String advice(List<Gap> gaps) {
        String text = (gaps.isEmpty()
                        ? ""
                        : Text.list(gaps.stream().map(Gap::describe).toList(), 3) + ". ")
                + (gaps.stream().anyMatch(gap -> gap.kind() == Gap.Kind.UNSUPPORTED)
                        ? "The cluster does not support this, so the goal cannot be planned."
                        : "Observe the cluster again, with a principal that is allowed to read it.");
        return Reasons.from(text, gaps.stream().map(Gap::cause));
    }

    private ReplicaMap map() {
        List<Broker> brokers = state.brokers().value().orElseThrow(() -> refused("brokers", state.brokers()));
        ReplicaMapBuilder map =
                ReplicaMap.builder(brokers.stream().map(this::broker).toList());
        for (Topic topic : state.topics()
                .value()
                .orElseThrow(() -> refused("topics", state.topics()))
                .values()) {
            map.topic(
                    topic.name(),
                    topic.id(),
                    state.minInSyncReplicas(topic.name()).orElse(0));
            for (int partition = 0; partition < topic.partitionCount(); partition++) {
                add(map, topic, partition);
            }
        }
        return map.build();
    }

    private void add(ReplicaMapBuilder map, Topic topic, int partition) {
        TopicPartition name = topic.topicPartition(partition);
        OngoingReassignment moving = ongoing.get(name);
        int[] replicas;
        if (moving == null) {
            replicas = new int[topic.replicationFactor(partition)];
            for (int position = 0; position < replicas.length; position++) {
                replicas[position] = topic.replica(partition, position);
            }
        } else {
            replicas = moving.target().stream().mapToInt(Integer::intValue).toArray();
        }
        map.partition(state.sizeOf(name).orElse(ReplicaMap.UNKNOWN_SIZE), replicas);
        for (int position = 0; position < replicas.length; position++) {
            if (!topic.isInSync(partition, replicas[position])) {
                map.outOfSync(position);
            }
            List<LogDir> dirs = healthy(replicas[position]);
            // A failed log dir does not list its replicas: they are those that the others lack.
            if (withFailedDir.contains(replicas[position])
                    && (moving == null || !moving.adding().contains(replicas[position]))
                    && dirs.stream().allMatch(dir -> dir.size(name).isEmpty())) {
                map.failedLogDir(position);
            }
            for (int dir = 0; dirs.size() > 1 && dir < dirs.size(); dir++) {
                if (dirs.get(dir).size(name).isPresent()) {
                    map.logDir(position, dir);
                }
            }
        }
    }

    /** The log dirs that the planner knows a broker by. */
    private List<LogDir> healthy(int nodeId) {
        return healthyDirs.computeIfAbsent(
                nodeId, id -> state.logDirs().orElse(Map.of()).getOrDefault(id, List.of()).stream()
                        .filter(dir -> dir.problem().isEmpty())
                        .toList());
    }

    private PlacementBroker broker(Broker broker) {
        List<LogDir> healthy = healthy(broker.nodeId());
        boolean receives = lacksLogDirs(state) || healthy.stream().anyMatch(dir -> !dir.cordoned());
        PlacementBroker.Status status = broker.fenced()
                ? PlacementBroker.Status.OFFLINE
                : receives ? PlacementBroker.Status.AVAILABLE : PlacementBroker.Status.NOT_RECEIVING;
        List<LogDirRoom> rooms = healthy.stream()
                .map(dir -> new LogDirRoom(
                        dir.path(),
                        dir.space()
                                .map(space -> OptionalLong.of(space.usableBytes()))
                                .orElse(OptionalLong.empty()),
                        dir.cordoned(),
                        dir.space()
                                .map(space -> OptionalLong.of(space.totalBytes()))
                                .orElse(OptionalLong.empty())))
                .toList();
        return new PlacementBroker(broker.nodeId(), broker.rack(), status, 1, rooms);
    }

    private static IllegalArgumentException refused(String section, Observed<?> seen) {
        return new IllegalArgumentException("Cannot build a replica map: the " + section + " were not observed ("
                + seen.gaps().get(0).describe() + "). Observe the cluster again, including this section.");
    }
}
