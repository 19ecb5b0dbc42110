// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment;

import io.quorate.Quorate;
import io.quorate.QuorateConnector;
import io.quorate.claim.Claims;
import io.quorate.cluster.ClusterState;
import io.quorate.error.StillRunningException;
import io.quorate.internal.facade.FeatureContexts;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.reassignment.execute.ReassignmentExecution;
import io.quorate.reassignment.execute.ReassignmentExecutor;
import io.quorate.reassignment.execute.ReassignmentResult;
import io.quorate.reassignment.internal.run.AdminGateway;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.progress.MoveState;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.result.OperationResult;
import io.quorate.topic.apply.TopicReassigner;
import io.quorate.topic.apply.TopicReassignment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Changes the replication factor of each topic to its declared value. {@link io.quorate.topic.apply.TopicReconciler} discovers this class
 * automatically, and uses it in mode {@link io.quorate.topic.Mode#REASSIGN}. To receive events, or to store the progress in a journal so
 * that a reassignment can be resumed after a crash, create your own instance:
 *
 * <pre>{@code
 * TopicReconciler topics = TopicReconciler.builder(admin)
 *         .reassigner(TopicReplicas.with(executor -> executor.journal(FileJournal.in(Path.of("reassignments")))))
 *         .build();
 * }</pre>
 *
 * <p>Without a journal, a throttle stays on the brokers if the process is killed. {@link
 * io.quorate.reassignment.throttle.ThrottleJanitor} finds and removes the throttle.
 *
 * <p>Thread-safe.
 */
public final class TopicReplicas implements TopicReassigner {
    private final UnaryOperator<ReassignmentExecutor.Builder> settings;

    /** Creates a reassigner with default settings. */
    public TopicReplicas() {
        this(executor -> executor);
    }

    private TopicReplicas(UnaryOperator<ReassignmentExecutor.Builder> settings) {
        this.settings = Objects.requireNonNull(settings, "settings");
    }

    /**
     * Returns a reassigner with custom executor settings.
     *
     * @param settings configures the executor of each reassignment; the reconciler's throttle, if any, is already set
     * @return the reassigner
     */
    public static TopicReassigner with(UnaryOperator<ReassignmentExecutor.Builder> settings) {
        return new TopicReplicas(settings);
    }

    @Override
    public TopicReassignment start(Request request, Claims claims) {
        QuorateConnector connection =
                Quorate.connector().callTimeout(request.callTimeout()).time(request.time());
        Quorate quorate = (request.assumesAllTopicsVisible() ? connection.assumeAllTopicsVisible() : connection)
                .using(request.admin())
                .withClaims(own -> claims);
        ReassignmentExecutor.Builder executor = ReassignmentExecutor.builder(quorate);
        request.bytesPerSecond().ifPresent(rate -> executor.throttle(DataRate.ofBytesPerSecond(rate)));
        ClusterState state = quorate.observe();
        ReplicaSelection.Selected selected = ReplicaSelection.select(
                request.replicationFactors(),
                factors -> ReassignmentPlanner.plan(
                        state,
                        ReassignmentRequest.of(new ReassignmentGoal.ChangeReplicationFactor(0, factors)),
                        new AdminGateway(FeatureContexts.of(quorate), claims)::oldestRecords));
        return selected.plan().isEmpty()
                ? new AllRefused(selected.refused())
                : new Run(settings.apply(executor).build().start(selected.plan().get()), selected.refused());
    }

    /** Nothing was begun. */
    private record AllRefused(Map<String, Problem> refused) implements TopicReassignment {
        @Override
        public Progress progress() {
            return new Progress(1, Optional.empty(), "nothing was started");
        }

        @Override
        public void throttle(long bytesPerSecond) {}

        @Override
        public void cancel() {}

        @Override
        public Optional<Result> await(Duration timeout) {
            return Optional.of(new Result(
                    false,
                    "nothing was started",
                    refused,
                    List.copyOf(new TreeMap<>(refused).values()),
                    OperationResult.Changed.NOTHING));
        }

        @Override
        public void close() {}
    }

    private record Run(ReassignmentExecution execution, Map<String, Problem> refused) implements TopicReassignment {
        @Override
        public Progress progress() {
            return execution
                    .progress()
                    .map(seen -> new Progress(seen.fraction(), seen.eta(), seen.describe()))
                    .orElse(new Progress(0, Optional.empty(), "starting"));
        }

        @Override
        public void throttle(long bytesPerSecond) {
            execution.throttle(DataRate.ofBytesPerSecond(bytesPerSecond));
        }

        @Override
        public void cancel() {
            execution.cancel();
        }

        @Override
        public Optional<Result> await(Duration timeout) {
            try {
                ReassignmentResult result = execution.await(timeout);
                boolean isDone = result.outcome() == ReassignmentResult.Outcome.COMPLETED;
                return Optional.of(new Result(
                        isDone,
                        describe(result),
                        unfinishedByTopic(result),
                        isDone ? List.of() : result.problems(),
                        result.changed()));
            } catch (StillRunningException _) {
                return Optional.empty();
            }
        }

        @Override
        public void close() {
            execution.close();
        }

        /**
         * Returns one unfinished move for each topic that has any, but only if the run ended as incomplete and lists all its unfinished
         * moves. After any other end, a completed move may have been undone, or was not checked.
         */
        private static Map<String, Problem> unfinishedByTopic(ReassignmentResult result) {
            boolean isEachKnown = result.outcome() == ReassignmentResult.Outcome.INCOMPLETE
                    && result.unfinished().size()
                            == result.progress().total() - result.progress().count(MoveState.DONE);
            return isEachKnown
                    ? result.unfinished().stream()
                            .collect(Collectors.toMap(
                                    move -> move.partition().topic(), move -> move, (first, next) -> first))
                    : Map.of();
        }

        /** Summarizes the result in one line, because the text is repeated for each topic of the run. */
        private static String describe(ReassignmentResult result) {
            List<String> parts = new ArrayList<>();
            parts.add(result.outcome() + " after " + Text.elapsed(result.took()) + ": "
                    + result.progress().count(MoveState.DONE) + " of "
                    + Text.count(result.progress().total(), "partition") + " reassigned");
            result.failure().ifPresent(failure -> parts.add(String.valueOf(failure.getMessage())));
            result.unfinished().stream().limit(1).forEach(move -> parts.add("not done: " + move));
            result.pendingCleanup().forEach(item -> parts.add("cleanup pending: " + item));
            return String.join("; ", parts);
        }
    }
}
