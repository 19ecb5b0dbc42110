// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.json;

import io.quorate.internal.text.Text;
import io.quorate.reassignment.plan.PlacementBroker;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.TargetReplicas;
import io.quorate.reassignment.plan.internal.access.ReplicaMapBuilder;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.RandomAccess;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * A current or target replica assignment, read from the JSON of {@code kafka-reassign-partitions}. The entries are sorted by topic and
 * partition, and stored in arrays.
 *
 * <p>Like Kafka's parser, this class requires version 1 and at least one partition. Each partition must appear only once, have at least one
 * replica, and name no broker twice. If {@code log_dirs} is given, it must have one entry per replica. This class also rejects a negative
 * number, a field given twice, and text after the JSON. Unknown fields are ignored, as in Kafka.
 *
 * <p>Immutable.
 */
public final class PartitionAssignment {
    private final String[] topics;
    private final int[] topicOf;
    private final int[] partitions;
    private final int[] starts;
    private final int[] replicas;
    private final List<String> logDirs;
    /** For each replica, 0 for any, else 1 + the index of its log dir; {@code null} if all are any. */
    private final int @Nullable [] logDirOf;

    private final TargetReplicas.Origin origin;

    PartitionAssignment(ReadEntries entries) {
        this.topics = entries.topics();
        this.topicOf = entries.topicOf();
        this.partitions = entries.partitions();
        this.starts = entries.starts();
        this.replicas = entries.replicas();
        this.logDirs = entries.logDirs();
        this.logDirOf = entries.logDirOf();
        this.origin = TargetReplicas.Origin.CHOSEN;
    }

    /** Marks the current assignment of a text that goes on with a proposal. */
    PartitionAssignment(PartitionAssignment current) {
        this.topics = current.topics;
        this.topicOf = current.topicOf;
        this.partitions = current.partitions;
        this.starts = current.starts;
        this.replicas = current.replicas;
        this.logDirs = current.logDirs;
        this.logDirOf = current.logDirOf;
        this.origin = TargetReplicas.Origin.CURRENT_BEFORE_PROPOSAL;
    }

    /** Supplies partition sizes. */
    @FunctionalInterface
    public interface Sizes {
        /** Reports every size as unknown. */
        Sizes UNKNOWN = (topic, partition) -> ReplicaMap.UNKNOWN_SIZE;

        /**
         * Returns the size of a partition.
         *
         * @param topic the topic's name
         * @param partition the partition's number
         * @return the size of one replica in bytes, or {@link ReplicaMap#UNKNOWN_SIZE}
         */
        long bytes(String topic, int partition);
    }

    /**
     * Reads a file in UTF-8. See {@link #read(InputStream)}.
     *
     * @param file the file
     * @return the assignment
     * @throws IOException if the input cannot be read
     * @throws ReassignmentJsonException if the input is not valid JSON of this format
     */
    public static PartitionAssignment read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return read(in);
        }
    }

    /**
     * Reads an assignment from a stream. The input is either plain JSON or the text that {@code kafka-reassign-partitions} prints when it
     * is run with {@code --generate} or {@code --execute}.
     *
     * <p>From the tool's output, this method reads only the current assignment, so {@link #targets} returns that assignment even if the
     * output also contains a proposed one. If you then plan a reassignment to these targets, the plan warns that the proposal was ignored.
     * If the cluster already has the assignment, the plan is refused instead, because you probably meant to apply the proposal. To read
     * both assignments, use {@link GeneratedAssignments}.
     *
     * @param in a stream in UTF-8, which is read to its end but not closed
     * @return the assignment
     * @throws IOException if the input cannot be read
     * @throws ReassignmentJsonException if the input is not valid JSON of this format
     */
    public static PartitionAssignment read(InputStream in) throws IOException {
        return GeneratedAssignments.readFirst(in);
    }

    /** {@return the number of partitions; 1 or more} */
    public int size() {
        return partitions.length;
    }

    /** {@return the partitions with their replicas, sorted by topic and partition} The list creates each element on access. */
    public List<TargetReplicas> targets() {
        final class Targets extends AbstractList<TargetReplicas> implements RandomAccess {
            @Override
            public TargetReplicas get(int index) {
                return target(index);
            }

            @Override
            public int size() {
                return partitions.length;
            }
        }
        return new Targets();
    }

    private TargetReplicas target(int index) {
        List<Integer> nodes = Arrays.stream(replicas, starts[index], starts[index + 1])
                .boxed()
                .toList();
        return new TargetReplicas(topics[topicOf[index]], partitions[index], nodes, logDirs(index), origin);
    }

    private List<String> logDirs(int index) {
        int[] dirs = logDirOf;
        if (dirs == null
                || Arrays.stream(dirs, starts[index], starts[index + 1]).allMatch(dir -> dir == 0)) {
            return List.of();
        }
        return Arrays.stream(dirs, starts[index], starts[index + 1])
                .mapToObj(dir -> dir == 0 ? TargetReplicas.ANY_LOG_DIR : logDirs.get(dir - 1))
                .toList();
    }

    /**
     * Converts this assignment to a {@link ReplicaMap}, for planning. Topic ids and {@code min.insync.replicas} are not known, and all
     * replicas are assumed to be in sync. Log dirs are left out.
     *
     * @param brokers the brokers. If a replica is on an unlisted broker, the map includes that broker as offline and without a rack
     * @param sizes the partition sizes
     * @return the map
     * @throws ReassignmentJsonException if the partition numbers of a topic have a gap
     */
    public ReplicaMap toReplicaMap(List<PlacementBroker> brokers, Sizes sizes) {
        requireWholeTopics();
        ReplicaMapBuilder map = new ReplicaMapBuilder(brokers);
        for (int index = 0; index < partitions.length; index++) {
            String topic = topics[topicOf[index]];
            if (partitions[index] == 0) {
                map.topic(topic, Uuid.ZERO_UUID, 0);
            }
            map.partition(
                    sizes.bytes(topic, partitions[index]),
                    Arrays.copyOfRange(replicas, starts[index], starts[index + 1]));
        }
        return map.build();
    }

    private void requireWholeTopics() {
        Problems problems = new Problems();
        for (int index = 0; index < partitions.length; index++) {
            boolean first = index == 0 || topicOf[index] != topicOf[index - 1];
            int expected = first ? 0 : partitions[index - 1] + 1;
            if (partitions[index] != expected) {
                problems.add(topics[topicOf[index]] + "-" + expected + " is missing, but "
                        + topics[topicOf[index]] + "-" + partitions[index]
                        + " is listed. To plan from a file, it must list every partition of its topics: write it with"
                        + " ReassignmentJson.writeAssignment.");
            }
        }
        problems.throwIfAny();
    }

    @Override
    public String toString() {
        return "PartitionAssignment of " + Text.count(topics.length, "topic") + ", "
                + Text.count(partitions.length, "partition") + ", " + Text.count(replicas.length, "replica");
    }
}
