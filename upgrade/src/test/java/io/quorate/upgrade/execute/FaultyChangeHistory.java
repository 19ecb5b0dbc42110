// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.upgrade.execute.HistoryCalls.Call;
import io.quorate.upgrade.execute.HistoryJudge.Invariant;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.SwapOrder;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.Parallelism;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.RestartPolicy.QuorumRule;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.UpgradeEvent;
import io.quorate.upgrade.progress.UpgradeResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * A history in which the run's own change hurts the cluster ({@link HistoryFaults}). Other troubles may disturb the first calls. Once they
 * have passed, the operator repeats {@code rollBack}, and that must arrive. The seed chooses the layout, the policy, the
 * change, and whether there are a canary topic and approvals.
 */
final class FaultyChangeHistory implements GeneratedHistory {
    private static final String LONGER_RETENTION = "1440";

    /** Between the two retention times. */
    private static final Duration AGE_OF_KEPT_RECORDS = Duration.ofDays(45);

    private enum Layout {
        THREE_COMBINED(NodeRole.COMBINED, 3, 0),
        FIVE_COMBINED(NodeRole.COMBINED, 5, 0),
        THREE_BROKERS_AND_CONTROLLERS(NodeRole.BROKER, 3, 3),
        SIX_BROKERS_AND_CONTROLLERS(NodeRole.BROKER, 6, 3),
        ZOOKEEPER(NodeRole.BROKER, 3, 0);

        private final NodeRole brokerRole;
        private final int brokers;
        private final int controllers;

        Layout(NodeRole brokerRole, int brokers, int controllers) {
            this.brokerRole = brokerRole;
            this.brokers = brokers;
            this.controllers = controllers;
        }
    }

    private final long seed;
    private final SplittableRandom random;
    private final List<String> lines = new ArrayList<>();
    private final SimulatedCluster cluster = new SimulatedCluster(_ -> advance());
    private final Simulation simulation;
    private final HistoryTroubles troubles;
    private final HistoryFaults faults;
    private final HistoryJudge judge;
    private final HistoryCalls calls;
    private final boolean hasCanaryTopic;
    private final boolean hasApprovals;
    private final boolean hasTroubles;
    private final boolean extendsRetention;
    private final UpgradePlan plan;

    /** The nodes that were down with the change when the present rollback began, each with the number of its last process. */
    private final Map<Integer, Integer> downBeforeRollback = new HashMap<>();

    FaultyChangeHistory(long seed) {
        this.seed = seed;
        this.random = new SplittableRandom(seed);
        Layout layout = oneOf(Layout.values());
        addNodesAndPartitions(layout);
        SwapOrder order = random.nextInt(4) == 0 ? SwapOrder.INSTALL_STOP_START : SwapOrder.STOP_INSTALL_START;
        this.simulation = Simulation.of(cluster).with(order);
        this.hasCanaryTopic = random.nextBoolean();
        this.hasApprovals = random.nextInt(3) == 0;
        this.hasTroubles = random.nextInt(4) == 0;
        // The troubles edit the retention in the files too.
        this.extendsRetention = !hasTroubles && random.nextBoolean();
        // Without a saved file, nobody knows the previous settings of a dedicated controller, or of a broker that a
        // trouble took down.
        simulation.lifecycle().keepsSettings = layout.controllers > 0 || hasTroubles || random.nextInt(3) > 0;
        record(layout + ", " + order + ", saves files: " + simulation.lifecycle().keepsSettings + ", canary topic: "
                + hasCanaryTopic + ", approvals: " + hasApprovals);
        this.troubles = new HistoryTroubles(simulation, random.split(), this::record);
        if (layout == Layout.ZOOKEEPER) {
            removeQuorum();
        }
        this.faults = new HistoryFaults(cluster, troubles, this::record);
        this.judge = new HistoryJudge(cluster, troubles, this::record);
        this.calls = new HistoryCalls(simulation, troubles, judge, this::record);
        this.plan = choosePlan(layout);
        cluster.beforeStop = node -> judgeStop(cluster.node(node));
    }

    private void addNodesAndPartitions(Layout layout) {
        int brokers = layout.brokers;
        for (int i = 0; i < brokers; i++) {
            cluster.add(layout.brokerRole, Optional.of("rack" + i % 3), Simulation.OLD);
            cluster.addPartition(List.of(i + 1, (i + 1) % brokers + 1, (i + 2) % brokers + 1));
        }
        for (int i = 0; i < layout.controllers; i++) {
            cluster.add(NodeRole.CONTROLLER, Optional.empty(), Simulation.OLD);
        }
        for (SimulatedNode node : cluster.nodes.values()) {
            node.files.put(HistoryTroubles.RETENTION, HistoryTroubles.LONG_RETENTION);
            node.loaded.putAll(node.files);
        }
        setAgeOfRecords(Duration.ofDays(10));
        cluster.losses.areExpected = true;
        cluster.settle();
    }

    private void removeQuorum() {
        UnaryOperator<ClusterState.Builder> troubledDetails = cluster.details;
        cluster.features.clear();
        cluster.details = state -> troubledDetails
                .apply(state)
                .quorum(Observed.unavailable(
                        new Gap("quorum", Gap.Category.UNSUPPORTED, "the cluster uses ZooKeeper")));
    }

    private UpgradePlan choosePlan(Layout layout) {
        boolean isUpgrade = layout != Layout.ZOOKEEPER && random.nextBoolean();
        SortedMap<String, String> settings = new TreeMap<>();
        boolean failsLater = random.nextInt(5) < 3;
        if (!failsLater) {
            settings.put(
                    History.CHANGED_KEY,
                    oneOf(
                            HistoryFaults.REJECTING,
                            HistoryFaults.REJECTING,
                            SimulatedLifecycle.UNREACHABLE,
                            SimulatedLifecycle.UNREACHABLE,
                            SimulatedLifecycle.LOCKED,
                            SimulatedLifecycle.DENYING,
                            SimulatedLifecycle.FATAL));
        } else if (!isUpgrade || random.nextBoolean()) {
            settings.put(History.CHANGED_KEY, oneOf("fails-later", "fails-later", HistoryFaults.REJECTING));
        }
        if (failsLater) {
            faults.chooseFailingNodes(random);
        }
        if (extendsRetention) {
            settings.put(HistoryTroubles.RETENTION, LONGER_RETENTION);
        }
        RestartPolicy policy = new RestartPolicy(
                random.nextBoolean()
                        ? oneOf(RestartPolicy.DEFAULT.level(), SafetyLevel.FULLY_REPLICATED)
                        : oneOf(SafetyLevel.values()),
                0,
                oneOf(QuorumRule.MAJORITY, QuorumRule.MAJORITY_AND_ONE_MORE),
                Set.of());
        UpgradeRequest.Builder request = Simulation.careless(
                        isUpgrade ? UpgradeRequest.to(Simulation.NEW) : UpgradeRequest.restart())
                .policy(policy)
                .parallelism(Parallelism.acrossRacks(layout.brokers == 6 ? 2 : 1));
        ConfigChange change = new ConfigChange(settings, new TreeSet<>());
        boolean isForBrokersOnly = layout.controllers > 0 && random.nextBoolean();
        record((isUpgrade ? "an upgrade" : "a restart") + " with " + change.set()
                + (isForBrokersOnly ? " for the brokers, " : ", ") + policy.describe());
        return UpgradePlanner.targeting(
                        (isForBrokersOnly ? request.change(NodeRole.BROKER, change) : request.change(change)).build())
                .plan(simulation.survey());
    }

    @Override
    public void play() {
        if (random.nextInt(3) == 0) {
            faults.beginLoad();
        }
        int firstCalls = random.nextInt(3) > 0 ? 1 : random.nextInt(2, 4);
        for (int i = 0; i < firstCalls && brokenInvariant().isEmpty(); i++) {
            if (hasTroubles) {
                troubles.scheduleForNextCall();
            }
            Call call = i == 0 || random.nextInt(3) > 0 ? Call.START : Call.ROLL_BACK;
            boolean isSuccess = call(call).filter(UpgradeResult::isSuccess).isPresent();
            troubles.cancelScheduled();
            if (i == 0 && extendsRetention && isSuccess && random.nextInt(3) > 0) {
                record("the records grow older than the previous retention");
                setAgeOfRecords(AGE_OF_KEPT_RECORDS);
                break;
            }
            if (random.nextBoolean()) {
                faults.beginLoad();
            }
            cluster.sleep(Duration.ofSeconds(random.nextInt(1, 60)));
        }
        if (hasTroubles) {
            troubles.endAll();
        }
        faults.beginLoad();
        cluster.sleep(Duration.ofSeconds(random.nextInt(4) == 0 ? 1 : random.nextInt(30, 240)));
        if (brokenInvariant().isEmpty()) {
            repeatRollback();
        }
    }

    private void repeatRollback() {
        boolean needsLongerRetention = cluster.oldestRecords.values().stream()
                .anyMatch(oldest -> !oldest.isAfter(cluster.now().minus(AGE_OF_KEPT_RECORDS)));
        Optional<UpgradeResult> result = Optional.empty();
        // Each node may fail during a call and end it. Besides, some findings block once.
        for (int callsLeft = faults.failingNodes() + 2; callsLeft > 0; callsLeft--) {
            cluster.nodes.values().stream()
                    .filter(node -> !node.running && HistoryFaults.runsChange(node))
                    .forEach(node -> downBeforeRollback.put(node.nodeId, node.starts));
            result = call(Call.ROLL_BACK);
            if (brokenInvariant().isPresent()) {
                return;
            }
            if (result.filter(ended -> !ended.isSuccess()).isEmpty()) {
                break;
            }
            cluster.sleep(Duration.ofSeconds(10));
            faults.stopNodeThatNoRollbackMayStop();
        }
        judge.judgeLastRollback(result);
        judgeRetention(result, needsLongerRetention);
    }

    /** The longer retention stays if, and only if, the previous one would delete records. The result must then name it. */
    private void judgeRetention(Optional<UpgradeResult> result, boolean needsLongerRetention) {
        String expected = needsLongerRetention ? LONGER_RETENTION : HistoryTroubles.LONG_RETENTION;
        for (SimulatedNode node : cluster.nodes.values()) {
            if (extendsRetention
                    && node.role.isBroker()
                    && !(node.loaded.containsValue(expected) && node.files.containsValue(expected))) {
                judge.report(
                        Invariant.A_ROLLBACK_KEEPS_AND_NAMES_ONLY_A_RETENTION_THAT_RECORDS_NEED,
                        "broker " + node.nodeId + " runs with " + node.loaded + ", and would start with " + node.files);
            }
        }
        if (needsLongerRetention
                && result.filter(ended -> ended.describe().contains("log.retention"))
                        .isEmpty()) {
            judge.report(
                    Invariant.A_ROLLBACK_KEEPS_AND_NAMES_ONLY_A_RETENTION_THAT_RECORDS_NEED,
                    "the result does not name it");
        }
    }

    private void judgeStop(SimulatedNode node) {
        record("the run stops node " + node.nodeId);
        troubles.noteStop();
        downBeforeRollback.forEach((down, starts) -> {
            if (cluster.node(down).starts == starts) {
                judge.report(Invariant.A_ROLLBACK_RESTORES_THE_NODES_THAT_ARE_DOWN_FIRST, "node " + down + " is down");
            }
        });
        // The weaker levels consent to stops that harm a partition.
        if (plan.request().policy().level().demands(SafetyLevel.ALL_PARTITIONS_STAY_HEALTHY)) {
            judge.judgeStop(node);
        }
    }

    private Optional<UpgradeResult> call(Call call) {
        return calls.make(call, builder -> {
            CompletableFuture<UpgradeExecution> execution = new CompletableFuture<>();
            if (hasCanaryTopic) {
                faults.addCanaryTopic(builder);
            }
            if (hasApprovals) {
                builder.awaitApproval().listener(event -> {
                    if (event instanceof UpgradeEvent.Holding
                            && event.describe().contains("approval of")) {
                        answerWaitForApproval(call, execution.join());
                    }
                });
            }
            RollingUpgradeCoordinator coordinator = builder.build();
            execution.complete(call == Call.START ? coordinator.start(plan) : coordinator.rollBack(plan));
            return execution.join();
        });
    }

    private void answerWaitForApproval(Call call, UpgradeExecution execution) {
        if (call == Call.ROLL_BACK) {
            judge.report(Invariant.A_ROLLBACK_NEEDS_NO_APPROVAL, "it waits for one");
            execution.abort();
        } else if (random.nextInt(4) > 0) {
            record("the operator approves");
            execution.approve();
        } else {
            record("the operator aborts instead of approving");
            execution.abort();
        }
    }

    private void setAgeOfRecords(Duration age) {
        cluster.partitions.forEach(partition ->
                cluster.oldestRecords.put(partition.topic, cluster.now().minus(age)));
    }

    @SafeVarargs
    private <T> T oneOf(T... values) {
        return values[random.nextInt(values.length)];
    }

    private void advance() {
        troubles.advance();
        faults.advance();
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
