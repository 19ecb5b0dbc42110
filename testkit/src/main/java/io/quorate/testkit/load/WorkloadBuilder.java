// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load;

import io.quorate.testkit.load.WorkloadSpec.Group;
import io.quorate.testkit.load.WorkloadSpec.Volume;
import io.quorate.testkit.load.internal.history.RecordCodec;
import io.quorate.testkit.load.internal.judge.Judge;
import io.quorate.testkit.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.jspecify.annotations.Nullable;

/**
 * Describes a {@link Workload} and starts it. A workload sends and consumes test records, and reports any that were lost.
 *
 * <p>Not thread-safe.
 */
public final class WorkloadBuilder {
    /** The consumer configs that the caller cannot set, because the workload's verdict depends on them. */
    private static final Set<String> RESERVED_KEYS = Set.of(
            CommonClientConfigs.GROUP_ID_CONFIG,
            ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG,
            ConsumerConfig.AUTO_OFFSET_RESET_CONFIG,
            ConsumerConfig.KEY_DESERIALIZER_CLASS_CONFIG,
            ConsumerConfig.VALUE_DESERIALIZER_CLASS_CONFIG);

    private final Map<String, Object> clientConfig;
    private final Set<String> topics = new LinkedHashSet<>();
    private final List<ProducerSpec> producers = new ArrayList<>();
    private final Map<String, Object> groupSettings = new LinkedHashMap<>();
    private String groupId = "quorate-load";
    private int members = 1;
    private @Nullable Integer recordsPerSecond;
    private int recordBytes = 100;
    private long maxRecords = 4_000_000;
    private Duration startTimeout = Duration.ofSeconds(60);
    private Judge.@Nullable Isolation judgedAs;

    WorkloadBuilder(Map<String, ?> clientConfig) {
        this.clientConfig = Map.copyOf(clientConfig);
        if (!clientConfig.containsKey(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG)) {
            throw new IllegalArgumentException(
                    "A workload needs bootstrap.servers in its client configuration, which has only %s."
                            .formatted(clientConfig.keySet()));
        }
    }

    /**
     * Adds topics. They must exist; all of their partitions are written and read. {@link #start()} fails if no topic was added.
     *
     * @param names the topics' names
     * @return this builder
     */
    public WorkloadBuilder topics(String... names) {
        topics.addAll(List.of(names));
        return this;
    }

    /**
     * Adds a producer. {@link #start()} fails if no producer was added.
     *
     * @param producer the producer's name and settings
     * @return this builder
     * @throws IllegalArgumentException if a producer of that name already exists
     */
    public WorkloadBuilder producer(ProducerSpec producer) {
        if (producers.stream().anyMatch(one -> one.name().equals(producer.name()))) {
            throw new IllegalArgumentException(
                    "Did not add %s: a producer of that name already exists.".formatted(producer));
        }
        if (producers.size() == RecordCodec.MAX_PRODUCERS) {
            throw new IllegalArgumentException("Did not add %s: a workload has at most %s producers."
                    .formatted(producer, RecordCodec.MAX_PRODUCERS));
        }
        producers.add(producer);
        return this;
    }

    /**
     * Sets the consumer group. When the workload starts, it resets the group's offsets to the end of the topics. The group must therefore
     * have no other members. The default is the group {@code quorate-load} with one member.
     *
     * @param id the {@code group.id}
     * @param size the number of members; must be at least 1
     * @return this builder
     * @throws IllegalArgumentException if a value is out of range
     */
    public WorkloadBuilder group(String id, int size) {
        if (id.isBlank() || size < 1) {
            throw new IllegalArgumentException(
                    "A group needs an id and at least 1 member; found \"%s\" and %s.".formatted(id, size));
        }
        groupId = id;
        members = size;
        return this;
    }

    /**
     * Sets a consumer config for all members of the group, for example {@code group.protocol}. Configs that you do not set have Kafka's
     * defaults, except that {@code isolation.level} is {@code read_committed}. With {@code read_uncommitted}, records of aborted
     * transactions are expected and not reported as anomalies.
     *
     * @param key the consumer config key
     * @param value its value
     * @return this builder
     * @throws IllegalArgumentException if the workload must set this key itself
     */
    public WorkloadBuilder groupSetting(String key, Object value) {
        if (RESERVED_KEYS.contains(key)) {
            throw new IllegalArgumentException(
                    "Did not set %s=%s for the group: the workload's verdict depends on its own value. Leave it out."
                            .formatted(key, value));
        }
        groupSettings.put(key, value);
        return this;
    }

    /**
     * Sets the rate of each producer. The default is 200 records per second. A producer that falls behind this rate sends faster until it
     * has caught up. Latency is measured from the time at which a record was scheduled to be sent.
     *
     * @param records the number of records per second per producer, from 1 to 1,000,000
     * @return this builder
     * @throws IllegalArgumentException if the value is out of range
     * @throws IllegalStateException if a rate was set before
     */
    public WorkloadBuilder recordsPerSecond(int records) {
        if (records < 1 || records > 1_000_000) {
            throw new IllegalArgumentException(
                    "recordsPerSecond must be from 1 to 1,000,000, found %s.".formatted(records));
        }
        return rate(records);
    }

    /**
     * Lets each producer send as fast as it can. By default, each producer sends 200 records per second.
     *
     * @return this builder
     * @throws IllegalStateException if a rate was set before
     */
    public WorkloadBuilder flatOut() {
        return rate(0);
    }

    private WorkloadBuilder rate(int records) {
        if (recordsPerSecond != null) {
            throw new IllegalStateException("The rate was set to %s records per second (0: unlimited), and now to %s."
                    .formatted(recordsPerSecond, records));
        }
        recordsPerSecond = records;
        return this;
    }

    /**
     * Sets the size of each record's value. The default is 100 bytes.
     *
     * @param bytes the size, from 36 bytes to 16 MiB. Each value starts with a 36-byte header that the workload needs
     * @return this builder
     * @throws IllegalArgumentException if the value is out of range
     */
    public WorkloadBuilder recordBytes(int bytes) {
        if (bytes < RecordCodec.HEADER_BYTES || bytes > 16 << 20) {
            throw new IllegalArgumentException("recordBytes must be from %s to %s, found %s."
                    .formatted(RecordCodec.HEADER_BYTES, 16 << 20, bytes));
        }
        recordBytes = bytes;
        return this;
    }

    /**
     * Limits the total number of records, and thus memory use. The default is 4,000,000. The workload needs about 17 bytes per record, and
     * temporarily twice as much while it enlarges its buffers. A workload that reaches the limit stops sending, and its report is
     * incomplete.
     *
     * @param records the maximum number of records; must be at least 1
     * @return this builder
     * @throws IllegalArgumentException if the value is out of range
     */
    public WorkloadBuilder maxRecords(long records) {
        if (records < 1 || records > Integer.MAX_VALUE / 2) {
            throw new IllegalArgumentException(
                    "maxRecords must be from 1 to %s, found %s.".formatted(Integer.MAX_VALUE / 2, records));
        }
        maxRecords = records;
        return this;
    }

    /**
     * Sets how long {@link #start()} may take. The default is one minute.
     *
     * @param timeout the maximum time to wait
     * @return this builder
     * @throws IllegalArgumentException if the timeout is not positive
     */
    public WorkloadBuilder startTimeout(Duration timeout) {
        if (timeout.isZero() || timeout.isNegative()) {
            throw new IllegalArgumentException("startTimeout must be positive, found %s.".formatted(timeout));
        }
        startTimeout = timeout;
        return this;
    }

    /** Judges reads by this isolation level, whichever the consumers use. A test uses it to show that aborted reads are detected. */
    WorkloadBuilder judgedAs(Judge.Isolation isolation) {
        judgedAs = isolation;
        return this;
    }

    /**
     * Starts the workload. It commits the topics' end offsets for the group, starts the threads, and waits until every producer has had a
     * record acknowledged. It also waits until every partition has had a record acknowledged and consumed.
     *
     * @return the running workload
     * @throws IllegalStateException if there is no topic or no producer
     * @throws WorkloadException if those records are not acknowledged and consumed within the start timeout; the workload is then shut down
     * @throws org.apache.kafka.common.config.ConfigException if the Kafka clients reject a setting
     */
    public Workload start() {
        return Workload.start(spec());
    }

    private WorkloadSpec spec() {
        if (topics.isEmpty() || producers.isEmpty()) {
            throw new IllegalStateException(
                    "Did not start the workload: it needs at least one topic and one producer, and has topics %s and producers %s."
                            .formatted(topics, producers));
        }
        Object isolation = groupSettings.getOrDefault(
                ConsumerConfig.ISOLATION_LEVEL_CONFIG,
                clientConfig.getOrDefault(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed"));
        Judge.Isolation promised =
                "read_committed".equals(isolation) ? Judge.Isolation.READ_COMMITTED : Judge.Isolation.READ_UNCOMMITTED;
        return new WorkloadSpec(
                new ClientSettings(clientConfig),
                topics,
                producers,
                new Group(groupId, members, groupSettings),
                new Volume(recordsPerSecond == null ? 200 : recordsPerSecond, recordBytes, maxRecords),
                judgedAs == null ? promised : judgedAs,
                startTimeout,
                Time.system());
    }
}
