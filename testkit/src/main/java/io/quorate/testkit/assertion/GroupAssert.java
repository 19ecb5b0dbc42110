// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.assertion;

import io.quorate.testkit.internal.ClientFeature;
import io.quorate.testkit.internal.Consumers;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.jspecify.annotations.Nullable;

/** Assertions about a consumer group that uses the classic or consumer protocol. Each assertion polls until it passes or times out. */
public final class GroupAssert extends AwaitingAssert<GroupAssert> {
    private static final Comparator<TopicPartition> ORDER =
            Comparator.comparing(TopicPartition::topic).thenComparing(TopicPartition::partition);

    private final String groupId;

    GroupAssert(Admin actual, AssertionPoller poller, String groupId) {
        super(actual, poller, GroupAssert.class);
        this.groupId = groupId;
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
                "to have " + Observations.count(count, "member"),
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
        Set<TopicPartition> unassigned = new TreeSet<>(ORDER);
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
     * Verifies that the group has at least one committed offset, and that each is at the end of its partition. Partitions
     * without a committed offset are ignored.
     *
     * @return this
     */
    public GroupAssert hasNoLag() {
        return hasLagAtMost(0);
    }

    /**
     * Verifies the total lag of the partitions that have a committed offset. At least one partition must have a committed offset.
     *
     * @param records the maximum sum of the differences between end offset and committed offset
     * @return this
     */
    public GroupAssert hasLagAtMost(long records) {
        return await(
                "group %s to have a lag of at most %s".formatted(groupId, Observations.count(records, "record")),
                this::lags,
                lags -> !lags.isEmpty()
                        && lags.values().stream().mapToLong(Lag::records).sum() <= records,
                GroupAssert::text);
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
                this::lags,
                lags -> {
                    Lag lag = lags.get(which);
                    return lag != null && lag.committed == offset;
                },
                GroupAssert::text);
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

    private Map<TopicPartition, Lag> lags() throws ExecutionException, InterruptedException, TimeoutException {
        Map<TopicPartition, OffsetAndMetadata> committed = new HashMap<>(
                AssertionPoller.get(actual.listConsumerGroupOffsets(groupId).partitionsToOffsetAndMetadata()));
        // A partition whose offset has expired is answered with null.
        committed.values().removeIf(Objects::isNull);
        Map<TopicPartition, ListOffsetsResultInfo> ends = AssertionPoller.get(actual.listOffsets(
                        committed.keySet().stream().collect(Collectors.toMap(one -> one, one -> OffsetSpec.latest())))
                .all());
        Map<TopicPartition, Lag> lags = new TreeMap<>(ORDER);
        ends.forEach((partition, end) -> {
            OffsetAndMetadata offset = committed.get(partition);
            lags.put(partition, new Lag(offset == null ? 0 : offset.offset(), end.offset()));
        });
        return lags;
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

    private static String text(Map<TopicPartition, Lag> lags) {
        return lags.isEmpty()
                ? "no committed offset"
                : lags.entrySet().stream()
                        .map(entry -> entry.getKey() + ": " + entry.getValue().text())
                        .collect(Collectors.joining("\n  "));
    }

    private record Observed(@Nullable ConsumerGroupDescription group, String text) {}

    private record Lag(long committed, long end) {
        long records() {
            return Math.max(0, end - committed);
        }

        String text() {
            return "committed %s, end %s, lag %s".formatted(committed, end, records());
        }
    }
}
