// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.cluster.LogDir;
import io.quorate.reassignment.plan.LogDirMove;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.ReplicaInfo;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ReplicaNotAvailableException;

/** The log dirs of a {@link ControllerModel}: one, and those that replicas were moved to. */
final class LogDirModel {
    private final List<LogDirMove> moves = new ArrayList<>();
    /** The copies under way, in the order in which they were asked for. */
    final Map<LogDirMove, Long> futures = new LinkedHashMap<>();

    /** The copies whose offset lag is 0. */
    final Set<LogDirMove> caughtUp = new HashSet<>();

    /** Further log dirs of every broker. New replicas are not created there. */
    final List<String> spare = new ArrayList<>();

    /** The bytes that other files take, by disk, such as {@code 3/data}. The free space of these disks follows what they hold. */
    final Map<String, Long> otherFiles = new HashMap<>();

    /** What every broker has on disk without being assigned to it. */
    final Map<TopicPartition, Long> strays = new HashMap<>();

    /** The paths of the log dirs that have failed, on every broker. */
    final Set<String> failed = new HashSet<>();

    long total = 1L << 41;

    private Optional<Runnable> copier = Optional.empty();
    private long usable = 1L << 40;
    private Runnable event = () -> {};
    private Optional<KafkaException> refusal = Optional.empty();

    /** The log dirs of brokers that place new replicas as Kafka does: where they were told to, or else by count. */
    private final Map<Integer, Map<String, Set<TopicPartition>>> placed = new HashMap<>();

    /** What those brokers were told about replicas that they do not have yet. */
    final Map<Map.Entry<TopicPartition, Integer>, String> preferred = new HashMap<>();

    /** Gives an empty broker disks of {@link #total} bytes: {@code /data}, {@code /data2} and so on. */
    void disks(int node, int count) {
        for (int i = 1; i <= count; i++) {
            String path = i == 1 ? "/data" : "/data" + i;
            placed.computeIfAbsent(node, _ -> new LinkedHashMap<>()).put(path, new HashSet<>());
            otherFiles.put(node + path, 0L);
        }
    }

    void create(TopicPartition name, int node) {
        var own = placed.getOrDefault(node, Map.of());
        Optional.ofNullable(preferred.remove(Map.entry(name, node)))
                .map(own::get)
                .or(() -> own.values().stream().min(Comparator.comparingInt(Set::size)))
                .ifPresent(dir -> dir.add(name));
    }

    void forgetRemoved(Map<TopicPartition, PartitionModel> partitions) {
        placed.forEach((node, own) -> own.values()
                .forEach(dir -> dir.removeIf(name -> !partitions.containsKey(name)
                        || !partitions.get(name).replicas.contains(node))));
    }

    void usable(long bytes) {
        usable = bytes;
    }

    List<LogDirMove> moves() {
        return moves;
    }

    Map<LogDirMove, ReplicaInfo> futureReplicas() {
        Map<LogDirMove, ReplicaInfo> replicas = new HashMap<>();
        futures.forEach(
                (copy, bytes) -> replicas.put(copy, new ReplicaInfo(bytes, caughtUp.contains(copy) ? 0 : 1, true)));
        return replicas;
    }

    void whenAsked(Runnable newEvent) {
        event = newEvent;
    }

    /** Moves take time: {@code step} advances the {@link #futures} before each reading. */
    void copyWith(Runnable step) {
        copier = Optional.of(step);
    }

    void refuse(KafkaException error) {
        refusal = Optional.of(error);
    }

    void asked() {
        event.run();
    }

    Map<LogDirMove, KafkaException> move(Collection<LogDirMove> asked) {
        Map<LogDirMove, KafkaException> refused = new HashMap<>();
        for (LogDirMove move : asked) {
            TopicPartition name = new TopicPartition(move.topic(), move.partition());
            var own = placed.get(move.broker());
            if (refusal.isPresent()) {
                refused.put(move, refusal.get());
            } else if (own != null
                    && !strays.containsKey(name)
                    && own.values().stream().noneMatch(dir -> dir.contains(name))) {
                preferred.put(Map.entry(name, move.broker()), move.logDir());
                refused.put(move, new ReplicaNotAvailableException("no " + name));
            } else if (copier.isPresent() && move.logDir().equals(currentLogDir(move))) {
                futures.keySet().removeIf(copy -> copy.partition() == move.partition());
            } else if (copier.isPresent()) {
                futures.putIfAbsent(move, 0L);
            } else if (!moves.contains(move)) {
                moves.add(move);
            }
        }
        return refused;
    }

    private String currentLogDir(LogDirMove replica) {
        return moves.stream()
                .filter(done -> done.equals(
                        new LogDirMove(replica.topic(), replica.partition(), replica.broker(), done.logDir())))
                .map(LogDirMove::logDir)
                .findFirst()
                .orElse("/data");
    }

    /** Ends the copies under way, so that their replicas are in their targets. */
    void finishCopies() {
        moves.addAll(futures.keySet());
        futures.clear();
    }

    private long free(int node, String path, Map<TopicPartition, Long> content) {
        Long other = otherFiles.get(node + path);
        if (other == null) {
            return usable;
        }
        long copies = futures.entrySet().stream()
                .filter(copy ->
                        copy.getKey().broker() == node && copy.getKey().logDir().equals(path))
                .mapToLong(Map.Entry::getValue)
                .sum();
        return total
                - other
                - copies
                - content.values().stream().mapToLong(Long::longValue).sum();
    }

    /** What brokers that are online tell. */
    Map<Integer, List<LogDir>> seen(
            Map<TopicPartition, PartitionModel> partitions,
            Set<Integer> online,
            Map<Integer, Optional<String>> cordons) {
        copier.ifPresent(Runnable::run);
        Map<Integer, List<LogDir>> dirs = new HashMap<>();
        for (int node : online) {
            Map<TopicPartition, Long> sizes = new HashMap<>(strays);
            partitions.forEach((name, partition) -> {
                if (partition.copied.containsKey(node)) {
                    sizes.put(name, partition.copied.get(node));
                }
            });
            Map<String, Map<TopicPartition, Long>> byDir = new HashMap<>();
            byDir.put("/data", sizes);
            spare.forEach(path -> byDir.put(path, new HashMap<>()));
            placed.getOrDefault(node, Map.of()).forEach((path, names) -> {
                var content = byDir.computeIfAbsent(path, _ -> new HashMap<>());
                names.forEach(name -> content.put(name, Objects.requireNonNullElse(sizes.remove(name), 0L)));
            });
            moves.stream().filter(move -> move.broker() == node).forEach(move -> {
                TopicPartition name = new TopicPartition(move.topic(), move.partition());
                Long size = sizes.remove(name);
                byDir.computeIfAbsent(move.logDir(), _ -> new HashMap<>()).put(name, size == null ? 0 : size);
            });
            List<LogDir> all = new ArrayList<>();
            byDir.forEach((path, content) -> all.add(new LogDir(
                    path,
                    Optional.empty(),
                    Optional.of(new LogDir.Space(total, free(node, path, content))),
                    Optional.of("*").equals(cordons.get(node)),
                    content)));
            all.replaceAll(dir -> failed.contains(dir.path())
                    ? new LogDir(dir.path(), Optional.of("I/O error"), Optional.empty(), Map.of())
                    : dir);
            dirs.put(node, all);
        }
        return dirs;
    }
}
