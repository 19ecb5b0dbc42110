// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.journal.UpgradeJournal;
import io.quorate.upgrade.lifecycle.ZooKeeperException;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.MigrationRequest;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/**
 * {@link OperatorProperties} for a migration from ZooKeeper: random calls, crashes, mistakes, outages and cluster activity.
 * {@link CheckedMigration} checks the invariants after each call, and {@link MigrationRemedies} must find a way out at the end.
 */
@Tag("sweep")
class MigrationProperties {
    @Property(tries = 160, shrinking = ShrinkingMode.OFF)
    void theInvariantsHoldAndThereIsAlwaysAWayOut(@ForAll long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        CheckedMigration checked = new CheckedMigration();
        try {
            Operator operator = new Operator(random, checked);
            operator.begin();
            for (int steps = random.nextInt(1, 8); steps > 0; steps--) {
                operator.step();
            }
            new MigrationRemedies(checked).follow(random.nextBoolean() ? Mode.ROLL : Mode.ROLL_BACK);
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("After:\n" + String.join("\n", checked.history), e);
        }
    }

    private static final class Operator {
        private final SplittableRandom random;
        private final CheckedMigration checked;
        private final MigrationOperator operator;
        private final SimulatedMigration migration;
        private final SimulatedCluster cluster;
        private final SimulatedLifecycle hosts;
        private final MigrationPlan first;
        private long zooKeeperIsBack;

        Operator(SplittableRandom random, CheckedMigration checked) {
            this.random = random;
            this.checked = checked;
            this.operator = checked.operator;
            this.migration = operator.migration;
            this.cluster = operator.cluster;
            this.hosts = migration.simulation.lifecycle();
            this.first = checked.plan();
            migration.epochGap = random.nextInt(10);
            checked.needsApproval = random.nextInt(4) == 0;
        }

        /** Most of what can go wrong needs a migration that is under way. */
        void begin() {
            if (random.nextBoolean()) {
                checked.call(Mode.ROLL, first);
            } else {
                call(Mode.ROLL);
            }
        }

        void step() {
            switch (random.nextInt(14)) {
                case 0, 1 -> activity();
                case 2 -> outage();
                case 3 -> checked.abandon();
                case 4 -> withFault(checked::upgradeToKafka4);
                case 5 -> checked.callWithAnotherPlan(anyOf(List.of(Mode.values())));
                case 6, 7 -> call(Mode.FINALIZE);
                case 8, 9, 10 -> call(Mode.ROLL_BACK);
                default -> call(Mode.ROLL);
            }
            cluster.sleep(Duration.ofSeconds(random.nextInt(20)));
        }

        private void call(Mode mode) {
            int kind = random.nextInt(8);
            MigrationRequest.Builder request = checked.request();
            MigrationPlan plan = switch (kind) {
                case 0 -> checked.plan(request.brokerSetting("typo", SimulatedLifecycle.FATAL));
                case 1 -> checked.plan(request.controllerSetting("typo", SimulatedLifecycle.FATAL));
                case 2, 3, 4 -> first;
                default -> checked.plan();
            };
            checked.history.add("  plan " + kind);
            withFault(() -> checked.call(mode, plan));
        }

        private void withFault(Runnable call) {
            UpgradeJournal journal = operator.journal;
            operator.access = migration.accessWithDetails(zooKeeper());
            fault(random.nextInt(14), random.nextInt(1, random.nextBoolean() ? 40 : 130));
            call.run();
            operator.journal = journal;
            operator.access = migration.accessWithDetails();
            migration.meanwhile = () -> {};
            migration.clusterId = SimulatedCluster.ID;
            cluster.clusterId = SimulatedCluster.ID;
            hosts.shutdown = Duration.ZERO;
            checked.abortAtCall = 0;
            zooKeeperIsBack = 0;
        }

        private void fault(int kind, int at) {
            checked.history.add("  fault " + kind + " at " + at);
            AtomicInteger left = new AtomicInteger(at);
            switch (kind) {
                case 0, 1 -> operator.journal = new KillingJournal(operator.journal, at, KillingJournal.Moment.BEFORE);
                case 2, 3 -> operator.journal = new KillingJournal(operator.journal, at, KillingJournal.Moment.AFTER);
                case 4 -> operator.journal = new FullDisk(operator.journal, () -> left.decrementAndGet() == 0);
                case 5 -> hosts.shutdown = Duration.ofSeconds(330);
                case 6 -> {
                    if (at % 2 == 0) {
                        cluster.clusterId = "production";
                    } else {
                        migration.clusterId = "another-chroot";
                    }
                }
                case 7 -> checked.abortAtCall = 1 + at / 3;
                case 8 ->
                    after(
                            at,
                            () -> zooKeeperIsBack = cluster.nanos()
                                    + Duration.ofSeconds(random.nextInt(200)).toNanos());
                case 9 -> after(at, this::outage);
                default -> {}
            }
        }

        private void after(int seconds, Runnable event) {
            long due = cluster.nanos() + Duration.ofSeconds(seconds).toNanos();
            migration.meanwhile = () -> {
                if (cluster.nanos() >= due) {
                    migration.meanwhile = () -> {};
                    event.run();
                }
            };
        }

        private ZooKeeperNodes zooKeeper() {
            return (ZooKeeperNodes) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {ZooKeeperNodes.class}, (self, method, arguments) -> {
                        if (cluster.nanos() < zooKeeperIsBack) {
                            throw new ZooKeeperException("ConnectionLoss", null);
                        }
                        if (!method.getName().startsWith("read")) {
                            assertThat(migration.clusterId).as(method.getName()).isEqualTo(SimulatedCluster.ID);
                        }
                        return method.invoke(migration, arguments);
                    });
        }

        /** Controllers crash, lose their hosts or lose their disks: one, or all. */
        private void outage() {
            List<Integer> nodes = random.nextBoolean()
                    ? SimulatedMigration.CONTROLLERS
                    : List.of(anyOf(SimulatedMigration.CONTROLLERS));
            int kind = random.nextInt(4);
            checked.history.add("outage " + kind + " of " + nodes);
            for (int node : nodes) {
                cluster.node(node).running = false;
                checked.crashed.add(node);
                if (kind == 0) {
                    hosts.unreachable.add(node);
                } else if (kind == 1 && !checked.isFinalizing()) {
                    hosts.loseStorage(node);
                }
            }
        }

        private void activity() {
            int kind = random.nextInt(5);
            checked.history.add("activity " + kind);
            switch (kind) {
                case 0 -> cluster.partitions.getFirst().incarnation++;
                case 1 -> cluster.minIsr = 3 - cluster.minIsr;
                case 2 -> checked.addBroker();
                case 3 -> cluster.nodes.values().removeIf(node -> node.nodeId > 6 && node.isCaughtUp(cluster.nanos()));
                default -> hosts.unreachable.clear();
            }
        }

        private <T> T anyOf(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }
    }
}
