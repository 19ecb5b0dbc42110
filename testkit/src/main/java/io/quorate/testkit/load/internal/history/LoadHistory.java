// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load.internal.history;

import io.quorate.testkit.load.internal.history.OutcomeLog.Outcome;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Holds what a workload sent and read, as one {@link PartitionHistory} per partition. The clients write to it, and the judges read it
 * afterwards. To bound its memory, it takes at most {@code maxRecords} sent records and about twice as many read offsets.
 */
public final class LoadHistory {
    private final List<String> producers;
    private final List<PartitionHistory> partitions = new ArrayList<>();
    private final Map<TopicPartition, Integer> indexes = new HashMap<>();
    private final AtomicLong sendBudget;
    private final AtomicLong readBudget;
    private volatile List<TopicPartition> addedLater = List.of();

    public LoadHistory(List<String> producers, Map<TopicPartition, Long> baselines, long maxRecords) {
        this.producers = List.copyOf(producers);
        this.sendBudget = new AtomicLong(maxRecords);
        // What others write to the topics is read too, and must not grow without bound either.
        this.readBudget = new AtomicLong(2 * maxRecords);
        baselines.keySet().stream()
                .sorted(Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition))
                .forEach(partition -> {
                    indexes.put(partition, partitions.size());
                    Long baseline = baselines.get(partition);
                    partitions.add(new PartitionHistory(partition, producers.size(), baseline == null ? 0 : baseline));
                });
    }

    private LoadHistory(List<String> producers, List<PartitionHistory> partitions, long budget, long readBudget) {
        this.producers = List.copyOf(producers);
        this.sendBudget = new AtomicLong(budget);
        this.readBudget = new AtomicLong(readBudget);
        for (PartitionHistory one : partitions) {
            indexes.put(one.partition(), this.partitions.size());
            this.partitions.add(one);
        }
    }

    public void write(DataOutput out) throws IOException {
        out.writeInt(producers.size());
        for (String producer : producers) {
            Wire.writeText(out, producer);
        }
        out.writeInt(partitions.size());
        for (PartitionHistory one : partitions) {
            one.write(out);
        }
        out.writeLong(sendBudget.get());
        out.writeLong(readBudget.get());
        out.writeInt(addedLater.size());
        for (TopicPartition one : addedLater) {
            Wire.writeText(out, one.topic());
            out.writeInt(one.partition());
        }
    }

    public static LoadHistory read(DataInput in) throws IOException {
        List<String> producers = new ArrayList<>();
        for (int left = Wire.readCount(in); left > 0; left--) {
            producers.add(Wire.readText(in));
        }
        List<PartitionHistory> partitions = new ArrayList<>();
        for (int left = Wire.readCount(in); left > 0; left--) {
            partitions.add(PartitionHistory.read(in));
        }
        LoadHistory history = new LoadHistory(producers, partitions, in.readLong(), in.readLong());
        List<TopicPartition> added = new ArrayList<>();
        for (int left = Wire.readCount(in); left > 0; left--) {
            added.add(new TopicPartition(Wire.readText(in), in.readInt()));
        }
        history.addedLater = List.copyOf(added);
        return history;
    }

    /** Reserves room for one more sent record. Returns false if the limit has been reached. */
    public boolean tryReserveRecord() {
        return sendBudget.getAndUpdate(left -> Math.max(0, left - 1)) > 0;
    }

    public boolean isFull() {
        return sendBudget.get() <= 0;
    }

    /** Records what was read at an offset. Beyond the limit it drops the read, and {@link #hasDroppedReads()} becomes true. */
    public void recordRead(int partition, long offset, RecordCodec.Decoded decoded) {
        // A budget of 0 is only used up; -1 records that a read was dropped. Rereading an offset costs nothing.
        if (readBudget.get() <= 0) {
            readBudget.set(-1);
        } else if (partitions.get(partition).recordRead(offset, decoded)) {
            readBudget.decrementAndGet();
        }
    }

    public boolean hasDroppedReads() {
        return readBudget.get() < 0;
    }

    public List<String> producers() {
        return producers;
    }

    public int size() {
        return partitions.size();
    }

    public PartitionHistory partition(int index) {
        return partitions.get(index);
    }

    public List<PartitionHistory> partitions() {
        return List.copyOf(partitions);
    }

    public Set<TopicPartition> allPartitions() {
        return Set.copyOf(indexes.keySet());
    }

    /** Returns the index of a partition, or null if the partition did not exist when the workload started. */
    @Nullable
    public Integer index(TopicPartition partition) {
        return indexes.get(partition);
    }

    /** Takes all partitions that the topics have when the workload stops, and records those that were added after its start. */
    public void recordAddedPartitions(List<TopicPartition> found) {
        addedLater = found.stream().filter(one -> !indexes.containsKey(one)).toList();
    }

    public List<TopicPartition> addedLater() {
        return addedLater;
    }

    public long acknowledged() {
        return partitions.stream()
                .mapToLong(one -> one.count(Outcome.ACKNOWLEDGED))
                .sum();
    }

    public long acknowledgedBy(int producer) {
        return partitions.stream()
                .mapToLong(one -> one.acknowledgedBy(producer))
                .sum();
    }

    public long readCount() {
        return partitions.stream().mapToLong(PartitionHistory::readCount).sum();
    }

    public long lag() {
        return partitions.stream().mapToLong(PartitionHistory::lag).sum();
    }
}
