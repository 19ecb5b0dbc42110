// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.internal.config.BrokerKeys;
import io.quorate.internal.document.JsonObject;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.planning.Approval;
import io.quorate.internal.planning.PlanFacts;
import io.quorate.internal.text.ReadableTimes;
import io.quorate.problem.Finding;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.result.AbstractPlan;
import io.quorate.upgrade.internal.secret.Secrets;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.plan.internal.FindingText;
import io.quorate.upgrade.plan.internal.SafetyFacts;
import io.quorate.upgrade.plan.internal.UpgradePlanBuilder;
import io.quorate.upgrade.plan.internal.preflight.SettingRisks;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.UpgradePath;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The steps of an upgrade or a rolling restart, and whether they can be started. Immutable; planning changes nothing in the cluster.
 *
 * <p>A plan consists of {@linkplain Roll rolls}. Each roll is one rolling restart, which takes the nodes one {@linkplain NodeRole role} at
 * a time (controller, combined node or broker). The nodes of a role are divided into {@linkplain Wave waves} of nodes that restart
 * together. A run of the plan keeps the order of the roles, but the planned waves are only a forecast. Before every stop, the run decides
 * again which nodes restart next, and checks which controller is active, because that controller restarts last.
 *
 * <p>{@link #toJson()} adds {@code clusterId}, {@code nodes}, {@code preflight} and {@code text}; see {@code docs/json.md}. That form is
 * for display and approval; {@code UpgradePlanJson} writes a form that can be read back and started.
 */
public final class UpgradePlan extends AbstractPlan {
    static {
        UpgradePlanBuilder.registerConstructor(UpgradePlan::new);
    }

    private final String clusterId;
    private final Era era;
    private final UpgradeRequest request;
    private final Map<Integer, DetectedVersion> versions;
    private final Map<Integer, NodeRole> roles;
    private final UpgradePath path;
    private final List<Roll> rolls;
    private final List<FinalizationStep> finalization;
    private final PointOfNoReturn pointOfNoReturn;
    private final PreflightReport preflight;
    private final RoundCount rounds;
    private final Rollback rollbackBefore;
    private final Rollback rollbackAfter;
    private final Map<String, String> previousSettings;
    private final Map<String, String> pinChanges;

    private UpgradePlan(UpgradePlanBuilder.Parts parts) {
        this.previousSettings = Collections.unmodifiableMap(new TreeMap<>(parts.previousSettings()));
        this.pinChanges = Collections.unmodifiableMap(new TreeMap<>(parts.pinChanges()));
        this.clusterId = parts.clusterId();
        this.era = parts.era();
        this.request = parts.request();
        this.versions = Map.copyOf(parts.versions());
        this.path = parts.path();
        this.rolls = List.copyOf(parts.rolls());
        Map<Integer, NodeRole> all = new TreeMap<>(parts.roles());
        rolls.forEach(roll -> roll.steps().forEach(step -> all.put(step.nodeId(), step.role())));
        this.roles = Collections.unmodifiableMap(all);
        this.finalization = List.copyOf(parts.finalization());
        this.pointOfNoReturn = parts.pointOfNoReturn();
        this.preflight = parts.preflight();
        this.rounds = parts.rounds();
        this.rollbackBefore = parts.rollbackBefore();
        this.rollbackAfter = parts.rollbackAfter();
    }

    /** {@return the id of the cluster that the plan is for} */
    public String clusterId() {
        return clusterId;
    }

    /** {@return whether the cluster uses ZooKeeper or KRaft} */
    public Era era() {
        return era;
    }

    /** {@return the request that was planned} */
    public UpgradeRequest request() {
        return request;
    }

    /** {@return the release that each node of the plan ran when the plan was made, by node id} */
    public Map<Integer, DetectedVersion> versions() {
        return versions;
    }

    /** {@return the upgrade path from the current release to the target, or why there is none} */
    public UpgradePath path() {
        return path;
    }

    /** {@return the rolling restarts in order; empty if there is no direct upgrade path} */
    public List<Roll> rolls() {
        return rolls;
    }

    /**
     * {@return the steps that raise feature levels after the restarts, in order} The list is empty in ZooKeeper mode, for an upgrade to a
     * patch release, and for a plain rolling restart.
     */
    public List<FinalizationStep> finalization() {
        return finalization;
    }

    /** {@return the step after which the upgrade cannot be rolled back} */
    public PointOfNoReturn pointOfNoReturn() {
        return pointOfNoReturn;
    }

    /** {@return the findings of the preflight checks} */
    public PreflightReport preflight() {
        return preflight;
    }

    /** {@return the predicted number of waves in one roll, and a lower bound for that number} */
    public RoundCount rounds() {
        return rounds;
    }

    /** {@return how to roll back during or after the first roll, as long as nothing has been finalized} */
    public Rollback rollbackBeforeFinalization() {
        return rollbackBefore;
    }

    /** {@return how to roll back after finalization, or why that is not possible} */
    public Rollback rollbackAfterFinalization() {
        return rollbackAfter;
    }

    /** {@return the ids of the plan's nodes, in ascending order} */
    public Set<Integer> nodeIds() {
        return new TreeSet<>(versions.keySet());
    }

    /** {@return the ids of the plan's brokers, in ascending order} */
    public Set<Integer> brokerIds() {
        Set<Integer> ids = new TreeSet<>();
        roles.keySet().stream()
                .filter(node -> roles.get(node) != NodeRole.CONTROLLER)
                .forEach(ids::add);
        return ids;
    }

    /** {@return the role of each node by id, including the nodes that are not restarted; empty if there is no direct upgrade path} */
    public Map<Integer, NodeRole> roles() {
        return roles;
    }

    /**
     * Returns the config change that the request makes on one node. The result combines the change for all nodes, the change for the node's
     * role, and the change for this node alone.
     *
     * @param nodeId the node
     * @return the change; empty for a node that is not restarted
     */
    public ConfigChange change(int nodeId) {
        NodeRole role = roles.get(nodeId);
        return role == null ? ConfigChange.NONE : Changes.forNode(request, nodeId, role);
    }

    /**
     * Returns the config change that one roll makes on one node, including the changes that the upgrade needs.
     *
     * @param roll a roll of this plan or of its rollback
     * @param nodeId a node of that roll
     * @return the change
     */
    public ConfigChange change(Roll roll, int nodeId) {
        if (roll.purpose() != Roll.Purpose.RESTART && roll.purpose() != Roll.Purpose.BINARIES) {
            return roll.change();
        }
        Map<String, String> needed = new TreeMap<>(roll.change().set());
        needed.entrySet().removeAll(request.change().set().entrySet());
        return Changes.merge(Changes.merge(roll.change(), change(nodeId)), Changes.unchecked(needed, Set.of()));
    }

    /** {@return whether the plan can be started, which is the case if the preflight checks passed and there is something to do} */
    @Override
    public boolean isExecutable() {
        return preflight.isPassed() && path.isOpen() && !rolls.isEmpty();
    }

    /** {@return the plan as human-readable text: preflight, rolls and their waves, finalization, point of no return and rollbacks} */
    @Override
    public String describe() {
        return ReadableTimes.addTo(PlanText.describe(this, PreflightFinding::describe));
    }

    @Override
    protected JsonObject addDetails(JsonObject json) {
        return json.put("clusterId", clusterId())
                .put("nodes", new TreeSet<>(nodeIds()))
                .put("preflight", JsonWriter.embedded(preflight().toJson()))
                .put("text", PlanText.describe(this, FindingText::asStored));
    }

    @Override
    public List<Finding> findings() {
        return Stream.<Finding>concat(
                        closedPath().stream(),
                        preflight.findings().stream().filter(found -> found.level() != Finding.Level.INFO))
                .toList();
    }

    /** {@return the findings that block this plan} A path that is not open is always among them. */
    @Override
    public List<Problem> problems() {
        List<PreflightFinding> blocking = preflight.blocking();
        boolean isPathReported = blocking.stream().anyMatch(found -> found.check() == PreflightCheck.PATH);
        return Stream.<Problem>concat(closedPath().filter(_ -> !isPathReported).stream(), blocking.stream())
                .toList();
    }

    private Optional<Reason> closedPath() {
        return path.isOpen()
                ? Optional.empty()
                : Optional.of(Reason.of(Problem.Kind.UNSUPPORTED, new Subject.Cluster(), path.describe()));
    }

    /**
     * {@return what the checks could not read, as far as that does not block this plan} The list also has each value of a plugin's setting
     * that is stored as given, because Quorate cannot tell whether it is a secret.
     */
    @Override
    public List<Reason> unverified() {
        return Stream.concat(
                        preflight.unverified().stream(),
                        Secrets.unverifiedPluginValues(
                                Changes.allWithScopePrefixes(request).set())
                                .stream())
                .toList();
    }

    @Override
    public SortedMap<String, String> facts() {
        return facts(Secrets::hide);
    }

    @Override
    protected Approval approval() {
        return RollTerms.approvalOf(this);
    }

    @Override
    protected List<String> differencesFrom(String approvedJson) {
        Map<String, String> plain = new TreeMap<>(facts(settings -> settings));
        Map<String, String> hidden = new TreeMap<>(facts(Secrets::hideSecretsAndPluginValues));
        previousSettings.forEach((key, value) -> {
            // All that brokers disclose of such a key is that it is not set. Releases differ in whether they hide that.
            if (!BrokerKeys.isDisclosed(Changes.withoutScopePrefix(key))
                    && Set.of("not set", Secrets.HIDDEN).contains(value)) {
                plain.put("previous value of " + key, "not set");
                hidden.put("previous value of " + key, Secrets.HIDDEN);
            }
        });
        return approval().toleratingEarlierWording(hidden).differences(facts(), plain, approvedJson);
    }

    private SortedMap<String, String> facts(UnaryOperator<Map<String, String>> hide) {
        PlanFacts facts = new PlanFacts("upgrade", clusterId)
                .put("metadata", era)
                .put("target", request.target())
                .put("canary rule", request.canaryRule())
                .put("rolls", rolls.stream().map(Roll::purpose).toList())
                .put(
                        "parallelism",
                        request.parallelism().maxNodes() + " "
                                + request.parallelism().spread());
        SafetyFacts.addTo(facts, request.policy(), request.overrides());
        versions.forEach((node, version) -> facts.put(
                "node " + node,
                roles.get(node) + " on "
                        + version.exact()
                                .map(Object::toString)
                                .or(() -> version.line().map(Object::toString))
                                .orElse("unknown")
                        + (request.restarts(node) ? "" : ", not restarted")));
        rolls.forEach(roll -> roll.steps().forEach(step -> {
            String of = " of node " + step.nodeId() + " in roll " + roll.purpose();
            ConfigChange change = change(roll, step.nodeId());
            hide.apply(change.set()).forEach((key, value) -> facts.put(key + of, "set to " + value));
            change.unset().forEach(key -> facts.put(key + of, "removed"));
        }));
        previousSettings.forEach((key, value) -> facts.put("previous value of " + key, value));
        preflight.findings().stream()
                .filter(found ->
                        found.check() == PreflightCheck.DATA_LOSS || found.check() == PreflightCheck.CLIENT_BREAK)
                .forEach(found ->
                        facts.put("topics at risk of " + found.check().name(), SettingRisks.topicsNamedIn(found)));
        finalization.forEach(step -> facts.putChange("feature " + step.feature(), step.fromLevel(), step.toLevel()));
        pinChanges.forEach((name, change) -> facts.put("pin " + name, change));
        RollTerms.addDeviatingReleaseFacts(this, facts);
        return facts.toMap();
    }

    /**
     * Returns the settings that this plan changes in the brokers' properties files, with their values before the change. Only values that
     * the brokers reported are included.
     *
     * @return the values, keyed by {@code NODE_ID/KEY}; the value is the string {@code "not set"} if the file lacks the key
     */
    public Map<String, String> previousSettings() {
        return previousSettings;
    }

    /**
     * Returns the changes that the run makes to dynamic broker configs, in addition to changing the properties files.
     *
     * <p>Suppose that the request changes the retention time or the segment roll time in a broker's properties file. A dynamic
     * {@code log.retention.ms} or {@code log.roll.ms} config would override the new value. If the dynamic config only repeats the file's
     * old value, it is called a <i>pin</i>, and the run changes it to the time that the request states. Any other dynamic value is left
     * alone, and so is a pin if the request only removes a line.
     *
     * <p>A cluster-wide pin is raised to the longest stated time, also for brokers that are not restarted. It is shortened only if the request
     * states the time for each of them. A run never gives a broker a dynamic value that it did not have, and skips a shortening in a
     * stored plan that breaks these rules.
     *
     * <p>The map is empty for a plan that was saved by an earlier Quorate release.
     *
     * @return each change as {@code FROM -> TO} in milliseconds, keyed by {@code cluster/KEY} or {@code NODE_ID/KEY}
     */
    public Map<String, String> pinChanges() {
        return pinChanges;
    }

    /**
     * {@return a single-line key for comparing plans} The key covers the cluster, its nodes, the nodes chosen for restart, the target,
     * config changes and feature levels. It omits the order of the nodes, which depends on the state of the cluster.
     */
    public String identity() {
        List<String> parts = new ArrayList<>();
        parts.add(clusterId);
        parts.add(era.name());
        parts.add(nodeIds().toString());
        parts.add(request.target().map(Object::toString).orElse("restart"));
        rolls.forEach(roll -> parts.add(roll.purpose() + " " + identityOf(roll.change())));
        if (!request.chosenNodes().isEmpty()) {
            parts.add("only " + request.chosenNodes());
        }
        ConfigChange all = Changes.allWithScopePrefixes(request);
        if (!all.equals(request.change())) {
            parts.add(identityOf(all));
        }
        finalization.forEach(step -> parts.add(step.feature() + "=" + step.toLevel()));
        return String.join("|", parts);
    }

    /** Users may have stored an identity, so this has the values as they are, which {@link ConfigChange#describe()} would escape. */
    private static String identityOf(ConfigChange change) {
        List<String> parts = new ArrayList<>();
        Secrets.hide(change.set()).forEach((key, value) -> parts.add("set " + key + "=" + value));
        change.unset().forEach(key -> parts.add("remove " + key));
        return change.isEmpty() ? "no config changes" : String.join(", ", parts);
    }
}
