// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.ending;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.LogDir;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.text.Text;
import io.quorate.internal.topic.Partitions;
import io.quorate.observe.Section;
import io.quorate.reassignment.internal.run.LogDirPlacement;
import io.quorate.reassignment.internal.run.RunContext;
import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.internal.run.Stoppable;
import io.quorate.reassignment.plan.LogDirMove;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.targeted.MetadataLogWarning;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Reads back that a log dir is empty, and moves the replicas that were created in it during the run. It sets no cordon: Kafka refuses to
 * cancel a copy out of a cordoned log dir, and one that stayed would keep a replaced disk empty. {@code ReassignmentRun} calls it for the
 * goal {@code EmptyLogDir}.
 */
public record LogDirDrain(
        RunContext context,
        ReassignmentGoal.EmptyLogDir goal,
        LogDirPlacement placement,
        Supplier<Set<Integer>> online) {
    /** About 15 s without moves: a broker needs a moment to delete a replica. */
    private static final int MAX_ROUNDS = 40;

    private static final String ACTIVITY = "checking that the log dir is empty";

    /** {@code isEmpty} says that the log dir counts as empty, and {@code isLast} that no further round is needed or can help. */
    private record Round(boolean isEmpty, boolean isLast, List<String> facts) {}

    /** {@code incoming} has the partitions that the broker is copying into the log dir from its other log dirs. */
    private record Reading(ClusterState state, List<TopicPartition> incoming) {}

    /**
     * Returns whether no replica in scope is left or on its way into the log dir, and adds what it found to {@code facts}. A controller's
     * metadata log counts as left, also if it only may be there, unless the request keeps the disk.
     */
    public boolean run(List<String> facts) {
        Map<Integer, BrokerSettings> settings = context.gateway().brokerSettings(Set.of(goal.broker()));
        Round last = context.control().retry(MAX_ROUNDS, this::checkAndMoveRemaining, Round::isLast);
        facts.addAll(last.facts());
        if (settings.isEmpty() && last.isEmpty()) {
            // The rounds wait for a broker that is down, so it may answer now.
            settings = context.gateway().brokerSettings(Set.of(goal.broker()));
        }
        MetadataLogWarning.describe(goal, settings).ifPresent(context.reporter()::warn);
        if (!context.plan().request().keepsDisk() && MetadataLogWarning.holdsLogOfController(goal, settings)) {
            facts.add("log dir " + goal.logDir() + " still holds the metadata log of controller " + goal.broker()
                    + ". Do not remove its disk before you have moved that log (\"Removing a disk\" in docs/reassignment.md)."
                    + " If the disk stays, add keepDisk() to the request.");
            return false;
        }
        if (!context.plan().request().keepsDisk() && MetadataLogWarning.mayHoldLogOfController(goal, settings)) {
            facts.add("it is not known whether log dir " + goal.logDir() + " holds the metadata log of node "
                    + goal.broker()
                    + ". Do not remove its disk unless you have seen that it has no __cluster_metadata-0, or run this again with"
                    + " DESCRIBE_CONFIGS on the cluster and absolute paths in log.dirs and metadata.log.dir."
                    + " If the disk stays, add keepDisk() to the request.");
            return false;
        }
        return last.isEmpty();
    }

    private Round checkAndMoveRemaining() {
        // An empty log dir attracts the next new replica, so the check comes after the cleanup, as the last request of
        // the run.
        context.control().retryUntilAnswered(ACTIVITY, () -> context.throttle().release(online));
        if (!(observe() instanceof Stoppable.Finished(Reading reading))) {
            return new Round(false, true, List.of());
        }
        String name = "log dir " + goal.logDir() + " of broker " + goal.broker();
        LogDir dir = logDirs(reading.state()).stream()
                .filter(any -> any.path().equals(goal.logDir()))
                .findFirst()
                .orElse(null);
        if (dir == null || dir.problem().isPresent()) {
            return new Round(
                    false,
                    true,
                    List.of(name + " has failed or was removed, so it cannot be checked; plan RepairLogDirs"));
        }
        return checkContent(dir, name, reading);
    }

    /** Judges what a working log dir holds, and moves out what it can. */
    private Round checkContent(LogDir dir, String name, Reading reading) {
        ClusterState state = reading.state();
        String hosts = name + " hosts " + Text.count(dir.sizes().size(), "replica")
                + (reading.incoming().isEmpty()
                        ? ""
                        : " and an unfinished copy of " + Leftovers.names(reading.incoming()));
        List<TopicPartition> left =
                dir.sizes().keySet().stream().filter(this::isCovered).toList();
        if (left.stream().noneMatch(partition -> isAssigned(partition, state))
                && reading.incoming().stream()
                        .anyMatch(partition -> isCovered(partition) && isAssigned(partition, state))) {
            // A later round moves the replica out if its copy ends soon.
            return new Round(
                    false,
                    false,
                    List.of(hosts
                            + ". Do not remove its disk. Let each copy into it end, or cancel it by moving the replica"
                            + " to the log dir that it is in (Admin.alterReplicaLogDirs); then plan again."));
        }
        if (left.isEmpty()) {
            return new Round(
                    true,
                    true,
                    List.of(hosts
                            + (dir.cordoned()
                                    ? "; take it out of cordoned.log.dirs before you remove it from log.dirs, or the broker will ignore its dynamic configs"
                                    : "; it is not cordoned, so it can receive new ones until it is removed")));
        }

        if (left.stream().noneMatch(partition -> isAssigned(partition, state))) {
            // The metadata may lag behind a new replica, so only the last round decides that they are strays.
            return new Round(
                    true,
                    false,
                    List.of(hosts + ", including stray copies that are not assigned to that broker: "
                            + Leftovers.names(left) + ". They can be deleted while it is stopped."));
        }
        return moveOut(left, state, hosts);
    }

    /** Plans and moves the replicas that are left. {@code hosts} says what the log dir holds. */
    private Round moveOut(List<TopicPartition> left, ClusterState state, String hosts) {
        // The planner counts a replica that is leaving the broker as gone.
        new OtherReassignments(
                        context, found -> found.removing().contains(goal.broker()) && left.contains(found.partition()))
                .await(ACTIVITY);
        ReassignmentPlan rest = ReassignmentPlanner.plan(
                state.clusterId(), ReplicaMap.of(state), context.plan().request());
        placement.add(rest.logDirMoves());
        List<String> obstacles =
                new ArrayList<>(placement.run().orIfStopped(List.of("The run was stopped before it had moved them")));
        rest.problems().forEach(problem -> obstacles.add(problem.describe()));
        return new Round(
                false,
                !obstacles.isEmpty(),
                Stream.concat(
                                Stream.of(hosts + ", including " + Leftovers.names(left)
                                        + ". Do not remove its disk; plan again."),
                                obstacles.stream())
                        .toList());
    }

    /** Waits until the broker reports its log dirs. */
    private Stoppable<Reading> observe() {
        AtomicReference<Reading> seen = new AtomicReference<>();
        Supplier<RunControl.PollResult> poll = () -> {
            boolean isOnline = context.gateway()
                    .observe(Set.of(), name -> false)
                    .onlineBrokers()
                    .contains(goal.broker());
            // The copies are read first, so that one that ends between the two reads is seen as a replica.
            List<TopicPartition> incoming = isOnline ? readIncomingCopies() : List.of();
            ClusterState state = context.gateway()
                    .observe(Set.of(Section.TOPICS, Section.REASSIGNMENTS, Section.LOG_DIRS), name -> true);
            seen.set(new Reading(state, incoming));
            List<String> missing = RunControl.describeGapsOrHalt(state.topics());
            if (!isOnline || logDirs(state).isEmpty()) {
                missing.add("broker " + goal.broker() + " has not reported its log dirs");
                missing.addAll(RunControl.describeGapsOrHalt(state.logDirs()));
            }
            var result = new RunControl.PollResult(missing);
            return missing.isEmpty() ? result : result.causedByGapsOf(state.topics(), state.logDirs());
        };
        return context.control().until(ACTIVITY, context.reporter()::reportHolding, poll, context.control()::isAborted)
                ? new Stoppable.Finished<>(Objects.requireNonNull(seen.get()))
                : new Stoppable.Stopped<>();
    }

    private List<TopicPartition> readIncomingCopies() {
        Set<LogDirMove> copies =
                context.gateway().futureReplicas(Set.of(goal.broker())).keySet();
        return copies.stream()
                .filter(copy -> copy.broker() == goal.broker() && copy.logDir().equals(goal.logDir()))
                .map(copy -> new TopicPartition(copy.topic(), copy.partition()))
                .toList();
    }

    private List<LogDir> logDirs(ClusterState state) {
        return state.logDirs().orElse(Map.of()).getOrDefault(goal.broker(), List.of());
    }

    private boolean isAssigned(TopicPartition name, ClusterState state) {
        return Partitions.find(state, name)
                .filter(partition -> partition.replicas().contains(goal.broker()))
                .isPresent();
    }

    private boolean isCovered(TopicPartition name) {
        ReassignmentRequest request = context.plan().request();
        return request.inScope(name.topic()) && !request.isPinned(name.topic(), name.partition());
    }
}
