// SPDX-License-Identifier: Apache-2.0
package io.quorate.access.apply;

import io.quorate.access.AccessStep;
import io.quorate.access.AccessStep.ChangeLimit;
import io.quorate.access.AccessStep.CreateAcl;
import io.quorate.access.AccessStep.RemoveAcl;
import io.quorate.access.apply.AccessStepResult.Outcome;
import io.quorate.backup.QuotaBackup;
import io.quorate.backup.internal.observe.SeenAccess;
import io.quorate.cluster.Gap;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.Recheck;
import io.quorate.internal.admin.WriteMode;
import io.quorate.internal.planning.Rejections;
import io.quorate.problem.Reason;
import io.quorate.topic.PlanReport.Decision;
import io.quorate.topic.PlanReport.Status;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends access steps to the brokers, for {@link AccessReconciler}. */
final class AccessWrites {
    private static final Logger LOG = LoggerFactory.getLogger(AccessWrites.class);

    private final AdminCalls calls;

    AccessWrites(AdminCalls calls) {
        this.calls = calls;
    }

    List<AccessStepResult> write(List<AccessStep> steps) {
        // If the outcome of a write is unknown, a new read decides whether it succeeded or may be repeated.
        Map<AccessStep, KafkaException> failures = AdminCalls.writeAndRecheck(steps, this::send, unsure -> {
            StepStates states = new StepStates(new SeenAccess(calls).observe());
            return step -> states.gap(step).isPresent()
                    ? Recheck.UNKNOWN
                    : Recheck.fromAppliedOrUnchanged(
                            states.isApplied(step),
                            states.valueIfChangedSincePlanning(step).isEmpty());
        });
        List<AccessStepResult> results = new ArrayList<>();
        for (AccessStep step : steps) {
            KafkaException error = failures.get(step);
            if (error == null) {
                LOG.info("Changed access: {}", step.describe());
                results.add(new AccessStepResult(step, Outcome.DONE, Optional.empty()));
            } else {
                Gap gap = AdminErrors.gap(step.subject(), error);
                Reason problem = AdminErrors.writeProblem(step.subject(), error).withMessage(gap.cause());
                results.add(new AccessStepResult(step, outcome(gap), Optional.of(problem)));
            }
        }
        return results;
    }

    /** Lets brokers validate the quota steps, and returns what a plan must say about them. Kafka cannot validate ACLs. */
    Map<AccessStep, Decision> validate(List<AccessStep> steps) {
        Map<AccessStep, Decision> notes = new HashMap<>();
        alter(only(ChangeLimit.class, steps), WriteMode.VALIDATE_ONLY)
                .forEach((step, error) -> notes.put(
                        step,
                        AdminErrors.isRejection(error)
                                ? new Decision(
                                        Status.FAILED,
                                        Rejections.rejection(AdminErrors.problem(step.subject(), error))
                                                .message())
                                : new Decision(
                                        Status.PLANNED,
                                        Rejections.unvalidated(AdminErrors.problem(step.subject(), error))
                                                .message())));
        return notes;
    }

    static Outcome outcome(Gap gap) {
        return switch (gap.category()) {
            case DENIED -> Outcome.DENIED;
            case UNREACHABLE -> Outcome.UNREACHABLE;
            default -> Outcome.REFUSED_BY_BROKER;
        };
    }

    private Map<AccessStep, KafkaException> send(List<AccessStep> steps) {
        List<CreateAcl> created = new ArrayList<>();
        List<ChangeLimit> limits = new ArrayList<>();
        List<RemoveAcl> removed = new ArrayList<>();
        for (AccessStep step : steps) {
            switch (step) {
                case CreateAcl creation -> created.add(creation);
                case ChangeLimit limit -> limits.add(limit);
                case RemoveAcl removal -> removed.add(removal);
            }
        }
        Map<AccessStep, KafkaException> failures = new HashMap<>();
        failures.putAll(AdminCalls.failuresByStep(
                created,
                CreateAcl::acl,
                calls.access().createAcls(created.stream().map(CreateAcl::acl).toList())));
        failures.putAll(alter(limits, WriteMode.APPLY));
        failures.putAll(AdminCalls.failuresByStep(
                removed,
                RemoveAcl::acl,
                calls.access().deleteAcls(removed.stream().map(RemoveAcl::acl).toList())));
        return failures;
    }

    private static <S extends AccessStep> List<S> only(Class<S> type, List<AccessStep> steps) {
        return steps.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /** Brokers apply all of an entity's changes or none, so the steps are grouped by entity and share its error. */
    private Map<ChangeLimit, KafkaException> alter(List<ChangeLimit> steps, WriteMode mode) {
        Function<ChangeLimit, ClientQuotaEntity> entity =
                step -> new QuotaBackup(step.entity(), Map.of()).kafkaEntity();
        var changes = steps.stream()
                .collect(Collectors.groupingBy(
                        entity, Collectors.mapping(AccessWrites::operation, Collectors.toList())));
        return AdminCalls.failuresByStep(steps, entity, calls.access().alterQuotas(changes, mode));
    }

    @SuppressWarnings("NullAway") // null removes the limit
    private static ClientQuotaAlteration.Op operation(ChangeLimit step) {
        return new ClientQuotaAlteration.Op(step.key(), step.to().orElse(null));
    }
}
