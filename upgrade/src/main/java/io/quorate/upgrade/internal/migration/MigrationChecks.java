// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.upgrade.internal.ControllerConfigs;
import io.quorate.upgrade.internal.phase.Preconditions;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.internal.zookeeper.ZooKeeperIdentity;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes.Place;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.internal.InterBrokerAccess;
import io.quorate.upgrade.migration.plan.internal.MigrationSettings;
import io.quorate.upgrade.migration.plan.internal.ZooKeeperTexts;
import io.quorate.upgrade.migration.state.MigrationSigns;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The checks that keep a migration from changing the wrong cluster, from overwriting ZooKeeper's metadata, and from giving control to
 * controllers that lack the brokers' settings. The plan's preflight checks are not enough, because a plan may be old, or be run with other
 * clients.
 *
 * <p>Every call, including a rollback, checks that the controllers and ZooKeeper belong to the plan's cluster; a finalization checks
 * ZooKeeper only while every controller has the migration flag. The other checks run before the forward step or the finalization that they
 * protect. A failed check ends the run as {@code BLOCKED}.
 */
final class MigrationChecks {
    /** The preflight checks that {@link #replan} enforces again, because neither the gate nor another check of the run covers them. */
    private static final Set<PreflightCheck> CHECKS_ENFORCED_ON_REPLAN =
            Set.of(PreflightCheck.VERSIONS, PreflightCheck.CONFIGS, PreflightCheck.DATA_LOSS);

    /** The value of a controller's {@code ZkMigrationState} metric from the copy until the finalization. */
    private static final int COPIED_STATE = 1;

    private final MigrationAccess access;
    private final RunContext context;
    private final ZooKeeperNodes zooKeeper;

    MigrationChecks(MigrationAccess access, RunContext context) {
        this.access = access;
        this.context = context;
        this.zooKeeper = new RetryingZooKeeper(access.zooKeeper(), context);
    }

    /**
     * Requires that the lifecycle knows every node, and that the controllers' client is not connected to another cluster.
     * {@code ClusterIdCheck} has compared the cluster id in their storage before the run.
     */
    void requireOwnControllers(MigrationScope scope) {
        scope.requireLifecycleKnowsAllNodes(context);
        refuseIfAny(access.details().quorumMismatch().stream().toList());
    }

    /**
     * Requires that ZooKeeper, with its chroot, is that of the plan's cluster. In a wrong chroot, an earlier attempt would go unnoticed.
     */
    void requireOwnZooKeeper(MigrationScope scope) {
        // Used only if ZooKeeper's cluster id cannot be read. /controller must then name the controller that the
        // brokers report or, if that is not certain, any node of the cluster.
        Supplier<Set<Integer>> possibleControllers = () -> access.details()
                .survey()
                .map(survey -> ZooKeeperIdentity.controllerCandidates(survey, scope.controllers()))
                .filter(nodes -> nodes.size() == 1)
                .orElseGet(() -> {
                    Set<Integer> nodes = scope.withCurrentBrokers(context).nodes();
                    nodes.addAll(scope.nodes());
                    return nodes;
                });
        refuseIfAny(ZooKeeperIdentity.findMismatch(zooKeeper, scope.plan().clusterId(), possibleControllers).stream()
                .toList());
    }

    /**
     * Returns the scope with a new plan for the same request, so that the controllers get the settings that the brokers have at present.
     * Ends the run if the new plan fails its checks of versions, configs or data loss.
     */
    MigrationScope replan(MigrationScope scope) {
        Optional<MigrationPlan> freshPlan = access.details()
                .survey()
                .map(survey -> MigrationPlan.of(survey, scope.plan().request()));
        if (freshPlan.isEmpty()) {
            return scope;
        }
        refuseIfAny(freshPlan.get().preflight().blocking().stream()
                .filter(finding -> CHECKS_ENFORCED_ON_REPLAN.contains(finding.check()))
                .map(PreflightFinding::describe)
                .toList());
        return new MigrationScope(
                freshPlan.get(),
                scope.brokers(),
                MigrationSettings.of(freshPlan.get()).zooKeeper());
    }

    /**
     * For the phases before {@code COPIED}: refuses to continue if {@code /migration} records a copy, unless the quorum is in charge and
     * none of its controllers is stopped. The next step formats and starts stopped controllers, and an empty quorum deletes ZooKeeper's
     * topics.
     */
    void requireNoEarlierCopy(MigrationScope scope, MigrationSteps steps) {
        // Read /migration before /controller. The quorum claims /controller before it copies, so in this order a copy
        // that has just ended is not mistaken for an earlier one.
        if (ZooKeeperTexts.copiedUpTo(zooKeeper.read(Place.MIGRATION).orElse(""))
                .isEmpty()) {
            return;
        }
        if (!steps.failback().isQuorumInCharge()) {
            refuseIfAny(List.of("/migration in ZooKeeper shows that an earlier attempt copied the"
                    + " metadata, so a new quorum would overwrite or delete the topics in"
                    + " ZooKeeper. Call rollBack to remove that attempt, then start again"));
        }
        List<Integer> stopped = steps.controllers().stoppedIds();
        if (!stopped.isEmpty()) {
            refuseIfAny(
                    List.of(
                            "the metadata is already copied, and controllers " + stopped + " of " + scope.controllers()
                                    + " are down. Start them with their existing storage and repeat the call, or call rollBack"));
        }
    }

    /**
     * Before brokers restart in migration mode: refuses controllers that have the metadata of an earlier attempt. A failback deletes
     * {@code /migration}, so {@link #requireNoEarlierCopy} does not notice a rollback that was abandoned after it. If the lifecycle reads no
     * metrics, {@link #requireCurrentCopy} notices it after these restarts.
     */
    void requireNoEarlierMetadata(MigrationSigns signs, MigrationSteps steps) {
        if (signs.state().equals(OptionalInt.of(COPIED_STATE))) {
            requireCurrentCopy(steps);
        }
    }

    /**
     * For the phase {@code COPIED}: requires that the quorum is in charge, and that {@code /migration} records its copy. Controllers that
     * kept the storage of an earlier attempt also know the topics, so they look as if they had copied, but they copy nothing and never
     * claim {@code /controller}. That znode still names one of them if a failback was abandoned just before its election.
     */
    void requireCurrentCopy(MigrationSteps steps) {
        if (!steps.failback().isQuorumInCharge()) {
            refuseIfAny(List.of("the controllers have metadata from an earlier attempt: /controller in ZooKeeper"
                    + " does not name any of them. Call rollBack to wipe them, then start again"));
        }
        context.await(
                "ZooKeeper to record the copy",
                context.settings().gateTimeout(),
                () -> steps.failback().isMetadataCopied()
                        ? List.of()
                        : List.of("/migration records none. If the controllers have metadata from an earlier attempt,"
                                + " call rollBack to wipe them, then start again"));
    }

    /**
     * Requires that the running controllers have the settings that they inherit from the brokers, and those that they need to call the
     * brokers. Controllers that were started by hand, or from an earlier plan, may lack them. An override of {@code CONFIGS} skips this.
     */
    void requireInheritedSettings(MigrationScope scope, Controllers controllers) {
        if (scope.plan().request().overrides().containsKey(PreflightCheck.CONFIGS)) {
            return;
        }
        List<String> problems = new ArrayList<>();
        List<Gap> gaps = new ArrayList<>();
        for (int node : scope.controllers()) {
            Observed<Map<String, String>> config = access.details().controllerConfig(node);
            // Settings that cannot be read are accepted only if this run wrote them itself.
            if (!controllers.wasConfiguredByThisRun(node)) {
                config.gaps().forEach(gap -> problems.add("could not read " + gap.describe()));
                gaps.addAll(config.gaps());
            }
            problems.addAll(describeSettingDifferences(scope, node, config.orElse(Map.of())));
            problems.addAll(describeMissingInterBrokerSettings(scope.plan(), node, config.orElse(Map.of())));
            controllers
                    .unwrittenSecurityKeys(node)
                    .forEach(key -> problems.add("controller " + node + " was started before the request had " + key));
        }
        if (!problems.isEmpty()) {
            problems.add("stop the controllers and repeat the call, which starts them with the settings of the plan");
        }
        refuseIfAny(problems, gaps);
    }

    /**
     * Describes the SASL and TLS settings that a controller needs to call the brokers, and has neither from the plan nor from its own file.
     */
    private static List<String> describeMissingInterBrokerSettings(
            MigrationPlan plan, int node, Map<String, String> reported) {
        Map<String, String> settings =
                new TreeMap<>(MigrationSettings.of(plan).controller(node).set());
        // If the plan's settings are not enough, add those that the controller reports. The plan cannot see its file.
        if (!new InterBrokerAccess(plan.survey().settings(), settings)
                .certainlyMissing()
                .isEmpty()) {
            reported.forEach(settings::putIfAbsent);
        }
        return new InterBrokerAccess(plan.survey().settings(), settings)
                .certainlyMissing().stream()
                        .map(text ->
                                "controller " + node + " lacks " + text + ". Plan again with that controllerSetting")
                        .toList();
    }

    /**
     * Before the finalization, warns of inherited settings that a controller lacks. After the copy, such a difference is already in effect,
     * so it is only reported.
     */
    void warnOfInheritedSettings(MigrationScope scope) {
        for (int node : scope.controllers()) {
            describeSettingDifferences(
                            scope, node, access.details().controllerConfig(node).orElse(Map.of()))
                    .forEach(difference -> context.tracker()
                            .warn("Check the controllers' settings: " + difference + ", as on the brokers."));
        }
    }

    /**
     * Describes where a controller differs from the plan in a setting that changes the cluster's behavior, or in the inter-broker SASL
     * mechanism. A key that the controller does not report counts as equal.
     */
    private static List<String> describeSettingDifferences(MigrationScope scope, int node, Map<String, String> actual) {
        List<String> differences = new ArrayList<>();
        MigrationSettings.of(scope.plan()).controller(node).set().forEach((key, wanted) -> {
            boolean isMechanism = key.equals("sasl.mechanism.inter.broker.protocol") && !wanted.contains("${");
            if ((ControllerConfigs.CLUSTER_BEHAVIOR_KEYS.contains(key) || isMechanism)
                    && !actual.getOrDefault(key, wanted.strip()).equalsIgnoreCase(wanted.strip())) {
                differences.add("controller " + node + " has " + key + "=" + actual.get(key) + ", expected " + wanted);
            }
        });
        return differences;
    }

    /**
     * Before the finalization, repeats the preflight checks that the plan failed, and requires them to pass. So a plan that was made while
     * a node was down may still finalize.
     */
    void requireFailedChecksToPass(MigrationPlan plan) {
        if (!plan.preflight().isPassed()) {
            access.details()
                    .survey()
                    .ifPresent(survey -> refuseIfAny(Preconditions.describeStillBlockingFindings(
                            plan.preflight(),
                            MigrationPlan.of(survey, plan.request()).preflight())));
        }
    }

    /** Ends the run as {@code BLOCKED} if there are problems, and does nothing otherwise. */
    static void refuseIfAny(List<String> problems) {
        refuseIfAny(problems, List.of());
    }

    /** The same, if failed reads may be among the problems. Then the first of these gaps decides the kind. */
    private static void refuseIfAny(List<String> problems, List<Gap> gaps) {
        if (!problems.isEmpty()) {
            Problem cause = gaps.isEmpty()
                    ? Reason.of(Problem.Kind.UNSAFE, new Subject.Cluster(), problems.getFirst())
                    : gaps.getFirst();
            throw RunStoppedException.blockedBy(
                    cause,
                    problems.stream()
                            .map(problem -> "Refused to continue: " + problem + (problem.endsWith(".") ? "" : "."))
                            .toList());
        }
    }
}
