// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import io.quorate.cluster.OldestRecord;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.cluster.Topic;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.planning.ClaimWarning;
import io.quorate.internal.remedy.DiskRemedies;
import io.quorate.internal.text.Text;
import io.quorate.internal.topic.ReplicaIntake;
import io.quorate.problem.HasProblems;
import io.quorate.problem.Problem;
import io.quorate.reassignment.plan.internal.access.ReplicaMapBuilder;
import io.quorate.reassignment.plan.internal.bugs.KafkaBugWarnings;
import io.quorate.reassignment.plan.internal.bugs.StrayReplicas;
import io.quorate.reassignment.plan.internal.placement.GoalRules;
import io.quorate.reassignment.plan.internal.placement.Placement;
import io.quorate.reassignment.plan.internal.placement.PlacementTask;
import io.quorate.reassignment.plan.internal.retention.Handover;
import io.quorate.reassignment.plan.internal.retention.ReceiverRetention;
import io.quorate.reassignment.plan.internal.targeted.MetadataLogWarning;
import java.util.ArrayList;
import java.util.Comparator;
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
 * Connects the planner, which works on a {@link ReplicaMap}, to an observed {@link ClusterState}. {@link ReassignmentPlanner} and
 * {@link StoredPlan} use it in three steps: {@link #findMissingObservations} lists the necessary data that is missing,
 * {@link #toReplicaMap(ClusterState)} builds the planner's input for {@code ReplicaMap.of}, and {@link #withClusterFindings} adds to the
 * finished plan what only the state shows.
 *
 * <p>The replica map interprets the state as follows:
 *
 * <ul>
 *   <li>A fenced broker is offline. A broker whose log dirs are all cordoned or failed keeps its replicas and receives none. So does a
 *       broker that was asked for its log dirs and did not answer, because it may be about to fail. But if the log dirs of no broker were
 *       read, every unfenced broker is available; {@code findMissingObservations} then refuses the goals that copy data.
 *   <li>A partition that is being reassigned has its target replicas. Those that are still being copied are out of sync, and those that are
 *       being removed are left out. The bytes that those copies still have to write do not count as free space.
 * </ul>
 */
final class ClusterReading {
    private final ClusterState state;
    private final Map<TopicPartition, OngoingReassignment> ongoing;
    private final Map<Integer, List<LogDir>> healthyDirsByNode = new HashMap<>();
    private final Set<Integer> nodesWithFailedDir;

    /** The partitions for whose copies in flight the caller reserves the space. */
    private final Set<TopicPartition> reservedByCaller;

    private ClusterReading(ClusterState state, Set<TopicPartition> reservedByCaller) {
        this.reservedByCaller = reservedByCaller;
        this.state = state;
        this.ongoing = state.reassignments().orElse(List.of()).stream()
                .collect(Collectors.toMap(OngoingReassignment::partition, found -> found));
        this.nodesWithFailedDir = state.logDirs().orElse(Map.of()).entrySet().stream()
                .filter(dirs ->
                        dirs.getValue().stream().anyMatch(dir -> dir.problem().isPresent()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    static ReplicaMap toReplicaMap(ClusterState state) {
        return toReplicaMap(state, Set.of());
    }

    /** The copies in flight of the {@code reservedByCaller} partitions take only the space that they have filled so far. */
    static ReplicaMap toReplicaMap(ClusterState state, Set<TopicPartition> reservedByCaller) {
        return new ClusterReading(state, reservedByCaller).buildReplicaMap();
    }

    /** Returns a problem for each part of the cluster that the request needs but that was not observed. */
    static List<PlanProblem> findMissingObservations(ClusterState state, ReassignmentRequest request) {
        List<PlanProblem> problems = new ArrayList<>();
        // An incomplete list of brokers is enough. Before Kafka 4.0 fenced brokers are not listed, and an unlisted
        // broker with replicas counts as offline.
        if (state.brokers().value().isEmpty()) {
            problems.add(notObservedProblem("the brokers", state.brokers().gaps()));
        }
        if (!state.topics().isComplete()) {
            problems.add(notObservedProblem("all topics", state.topics().gaps()));
        }
        if (!state.reassignments().isComplete()) {
            problems.add(notObservedProblem(
                    "the ongoing reassignments", state.reassignments().gaps()));
        }
        state.replicaGap().ifPresent(gap -> problems.add(notSeen(gap.subject().text(), gap.cause(), List.of(gap))));
        if (GoalRules.requiresAllTopicsVisible(request.goal())) {
            GoalRules.omittedTopics(request, state.topicVisibility())
                    .ifPresent(gap -> problems.add(notSeen("all topics", gap.cause(), List.of(gap))));
        }
        if (PlacementTask.mayCopyReplicas(request) && hasNoLogDirData(state)) {
            problems.add(notObservedProblem(
                    "the log dirs (needed for cordons and free space)",
                    state.logDirs().gaps()));
        }
        if (request.goal() instanceof ReassignmentGoal.ChangeReplicationFactor change) {
            List<String> unread = state.topics().orElse(Map.of()).keySet().stream()
                    .filter(topic -> request.inScope(topic) && change.factorOf(topic) > 0)
                    .filter(topic -> state.minInSyncReplicas(topic).isEmpty())
                    .toList();
            if (!unread.isEmpty()) {
                problems.add(notSeen(
                        "min.insync.replicas of " + Text.list(unread, 3),
                        "a replication factor below it would block producers. "
                                + describeGapsWithRemedy(state.topicConfigs().gaps()),
                        state.topicConfigs().gaps()));
            }
        }
        return problems;
    }

    /**
     * Adds to a plan what a replica map cannot show: its elections, and warnings about hidden topics, unread log dirs, reassignments in
     * flight, claims, receivers' settings, Kafka's bugs, the metadata log and tiered storage.
     *
     * <p>Some findings are problems: moves that would get stuck, a receiver that would delete records, unread log dirs on which the result
     * depends, and hidden topics if the plan names an unknown partition. Then the result is a plan without moves that lists the problems,
     * and has no warnings.
     */
    static ReassignmentPlan withClusterFindings(
            ReassignmentPlan plan,
            ClusterState state,
            Function<Set<TopicPartition>, Map<TopicPartition, OldestRecord>> oldestRecords) {
        ReassignmentRequest request = plan.request();
        List<PlanWarning> warnings = new ArrayList<>();
        List<PlanProblem> problems = new ArrayList<>(StuckMoves.findProblems(plan, state));
        addHiddenTopicFindings(plan, state, warnings, problems);
        addUnreadLogDirFindings(plan, state, warnings, problems);
        warnings.addAll(InFlightNotes.collectWarnings(plan, state));
        addClaimWarning(plan, state, warnings);
        ReassignmentPlan planWithElections = ElectionForecast.addTo(plan, state);
        Supplier<Stream<Handover>> handovers = () -> Handover.forMovesAndElections(
                state, plan.moves(), planWithElections.elections().keySet());
        ReceiverRetention.findReceiversIgnoringDefaults(
                        state, () -> handovers.get().map(Handover::receiver).collect(Collectors.toSet()))
                .forEach(found -> warnings.add(new PlanWarning(PlanWarning.Kind.RECEIVER_SETTINGS, found.describe())));
        for (var found :
                ReceiverRetention.findDifferences(state, handovers, request.dataLossAllowedOn(), oldestRecords)) {
            if (found.refuses()) {
                problems.add(found.toProblem());
            } else {
                warnings.add(new PlanWarning(PlanWarning.Kind.RECEIVER_SETTINGS, found.describe()));
            }
        }
        problems.addAll(KafkaBugWarnings.refusalsForPlan(plan, state, request.unsafeLogDirMovesAllowedOn()));
        if (problems.isEmpty()) {
            addWarningsOfExecutablePlan(plan, state, warnings);
            return InFlightNotes.correctWhyEmpty(planWithElections, state).withWarningsFirst(warnings);
        }
        problems.addAll(0, plan.problems());
        Placement failedPlacement = Placement.failed(plan.before(), List.of(), List.copyOf(problems));
        return PlanAssembly.toPlan(plan.clusterId(), plan.before(), request, failedPlacement);
    }

    private static void addHiddenTopicFindings(
            ReassignmentPlan plan, ClusterState state, List<PlanWarning> warnings, List<PlanProblem> problems) {
        ReassignmentRequest request = plan.request();
        GoalRules.omittedTopics(request, state.topicVisibility())
                .ifPresent(gap -> warnings.add(PlanWarning.unverified(
                        PlanWarning.Kind.BALANCE,
                        gap.withMessage("This plan is partial, and covers visible topics only: " + gap.cause()))));
        // A topic that the planner did not find may only be hidden from the principal.
        if (plan.problems().stream().anyMatch(PlanProblem.UnknownPartition.class::isInstance)) {
            state.topicVisibility()
                    .gap()
                    .ifPresent(gap -> problems.add(notSeen("all topics", gap.cause(), List.of(gap))));
        }
    }

    private static void addUnreadLogDirFindings(
            ReassignmentPlan plan, ClusterState state, List<PlanWarning> warnings, List<PlanProblem> problems) {
        ReassignmentRequest request = plan.request();
        if (PlacementTask.mayCopyReplicas(request) && !state.logDirs().isComplete()) {
            PlanProblem unread = notObservedProblem(
                    "the log dirs of some brokers, which therefore receive no replicas",
                    state.logDirs().gaps());
            // A relief is always refused, because it cannot judge the unread disks. An empty plan is refused if it may
            // be empty only because of them: for a repair, which may have missed a failed log dir, or for a policy that
            // makes optional moves, which may have lacked a receiver.
            if (GoalRules.relieves(request.goal())
                    || (plan.isEmpty() && request.goal() instanceof ReassignmentGoal.RepairLogDirs)
                    || (plan.isEmpty() && request.movement() != MovementPolicy.FORCED_ONLY)) {
                problems.add(unread);
            } else {
                warnings.add(PlanWarning.unverified(PlanWarning.Kind.SIZES, unread));
            }
        }
    }

    /** Warns of a claim on one of the plan's brokers, or of unreadable claims. Either would stop the run. */
    private static void addClaimWarning(ReassignmentPlan plan, ClusterState state, List<PlanWarning> warnings) {
        if (!state.claims().equals(Observed.present(List.of()))) {
            Set<Integer> brokers = StoredPlan.brokers(plan);
            ClaimWarning.describeClaimObstacle(
                            state, claim -> brokers.stream().anyMatch(claim::covers), "The run is refused")
                    .filter(_ -> !brokers.isEmpty())
                    .ifPresent(text -> warnings.add(new PlanWarning(
                            PlanWarning.Kind.CLAIMED,
                            text,
                            state.claims().gaps().stream().findFirst().map(gap -> gap.withMessage(text)))));
        }
    }

    /** Warns of Kafka's bugs, stray replicas, the metadata log and tiered storage. */
    private static void addWarningsOfExecutablePlan(
            ReassignmentPlan plan, ClusterState state, List<PlanWarning> warnings) {
        ReassignmentRequest request = plan.request();
        warnings.addAll(KafkaBugWarnings.warningsForPlan(plan, state));
        StrayReplicas.warningForMoves(plan.moves(), state).ifPresent(warnings::add);
        if (request.goal() instanceof ReassignmentGoal.EmptyLogDir goal) {
            MetadataLogWarning.describe(goal, BrokerSettings.byBroker(state))
                    .ifPresent(text -> warnings.add(new PlanWarning(PlanWarning.Kind.METADATA_LOG, text)));
        }
        // Where the user may shorten retention to save space, point out that tiered topics need the local keys.
        DiskRemedies.adviceForTieredTopics(state, state.topics().orElse(Map.of()).keySet().stream())
                .filter(_ -> request.goal() instanceof ReassignmentGoal.RelieveDisks
                        || CopyAdvice.advisesShorterRetention(plan))
                .ifPresent(text -> warnings.add(new PlanWarning(PlanWarning.Kind.TIERED_STORAGE, text)));
    }

    /** Whether the log dirs of no broker at all were read. */
    private static boolean hasNoLogDirData(ClusterState state) {
        return !state.logDirs().isComplete() && state.logDirs().orElse(Map.of()).isEmpty();
    }

    private static PlanProblem notObservedProblem(String section, List<Gap> gaps) {
        return notSeen(section, describeGapsWithRemedy(gaps), gaps);
    }

    private static PlanProblem notSeen(String section, String reason, List<Gap> gaps) {
        HasProblems causes = () -> gaps;
        return causes.decisiveProblem()
                .map(cause -> new PlanProblem.NotSeen(section, reason, cause.kind(), cause.errorType()))
                .orElseGet(() -> new PlanProblem.NotSeen(section, reason, Problem.Kind.FAILED));
    }

    private static String describeGapsWithRemedy(List<Gap> gaps) {
        return (gaps.isEmpty() ? "" : Text.list(gaps.stream().map(Gap::describe).toList(), 3) + ". ")
                + (gaps.stream().anyMatch(gap -> gap.category() == Gap.Category.UNSUPPORTED)
                        ? "The cluster does not support this, so the goal cannot be planned."
                        : "Observe the cluster again, with a principal that is allowed to read it.");
    }

    private ReplicaMap buildReplicaMap() {
        List<Broker> brokers =
                state.brokers().value().orElseThrow(() -> notObservedException("brokers", state.brokers()));
        ReplicaMapBuilder map = new ReplicaMapBuilder(
                brokers.stream().map(this::toPlacementBroker).toList());
        for (Topic topic : state.topics()
                .value()
                .orElseThrow(() -> notObservedException("topics", state.topics()))
                .values()) {
            map.topic(
                    topic.name(),
                    topic.id(),
                    state.minInSyncReplicas(topic.name()).orElse(0));
            for (int partition = 0; partition < topic.partitionCount(); partition++) {
                addPartition(map, topic, partition);
            }
        }
        return map.build();
    }

    private void addPartition(ReplicaMapBuilder map, Topic topic, int partition) {
        TopicPartition name = topic.topicPartition(partition);
        OngoingReassignment inFlight = ongoing.get(name);
        int[] replicas;
        if (inFlight == null) {
            replicas = new int[topic.replicationFactor(partition)];
            for (int position = 0; position < replicas.length; position++) {
                replicas[position] = topic.replica(partition, position);
            }
        } else {
            replicas = inFlight.target().stream().mapToInt(Integer::intValue).toArray();
        }
        map.partition(state.sizeOf(name).orElse(ReplicaMap.UNKNOWN_SIZE), replicas);
        if (inFlight != null
                && inFlight.removing().contains(topic.leader(partition))
                && state.onlineBrokers().contains(topic.leader(partition))) {
            map.ledByLeavingReplica();
        }
        for (int position = 0; position < replicas.length; position++) {
            if (!topic.isInSync(partition, replicas[position])) {
                map.outOfSync(position);
            }
            List<LogDir> dirs = healthyLogDirs(replicas[position]);
            // A failed log dir does not list its replicas. They are those that no healthy log dir of the broker lists,
            // except a replica that a reassignment is adding, which may not have been created yet.
            if (nodesWithFailedDir.contains(replicas[position])
                    && (inFlight == null || !inFlight.adding().contains(replicas[position]))
                    && dirs.stream().allMatch(dir -> dir.size(name).isEmpty())) {
                map.failedLogDir(position);
            }
            // The map records the log dir of a replica only if its broker has several healthy ones.
            for (int dir = 0; dirs.size() > 1 && dir < dirs.size(); dir++) {
                if (dirs.get(dir).size(name).isPresent()) {
                    map.logDir(position, dir);
                }
            }
        }
    }

    /** The broker's log dirs that have not failed. A log dir's index in the replica map is its position in this list. */
    private List<LogDir> healthyLogDirs(int nodeId) {
        return healthyDirsByNode.computeIfAbsent(
                nodeId,
                id -> state.logDirs().orElse(Map.of()).getOrDefault(id, List.of()).stream()
                        .filter(dir -> dir.problem().isEmpty())
                        .toList());
    }

    private PlacementBroker toPlacementBroker(Broker broker) {
        List<LogDir> healthy = healthyLogDirs(broker.nodeId());
        boolean mayReceive = ReplicaIntake.of(state, broker.nodeId()).mayBeChosen();
        PlacementBroker.Status status = broker.fenced()
                ? PlacementBroker.Status.OFFLINE
                : mayReceive ? PlacementBroker.Status.AVAILABLE : PlacementBroker.Status.NOT_RECEIVING;
        Map<String, Long> toCome = bytesToComeByLogDir(broker.nodeId());
        List<LogDirRoom> rooms = healthy.stream()
                .map(dir -> new LogDirRoom(
                        dir.path(),
                        dir.space()
                                .map(space -> OptionalLong.of(
                                        Math.max(0, space.usableBytes() - toCome.getOrDefault(dir.path(), 0L))))
                                .orElse(OptionalLong.empty()),
                        dir.cordoned(),
                        dir.space()
                                .map(space -> OptionalLong.of(space.totalBytes()))
                                .orElse(OptionalLong.empty())))
                .toList();
        return new PlacementBroker(broker.nodeId(), broker.rack(), status, 1, rooms);
    }

    /**
     * Returns, by path, the bytes that the copies in flight have yet to write to a broker's log dirs. A replica that the broker has not
     * created yet counts for the log dir that it would choose, which is the uncordoned one with the fewest replicas.
     */
    private Map<String, Long> bytesToComeByLogDir(int nodeId) {
        List<LogDir> dirs = healthyLogDirs(nodeId);
        Map<String, Long> toCome = new HashMap<>();
        for (OngoingReassignment inFlight : ongoing.values()) {
            if (inFlight.adding().contains(nodeId) && !reservedByCaller.contains(inFlight.partition())) {
                TopicPartition name = inFlight.partition();
                long size = state.sizeOf(name).orElse(0);
                dirs.stream()
                        .filter(dir -> dir.size(name).isPresent())
                        .findFirst()
                        .or(() -> dirs.stream()
                                .filter(dir -> !dir.cordoned())
                                .min(Comparator.comparingInt(dir -> dir.sizes().size())))
                        .ifPresent(dir -> toCome.merge(
                                dir.path(), Math.max(0, size - dir.size(name).orElse(0)), Long::sum));
            }
        }
        return toCome;
    }

    private static IllegalArgumentException notObservedException(String section, Observed<?> observed) {
        return new IllegalArgumentException("Cannot build a replica map: the " + section + " were not observed ("
                + observed.gaps().getFirst().describe() + "). Observe the cluster again, including this section.");
    }
}
