// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.bench;

import io.quorate.Quorate;
import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterBuilder;
import io.quorate.testkit.cluster.TestNode;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.testkit.load.PhaseReport;
import io.quorate.testkit.load.ProducerSpec;
import io.quorate.testkit.load.Workload;
import io.quorate.testkit.load.WorkloadReport;
import io.quorate.time.Time;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.execute.RollingUpgradeCoordinator;
import io.quorate.upgrade.journal.FileUpgradeJournal;
import io.quorate.upgrade.journal.UpgradeJournal;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.Parallelism;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.RunProblem;
import io.quorate.upgrade.progress.UpgradeEvent;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import io.quorate.upgrade.version.KafkaVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import org.apache.kafka.clients.admin.NewTopic;

/**
 * The same upgrade under the same load, in several ways that take turns: {@code UpgradeBenchmark ROUNDS FROM TO [WAY...]}.
 *
 * <p>{@code ports} is a script that waits for open ports, {@code isr} one that waits for full ISRs, {@code leaders} one that also elects
 * the preferred leaders, and {@code quorate} the coordinator with its defaults. They upgrade three combined nodes with Kafka's own time-outs, or three
 * brokers with ZooKeeper before 3.3. {@code quorate-six} and {@code quorate-waves} have six brokers in three racks and three
 * controllers: one node at a time, or two brokers of a rack.
 */
public final class UpgradeBenchmark {
    private static final String TOPIC = "load";
    private static final int PARTITIONS = 24;

    /** How long a follower waits that has asked a new leader too early. A system property replaces Kafka's default. */
    private static final String BACKOFF = "replica.fetch.backoff.ms";

    private UpgradeBenchmark() {}

    /** In seconds. */
    private record Turn(double wall, double ackGap) {}

    /**
     * Prints each turn, and the medians.
     *
     * @param arguments rounds, from, to, and the ways; {@code isr} and {@code quorate} if none is named
     * @throws Exception if a cluster cannot be had, or loses a record
     */
    public static void main(String[] arguments) throws Exception {
        KafkaVersion from = KafkaVersion.of(arguments[1]);
        KafkaVersion to = KafkaVersion.of(arguments[2]);
        List<String> ways =
                arguments.length > 3 ? List.of(arguments).subList(3, arguments.length) : List.of("isr", "quorate");
        cluster(to, "isr").start().close(); // so that no turn pays for the download
        Map<String, List<Turn>> turns = new LinkedHashMap<>();
        for (int round = 0; round < Integer.parseInt(arguments[0]); round++) {
            for (String way : ways) {
                turns.computeIfAbsent(way, _ -> new ArrayList<>()).add(measure(way, from, to));
            }
        }
        System.out.println("| way | wall, s | longest time without an acknowledgement, s |");
        turns.forEach((way, all) -> System.out.println(
                "| " + way + " | " + spread(all, Turn::wall) + " | " + spread(all, Turn::ackGap) + " |"));
    }

    private static String spread(List<Turn> turns, ToDoubleFunction<Turn> figure) {
        double[] all = turns.stream().mapToDouble(figure).sorted().toArray();
        double median = (all[all.length / 2] + all[(all.length - 1) / 2]) / 2;
        return String.format(Locale.ROOT, "%.2f (%.2f to %.2f)", median, all[0], all[all.length - 1]);
    }

    private static Turn measure(String way, KafkaVersion from, KafkaVersion to) throws Exception {
        try (TestCluster cluster = cluster(from, way).start()) {
            prepare(cluster);
            try (Workload load = load(cluster)) {
                Time time = Time.system();
                time.sleep(Duration.ofSeconds(2));
                Runnable upgrade = way.startsWith("quorate")
                        ? planned(way, cluster, load, to)
                        : () -> script(way, cluster, load, from, to);
                long begin = time.nanos();
                upgrade.run();
                Duration wall = Duration.ofNanos(time.nanos() - begin);
                new Script(cluster, new TestClusterLifecycle(cluster)).awaitFullIsr();
                time.sleep(Duration.ofSeconds(3));
                WorkloadReport report = load.stop(Duration.ofMinutes(2));
                print(way, wall, report);
                report.throwIfNotClean();
                return new Turn(wall.toMillis() / 1000.0, ackGap(report));
            }
        }
    }

    private static double ackGap(WorkloadReport report) {
        return report.phases().stream()
                .filter(phase -> !"start".equals(phase.name()))
                .mapToDouble(phase -> phase.longestTimeWithoutAck().toMillis() / 1000.0)
                .max()
                .orElse(0);
    }

    private static void script(String way, TestCluster cluster, Workload load, KafkaVersion from, KafkaVersion to) {
        Script script = new Script(cluster, new TestClusterLifecycle(cluster));
        ConfigChange pin = cluster.zooKeeper().isPresent()
                ? ConfigChange.setting("inter.broker.protocol.version", from.major() + "." + from.minor())
                : ConfigChange.NONE;
        for (TestNode node : cluster.nodes()) {
            load.mark("node " + node.nodeId());
            script.replace(node.nodeId(), to, pin);
            script.awaitPorts(node.nodeId());
            if (!"ports".equals(way)) {
                script.awaitFullIsr();
            }
            if ("leaders".equals(way)) {
                load.mark("leaders of " + node.nodeId());
                script.electPreferredLeaders();
            }
        }
    }

    /** The plan is made before the clock starts: somebody reads it first. */
    private static Runnable planned(String way, TestCluster cluster, Workload load, KafkaVersion to) {
        TestClusterLifecycle lifecycle = new TestClusterLifecycle(cluster);
        Quorate quorate = Quorate.using(cluster.admin());
        UpgradeJournal journal = FileUpgradeJournal.in(cluster.directory().resolve("upgrade-journal"));
        UpgradeRequest.Builder request = UpgradeRequest.to(to);
        if ("quorate-waves".equals(way)) {
            request.parallelism(Parallelism.withinOneRack(2));
        }
        UpgradePlan plan = Upgrades.of(quorate, lifecycle, journal).plan(request.build());
        RollingUpgradeCoordinator coordinator = RollingUpgradeCoordinator.builder(quorate, lifecycle, journal)
                .listener(event -> mark(event, load))
                .build();
        return () -> {
            UpgradeResult result = coordinator.start(plan).await(Duration.ofMinutes(15));
            if (!RunProblem.sentencesOf(result.problems()).isEmpty()) {
                throw new IllegalStateException(result.describe());
            }
        };
    }

    private static void mark(UpgradeEvent event, Workload load) {
        if (Boolean.getBoolean("quorate.proof.events")) {
            System.out.println(event.at() + " " + event.describe());
        }
        if (event instanceof UpgradeEvent.NodeChanged changed) {
            switch (changed.state().stage()) {
                case STOPPING -> load.mark("node " + changed.state().nodeId());
                case LEADERS_RETURNING ->
                    load.mark("leaders of " + changed.state().nodeId());
                default -> {}
            }
        }
    }

    static TestClusterBuilder cluster(KafkaVersion from, String how) {
        if (how.endsWith("six") || how.endsWith("waves")) {
            return TestCluster.builder()
                    .layout(Layout.SEPARATE)
                    .brokers(6)
                    .controllers(3)
                    .racks("a", "b", "c")
                    .version(from.toString())
                    .timeouts(Timeouts.KAFKA_DEFAULTS);
        }
        boolean zooKeeper = !from.isAtLeast(KafkaVersion.of("3.3.0"));
        return TestCluster.builder()
                .nodes(3)
                .version(from.toString())
                .layout(zooKeeper ? Layout.ZOOKEEPER : Layout.COMBINED)
                .property(BACKOFF, System.getProperty(BACKOFF, "1000"))
                .timeouts(Timeouts.KAFKA_DEFAULTS);
    }

    static void prepare(TestCluster cluster) throws Exception {
        cluster.admin()
                .createTopics(
                        List.of(new NewTopic(TOPIC, PARTITIONS, (short) 3).configs(Map.of("min.insync.replicas", "2"))))
                .all()
                .get();
        new Script(cluster, new TestClusterLifecycle(cluster)).awaitFullIsr();
    }

    static Workload load(TestCluster cluster) {
        return Workload.builder(cluster.clientConfig())
                .topics(TOPIC)
                .producer(ProducerSpec.idempotent("idempotent"))
                .producer(ProducerSpec.transactional("transactional"))
                .recordsPerSecond(400)
                .startTimeout(Duration.ofMinutes(1))
                .start();
    }

    static void print(String title, Duration wall, WorkloadReport report) {
        System.out.println("## " + title + ": " + seconds(wall));
        System.out.println("| phase | length | longest time without an acknowledgement | without delivery |");
        for (PhaseReport phase : report.phases()) {
            System.out.printf(
                    "| %s | %s | %s | %s |%n",
                    phase.name(),
                    seconds(phase.length()),
                    seconds(phase.longestTimeWithoutAck()),
                    seconds(phase.longestTimeWithoutDelivery()));
        }
        System.out.println(report.summary());
    }

    private static String seconds(Duration duration) {
        return String.format(Locale.ROOT, "%.1f s", duration.toMillis() / 1000.0);
    }
}
