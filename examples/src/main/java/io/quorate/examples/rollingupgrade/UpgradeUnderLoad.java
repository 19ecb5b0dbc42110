// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.rollingupgrade;

import io.quorate.Quorate;
import io.quorate.examples.console.Checklist;
import io.quorate.examples.console.PhaseLines;
import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.NodeState;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterBuilder;
import io.quorate.testkit.cluster.TestNode;
import io.quorate.testkit.fault.Recovery;
import io.quorate.testkit.load.ProducerSpec;
import io.quorate.testkit.load.Workload;
import io.quorate.testkit.load.WorkloadReport;
import io.quorate.upgrade.execute.RollingUpgradeCoordinator;
import io.quorate.upgrade.execute.UpgradeExecution;
import io.quorate.upgrade.execute.ZooKeeperMigration;
import io.quorate.upgrade.journal.FileUpgradeJournal;
import io.quorate.upgrade.observe.UpgradeObserver;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.UpgradeEvent;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.report.UpgradeRunReport;
import io.quorate.upgrade.state.NodeStage;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import io.quorate.upgrade.testcluster.TestClusterMigration;
import io.quorate.upgrade.version.KafkaVersion;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.NewTopic;
import org.jspecify.annotations.Nullable;

/** The upgrade of an embedded cluster with traffic on it. */
final class UpgradeUnderLoad {
    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 12;
    private static final int RECORDS_PER_SECOND = 50;
    private static final Duration RUN_TIMEOUT = Duration.ofMinutes(15);
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final int RECOVERY_CHECKS = 4;
    private static final DateTimeFormatter CLOCK =
            DateTimeFormatter.ofPattern("HH:mm:ss").withZone(ZoneId.systemDefault());

    private final PrintStream out;
    private final Layout layout;
    private final @Nullable Path report;
    private final List<UpgradeResult> results = new ArrayList<>();
    private final Set<String> phases = ConcurrentHashMap.newKeySet();

    UpgradeUnderLoad(PrintStream out, Layout layout, @Nullable Path report) {
        this.out = out;
        this.layout = layout;
        this.report = report;
    }

    /** Returns whether every line of the checklist is met. */
    boolean run(KafkaVersion from, KafkaVersion to) throws Exception {
        printHeading("Starting a cluster on Kafka " + from);
        TestClusterBuilder builder = TestCluster.builder().layout(layout).version(from.toString());
        builder = layout == Layout.SEPARATE ? builder.brokers(3).controllers(3) : builder.nodes(3);
        try (TestCluster cluster = builder.start()) {
            createTopic(cluster);
            try (Workload load = startWorkload(cluster)) {
                // Wait several times: any broker may answer, and brokers learn at different times of the topics that
                // the workload has created.
                for (int attempt = 0; attempt < RECOVERY_CHECKS; attempt++) {
                    Recovery.of(cluster).await(PATIENCE);
                }
                TestClusterLifecycle lifecycle = new TestClusterLifecycle(cluster);
                try (Quorate quorate = Quorate.connect(cluster.clientConfig())) {
                    return (layout == Layout.ZOOKEEPER && to.major() >= 4)
                            ? leaveZooKeeper(cluster, quorate, load, lifecycle, to)
                            : upgrade(cluster, quorate, load, lifecycle, to);
                }
            }
        }
    }

    /** Upgrades to the last release that supports ZooKeeper, migrates to three KRaft controllers, and upgrades to the target. */
    private boolean leaveZooKeeper(
            TestCluster cluster, Quorate quorate, Workload load, TestClusterLifecycle lifecycle, KafkaVersion target)
            throws IOException {
        List<UpgradePlan> upgrades = new ArrayList<>();
        ZooKeeperMigration migration =
                new TestClusterMigration(cluster, lifecycle, 3).using(coordinator(cluster, quorate, load, lifecycle));
        results.addAll(migration.upgradeAndFinalize(
                target,
                way -> {
                    printHeading("Dry run");
                    out.println(way.describe());
                    way.upgrade().ifPresent(upgrades::add);
                    printHeading(way.isExecutable() ? "Applying the plan" : "Refused: the plan cannot be executed.");
                    return way.isExecutable();
                },
                RUN_TIMEOUT));
        results.forEach(result -> out.println(result.describe()));
        boolean met = !results.isEmpty()
                && check(cluster, load, target, results.getLast().outcome());
        writeReport(upgrades.getLast());
        return met;
    }

    private boolean upgrade(
            TestCluster cluster, Quorate quorate, Workload load, TestClusterLifecycle lifecycle, KafkaVersion target)
            throws IOException {
        UpgradeObserver observer = UpgradeObserver.builder(quorate)
                .lifecycle(lifecycle)
                .target(target)
                .build();
        UpgradePlan plan =
                UpgradePlanner.targeting(UpgradeRequest.to(target).build()).plan(observer.observe());
        printHeading("Dry run");
        out.println(plan.describe());
        if (!plan.isExecutable()) {
            out.println("Refused: the plan cannot be executed.");
            return false;
        }
        RollingUpgradeCoordinator coordinator = coordinator(cluster, quorate, load, lifecycle);
        printHeading("Rolling the nodes");
        Outcome outcome = awaitAndRecordResult(coordinator.start(plan));
        if (outcome == Outcome.ROLLED) {
            printHeading("Finalizing");
            mark(load, "finalization");
            outcome = awaitAndRecordResult(coordinator.finalizeUpgrade(plan));
        }
        boolean met = check(cluster, load, target, outcome);
        writeReport(plan);
        return met;
    }

    private void writeReport(UpgradePlan plan) throws IOException {
        if (report != null) {
            Files.writeString(report, UpgradeRunReport.of(plan, results).html());
            out.println("Report: " + report);
        }
    }

    private RollingUpgradeCoordinator coordinator(
            TestCluster cluster, Quorate quorate, Workload load, TestClusterLifecycle lifecycle) {
        return RollingUpgradeCoordinator.builder(
                        quorate,
                        lifecycle,
                        FileUpgradeJournal.in(cluster.directory().resolve("upgrade-journal")))
                .canarySoak(Duration.ofSeconds(3))
                .canary("upgrade-canary", cluster.clientConfig())
                .listener(event -> printEventAndMarkPhase(event, load))
                .build();
    }

    private Outcome awaitAndRecordResult(UpgradeExecution execution) {
        try (execution) {
            UpgradeResult result = execution.await(RUN_TIMEOUT);
            results.add(result);
            out.println(result.describe());
            return result.outcome();
        }
    }

    /** Starts a phase of the workload. A repeated name gets a number, because a node may be restarted more than once. */
    private void mark(Workload load, String phase) {
        String name = phase;
        for (int time = 2; !phases.add(name); time++) {
            name = phase + " (" + time + ")";
        }
        load.mark(name);
    }

    private void printEventAndMarkPhase(UpgradeEvent event, Workload load) {
        out.println(CLOCK.format(event.at()) + " " + event.describe());
        if (event instanceof UpgradeEvent.NodeChanged changed) {
            int node = changed.state().nodeId();
            if (changed.state().stage() == NodeStage.STOPPING) {
                mark(load, "node " + node);
            } else if (changed.state().stage() == NodeStage.DONE) {
                mark(load, "after node " + node);
            }
        }
    }

    private boolean check(TestCluster cluster, Workload load, KafkaVersion target, Outcome outcome) {
        Checklist list = new Checklist();
        list.add("upgrade finished", outcome == Outcome.FINISHED, outcome.toString());
        long there = cluster.nodes().stream()
                .filter(node -> isAt(node, target.toString()))
                .count();
        list.add(
                "nodes run " + target,
                there == cluster.nodes().size(),
                there + " of " + cluster.nodes().size());
        WorkloadReport judged = load.stop(PATIENCE);
        list.add(
                "acknowledged / lost / duplicated / reordered",
                judged.isClean(),
                "%d / %d / %d / %d%s"
                        .formatted(
                                judged.acknowledged(),
                                judged.lost(),
                                judged.duplicated(),
                                judged.reordered(),
                                judged.isComplete() ? "" : ", incomplete: " + judged.incompleteBecause()));
        printHeading("Longest time without an acknowledgement, by phase");
        PhaseLines.print(out, judged);
        out.println();
        out.printf(
                "acknowledged / lost / duplicated / reordered = %d / %d / %d / %d%n",
                judged.acknowledged(), judged.lost(), judged.duplicated(), judged.reordered());
        return list.print(out);
    }

    private static boolean isAt(TestNode node, String target) {
        return node.state() == NodeState.RUNNING && node.release().toString().equals(target);
    }

    private static void createTopic(TestCluster cluster) throws InterruptedException, ExecutionException {
        cluster.admin()
                .createTopics(
                        List.of(new NewTopic(TOPIC, PARTITIONS, (short) 3).configs(Map.of("min.insync.replicas", "2"))))
                .all()
                .get();
    }

    private static Workload startWorkload(TestCluster cluster) {
        return Workload.builder(cluster.clientConfig())
                .topics(TOPIC)
                .producer(ProducerSpec.idempotent("idempotent").with("linger.ms", 100))
                .producer(ProducerSpec.transactional("transactional").with("linger.ms", 100))
                .group("readers", 2)
                .recordsPerSecond(RECORDS_PER_SECOND)
                .startTimeout(PATIENCE)
                .start();
    }

    private void printHeading(String what) {
        out.printf("%n== %s%n", what);
    }
}
