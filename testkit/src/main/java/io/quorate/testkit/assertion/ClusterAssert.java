// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.assertion;

import io.quorate.testkit.internal.Texts;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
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

    ClusterAssert(Admin actual, Supplier<Map<String, Object>> clientConfig) {
        super(actual, AssertionPoller.byDefault(), ClusterAssert.class);
        this.clientConfig = clientConfig;
    }

    /**
     * Verifies that exactly these brokers are registered and not fenced.
     *
     * @param nodeIds the brokers
     * @return this
     */
    public ClusterAssert hasBrokersOnline(int... nodeIds) {
        NavigableSet<Integer> expected = Observations.sorted(nodeIds);
        return await(
                "the online brokers to be " + expected,
                this::brokers,
                expected::equals,
                online -> "online brokers: " + online);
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
        return await(
                "every partition to have a leader and all of its replicas in sync",
                () -> partitionsThatAreNot(Observations::isFullyInSync),
                List::isEmpty,
                behind -> Texts.count(behind.size(), "offline or under-replicated partition") + ":\n  "
                        + Observations.joinAbbreviated(behind, "\n  "));
    }

    /**
     * Verifies that every partition of every topic, internal ones included, has a leader.
     *
     * @return this
     */
    public ClusterAssert hasNoOfflinePartitions() {
        return await(
                "every partition to have a leader",
                () -> partitionsThatAreNot(Observations::isLed),
                List::isEmpty,
                offline -> Texts.count(offline.size(), "offline partition") + ":\n  "
                        + Observations.joinAbbreviated(offline, "\n  "));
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
        return new TopicAssert(actual, poller(), name, clientConfig);
    }

    /**
     * Continues with assertions about a partition.
     *
     * @param topic the topic
     * @param partition the partition number
     * @return the partition's assertions, with the same timeout
     */
    public PartitionAssert partition(String topic, int partition) {
        return new PartitionAssert(actual, poller(), topic, partition);
    }

    /**
     * Continues with assertions about a consumer group.
     *
     * @param groupId the group id
     * @return the group's assertions, with the same timeout
     */
    public GroupAssert group(String groupId) {
        return new GroupAssert(actual, poller(), groupId, clientConfig);
    }

    /**
     * Continues with assertions about the metadata quorum.
     *
     * @return the quorum's assertions, with the same timeout
     */
    public QuorumAssert quorum() {
        return new QuorumAssert(actual, poller());
    }

    private NavigableSet<Integer> brokers() throws ExecutionException, InterruptedException, TimeoutException {
        return AssertionPoller.get(actual.describeCluster().nodes()).stream()
                .map(Node::id)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private List<String> partitionsThatAreNot(Predicate<TopicPartitionInfo> good)
            throws ExecutionException, InterruptedException, TimeoutException {
        Collection<String> names = AssertionPoller.get(
                actual.listTopics(new ListTopicsOptions().listInternal(true)).names());
        Collection<TopicDescription> topics = AssertionPoller.get(
                        actual.describeTopics(names).allTopicNames())
                .values();
        return topics.stream()
                .flatMap(topic -> topic.partitions().stream()
                        .filter(one -> !good.test(one))
                        .map(one -> Observations.partition(topic.name(), one)))
                .sorted()
                .toList();
    }
}
