// SPDX-License-Identifier: Apache-2.0
package io.quorate.conditions;

import io.quorate.Quorate;
import io.quorate.error.KafkaOperationException;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.execute.ReassignmentResult;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.NodeState;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.fault.Faults;
import io.quorate.testkit.fault.Recovery;
import io.quorate.testkit.fault.Target;
import io.quorate.testkit.load.ProducerSpec;
import io.quorate.testkit.load.Workload;
import io.quorate.testkit.load.WorkloadReport;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Runs reassignments, rolling restarts and start-up checks on four real nodes, while random nodes are killed, stopped and frozen and a
 * workload writes. A plain {@code Admin} checks each success. Arguments: minutes (20), the seed (1).
 */
final class OperationsRun {
    private static final String TOPIC = "orders";
    private static final Duration LIMIT = Duration.ofMinutes(5);

    /** The session timeout of 2 s, and time for the brokers to learn of the fencing. */
    private static final Duration NOTICED = Duration.ofSeconds(6);

    private final TestCluster cluster;
    private final Quorate quorate;
    private final long end;
    private final Map<String, Integer> counts = new ConcurrentSkipListMap<>();
    private final List<String> wrong = new CopyOnWriteArrayList<>();
    private final Map<Integer, Long> faultySince = new ConcurrentHashMap<>();
    private final Set<Integer> restarted = ConcurrentHashMap.newKeySet();
    private volatile int restarting;

    private OperationsRun(TestCluster cluster, Quorate quorate, Duration length) {
        this.cluster = cluster;
        this.quorate = quorate;
        this.end = System.nanoTime() + length.toNanos();
    }

    public static void main(String[] arguments) throws Exception {
        Duration length = Duration.ofMinutes(arguments.length > 0 ? Integer.parseInt(arguments[0]) : 20);
        Random random = new Random(arguments.length > 1 ? Long.parseLong(arguments[1]) : 1);
        boolean clean;
        try (TestCluster cluster = TestCluster.builder().nodes(3).start();
                Admin own = Admin.create(cluster.clientConfig())) {
            cluster.addNode(NodeSpec.broker(4));
            cluster.admin()
                    .createTopics(
                            List.of(new NewTopic(TOPIC, 4, (short) 3).configs(Map.of("min.insync.replicas", "2"))))
                    .all()
                    .get();
            try (Workload workload = Workload.builder(cluster.clientConfig())
                    .topics(TOPIC)
                    .producer(ProducerSpec.idempotent("orders").with("linger.ms", "100"))
                    .recordsPerSecond(50)
                    .start()) {
                OperationsRun run = new OperationsRun(cluster, Quorate.using(own), length);
                run.run(random);
                Recovery.of(cluster).await(LIMIT);
                WorkloadReport report = workload.stop(LIMIT);
                run.counts.forEach((what, count) -> System.out.println(count + "\t" + what));
                System.out.println(report.describe() + "\nWrong results: " + run.wrong);
                clean = report.isClean() && run.wrong.isEmpty();
            }
        }
        System.exit(clean ? 0 : 1);
    }

    private void run(Random random) throws Exception {
        Reassignments moves = Reassignments.of(quorate).throttle(DataRate.ofMegabytesPerSecond(1));
        Upgrades upgrades = Upgrades.of(quorate, watchedLifecycle(), new MemoryUpgradeJournal());
        Random targets = new Random(random.nextLong());
        ExecutorService threads = Executors.newFixedThreadPool(3);
        try {
            List<Callable<Boolean>> loops = List.of(
                    () -> repeat(() -> fault(random)),
                    () -> repeat(this::startUp),
                    () -> repeat(() -> {
                        move(moves, targets);
                        move(moves, targets);
                        return restart(upgrades);
                    }));
            for (Future<Boolean> loop : threads.invokeAll(loops)) {
                loop.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private boolean repeat(Callable<Boolean> step) throws Exception {
        while (System.nanoTime() < end) {
            step.call();
            Thread.sleep(2_000);
        }
        return true;
    }

    /** One fault at a time, but whatever the operations are doing: it may hit while another node is being restarted. */
    private boolean fault(Random random) throws InterruptedException {
        Thread.sleep(5_000 + random.nextInt(20_000));
        int nodeId = 1 + random.nextInt(4);
        int kind = random.nextInt(3);
        if (nodeId == restarting || cluster.node(nodeId).state() != NodeState.RUNNING) {
            return false;
        }
        try (Faults faults = Faults.on(cluster)) {
            Target node = Target.node(nodeId);
            String done =
                    (kind == 0 ? faults.kill(node) : kind == 1 ? faults.stop(node) : faults.pause(node)).describe();
            faultySince.put(nodeId, System.nanoTime());
            count("fault: " + done.substring(0, done.indexOf(' ')));
            Thread.sleep(1_000 + random.nextInt(9_000));
            faultySince.remove(nodeId);
        }
        return true;
    }

    private boolean startUp() {
        for (int partitions : List.of(4, 24)) {
            TopicPolicies declared = TopicPolicies.builder()
                    .topic(TopicPolicy.named(TOPIC)
                            .partitions(partitions)
                            .replicationFactor(3)
                            .minInSyncReplicas(2)
                            .build())
                    .build();
            String what = "start-up check of a " + (partitions == 4 ? "right" : "wrong") + " declaration: ";
            try {
                quorate.topics().require(declared, Duration.ofSeconds(60));
                count(what + "passed");
                if (partitions != 4) {
                    wrong.add(what + "passed");
                }
            } catch (KafkaOperationException e) {
                count(what + "refused");
                if (partitions == 4) {
                    System.out.println(what + e.getMessage());
                }
            }
        }
        return true;
    }

    private boolean move(Reassignments moves, Random random) throws Exception {
        List<Integer> brokers = new ArrayList<>(List.of(1, 2, 3, 4));
        brokers.remove(random.nextInt(4));
        int[] ids = brokers.stream().mapToInt(id -> id).toArray();
        for (int attempt = 0; attempt < 20; attempt++) {
            try {
                ReassignmentPlan plan = moves.plan(ReassignmentGoal.moveTopics(Set.of(TOPIC), ids));
                if (plan.isEmpty() && plan.problems().isEmpty()) {
                    return true;
                }
                try (var run = moves.start(plan)) {
                    ReassignmentResult result = run.await(LIMIT);
                    count("reassignment: " + result.outcome());
                    if (result.isSuccess()) {
                        verify(plan, result);
                        return true;
                    }
                    System.out.println(result.describe());
                }
            } catch (KafkaOperationException e) {
                count("reassignment: not started, " + e.getClass().getSimpleName());
                System.out.println(e.getMessage());
            }
            Thread.sleep(5_000);
        }
        return wrong.add("a reassignment did not complete in 20 attempts");
    }

    /** A broker that has just been frozen answers with old metadata for a moment, so this polls. */
    private void verify(ReassignmentPlan plan, ReassignmentResult result) throws InterruptedException {
        String found = "";
        for (int poll = 0; poll < 30; poll++) {
            try {
                found = leftOver(plan);
            } catch (ExecutionException e) {
                found = e.toString();
            }
            if (found.isEmpty()) {
                return;
            }
            Thread.sleep(1_000);
        }
        wrong.add(found + " after: " + result.describe());
    }

    private String leftOver(ReassignmentPlan plan) throws ExecutionException, InterruptedException {
        Admin admin = cluster.admin();
        var topic = Objects.requireNonNull(
                admin.describeTopics(List.of(TOPIC)).allTopicNames().get().get(TOPIC));
        for (PartitionMove move : plan.moves()) {
            List<Integer> replicas = topic.partitions().get(move.partition().partition()).replicas().stream()
                    .map(Node::id)
                    .toList();
            if (!replicas.equals(move.to())) {
                return move + " has replicas " + replicas;
            }
        }
        List<ConfigResource> resources = new ArrayList<>(List.of(new ConfigResource(ConfigResource.Type.TOPIC, TOPIC)));
        cluster.nodes()
                .forEach(node -> resources.add(new ConfigResource(ConfigResource.Type.BROKER, "" + node.nodeId())));
        return admin.describeConfigs(resources).all().get().values().stream()
                .flatMap(config -> config.entries().stream())
                .filter(entry -> entry.name().contains("replication.throttled")
                        && entry.source().name().startsWith("DYNAMIC"))
                .map(ConfigEntry::name)
                .findFirst()
                .orElse("");
    }

    private boolean restart(Upgrades upgrades) throws InterruptedException {
        restarted.clear();
        UpgradePlan plan = null;
        for (int attempt = 0; attempt < 20; attempt++) {
            try {
                UpgradePlan current = plan != null
                        ? plan
                        : upgrades.plan(UpgradeRequest.restart().build());
                try (var run = upgrades.start(current)) {
                    plan = current;
                    var result = run.await(LIMIT);
                    count("rolling restart: " + result.outcome());
                    if (result.isSuccess()) {
                        return restarted.size() == 4 || wrong.add("only " + restarted + " were restarted");
                    }
                    System.out.println(result.describe());
                }
            } catch (KafkaOperationException e) {
                count("rolling restart: not started, " + e.getClass().getSimpleName());
                System.out.println(e.getMessage());
            }
            Thread.sleep(5_000);
        }
        return wrong.add("a rolling restart did not complete in 20 attempts");
    }

    /** Notes the nodes that are restarted, and each stop while another node has been out for long enough to be noticed. */
    private BrokerLifecycle watchedLifecycle() {
        BrokerLifecycle real = new TestClusterLifecycle(cluster);
        return (BrokerLifecycle) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {BrokerLifecycle.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("stop")) {
                        restarting = (Integer) arguments[1];
                        count("rolling restart: node stopped");
                        faultySince.forEach((nodeId, since) -> {
                            if (nodeId != restarting && System.nanoTime() - since > NOTICED.toNanos()) {
                                wrong.add("stopped node " + restarting + " while node " + nodeId + " was out");
                            }
                        });
                    } else if (method.getName().equals("start")) {
                        restarted.add((Integer) arguments[1]);
                        restarting = 0;
                    }
                    try {
                        return method.invoke(real, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private void count(String what) {
        counts.merge(what, 1, Integer::sum);
    }
}
