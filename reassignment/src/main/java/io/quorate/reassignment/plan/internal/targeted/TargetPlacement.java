// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.targeted;

import io.quorate.internal.text.Reasons;
import io.quorate.internal.text.Text;
import io.quorate.reassignment.internal.disk.DiskSpace;
import io.quorate.reassignment.plan.LogDirMove;
import io.quorate.reassignment.plan.LogDirRoom;
import io.quorate.reassignment.plan.MovementBound;
import io.quorate.reassignment.plan.PlacementBroker;
import io.quorate.reassignment.plan.PlanProblem;
import io.quorate.reassignment.plan.PlanWarning;
import io.quorate.reassignment.plan.RackRule;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.ReplicaMapBuilder;
import io.quorate.reassignment.plan.TargetReplicas;
import io.quorate.reassignment.plan.internal.placement.IncomingBytes;
import io.quorate.reassignment.plan.internal.placement.Placement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** A placement that the caller named: taken as it is, or refused with all that is wrong with it. */
public final class TargetPlacement {
    private static final int NAMED = 5;

    private final ReplicaMap cluster;
    private final ReassignmentRequest request;
    private final List<PlanProblem> problems = new ArrayList<>();
    private final Map<TopicPartition, TargetReplicas> wanted = new HashMap<>();
    private final Map<String, ReplicaMap.Topic> topics = new HashMap<>();
    private final IncomingBytes disks;

    /** The sizes of the new replicas, by broker index and the log dir that the target names. */
    private final Map<Integer, Map<String, LongSummaryStatistics>> incoming = new HashMap<>();

    private boolean changes;
    private long moves;
    private long bytes;

    private TargetPlacement(ReplicaMap cluster, ReassignmentRequest request) {
        this.cluster = cluster;
        this.disks = new IncomingBytes(cluster, request.goal());
        this.request = request;
        cluster.topics().forEach(topic -> topics.put(topic.name(), topic));
    }

    public static Placement place(
            ReplicaMap cluster, ReassignmentRequest request, ReassignmentGoal.ExplicitTarget target) {
        TargetPlacement placement = new TargetPlacement(cluster, request);
        target.placements().forEach(placement::check);
        placement.disks();
        ReplicaMap after = placement.problems.isEmpty() ? placement.after() : cluster;
        placement.loads(after);
        List<PlanWarning> warnings = target.placements() instanceof BeforeProposal ? placement.passedOver() : List.of();
        return new Placement(
                after,
                new MovementBound(
                        placement.moves,
                        placement.moves,
                        placement.bytes,
                        placement.bytes,
                        MovementBound.Proof.FORCED,
                        List.of()),
                warnings,
                placement.problems,
                logDirMoves(target));
    }

    /** A rollback may mean the current assignment. If that changes nothing, the proposal was probably meant. */
    private List<PlanWarning> passedOver() {
        String text =
                "the target is the current assignment in the output of --generate, and its proposal was passed over."
                        + " Choose proposed() or, for a rollback, current() of GeneratedAssignments.read.";
        if (problems.isEmpty() && !changes) {
            problems.add(new PlanProblem.NotSeen("the proposed assignment", text));
            return List.of();
        }
        return List.of(new PlanWarning(PlanWarning.Kind.BALANCE, "Check the file: " + text));
    }

    /** The log dirs that the target names, of replicas that stay and of new ones. */
    private static List<LogDirMove> logDirMoves(ReassignmentGoal.ExplicitTarget target) {
        List<LogDirMove> found = new ArrayList<>();
        for (TargetReplicas one : target.placements()) {
            for (int i = 0; i < one.logDirs().size(); i++) {
                if (!one.logDirs().get(i).equals(TargetReplicas.ANY_LOG_DIR)) {
                    found.add(new LogDirMove(
                            one.topic(),
                            one.partition(),
                            one.replicas().get(i),
                            one.logDirs().get(i)));
                }
            }
        }
        return List.copyOf(found);
    }

    private void check(TargetReplicas target) {
        TopicPartition name = new TopicPartition(target.topic(), target.partition());
        ReplicaMap.Topic topic = topics.get(target.topic());
        if (topic == null || target.partition() >= topic.partitionCount()) {
            problems.add(new PlanProblem.UnknownPartition(
                    name.toString(),
                    Reasons.typed(
                            topic == null
                                    ? "the topic does not exist."
                                    : "the topic has only " + Text.count(topic.partitionCount(), "partition") + ".",
                            UnknownTopicOrPartitionException::new)));
            return;
        }
        if (wanted.put(name, target) != null) {
            problems.add(
                    new PlanProblem.UnknownPartition(name.toString(), "listed twice in the target. List it once."));
        }
        if (!request.inScope(topic.name()) || request.isPinned(topic.name(), target.partition())) {
            problems.add(new PlanProblem.UnknownPartition(
                    name.toString(),
                    "listed in the target, but pinned or out of scope. Remove it from the target, or let it move."));
        }
        List<Integer> before = cluster.replicas(topic.firstPartition() + target.partition());
        if (target.replicas().size() < Math.min(topic.minInSyncReplicas(), before.size())) {
            problems.add(
                    new PlanProblem.BelowMinIsr(name.topic(), target.replicas().size(), topic.minInSyncReplicas()));
        }
        changes |= !before.equals(target.replicas());
        for (int i = 0; i < target.replicas().size(); i++) {
            replica(target, i, before, topic.firstPartition() + target.partition());
        }
    }

    private void replica(TargetReplicas target, int position, List<Integer> before, int partition) {
        long size = cluster.size(partition);
        int node = target.replicas().get(position);
        int index = cluster.brokerIndex(node);
        String name = target.topic() + "-" + target.partition();
        boolean stays = before.contains(node);
        if (index < 0) {
            unusable(
                    node,
                    "cannot host a replica of " + name
                            + ", because it is not registered. Start it, or choose another broker.");
            return;
        }
        PlacementBroker broker = cluster.brokers().get(index);
        if (!stays && broker.status() != PlacementBroker.Status.AVAILABLE) {
            unusable(
                    node,
                    "cannot receive a replica of " + name + ", because "
                            + (broker.status() == PlacementBroker.Status.OFFLINE
                                    ? "it is offline and Kafka would wait for it indefinitely. Start it, or choose another broker."
                                    : "no log dir accepts replicas. Uncordon its log dirs, or choose another broker."));
        } else if (!stays && request.excluded().contains(node)) {
            unusable(
                    node,
                    "cannot receive a replica of " + name
                            + ", because the request excludes it. Remove it from the target or from the exclusions.");
        }
        String dir = target.logDirs().isEmpty()
                ? TargetReplicas.ANY_LOG_DIR
                : target.logDirs().get(position);
        if (!dir.equals(TargetReplicas.ANY_LOG_DIR)
                && !broker.logDirs().isEmpty()
                && broker.logDirs().stream().noneMatch(found -> found.path().equals(dir))) {
            unusable(
                    node,
                    "has no log dir " + dir + " for " + name + "; found "
                            + broker.logDirs().stream().map(LogDirRoom::path).toList() + ".");
        }
        if (!stays) {
            moves++;
            bytes += Math.max(0, size);
            disks.receive(index, Math.max(0, size));
            incoming.computeIfAbsent(index, any -> new HashMap<>())
                    .computeIfAbsent(dir, any -> new LongSummaryStatistics())
                    .accept(Math.max(0, size));
        } else if (!dir.equals(TargetReplicas.ANY_LOG_DIR) && broker.logDirs().size() > 1) {
            int now = cluster.logDirAt(cluster.firstSlot(partition) + before.indexOf(node));
            changes |= now >= 0 && !broker.logDirs().get(now).path().equals(dir);
        }
    }

    private void unusable(int broker, String reason) {
        problems.add(new PlanProblem.UnusableBroker(broker, reason));
    }

    private void disks() {
        for (int broker = 0; broker < cluster.brokers().size(); broker++) {
            if (disks.received(broker) > 0 && !disks.fits(broker, 0) && !fitsNamedLogDirs(broker)) {
                problems.add(new PlanProblem.NoRoom(
                        cluster.brokers().get(broker).id(),
                        "it would receive " + Text.bytes(disks.received(broker)) + ", but its fullest log dir has "
                                + Text.bytes(disks.usable(broker))
                                + " free (required: " + DiskSpace.REQUIRED + "). Move fewer replicas,"
                                + " or free disk space."));
            }
        }
    }

    /** Whether the target directs all data that a broker receives to log dirs that have room for it. */
    private boolean fitsNamedLogDirs(int broker) {
        long fitting = 0;
        for (LogDirRoom dir : cluster.brokers().get(broker).logDirs()) {
            LongSummaryStatistics sizes =
                    incoming.getOrDefault(broker, Map.of()).get(dir.path());
            if (sizes != null && !dir.cordoned() && sizes.getSum() <= disks.room(dir, sizes.getMax())) {
                fitting += sizes.getSum();
            }
        }
        return fitting == disks.received(broker);
    }

    private ReplicaMap after() {
        ReplicaMapBuilder after = ReplicaMap.builder(cluster.brokers());
        for (ReplicaMap.Topic topic : cluster.topics()) {
            after.topic(topic.name(), topic.id(), topic.minInSyncReplicas());
            for (int number = 0; number < topic.partitionCount(); number++) {
                int partition = topic.firstPartition() + number;
                TargetReplicas target = wanted.get(new TopicPartition(topic.name(), number));
                List<Integer> replicas = target == null ? cluster.replicas(partition) : target.replicas();
                after.partition(
                        cluster.size(partition),
                        replicas.stream().mapToInt(Integer::intValue).toArray());
            }
        }
        return after.build();
    }

    /** Checks racks and the limits of the request in the cluster as it would be. */
    private void loads(ReplicaMap after) {
        request.limits().replicasPerBroker().ifPresent(cap -> after.loads().stream()
                .filter(load -> load.replicas() > cap)
                .forEach(load -> problems.add(new PlanProblem.NoRoom(
                        load.broker(),
                        "it would host " + Text.count(load.replicas(), "replica") + ", but the request allows " + cap
                                + "."))));
        if (request.racks() != RackRule.STRICT) {
            return;
        }
        List<String> shared = new ArrayList<>();
        for (TargetReplicas target : wanted.values()) {
            List<Integer> replicas = target.replicas();
            long racks = replicas.stream()
                    .map(cluster::brokerIndex)
                    .filter(index -> index >= 0)
                    .map(index -> String.valueOf(cluster.brokers().get(index).rack()))
                    .distinct()
                    .count();
            if (racks < replicas.size()) {
                shared.add(target.topic() + "-" + target.partition());
            }
        }
        if (!shared.isEmpty()) {
            shared.sort(null);
            problems.add(new PlanProblem.RacksNotSpread(
                    shared.subList(0, Math.min(NAMED, shared.size())),
                    shared.size(),
                    "the target puts two replicas into one rack."));
        }
    }
}
