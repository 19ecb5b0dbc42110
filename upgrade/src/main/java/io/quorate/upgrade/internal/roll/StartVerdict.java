// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Endpoint;
import io.quorate.cluster.Observed;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.NextStart;
import io.quorate.upgrade.plan.Observation;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.PreflightReport;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.internal.UpgradeSurveyBuilder;
import io.quorate.upgrade.plan.internal.preflight.Preflight;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.ReleaseTable;
import io.quorate.upgrade.version.UpgradePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * What the planner's checks find wrong with the start of one node, beyond what they find wrong with the run's own change. It runs
 * {@link Preflight} on a fresh survey, so that plans and runs follow one set of rules. {@link NextStartCheck}, {@link StartCheck},
 * {@link DynamicConfigsCheck}, {@link RollbackCheck} and {@link StorageCheck} ask for it, and decide whether the run ends.
 *
 * @param losses the lines of the {@code DATA_LOSS} finding that the requested change alone does not cause
 * @param remedy what to do about those losses
 * @param nextStartFinding the {@code NEXT_START} finding, which says how the start differs from the running process, and whether it can succeed
 */
record StartVerdict(List<Observation> losses, String remedy, Optional<PreflightFinding> nextStartFinding) {

    /**
     * Judges the next start of a running node. The request for an upgrade covers all nodes, because an upgrade cannot name single ones. The
     * others add nothing to the verdict, because only this node's next start is given.
     */
    static StartVerdict beforeStop(
            RunContext context, Roll roll, int node, ConfigChange ownChange, NextStart nextStart) {
        UpgradeRequest.Builder request = roll.version()
                .map(release -> UpgradeRequest.to(release).change(node, ownChange))
                .orElseGet(
                        () -> UpgradeRequest.restart().onlyNodes(Set.of(node)).change(ownChange));
        return judgeStart(readSurvey(context, roll, node), request.build(), node, nextStart);
    }

    /**
     * The start of a broker that may be down, or may have started already.
     *
     * @param before the settings that it is taken to have had before this start
     * @param values what it starts with
     */
    record Start(int node, BrokerSettings before, NextStart values) {}

    /** Judges a start as if the broker still ran with its earlier settings. Does not wait for the cluster. */
    static StartVerdict ofStart(RunContext context, Roll roll, ClusterState state, Start start) {
        return judgeStart(
                completeSurvey(context, roll, start.node(), state, Optional.of(start.before())),
                UpgradeRequest.restart().onlyNodes(Set.of(start.node())).build(),
                start.node(),
                start.values());
    }

    /**
     * Judges the loss of the directories that {@code storage} marks as ephemeral. It does not wait for the node's configs, because a node
     * that is to be reverted may refuse this client.
     */
    static StartVerdict ofStorage(RunContext context, int node, NextStart storage) {
        return judgeStart(
                new UpgradeSurveyBuilder(
                                readClusterState(context), context.plan().era())
                        .versions(context.plan().versions()),
                UpgradeRequest.restart().onlyNodes(Set.of(node)).build(),
                node,
                storage);
    }

    /** Like {@link #ofStorage}, for nodes that are down together, and so may not count as each other's copy. */
    static StartVerdict ofStorages(RunContext context, Map<Integer, NextStart> storages) {
        UpgradeRequest planned = context.plan().request();
        return judgeStarts(
                new UpgradeSurveyBuilder(
                                readClusterState(context), context.plan().era())
                        .versions(context.plan().versions()),
                UpgradeRequest.restart()
                        .onlyNodes(storages.keySet())
                        .parallelism(planned.parallelism())
                        .policy(planned.policy())
                        .build(),
                storages);
    }

    /** Reads the cluster with its log dirs. Waits until the topics can be read, and accepts other gaps. */
    static ClusterState readClusterState(RunContext context) {
        return new RequiredReads(context).read("the topics", () -> {
            ClusterState observed = context.gateway().observeAll();
            return Observed.of(
                    observed,
                    observed.topics().value().isPresent()
                            ? List.of()
                            : observed.topics().gaps());
        });
    }

    private static UpgradeSurveyBuilder readSurvey(RunContext context, Roll roll, int node) {
        ClusterState state = readClusterState(context);
        return completeSurvey(
                context,
                roll,
                node,
                state,
                state.onlineBrokers().contains(node) ? readBrokerSettings(context, node) : Optional.empty());
    }

    private static UpgradeSurveyBuilder completeSurvey(
            RunContext context, Roll roll, int node, ClusterState state, Optional<BrokerSettings> settingsOfNode) {
        Map<Integer, Map<String, List<ConfigValue>>> settings = new TreeMap<>();
        settingsOfNode.ifPresent(broker -> settings.put(node, broker.values()));
        Map<Integer, DetectedVersion> versions = new TreeMap<>(context.plan().versions());
        context.status(node)
                .version()
                .ifPresent(release ->
                        versions.put(node, DetectedVersion.ofExact(node, release, "its lifecycle reports it")));
        return new UpgradeSurveyBuilder(
                        settings.isEmpty() ? state : withListedBroker(state, node), eraOfStart(context, roll))
                .versions(versions)
                .brokerSettings(settings)
                .oldestRecords(Observed.present(context.gateway()
                        .oldestRecords(state.topics().orElse(Map.of()).values())));
    }

    /** Before Kafka 4.0 a broker that is down is not listed, and the planner judges only the nodes that it finds. */
    private static ClusterState withListedBroker(ClusterState state, int node) {
        List<Broker> brokers = new ArrayList<>(state.brokers().orElse(List.of()));
        if (brokers.stream().anyMatch(broker -> broker.nodeId() == node)) {
            return state;
        }
        brokers.add(new Broker(node, new Endpoint("unknown", 9092), null, true));
        return state.toBuilder().brokers(Observed.present(brokers)).build();
    }

    private static StartVerdict judgeStart(
            UpgradeSurveyBuilder survey, UpgradeRequest request, int node, NextStart nextStart) {
        return judgeStarts(survey, request, Map.of(node, nextStart));
    }

    /** Runs the checks without and then with the next starts, and keeps the losses that only the second pass finds. */
    private static StartVerdict judgeStarts(
            UpgradeSurveyBuilder survey, UpgradeRequest request, Map<Integer, NextStart> nextStarts) {
        Map<Integer, Observed<NextStart>> observedStarts = new TreeMap<>();
        nextStarts.forEach((node, nextStart) -> observedStarts.put(node, Observed.present(nextStart)));
        List<Observation> lossesOfRequest = findingOf(runPreflight(survey, request), PreflightCheck.DATA_LOSS)
                .map(PreflightFinding::observations)
                .orElse(List.of());
        PreflightReport report = runPreflight(survey.nextStarts(observedStarts), request);
        Optional<PreflightFinding> loss = findingOf(report, PreflightCheck.DATA_LOSS);
        return new StartVerdict(
                loss.stream()
                        .flatMap(found -> found.observations().stream())
                        .filter(observation -> !lossesOfRequest.contains(observation))
                        .toList(),
                loss.map(PreflightFinding::remedy).orElse(""),
                findingOf(report, PreflightCheck.NEXT_START));
    }

    /** The era in which the node starts. In these rolls of a migration, brokers use ZooKeeper although there is a quorum. */
    private static Era eraOfStart(RunContext context, Roll roll) {
        return switch (roll.purpose()) {
            case MIGRATION_MODE, BACK_TO_MIGRATION_MODE, BACK_TO_ZOOKEEPER_MODE -> Era.ZOOKEEPER;
            default -> context.plan().era();
        };
    }

    /** Reads one broker's configs. It does not wait for the other brokers, and returns empty if the read is denied. */
    static Optional<BrokerSettings> readBrokerSettings(RunContext context, int node) {
        return new RequiredReads(context).read("the configs of broker " + node, () -> {
            Observed<Map<Integer, BrokerSettings>> all = context.gateway().brokerSettings();
            Optional<BrokerSettings> ofNode =
                    Optional.ofNullable(all.orElse(Map.of()).get(node));
            return Observed.of(
                    ofNode,
                    ofNode.isPresent()
                                    || RunStoppedException.firstDenial(all.gaps())
                                            .isPresent()
                            ? List.of()
                            : all.gaps());
        });
    }

    private static PreflightReport runPreflight(UpgradeSurveyBuilder survey, UpgradeRequest request) {
        return Preflight.check(survey.build(), request, new UpgradePath.Unchanged(), List.of(), ReleaseTable.builtIn());
    }

    private static Optional<PreflightFinding> findingOf(PreflightReport report, PreflightCheck check) {
        return report.findings().stream()
                .filter(found -> found.check() == check)
                .findFirst();
    }

    String describeLosses(String advice) {
        return new PreflightFinding(
                        PreflightCheck.DATA_LOSS, PreflightFinding.Severity.FAILED, losses, advice, Optional.empty())
                .describe();
    }
}
