// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.cluster.ClusterState;
import io.quorate.problem.Reason;
import io.quorate.result.ChangeResult;
import io.quorate.result.Consent;
import io.quorate.result.OperationResult;
import io.quorate.time.Time;
import io.quorate.topic.Mode;
import io.quorate.topic.TopicChanges;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicReport;
import io.quorate.topic.TopicStep;
import io.quorate.topic.apply.ReplicaSteps.Occasion;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Runs one pass of {@link TopicReconciler}: reads, plans, writes, waits until the changed topics are usable, moves stopped groups, and reads again. */
record ReconcileRun(TopicReads reads, ReplicaSteps replicas, Time time, Duration usableWithin) {
    ReconcileResult apply(TopicPolicies policies, Mode mode, Set<Consent> consents, Occasion occasion) {
        ReconcileResult first = applyOnce(policies, mode, consents, occasion);
        boolean hasNewReplicas = first.results().stream()
                .anyMatch(result -> result.step() instanceof TopicStep.ChangeReplicationFactor
                        && result.outcome() == StepResult.Outcome.DONE);
        // A higher min.insync.replicas is not planned until its replicas exist, so a completed reassignment is
        // followed by a second pass.
        return hasNewReplicas ? first.followedBy(applyOnce(policies, mode, consents, occasion)) : first;
    }

    private ReconcileResult applyOnce(TopicPolicies policies, Mode mode, Set<Consent> consents, Occasion occasion) {
        TopicReport before = reads.report(policies, mode);
        TopicChanges changes = replicas.withoutImpossibleSteps(before, before.plan(mode, consents), occasion);
        if (changes.steps().isEmpty()) {
            return new ReconcileResult(before, changes, List.of(), before);
        }
        TopicChangeRun run = new TopicChangeRun(
                reads,
                changes,
                new GrowthGroups(reads, changes, occasion, time),
                Optional.of(before.state().describedTopicDefaults()));
        ClusterState after =
                applyAndAwaitUsable(run, () -> reads.state(policies), reads.configsOf(policies)).toBuilder()
                        .brokerConfigs(before.state().brokerConfigs())
                        .describedTopicDefaults(before.state().describedTopicDefaults())
                        .partitionsAtRiskByKey(before.state().partitionsAtRiskByKey())
                        .build();
        return new ReconcileResult(before, changes, run.results(), reads.validate(policies, after));
    }

    List<? extends OperationResult> apply(TopicChanges changes) {
        TopicChangeRun run = new TopicChangeRun(
                reads, changes, new GrowthGroups(reads, changes, Occasion.ANY_TIME, time), Optional.empty());
        Optional<Reason> mismatch = run.findClusterMismatch();
        if (mismatch.isPresent()) {
            return List.of(ChangeResult.notMade(
                    "Did not change topics: " + mismatch.get().message(), mismatch.get()));
        }
        applyAndAwaitUsable(run, () -> reads.state(changes.steps()), topic -> true);
        return run.results();
    }

    @CanIgnoreReturnValue
    private ClusterState applyAndAwaitUsable(
            TopicChangeRun run, Supplier<ClusterState> observer, Predicate<String> withConfigs) {
        run.checkAndWriteSteps();
        ClusterState after = run.awaitUsable(observer, withConfigs, time, usableWithin);
        run.compareTopicsOfOthers(after);
        run.moveStoppedGroups();
        return run.reassign(replicas) ? run.awaitUsable(observer, withConfigs, time, usableWithin) : after;
    }
}
