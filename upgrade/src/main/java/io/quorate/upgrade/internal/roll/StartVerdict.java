// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Observed;
import io.quorate.internal.BrokerSettings;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.NextStart;
import io.quorate.upgrade.plan.Preflight;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.PreflightReport;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.plan.internal.Victims;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.ReleaseTable;
import io.quorate.upgrade.version.UpgradePath;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * What the planner's checks say of one node's start, beyond what they say of the run's own change.
 *
 * @param losses the lines of {@code DATA_LOSS}
 * @param remedy what to do about them
 * @param finding that of {@code NEXT_START}
 */
record StartVerdict(List<String> losses, String remedy, Optional<PreflightFinding> finding) {

    /** An upgrade cannot name single nodes. The others add nothing to the verdict, because only this node's next start is given. */
    static StartVerdict beforeStop(RunContext context, Roll roll, int node, ConfigChange own, NextStart next) {
        UpgradeRequest.Builder request = roll.version()
                .map(release -> UpgradeRequest.to(release).change(node, own))
                .orElseGet(
                        () -> UpgradeRequest.restart().onlyNodes(Set.of(node)).change(own));
        return of(survey(context, roll, node, ConfigChange.NONE), request.build(), node, next);
    }

    /** {@code before} turns the values that the broker has now into those that it had before this start. */
    static StartVerdict afterStart(RunContext context, Roll roll, int node, ConfigChange before, NextStart started) {
        UpgradeRequest request =
                UpgradeRequest.restart().onlyNodes(Set.of(node)).build();
        return of(survey(context, roll, node, before), request, node, started);
    }

    /** Does not read the node's configs, because a node that is to be reverted may refuse this client. */
    static StartVerdict ofStorage(RunContext context, int node, NextStart storage) {
        return of(
                UpgradeSurvey.builder(state(context), context.plan().era())
                        .versions(context.plan().versions()),
                UpgradeRequest.restart().onlyNodes(Set.of(node)).build(),
                node,
                storage);
    }

    static ClusterState state(RunContext context) {
        return new RequiredReads(context).read("the topics", () -> {
            ClusterState seen = context.gateway().observeAll();
            return Observed.of(
                    seen,
                    seen.topics().value().isPresent()
                            ? List.of()
                            : seen.topics().gaps());
        });
    }

    private static UpgradeSurvey.Builder survey(RunContext context, Roll roll, int node, ConfigChange before) {
        ClusterState state = state(context);
        Map<Integer, Map<String, List<ConfigValue>>> settings = new TreeMap<>();
        if (state.onlineBrokers().contains(node)) {
            settings(context, node)
                    .ifPresent(broker ->
                            settings.put(node, Changes.applied(before, broker).values()));
        }
        Map<Integer, DetectedVersion> versions = new TreeMap<>(context.plan().versions());
        context.status(node)
                .version()
                .ifPresent(release ->
                        versions.put(node, DetectedVersion.ofExact(node, release, "its lifecycle reports it")));
        return UpgradeSurvey.builder(state, eraOfStart(context, roll))
                .versions(versions)
                .brokerSettings(settings)
                .oldestRecords(Observed.present(context.gateway()
                        .oldestRecords(state.topics().orElse(Map.of()).values())));
    }

    private static StartVerdict of(UpgradeSurvey.Builder survey, UpgradeRequest request, int node, NextStart next) {
        List<String> requested = find(check(survey, request), PreflightCheck.DATA_LOSS)
                .map(PreflightFinding::saw)
                .orElse(List.of());
        PreflightReport report = check(survey.nextStarts(Map.of(node, Observed.present(next))), request);
        Optional<PreflightFinding> loss = find(report, PreflightCheck.DATA_LOSS);
        return new StartVerdict(
                loss.stream()
                        .flatMap(found -> found.saw().stream())
                        .filter(line -> !requested.contains(line))
                        .toList(),
                loss.map(PreflightFinding::remedy).orElse(""),
                find(report, PreflightCheck.NEXT_START));
    }

    /** In a migration, brokers use ZooKeeper although there is a quorum. */
    private static Era eraOfStart(RunContext context, Roll roll) {
        return switch (roll.purpose()) {
            case MIGRATION_MODE, BACK_TO_MIGRATION_MODE, BACK_TO_ZOOKEEPER_MODE -> Era.ZOOKEEPER;
            default -> context.plan().era();
        };
    }

    /** Waits for this broker only, and not for a permission. */
    private static Optional<BrokerSettings> settings(RunContext context, int node) {
        return new RequiredReads(context).read("the configs of broker " + node, () -> {
            Observed<Map<Integer, BrokerSettings>> all = context.gateway().brokerSettings();
            Optional<BrokerSettings> own =
                    Optional.ofNullable(all.orElse(Map.of()).get(node));
            return Observed.of(
                    own,
                    own.isPresent() || RunStoppedException.denial(all.gaps()).isPresent() ? List.of() : all.gaps());
        });
    }

    private static PreflightReport check(UpgradeSurvey.Builder survey, UpgradeRequest request) {
        return Preflight.check(survey.build(), request, new UpgradePath.Unchanged(), List.of(), ReleaseTable.builtIn());
    }

    private static Optional<PreflightFinding> find(PreflightReport report, PreflightCheck check) {
        return report.findings().stream()
                .filter(found -> found.check() == check)
                .findFirst();
    }

    /** An override covers only the losses that its plan shows, because a file can be edited after the review. */
    boolean isAcceptedBy(UpgradePlan plan) {
        List<String> shown = isOverridden(plan) ? Victims.causes(plan.preflight()) : List.of();
        return losses.stream().map(Victims::cause).allMatch(shown::contains);
    }

    /** For a loss that no plan can show. An override that has nothing else to cover must be meant for it. */
    boolean isAcceptedUnseenBy(UpgradePlan plan) {
        return isAcceptedBy(plan)
                || (isOverridden(plan) && Victims.causes(plan.preflight()).isEmpty());
    }

    private static boolean isOverridden(UpgradePlan plan) {
        return plan.request().overrides().containsKey(PreflightCheck.DATA_LOSS);
    }

    String describeLosses(String advice) {
        return new PreflightFinding(
                        PreflightCheck.DATA_LOSS, PreflightFinding.Severity.FAILED, losses, advice, Optional.empty())
                .describe();
    }
}
