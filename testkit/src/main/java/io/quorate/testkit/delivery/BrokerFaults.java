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
import io.quorate.testkit.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Injects the built-in faults that kill, freeze or restart brokers. {@link CheckRun} calls one method for each fault. The method undoes its
 * fault, and returns a description for the report.
 */
final class BrokerFaults {
    /**
     * How long the followers are frozen before their leader is killed. Shorter than the testkit's session timeout, so that they stay in the
     * ISR.
     */
    private static final Duration FOLLOWER_FREEZE = Duration.ofSeconds(1);

    private final CheckRun run;
    private final TestCluster cluster;
    private final Random random;
    private final Outage outage;

    BrokerFaults(CheckRun run, TestCluster cluster, Random random) {
        this.run = run;
        this.cluster = cluster;
        this.random = random;
        this.outage = new Outage(run, run.footprint());
    }

    String killLeaders() throws InterruptedException {
        requireOwnNodes();
        List<String> done = new ArrayList<>();
        Set<String> covered = new TreeSet<>();
        // Each round kills one leader, until every topic that is being written has lost one. Leaders move with each
        // kill, so each round reads them again.
        for (int round = 0; round < cluster.nodes().size(); round++) {
            List<Partition> written = new ArrayList<>(run.awaitWrittenPartitions());
            written.removeIf(partition -> covered.contains(partition.name().topic()));
            if (written.isEmpty()) {
                break;
            }
            int leader = busiest(written, partition -> List.of(partition.leader()));
            written.removeIf(partition -> partition.leader() != leader);
            written.forEach(partition -> covered.add(partition.name().topic()));
            List<TopicPartition> stuck = killAheadOfFollowers(leader, written);
            // One partition with a new leader is enough for the loss of a broker to count as tested.
            if (stuck.size() < written.size()) {
                run.updateAllEvidence(evidence -> evidence.gaps.remove(Evidence.BROKER_LOSS));
            }
            done.add("broker " + leader + ", the leader of "
                    + Texts.list(names(written))
                    + (stuck.isEmpty() ? "" : " (no failover seen for " + Texts.list(stuck) + ")"));
            run.awaitCluster();
        }
        return "killed " + String.join("; ", done);
    }

    /**
     * Freezes the followers so that the leader gets ahead of them, kills the leader, resumes the followers, and later restarts the leader.
     * Returns the partitions for which no other leader was observed.
     */
    private List<TopicPartition> killAheadOfFollowers(int leader, List<Partition> led) throws InterruptedException {
        List<Fault> frozen = new ArrayList<>();
        try {
            led.stream()
                    .flatMap(partition -> partition.replicas().stream())
                    .filter(replica -> replica != leader)
                    .distinct()
                    .forEach(follower -> frozen.add(run.faults().pause(Target.node(follower))));
            run.sleep(FOLLOWER_FREEZE);
        } catch (UnsupportedOperationException e) {
            run.updateAllEvidence(evidence -> evidence.limits.add(
                    "the loss of a leader that is ahead of its followers (this system cannot freeze them)"));
        }
        Fault killed = run.faults().kill(Target.node(leader));
        Waiter.Condition hadInput = run.inputFromNow();
        frozen.forEach(Fault::undo);
        List<TopicPartition> stuck = awaitFenced(leader) ? outage.awaitFailoverAndReturnStuck(leader, led) : names(led);
        undoAfter(killed, Duration.ZERO, hadInput);
        return stuck;
    }

    String killGroupCoordinators() throws InterruptedException {
        requireOwnNodes();
        Set<Integer> active = new TreeSet<>(run.footprint().activeGroups().values());
        // A consumer that assigns its partitions itself commits without being a member.
        return killEach(
                active.isEmpty() ? Footprint.leaders(run.writtenSinceStart(), Footprint.OFFSETS) : active,
                "no consumer group is active");
    }

    String killTransactionCoordinators() throws InterruptedException {
        requireOwnNodes();
        List<Partition> written = run.writtenSinceStart();
        return killEach(
                run.footprint().usesTransactions(written)
                        ? Footprint.leaders(written, Footprint.TRANSACTIONS)
                        : Set.of(),
                "no transaction was started");
    }

    /**
     * Kills and restarts the brokers one at a time. A coordinator role that moves to a broker which is still to be killed is hit twice;
     * none is missed.
     */
    private String killEach(Set<Integer> brokers, String reasonIfNone) throws InterruptedException {
        if (brokers.isEmpty()) {
            throw new NotApplicable(NotApplicable.Kind.NO_TARGET, reasonIfNone);
        }
        boolean fenced = true;
        for (int broker : brokers) {
            Fault killed = run.faults().kill(Target.node(broker));
            Waiter.Condition hadInput = run.inputFromNow();
            fenced &= awaitFenced(broker);
            undoAfter(killed, Duration.ZERO, hadInput);
            run.awaitCluster();
        }
        return "killed " + (brokers.size() == 1 ? "broker " : "brokers ") + Texts.list(brokers)
                + (fenced ? "" : " (too few nodes for a failover)");
    }

    String freeze() throws InterruptedException {
        int leader = busiest(run.awaitWrittenPartitions(), partition -> List.of(partition.leader()));
        Fault frozen;
        try {
            frozen = run.faults().pause(Target.node(leader));
        } catch (UnsupportedOperationException e) {
            throw new NotApplicable(
                    cluster.isOwn() ? NotApplicable.Kind.SYSTEM : NotApplicable.Kind.SET_UP,
                    "the nodes of this cluster cannot be paused");
        }
        undoAfter(frozen, run.faultDuration(), run.inputFromNow());
        return "froze broker " + leader + " for " + Texts.seconds(run.faultDuration());
    }

    /**
     * Kills a broker with replicas of partitions that are being written, and raises min ISR of their topics to the replication factor, so
     * that writes with {@code acks=all} fail. A partition with one replica goes offline instead.
     */
    String dropBelowMinIsr() throws InterruptedException {
        requireOwnNodes();
        List<Partition> written = new ArrayList<>(run.awaitWrittenPartitions());
        // Spare the input topics if the application writes others. While the input goes on, the batches of the
        // application's own producer pile up and are retried.
        if (!run.inputTopics().containsAll(Footprint.topics(written))) {
            written.removeIf(
                    partition -> run.inputTopics().contains(partition.name().topic()));
        }
        List<Partition> candidates = written.stream()
                .filter(partition -> !replicasThatCanCauseOutage(partition).isEmpty())
                .toList();
        if (candidates.isEmpty()) {
            throw new NotApplicable(
                    "killing a replica would stop the controller quorum, so no ISR could shrink; use three nodes");
        }
        int broker = busiest(candidates, this::replicasThatCanCauseOutage);
        List<Partition> hosted = candidates.stream()
                .filter(partition -> replicasThatCanCauseOutage(partition).contains(broker))
                .toList();
        // A change of min ISR clears the eligible leader replicas, so a partition that is offline would never get a
        // leader again.
        Set<String> offline = Footprint.topics(
                written.stream().filter(one -> !one.isReplicated()).toList());
        List<Partition> replicated = hosted.stream()
                .filter(one -> !offline.contains(one.name().topic()))
                .toList();
        Map<String, Map<String, String>> raisedMinIsrByTopic = new HashMap<>();
        replicated.stream()
                .collect(Collectors.toMap(
                        partition -> partition.name().topic(),
                        partition -> partition.replicas().size(),
                        Math::max))
                .forEach((topic, replicas) -> raisedMinIsrByTopic.put(topic, Map.of(Footprint.MIN_ISR, "" + replicas)));
        if (!cluster.node(broker).release().isAtLeast(2, 3)) {
            throw new NotApplicable("changing a single topic config needs Kafka 2.3");
        }
        Liveness liveness = new Liveness(
                run, run.subjects().stream().filter(Subject::isProcess).toList());
        killAndRaiseMinIsr(broker, replicated, raisedMinIsrByTopic);
        run.awaitCluster();
        liveness.restartIfStoppedOrTimedOut("writes below min ISR");
        return "killed broker " + broker + ", which left " + Outage.describeBelowMinIsr(hosted) + " for at least "
                + Texts.seconds(run.faultDuration());
    }

    /** Injects the fault, holds it for its duration, and undoes it. */
    private void killAndRaiseMinIsr(
            int broker, List<Partition> replicated, Map<String, Map<String, String>> raisedMinIsrByTopic)
            throws InterruptedException {
        try {
            Fault killed = run.faults().kill(Target.node(broker));
            if (canBeFenced(broker)) {
                outage.awaitFenced(broker);
            }
            // The map is empty if every affected topic has a partition with one replica. The fault is then only the
            // kill.
            if (!raisedMinIsrByTopic.isEmpty()) {
                // Raise min ISR only once items flow again. A request that is waiting for the killed replica would not
                // fail, but go on waiting and block its connection.
                long since = Time.system().nanos();
                run.await(run.faultDuration(), () -> run.firstStalled(since).isEmpty());
                Rejection.withConfigs(cluster.admin(), raisedMinIsrByTopic, () -> {
                    outage.awaitBelowMinIsr(broker, replicated);
                    Rejection rejection = new Rejection(run, cluster, raisedMinIsrByTopic.keySet(), Set.of());
                    undoAfter(killed, run.faultDuration(), run.inputFromNow());
                    rejection
                            .topicsWithRejections()
                            .forEach(topic -> run.noteRejection(topic, DeliveryFault.BELOW_MIN_ISR));
                });
            } else {
                undoAfter(killed, run.faultDuration(), run.inputFromNow());
            }
        } finally {
            run.faults().undo();
        }
    }

    /** The replicas whose loss takes a partition below min ISR or offline. Only the controller can shrink an ISR. */
    private List<Integer> replicasThatCanCauseOutage(Partition partition) {
        return partition.replicas().stream()
                .filter(replica -> !partition.isReplicated() || canBeFenced(replica))
                .toList();
    }

    private static List<TopicPartition> names(List<Partition> partitions) {
        return partitions.stream().map(Partition::name).toList();
    }

    String roll() {
        requireOwnNodes();
        int nodes = RollingRestart.of(cluster).nodeTimeout(run.timeout()).run().size();
        return "restarted " + Texts.count(nodes, "node");
    }

    /**
     * Waits until a killed broker is fenced; if it came back sooner, it would continue to lead. In a cluster that is too small for that,
     * waits for the duration of a fault and returns false.
     */
    private boolean awaitFenced(int killed) throws InterruptedException {
        if (!canBeFenced(killed)) {
            run.sleep(run.faultDuration());
            return false;
        }
        outage.awaitFenced(killed);
        return true;
    }

    /** Undoes a fault once it has lasted for {@code duration} and has met input. With a zero duration, it waits only for the input. */
    private void undoAfter(Fault fault, Duration duration, Waiter.Condition hadInput) throws InterruptedException {
        outage.hold(duration, hadInput, run.timeout());
        fault.undo();
    }

    /** Whether the cluster can fail over from a node: another broker remains and, if the node is a controller, two other controllers. */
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
                        brokers,
                        Map.Entry.comparingByValue(byTopics.thenComparingLong(partitions -> partitions.stream()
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
