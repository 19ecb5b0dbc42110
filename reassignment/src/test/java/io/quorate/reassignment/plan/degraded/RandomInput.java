// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.degraded;

import io.quorate.reassignment.plan.BalanceWeight;
import io.quorate.reassignment.plan.MovementPolicy;
import io.quorate.reassignment.plan.PlacementStrategy;
import io.quorate.reassignment.plan.RackRule;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.TargetReplicas;
import io.quorate.reassignment.plan.TrafficRates;
import io.quorate.reassignment.plan.degraded.DegradedCluster.Content;
import io.quorate.reassignment.plan.degraded.DegradedCluster.Disk;
import io.quorate.reassignment.plan.degraded.DegradedCluster.Host;
import io.quorate.reassignment.plan.degraded.DegradedCluster.Log;
import io.quorate.reassignment.plan.degraded.DegradedCluster.Replica;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import org.apache.kafka.common.TopicPartition;

/** Makes a degraded cluster from a seed, and goals and requests for that cluster. */
final class RandomInput {
    private final Random random;
    private final DegradedCluster cluster;

    RandomInput(long seed) {
        // Random gives similar first values for similar seeds, and jqwik prefers small ones.
        random = new Random(new SplittableRandom(seed).nextLong());
        List<Host> hosts = hosts();
        cluster = new DegradedCluster(hosts, logs(hosts), 1 + random.nextInt(2));
    }

    DegradedCluster cluster() {
        return cluster;
    }

    int broker() {
        return oneOf(cluster.hosts()).id();
    }

    int between(int lowest, int highest) {
        return lowest + random.nextInt(highest - lowest + 1);
    }

    /** Returns any goal but an explicit target, for which the user chooses the replicas and not the planner. */
    ReassignmentGoal plannedGoal() {
        int newest = cluster.hosts().size();
        return oneOf(List.of(
                ReassignmentGoal.rebalance(),
                ReassignmentGoal.addBrokers(newest),
                ReassignmentGoal.decommission(broker()),
                ReassignmentGoal.replaceBroker(between(1, newest - 1), newest),
                ReassignmentGoal.changeReplicationFactor(between(1, 4)),
                ReassignmentGoal.relieveBrokers(1.1),
                ReassignmentGoal.relieveDisks(0.7),
                ReassignmentGoal.evenLogDirs(),
                ReassignmentGoal.emptyLogDir(broker(), "/disk0"),
                ReassignmentGoal.repairLogDirs(),
                ReassignmentGoal.repairRacks(),
                ReassignmentGoal.balanceLeaders(),
                ReassignmentGoal.evacuateLeadership(broker()),
                ReassignmentGoal.moveTopics(Set.of("topic0"), 1, 2, 3, newest)));
    }

    ReassignmentGoal anyGoal() {
        return oneIn(8) ? ReassignmentGoal.explicitTarget(target()) : plannedGoal();
    }

    /** Returns a target that moves one replica of a partition to another broker, or else reorders its replicas. */
    TargetReplicas target() {
        Log log = oneOf(cluster.logs());
        List<Integer> replicas = new ArrayList<>(log.brokers());
        Host receiver = oneOf(cluster.hosts());
        if (replicas.contains(receiver.id())) {
            Collections.rotate(replicas, 1);
        } else {
            replicas.set(random.nextInt(replicas.size()), receiver.id());
        }
        String logDir = oneIn(2) ? oneOf(receiver.disks()).path() : TargetReplicas.ANY_LOG_DIR;
        List<String> logDirs = replicas.stream()
                .map(id -> id == receiver.id() ? logDir : TargetReplicas.ANY_LOG_DIR)
                .toList();
        return new TargetReplicas(log.name().topic(), log.name().partition(), replicas, logDirs);
    }

    /** Returns a request in which each option sometimes differs from its default. */
    ReassignmentRequest.Builder request(ReassignmentGoal goal) {
        ReassignmentRequest.Builder request = ReassignmentRequest.builder(goal);
        if (oneIn(4)) {
            request.movement(oneOf(List.of(MovementPolicy.values())));
        }
        if (oneIn(4)) {
            request.weight(oneOf(List.of(BalanceWeight.values())));
        }
        if (oneIn(4)) {
            request.racks(oneOf(List.of(RackRule.values())));
        }
        if (oneIn(3)) {
            request.strategy(PlacementStrategy.TOTALS_ONLY);
        } else if (oneIn(5)) {
            request.traffic(rates()).strategy(oneOf(List.of(PlacementStrategy.values())));
        }
        if (oneIn(4)) {
            request.exclude(Set.of(broker()));
        }
        return request;
    }

    private TrafficRates rates() {
        Map<TopicPartition, TrafficRates.Rate> rates = new HashMap<>();
        cluster.logs().forEach(log -> rates.put(log.name(), new TrafficRates.Rate(between(0, 9) * 1e6, 1e6)));
        return TrafficRates.of(rates);
    }

    private List<Host> hosts() {
        int count = between(5, 7);
        int racks = oneOf(List.of(0, 0, 3, 4));
        int disksPerHost = between(1, 2);
        int highestOtherPercent = oneIn(2) ? 0 : 75;
        List<Host> hosts = new ArrayList<>();
        for (int id = 1; id <= count; id++) {
            List<Disk> disks = new ArrayList<>();
            for (int index = 0; index < disksPerHost; index++) {
                long otherBytes =
                        DegradedCluster.DISK_BYTES / 100 * between(highestOtherPercent / 3, highestOtherPercent);
                // A broker stops when its last log dir fails, so only the second one does.
                disks.add(new Disk(id, "/disk" + index, otherBytes, index > 0 && oneIn(5), oneIn(15)));
            }
            hosts.add(new Host(id, racks == 0 ? null : "rack" + id % racks, id > 1 && oneIn(7), disks));
        }
        return hosts;
    }

    private List<Log> logs(List<Host> hosts) {
        // In half of the clusters the last broker is new and empty.
        List<Host> used = new ArrayList<>(hosts.subList(0, hosts.size() - between(0, 1)));
        List<Log> logs = new ArrayList<>();
        for (int topic = between(0, 1); topic >= 0; topic--) {
            int factor = oneOf(List.of(1, 2, 3, 3, 3, 4));
            int partitions = between(1, 4);
            for (int partition = 0; partition < partitions; partition++) {
                Collections.shuffle(used, random);
                logs.add(log(new TopicPartition("topic" + topic, partition), used, factor));
            }
        }
        return logs;
    }

    private Log log(TopicPartition name, List<Host> hosts, int factor) {
        List<Replica> replicas = new ArrayList<>();
        int alwaysComplete = random.nextInt(factor);
        for (Host host : hosts.subList(0, factor)) {
            boolean lags = replicas.size() != alwaysComplete && oneIn(3);
            replicas.add(new Replica(host, oneOf(host.disks()), lags ? Content.LAGGING : Content.COMPLETE));
        }
        List<Replica> inSync = replicas.stream().filter(Replica::isInSync).toList();
        int leader = inSync.isEmpty() ? -1 : (oneIn(4) ? oneOf(inSync) : inSync.getFirst()).broker();
        if (leader >= 0 && factor < hosts.size() && !hosts.get(factor).dead() && oneIn(10)) {
            Host receiver = hosts.get(factor);
            replicas.add(new Replica(receiver, receiver.disks().getFirst(), Content.COPYING));
        }
        // Each partition is larger than the 1 % of a disk that even a full disk may receive.
        return new Log(name, (long) between(15, 90) << 30, replicas, leader);
    }

    private boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
