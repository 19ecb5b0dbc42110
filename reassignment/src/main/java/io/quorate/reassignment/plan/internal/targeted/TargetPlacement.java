// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.targeted;

import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import io.quorate.reassignment.internal.disk.DiskSpace;
import io.quorate.reassignment.plan.LogDirMove;
import io.quorate.reassignment.plan.LogDirRoom;
import io.quorate.reassignment.plan.MovementBound;
import io.quorate.reassignment.plan.PlacementBroker;
import io.quorate.reassignment.plan.PlanProblem;
import io.quorate.reassignment.plan.PlanWarning;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.TargetReplicas;
import io.quorate.reassignment.plan.internal.access.ReplicaMapBuilder;
import io.quorate.reassignment.plan.internal.placement.IncomingBytes;
import io.quorate.reassignment.plan.internal.placement.Placement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * Plans the goal {@code ExplicitTarget}, in which the caller lists the replicas of partitions. Nothing is searched for or corrected: the
 * target is accepted as it is, or refused with a list of problems. Every move is forced, so the lower bound equals the moves.
 *
 * <p>{@link #place} checks each listed partition and its replicas, then the disk space of the receivers, and then the limit on replicas per
 * broker. {@link TargetLogDirs} checks the log dirs that the target names, and {@link TargetSpread} the racks and the limit per topic and
 * broker. None of them uses {@code PlacementTask} or {@code ReplicaSlots}, so a placement rule that is added there does not apply to an
 * explicit target.
 */
public final class TargetPlacement {
    private final ReplicaMap cluster;
    private final ReassignmentRequest request;
    private final List<PlanProblem> problems = new ArrayList<>();
    private final Map<TopicPartition, TargetReplicas> targetByPartition = new HashMap<>();
    private final Map<String, ReplicaMap.Topic> topicsByName = new HashMap<>();
    private final IncomingBytes disks;
    private final TargetLogDirs logDirs;
    private final TargetSpread spread;

    /**
     * The sizes of the new replicas in bytes, by broker index and then by the log dir that the target names, which may be
     * {@link TargetReplicas#ANY_LOG_DIR}.
     */
    private final Map<Integer, Map<String, LongSummaryStatistics>> incomingSizes = new HashMap<>();

    /** Whether the target changes any list of replicas, even if only its order, or moves a replica to another log dir. */
    private boolean changesAnything;

    private long newReplicaCount;
    private long newReplicaBytes;

    private TargetPlacement(ReplicaMap cluster, ReassignmentRequest request) {
        this.cluster = cluster;
        this.disks = new IncomingBytes(cluster, request.goal());
        this.request = request;
        this.logDirs = new TargetLogDirs(cluster);
        this.spread = new TargetSpread(cluster, request);
        cluster.topics().forEach(topic -> topicsByName.put(topic.name(), topic));
    }

    public static Placement place(
            ReplicaMap cluster, ReassignmentRequest request, ReassignmentGoal.ExplicitTarget target) {
        TargetPlacement placement = new TargetPlacement(cluster, request);
        target.placements().forEach(placement::checkAndRecordPartition);
        placement.addDiskSpaceProblems();
        List<PlanWarning> warnings = new ArrayList<>();
        placement.logDirs.check(placement.problems, warnings);
        ReplicaMap after = placement.problems.isEmpty() ? placement.buildClusterAfter() : cluster;
        if (placement.changesAnything) {
            placement.addBrokerCapProblems(after);
        }
        placement.spread.checkRacks(placement.problems, warnings);
        placement.spread.checkTopicLimit(after, warnings);
        if (target.placements().stream()
                .anyMatch(one -> one.origin() == TargetReplicas.Origin.CURRENT_BEFORE_PROPOSAL)) {
            warnings.addAll(placement.reportIgnoredProposal());
        }
        if (!placement.problems.isEmpty()) {
            return Placement.failed(cluster, warnings, placement.problems);
        }
        boolean isMet = !placement.changesAnything && placement.logDirs.areAllInPlace();
        return new Placement(
                after,
                new MovementBound(
                        placement.newReplicaCount,
                        placement.newReplicaCount,
                        placement.newReplicaBytes,
                        placement.newReplicaBytes,
                        MovementBound.Proof.FORCED,
                        List.of()),
                warnings,
                placement.problems,
                isMet ? List.of() : logDirMoves(target));
    }

    /**
     * Handles a target that is the current assignment in the output of {@code --generate}. That is right for a rollback, so it normally
     * gets only the returned warning. If the target is valid and changes nothing, the caller probably meant the proposal, and this method
     * adds a problem instead.
     */
    private List<PlanWarning> reportIgnoredProposal() {
        String text =
                "the target is the current assignment in the output of --generate, and its proposal was passed over."
                        + " Choose proposed() or, for a rollback, current() of GeneratedAssignments.read.";
        if (problems.isEmpty() && !changesAnything) {
            problems.add(new PlanProblem.NotSeen("the proposed assignment", text, Problem.Kind.INVALID));
            return List.of();
        }
        return List.of(new PlanWarning(PlanWarning.Kind.BALANCE, "Check the file: " + text));
    }

    /**
     * Returns a move for each log dir that the target names, even if the replica is there already. A run skips such a move. Listing it
     * keeps the plan's id the same while copies between log dirs finish, so that planning the target again resumes its run.
     */
    private static List<LogDirMove> logDirMoves(ReassignmentGoal.ExplicitTarget target) {
        List<LogDirMove> moves = new ArrayList<>();
        for (TargetReplicas placement : target.placements()) {
            for (int i = 0; i < placement.logDirs().size(); i++) {
                if (!placement.logDirs().get(i).equals(TargetReplicas.ANY_LOG_DIR)) {
                    moves.add(new LogDirMove(
                            placement.topic(),
                            placement.partition(),
                            placement.replicas().get(i),
                            placement.logDirs().get(i)));
                }
            }
        }
        return List.copyOf(moves);
    }

    /**
     * Records the target of one partition. Adds a problem if the partition does not exist, is listed twice, may not move, or would shrink
     * to fewer replicas than {@code min.insync.replicas}. Then checks each replica.
     */
    private void checkAndRecordPartition(TargetReplicas target) {
        TopicPartition name = new TopicPartition(target.topic(), target.partition());
        ReplicaMap.Topic topic = topicsByName.get(target.topic());
        if (topic == null || target.partition() >= topic.partitionCount()) {
            problems.add(new PlanProblem.UnknownPartition(
                    new Subject.Partition(name),
                    topic == null
                            ? "the topic does not exist."
                            : "the topic has only " + Text.count(topic.partitionCount(), "partition") + ".",
                    Problem.Kind.NOT_FOUND));
            return;
        }
        if (targetByPartition.put(name, target) != null) {
            problems.add(new PlanProblem.UnknownPartition(
                    new Subject.Partition(name), "listed twice in the target. List it once.", Problem.Kind.INVALID));
        }
        if (!request.inScope(topic.name()) || request.isPinned(topic.name(), target.partition())) {
            problems.add(new PlanProblem.UnknownPartition(
                    new Subject.Partition(name),
                    "listed in the target, but pinned or out of scope. Remove it from the target, or let it move.",
                    Problem.Kind.INVALID));
        }
        List<Integer> currentReplicas = cluster.replicas(topic.firstPartition() + target.partition());
        if (target.replicas().size() < Math.min(topic.minInSyncReplicas(), currentReplicas.size())) {
            problems.add(
                    new PlanProblem.BelowMinIsr(name.topic(), target.replicas().size(), topic.minInSyncReplicas()));
        }
        changesAnything |= !currentReplicas.equals(target.replicas());
        logDirs.add(topic.firstPartition() + target.partition(), target);
        spread.add(topic.firstPartition() + target.partition(), target.replicas());
        for (int i = 0; i < target.replicas().size(); i++) {
            checkAndRecordReplica(target, i, currentReplicas, topic.firstPartition() + target.partition());
        }
    }

    /**
     * Checks the broker and the log dir of one replica, and counts the replica as a copy if it is new. The broker must be registered, and
     * must have the named log dir if its log dirs are known. Only a broker that receives a new replica must also be available and not
     * excluded.
     */
    private void checkAndRecordReplica(
            TargetReplicas target, int position, List<Integer> currentReplicas, int partition) {
        long size = cluster.size(partition);
        int nodeId = target.replicas().get(position);
        int brokerIndex = cluster.brokerIndex(nodeId);
        String name = target.topic() + "-" + target.partition();
        boolean alreadyHosts = currentReplicas.contains(nodeId);
        if (brokerIndex < 0) {
            addUnusableBroker(
                    nodeId,
                    "cannot host a replica of " + name
                            + ", because it is not registered. Start it, or choose another broker.");
            return;
        }
        PlacementBroker broker = cluster.brokers().get(brokerIndex);
        if (!alreadyHosts && broker.status() != PlacementBroker.Status.AVAILABLE) {
            addUnusableBroker(
                    nodeId,
                    "cannot receive a replica of " + name + ", because "
                            + (broker.status() == PlacementBroker.Status.OFFLINE
                                    ? "it is offline and Kafka would wait for it indefinitely. Start it, or choose another broker."
                                    : "no log dir accepts replicas. Uncordon its log dirs, or choose another broker."));
        } else if (!alreadyHosts && request.excluded().contains(nodeId)) {
            addUnusableBroker(
                    nodeId,
                    "cannot receive a replica of " + name
                            + ", because the request excludes it. Remove it from the target or from the exclusions.");
        }
        String dir = target.logDirs().isEmpty()
                ? TargetReplicas.ANY_LOG_DIR
                : target.logDirs().get(position);
        if (!dir.equals(TargetReplicas.ANY_LOG_DIR)
                && !broker.logDirs().isEmpty()
                && broker.logDirs().stream().noneMatch(logDir -> logDir.path().equals(dir))) {
            addUnusableBroker(
                    nodeId,
                    "has no log dir " + dir + " for " + name + "; found "
                            + broker.logDirs().stream().map(LogDirRoom::path).toList() + ".");
        }
        if (!alreadyHosts) {
            newReplicaCount++;
            newReplicaBytes += Math.max(0, size);
            disks.addIncoming(brokerIndex, Math.max(0, size));
            incomingSizes
                    .computeIfAbsent(brokerIndex, _ -> new HashMap<>())
                    .computeIfAbsent(dir, _ -> new LongSummaryStatistics())
                    .accept(Math.max(0, size));
        } else if (!dir.equals(TargetReplicas.ANY_LOG_DIR) && broker.logDirs().size() > 1) {
            // The replica stays on its broker, but may change its log dir.
            int currentDir = cluster.logDirAt(cluster.firstSlot(partition) + currentReplicas.indexOf(nodeId));
            changesAnything |=
                    currentDir >= 0 && !broker.logDirs().get(currentDir).path().equals(dir);
        }
    }

    private void addUnusableBroker(int nodeId, String reason) {
        problems.add(new PlanProblem.UnusableBroker(nodeId, reason));
    }

    /** Adds a problem for each broker whose new replicas fit neither if it chooses the log dirs, nor in those that the target names. */
    private void addDiskSpaceProblems() {
        for (int broker = 0; broker < cluster.brokers().size(); broker++) {
            if (disks.receivedBytes(broker) > 0 && !disks.fits(broker, 0) && !fitsNamedLogDirs(broker)) {
                problems.add(new PlanProblem.NoRoom(
                        cluster.brokers().get(broker).id(),
                        "it would receive " + Text.bytes(disks.receivedBytes(broker)) + ", but its fullest log dir has "
                                + Text.bytes(disks.minLogDirFreeBytes(broker))
                                + " free (required: " + DiskSpace.REQUIRED + "). Move fewer replicas,"
                                + " or free disk space."));
            }
        }
    }

    /** Whether the target directs all data that a broker receives to log dirs that have room for it. */
    private boolean fitsNamedLogDirs(int broker) {
        long fittingBytes = 0;
        for (LogDirRoom dir : cluster.brokers().get(broker).logDirs()) {
            LongSummaryStatistics sizes =
                    incomingSizes.getOrDefault(broker, Map.of()).get(dir.path());
            if (sizes != null && !dir.cordoned() && sizes.getSum() <= disks.roomInLogDir(dir, sizes.getMax())) {
                fittingBytes += sizes.getSum();
            }
        }
        return fittingBytes == disks.receivedBytes(broker);
    }

    private ReplicaMap buildClusterAfter() {
        ReplicaMapBuilder after = new ReplicaMapBuilder(cluster.brokers());
        for (ReplicaMap.Topic topic : cluster.topics()) {
            after.topic(topic.name(), topic.id(), topic.minInSyncReplicas());
            for (int number = 0; number < topic.partitionCount(); number++) {
                int partition = topic.firstPartition() + number;
                TargetReplicas target = targetByPartition.get(new TopicPartition(topic.name(), number));
                List<Integer> replicas = target == null ? cluster.replicas(partition) : target.replicas();
                after.partition(
                        cluster.size(partition),
                        replicas.stream().mapToInt(Integer::intValue).toArray());
            }
        }
        return after.build();
    }

    /** Adds a problem for each broker that holds more replicas in {@code after} than the request allows. */
    private void addBrokerCapProblems(ReplicaMap after) {
        request.limits()
                .replicasPerBroker()
                .ifPresent(cap -> after.loads().stream()
                        .filter(load -> load.replicas() > cap)
                        .forEach(load -> problems.add(new PlanProblem.NoRoom(
                                load.broker(),
                                "it would host " + Text.count(load.replicas(), "replica") + ", but the request allows "
                                        + cap + "."))));
    }
}
