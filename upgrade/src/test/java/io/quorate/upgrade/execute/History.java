// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.upgrade.execute.HistoryCalls.Call;
import io.quorate.upgrade.execute.HistoryJudge.Invariant;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.SwapOrder;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.Parallelism;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.UpgradeResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * One history of {@link HistoriesTest}: a cluster, a plan, and an operator who starts it, repeats it and rolls it back, all chosen by a
 * seed. In the end every trouble passes, and a rollback must restore the cluster. A history ends early at its first broken invariant.
 */
final class History implements GeneratedHistory {
    static final String CHANGED_KEY = "ssl.client.auth";

    private final long seed;
    private final SplittableRandom random;
    private final List<String> lines = new ArrayList<>();
    private final SimulatedCluster cluster = new SimulatedCluster(_ -> advanceTroubles());
    private final Simulation simulation;
    private final HistoryTroubles troubles;
    private final HistoryJudge judge;
    private final UpgradePlan plan;

    History(long seed) {
        this.seed = seed;
        this.random = new SplittableRandom(seed);
        int brokers = addNodesAndPartitions();
        SwapOrder order = random.nextInt(4) == 0 ? SwapOrder.INSTALL_STOP_START : SwapOrder.STOP_INSTALL_START;
        this.simulation = Simulation.of(cluster).with(order);
        // A dedicated controller reports no settings, so only a saved file can restore them.
        simulation.lifecycle().keepsSettings = random.nextInt(3) > 0 || cluster.nodes.size() > brokers;
        record(order + ", saves files: " + simulation.lifecycle().keepsSettings);
        this.plan = choosePlan(brokers > 3 ? 2 : 1);
        this.troubles = new HistoryTroubles(simulation, random.split(), this::record);
        this.judge = new HistoryJudge(cluster, troubles, this::record);
        cluster.beforeStop = node -> {
            record("the run stops node " + node);
            judge.judgeStop(cluster.node(node));
            troubles.noteStop();
        };
        cluster.afterElection = judge::judgeElection;
    }

    /** Returns the number of brokers. */
    private int addNodesAndPartitions() {
        int brokers = random.nextInt(6) == 0 ? 6 : 3;
        boolean isCombined = brokers == 3 && random.nextInt(5) > 0;
        for (int i = 0; i < brokers; i++) {
            cluster.add(isCombined ? NodeRole.COMBINED : NodeRole.BROKER, Optional.of("rack" + i % 3), Simulation.OLD);
            cluster.addPartition(List.of(i + 1, (i + 1) % brokers + 1, (i + 2) % brokers + 1));
        }
        for (int i = 0; i < 3 && !isCombined; i++) {
            cluster.add(NodeRole.CONTROLLER, Optional.empty(), Simulation.OLD);
        }
        for (SimulatedNode node : cluster.nodes.values()) {
            node.files.put(HistoryTroubles.RETENTION, HistoryTroubles.LONG_RETENTION);
            node.loaded.putAll(node.files);
        }
        cluster.partitions.forEach(partition ->
                cluster.oldestRecords.put(partition.topic, cluster.now().minus(Duration.ofDays(10))));
        // A broker that is down is started without a check, so the judge decides which losses are the run's fault.
        cluster.losses.areExpected = true;
        cluster.settle();
        record(brokers + (isCombined ? " combined nodes" : " brokers and 3 controllers"));
        return brokers;
    }

    private UpgradePlan choosePlan(int waveSize) {
        List<String> values = List.of(
                "harmless",
                SimulatedLifecycle.LOCKED,
                SimulatedLifecycle.LOCKED,
                SimulatedLifecycle.DENYING,
                SimulatedLifecycle.FATAL,
                SimulatedLifecycle.UNREACHABLE);
        boolean isUpgrade = random.nextInt(3) == 0;
        UpgradeRequest.Builder request = isUpgrade ? UpgradeRequest.to(Simulation.NEW) : UpgradeRequest.restart();
        ConfigChange change = isUpgrade && random.nextInt(3) > 0
                ? ConfigChange.NONE
                : ConfigChange.setting(CHANGED_KEY, values.get(random.nextInt(values.size())));
        record((isUpgrade ? "an upgrade" : "a restart") + " with " + change.set());
        return UpgradePlanner.targeting(Simulation.careless(request)
                        .change(change)
                        .parallelism(Parallelism.acrossRacks(waveSize))
                        .build())
                .plan(simulation.survey());
    }

    @Override
    public void play() {
        int calls = random.nextInt(2, 5);
        for (int i = 0; i < calls && brokenInvariant().isEmpty(); i++) {
            if (random.nextInt(i == 0 ? 3 : 8) > 0) {
                troubles.scheduleForNextCall();
            }
            Optional<UpgradeResult> result = call(i == 0 || random.nextBoolean() ? Call.START : Call.ROLL_BACK);
            troubles.cancelScheduled();
            if (result.filter(HistoryJudge::warnsOfDeletedRecords).isPresent() && random.nextBoolean()) {
                troubles.correctFilesAndStopDeletingBrokers();
            }
            cluster.sleep(Duration.ofSeconds(random.nextInt(3) == 0 ? 1 : random.nextInt(1, 300)));
        }
        if (brokenInvariant().isEmpty()) {
            rollBackInCalm();
        }
    }

    private void rollBackInCalm() {
        troubles.endAll();
        cluster.sleep(Duration.ofMinutes(1));
        Optional<UpgradeResult> result = call(Call.ROLL_BACK);
        // Some findings block once, and the repeated call accepts or repairs them.
        if (result.filter(ended -> !ended.isSuccess()).isPresent()) {
            result = call(Call.ROLL_BACK);
        }
        // Without a saved file, nobody knows the previous settings of a broker that was down when it got the change.
        boolean hasNoWayBack =
                !simulation.lifecycle().keepsSettings && lines.getLast().contains("the lifecycle kept no copy");
        if (!hasNoWayBack) {
            judge.judgeLastRollback(result);
        }
    }

    private Optional<UpgradeResult> call(Call call) {
        return new HistoryCalls(simulation, troubles, judge, this::record)
                .make(
                        call,
                        coordinator -> call == Call.START
                                ? coordinator.build().start(plan)
                                : coordinator.build().rollBack(plan));
    }

    private void advanceTroubles() {
        troubles.advance();
    }

    private void record(String event) {
        lines.add(String.format("%6d s  %s", Duration.ofNanos(cluster.nanos()).toSeconds(), event));
    }

    @Override
    public long seed() {
        return seed;
    }

    @Override
    public Optional<Invariant> brokenInvariant() {
        return judge.firstBroken();
    }

    @Override
    public String describe() {
        return "Seed " + seed + "\n" + String.join("\n", lines);
    }
}
