// SPDX-License-Identifier: Apache-2.0
package io.quorate.conditions;

import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.availability.RestartSafety;
import io.quorate.availability.Verdict;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.internal.UpgradePlanBuilder;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import io.quorate.upgrade.version.KafkaVersion;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/** Restarts, and decisions to stop brokers. A positive one must leave every partition with an in-sync replica. */
final class RestartRows {
    /** The clusters have one controller. */
    private static final RestartPolicy POLICY =
            new RestartPolicy(RestartPolicy.DEFAULT.level(), 0, RestartPolicy.QuorumRule.MAY_BE_LOST, Set.of());

    private static final String LED_BY_THREE = Names.PREFIX + "led-by-three";

    private RestartRows() {}

    static List<Operation> all() {
        return List.of(
                new Operation("restart-safety", "RestartSafety.check(state, ids)")
                        .needsToObserve()
                        .calls(user -> {
                            Verdict verdict = RestartSafety.check(user.quorate().observe(), Set.of(2));
                            return Result.of(verdict.isSafe(), verdict.describe())
                                    .implying(f -> assertThat(f.oracle.partitions())
                                            .allMatch(partition ->
                                                    partition.isr().stream().anyMatch(node -> node.id() != 2)));
                        }),
                new Operation("plan-restart", "Upgrades.plan(request)")
                        .needsToObserve()
                        .with(Operation.Trait.SELF_HOSTED)
                        .calls(user -> plan(user, UpgradeRequest.restart())),
                new Operation("plan-upgrade", "Upgrades.plan(version)")
                        .needs(Acl.Scope.ALL_GROUPS, DESCRIBE)
                        .needsToObserve()
                        .with(Operation.Trait.SELF_HOSTED)
                        .calls(user -> plan(
                                user,
                                UpgradeRequest.to(KafkaVersion.of(
                                        user.environment.kind == Environment.Kind.ZOOKEEPER ? "2.8.2" : "4.4.0")))),
                new Operation("rolling-restart", "Upgrades.start(plan)")
                        .needs(Acl.Scope.CLUSTER, ALTER)
                        .needsToObserve()
                        .with(Operation.Trait.SELF_HOSTED)
                        .given(f -> f.oracle.create(LED_BY_THREE, Map.of(0, List.of(3, 1))))
                        .plans(RestartRows::restart)
                        .achieves(f -> {
                            f.assertRecordsIntact(1);
                            assertThat(f.oracle.partitions())
                                    .allMatch(partition -> partition.isr().size()
                                            == partition.replicas().size());
                        }));
    }

    /** Restarts only broker 3, because the other cells need nodes 1 and 2 to stay up. */
    private static Operation.Call restart(User planner) {
        TestCluster cluster = planner.environment.cluster;
        UpgradePlan plan =
                onlyBrokerThree(Upgrades.of(planner.quorate(), statusOnly(cluster), new MemoryUpgradeJournal())
                        .plan(UpgradeRequest.restart().policy(POLICY).build()));
        return user -> {
            OptionalLong before = cluster.node(3).pid();
            try (var run = Upgrades.of(user.quorate(), new TestClusterLifecycle(cluster), new MemoryUpgradeJournal())
                    .start(plan)) {
                return Result.of(run.await(Duration.ofMinutes(5)))
                        .implying(f ->
                                assertThat(cluster.node(3).pid()).isPresent().isNotEqualTo(before));
            }
        };
    }

    private static UpgradePlan onlyBrokerThree(UpgradePlan plan) {
        return UpgradePlanBuilder.copyOf(plan)
                .roles(Map.of())
                .rolls(plan.rolls().stream()
                        .map(roll -> new Roll(
                                roll.purpose(),
                                roll.version(),
                                roll.change(),
                                roll.waves().stream()
                                        .filter(wave -> wave.nodeIds().contains(3))
                                        .toList()))
                        .toList())
                .build();
    }

    private static Result plan(User user, UpgradeRequest.Builder request) {
        UpgradePlan plan = Upgrades.of(user.quorate(), statusOnly(user.environment.cluster), new MemoryUpgradeJournal())
                .plan(request.policy(POLICY).build());
        return Result.of(plan.isExecutable(), plan.preflight().blocking().toString())
                .implying(f -> {
                    assertThat(plan.brokerIds()).hasSameElementsAs(f.oracle.onlineBrokers());
                    assertThat(f.oracle.partitions())
                            .allMatch(partition -> partition.isr().size() > 1);
                });
    }

    /** Planning must not touch a node. The optional host checks, which start JVMs, keep their defaults. */
    private static BrokerLifecycle statusOnly(TestCluster cluster) {
        BrokerLifecycle hosts = new TestClusterLifecycle(cluster);
        return (BrokerLifecycle) Proxy.newProxyInstance(
                RestartRows.class.getClassLoader(),
                new Class<?>[] {BrokerLifecycle.class},
                (proxy, method, arguments) -> {
                    if (method.isDefault()) {
                        return InvocationHandler.invokeDefault(proxy, method, arguments);
                    }
                    assertThat(method.getName()).isEqualTo("status");
                    return hosts.status((Integer) arguments[0]);
                });
    }
}
