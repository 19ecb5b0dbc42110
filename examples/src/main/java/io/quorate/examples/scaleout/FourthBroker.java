// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.scaleout;

import io.quorate.Quorate;
import io.quorate.cluster.ClusterState;
import io.quorate.examples.connection.Looks;
import io.quorate.examples.console.Checklist;
import io.quorate.examples.console.ReassignmentBar;
import io.quorate.observe.ClusterConditions;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.ClusterWatch;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.execute.ReassignmentExecution;
import io.quorate.reassignment.execute.ReassignmentResult;
import io.quorate.reassignment.journal.FileJournal;
import io.quorate.reassignment.observe.TrafficSampler;
import io.quorate.reassignment.plan.BrokerLoad;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.TrafficRates;
import io.quorate.reassignment.plan.TrafficRates.BrokerTraffic;
import io.quorate.reassignment.report.ReassignmentReport;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.reassignment.throttle.ThrottleJanitor;
import io.quorate.reassignment.throttle.ThrottleReport;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.load.ProducerSpec;
import io.quorate.testkit.load.Workload;
import io.quorate.testkit.load.WorkloadReport;
import io.quorate.time.Time;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;

/**
 * Runs {@code scale-out} on brokers that it starts itself: adds a fourth broker under load, moves replicas to it, and checks that it
 * carries its share of the traffic and that no record was lost.
 */
final class FourthBroker {
    private static final String HOT = "orders";
    private static final String WARM = "payments";
    private static final List<String> ARCHIVES = List.of("shipments", "invoices");
    private static final List<String> EMPTY = List.of("returns", "refunds", "audit", "retries");
    private static final int PARTITIONS = 8;
    private static final int MEGABYTES_PER_ARCHIVE = 24;
    private static final int RECORDS_PER_SECOND = 100;
    private static final int HOT_RECORD_BYTES = 4_000;
    private static final int WARM_RECORD_BYTES = 400;
    private static final int NEW_BROKER = 4;
    private static final double MIN_SHARE = 0.8;

    /** Hundreds of records for each broker, so that a batch more or less hardly changes its share. */
    private static final Duration WINDOW = Duration.ofSeconds(6);

    /**
     * The consecutive polls that must meet a condition, because any broker may answer, and brokers learn of a change at different times.
     */
    private static final int POLLS_IN_A_ROW = 4;

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final PrintStream out;
    private final DataRate throttle;
    private final Path report;

    FourthBroker(PrintStream out, DataRate throttle, Path report) {
        this.out = out;
        this.throttle = throttle;
        this.report = report;
    }

    /** Returns whether every line of the checklist is met. */
    boolean run() throws Exception {
        printHeading("Starting three brokers");
        try (TestCluster cluster = TestCluster.builder().nodes(3).start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            createTopics(cluster);
            Filler.fill(cluster.clientConfig(), ARCHIVES, PARTITIONS, MEGABYTES_PER_ARCHIVE);
            out.printf(
                    "%s; topics of %d partitions and 3 replicas: one with 90 %% of the traffic, one with 10 %%,"
                            + " %d idle with %d MB each, and %d empty%n",
                    cluster.bootstrapServers(), PARTITIONS, ARCHIVES.size(), MEGABYTES_PER_ARCHIVE, EMPTY.size());
            try (Workload hot = startWorkload(cluster, HOT, HOT_RECORD_BYTES);
                    Workload warm = startWorkload(cluster, WARM, WARM_RECORD_BYTES)) {
                return grow(cluster, quorate, List.of(hot, warm));
            }
        }
    }

    private boolean grow(TestCluster cluster, Quorate quorate, List<Workload> workloads)
            throws IOException, InterruptedException {
        printHeading("Starting broker 4");
        cluster.addNode(NodeSpec.combined(NEW_BROKER));
        ClusterObserver observer = ClusterObserver.builder(cluster.admin()).build();
        ClusterWatch.using(observer)
                .inARow(POLLS_IN_A_ROW)
                .await(
                        ClusterConditions.brokersOnline(Set.of(1, 2, 3, NEW_BROKER))
                                .and(ClusterConditions.everyIsrFull(name -> true)),
                        PATIENCE);

        printHeading("Sampling the traffic");
        TrafficMeter meter = new TrafficMeter(cluster);
        TrafficRates rates = TrafficSampler.of(quorate).sample(WINDOW);
        List<BrokerTraffic> before = meter.read();

        printHeading("Plan");
        ReassignmentPlan plan = ReassignmentPlanner.plan(
                observer.observe(),
                ReassignmentRequest.builder(ReassignmentGoal.addBrokers(NEW_BROKER))
                        .traffic(rates)
                        .build());
        out.print(ReassignmentReport.of(plan).describe());
        ReassignmentResult result = move(cluster, quorate, plan);

        printHeading("Traffic from the brokers' own counters, including replication");
        List<BrokerTraffic> after = measure(cluster, workloads);
        TrafficMeter.print(out, before, after);

        out.println();
        Checklist list = new Checklist();
        list.add("reassignment complete", result.isSuccess(), result.outcome().toString());
        double in = TrafficMeter.share(after, NEW_BROKER, BrokerTraffic::bytesIn);
        double sent = TrafficMeter.share(after, NEW_BROKER, BrokerTraffic::bytesOut);
        list.add(
                "broker 4 carries at least 80 % of its share",
                Math.min(in, sent) >= MIN_SHARE, Math.round(100 * in) + " % in, " + Math.round(100 * sent) + " % out");
        checkCluster(cluster, plan.request(), list);
        checkRecords(workloads, list);
        return list.print(out);
    }

    private ReassignmentResult move(TestCluster cluster, Quorate quorate, ReassignmentPlan plan) throws IOException {
        printHeading("Moving, with a throttle of " + throttle.describe());
        Reassignments moves = Reassignments.of(quorate)
                .throttle(throttle)
                .journal(FileJournal.in(cluster.directory().resolve("reassignment-journal")))
                .listener(new ReassignmentBar(out));
        ReassignmentResult result;
        try (ReassignmentExecution run = moves.start(plan)) {
            result = run.await(PATIENCE);
        }
        out.println(result.describe());
        Files.writeString(report, ReassignmentReport.of(plan, result).html());
        out.println("Report: " + report);
        return result;
    }

    private static List<BrokerTraffic> measure(TestCluster cluster, List<Workload> workloads)
            throws InterruptedException {
        // Clients that have not found the new leaders yet would catch up inside the window.
        workloads.forEach(workload -> workload.awaitTraffic(PATIENCE));
        TrafficMeter meter = new TrafficMeter(cluster);
        Time.system().sleep(WINDOW);
        workloads.forEach(workload -> workload.awaitTraffic(PATIENCE));
        return meter.read();
    }

    private static void checkCluster(TestCluster cluster, ReassignmentRequest request, Checklist list) {
        ClusterState state = Looks.until(
                ClusterObserver.builder(cluster.admin()).build(),
                seen -> ReassignmentPlanner.plan(seen, request).isEmpty());
        ThrottleReport throttles =
                ThrottleJanitor.of(Quorate.using(cluster.admin())).observe();
        ReassignmentPlan again = ReassignmentPlanner.plan(state, request);
        list.add("replicas per broker", true, replicas(state));
        list.add(
                "throttle left behind",
                throttles.left().isEmpty() && throttles.gaps().isEmpty(),
                throttles.left().isEmpty() ? "none" : throttles.describe());
        list.add(
                "planning again",
                again.isEmpty() && again.problems().isEmpty(),
                again.whyEmpty()
                        .orElseGet(() -> "partitions to move: " + again.moves().size()));
    }

    private static void checkRecords(List<Workload> workloads, Checklist list) {
        for (Workload workload : workloads) {
            WorkloadReport load = workload.stop(PATIENCE);
            list.add(
                    workload.partitions().getFirst().topic() + ": acknowledged / lost / duplicated / reordered",
                    load.isClean(),
                    "%d / %d / %d / %d%s"
                            .formatted(
                                    load.acknowledged(),
                                    load.lost(),
                                    load.duplicated(),
                                    load.reordered(),
                                    load.isComplete() ? "" : ", incomplete: " + load.incompleteBecause()));
        }
    }

    private static String replicas(ClusterState state) {
        return ReplicaMap.of(state).loads().stream()
                .map(BrokerLoad::replicas)
                .map(String::valueOf)
                .collect(Collectors.joining(", "));
    }

    private static void createTopics(TestCluster cluster) throws Exception {
        cluster.admin()
                .createTopics(Stream.of(List.of(HOT, WARM), ARCHIVES, EMPTY)
                        .flatMap(List::stream)
                        .map(name ->
                                new NewTopic(name, PARTITIONS, (short) 3).configs(Map.of("min.insync.replicas", "2")))
                        .toList())
                .all()
                .get();
    }

    private static Workload startWorkload(TestCluster cluster, String topic, int recordBytes) {
        return Workload.builder(cluster.clientConfig())
                .topics(topic)
                .producer(ProducerSpec.idempotent("shop-" + topic).with("linger.ms", 100))
                .group("warehouse-" + topic, 1)
                .recordsPerSecond(RECORDS_PER_SECOND)
                .recordBytes(recordBytes)
                .start();
    }

    private void printHeading(String what) {
        out.printf("%n== %s%n", what);
    }
}
