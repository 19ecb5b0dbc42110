// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.migration.plan;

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
import io.quorate.upgrade.migration.plan.internal.MigrationPreflight;
import io.quorate.upgrade.migration.state.MigrationPhase;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.PreflightReport;
import io.quorate.upgrade.plan.internal.FindingText;
import io.quorate.upgrade.plan.internal.SafetyFacts;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The plan for migrating a cluster from ZooKeeper to KRaft, and for rolling back before finalization. Immutable; planning changes nothing.
 * Quorate observes the cluster again to choose each step. The plan therefore stays valid as the migration moves through its phases.
 *
 * <p>{@link #toJson()} adds {@code clusterId}, {@code nodes}, {@code preflight} and {@code text}; see {@code docs/json.md}.
 */
public final class MigrationPlan extends AbstractPlan {
    private final MigrationSurvey survey;
    private final MigrationRequest request;
    private final PreflightReport preflight;

    private MigrationPlan(MigrationSurvey survey, MigrationRequest request) {
        this.survey = Objects.requireNonNull(survey, "survey");
        this.request = Objects.requireNonNull(request, "request");
        this.preflight = MigrationPreflight.check(survey, request);
    }

    /**
     * Plans a migration.
     *
     * @param survey a fresh observation of the cluster
     * @param request the new controllers and the migration settings
     * @return the plan; if it is not executable, it reports why
     */
    public static MigrationPlan of(MigrationSurvey survey, MigrationRequest request) {
        return new MigrationPlan(survey, request);
    }

    /** {@return the observed state of the cluster} */
    public MigrationSurvey survey() {
        return survey;
    }

    /** {@return the new controllers and the migration settings} */
    public MigrationRequest request() {
        return request;
    }

    /** {@return the results of the checks that must pass before the migration starts} */
    public PreflightReport preflight() {
        return preflight;
    }

    /** {@return the id of the cluster} */
    public String clusterId() {
        return survey.cluster().state().clusterId();
    }

    /** {@return the ids of the brokers, in ascending order} */
    public Set<Integer> brokerIds() {
        return survey.brokerIds();
    }

    /** {@return the {@code inter.broker.protocol.version} that all nodes use during the migration, for example {@code 3.9}} */
    public String protocol() {
        return MigrationPreflight.BRIDGE.toString();
    }

    /**
     * {@return whether the plan can be started} The preflight must have passed, the current phase must be known, and the migration must not
     * have been finalized.
     */
    @Override
    public boolean isExecutable() {
        return preflight.isPassed()
                && survey.signs().phase().filter(MigrationPhase::canRollBack).isPresent();
    }

    /**
     * {@return the plan as multi-line, human-readable text} The text shows the current phase and the preflight results. For each phase, it
     * also lists the restarts and explains how to roll that phase back.
     */
    @Override
    public String describe() {
        return ReadableTimes.addTo(MigrationText.of(this, PreflightFinding::describe));
    }

    @Override
    protected JsonObject addDetails(JsonObject json) {
        return json.put("clusterId", clusterId())
                .put("nodes", new TreeSet<>(brokerIds()))
                .put("preflight", JsonWriter.embedded(preflight().toJson()))
                .put("text", MigrationText.of(this, FindingText::asStored));
    }

    @Override
    public List<Finding> findings() {
        return Stream.<Finding>concat(
                        finalized().stream(),
                        preflight.findings().stream().filter(found -> found.level() != Finding.Level.INFO))
                .toList();
    }

    /** {@return the findings that block this plan} For a migration that is finalized, one says that nothing is left to start. */
    @Override
    public List<Problem> problems() {
        return Stream.<Problem>concat(finalized().stream(), preflight.blocking().stream())
                .toList();
    }

    private Optional<Reason> finalized() {
        return survey.signs()
                .phase()
                .filter(phase -> !phase.canRollBack())
                .map(_ -> Reason.of(
                        Problem.Kind.UNSAFE,
                        new Subject.Cluster(),
                        "The migration is finalized and cannot be rolled back."));
    }

    /** {@return what the checks could not read, as far as that does not block this plan} */
    @Override
    public List<Reason> unverified() {
        return preflight.unverified();
    }

    @Override
    public SortedMap<String, String> facts() {
        return facts(Secrets::hide);
    }

    @Override
    protected Approval approval() {
        return SafetyFacts.approval(preflight);
    }

    @Override
    protected List<String> differencesFrom(String approvedJson) {
        return approval()
                .toleratingEarlierWording(facts(Secrets::hideSecretsAndPluginValues))
                .differences(facts(), facts(settings -> settings), approvedJson);
    }

    private SortedMap<String, String> facts(UnaryOperator<Map<String, String>> hide) {
        PlanFacts facts = new PlanFacts("migration", clusterId())
                .put("phase", survey.signs().phase())
                .put("brokers", brokerIds())
                .put("controllers", request.voters())
                .put("controller listener", request.listener() + ":" + request.protocol());
        SafetyFacts.addTo(facts, request.policy(), request.overrides());
        hide.apply(request.controllerSettings()).forEach((key, value) -> facts.put(key + " of controllers", value));
        hide.apply(request.brokerSettings()).forEach((key, value) -> facts.put(key + " of brokers", value));
        survey.cluster().versions().forEach((node, version) -> facts.put("release of node " + node, version.line()));
        return facts.toMap();
    }
}
