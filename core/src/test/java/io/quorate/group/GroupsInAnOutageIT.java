// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.Quorate;
import io.quorate.cluster.Gap;
import io.quorate.group.transaction.OpenTransaction;
import io.quorate.group.transaction.OpenTransactions;
import io.quorate.health.group.GroupHealth;
import io.quorate.health.group.GroupStatus;
import io.quorate.health.metrics.ClusterMetrics;
import io.quorate.health.monitor.HealthMonitor;
import io.quorate.internal.poll.Poller;
import io.quorate.observe.Live;
import io.quorate.records.RecordQuery;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.time.Time;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicConsent;
import io.quorate.topic.apply.TopicUsage;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.JoinGroupResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.SyncGroupRequest;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Broker 2 is lost for good, and broker 1 has restarted. */
@Tag("full")
@CanIgnoreReturnValue
class GroupsInAnOutageIT {
    private static final long NONE = -1;
    private static final long NOW = System.currentTimeMillis();
    private static final long OLD = NOW - Duration.ofDays(60).toMillis();
    private static final Instant MONTH_AGO = Instant.ofEpochMilli(NOW).minus(Duration.ofDays(30));

    private static final Map<String, String> PLAIN = Map.of("enable.idempotence", "false");

    private static TestCluster cluster;
    private static Quorate quorate;

    @BeforeAll
    static void loseABroker() throws Exception {
        cluster = TestCluster.builder()
                .node(NodeSpec.combined(1))
                .node(NodeSpec.broker(2))
                .property("offsets.topic.num.partitions", "1")
                .property("log.cleaner.backoff.ms", "200")
                .property("transaction.state.log.num.partitions", "1")
                .start();
        create("__consumer_offsets", 1);
        create("__transaction_state", 2);
        create("orders", 1);
        create("payments", 1);
        create("offline", 2);
        create("endless", 1, 2);
        write("orders", Map.of(), NOW, NOW, NOW);
        write("offline", Map.of(), NOW, NOW, NOW);
        write("endless", Map.of(), NOW, NOW, NOW);
        commit("billing", "orders", 1);
        commit("odd", "orders", 1);
        commit("indexer", "offline", 1);
        commit("mover", "offline", 1);
        commit("audit", "endless", 1);
        commit("audit", "orders", 2);
        commit("idle", "endless", 1);
        commit("idle", "orders", 3);
        create("undated", 1);
        write("undated", Map.of(), NONE, NONE, NONE);
        commit("legacy", "undated", 1);
        var producer = producer(Map.of("transactional.id", "payer"));
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("payments", "open")).get();
        producer.close(Duration.ZERO);
        cluster.stop(2);
        // A new leader whose log reaches beyond its high watermark.
        write("endless", Map.of("acks", "1", "enable.idempotence", "false"), NOW);
        cluster.stop(1);
        cluster.start(1);
        await(() -> committed("billing", "orders") == 1);
        joinWithTruncatedAssignment("odd");
        quorate = Quorate.connect(cluster.clientConfig());
    }

    @AfterAll
    static void stop() {
        try {
            if (quorate != null) {
                quorate.close();
            }
        } finally {
            cluster.close();
        }
    }

    @Test
    void eachBadItemHasItsOwnGap() {
        var observed = quorate.groups().observe();
        Map<String, ConsumerGroup> groups = observed.orElse(Map.of());

        assertThat(requireNonNull(groups.get("billing")).members()).hasValue(0);
        assertThat(observed.gaps())
                .filteredOn(gap -> gap.category() == Gap.Category.FAILED)
                .singleElement()
                .satisfies(gap -> assertThat(gap.describe()).contains("group odd", "assignment cannot be parsed"));
        assertThat(lag(groups, "audit", "orders")).isEqualTo(new PartitionLag.Lag(1));
        assertThat(lag(groups, "audit", "endless").toString()).contains("OffsetNotAvailable", "min.insync.replicas");
        assertThat(lag(groups, "indexer", "offline").toString()).contains("has no leader");
    }

    @Test
    void allCommitsAreExported() {
        assertThat(OffsetsCsv.of(quorate.groupChanges().planAll(new ResetTarget.Current()))
                        .lines())
                .contains("billing,orders,0,1", "odd,orders,0,1", "indexer,offline,0,1", "audit,endless,0,1");
    }

    @Test
    void anOffsetInAnOfflinePartitionIsMovedWithConsent() throws Exception {
        var request = ResetRequest.builder("mover", new ResetTarget.Shift(1));
        GroupChanges changes = quorate.groupChanges();

        assertThat(changes.apply(changes.plan(request.build())).describe()).contains("allowUncheckedOffsets()");
        assertThat(committed("mover", "offline")).isEqualTo(1);
        changes.apply(changes.plan(request.allowUncheckedOffsets().build())).requireSuccess();
        assertThat(committed("mover", "offline")).isEqualTo(2);
    }

    @Test
    void aTransactionOfALostCoordinatorIsAbortedWithConsent() throws Exception {
        List<OpenTransaction> open = OpenTransactions.builder(cluster.admin())
                .openFor(Duration.ofMillis(1))
                .topics("payments"::equals)
                .build()
                .observe()
                .orElse(List.of());
        var changes = quorate.transactionChanges();

        assertThat(open).extracting(OpenTransaction::standing).containsExactly(OpenTransaction.Standing.UNKNOWN);
        assertThat(changes.plan(open).describe()).contains("refused", "planDespiteUnknown");
        changes.apply(changes.planDespiteUnknown(open)).requireSuccess();
        assertThat(offset("payments", OffsetSpec.latest())).isEqualTo(2);
    }

    @Test
    void deletionByAgeKeepsRecordsOfUnknownAge() throws Exception {
        assertThat(startAfterDeletion("none", NONE, NONE)).isZero();
        assertThat(startAfterDeletion("head", NONE, NONE, NOW)).isZero();
        assertThat(startAfterDeletion("tail", OLD, OLD + 5, NONE, NONE)).isEqualTo(2);
        assertThat(startAfterDeletion("middle", OLD, OLD + 5, NONE, NOW, NONE)).isEqualTo(2);
        assertThat(startAfterDeletion("followed", NONE, OLD, NOW)).isEqualTo(2);
        assertThat(startAfterDeletion("stamped", OLD, OLD, OLD)).isEqualTo(3);
        assertThat(quorate.recordDeletion().plan("none", MONTH_AGO).describe()).contains("unknown age are kept");
    }

    @Test
    void theRecordBeforeTheCutRevealsAProducerThatIsNotIdempotent() throws Exception {
        create("plain", 1);
        write("plain", PLAIN, OLD, OLD + 5, NONE, NONE);
        create("resumed", 1);
        write("resumed", PLAIN, OLD, NONE, NONE, NOW);
        create("unordered", 1);
        write("unordered", PLAIN, OLD + 5, NONE, OLD, NOW);
        create("ordered", 1);
        write("ordered", PLAIN, OLD, OLD + 5, NOW);
        create("expired", 1);
        write("expired", PLAIN, OLD, OLD + 5);
        commit("timer", "plain", 0);
        Quorate blind = Quorate.using(cluster.admin());

        Map.of("plain", 2L, "resumed", 1L, "unordered", 3L, "ordered", 2L, "expired", 2L)
                .forEach((topic, cut) -> {
                    var request = ResetRequest.builder("timer", new ResetTarget.Timestamp(MONTH_AGO))
                            .topics(Set.of(topic))
                            .outOfRange(ResetRequest.OutOfRange.CLAMP)
                            .build();
                    var reset = quorate.groupChanges().plan(request);
                    var deletion = quorate.recordDeletion().plan(topic, MONTH_AGO);
                    assertThat(reset.changes())
                            .as(topic)
                            .extracting(OffsetChange::to)
                            .containsExactly(cut);
                    assertThat(deletion.cuts())
                            .as(topic)
                            .extracting(one -> one.before())
                            .containsExactly(cut);
                    assertThat(reset.describe() + deletion.describe()).doesNotContain("could not check");

                    boolean inDoubt = !Set.of("ordered", "expired").contains(topic);
                    assertThat(List.of(
                                    blind.groupChanges().plan(request).describe(),
                                    blind.recordDeletion()
                                            .plan(topic, MONTH_AGO)
                                            .describe()))
                            .allMatch(text -> text.contains("could not check") == inDoubt, "in doubt: " + inDoubt);
                });
    }

    @Test
    void theRecordBeforeTheCutIsFoundBehindCompactedOffsets() throws Exception {
        var configs = Map.of("cleanup.policy", "compact", "segment.ms", "100", "min.cleanable.dirty.ratio", "0");
        cluster.admin()
                .createTopics(List.of(new NewTopic("table", Map.of(0, List.of(1))).configs(configs)))
                .all()
                .get();
        try (var producer = producer(PLAIN)) {
            for (String key : List.of("a", "b", "c", "c")) {
                producer.send(new ProducerRecord<>("table", 0, OLD, key, "")).get();
            }
            producer.send(new ProducerRecord<>("table", 0, NOW, "c", "")).get();
            producer.send(new ProducerRecord<>("table", 0, NOW + 1000, "d", "")).get();
        }
        await(() -> quorate.records().first(RecordQuery.text("table"), 9).count() == 4);
        commit("loader", "table", 0);
        var plan = quorate.groupChanges()
                .plan(ResetRequest.builder("loader", new ResetTarget.Timestamp(MONTH_AGO))
                        .build());

        assertThat(plan.changes()).extracting(OffsetChange::to).containsExactly(4L);
        assertThat(plan.notes()).singleElement().asString().contains("never had members");
    }

    @Test
    void theMonitorAndItsMetricsJudgeEachGroupAlone() throws Exception {
        commit("retired", "orders", 1);
        var registry = new SimpleMeterRegistry();
        try (var monitor = HealthMonitor.builder(cluster.clientConfig())
                        .pollInterval(Duration.ofMillis(300))
                        .start();
                var metrics = ClusterMetrics.builder(monitor).build()) {
            metrics.bindTo(registry);
            await(() -> monitor.latest().isPresent());
            assertThat(monitor.latest().orElseThrow().groups().orElse(Map.of())).containsKey("retired");
            cluster.admin().deleteConsumerGroups(List.of("retired")).all().get();
            Live.awaitGroupReads(monitor, 4);
            var groups = monitor.latest().orElseThrow().groups().orElse(Map.of());

            assertThat(groups).doesNotContainKey("retired");
            for (String id : List.of("billing", "legacy", "audit")) {
                GroupHealth group = requireNonNull(groups.get(id));
                assertThat(group.status()).as(id).isEqualTo(GroupStatus.STOPPED);
                assertThat(group.behind().orElseThrow().atLeast()).isPositive().isLessThan(Duration.ofDays(1));
                assertThat(gauge(registry, "lag.seconds", id)).isPositive();
            }
            Map.of("odd", "lag 2", "indexer", "has no leader", "idle", "OffsetNotAvailable")
                    .forEach((id, cause) -> assertThat(
                                    requireNonNull(groups.get(id)).describe())
                            .contains("UNKNOWN", cause));
            assertThat(gauge(registry, "lag", "billing")).isEqualTo(2);
            assertThat(gauge(registry, "lag", "odd")).isEqualTo(2);
            assertThat(gauge(registry, "members", "odd")).isNaN();
            for (String name : List.of("lag", "lag.max", "lag.seconds")) {
                assertThat(gauge(registry, name, "indexer")).as(name).isNaN();
                assertThat(gauge(registry, name, "idle")).as(name).isNaN();
            }
        }
    }

    @Test
    void aBackupHasEveryCommitAndTheTimesThatAreKnown() {
        var backup = Quorate.using(cluster.admin()).backup();
        Map<String, Optional<Instant>> times = new HashMap<>();
        backup.groups()
                .orElse(Map.of())
                .forEach((id, group) -> group.offsets()
                        .orElse(Map.of())
                        .forEach((partition, offset) -> times.put(id + " " + partition.topic(), offset.recordTime())));

        assertThat(backup.topics().orElse(Map.of())).containsKeys("orders", "offline", "endless");
        assertThat(List.of("billing orders", "odd orders", "audit orders"))
                .allSatisfy(key -> assertThat(times).containsEntry(key, Optional.of(Instant.ofEpochMilli(NOW))));
        assertThat(List.of("indexer offline", "audit endless", "legacy undated"))
                .allSatisfy(key -> assertThat(times).containsEntry(key, Optional.empty()));
        assertThat(requireNonNull(backup.groups().orElse(Map.of()).get("billing"))
                        .offsets()
                        .gaps())
                .isEmpty();
        assertThat(backup.gaps().toString()).contains("offline-0", "endless-0");
    }

    @Test
    void topicUsageIsInspectedForEveryTopic() {
        var usage = TopicUsage.builder().consumes("offline").consumes("absent").retries("endless", "orders");

        assertThat(quorate.topics()
                        .inspect(usage.build(), Duration.ofSeconds(30))
                        .warnings())
                .satisfiesExactly(
                        warning -> assertThat(warning).contains("absent is consumed, but does not exist"),
                        warning -> assertThat(warning).contains("orders is less durable"));
    }

    private static double gauge(SimpleMeterRegistry registry, String name, String group) {
        var gauge = registry.find("kafka.group." + name).tag("group", group).gauge();
        return gauge == null ? Double.NaN : gauge.value();
    }

    @Test
    void aRewindNeverSkipsRecordsWithoutTimestamps() throws Exception {
        create("flows", 1);
        write("flows", Map.of(), NONE, NONE, NONE);
        commit("rewinder", "flows", 1);
        var request = ResetRequest.builder("rewinder", new ResetTarget.Timestamp(MONTH_AGO))
                .topics(Set.of("flows", "orders"));
        GroupChanges changes = quorate.groupChanges();

        assertThat(changes.plan(request.build()).describe()).contains("refused", "age of its records is unknown");
        assertThat(quorate.topicOperations().offsetsAt("flows", MONTH_AGO)).containsEntry(0, 0L);
        changes.apply(changes.plan(
                        request.outOfRange(ResetRequest.OutOfRange.CLAMP).build()))
                .requireSuccess();
        assertThat(committed("rewinder", "flows")).isZero();
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        ExecutionException last = null;
        for (int polls = 0; polls < 600; polls++) {
            try {
                if (condition.call()) {
                    return;
                }
            } catch (ExecutionException notYet) {
                last = notYet;
            }
            Poller.pause(Time.system(), Duration.ofMillis(100), "the cluster");
        }
        throw new AssertionError("The cluster did not get ready", last);
    }

    private static PartitionLag lag(Map<String, ConsumerGroup> groups, String group, String topic) {
        var partitions = requireNonNull(groups.get(group)).partitions().orElse(Map.of());
        return requireNonNull(partitions.get(new TopicPartition(topic, 0))).lag();
    }

    private static long startAfterDeletion(String topic, long... timestamps) throws Exception {
        create(topic, 1);
        write(topic, Map.of(), timestamps);
        var deletion = quorate.recordDeletion();
        deletion.apply(deletion.plan(topic, MONTH_AGO), new TopicConsent(topic, Risk.DATA_LOSS))
                .requireSuccess();
        return offset(topic, OffsetSpec.earliest());
    }

    private static void create(String topic, Integer... replicas) throws Exception {
        var configs = Map.of("min.insync.replicas", String.valueOf(replicas.length), "retention.ms", "-1");
        cluster.admin()
                .createTopics(List.of(new NewTopic(topic, Map.of(0, List.of(replicas))).configs(configs)))
                .all()
                .get();
        await(() -> offset(topic, OffsetSpec.latest()) == 0);
    }

    private static long offset(String topic, OffsetSpec spec) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        return cluster.admin()
                .listOffsets(Map.of(partition, spec), new ListOffsetsOptions(IsolationLevel.READ_COMMITTED))
                .partitionResult(partition)
                .get()
                .offset();
    }

    private static KafkaProducer<String, String> producer(Map<String, String> settings) {
        Map<String, Object> all = new HashMap<>(cluster.clientConfig());
        all.putAll(settings);
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    private static void write(String topic, Map<String, String> settings, long... timestamps) throws Exception {
        try (var producer = producer(settings)) {
            for (long timestamp : timestamps) {
                // The constructor refuses -1, which brokers accept.
                producer.send(new ProducerRecord<String, String>(topic, "value") {
                            @Override
                            public Long timestamp() {
                                return timestamp;
                            }
                        })
                        .get();
            }
        }
    }

    private static void commit(String group, String topic, long offset) throws Exception {
        cluster.admin()
                .alterConsumerGroupOffsets(group, Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset)))
                .all()
                .get();
    }

    private static long committed(String group, String topic) throws Exception {
        var commits = cluster.admin().listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata();
        return requireNonNull(commits.get().get(new TopicPartition(topic, 0))).offset();
    }

    private static void joinWithTruncatedAssignment(String group) throws Exception {
        var protocols = new JoinGroupRequestData.JoinGroupRequestProtocolCollection();
        protocols.add(new JoinGroupRequestData.JoinGroupRequestProtocol()
                .setName("range")
                .setMetadata(new byte[10]));
        var join = new JoinGroupRequestData()
                .setGroupId(group)
                .setProtocolType("consumer")
                .setProtocols(protocols)
                .setSessionTimeoutMs(600_000)
                .setRebalanceTimeoutMs(60_000);
        var member = ((JoinGroupResponse) exchange(new JoinGroupRequest(join, (short) 3))).data();
        // A version and no topics; the user data is missing.
        var assignment = new SyncGroupRequestData.SyncGroupRequestAssignment()
                .setMemberId(member.memberId())
                .setAssignment(new byte[6]);
        var sync = new SyncGroupRequestData()
                .setGroupId(group)
                .setMemberId(member.memberId())
                .setGenerationId(member.generationId())
                .setAssignments(List.of(assignment));
        exchange(new SyncGroupRequest(sync, (short) 2));
    }

    private static AbstractResponse exchange(AbstractRequest request) throws Exception {
        var broker = cluster.admin().describeCluster().nodes().get().iterator().next();
        try (Socket socket = new Socket(broker.host(), broker.port())) {
            socket.setSoTimeout(60_000);
            RequestHeader header = new RequestHeader(request.apiKey(), request.version(), "foreign", 1);
            ByteBuffer body = request.serializeWithHeader(header);
            var out = new DataOutputStream(socket.getOutputStream());
            out.writeInt(body.remaining());
            out.write(body.array(), body.arrayOffset() + body.position(), body.remaining());
            var in = new DataInputStream(socket.getInputStream());
            return AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
        }
    }
}
