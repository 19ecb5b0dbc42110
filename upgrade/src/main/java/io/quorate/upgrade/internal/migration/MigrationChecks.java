// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.cluster.Observed;
import io.quorate.upgrade.internal.ControllerConfigs;
import io.quorate.upgrade.internal.phase.Preconditions;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.internal.zookeeper.ZooKeeperIdentity;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes.Place;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.internal.InterBrokerAccess;
import io.quorate.upgrade.migration.state.ZooKeeperTexts;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The checks before the first change. The plan's own are not enough: it may be old, or be run with other clients. */
final class MigrationChecks {
    /** The preflight checks that neither the gate nor another check of the run repeats. */
    private static final Set<PreflightCheck> REPEATED = Set.of(PreflightCheck.VERSIONS, PreflightCheck.CONFIGS);

    private final MigrationAccess access;
    private final RunContext context;
    private final ZooKeeperNodes zooKeeper;

    MigrationChecks(MigrationAccess access, RunContext context) {
        this.access = access;
        this.context = context;
        this.zooKeeper = new RetryingZooKeeper(access.zooKeeper(), context);
    }

    /** The controllers' client belongs to the plan's cluster. {@code ClusterIdCheck} has compared their storage before the run. */
    void requireOwnControllers(MigrationScope scope) {
        scope.requireLifecycle(context);
        refuse(access.details().otherQuorum().stream().toList());
    }

    void requireOwnZooKeeper(MigrationScope scope) {
        Supplier<Set<Integer>> candidates = () -> access.details()
                .survey()
                .map(survey -> ZooKeeperIdentity.candidates(survey, scope.controllers()))
                .filter(nodes -> nodes.size() == 1)
                .orElseGet(() -> {
                    Set<Integer> nodes = scope.current(context).nodes();
                    nodes.addAll(scope.nodes());
                    return nodes;
                });
        refuse(ZooKeeperIdentity.mismatch(zooKeeper, scope.plan().clusterId(), candidates).stream()
                .toList());
    }

    /** Plans again before the copy, so that the controllers get the settings that the brokers have now. */
    MigrationScope replan(MigrationScope scope) {
        Optional<MigrationPlan> fresh = access.details()
                .survey()
                .map(survey -> MigrationPlan.of(survey, scope.plan().request()));
        if (fresh.isEmpty()) {
            return scope;
        }
        refuse(fresh.get().preflight().blocking().stream()
                .filter(finding -> REPEATED.contains(finding.check()))
                .map(PreflightFinding::describe)
                .toList());
        return new MigrationScope(
                fresh.get(), scope.brokers(), fresh.get().settings().zooKeeper());
    }

    /** Before the copy, {@code /migration} must not say that there has been one. */
    void requireNoEarlierCopy(MigrationScope scope, MigrationSteps steps) {
        // In this order: the quorum claims /controller before it copies, so a copy that has just ended is not refused.
        if (ZooKeeperTexts.copiedUpTo(zooKeeper.read(Place.MIGRATION).orElse(""))
                .isEmpty()) {
            return;
        }
        if (!steps.failback().isQuorumInCharge()) {
            refuse(List.of("/migration in ZooKeeper shows that an earlier attempt copied the"
                    + " metadata, so a new quorum would overwrite or delete the topics in"
                    + " ZooKeeper. Call rollBack to remove that attempt, then start again"));
        }
        List<Integer> stopped = steps.controllers().stopped();
        if (!stopped.isEmpty()) {
            refuse(List.of("the metadata is already copied, and controllers " + stopped + " of " + scope.controllers()
                    + " are down. Start them with their existing storage and repeat the call, or call rollBack"));
        }
    }

    /** Controllers that kept the storage of an earlier attempt know the topics too, but copy nothing and never claim ZooKeeper. */
    void requireCurrentCopy(MigrationSteps steps) {
        if (!steps.failback().isQuorumInCharge()) {
            refuse(List.of("the controllers have metadata from an earlier attempt: /controller in ZooKeeper"
                    + " does not name any of them. Call rollBack to wipe them, then start again"));
        }
    }

    /** Controllers that were started by hand, or from an earlier plan, may lack the brokers' settings. */
    void requireInheritedSettings(MigrationScope scope, Controllers controllers) {
        if (scope.plan().request().overrides().containsKey(PreflightCheck.CONFIGS)) {
            return;
        }
        List<String> problems = new ArrayList<>();
        for (int node : scope.controllers()) {
            Observed<Map<String, String>> config = access.details().controllerConfig(node);
            if (!controllers.isConfigured(node)) {
                config.gaps().forEach(gap -> problems.add("could not read " + gap.describe()));
            }
            problems.addAll(differences(scope, node, config.orElse(Map.of())));
            problems.addAll(missingAccess(scope.plan(), node, config.orElse(Map.of())));
            controllers
                    .unwrittenSecurityKeys(node)
                    .forEach(key -> problems.add("controller " + node + " was started before the request had " + key));
        }
        if (!problems.isEmpty()) {
            problems.add("stop the controllers and repeat the call, which starts them with the settings of the plan");
        }
        refuse(problems);
    }

    /** What a controller needs to call the brokers, and has neither from the request nor from its own file. */
    private static List<String> missingAccess(MigrationPlan plan, int node, Map<String, String> reported) {
        Map<String, String> settings =
                new TreeMap<>(plan.settings().controller(node).set());
        if (!new InterBrokerAccess(plan.survey().settings(), settings).certain().isEmpty()) {
            reported.forEach(settings::putIfAbsent);
        }
        return new InterBrokerAccess(plan.survey().settings(), settings)
                .certain().stream()
                        .map(text ->
                                "controller " + node + " lacks " + text + ". Plan again with that controllerSetting")
                        .toList();
    }

    /** After the copy the difference is already in effect, so it is only reported. */
    void warnOfInheritedSettings(MigrationScope scope) {
        for (int node : scope.controllers()) {
            differences(scope, node, access.details().controllerConfig(node).orElse(Map.of()))
                    .forEach(difference -> context.tracker()
                            .warn("Check the controllers' settings: " + difference + ", as on the brokers."));
        }
    }

    private static List<String> differences(MigrationScope scope, int node, Map<String, String> actual) {
        List<String> differences = new ArrayList<>();
        scope.plan().settings().controller(node).set().forEach((key, wanted) -> {
            boolean isMechanism = key.equals("sasl.mechanism.inter.broker.protocol") && !wanted.contains("${");
            if ((ControllerConfigs.BEHAVIOR.contains(key) || isMechanism)
                    && !actual.getOrDefault(key, wanted.strip()).equalsIgnoreCase(wanted.strip())) {
                differences.add("controller " + node + " has " + key + "=" + actual.get(key) + ", expected " + wanted);
            }
        });
        return differences;
    }

    /** A plan that was made while a node was down may finalize, once the checks that it failed pass. */
    void requireExecutable(MigrationPlan plan) {
        if (!plan.preflight().isPassed()) {
            access.details()
                    .survey()
                    .ifPresent(survey -> refuse(Preconditions.stillBlocking(
                            plan.preflight(),
                            MigrationPlan.of(survey, plan.request()).preflight())));
        }
    }

    static void refuse(List<String> problems) {
        if (!problems.isEmpty()) {
            throw new RunStoppedException(
                    Outcome.BLOCKED,
                    problems.stream()
                            .map(problem -> "Refused to continue: " + problem + (problem.endsWith(".") ? "" : "."))
                            .toList());
        }
    }
}
