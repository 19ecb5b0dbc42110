// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.json;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Collects the partitions that {@link AssignmentParser} reads in growing arrays, and sorts them for a {@link PartitionAssignment}. */
final class ReadEntries {
    private static final int MOST_PARTITIONS = 2_000_000;
    private static final int MOST_REPLICAS = 8_000_000;
    private static final int MOST_NAMES = 1_000_000;
    private static final int MOST_CHARACTERS = 32_000_000;

    private final Map<String, Integer> topicIds = new HashMap<>();
    private final List<String> names = new ArrayList<>();
    private final Map<String, Integer> logDirIds = new HashMap<>();
    private final List<String> logDirs = new ArrayList<>();
    private int[] topicOf = new int[1024];
    private int[] partitions = new int[1024];

    /** By entry: the index of its first replica in {@link #replicas}. The element after the last entry holds the number of replicas. */
    private int[] starts = new int[1025];

    private int[] replicas = new int[3072];

    /** Parallel to {@link #replicas}: the id of each replica's log dir. Null as long as no entry names a log dir. */
    private int @Nullable [] logDirOf;

    private int count;
    private long characters;

    /** The limit that the entries exceed; empty if there is none. */
    String exceeded() {
        if (count > MOST_PARTITIONS || starts[count] > MOST_REPLICAS) {
            return "there are more than " + MOST_PARTITIONS + " partitions or " + MOST_REPLICAS + " replicas";
        }
        if (names.size() + logDirs.size() > MOST_NAMES || characters > MOST_CHARACTERS) {
            return "there are more than " + MOST_NAMES + " topics and log dirs, or their names have more than "
                    + MOST_CHARACTERS + " characters";
        }
        return "";
    }

    int count() {
        return count;
    }

    /** Adds an entry; {@code dirs} holds ids of {@link #internLogDir}, or is empty. */
    void add(String topic, int partition, IntBuffer nodes, IntBuffer dirs) {
        if (count == partitions.length) {
            topicOf = Arrays.copyOf(topicOf, count * 2);
            partitions = Arrays.copyOf(partitions, count * 2);
            starts = Arrays.copyOf(starts, count * 2 + 1);
        }
        int from = starts[count];
        if (from + nodes.size() > replicas.length) {
            replicas = Arrays.copyOf(replicas, Math.max(replicas.length * 2, from + nodes.size()));
        }
        nodes.copyTo(replicas, from);
        if (dirs.hasOtherThanZero()) {
            int[] grown = logDirOf == null ? new int[replicas.length] : logDirOf;
            logDirOf = grown.length < replicas.length ? Arrays.copyOf(grown, replicas.length) : grown;
            dirs.copyTo(logDirOf, from);
        }
        topicOf[count] = topicIds.computeIfAbsent(topic, name -> {
            characters += name.length();
            names.add(name);
            return names.size() - 1;
        });
        partitions[count] = partition;
        starts[++count] = from + nodes.size();
    }

    /** Returns the id of a log dir, and assigns one if the path is new. Ids start at 1, because 0 stands for any log dir. */
    int internLogDir(String path) {
        return logDirIds.computeIfAbsent(path, name -> {
            characters += name.length();
            logDirs.add(name);
            return logDirs.size();
        });
    }

    /** Sorts the entries by topic name and partition, and adds a problem for each duplicate. */
    void sort(Problems problems) {
        trim();
        String[] sorted = names.toArray(String[]::new);
        Arrays.sort(sorted);
        int[] rankOf = new int[sorted.length];
        for (int rank = 0; rank < sorted.length; rank++) {
            Integer id = topicIds.get(sorted[rank]);
            rankOf[id == null ? 0 : id] = rank;
        }
        for (int entry = 0; entry < count; entry++) {
            topicOf[entry] = rankOf[topicOf[entry]];
        }
        names.clear();
        names.addAll(List.of(sorted));
        if (!isSorted()) {
            reorder(order());
        }
        for (int entry = 1; entry < count; entry++) {
            if (topicOf[entry] == topicOf[entry - 1] && partitions[entry] == partitions[entry - 1]) {
                problems.add(names.get(topicOf[entry]) + "-" + partitions[entry]
                        + " is listed more than once. List each partition once.");
            }
        }
    }

    private void trim() {
        topicOf = Arrays.copyOf(topicOf, count);
        partitions = Arrays.copyOf(partitions, count);
        starts = Arrays.copyOf(starts, count + 1);
        replicas = Arrays.copyOf(replicas, starts[count]);
        logDirOf = logDirOf == null ? null : Arrays.copyOf(logDirOf, starts[count]);
    }

    private boolean isSorted() {
        for (int entry = 1; entry < count; entry++) {
            int topics = Integer.compare(topicOf[entry - 1], topicOf[entry]);
            if (topics > 0 || (topics == 0 && partitions[entry - 1] >= partitions[entry])) {
                return false;
            }
        }
        return true;
    }

    /** Returns the entry indexes, ordered by topic and partition: a counting sort by topic, and then a sort within each topic. */
    private int[] order() {
        int[] topicStarts = new int[names.size() + 1];
        for (int entry = 0; entry < count; entry++) {
            topicStarts[topicOf[entry] + 1]++;
        }
        for (int topic = 0; topic < names.size(); topic++) {
            topicStarts[topic + 1] += topicStarts[topic];
        }
        int[] next = topicStarts.clone();
        long[] keys = new long[count];
        for (int entry = 0; entry < count; entry++) {
            // The high 32 bits hold the partition, which decides the order. The low 32 bits carry the entry index.
            keys[next[topicOf[entry]]++] = ((long) partitions[entry] << 32) | entry;
        }
        for (int topic = 0; topic < names.size(); topic++) {
            Arrays.sort(keys, topicStarts[topic], topicStarts[topic + 1]);
        }
        return Arrays.stream(keys).mapToInt(key -> (int) key).toArray();
    }

    private void reorder(int[] order) {
        int[] newTopicOf = new int[count];
        int[] newPartitions = new int[count];
        int[] newStarts = new int[count + 1];
        int[] newReplicas = new int[replicas.length];
        int[] newLogDirOf = logDirOf == null ? null : new int[replicas.length];
        for (int to = 0; to < count; to++) {
            int entry = order[to];
            int length = starts[entry + 1] - starts[entry];
            newTopicOf[to] = topicOf[entry];
            newPartitions[to] = partitions[entry];
            newStarts[to + 1] = newStarts[to] + length;
            System.arraycopy(replicas, starts[entry], newReplicas, newStarts[to], length);
            if (newLogDirOf != null && logDirOf != null) {
                System.arraycopy(logDirOf, starts[entry], newLogDirOf, newStarts[to], length);
            }
        }
        topicOf = newTopicOf;
        partitions = newPartitions;
        starts = newStarts;
        replicas = newReplicas;
        logDirOf = newLogDirOf;
    }

    String[] topics() {
        return names.toArray(String[]::new);
    }

    int[] topicOf() {
        return topicOf;
    }

    int[] partitions() {
        return partitions;
    }

    int[] starts() {
        return starts;
    }

    int[] replicas() {
        return replicas;
    }

    List<String> logDirs() {
        return List.copyOf(logDirs);
    }

    int @Nullable [] logDirOf() {
        return logDirOf;
    }
}
