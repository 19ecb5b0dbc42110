// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import com.google.errorprone.annotations.CheckReturnValue;
import io.quorate.access.internal.AclIndex;
import io.quorate.access.internal.QuotaEffect;
import io.quorate.internal.document.JsonObject;
import io.quorate.internal.document.JsonParts;
import io.quorate.internal.planning.Approval;
import io.quorate.internal.planning.PlanFacts;
import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Repeats;
import io.quorate.internal.text.Text;
import io.quorate.problem.Finding;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.result.AbstractPlan;
import io.quorate.result.Consent;
import io.quorate.topic.PlanReport;
import io.quorate.topic.Risk;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;

/**
 * A plan to make a cluster's ACLs and quotas match those that a policy declares. A difference between the cluster and the policy is a
 * violation if it requires action. If the plan does not fix a violation, the plan gives the reason.
 *
 * <p>Quorate orders the steps so that no principal gains, even temporarily, a permission that the policy does not declare. Wildcard
 * principals and hosts, prefixes and implied operations count too. The following rules are checked during planning and before each write:
 *
 * <ul>
 *   <li>If the policy declares DENY ACLs that restrict a new ALLOW, the ALLOW is created only after those DENY ACLs exist.
 *   <li>If the policy declares ALLOW ACLs that replace an old ALLOW, the old ALLOW is removed only after the new ACLs exist. If any ACL of
 *       the plan cannot be created, no ACL is removed.
 *   <li>If the policy declares DENY ACLs that replace an old DENY, the old DENY is removed only after the new ACLs exist.
 *   <li>Before the plan removes a DENY, it removes any undeclared ALLOW that the DENY overrides, because that ALLOW would otherwise take
 *       effect. If such an ALLOW is on a resource that the policy does not {@linkplain io.quorate.topic.Ownership manage exclusively}, both
 *       ACLs stay, and the DENY is reported as undeclared. To resolve this, declare either the DENY (it then stays) or an ALLOW for the
 *       denied access (the DENY is then removed).
 *   <li>If {@code allow.everyone.if.no.acl.found} is set or cannot be read, a resource without ACLs may be open to everyone. The last
 *       existing ACL of a resource is therefore removed only after the ACLs declared for that resource are created. If the policy declares
 *       no ACL for the resource, the removal needs an {@link AccessConsent} that names the resource and accepts {@link Risk#UNKNOWN_OWNER}.
 *   <li>If the caller needs one of the last ACLs of the cluster resource, they are all removed together, after every other step. The plan
 *       warns that this is refused unless a broker then shows that the caller may use resources without ACLs. Quorate tests that by
 *       describing an unused topic name, which assumes that all brokers and controllers have the same
 *       {@code allow.everyone.if.no.acl.found}. An ACL on the topic {@code *} makes the test impossible.
 * </ul>
 */
public final class AccessChanges extends AbstractPlan {
    private final String clusterId;
    private final List<AccessStep> steps;
    private final List<LeftOut> leftOut;
    private final AccessPlanBasis basis;

    /** Returns what the ticket of only some steps has beside their facts. */
    private final Function<List<AccessStep>, Approval> approvalOfSteps;
    /** This and the next supplier plan again, so they are called only on demand. */
    private final Supplier<Approval> approval;

    private final Supplier<Set<Consent>> missingConsents;

    AccessChanges(
            String clusterId,
            List<AccessStep> steps,
            List<LeftOut> leftOut,
            AccessPlanBasis basis,
            Function<List<AccessStep>, Approval> approvalOfSteps,
            Supplier<Approval> approval,
            Supplier<Set<Consent>> missingConsents) {
        this.clusterId = clusterId;
        this.steps = List.copyOf(steps);
        this.leftOut = List.copyOf(leftOut);
        this.basis = basis;
        this.approvalOfSteps = approvalOfSteps;
        this.approval = approval;
        this.missingConsents = missingConsents;
    }

    /** {@return the id of the cluster that the plan is for} */
    public String clusterId() {
        return clusterId;
    }

    /** {@return the changes; steps that grant permissions precede those that revoke them} */
    public List<AccessStep> steps() {
        return steps;
    }

    /** {@return the violations that the plan does not fix, or fixes only in part} */
    public List<LeftOut> leftOut() {
        return leftOut;
    }

    /**
     * A violation that the plan does not fix.
     *
     * @param drift the violation
     * @param obstacle what keeps the plan from fixing it
     * @param reason why it is not fixed
     */
    public record LeftOut(AccessDrift drift, Obstacle obstacle, Reason reason) implements Problem {
        /** What keeps a plan from fixing a violation. */
        public enum Obstacle {
            /** Quorate has no fix for it. The reason is the remedy of the violation. */
            NO_FIX,
            /** The mode does not allow the fix. */
            MODE,
            /** The fix needs a consent. */
            CONSENT,
            /** The fix would create the first ACL of a resource. The reason says whom that may lock out. */
            FIRST_ACL,
            /** The fix would lock the caller out. */
            LOCKOUT,
            /** The fix must wait for another that is left out. */
            OTHER_FIX
        }

        /**
         * {@return a violation that Quorate cannot fix}
         *
         * @param drift the violation
         */
        public static LeftOut withoutFix(AccessDrift drift) {
            return new LeftOut(drift, Obstacle.NO_FIX, drift.toProblem().withMessage(drift.remedy()));
        }

        @Override
        public Kind kind() {
            return reason.kind();
        }

        @Override
        public Subject subject() {
            return reason.subject();
        }

        @Override
        public Optional<Class<? extends Throwable>> errorType() {
            return reason.errorType();
        }

        /** {@return {@code WARNING}, because the rest of the plan can be applied} */
        @Override
        public Level level() {
            return Level.WARNING;
        }

        @Override
        public String message() {
            return Text.printable(
                    "will not change " + drift.subject() + ": " + drift.describe() + " (" + reason.message() + ")");
        }
    }

    /**
     * Returns a part of this plan, with all its checks: a step that needs one of the others is refused. The part lists no violation as left
     * out, and its ticket covers none of the other steps.
     *
     * @param selection selects the steps to keep
     * @return the plan with only those steps
     */
    @CheckReturnValue
    public AccessChanges only(Predicate<? super AccessStep> selection) {
        List<AccessStep> kept = steps.stream().filter(selection).toList();
        return new AccessChanges(
                clusterId, kept, List.of(), basis, approvalOfSteps, () -> approvalOfSteps.apply(kept), Set::of);
    }

    AccessPlanBasis basis() {
        return basis;
    }

    /**
     * Finds the steps that would lock the caller out of the cluster, given the cluster's current ACLs. A cluster resource that may be
     * open without ACLs counts as open here; applying the plan tests that before it removes the last ACLs.
     *
     * @param now the current access state
     * @param caller the principal that will apply the changes
     * @return the reason for each such step; empty if the caller keeps the permissions that it needs
     */
    public Map<AccessStep, String> lockOut(AccessState now, Caller caller) {
        LockOut found = LockOut.of(now, steps, caller);
        return found.steps().stream().collect(Collectors.toUnmodifiableMap(step -> step, _ -> found.reason()));
    }

    /**
     * Finds the steps that are not yet safe to apply, because another step is not done or the cluster has changed since planning. An ACL
     * step is unsafe if it would grant access that neither the existing ACLs nor the policy grant. A quota step is unsafe if it would
     * tighten a limit without your consent.
     *
     * @param before the access state observed before the first step
     * @param done the steps that have succeeded since that observation
     * @return the reason for each unsafe step; all other steps may be applied, in any order
     */
    public Map<AccessStep, Reason> waiting(AccessState before, Collection<AccessStep> done) {
        List<AclBinding> acls = before.access().acls().orElse(List.of());
        AclGuard guard = new AclGuard(AclGuard.after(acls, done), steps, basis, before.withoutAcls());
        QuotaEffect effect = QuotaComparison.effectOf(before.access().quotas().orElse(List.of()), steps);
        Map<AccessStep, Reason> reasons = new HashMap<>();
        for (AccessStep step : steps) {
            if (!(step instanceof AccessStep.ChangeLimit limit)) {
                guard.objection(step).ifPresent(reason -> reasons.put(step, reason));
            } else if (!basis.isGiven().test(new AccessConsent(QuotaComparison.subject(limit), Risk.AVAILABILITY))) {
                effect.tightening(limit.toQuotaChange())
                        .ifPresent(how -> reasons.put(
                                step, Reason.outdated(step.subject(), "other quotas have changed: " + how)));
            }
        }
        return Map.copyOf(reasons);
    }

    /**
     * Finds the ALLOW ACLs of this plan that have no effect, because a DENY that was created since planning entirely overrides them. A
     * narrower DENY is taken as a deliberate exception.
     *
     * @param now the current access state
     * @return a violation for each such ALLOW
     */
    public List<AccessDrift> cancelledGrants(AccessState now) {
        List<AclBinding> acls = now.access().acls().orElse(List.of());
        Set<AclBinding> expected = basis.target();
        AclIndex unexpected = new AclIndex(AclGuard.after(acls, steps).stream()
                .filter(acl -> !expected.contains(acl))
                .toList());
        return steps.stream()
                .flatMap(step -> step instanceof AccessStep.CreateAcl create
                        ? AclEdits.driftIfCancelledByDeny(create.acl(), unexpected).stream()
                        : Stream.empty())
                .toList();
    }

    /**
     * Reports the planned action, the reason and the risk for each difference.
     *
     * @param report the differences between the cluster and the policy, from which this plan was made
     * @param outcomes the outcomes of finished steps, with any details; other steps are reported as planned
     * @return an entry for each difference, for a {@link PlanReport}
     */
    public List<PlanReport.Entry> explain(AccessReport report, Map<AccessStep, PlanReport.Decision> outcomes) {
        return AccessEntries.of(report, this, outcomes);
    }

    /** {@return a human-readable plan, with a line for each step and for each violation that is not fixed} */
    @Override
    public String describe() {
        if (steps.isEmpty() && leftOut.isEmpty()) {
            return "Nothing to change.";
        }
        List<String> lines =
                new ArrayList<>(Repeats.same(steps, AccessChanges::resource, step -> "will " + text(step)));
        lines.addAll(Repeats.same(leftOut, AccessChanges::leftOutName, LeftOut::message));
        return Lines.join(lines);
    }

    /**
     * The resource name by which {@link #describe} merges otherwise equal lines. Empty for a quota, and for the wildcard, which is always
     * shown.
     */
    private static String resource(AccessStep step) {
        String name = switch (step) {
            case AccessStep.CreateAcl create -> create.acl().pattern().name();
            case AccessStep.RemoveAcl remove -> remove.acl().pattern().name();
            case AccessStep.ChangeLimit _ -> "";
        };
        return name.equals("*") ? "" : name;
    }

    private static String leftOutName(LeftOut left) {
        return left.drift().steps().stream()
                .filter(step -> !(step instanceof AccessStep.ChangeLimit))
                .findFirst()
                .map(AccessChanges::resource)
                .orElse(left.drift().subject());
    }

    String text(AccessStep step) {
        return step.describe() + warning(step).map("; warning: "::concat).orElse("");
    }

    private Optional<String> warning(AccessStep step) {
        return Optional.ofNullable(basis.warnings().get(step));
    }

    @Override
    protected JsonObject addDetails(JsonObject json) {
        return json.put("clusterId", clusterId)
                .put("steps", JsonParts.array(steps, step -> JsonObject.of("text", text(step))))
                .put(
                        "leftOut",
                        JsonParts.array(
                                leftOut,
                                left -> JsonObject.of("subject", left.drift().subject())
                                        .put("risk", left.drift().risk())
                                        .put("text", left.drift().describe())
                                        .put("reason", left.reason().message())));
    }

    @Override
    public boolean isExecutable() {
        return true;
    }

    @Override
    public List<Finding> findings() {
        Stream<String> ofSteps = steps.stream().flatMap(step -> warning(step).stream());
        return Stream.<Finding>concat(problems().stream(), Finding.of(List.of(), ofSteps.toList()).stream())
                .toList();
    }

    /** {@return a problem for each violation that is left out} Those that only the mode leaves out come last. */
    @Override
    public List<LeftOut> problems() {
        return leftOut.stream()
                .sorted(Comparator.comparing(left -> left.obstacle() == LeftOut.Obstacle.MODE))
                .toList();
    }

    @Override
    protected Approval approval() {
        return approval.get();
    }

    @Override
    protected Set<Consent> findMissingConsents() {
        return missingConsents.get();
    }

    @Override
    public SortedMap<String, String> facts() {
        PlanFacts facts = new PlanFacts("access", clusterId);
        for (AccessStep step : steps) {
            switch (step) {
                case AccessStep.CreateAcl create -> facts.putAcl(create.acl(), "create");
                case AccessStep.RemoveAcl remove -> facts.putAcl(remove.acl(), "remove");
                case AccessStep.ChangeLimit limit ->
                    facts.putQuotaChange(limit.entity(), limit.key(), limit.from(), limit.to());
            }
        }
        return facts.toMap();
    }
}
