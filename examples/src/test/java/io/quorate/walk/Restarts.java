// SPDX-License-Identifier: Apache-2.0
package io.quorate.walk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.fixture.ClusterInUse;
import io.quorate.testkit.cluster.TestNode;
import io.quorate.testkit.distribution.KafkaRelease;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.execute.UpgradeExecution;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.walk.Operation.Run;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;

/** The operations that restart nodes. Some leave their second half for the next step. */
final class Restarts {
    static final String SETTING = "queued.max.requests";

    private static final RestartPolicy POLICY = new RestartPolicy(
            SafetyLevel.ALL_PARTITIONS_STAY_HEALTHY,
            0,
            RestartPolicy.QuorumRule.MAJORITY,
            Set.of(ClusterInUse.SCRATCH));

    private final Step step;
    private final World world;
    private final Tool tool;

    Restarts(Step step, Tool tool) {
        this.step = step;
        this.world = step.world;
        this.tool = tool;
    }

    /** Restarts a node with a setting, and may leave its rollback for the next step. */
    Operation<?> anyRestart(Queue<Function<Restarts, Operation<?>>> next) {
        int node = step.any(World.BROKERS);
        if (step.random.nextInt(4) == 0) {
            var loss = world.choice.tiered() && step.random.nextBoolean()
                    ? Map.entry("remote.log.storage.system.enable", "false")
                    : Map.entry("log.retention.ms", "1");
            var operation = restart(
                    "restart with " + loss, request(World.BROKERS, loss.getKey(), loss.getValue()), Upgrades::start);
            operation.harmful = true;
            return operation;
        }
        String before = step.configs.getOrDefault(node + " " + SETTING, "");
        String value = String.valueOf(1000 + step.random.nextInt(100_000));
        UpgradeRequest request = request(List.of(node), SETTING, value);
        if (step.random.nextBoolean()) {
            next.add(later -> later.expecting(
                    later.restart("roll back node " + node, request, Upgrades::rollBack), node, before));
        }
        return expecting(restart("restart node " + node, request, Upgrades::start), node, value);
    }

    /** Upgrades every node, and leaves the finalization for the next step. */
    Operation<?> upgrade(KafkaRelease target, Queue<Function<Restarts, Operation<?>>> next) {
        UpgradeRequest request = UpgradeRequest.to(KafkaVersion.of(target.toString()))
                .policy(POLICY)
                .build();
        var operation = restart("upgrade to " + target, request, Upgrades::start);
        if (world.choice.zooKeeper() && target.major() >= 4) {
            operation.lacking = Optional.of("KRaft");
            return operation;
        }
        step.restarting.addAll(World.BROKERS);
        operation.goal =
                () -> assertThat(world.cluster.nodes()).map(TestNode::release).containsOnly(target);
        next.add(later -> later.finalizeUpgrade(target, request));
        return operation;
    }

    private Operation<?> finalizeUpgrade(KafkaRelease target, UpgradeRequest request) {
        var operation = restart("finalize " + target, request, Upgrades::finalizeUpgrade);
        if (world.choice.zooKeeper()) {
            step.restarting.addAll(World.BROKERS);
            operation.goal = () -> assertThat(world.configs().entrySet())
                    .filteredOn(config -> config.getKey().endsWith(" inter.broker.protocol.version"))
                    .allMatch(config -> config.getValue().startsWith(target.major() + "." + target.minor()));
        } else {
            operation.goal = () -> {
                var features = world.admin.describeFeatures().featureMetadata().get();
                short supported = Objects.requireNonNull(
                                features.supportedFeatures().get("metadata.version"))
                        .maxVersion();
                assertThat(features.finalizedFeatures())
                        .hasEntrySatisfying(
                                "metadata.version",
                                level -> assertThat(level.maxVersionLevel()).isEqualTo(supported));
            };
        }
        operation.afterwards = () -> world.release = target;
        return operation;
    }

    private static UpgradeRequest request(List<Integer> nodes, String key, String value) {
        return UpgradeRequest.restart()
                .onlyNodes(Set.copyOf(nodes))
                .change(ConfigChange.setting(key, value))
                .policy(POLICY)
                .build();
    }

    private Operation<?> restart(
            String name, UpgradeRequest request, BiFunction<Upgrades, UpgradePlan, UpgradeExecution> start) {
        var operation = new Operation<>(
                name, () -> tool.upgrades(step).plan(request), plan -> Run.of(start.apply(tool.upgrades(step), plan)));
        operation.resume = () -> tool.upgrades(step).resume().map(Run::of);
        return operation;
    }

    private Operation<?> expecting(Operation<?> restart, int node, String value) {
        step.restarting.add(node);
        restart.goal = () -> assertThat(world.configs().getOrDefault(node + " " + SETTING, ""))
                .isEqualTo(value);
        return restart;
    }
}
