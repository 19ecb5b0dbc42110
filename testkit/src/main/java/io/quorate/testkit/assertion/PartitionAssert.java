// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.assertion;

import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartitionInfo;

/** Assertions about one partition. Each assertion polls until it passes or times out. */
public final class PartitionAssert extends AwaitingAssert<PartitionAssert> {
    private final String topic;
    private final int partition;

    PartitionAssert(
            Admin actual, AssertionPoller poller, Supplier<Set<Integer>> stoppedOrPaused, String topic, int partition) {
        super(actual, poller, stoppedOrPaused, PartitionAssert.class);
        this.topic = topic;
        this.partition = partition;
    }

    /**
     * Verifies that the partition exists.
     *
     * @return this
     */
    public PartitionAssert exists() {
        return awaitPartition("to exist", (down, one) -> true);
    }

    /**
     * Verifies that the given broker leads the partition.
     *
     * @param nodeId the broker
     * @return this
     */
    public PartitionAssert isLedBy(int nodeId) {
        return isLedByAnyOf(nodeId);
    }

    /**
     * Verifies that one of these brokers leads the partition.
     *
     * @param nodeIds the brokers
     * @return this
     */
    public PartitionAssert isLedByAnyOf(int... nodeIds) {
        NavigableSet<Integer> expected = Observations.sorted(nodeIds);
        return awaitPartition(
                "to be led by one of " + expected,
                (down, one) -> down.hasRunningLeader(one)
                        && expected.contains(one.leader().id()));
    }

    /**
     * Verifies that the partition has no leader.
     *
     * @return this
     */
    public PartitionAssert isOffline() {
        return awaitPartition("to have no leader", (down, one) -> !Observations.isLed(one));
    }

    /**
     * Verifies the replicas.
     *
     * @param nodeIds the brokers, the preferred leader first
     * @return this
     */
    public PartitionAssert hasReplicas(int... nodeIds) {
        List<Integer> expected = Arrays.stream(nodeIds).boxed().toList();
        return awaitPartition(
                "to have replicas " + expected + " in this order",
                (down, one) -> Observations.ids(one.replicas()).equals(expected));
    }

    /**
     * Verifies which replicas are in sync.
     *
     * @param nodeIds the brokers, in any order
     * @return this
     */
    public PartitionAssert hasInSyncReplicas(int... nodeIds) {
        NavigableSet<Integer> expected = Observations.sorted(nodeIds);
        return awaitPartition(
                "to have ISR " + expected,
                (down, one) -> Observations.sortedIds(one.isr()).equals(expected) && down.includeNoneOf(expected));
    }

    /**
     * Verifies that the partition has a leader, and that all replicas are in sync.
     *
     * @return this
     */
    public PartitionAssert isFullyInSync() {
        return awaitPartition("to have a leader and all replicas in sync", DownNodes::isFullyInSync);
    }

    private PartitionAssert awaitPartition(String expected, BiPredicate<DownNodes, TopicPartitionInfo> fits) {
        return awaitWithDownNodes(
                "partition %s-%s %s".formatted(topic, partition, expected),
                this::observe,
                (seen, down) -> seen.filter(one -> fits.test(down, one)).isPresent(),
                (seen, down) ->
                        seen.map(one -> Observations.partition(topic, one)).orElse("no such partition"));
    }

    private Optional<TopicPartitionInfo> observe() throws ExecutionException, InterruptedException, TimeoutException {
        TopicDescription seen = TopicAssert.describe(actual, topic);
        return seen == null
                ? Optional.empty()
                : seen.partitions().stream()
                        .filter(one -> one.partition() == partition)
                        .findFirst();
    }
}
