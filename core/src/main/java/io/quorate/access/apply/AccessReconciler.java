// SPDX-License-Identifier: Apache-2.0
package io.quorate.access.apply;

import io.quorate.access.AccessChanges;
import io.quorate.access.AccessConsent;
import io.quorate.access.AccessDrift;
import io.quorate.access.AccessPolicy;
import io.quorate.access.AccessReport;
import io.quorate.access.AccessState;
import io.quorate.access.AccessState.WithoutAcls;
import io.quorate.access.AccessStep;
import io.quorate.access.Caller;
import io.quorate.backup.AccessBackup;
import io.quorate.backup.internal.observe.SeenAccess;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.internal.acl.FirstAcls;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.context.FeatureContext;
import io.quorate.internal.planning.ClusterMismatch;
import io.quorate.internal.poll.Poller;
import io.quorate.internal.text.Text;
import io.quorate.observe.ClusterObservationException;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.Section;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.result.ChangeResult;
import io.quorate.result.CombinedResult;
import io.quorate.result.Consent;
import io.quorate.result.OperationResult;
import io.quorate.topic.Mode;
import io.quorate.topic.PlanReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares a cluster's ACLs, quotas and SCRAM users with a policy, and applies the changes that you allow.
 *
 * <pre>{@code
 * AccessReconciler access = AccessReconciler.using(admin).as(Caller.of("User:deployer"));
 * AccessChanges changes = access.plan(policy, Mode.CREATE_MISSING, Set.of());
 * System.out.println(changes.describe()); // nothing has been changed yet
 * access.applyPlan(changes).requireSuccess();
 * }</pre>
 *
 * <p>Undeclared ACLs and quotas are kept, unless the policy {@linkplain AccessPolicy#owned() owns} them and you pass an
 * {@link AccessConsent} for their removal. A policy owns the resources and quota entities whose names match its ownership patterns.
 * Permissions are granted before others are revoked. Each planned change is a step. If the state that a step depends on has changed since
 * planning, the step is refused. A step that would lock the caller out of the cluster is also refused.
 *
 * <p>Reading needs {@code DESCRIBE} and {@code DESCRIBE_CONFIGS} on the cluster; changes need {@code ALTER} and {@code ALTER_CONFIGS}.
 * SCRAM users need Kafka 2.7 or later (KIP-554), and quotas need Kafka 2.6 or later (KIP-546).
 *
 * <p>Thread-safe. The caller owns the {@code Admin} and closes it.
 *
 * <p>One operation can imply another: for example, {@code READ} implies {@code DESCRIBE}. This affects ALLOW ACLs as follows:
 *
 * <ul>
 *   <li>If the policy declares {@code DESCRIBE}, an existing {@code READ} ACL for the same principal, host and resource is enough.
 *   <li>If the policy declares {@code READ}, an existing {@code DESCRIBE} ACL is treated as declared too, and is not reported.
 *   <li>An undeclared wildcard ACL or an undeclared ACL for {@code ALL} operations is not enough, because whoever created that broader ACL
 *       could remove it. The reconciler still creates the declared ACL.
 * </ul>
 *
 * <p>With {@code allow.everyone.if.no.acl.found=true}, a resource without ACLs is open to everyone, and its first ACL locks other
 * principals out. Brokers report whether that config is set, but hide its value. The reconciler therefore assumes that such resources are
 * open if the config is set at all, or if broker configs cannot be read. To create the first ACL on an open resource, pass an
 * {@link AccessConsent} that names the ACL's principal and the risk {@code AVAILABILITY}. You also need this consent if someone deletes the
 * resource's ACLs after planning; without it, the step that creates the ACL is refused as stale.
 *
 * <p>A caller who is no super user keeps control of a cluster resource without ACLs only if that config is true. Before it removes the last
 * ACLs of that resource, the reconciler therefore describes an unused topic name that no ACL covers. If a broker denies that, or if there
 * is no such name, the removal of the ALLOW ACLs is refused. The test assumes that all brokers and controllers have the same value.
 *
 * <p>Brokers before Kafka 4.4 store an ACL whose host is a CIDR range, but never apply it. From Kafka 4.4 on, brokers enforce it at any
 * {@code metadata.version}, even if it was stored while earlier brokers ignored it. They accept a new one only from 4.4-IV1 on. If the
 * cluster's metadata version is lower or cannot be read, the reconciler therefore creates no ACL with a CIDR host, and skips the steps that
 * rely on one. It never assumes that a stored one has no effect. When ACLs are compared, a CIDR range is assumed to overlap every other host.
 *
 * <p>For each quota key, a client gets the value of the first of these entities that sets the key: (user, client id), (user, default client
 * id), (user), (default user, client id), (default user, default client id), (default user), (client id), (default client id). An IP
 * address without a quota gets the default IP quota. The reconciler tightens a quota only with your consent. A step tightens a quota if it
 * leaves any client with a lower value, or makes a client share its quota with more clients. Removing a quota can also count as tightening.
 * A custom {@code client.quota.callback.class} is not considered.
 */
public final class AccessReconciler {
    private static final Duration SEEN_WITHIN = Duration.ofSeconds(10);
    private static final Logger LOG = LoggerFactory.getLogger(AccessReconciler.class);

    private final FeatureContext context;
    private final Caller caller;

    private AccessReconciler(FeatureContext context, Caller caller) {
        this.context = context;
        this.caller = Objects.requireNonNull(caller, "caller");
    }

    /**
     * Returns a reconciler with a call timeout of 10 s. The reconciler does not know which principal the client logs in as, so it refuses
     * any change that would revoke any principal's permission to describe or alter the cluster. Use {@link #as} to specify the principal.
     *
     * @param admin a client of the cluster; the caller closes it
     * @return the reconciler
     */
    public static AccessReconciler using(Admin admin) {
        return new AccessReconciler(FeatureContext.withDefaults(admin));
    }

    /**
     * For Quorate's own use. Call {@code quorate.policy()} instead.
     *
     * @param context the settings of the {@code Quorate}
     */
    public AccessReconciler(FeatureContext context) {
        this(context, Caller.unknown());
    }

    /**
     * Reads the cluster's ACLs, quotas and users. Changes nothing.
     *
     * @return the observed state; anything that could not be read is reported as a {@link Gap}, with the cause
     * @throws ClusterObservationException if no broker responds
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public AccessState observe() {
        return state(observeCluster(EnumSet.of(Section.BROKER_CONFIGS)), new SeenAccess(context.calls()).observe());
    }

    private ClusterState observeCluster(Set<Section> sections) {
        return new ClusterObserver.Builder(context).sections(sections).build().observe();
    }

    private static AccessState state(ClusterState cluster, AccessBackup access) {
        return new AccessState(
                cluster.clusterId(),
                access,
                FirstAcls.mayBeOpenWithoutAcls(cluster) ? WithoutAcls.PERHAPS_ALLOWED : WithoutAcls.DENIED);
    }

    /**
     * Reads the cluster's ACLs, quotas and users and compares them with the policy. Changes nothing.
     *
     * @param policy the declared policy
     * @return all differences
     * @throws ClusterObservationException if no broker responds
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public AccessReport observe(AccessPolicy policy) {
        // A caller that declares no access may lack the permission to read it, so do not ask.
        if (policy.isEmpty()) {
            return policy.validate(state(observeCluster(EnumSet.noneOf(Section.class)), AccessBackup.notAsked()));
        }
        ClusterState cluster = observeCluster(EnumSet.of(Section.BROKER_CONFIGS, Section.FEATURES));
        return policy.validate(state(cluster, new SeenAccess(context.calls()).observe()), cluster.features());
    }

    /**
     * Reads the cluster's ACLs, quotas and users and plans what {@link #applyPlan(AccessChanges)} would do. Changes nothing.
     *
     * @param policy the declared policy
     * @param mode the allowed changes
     * @param consents the accepted risks
     * @return the changes, to review and apply
     * @throws ClusterObservationException if no broker responds
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public AccessChanges plan(AccessPolicy policy, Mode mode, Set<? extends Consent> consents) {
        return observe(policy).plan(mode, consents, caller);
    }

    /**
     * Plans the changes that fix the observed differences and explains each change, for use as a pull request check. Changes nothing in the
     * cluster. Brokers validate each quota step without applying it, provided that the client's own principal may alter quotas. Otherwise,
     * the returned entry for that step says that the step was not validated.
     *
     * @param report the report from {@link #observe(AccessPolicy)}
     * @param mode the allowed changes
     * @param consents the accepted risks
     * @return an entry for each difference. An entry is {@code FAILED} if brokers would reject its step
     */
    public List<PlanReport.Entry> check(AccessReport report, Mode mode, Set<? extends Consent> consents) {
        AccessChanges changes = report.plan(mode, consents, caller);
        return changes.explain(report, new AccessWrites(context.calls()).validate(changes.steps()));
    }

    /**
     * Reads the cluster's ACLs, quotas and users, applies the allowed changes, and then reads the cluster again.
     *
     * @param policy the declared policy
     * @param mode the allowed changes
     * @param consents the accepted risks
     * @return the differences that were found, the changes that were made, and the differences that remain
     * @throws ClusterObservationException if no broker responds
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted; completed changes are not rolled back
     */
    public AccessResult apply(AccessPolicy policy, Mode mode, Set<? extends Consent> consents) {
        AccessReport before = observe(policy);
        AccessChanges changes = before.plan(mode, consents, caller);
        List<AccessStepResult> results =
                run(changes, AccessReconciler::warnOfUnseen).steps();
        return new AccessResult(before, changes, results, results.isEmpty() ? before : observe(policy));
    }

    private static void warnOfUnseen(List<String> unseen) {
        LOG.warn("Changed access, but brokers did not report it within {}: {}", SEEN_WITHIN, unseen);
    }

    /** The result of each step, and the grants that a DENY has cancelled since planning. */
    private record Applied(List<AccessStepResult> steps, List<AccessDrift> cancelledGrants) {}

    private Applied run(AccessChanges changes, Consumer<List<String>> ifUnseen) {
        if (changes.steps().isEmpty()) {
            return new Applied(List.of(), List.of());
        }
        AccessState now = observe();
        Optional<Reason> mismatch = ClusterMismatch.find(changes.clusterId(), now.clusterId());
        if (mismatch.isPresent()) {
            return new Applied(
                    changes.steps().stream()
                            .map(step -> new AccessStepResult(step, AccessStepResult.Outcome.REFUSED_STALE, mismatch))
                            .toList(),
                    List.of());
        }
        AdminCalls calls = context.calls();
        List<AccessStepResult> results = new AccessRun(
                        new AccessWrites(calls)::write, () -> OpenAccessProbe.findObjection(calls, now), now, changes)
                .apply(caller);
        awaitReportedByBrokers(
                results.stream()
                        .filter(AccessStepResult::isSuccess)
                        .map(AccessStepResult::step)
                        .toList(),
                ifUnseen);
        return new Applied(results, changes.cancelledGrants(now));
    }

    /** A plan without steps reads nothing else, and its success would claim that the other cluster is as declared. */
    private Optional<CombinedResult> refuseEmptyPlanOfOtherCluster(AccessChanges changes) {
        return changes.steps().isEmpty()
                ? ClusterMismatch.find(
                                changes.clusterId(),
                                observeCluster(EnumSet.noneOf(Section.class)).clusterId())
                        .map(reason -> OperationResult.allOf(
                                List.of(ChangeResult.notMade("Did not change access: " + reason.message(), reason))))
                : Optional.empty();
    }

    /**
     * Applies changes that were planned earlier, and waits at most 10 s until brokers report them. A plan for another cluster is refused.
     *
     * @param changes the plan
     * @return a result that is successful if every step was applied, the plan fixes every policy violation, and no DENY that was created
     *     since planning entirely overrides one of its ALLOW ACLs
     */
    public CombinedResult applyPlan(AccessChanges changes) {
        return refuseEmptyPlanOfOtherCluster(changes)
                .orElseGet(() -> summary(changes, run(changes, AccessReconciler::warnOfUnseen), List.of()));
    }

    /** As {@link #applyPlan}, and no success unless brokers report every change. */
    CombinedResult applyAndConfirm(AccessChanges changes) {
        Optional<CombinedResult> refusal = refuseEmptyPlanOfOtherCluster(changes);
        if (refusal.isPresent()) {
            return refusal.get();
        }
        List<OperationResult> doubts = new ArrayList<>();
        Applied applied = run(
                changes,
                unseen -> doubts.add(AccessOutcomes.unconfirmed(
                        new Subject.Cluster(),
                        "Not confirmed within " + SEEN_WITHIN.toSeconds() + " s: " + String.join("; ", unseen))));
        return summary(changes, applied, doubts);
    }

    private static CombinedResult summary(AccessChanges changes, Applied applied, List<OperationResult> doubts) {
        List<OperationResult> results = new ArrayList<>(applied.steps());
        results.addAll(doubts);
        List<OperationResult> ofMode = new ArrayList<>();
        Stream.concat(
                        changes.leftOut().stream(),
                        applied.cancelledGrants().stream().map(AccessChanges.LeftOut::withoutFix))
                .forEach(left -> {
                    String text = "Not done: " + left.drift().subject() + ": "
                            + left.drift().describe() + " (" + left.reason().message() + ")";
                    OperationResult result =
                            ChangeResult.notMade(text, left.reason().withMessage(Text.printable(text)));
                    results.add(result);
                    if (left.obstacle() == AccessChanges.LeftOut.Obstacle.MODE) {
                        ofMode.add(result);
                    }
                });
        String text = OperationResult.allOf(results).describe();
        // What the mode leaves out comes last, so that a more specific problem decides.
        results.sort(Comparator.comparing(new HashSet<>(ofMode)::contains));
        return new CombinedResult(text, results);
    }

    /**
     * Waits until brokers report the completed steps, so that the next read does not return the old state: brokers learn of a change
     * shortly after the controller. After a timeout, passes the unconfirmed steps to the callback.
     */
    private void awaitReportedByBrokers(List<AccessStep> done, Consumer<List<String>> ifUnseen) {
        Poller.Result<List<String>> unseen = Poller.every(Duration.ofMillis(200), context.time())
                .timeout(SEEN_WITHIN)
                .until(
                        "changed ACLs and quotas",
                        () -> new StepStates(new SeenAccess(context.calls()).observe()).unseen(done),
                        List::isEmpty);
        if (!unseen.isMet()) {
            ifUnseen.accept(unseen.last());
        }
    }

    /** {@return the principal that applies the changes} */
    public Caller caller() {
        return caller;
    }

    /**
     * {@return a copy that knows the calling principal, so that no change locks that principal out of the cluster}
     *
     * @param who the principal that the client logs in as
     */
    public AccessReconciler as(Caller who) {
        return new AccessReconciler(context, who);
    }
}
