// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.onetothree;

import io.quorate.Quorate;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.examples.console.Checklist;
import io.quorate.examples.console.PhaseLines;
import io.quorate.observe.ClusterConditions;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.ClusterWatch;
import io.quorate.observe.Section;
import io.quorate.reassignment.durability.DurabilityPlan;
import io.quorate.reassignment.execute.DurabilityResult;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.load.ProducerSpec;
import io.quorate.testkit.load.Workload;
import io.quorate.testkit.load.WorkloadReport;
import io.quorate.time.Time;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.NewTopic;
import org.jspecify.annotations.Nullable;

/**
 * Runs {@code one-to-three} on brokers that it starts itself: grows one broker to three under load, kills and restarts the active
 * controller, and checks that no record was lost.
 */
final class EmbeddedCluster {
    private static final List<String> TOPICS = List.of(
            "reservation-commands", "reservation-requests", "reservation-completed", "section-init", "section-status");
    private static final int PARTITIONS = 20;
    private static final int RECORDS_PER_SECOND = 250;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** For all steps together: on a busy machine, copying the replicas alone takes a minute. */
    private static final Duration JOB_TIMEOUT = Duration.ofMinutes(5);

    /** How long traffic continues at the end, so that the last phase shows what is normal. */
    private static final Duration CALM = Duration.ofSeconds(5);

    /**
     * The consecutive polls that must meet a condition, because any broker may answer, and brokers learn of a change at different times.
     */
    private static final int POLLS_IN_A_ROW = 4;

    /** What the group may be behind while records flow: about two seconds of both producers. */
    private static final long NORMAL_LAG = 2L * 2 * RECORDS_PER_SECOND;

    private final PrintStream out;
    private final @Nullable Path backup;

    EmbeddedCluster(PrintStream out, @Nullable Path backup) {
        this.out = out;
        this.backup = backup;
    }

    /** Returns whether every line of the checklist is met. */
    boolean run() throws Exception {
        printHeading("Starting a single-broker cluster");
        // On a slow machine, the killed broker needs more than the default minute to recover its logs under load.
        try (TestCluster cluster =
                        TestCluster.builder().nodes(1).startTimeout(JOB_TIMEOUT).start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            createTopics(cluster);
            out.printf(
                    "Broker 1 on %s; %d topics of %d partitions, replication factor 1%n",
                    cluster.bootstrapServers(), TOPICS.size(), PARTITIONS);
            try (Workload workload = startWorkload(cluster)) {
                return grow(cluster, quorate, workload);
            }
        }
    }

    private boolean grow(TestCluster cluster, Quorate quorate, Workload workload) throws Exception {
        DurabilityJob job = new DurabilityJob(out, quorate);
        job.backUp(backup);

        printHeading("Starting brokers 2 and 3");
        beginPhase(workload, "brokers 2 and 3 start");
        cluster.addNode(NodeSpec.combined(2));
        cluster.addNode(NodeSpec.combined(3));
        awaitFullIsr(cluster);

        printHeading("Dry run");
        DurabilityPlan plan = job.plan();
        out.print(plan.describe());

        printHeading("Applying the plan");
        beginPhase(workload, "one becomes three");
        DurabilityResult result = job.run(plan, JOB_TIMEOUT);
        out.printf(Locale.ROOT, "Done in %.1f s%n", result.took().toMillis() / 1e3);

        int victim = activeController(cluster);
        printHeading("Killing broker " + victim + ", the active controller, with SIGKILL");
        beginPhase(workload, "broker " + victim + " is killed");
        cluster.kill(victim);
        awaitAnotherController(cluster, victim);
        out.println("The others took over; " + workload.snapshot().describe());

        printHeading("Broker " + victim + " comes back");
        beginPhase(workload, "broker " + victim + " comes back");
        cluster.start(victim);
        awaitFullIsr(cluster);
        out.println("All replicas are in sync again; electing the preferred leaders");
        job.settle(PATIENCE);

        beginPhase(workload, "three brokers");
        Time.system().sleep(CALM);
        return check(cluster, workload, job);
    }

    /** Producers recover later than the cluster does. A phase that ended before them would show only a part of its outage. */
    private static void beginPhase(Workload workload, String name) {
        workload.awaitTraffic(PATIENCE);
        workload.mark(name);
    }

    private boolean check(TestCluster cluster, Workload workload, DurabilityJob job) {
        Checklist list = new Checklist();
        Lag lag = new Lag(cluster.admin());
        long behind = lag.awaitAtMost(NORMAL_LAG, PATIENCE);
        ClusterState settled = job.settle(PATIENCE);
        DurabilityJob.check(list, settled);
        list.add(
                "lag back to normal",
                // -1 means that the lag could not be read.
                behind >= 0 && behind <= NORMAL_LAG,
                behind + " records, normal is up to " + NORMAL_LAG);
        WorkloadReport report = workload.stop(PATIENCE);
        list.add(
                "acknowledged / lost / duplicated / reordered",
                report.isClean(),
                "%d / %d / %d / %d%s"
                        .formatted(
                                report.acknowledged(),
                                report.lost(),
                                report.duplicated(),
                                report.reordered(),
                                report.isComplete() ? "" : ", incomplete: " + report.incompleteBecause()));
        DurabilityPlan again = DurabilityJob.plan(settled);
        list.add("planning again", again.isEmpty(), again.isEmpty() ? "nothing to do" : again.describe());
        printHeading("Longest time without an acknowledgement, by phase");
        PhaseLines.print(out, report);
        out.println();
        return list.print(out);
    }

    private static void createTopics(TestCluster cluster) throws InterruptedException, ExecutionException {
        cluster.admin()
                .createTopics(TOPICS.stream()
                        .map(name -> new NewTopic(name, PARTITIONS, (short) 1))
                        .toList())
                .all()
                .get();
    }

    private static Workload startWorkload(TestCluster cluster) {
        return Workload.builder(cluster.clientConfig())
                .topics(TOPICS.toArray(String[]::new))
                .producer(ProducerSpec.idempotent("reservations").with("linger.ms", 100))
                .producer(ProducerSpec.transactional("sections").with("linger.ms", 100))
                .group("reservation-service", 2)
                .recordsPerSecond(RECORDS_PER_SECOND)
                .start();
    }

    private static int activeController(TestCluster cluster) {
        return ClusterObserver.builder(cluster.admin())
                .sections(Set.of(Section.QUORUM))
                .build()
                .observe()
                .quorum()
                .value()
                .map(MetadataQuorum::leadership)
                .map(MetadataQuorum.Leadership::leaderId)
                .orElse(1);
    }

    /** Waits until the killed node is no longer reported as the quorum leader or as online, and every partition has another leader. */
    private static void awaitAnotherController(TestCluster cluster, int victim) {
        ClusterObserver observer = ClusterObserver.builder(cluster.admin())
                .callTimeout(Duration.ofSeconds(3))
                .sections(Set.of(Section.QUORUM, Section.TOPICS))
                .build();
        ClusterWatch.using(observer).await(state -> stillMissing(state, victim), PATIENCE);
    }

    private static List<String> stillMissing(ClusterState state, int victim) {
        boolean victimLeadsNoMore = state.quorum()
                        .value()
                        .map(quorum -> quorum.leadership().leaderId())
                        .orElse(-1)
                != victim;
        boolean fenced = !state.onlineBrokers().contains(victim);
        boolean online = state.topics().isComplete()
                && state.topics().value().orElseThrow().values().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .noneMatch(partition -> partition.isOffline() || partition.leader() == victim);
        return victimLeadsNoMore && fenced && online ? List.of() : List.of("the others have not taken over yet");
    }

    private static void awaitFullIsr(TestCluster cluster) {
        ClusterObserver observer = ClusterObserver.builder(cluster.admin())
                .sections(Set.of(Section.QUORUM, Section.TOPICS))
                .build();
        ClusterWatch.using(observer)
                .inARow(POLLS_IN_A_ROW)
                .await(
                        ClusterConditions.everyIsrFull(name -> true)
                                .and(ClusterConditions.brokersOnline(Set.of(1, 2, 3))),
                        PATIENCE);
    }

    private void printHeading(String what) {
        out.printf("%n== %s%n", what);
    }
}
