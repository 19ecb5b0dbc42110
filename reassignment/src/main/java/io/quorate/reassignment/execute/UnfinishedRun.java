// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Partition;
import io.quorate.error.JournalException;
import io.quorate.internal.document.JsonTree;
import io.quorate.internal.planning.StoredPlanJson;
import io.quorate.reassignment.internal.journal.RecordedRun;
import io.quorate.reassignment.internal.moves.Ongoing;
import io.quorate.reassignment.internal.moves.RequestLog;
import io.quorate.reassignment.internal.moves.Route;
import io.quorate.reassignment.internal.run.RunHistory;
import io.quorate.reassignment.journal.JournalSession;
import io.quorate.reassignment.journal.ReassignmentJournal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;

/**
 * An interrupted run, or an incomplete rollback, as its journal records it, from which the executors resume it.
 *
 * @param stored the rest of its plan, see {@code StoredPlan.forJournal}
 */
record UnfinishedRun(String planId, String stored, RunHistory history) {
    /** Stops a standby process from repeating forever a rollback that fails although its brokers are online. */
    private static final int MAX_INCOMPLETE_ROLLBACKS = 3;

    /** Finds the latest interrupted run, because that one has taken over from the others. */
    static Optional<UnfinishedRun> find(ReassignmentJournal journal, String clusterId) {
        List<String> plans = new ArrayList<>(journal.unfinished(clusterId));
        Collections.reverse(plans);
        for (String planId : plans) {
            try (JournalSession session = journal.open(clusterId, planId)) {
                RunHistory history = RunHistory.of(session);
                RecordedRun state = history.state();
                if (state.isInterrupted()) {
                    return Optional.of(new UnfinishedRun(
                            planId,
                            state.storedPlan()
                                    .orElseThrow(() -> new JournalException(
                                            "Cannot resume plan " + planId
                                                    + " from the journal alone, because an earlier release began it."
                                                    + " Start the same plan again, or a new plan for the same goal.",
                                            null)),
                            history));
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Finds a rollback that ended {@code INCOMPLETE} and can be finished now. The cluster is read only if the journal has an incomplete
     * rollback. A step of a durability run is never returned.
     */
    static Optional<UnfinishedRun> findFinishableRollback(
            ReassignmentJournal journal, String clusterId, Supplier<ClusterState> cluster) {
        List<UnfinishedRun> rollbacks = new ArrayList<>();
        for (String planId : journal.unfinished(clusterId)) {
            try (JournalSession session = journal.open(clusterId, planId)) {
                RunHistory history = RunHistory.of(session);
                RecordedRun state = history.state();
                if (state.isResumable()
                        && state.isIncomplete()
                        && history.isRollingBack()
                        && history.incompleteRollbacks() < MAX_INCOMPLETE_ROLLBACKS) {
                    state.storedPlan().ifPresent(stored -> rollbacks.add(new UnfinishedRun(planId, stored, history)));
                }
            }
        }
        return rollbacks.stream()
                .filter(run -> run.parent().isEmpty() && run.canFinishRollback(cluster.get()))
                .findFirst();
    }

    /** Whether some partitions are still where the run has put them, and all their original brokers are online. */
    private boolean canFinishRollback(ClusterState state) {
        Ongoing ongoing = Ongoing.in(state);
        Set<Integer> needed = new HashSet<>();
        history.topicIds()
                .forEach((name, id) -> state.topic(name)
                        .filter(topic -> topic.id().equals(id))
                        .ifPresent(topic -> topic.partitions()
                                .forEach(partition -> needed.addAll(replicasToRestore(
                                        topic.topicPartition(partition.index()), partition, ongoing)))));
        return !needed.isEmpty() && state.onlineBrokers().containsAll(needed);
    }

    /** Returns the original replicas of a partition, or nothing if the rollback has no work left there. */
    private List<Integer> replicasToRestore(TopicPartition name, Partition partition, Ongoing ongoing) {
        List<Integer> originals = history.route(name).map(Route::from).orElse(List.of());
        List<Integer> replicas = partition.replicas();
        RequestLog requests = history.requests();
        boolean isOwnPlacement = requests.leadsTo(name, replicas)
                || (requests.latestReplicas(name).isPresent() && Route.same(replicas, originals));
        boolean hasWorkLeft =
                ongoing.of(name).map(requests::hasRequested).orElse(isOwnPlacement && !replicas.equals(originals));
        return hasWorkLeft ? originals : List.of();
    }

    /** Returns the durability run that this run is a step of, if any. */
    Optional<ParentRun> parent() {
        return field(ParentRun.PLAN_FIELD)
                .map(plan -> new ParentRun(plan, field(ParentRun.RUN_ID_FIELD).orElseThrow()));
    }

    private Optional<String> field(String name) {
        return StoredPlanJson.read(stored, json -> json.get(name).mapIfPresent(JsonTree::text));
    }
}
