// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.PointOfNoReturn;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.Rollback;
import io.quorate.upgrade.plan.RoundCount;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.Wave;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.UpgradePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;

/** The passes over the nodes that a migration is made of: always one node at a time, as each restart changes who decides. */
public final class MigrationRolls {
    private final MigrationPlan plan;

    public MigrationRolls(MigrationPlan plan) {
        this.plan = plan;
    }

    /** The broker that decides with ZooKeeper goes last: each election is one more for its clients. */
    public Roll brokers(Roll.Purpose purpose) {
        return brokers(purpose, plan.survey().cluster().zookeeperController());
    }

    /** For a controller that was elected after the plan was made. */
    public Roll brokers(Roll.Purpose purpose, OptionalInt controller) {
        List<Integer> order = new ArrayList<>(plan.brokerIds());
        if (controller.isPresent() && order.remove(Integer.valueOf(controller.getAsInt()))) {
            order.add(controller.getAsInt());
        }
        return roll(purpose, NodeRole.BROKER, order);
    }

    Roll controllers() {
        return roll(
                Roll.Purpose.WITHOUT_ZOOKEEPER,
                NodeRole.CONTROLLER,
                List.copyOf(plan.request().controllers().keySet()));
    }

    private Roll roll(Roll.Purpose purpose, NodeRole role, List<Integer> nodes) {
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
                .orElseGet(() -> DetectedVersion.unknown(node, "it was not asked"));
    }

    /** What gates and checks ask a plan for: nodes, era and policy. */
    public UpgradePlan frame(Era era, Roll roll) {
        Map<Integer, DetectedVersion> nodes = new TreeMap<>();
        Set<Integer> brokers = plan.brokerIds();
        brokers.forEach(node -> nodes.put(node, version(node)));
        plan.request().controllers().keySet().forEach(node -> nodes.put(node, version(node)));
        Rollback back = new Rollback.Refused(List.of("A migration has a way back of its own."));
        boolean isOfBrokers = roll.steps().stream().allMatch(step -> step.role() == NodeRole.BROKER);
        return UpgradePlan.builder(
                        plan.clusterId(),
                        era,
                        UpgradeRequest.restart().policy(plan.request().policy()).build())
                .versions(nodes)
                .path(new UpgradePath.Unchanged())
                .rolls(isOfBrokers ? List.of(roll) : List.of(roll, brokers(Roll.Purpose.KRAFT_MODE)))
                .pointOfNoReturn(new PointOfNoReturn(PointOfNoReturn.Where.NOWHERE, "see the plan of the migration"))
                .preflight(plan.preflight())
                .rounds(new RoundCount(roll.steps().size(), roll.steps().size(), "one node at a time"))
                .rollback(back, back)
                .build();
    }
}
