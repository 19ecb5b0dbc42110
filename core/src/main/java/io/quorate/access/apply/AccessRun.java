// SPDX-License-Identifier: Apache-2.0
package io.quorate.access.apply;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.access.AccessChanges;
import io.quorate.access.AccessState;
import io.quorate.access.AccessStep;
import io.quorate.access.AccessStep.ChangeLimit;
import io.quorate.access.AccessStep.CreateAcl;
import io.quorate.access.AccessStep.RemoveAcl;
import io.quorate.access.Caller;
import io.quorate.access.apply.AccessStepResult.Outcome;
import io.quorate.cluster.Gap;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourceType;

/** Applies one plan for {@link AccessReconciler}: refuses stale steps, then creates ACLs, changes quotas, and removes ACLs last. */
final class AccessRun {
    private final Function<List<AccessStep>, List<AccessStepResult>> writer;
    private final Supplier<Optional<String>> objectionToOpenAccess;
    private final AccessState now;
    private final AccessChanges changes;
    private final Map<AccessStep, AccessStepResult> results = new HashMap<>();

    /**
     * @param writer gets steps of one type at a time. It may apply them in any order, and fail for any of them
     * @param objectionToOpenAccess the answer of {@link OpenAccessProbe}; asked only if the caller's control of the cluster depends on it
     */
    AccessRun(
            Function<List<AccessStep>, List<AccessStepResult>> writer,
            Supplier<Optional<String>> objectionToOpenAccess,
            AccessState now,
            AccessChanges changes) {
        this.objectionToOpenAccess = objectionToOpenAccess;
        this.writer = writer;
        this.now = now;
        this.changes = changes;
    }

    List<AccessStepResult> apply(Caller caller) {
        Map<AccessStep, String> lockOut = changes.lockOut(now, caller);
        // The two verdicts differ only if the plan leaves the cluster resource without ACLs.
        Map<AccessStep, String> lockOutIfClosed =
                changes.lockOut(new AccessState(now.clusterId(), now.access(), AccessState.WithoutAcls.DENIED), caller);
        boolean needsOpenAccess = lockOut.isEmpty() && !lockOutIfClosed.isEmpty();
        Optional<String> objection = needsOpenAccess ? objectionToOpenAccess.get() : Optional.empty();
        objection.ifPresent(why ->
                lockOutIfClosed.keySet().forEach(step -> recordResult(lockingOut(step, describeLockOut(why)))));
        Predicate<AccessStep> goesLast = step -> needsOpenAccess && objection.isEmpty() && isRemovalFromCluster(step);
        StepStates states = new StepStates(now.access());
        changes.steps()
                .forEach(step -> resultWithoutWrite(step, states, lockOut).ifPresent(this::recordResult));
        // The second round creates the ALLOW ACLs that have waited for a DENY ACL of the first.
        writeSafeSteps(CreateAcl.class::isInstance);
        writeOrRefuse(CreateAcl.class::isInstance);
        writeOrRefuse(ChangeLimit.class::isInstance);
        // Remove ACLs only if every creation succeeded: a new ACL may be the replacement for one that is removed.
        if (results.values().stream().allMatch(result -> result.isSuccess() || !(result.step() instanceof CreateAcl))) {
            // ALLOW ACLs go first, because a DENY ACL must stay until the unwanted ALLOW ACLs that it restricts are
            // gone.
            writeOrRefuse(goesLast.negate().and(AccessRun::isRemovalOfAllow));
            writeOrRefuse(goesLast.negate().and(RemoveAcl.class::isInstance));
            removeTogetherOrRefuse(pendingSteps(goesLast));
        }
        pendingSteps(step -> true)
                .forEach(step -> recordResult(afterFailure(
                        step, "no ACL was removed, because some could not be created; fix that, and plan again")));
        return changes.steps().stream().map(results::get).toList();
    }

    private static String describeLockOut(String objection) {
        return "no ACL would be left on the cluster resource, which may lock the caller out: " + objection
                + "; keep an ACL that gives the caller 'operate', or apply it as a super user (Caller.superUser() or --as super-user)."
                + " To open the cluster to all principals instead, first add an ACL that allows User:* ALL on it, and keep that one";
    }

    private static boolean isRemovalFromCluster(AccessStep step) {
        return step instanceof RemoveAcl removed && removed.acl().pattern().resourceType() == ResourceType.CLUSTER;
    }

    private static boolean isRemovalOfAllow(AccessStep step) {
        return step instanceof RemoveAcl removed && removed.acl().entry().permissionType() == AclPermissionType.ALLOW;
    }

    /**
     * Removes the last ACLs of the cluster resource, all or none. Any ACL that stayed after the caller's own ALLOW would keep the resource
     * closed to the caller. Kafka authorizes a request once, so they go in one call, in which a DENY need not wait for an ALLOW.
     */
    private void removeTogetherOrRefuse(List<AccessStep> removals) {
        if (removals.isEmpty()) {
            return;
        }
        Map<AccessStep, Reason> waiting = changes.waiting(
                now,
                Stream.concat(doneSteps().stream(), removals.stream().filter(AccessRun::isRemovalOfAllow))
                        .toList());
        Optional<Reason> reason =
                removals.stream().filter(waiting::containsKey).map(waiting::get).findFirst();
        if (reason.isPresent()) {
            removals.forEach(step -> recordResult(stale(step, reason.get().message() + "; plan again")));
            return;
        }
        // A long list takes several requests, so the ALLOW ACLs are at its end.
        writer.apply(removals.stream()
                        .sorted(Comparator.comparing(AccessRun::isRemovalOfAllow))
                        .toList())
                .forEach(this::recordResult);
    }

    private List<AccessStep> doneSteps() {
        return results.values().stream()
                .filter(AccessStepResult::isSuccess)
                .map(AccessStepResult::step)
                .toList();
    }

    /** The result of a step that is already applied or must be refused. Empty if the step is still to be written. */
    private static Optional<AccessStepResult> resultWithoutWrite(
            AccessStep step, StepStates states, Map<AccessStep, String> lockOut) {
        Optional<Gap> unseen = states.gap(step);
        if (unseen.isPresent()) {
            return unseen.map(gap -> new AccessStepResult(
                    step,
                    AccessWrites.outcome(gap),
                    Optional.of(gap.withMessage("its current state is unknown: " + gap.describe())
                            .about(step.subject()))));
        }
        if (lockOut.containsKey(step)) {
            return Optional.of(lockingOut(step, lockOut.get(step)));
        }
        if (states.isApplied(step)) {
            return Optional.of(new AccessStepResult(step, Outcome.DONE_BY_ANOTHER, Optional.empty()));
        }
        return states.valueIfChangedSincePlanning(step)
                .map(value -> stale(step, "its value has changed to " + value + "; plan again"));
    }

    private void writeOrRefuse(Predicate<AccessStep> kind) {
        Map<AccessStep, Reason> waiting = writeSafeSteps(kind);
        pendingSteps(kind).forEach(step -> recordResult(afterFailure(step, waiting.get(step) + "; plan again")));
    }

    /** Writes the pending steps of a kind that are safe now, and returns why the others must wait. */
    @CanIgnoreReturnValue
    private Map<AccessStep, Reason> writeSafeSteps(Predicate<AccessStep> kind) {
        List<AccessStep> open = pendingSteps(kind);
        if (open.isEmpty()) {
            return Map.of();
        }
        Map<AccessStep, Reason> waiting = changes.waiting(now, doneSteps());
        // A long list takes several requests. ACLs on the cluster resource go first, so that the caller's own
        // permissions arrive together with that resource's first ACL.
        List<AccessStep> safe = open.stream()
                .filter(step -> !waiting.containsKey(step))
                .sorted(Comparator.comparing(step -> !(step instanceof CreateAcl created
                        && created.acl().pattern().resourceType() == ResourceType.CLUSTER)))
                .toList();
        if (!safe.isEmpty()) {
            writer.apply(safe).forEach(this::recordResult);
        }
        return waiting;
    }

    private List<AccessStep> pendingSteps(Predicate<AccessStep> kind) {
        return changes.steps().stream()
                .filter(step -> kind.test(step) && !results.containsKey(step))
                .distinct()
                .toList();
    }

    private static AccessStepResult stale(AccessStep step, String reason) {
        return new AccessStepResult(step, Outcome.REFUSED_STALE, Optional.of(Reason.outdated(step.subject(), reason)));
    }

    private static AccessStepResult lockingOut(AccessStep step, String reason) {
        return new AccessStepResult(
                step, Outcome.REFUSED_LOCKOUT, Optional.of(Reason.of(Problem.Kind.UNSAFE, step.subject(), reason)));
    }

    /** A step may wait for one that has failed. It then has the same kind of problem, except that it is known not to be applied. */
    private AccessStepResult afterFailure(AccessStep step, String reason) {
        return changes.steps().stream()
                .flatMap(other -> Stream.ofNullable(results.get(other)))
                .flatMap(result -> result.problem().stream())
                .findFirst()
                .map(failure -> failure.kind() == Problem.Kind.OUTCOME_UNKNOWN
                        ? failure.withKind(Problem.Kind.UNREACHABLE)
                        : failure)
                .map(failure -> new AccessStepResult(
                        step,
                        Outcome.REFUSED_STALE,
                        Optional.of(failure.withMessage(reason).about(step.subject()))))
                .orElseGet(() -> stale(step, reason));
    }

    private void recordResult(AccessStepResult result) {
        results.put(result.step(), result);
    }
}
