// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.json;

import io.quorate.internal.file.CsvTable;
import io.quorate.reassignment.plan.PlacementBroker;
import io.quorate.reassignment.plan.ReplicaMap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/**
 * Reads the brokers and sizes that {@link PartitionAssignment#toReplicaMap} needs, to plan without a cluster. A file may have a header, and
 * commas, semicolons or tabs between its columns.
 */
public final class PlacementCsv {
    private PlacementCsv() {}

    /**
     * Reads lines of {@code broker,rack}. An empty rack means that the broker has none.
     *
     * @param file the file
     * @return the brokers, all available, in the order of their ids
     * @throws IOException if the file cannot be read, or is neither UTF-8 nor UTF-16 with a byte order mark
     * @throws IllegalArgumentException if its content is invalid; the message names the lines
     */
    public static List<PlacementBroker> readBrokers(Path file) throws IOException {
        Map<Integer, PlacementBroker> found = new TreeMap<>();
        new CsvTable(file, "broker,rack").forEach(row -> {
            int id = (int) row.integer("broker", Integer.MAX_VALUE);
            String rack = row.text("rack");
            if (found.put(id, PlacementBroker.available(id, rack.isEmpty() ? null : rack)) != null) {
                throw new IllegalArgumentException("broker " + id + " is listed twice");
            }
        });
        return List.copyOf(found.values());
    }

    /**
     * Reads lines of {@code topic,partition,bytes}, with the size of one replica.
     *
     * @param file the file
     * @return the sizes; that of a partition without a line is unknown
     * @throws IOException if the file cannot be read, or is neither UTF-8 nor UTF-16 with a byte order mark
     * @throws IllegalArgumentException if its content is invalid; the message names the lines
     */
    public static PartitionAssignment.Sizes readSizes(Path file) throws IOException {
        Map<TopicPartition, Long> found = new HashMap<>();
        new CsvTable(file, "topic,partition,bytes").forEach(row -> {
            TopicPartition partition = row.partition();
            if (found.put(partition, row.integer("bytes", Long.MAX_VALUE / 1_000_000)) != null) {
                throw new IllegalArgumentException(partition + " is listed twice");
            }
        });
        return (topic, partition) -> found.getOrDefault(new TopicPartition(topic, partition), ReplicaMap.UNKNOWN_SIZE);
    }
}
