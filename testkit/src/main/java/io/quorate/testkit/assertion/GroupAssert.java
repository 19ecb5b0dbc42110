// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.assertion;

import io.quorate.testkit.internal.ClientFeature;
import io.quorate.testkit.internal.Consumers;
import io.quorate.testkit.internal.Texts;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.jspecify.annotations.Nullable;

/** Assertions about a consumer group that uses the classic or consumer protocol. Each assertion polls until it passes or times out. */
public final class GroupAssert extends AwaitingAssert<GroupAssert> {
    private final String groupId;
    private final GroupLag lag;
    private final Supplier<Map<String, Object>> clientConfig;

    GroupAssert(
            Admin actual,
            AssertionPoller poller,
            Supplier<Set<Integer>> stoppedOrPaused,
            String groupId,
            Supplier<Map<String, Object>> clientConfig) {
        super(actual, poller, stoppedOrPaused, GroupAssert.class);
        this.groupId = groupId;
        this.lag = new GroupLag(actual, groupId);
        this.clientConfig = clientConfig;
    }

    /**
     * Verifies that the group has members and is not rebalancing.
     *
     * @return this
     */
    public GroupAssert isStable() {
        return awaitState("Stable");
    }

    /**
     * Verifies that the group exists but has no members.
     *
     * @return this
     */
    public GroupAssert isEmpty() {
        return awaitState("Empty");
    }

    /**
     * Verifies that the group exists and has this many members.
     *
     * @param count the expected number
     * @return this
     */
    public GroupAssert hasMembers(int count) {
        return awaitGroup(
                "to have " + Texts.count(count, "member"),
                group -> group.members().size() == count);
    }

    /**
     * Verifies that the group is stable, and that every partition of these topics is assigned to one of its members. A consumer gets its
     * assignment first, and then looks up its starting offset. If you send a record immediately after this assertion, a consumer with
     * {@code auto.offset.reset=latest} can therefore still miss the record.
     *
     * @param topics at least one topic; each must exist
     * @return this
     */
    public GroupAssert isAssigned(String... topics) {
        if (topics.length == 0) {
            throw new IllegalArgumentException("isAssigned needs at least one topic");
        }
        return await(
                "group %s to be stable and assigned all partitions of %s".formatted(groupId, String.join(", ", topics)),
                () -> assignmentProblem(topics),
                Optional::isEmpty,
                Optional::orElseThrow);
    }

    private Optional<String> assignmentProblem(String... topics)
            throws ExecutionException, InterruptedException, TimeoutException {
        Set<TopicPartition> unassigned = new TreeSet<>(GroupLag.ORDER);
        for (String name : topics) {
            TopicDescription topic = TopicAssert.describe(actual, name);
            if (topic == null) {
                return Optional.of(name + ": " + TopicAssert.describeMissingTopic(actual));
            }
            topic.partitions().forEach(one -> unassigned.add(new TopicPartition(name, one.partition())));
        }
        Observed seen = observe();
        ConsumerGroupDescription group = seen.group;
        if (group == null) {
            return Optional.of(seen.text);
        }
        group.members()
                .forEach(member -> unassigned.removeAll(member.assignment().topicPartitions()));
        return unassigned.isEmpty() && state(group).equals("Stable")
                ? Optional.empty()
                : Optional.of(seen.text + "\n  unassigned: " + unassigned);
    }

    /**
     * Verifies that the group has at least one committed offset, that no record follows any of them, and that no
     * assigned partition has records but no committed offset. See {@link #hasLagAtMost(long)}.
     *
     * @return this
     */
    public GroupAssert hasNoLag() {
        return hasLagAtMost(0);
    }

    /**
     * Verifies the total lag of the partitions that have a committed offset or are assigned to a member. At least one partition must have a
     * committed offset.
     *
     * <p>The lag of a partition without a committed offset is counted from its start offset, so it is 0 if the partition is empty. While the
     * group rebalances, its assignment is unknown, so all partitions of its topics count.
     *
     * <p>With {@code assertThat(TestCluster)}, which can read records, transaction markers and aborted records do not count, but an open
     * transaction does. With an {@code Admin}, or without {@code READ} on the topic, every offset counts.
     *
     * @param records the maximum number of records after the committed (or start) offsets
     * @return this
     */
    public GroupAssert hasLagAtMost(long records) {
        // Kept across polls, so that the assertion does not pass because a member that is stuck leaves the group.
        Set<TopicPartition> assigned = new HashSet<>();
        try (WaitingRecords waiting = new WaitingRecords(clientConfig, poller())) {
            return await(
                    "group %s to have a lag of at most %s".formatted(groupId, Texts.count(records, "record")),
                    () -> {
                        Map<TopicPartition, GroupLag.Lag> lags = lags(assigned);
                        lag.countRecords(lags, records, waiting);
                        return lags;
                    },
                    lags -> !lags.isEmpty() && GroupLag.sum(lags) <= records,
                    GroupLag::describeExcess);
        }
    }

    /** Adds the current assignment to {@code assigned}. Returns no lags if the group has no committed offset. */
    private Map<TopicPartition, GroupLag.Lag> lags(Set<TopicPartition> assigned)
            throws ExecutionException, InterruptedException, TimeoutException {
        Map<TopicPartition, GroupLag.Lag> lags = lag.ofCommitted();
        if (lags.isEmpty()) {
            return lags;
        }
        ConsumerGroupDescription group = observe().group;
        if (group != null) {
            group.members()
                    .forEach(member -> assigned.addAll(member.assignment().topicPartitions()));
        }
        Set<TopicPartition> uncommitted = new HashSet<>(assigned);
        if (group != null && !group.members().isEmpty() && !state(group).equals("Stable")) {
            uncommitted.addAll(lags.keySet());
            uncommitted.addAll(lag.allPartitionsOfTheTopics(uncommitted));
        }
        uncommitted.removeAll(lags.keySet());
        lags.putAll(lag.ofUncommitted(uncommitted));
        return lags;
    }

    /**
     * Verifies the group's committed offset for a partition.
     *
     * @param topic the topic
     * @param partition the partition number
     * @param offset the offset that the group reads next
     * @return this
     */
    public GroupAssert hasCommitted(String topic, int partition, long offset) {
        TopicPartition which = new TopicPartition(topic, partition);
        return await(
                "group %s to have committed offset %s for %s".formatted(groupId, offset, which),
                lag::ofCommitted,
                lags -> {
                    GroupLag.Lag found = lags.get(which);
                    return found != null && found.from() == offset;
                },
                GroupLag::text);
    }

    private GroupAssert awaitState(String state) {
        return awaitGroup("to be in state " + state, group -> state(group).equals(state));
    }

    private GroupAssert awaitGroup(String expected, Predicate<ConsumerGroupDescription> fits) {
        return await(
                "group " + groupId + " " + expected,
                this::observe,
                seen -> seen.group != null && fits.test(seen.group),
                Observed::text);
    }

    /** Depending on the release, a group that does not exist is reported as an error or as a dead group without members. */
    private Observed observe() throws ExecutionException, InterruptedException, TimeoutException {
        try {
            ConsumerGroupDescription group = describe();
            if (!state(group).equals("Dead")) {
                return new Observed(group, text(group));
            }
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof GroupIdNotFoundException)) {
                throw e;
            }
        }
        List<String> existing = AssertionPoller.get(Consumers.groupIds(actual));
        return new Observed(null, Observations.describeMissing("consumer group", existing));
    }

    /** Returns the name of the state, because its type differs between client releases. */
    @SuppressWarnings("removal")
    private static String state(ConsumerGroupDescription seen) {
        return ClientFeature.GROUP_STATES.isAvailable()
                ? seen.groupState().toString()
                : seen.state().toString();
    }

    private ConsumerGroupDescription describe() throws ExecutionException, InterruptedException, TimeoutException {
        return AssertionPoller.get(actual.describeConsumerGroups(List.of(groupId))
                .describedGroups()
                .values()
                .iterator()
                .next());
    }

    private static String text(ConsumerGroupDescription seen) {
        return "group %s: state %s, members %s, coordinator %s"
                .formatted(
                        seen.groupId(),
                        state(seen),
                        seen.members().stream()
                                .map(member -> member.clientId() + " with "
                                        + member.assignment().topicPartitions())
                                .toList(),
                        seen.coordinator());
    }

    private record Observed(@Nullable ConsumerGroupDescription group, String text) {}
}
