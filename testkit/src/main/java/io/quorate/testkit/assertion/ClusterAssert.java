// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.assertion;

import io.quorate.testkit.internal.Texts;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;

/** Assertions about a cluster. Each assertion polls until it passes or times out. */
public final class ClusterAssert extends AwaitingAssert<ClusterAssert> {
    private final Supplier<Map<String, Object>> clientConfig;

    ClusterAssert(Admin actual, Supplier<Map<String, Object>> clientConfig, Supplier<Set<Integer>> stoppedOrPaused) {
        super(actual, AssertionPoller.byDefault(), stoppedOrPaused, ClusterAssert.class);
        this.clientConfig = clientConfig;
    }

    /**
     * Verifies that exactly these brokers are registered and not fenced, and that none of them is stopped or paused.
     *
     * @param nodeIds the brokers
     * @return this
     */
    public ClusterAssert hasBrokersOnline(int... nodeIds) {
        NavigableSet<Integer> expected = Observations.sorted(nodeIds);
        return awaitWithDownNodes(
                "the online brokers to be " + expected,
                this::brokers,
                (online, down) -> expected.equals(online) && down.includeNoneOf(online),
                (online, down) -> "online brokers: " + online);
    }

    /**
     * Verifies that none of these brokers is online: they are fenced, or not registered.
     *
     * @param nodeIds the brokers
     * @return this
     */
    public ClusterAssert hasBrokersOffline(int... nodeIds) {
        NavigableSet<Integer> expected = Observations.sorted(nodeIds);
        return await(
                "brokers " + expected + " to be offline",
                this::brokers,
                online -> expected.stream().noneMatch(online::contains),
                online -> "online brokers: " + online);
    }

    /**
     * Verifies that every partition of every topic, internal ones included, has a leader and all of its replicas in sync.
     *
     * @return this
     */
    public ClusterAssert isFullyInSync() {
        return awaitEachPartition(
                "to have a leader and all of its replicas in sync",
                DownNodes::isFullyInSync,
                "offline or under-replicated partition");
    }

    /**
     * Verifies that every partition of every topic, internal ones included, has a leader.
     *
     * @return this
     */
    public ClusterAssert hasNoOfflinePartitions() {
        return awaitEachPartition("to have a leader", DownNodes::hasRunningLeader, "offline partition");
    }

    /**
     * Verifies that no partition reassignment is in progress.
     *
     * @return this
     */
    public ClusterAssert hasNoOngoingReassignments() {
        return await(
                "no ongoing reassignments",
                () -> AssertionPoller.get(actual.listPartitionReassignments().reassignments()),
                ongoing -> ongoing.isEmpty(),
                ongoing -> "ongoing reassignments: " + ongoing);
    }

    /**
     * Continues with assertions about a topic.
     *
     * @param name the topic
     * @return the topic's assertions, with the same timeout
     */
    public TopicAssert topic(String name) {
        return new TopicAssert(actual, poller(), stoppedOrPaused(), name, clientConfig);
    }

    /**
     * Continues with assertions about a partition.
     *
     * @param topic the topic
     * @param partition the partition number
     * @return the partition's assertions, with the same timeout
     */
    public PartitionAssert partition(String topic, int partition) {
        return new PartitionAssert(actual, poller(), stoppedOrPaused(), topic, partition);
    }

    /**
     * Continues with assertions about a consumer group.
     *
     * @param groupId the group id
     * @return the group's assertions, with the same timeout
     */
    public GroupAssert group(String groupId) {
        return new GroupAssert(actual, poller(), stoppedOrPaused(), groupId, clientConfig);
    }

    /**
     * Continues with assertions about the metadata quorum.
     *
     * @return the quorum's assertions, with the same timeout
     */
    public QuorumAssert quorum() {
        return new QuorumAssert(actual, poller(), stoppedOrPaused());
    }

    private NavigableSet<Integer> brokers() throws ExecutionException, InterruptedException, TimeoutException {
        return AssertionPoller.get(actual.describeCluster().nodes()).stream()
                .map(Node::id)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private ClusterAssert awaitEachPartition(
            String expected, BiPredicate<DownNodes, TopicPartitionInfo> fits, String kindOfMisfit) {
        return awaitWithDownNodes(
                "every partition " + expected,
                this::describeAllTopics,
                (topics, down) -> partitionsThatAreNot(one -> fits.test(down, one), topics)
                        .isEmpty(),
                (topics, down) -> {
                    List<String> misfits = partitionsThatAreNot(one -> fits.test(down, one), topics);
                    return Texts.count(misfits.size(), kindOfMisfit) + ":\n  "
                            + Observations.joinAbbreviated(misfits, "\n  ");
                });
    }

    private Collection<TopicDescription> describeAllTopics()
            throws ExecutionException, InterruptedException, TimeoutException {
        Collection<String> names = AssertionPoller.get(
                actual.listTopics(new ListTopicsOptions().listInternal(true)).names());
        return AssertionPoller.get(actual.describeTopics(names).allTopicNames()).values();
    }

    private static List<String> partitionsThatAreNot(
            Predicate<TopicPartitionInfo> good, Collection<TopicDescription> topics) {
        return topics.stream()
                .flatMap(topic -> topic.partitions().stream()
                        .filter(one -> !good.test(one))
                        .map(one -> Observations.partition(topic.name(), one)))
                .sorted()
                .toList();
    }
}
