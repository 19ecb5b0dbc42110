// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.WriteMode;
import io.quorate.internal.planning.Rejections;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.topic.PlanReport;
import io.quorate.topic.TopicChanges;
import io.quorate.topic.TopicDrift;
import io.quorate.topic.TopicReport;
import io.quorate.topic.TopicStep;
import io.quorate.topic.TopicStep.AlterConfigs;
import io.quorate.topic.TopicStep.Create;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.slf4j.LoggerFactory;

/**
 * Removes the steps that brokers would reject from a plan of {@link TopicReconciler}. Applying does not validate first: the write itself
 * gets the same answer.
 *
 * <p>The controller charges each partition of a {@code validateOnly} request to the mutation quota. So unless the cluster is known to
 * have no such quota, one topic with one partition stands for all with the same replication factor and configs. Added partitions are
 * checked only locally, and nothing waits for a quota.
 */
final class ValidatedPlan {
    private static final String MUTATION_RATE = "controller_mutation_rate";
    private static final String SAMPLED = "brokers validated only its configs and replication factor,"
            + " to avoid using up a possible mutation quota";

    private final AdminCalls calls;
    private final TopicReport report;
    private final TopicChanges planned;
    private final Map<TopicStep, Reason> rejections = new HashMap<>();
    private final Map<TopicStep, Reason> unconfirmed = new LinkedHashMap<>();

    private ValidatedPlan(AdminCalls calls, TopicReport report, TopicChanges planned) {
        this.calls = calls.withQuotaWait(Duration.ZERO);
        this.report = report;
        this.planned = planned;
    }

    static ValidatedPlan of(AdminCalls calls, TopicReport report, TopicChanges planned) {
        ValidatedPlan plan = new ValidatedPlan(calls, report, planned);
        plan.validate();
        return plan;
    }

    private void validate() {
        List<TopicStep> steps = planned.steps();
        TopicWrites.stepsOfType(TopicStep.GrowPartitions.class, steps)
                .forEach(step -> report.rejection(step).ifPresent(cause -> rejections.put(step, cause)));
        TopicWrites.alter(calls, TopicWrites.stepsOfType(AlterConfigs.class, steps), WriteMode.VALIDATE_ONLY)
                .forEach(this::recordFailedValidation);
        List<Create> creations = TopicWrites.stepsOfType(Create.class, steps);
        if (!creations.isEmpty()) {
            TopicCreation creation = new TopicCreation(calls, report.state(), WriteMode.VALIDATE_ONLY);
            creation.create(mayHaveMutationQuota() ? validateSamples(creation, creations) : creations)
                    .forEach(this::recordFailedValidation);
        }
    }

    private boolean mayHaveMutationQuota() {
        return calls.withoutRetries()
                .access()
                .describeQuotas()
                .map(quotas -> quotas.values().stream().anyMatch(limits -> limits.containsKey(MUTATION_RATE)))
                .observed("quotas")
                .orElse(true);
    }

    /**
     * Validates one sample with one partition for each combination of replication factor and configs, and records the outcome for the steps
     * that it stands for. Returns the steps whose sample was rejected, which may be due to its name or its one partition. The caller must
     * validate those as they are; a rejected request is not charged to the quota.
     */
    private List<Create> validateSamples(TopicCreation creation, List<Create> steps) {
        Map<Create, List<Create>> bySample = new LinkedHashMap<>();
        steps.stream()
                .collect(Collectors.groupingBy(step -> sampleOf(step, ""), LinkedHashMap::new, Collectors.toList()))
                .forEach((shape, alike) ->
                        bySample.put(sampleOf(shape, alike.getFirst().topic()), alike));
        Map<TopicStep, KafkaException> errors = creation.create(List.copyOf(bySample.keySet()));
        List<Create> withRejectedSample = new ArrayList<>();
        bySample.forEach((sample, alike) -> {
            KafkaException error = errors.get(sample);
            if (error == null) {
                alike.stream()
                        .filter(step -> !step.equals(sample))
                        .forEach(step -> unconfirmed.put(
                                step, Reason.of(Problem.Kind.UNSUPPORTED, new Subject.Topic(step.topic()), SAMPLED)));
            } else if (AdminErrors.isRejection(error)) {
                withRejectedSample.addAll(alike);
            } else {
                alike.forEach(step -> recordFailedValidation(step, error));
            }
        });
        return withRejectedSample;
    }

    private static Create sampleOf(Create step, String name) {
        return new Create(name, 1, step.replicationFactor(), step.configs(), step.minReplicationFactor());
    }

    /**
     * Records a step whose validation failed as rejected or as unconfirmed. If the brokers gave no verdict, Apache Kafka's rules are
     * checked locally. They decide only then, because a managed service may accept more.
     */
    private void recordFailedValidation(TopicStep step, KafkaException error) {
        Reason problem = AdminErrors.problem(new Subject.Topic(step.topic()), error);
        if (AdminErrors.isRejection(error)) {
            rejections.put(step, problem);
        } else {
            report.rejection(step)
                    .ifPresentOrElse(
                            cause -> rejections.put(step, cause),
                            () -> unconfirmed.put(step, Rejections.unvalidated(problem)));
        }
    }

    /** The plan, with a warning in the log if brokers have not confirmed a step. */
    TopicChanges changes() {
        unconfirmed.entrySet().stream()
                .findFirst()
                .ifPresent(first -> LoggerFactory.getLogger(TopicReconciler.class)
                        .warn(
                                "Brokers did not validate all planned steps (unvalidated: {}). For topic {}: {}",
                                unconfirmed.size(),
                                first.getKey().topic(),
                                first.getValue().message()));
        return accepted();
    }

    /** The plan, in which each step that brokers have not confirmed says so. */
    PlanReport explain() {
        Map<TopicStep, PlanReport.Decision> notes = new HashMap<>();
        unconfirmed.forEach(
                (step, note) -> notes.put(step, new PlanReport.Decision(PlanReport.Status.PLANNED, note.message())));
        return accepted().explain(report, notes);
    }

    /** Returns the plan without the rejected steps. The drifts that those would have fixed are listed as left out. */
    private TopicChanges accepted() {
        Set<TopicDrift> alreadyLeftOut = new HashSet<>();
        planned.leftOut().forEach(left -> alreadyLeftOut.add(left.drift()));
        Map<String, List<TopicDrift>> driftsToFix = report.violations().stream()
                .filter(drift -> !alreadyLeftOut.contains(drift))
                .collect(Collectors.groupingBy(TopicDrift::topic));
        List<TopicChanges.LeftOut> leftOut = new ArrayList<>();
        for (TopicStep step : planned.steps()) {
            Reason reason = rejections.get(step);
            if (reason != null) {
                driftsToFix.getOrDefault(step.topic(), List.of()).stream()
                        .filter(drift -> fixes(step, drift))
                        .forEach(drift -> leftOut.add(new TopicChanges.LeftOut(
                                drift, Rejections.rejection(reason), TopicChanges.LeftOut.Ground.REJECTION)));
            }
        }
        return planned.leavingOut(rejections.keySet(), leftOut).withUnverified(unconfirmed);
    }

    private static boolean fixes(TopicStep step, TopicDrift drift) {
        return switch (step) {
            case Create _ -> drift instanceof TopicDrift.Missing;
            case TopicStep.GrowPartitions _ -> drift instanceof TopicDrift.TooFewPartitions;
            case TopicStep.ChangeReplicationFactor _ -> drift instanceof TopicDrift.ReplicationFactor;
            case AlterConfigs _ ->
                drift instanceof TopicDrift.Config
                        || drift instanceof TopicDrift.Inherited
                        || drift instanceof TopicDrift.UndeclaredOverride;
        };
    }
}
