// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.execute;

import io.quorate.backup.ClusterBackup;
import io.quorate.backup.internal.observe.RestoreObserver;
import io.quorate.backup.plan.RestoreItem;
import io.quorate.backup.plan.RestoreOptions;
import io.quorate.backup.plan.RestorePlan;
import io.quorate.backup.plan.RestorePlanner;
import io.quorate.backup.plan.RestoreSection;
import io.quorate.backup.plan.RestoreStep;
import io.quorate.backup.plan.RestoreTarget;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.Recheck;
import io.quorate.internal.admin.WriteMode;
import io.quorate.internal.context.FeatureContext;
import io.quorate.internal.position.LogStartCommits;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.Section;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.records.Records;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;

/**
 * Restores a backup to the same or another cluster. First create a plan, which changes nothing. Then review and apply the plan.
 *
 * <pre>{@code
 * ClusterRestore restore = quorate.restore();
 * RestorePlan plan = restore.plan(ClusterBackup.readFrom(file), RestoreOptions.defaults());
 * LOGGER.info(plan.describe());
 * restore.apply(plan).requireSuccess();
 * }</pre>
 *
 * <p>A restore creates missing resources and sets missing values. It deletes nothing, and is idempotent. A group that has advanced since
 * the backup keeps its offsets. A backup contains neither records nor the passwords of SCRAM users, so these are not restored.
 *
 * <p>If the target cluster already has topics, some changes are applied only if you accept them with
 * {@link RestoreOptions.Builder#consent}. These are changes that carry a {@linkplain io.quorate.topic.Risk risk}, such as data loss or
 * rejected writes, and changes that lower a limit, such as a quota or a numeric broker config. So are all ACLs and raised quotas, because a
 * user may have been locked out since the backup, and a new quota that tightens a limit; see
 * {@link RestoreOptions.Builder#acceptAccessRisks}. Creating a deleted topic also needs
 * consent while a group that read it has members. Before the first write, the brokers check
 * each creation, config and quota with {@code validateOnly}. If they refuse any change, nothing is written.
 *
 * <p>Altering configs requires Kafka 2.3 or later (KIP-339), and setting quotas requires 2.6 or later (KIP-546). By default, committed
 * offsets are restored only if the topic still has the id that is in the backup, and topic ids require 2.8 or later (KIP-516). See
 * {@link io.quorate.backup.plan.OffsetRestore} for the alternative. This class is thread-safe. The caller owns {@code Admin} and closes it.
 *
 * <p>If the backup lacks a topic's replica lists or configs, the restore does not create that topic. If ACLs hide some topics from the
 * principal, the other topics are still restored, but broker config changes that could harm a hidden topic are refused.
 *
 * <p>The plan warns of each saved offset that cannot be used in the target cluster, for example because its partition does not exist there.
 * The plan also lists the partitions in which a group had no committed offset. On the backup's own cluster, a stopped group gets
 * the log start of new partitions, and of those in which its offset has expired; see {@link RestoreStep.CommitLogStarts}.
 * For a share group, the backup contains only the start offset
 * of each share-partition, not the acknowledgements of individual records. Records that the group had acknowledged beyond that offset may
 * therefore be delivered again.
 *
 * <p>Adding partitions needs consent to {@code SKIPPED_RECORDS} if a group that reads the topic has members, is a share group, or may not
 * be moved for lack of {@code READ}, or if the backup is from another cluster. Creating a deleted topic needs that consent for a stopped
 * share group, or a stopped group without {@code READ}. The restore cannot see consumers without a group, or groups that have no offsets of
 * the topic in the backup. If ACLs hide a group, the plan only warns.
 *
 * <p>If a share group's saved offset has expired, the group resumes at the log start, and the plan warns. In a copy that keeps more
 * records, the group then repeats finished jobs.
 *
 * <p>A group that has moved beyond the end of the log is refused, because it may skip records, so reset it. A saved offset beyond the end
 * of the log only causes a warning. Without a valid commit, consumers start according to {@code auto.offset.reset}. Before Kafka 2.8,
 * committing an exact offset needs consent, because topics have no ids to show whether they were recreated.
 *
 * <p>On a target without topics, only configs that could lock you out, and some ACLs for CIDR ranges, need consent.
 */
public final class ClusterRestore {
    private final AdminCalls calls;
    private final RestoreObserver observer;
    private final FeatureContext context;

    /**
     * For Quorate's own use. Call {@code quorate.restore()} instead.
     *
     * @param context the settings of the {@code Quorate}
     * @param records its reader of records, if it has client settings
     */
    public ClusterRestore(FeatureContext context, Optional<Records> records) {
        this.calls = context.calls();
        this.context = context;
        this.observer = new RestoreObserver(context, records);
    }

    /**
     * Reads the target and plans the restore. Changes nothing.
     *
     * <p>Creating a deleted topic needs consent to data loss while a group that has offsets of it in the backup has members, or had
     * members then and cannot be reached now. Listener and security settings, and a connection limit of 0, need consent even on a target
     * without topics.
     *
     * @param backup the backup to restore
     * @param options what the restore may do
     * @return the steps, including those that are refused and why
     * @throws io.quorate.observe.ClusterObservationException if no broker responds
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public RestorePlan plan(ClusterBackup backup, RestoreOptions options) {
        return RestorePlanner.plan(backup, observer.observe(backup, options), options);
    }

    /**
     * Applies a plan. Nothing is written if the target has changed since planning, or if the brokers reject a step during validation. If a
     * step fails after validation, the other steps still run, with one exception. If a DENY ACL cannot be created, the restore skips the
     * ALLOW ACLs that the DENY ACL restricts.
     *
     * <p>Groups that read on do not make a plan stale. A topic or group that has been deleted since the plan does, and so does a
     * recreated topic (from Kafka 2.8). The same holds for a topic that has gone offline, if the restore would turn on its unclean
     * elections or clear its eligible leader replicas; both are checked again just before the write.
     *
     * @param plan the plan
     * @return the result of each step
     * @throws io.quorate.observe.ClusterObservationException if no broker responds
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted; completed writes are not rolled back
     */
    public RestoreResult apply(RestorePlan plan) {
        RestoreTarget target = observer.observe(plan.backup(), plan.options());
        RestorePlan now = RestorePlanner.plan(plan.backup(), target, plan.options());
        ConfigWriteGuard guard = new ConfigWriteGuard(now, target);
        List<String> outdated = plan.outdatedBy(now);
        if (!outdated.isEmpty()) {
            return new RestoreResult(
                    plan,
                    results(plan, Map.of()),
                    outdated.stream()
                            .map(text -> Reason.outdated(new Subject.Cluster(), text))
                            .toList());
        }
        // The topics that this run creates in an empty target must not make its own ACLs and quotas need consent.
        RestoreOptions recheckOptions = target.isEmpty()
                ? plan.options().toBuilder().acceptAccessRisks().build()
                : plan.options();
        Supplier<Function<RestoreStep, Recheck>> recheck = () -> recheck(plan, recheckOptions);
        Map<RestoreItem, RestoreStep> open = writesByItem(now);
        Map<RestoreItem, RestoreStepResult> results = new LinkedHashMap<>();
        List<RestoreStep> todo = new ArrayList<>();
        for (RestoreStep step : plan.writes()) {
            if (step instanceof RestoreStep.CommitLogStarts) {
                continue;
            }
            // The current step leaves out the partitions in which a group has read on.
            RestoreStep rest = open.get(step.item());
            if (rest != null) {
                todo.add(rest);
            } else {
                results.put(step.item(), new RestoreStepResult.AlreadyDone(step));
            }
        }
        Map<RestoreStep, Gap> refused =
                writeAndCollectFailures(todo, WriteMode.VALIDATE_ONLY, unsure -> step -> Recheck.NOT_APPLIED);
        refused.forEach((step, gap) -> results.put(step.item(), new RestoreStepResult.Failed(step, gap)));
        if (refused.isEmpty()) {
            for (RestoreSection section : RestoreSection.values()) {
                List<RestoreStep> steps =
                        todo.stream().filter(step -> step.section() == section).toList();
                Map<RestoreStep, Gap> failed = section == RestoreSection.ACLS
                        ? new AclOrder(now.writes(), some -> write(some, guard, recheck)).write(steps)
                        : write(steps, guard, recheck);
                for (RestoreStep step : steps) {
                    Gap gap = failed.get(step);
                    results.put(
                            step.item(),
                            gap == null ? new RestoreStepResult.Done(step) : new RestoreStepResult.Failed(step, gap));
                }
            }
            new LogStartWrites(plan, now)
                    .write(new LogStartCommits(calls, context.time()), results.values())
                    .forEach(result -> results.put(result.step().item(), result));
        }
        return new RestoreResult(plan, results(plan, results), List.of());
    }

    private Map<RestoreStep, Gap> write(
            List<RestoreStep> steps, ConfigWriteGuard guard, Supplier<Function<RestoreStep, Recheck>> recheck) {
        Map<RestoreStep, Gap> failed = guard.findObjections(steps, this::observeTopicsAndFeatures);
        List<RestoreStep> harmless =
                steps.stream().filter(step -> !failed.containsKey(step)).toList();
        failed.putAll(writeAndCollectFailures(harmless, WriteMode.APPLY, unsure -> recheck.get()));
        return failed;
    }

    private ClusterState observeTopicsAndFeatures() {
        return new ClusterObserver.Builder(context)
                .sections(EnumSet.of(Section.TOPICS, Section.FEATURES))
                .build()
                .observe();
    }

    /**
     * Plans again after writes with an unknown outcome. A step was applied if the new plan no longer has a write for its item, and was not
     * applied if the plan has the same write. In any other case, or if the plan is stale, the outcome stays unknown.
     */
    private Function<RestoreStep, Recheck> recheck(RestorePlan plan, RestoreOptions options) {
        RestorePlan now = plan(plan.backup(), options);
        boolean current = plan.outdatedBy(now).isEmpty();
        Map<RestoreItem, RestoreStep> open = writesByItem(now);
        return step -> {
            RestoreStep rest = open.get(step.item());
            // Repeating a step of which only a part is left could rewind a group.
            return current && (rest == null || rest.equals(step)) ? Recheck.appliedIf(rest == null) : Recheck.UNKNOWN;
        };
    }

    private static Map<RestoreItem, RestoreStep> writesByItem(RestorePlan plan) {
        Map<RestoreItem, RestoreStep> writes = new HashMap<>();
        plan.writes().forEach(step -> writes.put(step.item(), step));
        return writes;
    }

    /** Writes or validates the steps, depending on the mode, and returns those that failed. */
    private Map<RestoreStep, Gap> writeAndCollectFailures(
            List<RestoreStep> steps,
            WriteMode mode,
            Function<List<RestoreStep>, Function<RestoreStep, Recheck>> recheck) {
        Map<RestoreStep, Gap> failures = new HashMap<>();
        AdminCalls.writeAndRecheck(steps, some -> new RestoreWrites(calls).write(some, mode), recheck)
                .forEach((step, error) -> failures.put(step, failure(step, error, mode)));
        return failures;
    }

    /** A validation without a response has changed nothing, but a write may have. */
    private static Gap failure(RestoreStep step, KafkaException error, WriteMode mode) {
        Gap gap = AdminErrors.gap(step.subject(), error);
        Reason ofWrite = step instanceof RestoreStep.CommitOffsets
                ? AdminErrors.commitProblem(step.subject(), error)
                : AdminErrors.writeProblem(step.subject(), error);
        Problem.Kind kind = mode == WriteMode.APPLY ? ofWrite.kind() : gap.kind();
        return new Gap(gap.category(), gap.reason().withKind(kind), gap.diagnosis(), gap.needsNewerClient());
    }

    /** Returns the results in the order of the plan, followed by those of log starts that groups have come to need since it was made. */
    private static List<RestoreStepResult> results(RestorePlan plan, Map<RestoreItem, RestoreStepResult> known) {
        Map<RestoreItem, RestoreStepResult> results = new LinkedHashMap<>();
        plan.writes().forEach(step -> results.put(step.item(), new RestoreStepResult.NotTried(step)));
        results.putAll(known);
        return List.copyOf(results.values());
    }
}
