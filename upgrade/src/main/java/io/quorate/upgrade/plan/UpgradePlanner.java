// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.InterBrokerProtocol;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.FinalizationStep.Reversibility;
import io.quorate.upgrade.plan.Roll.Purpose;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.plan.internal.PinChange;
import io.quorate.upgrade.plan.internal.UpgradePlanBuilder;
import io.quorate.upgrade.plan.internal.UpgradeSurveyBuilder;
import io.quorate.upgrade.plan.internal.preflight.ConfigChecks;
import io.quorate.upgrade.plan.internal.preflight.FinalizationRules;
import io.quorate.upgrade.plan.internal.preflight.MigrationCheck;
import io.quorate.upgrade.plan.internal.preflight.NewerRelease;
import io.quorate.upgrade.plan.internal.preflight.NodeChecks;
import io.quorate.upgrade.plan.internal.preflight.Preflight;
import io.quorate.upgrade.plan.internal.preflight.RestartedSettings;
import io.quorate.upgrade.plan.internal.waves.ClusterNodes;
import io.quorate.upgrade.plan.internal.waves.RollOrder;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.ReleaseLine;
import io.quorate.upgrade.version.ReleaseTable;
import io.quorate.upgrade.version.UpgradePath;
import io.quorate.upgrade.version.internal.PathQuery;
import io.quorate.upgrade.version.internal.UpgradePaths;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Plans an upgrade, or a rolling restart: {@code UpgradePlanner.targeting(request).plan(survey)}. The {@link UpgradeSurvey} is the observed
 * state of the cluster. The same survey and request always give the same plan. Planning has no side effects.
 */
public final class UpgradePlanner {
    private final UpgradeRequest request;
    private final ReleaseTable table;

    private UpgradePlanner(UpgradeRequest request, ReleaseTable table) {
        this.request = Objects.requireNonNull(request, "request");
        this.table = Objects.requireNonNull(table, "table");
    }

    /**
     * Returns a planner that uses the built-in table of Kafka releases, which lists their metadata versions and known issues.
     *
     * @param request the upgrade or restart request
     * @return the planner
     */
    public static UpgradePlanner targeting(UpgradeRequest request) {
        return new UpgradePlanner(request, ReleaseTable.builtIn());
    }

    /**
     * Returns a planner that uses a custom release table.
     *
     * @param request the upgrade or restart request
     * @param table the table of known releases
     * @return the planner
     */
    public static UpgradePlanner targeting(UpgradeRequest request, ReleaseTable table) {
        return new UpgradePlanner(request, table);
    }

    /**
     * Plans the request for a cluster.
     *
     * @param survey the observed state of the cluster
     * @return the plan; if {@link UpgradePlan#isExecutable()} is {@code false}, the plan reports why
     */
    public UpgradePlan plan(UpgradeSurvey survey) {
        ClusterNodes nodes = ClusterNodes.of(survey, request.controllers());
        Map<Integer, DetectedVersion> versions =
                NodeChecks.withRequestedSource(RollOrder.versionOfEachNode(nodes, survey.versions()), request.source());
        UpgradeSurvey withVersions =
                UpgradeSurveyBuilder.copyOf(survey).versions(versions).build();
        UpgradePlanner withAssumedReleases =
                new UpgradePlanner(request, NewerRelease.withAssumedReleases(table, withVersions, request.target()));
        UpgradePath path = NewerRelease.withAssumptionNote(table, withAssumedReleases.path(withVersions));
        List<FinalizationStep> finalization = withAssumedReleases.finalization(withVersions, path);
        RollOrder.OrderedWaves order = new RollOrder(withVersions, request, nodes).planWaves();
        List<Roll> rolls = path.isOpen() ? rolls(withVersions, order.waves()) : List.of();
        PreflightReport preflight = Preflight.check(withVersions, request, path, finalization, table);
        return new UpgradePlanBuilder(survey.state().clusterId(), survey.era(), request)
                .versions(versions)
                .roles(rolls.isEmpty() ? Map.of() : nodes.roles())
                .path(path)
                .rolls(rolls)
                .finalization(finalization)
                .pointOfNoReturn(withDataLossNote(pointOfNoReturn(rolls, finalization), preflight))
                .preflight(preflight)
                .pinChanges(PinChange.toStoredForm(new RestartedSettings(withVersions, request).pinChanges()))
                .rounds(order.rounds())
                .rollback(
                        withAssumedReleases.rollbackBeforeFinalization(withVersions, rolls),
                        withAssumedReleases.rollbackAfter(withVersions, rolls, finalization))
                .build();
    }

    private UpgradePath path(UpgradeSurvey survey) {
        if (request.target().isEmpty()) {
            return new UpgradePath.Unchanged();
        }
        Optional<UpgradePath> closed = new MigrationCheck(survey, request.target()).forbiddenPath();
        if (closed.isPresent()) {
            return closed.get();
        }
        Map<Integer, String> protocols = new HashMap<>();
        survey.protocols().forEach((node, protocol) -> protocols.put(node, protocol.value()));
        return UpgradePaths.using(table)
                .find(
                        new PathQuery(
                                survey.era(),
                                survey.versions(),
                                survey.state().features().value().map(ClusterFeatures::finalized),
                                protocols,
                                ConfigChecks.maxLogDirs(survey)),
                        request.target().get());
    }

    private List<FinalizationStep> finalization(UpgradeSurvey survey, UpgradePath path) {
        if (survey.era() == Era.ZOOKEEPER || request.target().isEmpty() || !path.isOpen()) {
            return List.of();
        }
        KafkaVersion target = request.target().get();
        boolean isDowngrade = survey.versions().values().stream()
                .map(DetectedVersion::line)
                .flatMap(Optional::stream)
                .anyMatch(line -> !target.line().isAtLeast(line));
        return isDowngrade
                ? List.of()
                : new FinalizationRules(table).planSteps(finalized(survey), target, request.optionalFeatures());
    }

    private static Map<String, Integer> finalized(UpgradeSurvey survey) {
        return survey.state().features().value().map(ClusterFeatures::finalized).orElse(Map.of());
    }

    private List<Roll> rolls(UpgradeSurvey survey, List<Wave> waves) {
        if (request.target().isEmpty()) {
            return List.of(new Roll(Purpose.RESTART, Optional.empty(), request.change(), waves));
        }
        if (survey.era() == Era.KRAFT) {
            return List.of(new Roll(Purpose.BINARIES, request.target(), request.change(), waves));
        }
        return zookeeperRolls(survey, waves, request.target().get());
    }

    private List<Roll> zookeeperRolls(UpgradeSurvey survey, List<Wave> waves, KafkaVersion target) {
        ReleaseLine protocolInUse = oldestProtocolInUse(survey);
        boolean raisesProtocol = !protocolInUse.isAtLeast(target.line());
        List<Roll> rolls = new ArrayList<>();
        rolls.add(new Roll(
                Purpose.BINARIES,
                request.target(),
                raisesProtocol ? withProtocolVersion(request.change(), protocolInUse) : request.change(),
                waves));
        if (!raisesProtocol) {
            return rolls;
        }
        rolls.add(new Roll(
                Purpose.PROTOCOL, Optional.empty(), ConfigChange.unsetting("inter.broker.protocol.version"), waves));
        boolean hasStaticMessageFormat = survey.state().brokerConfigs().orElse(Map.of()).values().stream()
                .anyMatch(UpgradePlanner::setsMessageFormat);
        // From protocol 3.0 on brokers ignore it.
        if (hasStaticMessageFormat && !target.line().isAtLeast(new ReleaseLine(3, 0))) {
            rolls.add(new Roll(
                    Purpose.MESSAGE_FORMAT,
                    Optional.empty(),
                    ConfigChange.unsetting("log.message.format.version"),
                    waves));
        }
        return rolls;
    }

    private static boolean setsMessageFormat(ConfigSet configs) {
        ConfigValue format = configs.values().get("log.message.format.version");
        return format != null && format.source() == ConfigValue.Source.STATIC_BROKER;
    }

    /** The oldest inter-broker protocol that a broker uses or, if none is known, that of the oldest release. */
    private static ReleaseLine oldestProtocolInUse(UpgradeSurvey survey) {
        Optional<ReleaseLine> oldest = survey.protocols().values().stream()
                .map(InterBrokerProtocol::value)
                .map(PathQuery::protocolLine)
                .flatMap(Optional::stream)
                .min(ReleaseLine::compareTo);
        return oldest.or(() -> survey.versions().values().stream()
                        .map(DetectedVersion::line)
                        .flatMap(Optional::stream)
                        .min(ReleaseLine::compareTo))
                .orElseThrow();
    }

    private static ConfigChange withProtocolVersion(ConfigChange change, ReleaseLine protocol) {
        Map<String, String> set = new TreeMap<>(change.set());
        set.put("inter.broker.protocol.version", protocol.toString());
        return Changes.unchecked(set, change.unset());
    }

    private PointOfNoReturn pointOfNoReturn(List<Roll> rolls, List<FinalizationStep> finalization) {
        if (request.target().isEmpty() && !request.changesSettings()) {
            return new PointOfNoReturn(PointOfNoReturn.Where.NOWHERE, "none; this plan only restarts nodes.");
        }
        if (rolls.stream().anyMatch(roll -> roll.purpose() == Purpose.PROTOCOL)) {
            return new PointOfNoReturn(
                    PointOfNoReturn.Where.PROTOCOL_ROLL,
                    "when the first broker starts without inter.broker.protocol.version, in the second roll.");
        }
        return finalization.stream()
                .filter(step -> step.reversibility() == Reversibility.IRREVERSIBLE)
                .findFirst()
                .map(step -> new PointOfNoReturn(
                        PointOfNoReturn.Where.FINALIZATION,
                        "when " + step.feature() + " " + step.toLevel() + " is finalized."))
                .orElseGet(() -> new PointOfNoReturn(
                        PointOfNoReturn.Where.NOWHERE, "none; every step of this plan can be rolled back."));
    }

    private static PointOfNoReturn withDataLossNote(PointOfNoReturn point, PreflightReport preflight) {
        if (preflight.findings().stream().noneMatch(finding -> finding.check() == PreflightCheck.DATA_LOSS)) {
            return point;
        }
        return new PointOfNoReturn(
                point.where(),
                (point.where() == PointOfNoReturn.Where.NOWHERE ? "none for the nodes." : point.description())
                        + " A rollback does not bring back the records that the new settings delete.");
    }

    private Rollback rollbackBeforeFinalization(UpgradeSurvey survey, List<Roll> rolls) {
        return survey.era() == Era.ZOOKEEPER
                        && !rolls.isEmpty()
                        && request.target().isPresent()
                ? RollbackRules.planRollbackWithOldProtocol(undoRoll(survey, rolls))
                : rollbackAfter(survey, rolls, List.of());
    }

    private Rollback rollbackAfter(UpgradeSurvey survey, List<Roll> rolls, List<FinalizationStep> finalizedSteps) {
        if (request.target().isEmpty() && request.changesSettings()) {
            return new Rollback.Possible(List.of(new RollbackStep.RollBack(new Roll(
                    Purpose.BACK,
                    Optional.empty(),
                    ConfigChange.NONE,
                    rolls.getFirst().waves()))));
        }
        if (request.target().isEmpty() || rolls.isEmpty()) {
            return Rollback.Refused.asUnsafe(
                    List.of("This plan installs no release, so there is nothing to roll back."));
        }
        if (survey.era() == Era.ZOOKEEPER) {
            return rolls.size() == 1
                    ? RollbackRules.planRollbackWithOldProtocol(undoRoll(survey, rolls))
                    : RollbackRules.refuseAfterProtocolChange();
        }
        Map<String, Integer> levels = new HashMap<>(finalized(survey));
        finalizedSteps.forEach(step -> levels.put(step.feature(), step.toLevel()));
        return new RollbackRules(table)
                .planKraftRollback(
                        undoRoll(survey, rolls),
                        request.target().get(),
                        ConfigChecks.maxLogDirs(survey).orElse(2),
                        levels);
    }

    /**
     * The roll that reinstalls the previous release. It has no config change of its own: with ZooKeeper,
     * {@code inter.broker.protocol.version} stays at the old version.
     */
    private static Roll undoRoll(UpgradeSurvey survey, List<Roll> rolls) {
        return new Roll(
                Purpose.BACK,
                commonRelease(survey),
                ConfigChange.NONE,
                rolls.getFirst().waves());
    }

    /** The release to go back to, if all nodes are known to run the same. */
    private static Optional<KafkaVersion> commonRelease(UpgradeSurvey survey) {
        Set<KafkaVersion> sources = survey.versions().values().stream()
                .map(DetectedVersion::exact)
                .flatMap(Optional::stream)
                .collect(Collectors.toCollection(TreeSet::new));
        boolean allKnown = survey.versions().values().stream()
                .allMatch(version -> version.exact().isPresent());
        return allKnown && sources.size() == 1 ? Optional.of(sources.iterator().next()) : Optional.empty();
    }
}
