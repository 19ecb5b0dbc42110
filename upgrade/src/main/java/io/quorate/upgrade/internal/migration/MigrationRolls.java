// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.PointOfNoReturn;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.Rollback;
import io.quorate.upgrade.plan.RoundCount;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.Wave;
import io.quorate.upgrade.plan.internal.UpgradePlanBuilder;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.UpgradePath;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Builds the rolls of a migration, and the {@link UpgradePlan} with which the code of an upgrade can run them. {@link MigrationSteps}
 * builds them for each step, from the current brokers. A roll always restarts one node at a time, because each restart may change the
 * active controller.
 */
public final class MigrationRolls {
    private final MigrationPlan plan;
    private final Set<Integer> brokers;

    public MigrationRolls(MigrationPlan plan, Set<Integer> brokers) {
        this.plan = plan;
        this.brokers = new TreeSet<>(brokers);
    }

    /** A roll of all brokers. The broker that was the ZooKeeper controller when the plan was made restarts last, which saves elections. */
    public Roll brokerRoll(Roll.Purpose purpose) {
        return brokerRoll(purpose, plan.survey().cluster().zookeeperController());
    }

    /** The same for a controller that was elected after the plan was made. */
    Roll brokerRoll(Roll.Purpose purpose, OptionalInt controller) {
        return brokerRoll(purpose, controller, Set.of());
    }

    /**
     * Orders the brokers: those in {@code restartFirst}, then the others. Within each group the controller is last, and the rest go by id.
     */
    Roll brokerRoll(Roll.Purpose purpose, OptionalInt controller, Set<Integer> restartFirst) {
        List<Integer> order = new ArrayList<>(brokers);
        order.sort(Comparator.<Integer, Boolean>comparing(node -> !restartFirst.contains(node))
                .thenComparing(node -> controller.equals(OptionalInt.of(node))));
        return oneNodeAtATime(purpose, NodeRole.BROKER, order);
    }

    /** The roll of the finalization, which restarts each controller without the migration flag. */
    Roll controllerRoll() {
        return oneNodeAtATime(
                Roll.Purpose.WITHOUT_ZOOKEEPER,
                NodeRole.CONTROLLER,
                List.copyOf(plan.request().controllers().keySet()));
    }

    private Roll oneNodeAtATime(Roll.Purpose purpose, NodeRole role, List<Integer> nodes) {
        List<Wave> waves = new ArrayList<>();
        for (int node : nodes) {
            waves.add(new Wave(
                    role,
                    waves.isEmpty() ? Wave.Kind.CANARY : Wave.Kind.REGULAR,
                    List.of(new NodeStep(node, role, Optional.empty(), version(node)))));
        }
        return new Roll(purpose, Optional.empty(), ConfigChange.NONE, waves);
    }

    private DetectedVersion version(int node) {
        return Optional.ofNullable(plan.survey().cluster().versions().get(node))
                .orElseGet(() -> DetectedVersion.unknown(node, "the node was not queried"));
    }

    /**
     * Wraps a roll in an upgrade plan, because the gate and the checks of a roll read the nodes, the era and the policy from one. The
     * plan's upgrade path, point of no return and rollback are placeholders.
     */
    public UpgradePlan asUpgradePlan(Era era, Roll roll) {
        Map<Integer, DetectedVersion> versions = new TreeMap<>();

        brokers.forEach(node -> versions.put(node, version(node)));
        plan.request().controllers().keySet().forEach(node -> versions.put(node, version(node)));
        Rollback refusedRollback = Rollback.Refused.asUnsafe(List.of("Use ZooKeeperMigration.rollBack."));
        boolean isBrokerRoll = roll.steps().stream().allMatch(step -> step.role() == NodeRole.BROKER);
        RestartPolicy policy = plan.request().policy();
        // A quorum of one or two controllers is lost whenever one of them restarts. The override has accepted that.
        if (!isBrokerRoll
                && plan.request().controllers().size() < 3
                && plan.request().overrides().containsKey(PreflightCheck.QUORUM)) {
            policy = new RestartPolicy(
                    policy.level(),
                    policy.isrMargin(),
                    RestartPolicy.QuorumRule.MAY_BE_LOST,
                    policy.interruptibleTopics());
        }
        UpgradeRequest.Builder request = UpgradeRequest.restart().policy(policy);
        plan.request().overrides().forEach(request::override);
        return new UpgradePlanBuilder(plan.clusterId(), era, request.build())
                .versions(versions)
                .path(new UpgradePath.Unchanged())
                // A plan knows its brokers from its rolls, so a roll of the brokers is added. It is never run.
                .rolls(isBrokerRoll ? List.of(roll) : List.of(roll, brokerRoll(Roll.Purpose.KRAFT_MODE)))
                .pointOfNoReturn(new PointOfNoReturn(PointOfNoReturn.Where.NOWHERE, "see the migration plan"))
                .preflight(plan.preflight())
                .rounds(new RoundCount(roll.steps().size(), roll.steps().size(), "one node at a time"))
                .rollback(refusedRollback, refusedRollback)
                .build();
    }
}
