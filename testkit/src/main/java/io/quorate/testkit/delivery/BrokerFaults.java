// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import io.quorate.testkit.cluster.Role;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestNode;
import io.quorate.testkit.delivery.Footprint.Partition;
import io.quorate.testkit.fault.Fault;
import io.quorate.testkit.fault.RollingRestart;
import io.quorate.testkit.fault.Target;
import io.quorate.testkit.internal.Texts;
import io.quorate.testkit.load.WorkloadException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.config.ConfigResource;

/** The built-in faults that act on brokers. Each returns what it did, and leaves nothing to undo. */
final class BrokerFaults {
    /** Shorter than the testkit's session timeout, so that the frozen followers stay in the ISR. */
    private static final Duration UNREPLICATED = Duration.ofSeconds(1);

    private static final Duration FENCING = Duration.ofSeconds(30);
    private static final String MIN_ISR = "min.insync.replicas";

    private final CheckRun run;
    private final TestCluster cluster;
    private final Random random;

    BrokerFaults(CheckRun run, TestCluster cluster, Random random) {
        this.run = run;
        this.cluster = cluster;
        this.random = random;
    }

    String killLeaders() throws InterruptedException {
        requireOwnNodes();
        List<String> done = new ArrayList<>();
        Set<String> covered = new TreeSet<>();
        // Leaders move with each kill, so each round looks again.
        for (int round = 0; round < cluster.nodes().size(); round++) {
            List<Partition> written = new ArrayList<>(run.beingWritten());
            written.removeIf(partition -> covered.contains(partition.name().topic()));
            if (written.isEmpty()) {
                break;
            }
            int leader = busiest(written, partition -> List.of(partition.leader()));
            written.removeIf(partition -> partition.leader() != leader);
            written.forEach(partition -> covered.add(partition.name().topic()));
            killAheadOfFollowers(leader, written);
            done.add("broker " + leader + ", the leader of "
                    + Texts.list(written.stream().map(Partition::name).toList()));
            run.awaitCluster();
        }
        return "killed " + String.join("; ", done);
    }

    private void killAheadOfFollowers(int leader, List<Partition> led) throws InterruptedException {
        List<Fault> frozen = led.stream()
                .flatMap(partition -> partition.replicas().stream())
                .filter(replica -> replica != leader)
                .distinct()
                .map(follower -> run.faults().pause(Target.node(follower)))
                .toList();
        run.sleep(UNREPLICATED);
        Fault killed = run.faults().kill(Target.node(leader));
        frozen.forEach(Fault::undo);
        keepDown(killed, Duration.ZERO);
    }

    String killGroupCoordinators() throws InterruptedException {
        requireOwnNodes();
        Set<Integer> coordinators = Footprint.leaders(run.written(), Footprint.OFFSETS);
        coordinators.addAll(run.footprint().activeGroups().values());
        return killEach(coordinators, "no consumer group is active");
    }

    String killTransactionCoordinators() throws InterruptedException {
        requireOwnNodes();
        return killEach(Footprint.leaders(run.written(), Footprint.TRANSACTIONS), "no transaction was started");
    }

    /** A role that moves to a broker which is still to be killed is hit twice; none is missed. */
    private String killEach(Set<Integer> brokers, String ifNone) throws InterruptedException {
        if (brokers.isEmpty()) {
            throw new NotApplicable(ifNone);
        }
        for (int broker : brokers) {
            keepDown(run.faults().kill(Target.node(broker)), Duration.ZERO);
            run.awaitCluster();
        }
        return "killed " + (brokers.size() == 1 ? "broker " : "brokers ") + Texts.list(brokers);
    }

    String freeze() throws InterruptedException {
        int leader = busiest(run.beingWritten(), partition -> List.of(partition.leader()));
        Fault frozen;
        try {
            frozen = run.faults().pause(Target.node(leader));
        } catch (UnsupportedOperationException e) {
            throw new NotApplicable("the nodes of this cluster cannot be paused");
        }
        run.sleep(run.faultDuration());
        frozen.undo();
        return "froze broker " + leader + " for " + Texts.seconds(run.faultDuration());
    }

    String belowMinIsr() throws InterruptedException {
        requireOwnNodes();
        List<Partition> written = run.beingWritten();
        int broker = busiest(written, Partition::replicas);
        Map<ConfigResource, Collection<AlterConfigOp>> raise = new HashMap<>();
        for (Partition partition : written) {
            raise.put(
                    new ConfigResource(
                            ConfigResource.Type.TOPIC, partition.name().topic()),
                    minIsr(AlterConfigOp.OpType.SET, "" + partition.replicas().size()));
        }
        Map<ConfigResource, Collection<AlterConfigOp>> restore = new HashMap<>();
        Footprint.get(cluster.admin().describeConfigs(raise.keySet()).all()).forEach((topic, config) -> {
            ConfigEntry entry = Objects.requireNonNull(config.get(MIN_ISR));
            boolean own = entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG;
            restore.put(topic, minIsr(own ? AlterConfigOp.OpType.SET : AlterConfigOp.OpType.DELETE, entry.value()));
        });
        if (!cluster.node(broker).release().isAtLeast(2, 3)) {
            throw new NotApplicable("changing a single topic config needs Kafka 2.3");
        }
        try {
            Footprint.get(cluster.admin().incrementalAlterConfigs(raise).all());
            keepDown(run.faults().kill(Target.node(broker)), run.faultDuration());
        } finally {
            run.faults().undo();
            Footprint.get(cluster.admin().incrementalAlterConfigs(restore).all());
        }
        return "killed broker " + broker + ", which left "
                + Texts.list(raise.keySet().stream()
                        .map(ConfigResource::name)
                        .sorted()
                        .toList())
                + " below min ISR for at least " + Texts.seconds(run.faultDuration())
                + " (a send fails only if its delivery.timeout.ms is shorter than the outage)";
    }

    private static List<AlterConfigOp> minIsr(AlterConfigOp.OpType type, String value) {
        return List.of(new AlterConfigOp(new ConfigEntry(MIN_ISR, value), type));
    }

    String roll() {
        requireOwnNodes();
        int nodes = RollingRestart.of(cluster).nodeTimeout(run.timeout()).run().size();
        return "restarted " + Texts.count(nodes, "node");
    }

    /** Starts a killed broker again after others have taken over; if it came back sooner, it would continue to lead. */
    private void keepDown(Fault killed, Duration afterFencing) throws InterruptedException {
        if (canBeFenced(killed.nodeId())) {
            if (!run.await(FENCING, () -> isFenced(killed.nodeId()))) {
                throw new WorkloadException(
                        "Broker " + killed.nodeId() + " was killed, but not fenced within " + Texts.seconds(FENCING)
                                + ", so no failover was tested. Lower the brokers' session timeout.",
                        null);
            }
            run.sleep(afterFencing);
        } else {
            run.sleep(run.faultDuration());
        }
        killed.undo();
    }

    private boolean canBeFenced(int nodeId) {
        List<TestNode> others =
                cluster.nodes().stream().filter(node -> node.nodeId() != nodeId).toList();
        return others.stream().anyMatch(node -> node.roles().contains(Role.BROKER))
                && (!cluster.node(nodeId).roles().contains(Role.CONTROLLER)
                        || others.stream()
                                        .filter(node -> node.roles().contains(Role.CONTROLLER))
                                        .count()
                                >= 2);
    }

    private boolean isFenced(int nodeId) throws InterruptedException {
        try {
            return cluster.admin().describeCluster(new DescribeClusterOptions().timeoutMs(2_000)).nodes().get().stream()
                    .noneMatch(node -> node.id() == nodeId);
        } catch (ExecutionException e) {
            return false;
        }
    }

    /** The broker with a role in the most topics, then with the most records; the seed decides among equals. */
    private int busiest(List<Partition> written, Function<Partition, List<Integer>> role) {
        Map<Integer, List<Partition>> byBroker = new HashMap<>();
        written.forEach(partition -> role.apply(partition)
                .forEach(broker -> byBroker.computeIfAbsent(broker, id -> new ArrayList<>())
                        .add(partition)));
        List<Map.Entry<Integer, List<Partition>>> brokers = new ArrayList<>(byBroker.entrySet());
        Collections.shuffle(brokers, random);
        Comparator<List<Partition>> byTopics = Comparator.comparingInt(partitions -> partitions.stream()
                .map(partition -> partition.name().topic())
                .collect(Collectors.toSet())
                .size());
        return Collections.max(
                        brokers, Map.Entry.comparingByValue(byTopics.thenComparingLong(partitions -> partitions.stream()
                                .mapToLong(Partition::offsets)
                                .sum())))
                .getKey();
    }

    private void requireOwnNodes() {
        if (!cluster.isOwn()) {
            throw new NotApplicable("the nodes of this cluster cannot be stopped");
        }
    }
}
