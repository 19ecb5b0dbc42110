// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.upgrade.execute.HistoryCalls.Call;
import io.quorate.upgrade.execute.HistoryJudge.Invariant;
import io.quorate.upgrade.execute.HistoryMishap.Kind;
import io.quorate.upgrade.lifecycle.SwapOrder;
import io.quorate.upgrade.plan.NodeRole;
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
 * A history with a harmless {@link HistoryChange} and a single {@link HistoryMishap}, in which the operator goes on working: repeats the
 * request, plans it again, makes {@link HistoryEdits} and restarts nodes by hand. Once the mishap is over, a rollback must arrive. In most
 * histories, Kafka 3 does not list the brokers that are down. {@link MishapJudge} holds the invariants.
 */
final class MishapHistory implements GeneratedHistory {
    /** Longer than the previous retention, and shorter than the requested one. */
    private static final Duration AGE_OF_KEPT_RECORDS = Duration.ofDays(45);

    private final long seed;
    private final SplittableRandom random;
    private final List<String> lines = new ArrayList<>();
    private final SimulatedCluster cluster = new SimulatedCluster(_ -> advance());
    private final Simulation simulation;
    private final Kind kind;
    private final HistoryChange change;
    private final HistoryEdits edits = new HistoryEdits(this::record);
    private final HistoryTroubles troubles;
    private final HistoryMishap mishap;
    private final HistoryJudge judge;
    private final MishapJudge mishapJudge;
    private final boolean hidesStoppedBrokers;
    private final boolean plansAgain;
    private final UpgradePlan firstPlan;

    MishapHistory(long seed) {
        this.seed = seed;
        this.random = new SplittableRandom(seed);
        // Consecutive seeds take turns, so that even a few histories have every kind.
        List<Kind> kinds = List.of(Kind.values());
        this.kind = kinds.get(Math.floorMod(seed, kinds.size()));
        HistoryChange chosen = HistoryChange.choose(random);
        this.change = !kind.editsRetention() && !chosen.settings().isEmpty() && random.nextBoolean()
                ? chosen.withLongerRetention()
                : chosen;
        addNodesAndPartitions();
        SwapOrder order = random.nextInt(5) == 0 ? SwapOrder.INSTALL_STOP_START : SwapOrder.STOP_INSTALL_START;
        this.simulation = Simulation.of(cluster).with(order);
        this.hidesStoppedBrokers = random.nextInt(4) > 0;
        this.plansAgain = random.nextInt(3) > 0;
        this.troubles = new HistoryTroubles(simulation, random.split(), this::record);
        this.mishap = new HistoryMishap(kind, simulation, troubles, edits, random.split(), this::record);
        this.judge = new HistoryJudge(cluster, troubles, this::record);
        this.mishapJudge = new MishapJudge(simulation, change, edits, judge);
        this.firstPlan = plan(change.request());
        record(kind + " in " + change.describe() + ", " + order + ", hides stopped brokers: " + hidesStoppedBrokers
                + ", plans again: " + plansAgain);
        watchRuns();
    }

    private void addNodesAndPartitions() {
        // A fourth broker can take the replicas of a lost one.
        int brokers = kind == Kind.LOST_HOST ? 4 : 3;
        boolean isCombined = brokers == 3 && random.nextBoolean();
        for (int i = 0; i < brokers; i++) {
            cluster.add(isCombined ? NodeRole.COMBINED : NodeRole.BROKER, Optional.empty(), change.previous());
            cluster.addPartition(List.of(i + 1, (i + 1) % brokers + 1, (i + 2) % brokers + 1));
        }
        for (int i = 0; i < 3 && !isCombined; i++) {
            cluster.add(NodeRole.CONTROLLER, Optional.empty(), change.previous());
        }
        for (SimulatedNode node : cluster.nodes.values()) {
            node.files.putAll(HistoryChange.PREVIOUS_SETTINGS);
            node.files.putAll(HistoryEdits.FIRST_VALUES);
            node.loaded.putAll(node.files);
        }
        setAgeOfRecords(Duration.ofDays(10));
        cluster.minIsr = random.nextInt(1, 3);
        // The judge reports a loss, together with the history that led to it.
        cluster.losses.areExpected = true;
        cluster.settle();
        record(brokers + (isCombined ? " combined nodes" : " brokers and 3 controllers") + ", min ISR "
                + cluster.minIsr);
    }

    private void watchRuns() {
        cluster.beforeStop = node -> {
            record("the run stops node " + node);
            mishapJudge.judgeStop(cluster.node(node));
            troubles.noteStop();
        };
        simulation.lifecycle().misfortune = mishap::noteStop;
        cluster.afterStart = node -> {
            record("the run starts node " + node);
            mishapJudge.judgeStart(cluster.node(node));
            mishap.noteStart(cluster.node(node));
        };
        cluster.afterElection = judge::judgeElection;
    }

    @Override
    public void play() {
        boolean beginsInCalm = random.nextInt(kind.needsRestart() ? 2 : 6) > 0;
        if (beginsInCalm) {
            startInCalm();
        }
        mishap.begin();
        int calls = random.nextInt(1, 4);
        for (int i = 0; i < calls && brokenInvariant().isEmpty(); i++) {
            cluster.sleep(Duration.ofSeconds(random.nextInt(10, 30)));
            sometimesEdit();
            if (random.nextInt(3) == 0) {
                troubles.scheduleKillForNextCall();
            }
            boolean mustStart = i == 0 && (!beginsInCalm || (kind.needsRestart() && random.nextBoolean()));
            call(mustStart || random.nextBoolean() ? Call.START : Call.ROLL_BACK);
            troubles.cancelScheduled();
        }
        if (brokenInvariant().isEmpty()) {
            endMishapAndRollBack();
        }
    }

    private void startInCalm() {
        if (call(Call.START).filter(UpgradeResult::isSuccess).isEmpty()) {
            judge.report(Invariant.A_RUN_IN_CALM_SUCCEEDS, "it does not");
        }
        if (change.extendsRetention()) {
            record("the records grow older than the previous retention");
            setAgeOfRecords(AGE_OF_KEPT_RECORDS);
        }
        sometimesEdit();
        if (change.isPlainPatch() && random.nextInt(3) > 0) {
            record("a plain restart follows");
            simulation
                    .start(plan(Simulation.careless(UpgradeRequest.restart()).build()))
                    .requireSuccess();
        } else if (random.nextInt(3) == 0) {
            record("every node is restarted by hand");
            for (SimulatedNode node : cluster.nodes.values()) {
                node.start(cluster.nanos());
                cluster.sleep(Duration.ofSeconds(8));
            }
        }
    }

    private void sometimesEdit() {
        if (random.nextInt(3) == 0) {
            edits.makeHarmlessEdit(cluster.nodes.values(), random);
        }
    }

    private void endMishapAndRollBack() {
        List<Integer> interrupted =
                status().map(UpgradeStatus::interruptedNodes).orElse(List.of());
        mishap.end(node -> node.running
                ? change.isInProcessOf(node)
                : change.hasReached(node) || interrupted.contains(node.nodeId));
        cluster.sleep(Duration.ofSeconds(20));
        if (random.nextInt(4) == 0) {
            call(Call.START);
        }
        sometimesEdit();
        if (brokenInvariant().isEmpty()) {
            rollBackInCalm();
        }
    }

    private void rollBackInCalm() {
        Optional<UpgradeResult> result = call(Call.ROLL_BACK);
        if (result.isEmpty() && kind == Kind.LOST_HOST && lines.getLast().contains("abandon(reason)")) {
            record("the operator abandons the run");
            simulation.coordinator().build().abandon("a broker was decommissioned");
        }
        // Some findings block once, and the repeated call accepts or repairs them.
        if (brokenInvariant().isEmpty()
                && result.filter(UpgradeResult::isSuccess).isEmpty()) {
            result = call(Call.ROLL_BACK);
        }
        mishapJudge.judgeLastRollback(result);
    }

    @CanIgnoreReturnValue
    private Optional<UpgradeResult> call(Call call) {
        UpgradePlan plan = plansAgain && status().isPresent() ? plan(change.request()) : firstPlan;
        mishapJudge.beginCall();
        Optional<UpgradeResult> result = new HistoryCalls(simulation, troubles, judge, this::record)
                .make(
                        call,
                        coordinator -> call == Call.START
                                ? coordinator.build().start(plan)
                                : coordinator.build().rollBack(plan));
        mishapJudge.judgeCall(
                call, plan.nodeIds(), status().map(UpgradeStatus::runId).orElse(""), result);
        return result;
    }

    private UpgradePlan plan(UpgradeRequest request) {
        return UpgradePlanner.targeting(request).plan(simulation.survey());
    }

    private Optional<UpgradeStatus> status() {
        return simulation.coordinator().build().status();
    }

    private void setAgeOfRecords(Duration age) {
        cluster.partitions.forEach(partition ->
                cluster.oldestRecords.put(partition.topic, cluster.now().minus(age)));
    }

    private void advance() {
        mishap.advance();
        cluster.brokerList.hidesStoppedBrokers =
                hidesStoppedBrokers && cluster.nodes.values().stream().anyMatch(node -> node.runs.major() < 4);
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
