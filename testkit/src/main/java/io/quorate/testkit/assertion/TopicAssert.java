// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.assertion;

import io.quorate.testkit.internal.Texts;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.jspecify.annotations.Nullable;

/** Assertions about one topic. Each assertion polls until it passes or times out. */
public final class TopicAssert extends AwaitingAssert<TopicAssert> {
    private final String name;
    private final Supplier<Map<String, Object>> clientConfig;

    TopicAssert(
            Admin actual,
            AssertionPoller poller,
            Supplier<Set<Integer>> stoppedOrPaused,
            String name,
            Supplier<Map<String, Object>> clientConfig) {
        super(actual, poller, stoppedOrPaused, TopicAssert.class);
        this.name = name;
        this.clientConfig = clientConfig;
    }

    /**
     * Verifies that the topic exists.
     *
     * @return this
     */
    public TopicAssert exists() {
        return awaitTopic("to exist", topic -> true);
    }

    /**
     * Verifies that the topic does not exist.
     *
     * @return this
     */
    public TopicAssert doesNotExist() {
        return await("topic " + name + " not to exist", this::observe, seen -> seen.topic == null, Observed::text);
    }

    /**
     * Verifies the number of partitions.
     *
     * @param count the expected number
     * @return this
     */
    public TopicAssert hasPartitions(int count) {
        return awaitTopic(
                "to have " + Texts.count(count, "partition"),
                topic -> topic.partitions().size() == count);
    }

    /**
     * Verifies the replication factor of every partition.
     *
     * @param replicas the expected number of replicas
     * @return this
     */
    public TopicAssert hasReplicationFactor(int replicas) {
        return awaitEachPartition(
                "to have replication factor " + replicas,
                (down, one) -> one.replicas().size() == replicas);
    }

    /**
     * Verifies that every partition has a leader and that all of its replicas are in sync.
     *
     * @return this
     */
    public TopicAssert isFullyInSync() {
        return awaitEachPartition(
                "to have a leader and all replicas in sync for every partition", DownNodes::isFullyInSync);
    }

    /**
     * Verifies that every partition has a leader.
     *
     * @return this
     */
    public TopicAssert hasNoOfflinePartitions() {
        return awaitEachPartition("to have a leader for every partition", DownNodes::hasRunningLeader);
    }

    /**
     * Verifies that every partition is led by the first of its replicas.
     *
     * @return this
     */
    public TopicAssert isLedByPreferredLeaders() {
        return awaitEachPartition(
                "to have each partition led by its preferred leader",
                (down, one) -> down.hasRunningLeader(one)
                        && one.leader().id() == one.replicas().get(0).id());
    }

    /**
     * Verifies the effective value of a topic config, whether set explicitly or inherited.
     *
     * @param key the config name
     * @param value the expected value
     * @return this
     */
    public TopicAssert hasConfig(String key, String value) {
        return await(
                "topic %s to have %s=%s".formatted(name, key, value),
                () -> config(key),
                value::equals,
                seen -> key + "=" + seen);
    }

    /**
     * Verifies that the topic contains these values, in any order and possibly among others. Records are read as described in
     * {@link #awaitRecords(int)}.
     *
     * @param values at least one value; a value that is listed twice must occur twice
     * @return this
     */
    public TopicAssert containsValues(String... values) {
        if (values.length == 0) {
            throw new IllegalArgumentException(
                    "containsValues needs at least one value. For an empty topic, use hasRecordCount(0).");
        }
        awaitStrings("to contain the values " + Observations.content(values), records -> {
            List<String> missing = new ArrayList<>(Arrays.asList(values));
            records.forEach(record -> missing.remove(record.value()));
            return missing.isEmpty();
        });
        return this;
    }

    /**
     * Verifies that the topic contains a record with this key and value. Records are read as described in {@link #awaitRecords(int)}.
     *
     * @param key the key, or null for none
     * @param value the value, or null for a tombstone
     * @return this
     */
    public TopicAssert containsRecord(@Nullable String key, @Nullable String value) {
        awaitStrings(
                "to contain a record with key %s and value %s"
                        .formatted(Observations.content(key), Observations.content(value)),
                records -> records.stream()
                        .anyMatch(one -> Objects.equals(one.key(), key) && Objects.equals(one.value(), value)));
        return this;
    }

    /**
     * Verifies that the topic exists and has exactly this many records. It passes as soon as the count matches, so it does not detect
     * records that arrive later. Records are read as described in {@link #awaitRecords(int)}.
     *
     * @param count the expected number
     * @return this
     */
    public TopicAssert hasRecordCount(int count) {
        if (count < 0) {
            throw new IllegalArgumentException("The number of records must not be negative, found " + count);
        }
        awaitStrings("to have exactly " + Texts.count(count, "record"), records -> records.size() == count);
        return this;
    }

    /**
     * Waits until the topic has at least this many records, and returns all of them, with keys and values as UTF-8 strings. Each
     * call reads the topic from its beginning with {@code read_committed}, without joining a group. Like any such consumer, it does not
     * see the records of a partition that follow an open transaction.
     *
     * @param atLeast the minimum number, at least 1
     * @return all records of the topic, ordered by partition and offset
     * @throws IllegalStateException if the assertions were started from an {@code Admin} instead of a {@code TestCluster}
     */
    public List<ConsumerRecord<String, String>> awaitRecords(int atLeast) {
        return awaitRecords(atLeast, new StringDeserializer(), new StringDeserializer());
    }

    /**
     * Waits for records as {@link #awaitRecords(int)} does, but reads keys and values with the given deserializers.
     *
     * @param <K> the type of the keys
     * @param <V> the type of the values
     * @param atLeast the minimum number, at least 1
     * @param keys a configured deserializer, which is closed afterwards
     * @param values a configured deserializer, which is closed afterwards
     * @return all records of the topic, ordered by partition and offset
     * @throws org.apache.kafka.common.errors.SerializationException if a record cannot be deserialized
     */
    public <K, V> List<ConsumerRecord<K, V>> awaitRecords(int atLeast, Deserializer<K> keys, Deserializer<V> values) {
        if (atLeast < 1) {
            throw new IllegalArgumentException("The number of records to wait for must be at least 1, found " + atLeast
                    + ". For an empty topic, use hasRecordCount(0).");
        }
        return awaitMatchingRecords(
                "to have at least " + Texts.count(atLeast, "record"),
                keys,
                values,
                records -> records.size() >= atLeast);
    }

    private void awaitStrings(String expected, Predicate<List<ConsumerRecord<String, String>>> fits) {
        awaitMatchingRecords(expected, new StringDeserializer(), new StringDeserializer(), fits);
    }

    private <K, V> List<ConsumerRecord<K, V>> awaitMatchingRecords(
            String expected, Deserializer<K> keys, Deserializer<V> values, Predicate<List<ConsumerRecord<K, V>>> fits) {
        List<ConsumerRecord<K, V>> records = new ArrayList<>();
        try (TopicReader<K, V> reader = new TopicReader<>(clientConfig.get(), poller(), keys, values)) {
            await(
                    "topic " + name + " " + expected,
                    () -> {
                        Observed seen = observe();
                        records.clear();
                        if (seen.topic != null) {
                            records.addAll(reader.readToEnd(seen.topic));
                        }
                        return seen;
                    },
                    seen -> seen.topic != null && fits.test(records),
                    seen -> seen.topic == null ? seen.text : Observations.records(records));
        }
        return List.copyOf(records);
    }

    private String config(String key) throws ExecutionException, InterruptedException, TimeoutException {
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, name);
        Config config = AssertionPoller.get(actual.describeConfigs(List.of(topic))
                .values()
                .values()
                .iterator()
                .next());
        ConfigEntry entry = config.get(key);
        return entry == null ? "(no such config)" : String.valueOf(entry.value());
    }

    private TopicAssert awaitEachPartition(String expected, BiPredicate<DownNodes, TopicPartitionInfo> fits) {
        return awaitWithDownNodes(
                "topic " + name + " " + expected,
                this::observe,
                (seen, down) ->
                        seen.topic != null && seen.topic.partitions().stream().allMatch(one -> fits.test(down, one)),
                (seen, down) -> seen.text);
    }

    private TopicAssert awaitTopic(String expected, Predicate<TopicDescription> fits) {
        return await(
                "topic " + name + " " + expected,
                this::observe,
                seen -> seen.topic != null && fits.test(seen.topic),
                Observed::text);
    }

    private Observed observe() throws ExecutionException, InterruptedException, TimeoutException {
        TopicDescription topic = describe(actual, name);
        return new Observed(topic, topic == null ? describeMissingTopic(actual) : Observations.topic(topic));
    }

    static String describeMissingTopic(Admin admin) throws ExecutionException, InterruptedException, TimeoutException {
        return Observations.describeMissing(
                "topic", AssertionPoller.get(admin.listTopics().names()));
    }

    /** Returns the description of a topic, or null if it does not exist. */
    static @Nullable TopicDescription describe(Admin admin, String name)
            throws ExecutionException, InterruptedException, TimeoutException {
        try {
            return AssertionPoller.get(admin.describeTopics(List.of(name)).allTopicNames())
                    .get(name);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof UnknownTopicOrPartitionException) {
                return null;
            }
            throw e;
        }
    }

    private record Observed(@Nullable TopicDescription topic, String text) {}
}
