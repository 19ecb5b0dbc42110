// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.degraded;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Endpoint;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * The facts of a small cluster, by which the properties of this package judge plans. The planner sees only {@link #observe()}. Nothing here
 * asks the planner or its verifier about the cluster, so that they cannot hide their own mistakes.
 */
record DegradedCluster(List<Host> hosts, List<Log> logs, int minInSyncReplicas) {
    static final long DISK_BYTES = 1000L << 30;

    /** A broker. */
    record Host(int id, @Nullable String rack, boolean dead, List<Disk> disks) {
        boolean acceptsReplicas() {
            return !dead && disks.stream().anyMatch(Disk::acceptsReplicas);
        }
    }

    /** A log dir with a disk of its own, on which {@code otherBytes} belong to no replica. */
    record Disk(int broker, String path, long otherBytes, boolean failed, boolean cordoned) {
        boolean acceptsReplicas() {
            return !failed && !cordoned;
        }
    }

    /** How much of its partition a replica holds. A reassignment in flight is adding a replica that is {@code COPYING}. */
    enum Content {
        COMPLETE,
        LAGGING,
        COPYING
    }

    record Replica(Host host, Disk disk, Content content) {
        int broker() {
            return host.id();
        }

        boolean isOnline() {
            return !host.dead() && !disk.failed();
        }

        boolean isInSync() {
            return isOnline() && content == Content.COMPLETE;
        }
    }

    /** A partition. Its leader is -1 if no replica is in sync. */
    record Log(TopicPartition name, long bytes, List<Replica> replicas, int leader) {
        List<Integer> brokers() {
            return brokers(replica -> true);
        }

        List<Integer> brokers(Predicate<Replica> filter) {
            return replicas.stream().filter(filter).map(Replica::broker).toList();
        }

        List<Integer> inSync() {
            return brokers(Replica::isInSync);
        }

        List<Integer> offline() {
            return brokers(replica -> !replica.isOnline());
        }

        List<Integer> complete() {
            return brokers(replica -> replica.content() == Content.COMPLETE);
        }

        List<Integer> copying() {
            return brokers(replica -> replica.content() == Content.COPYING);
        }

        int preferredLeader() {
            return replicas.getFirst().broker();
        }

        long bytesStoredBy(Replica replica) {
            return replica.content() == Content.COPYING ? bytes / 8 : bytes;
        }

        @Override
        public String toString() {
            return name + " " + brokers() + ", leader " + leader + ", in sync " + inSync() + ", offline " + offline()
                    + ", complete " + complete() + ", copying " + copying() + ", " + (bytes >> 30) + " GiB";
        }
    }

    Host host(int id) {
        return hosts.stream().filter(host -> host.id() == id).findFirst().orElseThrow();
    }

    /** Returns how many of these brokers share their rack with an earlier one; 0 in a cluster without racks. */
    long rackRepeats(List<Integer> brokers) {
        List<String> racks = brokers.stream()
                .flatMap(id -> Optional.ofNullable(host(id).rack()).stream())
                .toList();
        return racks.size() - racks.stream().distinct().count();
    }

    /** Returns the bytes on a disk once the copies in flight are complete. */
    long settledBytes(Disk disk) {
        return disk.otherBytes()
                + logs.stream()
                        .filter(log -> !log.brokers(replica -> replica.disk().equals(disk))
                                .isEmpty())
                        .mapToLong(Log::bytes)
                        .sum();
    }

    /** Returns what Kafka 4.3 would report about this cluster. */
    ClusterState observe() {
        ConfigSet config = new ConfigSet(Map.of(
                "min.insync.replicas",
                new ConfigValue(String.valueOf(minInSyncReplicas), ConfigValue.Source.STATIC_BROKER)));
        List<Broker> brokers = new ArrayList<>();
        Map<Integer, ConfigSet> brokerConfigs = new TreeMap<>();
        Map<Integer, List<LogDir>> logDirs = new TreeMap<>();
        for (Host host : hosts) {
            brokers.add(new Broker(host.id(), new Endpoint("host" + host.id(), 9092), host.rack(), host.dead()));
            if (!host.dead()) {
                brokerConfigs.put(host.id(), config);
                logDirs.put(host.id(), host.disks().stream().map(this::observe).toList());
            }
        }
        Map<String, Topic.Builder> builders = new TreeMap<>();
        List<OngoingReassignment> inFlight = new ArrayList<>();
        for (Log log : logs) {
            builders.computeIfAbsent(
                            log.name().topic(), name -> Topic.builder(name).id(new Uuid(1, name.hashCode())))
                    .partition(Partition.builder(log.name().partition())
                            .replicas(log.brokers())
                            .isr(log.inSync())
                            .elr(log.leader() < 0 ? log.complete() : List.of())
                            .leader(log.leader())
                            .build());
            if (!log.copying().isEmpty()) {
                inFlight.add(new OngoingReassignment(log.name(), log.brokers(), log.copying(), List.of()));
            }
        }
        Map<String, Topic> topics = new TreeMap<>();
        Map<String, ConfigSet> topicConfigs = new TreeMap<>();
        builders.forEach((name, builder) -> {
            topics.put(name, builder.build());
            topicConfigs.put(name, config);
        });
        return ClusterState.builder("degraded", Instant.EPOCH)
                .brokers(Observed.present(brokers))
                .brokerConfigs(Observed.present(brokerConfigs))
                .clusterDefaults(Observed.present(new ConfigSet(Map.of())))
                .logDirs(Observed.present(logDirs))
                .topics(Observed.present(topics))
                .topicConfigs(Observed.present(topicConfigs))
                .reassignments(Observed.present(inFlight))
                .features(Observed.present(new ClusterFeatures(Map.of("metadata.version", 30))))
                .claims(Observed.present(List.of()))
                .build();
    }

    private LogDir observe(Disk disk) {
        if (disk.failed()) {
            return new LogDir(disk.path(), Optional.of("KafkaStorageException"), Optional.empty(), Map.of());
        }
        Map<TopicPartition, Long> sizes = new HashMap<>();
        for (Log log : logs) {
            log.replicas().stream()
                    .filter(replica -> replica.disk().equals(disk))
                    .forEach(replica -> sizes.put(log.name(), log.bytesStoredBy(replica)));
        }
        long used = disk.otherBytes()
                + sizes.values().stream().mapToLong(Long::longValue).sum();
        LogDir.Space space = new LogDir.Space(DISK_BYTES, Math.max(0, DISK_BYTES - used));
        return new LogDir(disk.path(), Optional.empty(), Optional.of(space), disk.cordoned(), sizes);
    }
}
