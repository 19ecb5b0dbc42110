// SPDX-License-Identifier: Apache-2.0
package io.quorate.access.apply;

import io.quorate.access.AccessChanges;
import io.quorate.access.AccessConsent;
import io.quorate.access.AccessDrift;
import io.quorate.access.AccessReport;
import io.quorate.access.AccessState;
import io.quorate.access.Caller;
import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.Observed;
import io.quorate.internal.acl.AclText;
import io.quorate.internal.admin.RequiredReads;
import io.quorate.internal.context.FeatureContext;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.Section;
import io.quorate.result.Consent;
import io.quorate.result.OperationResult;
import io.quorate.topic.Mode;
import io.quorate.topic.Risk;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;

/**
 * Individual changes to ACLs and SCRAM passwords. To reconcile a cluster with a full declaration of its ACLs, use {@link AccessReconciler}.
 *
 * <pre>{@code
 * AccessOperations access = quorate.access().as(Caller.of("User:admin"));
 * access.setPassword("shop", ScramMechanism.SCRAM_SHA_512, password).requireSuccess();
 * AccessChanges plan = access.planAdd(AccessGrant.toUser("shop").role(AccessRole.READ_TOPICS, "orders").build().acls());
 * access.apply(plan).requireSuccess();
 * }</pre>
 *
 * <p>Reading needs {@code DESCRIBE} on the cluster, and changes need {@code ALTER}. A risky change needs your consent, which you pass as an
 * {@link AccessConsent} or a {@link Risk}. Some risks depend on broker configs, such as {@code allow.everyone.if.no.acl.found}. Without
 * {@code DESCRIBE_CONFIGS} on the cluster, Quorate cannot rule those risks out, so more changes need consent. Password operations need
 * Kafka 2.7 or later, or 3.5 or later in KRaft mode.
 *
 * <p>Every method that calls the cluster throws {@link io.quorate.error.OperationInterruptedException} if the thread is interrupted.
 * Methods that plan or apply ACLs throw {@link io.quorate.observe.ClusterObservationException} if no broker responds. Thread-safe.
 *
 * <p>If an existing DENY entirely overrides a new ALLOW, the ALLOW is still created, but the result is a failure. That includes a DENY
 * that was created after the plan.
 *
 * <p>A password must not be empty or end with a line break. You can set a password even if no listener has its SCRAM mechanism enabled.
 * Passwords never appear in results or logs.
 */
public final class AccessOperations {
    private final FeatureContext context;
    private final Caller caller;
    private final Set<String> brokerUsers;

    private AccessOperations(FeatureContext context, Caller caller, Set<String> brokerUsers) {
        this.context = context;
        this.caller = Objects.requireNonNull(caller, "caller");
        this.brokerUsers = brokerUsers;
    }

    /**
     * For Quorate's own use. Call {@code quorate.access()} instead.
     *
     * @param context the settings of the {@code Quorate}
     */
    public AccessOperations(FeatureContext context) {
        this(context, Caller.unknown(), Set.of());
    }

    /**
     * Names the caller, so that no change locks the caller out. The caller is the principal of the admin client. You must name it because
     * Kafka does not tell a client its own principal.
     *
     * @param who the principal that the client logs in as
     * @return a copy that protects that caller
     */
    public AccessOperations as(Caller who) {
        return new AccessOperations(context, who, brokerUsers);
    }

    /**
     * Names the SCRAM users that brokers log in as. Brokers do not expose these names. If inter-broker authentication uses SCRAM and these
     * users are not named, replacing or deleting any password of that mechanism needs consent to {@link Risk#AVAILABILITY}.
     *
     * @param users their names, without {@code User:}
     * @return a copy that protects these users
     */
    public AccessOperations brokersLogInAs(String... users) {
        return new AccessOperations(context, caller, Set.copyOf(Arrays.asList(users)));
    }

    /**
     * Lists ACLs. Changes nothing.
     *
     * @param filter selects the ACLs; with {@code PatternType.MATCH}, it selects all ACLs that apply to a name, including prefixed and
     *     wildcard ACLs
     * @return the ACLs, sorted by their text
     * @throws io.quorate.cluster.ClusterReadException if they could not be read, for example because the cluster has no authorizer
     */
    public List<AclBinding> listAcls(AclBindingFilter filter) {
        if (filter.isUnknown()) {
            throw new IllegalArgumentException("The filter has an UNKNOWN part: " + filter);
        }
        return RequiredReads.orThrow(
                "ACLs",
                () -> context.calls().access().describeAcls(filter).get().stream()
                        .sorted(Comparator.comparing(AclText::of))
                        .toList());
    }

    /**
     * Plans to add ACLs. Changes nothing. Adding a DENY needs consent to {@link Risk#AVAILABILITY} for the ACL's principal. A resource
     * without ACLs may be open to everybody ({@code allow.everyone.if.no.acl.found}). The first ACL on an open resource may lock out all
     * other principals, so adding it also needs consent to {@code AVAILABILITY}. Give that consent for the new ACL's principal, not for the
     * principals that may be locked out.
     *
     * @param acls the ACLs, for example those of an {@link io.quorate.access.AccessGrant}
     * @param consents the risks that you accept
     * @return the steps, and the changes that are left out, with the reasons
     * @throws IllegalArgumentException if an ACL could never match, for example because its host is a name instead of an IP address
     */
    public AccessChanges planAdd(Collection<AclBinding> acls, Consent... consents) {
        return plan(reconciler().observe(), acls, List.of(), consents);
    }

    /**
     * Plans to remove exactly these ACLs. Changes nothing. Each removal needs consent to {@link Risk#UNKNOWN_OWNER} for the ACL's
     * principal, because someone may have added the ACL deliberately. Quorate expects to find at least one of the given ACLs for each pair
     * of principal and resource. If it finds none, a name may be misspelled, so applying the plan reports a failure.
     *
     * @param acls the ACLs; an empty collection removes nothing
     * @param consents the risks that you accept
     * @return the steps, and the changes that are left out, with the reasons
     */
    public AccessChanges planRemove(Collection<AclBinding> acls, Consent... consents) {
        return plan(reconciler().observe(), List.of(), acls, consents);
    }

    /**
     * Plans to remove the ACLs that currently match a filter. Needs the same consents as {@link #planRemove(Collection, Consent...)}.
     * Changes nothing. If no ACL matches, applying the plan reports a failure, so that a misspelled filter is not mistaken for revoked
     * access.
     *
     * @param filter selects the ACLs
     * @param consents the risks that you accept
     * @return the steps, and the changes that are left out, with the reasons
     */
    public AccessChanges planRemove(AclBindingFilter filter, Consent... consents) {
        AccessState state = reconciler().observe();
        List<AclBinding> matching = state.access().acls().orElse(List.of()).stream()
                .filter(filter::matches)
                .toList();
        if (matching.isEmpty() && state.access().acls().isComplete()) {
            String remedy = "check the filter";
            AccessDrift none = new AccessDrift(
                    AccessDrift.Kind.UNDECLARED_RIGHT, "ACLs", "no ACL matches " + filter, remedy, List.of());
            return new AccessReport(state, List.of(none)).plan(Mode.RECONCILE, Set.of(), caller);
        }
        return plan(state, List.of(), matching, consents);
    }

    private AccessChanges plan(
            AccessState state, Collection<AclBinding> present, Collection<AclBinding> absent, Consent... consents) {
        Observed<ClusterFeatures> features = new ClusterObserver.Builder(context)
                .sections(EnumSet.of(Section.FEATURES))
                .build()
                .observe()
                .features();
        return state.compareAcls(present, absent, features)
                .plan(Mode.RECONCILE, Set.copyOf(Arrays.asList(consents)), caller);
    }

    /**
     * Applies the steps of a plan as {@link AccessReconciler#applyPlan} does. The steps are applied even if the plan left out some of the
     * requested changes. A plan for another cluster is refused.
     *
     * @param plan the plan from {@link #planAdd} or {@code planRemove}
     * @return a success if nothing was left out, every step was applied, and a subsequent read confirmed the changes
     */
    public OperationResult apply(AccessChanges plan) {
        return reconciler().applyAndConfirm(plan);
    }

    private AccessReconciler reconciler() {
        return new AccessReconciler(context).as(caller);
    }

    /**
     * Lists the SCRAM users, by the names with which they log in. Changes nothing.
     *
     * @return the mechanisms and their iteration counts, by user name
     * @throws io.quorate.cluster.ClusterReadException if they could not be read
     */
    public SortedMap<String, List<ScramCredentialInfo>> listUsers() {
        return RequiredReads.orThrow("SCRAM users", passwords()::users);
    }

    /**
     * Creates or replaces a password. A new password gets 4,096 iterations, which is Kafka's default. A replaced password keeps its
     * iteration count. Your consent is required to replace the password of the {@linkplain #as caller}, or a password that brokers
     * {@linkplain #brokersLogInAs might be using to log in}.
     *
     * @param user the name, without {@code User:}
     * @param mechanism the mechanism; each has its own password
     * @param password the password; must not be empty
     * @param accepted the risks that you accept; pass {@link Risk#AVAILABILITY} to give your consent
     * @return a success if the controller has stored the password and a broker lists the credential; other brokers may lag briefly
     * @throws IllegalArgumentException if the name, the mechanism or the password is invalid
     */
    public OperationResult setPassword(String user, ScramMechanism mechanism, String password, Risk... accepted) {
        return passwords().set(user, mechanism, Optional.empty(), password, acceptsAvailabilityRisk(accepted));
    }

    /**
     * Sets a password as {@link #setPassword(String, ScramMechanism, String, Risk...)} does, but with the given iteration count.
     *
     * @param user the name, without {@code User:}
     * @param credential the mechanism and the iteration count. The count must be from 4,096 to 16,384
     * @param password the password; must not be empty
     * @param accepted the risks that you accept; pass {@link Risk#AVAILABILITY} to give your consent
     * @return the result
     * @throws IllegalArgumentException if the name, the credential or the password is invalid
     */
    public OperationResult setPassword(String user, ScramCredentialInfo credential, String password, Risk... accepted) {
        return passwords()
                .set(
                        user,
                        credential.mechanism(),
                        Optional.of(credential.iterations()),
                        password,
                        acceptsAvailabilityRisk(accepted));
    }

    /**
     * Deletes a SCRAM credential. Open connections and ACLs are unaffected. The deletion is refused if the credential belongs to the caller
     * or to a {@linkplain #brokersLogInAs broker}. Every deletion is refused until you name the caller with {@link #as}.
     *
     * <p>A KRaft node without a metadata snapshot can lose all users of the mechanism at its first start after a deletion. So if another
     * user has the mechanism, and the cluster is visibly younger than its {@code metadata.log.max.snapshot.interval.ms} (one hour by
     * default), the deletion needs consent to {@link Risk#AVAILABILITY}. If the age or the interval cannot be read, it needs none.
     *
     * @param user the name, without {@code User:}
     * @param mechanism the mechanism
     * @param accepted the risks that you accept. If you have not named the brokers' users with {@link #brokersLogInAs}, and brokers might
     *     log in with this credential, you must pass {@link Risk#AVAILABILITY}
     * @return a success if the credential existed and is no longer listed
     * @throws IllegalArgumentException if the name is blank or the mechanism unknown
     */
    public OperationResult deletePassword(String user, ScramMechanism mechanism, Risk... accepted) {
        return passwords().delete(user, mechanism, acceptsAvailabilityRisk(accepted));
    }

    private static boolean acceptsAvailabilityRisk(Risk... accepted) {
        return Arrays.asList(accepted).contains(Risk.AVAILABILITY);
    }

    private Passwords passwords() {
        return new Passwords(context.calls(), context.time(), new PasswordGuard(caller, brokerUsers));
    }
}
