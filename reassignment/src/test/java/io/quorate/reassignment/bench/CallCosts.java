// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.group.ResetRequest;
import io.quorate.group.ResetTarget;
import io.quorate.internal.poll.Poller;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.execute.ReassignmentExecutor;
import io.quorate.reassignment.execute.ReassignmentResult;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.time.Time;
import io.quorate.time.internal.ManualTime;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import io.quorate.topic.TopicRules;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Counts the bytes of jobs about one name, by the metrics of their {@code Admin}, on a cluster of brokers 1 to 3. */
final class CallCosts implements AutoCloseable {
    private static final String TOPIC = "costs.orders";
    private static final String MOVED = "costs.moved";
    private static final String GROUP = "costs.billing";
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private final TestCluster cluster;
    private final Quorate quorate;
    private final Admin raw;
    private final List<String> topics = new ArrayList<>();
    private final List<String> groups = new ArrayList<>();

    /** The bytes sent and received for a job by Quorate, and by the fewest calls of {@code Admin}. */
    record Bytes(long ours, long raw) {}

    CallCosts(TestCluster cluster) throws Exception {
        this.cluster = cluster;
        this.quorate = Quorate.connector().callTimeout(Duration.ofMinutes(1)).connect(cluster.clientConfig());
        this.raw = quorate.admin();
        add(List.of(declared(), new NewTopic(MOVED, Map.of(0, List.of(1)))), Map.of(GROUP, TOPIC));
        try (var producer =
                new KafkaProducer<>(cluster.clientConfig(), new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < 30; i++) {
                producer.send(new ProducerRecord<>(MOVED, new byte[600_000])).get();
            }
        }
    }

    private static NewTopic declared() {
        return new NewTopic(TOPIC, 1, (short) 3).configs(Map.of("min.insync.replicas", "2"));
    }

    /** Adds the topics with these numbers, and three groups without members for every two. */
    void grow(int from, int to, IntFunction<NewTopic> topic) throws Exception {
        Map<String, String> readers = new HashMap<>();
        for (int group = from * 3 / 2; group < to * 3 / 2; group++) {
            readers.put(
                    "service-of-another-team-" + group,
                    topic.apply(group * 2 / 3).name());
        }
        add(IntStream.range(from, to).mapToObj(topic).toList(), readers);
    }

    private void add(List<NewTopic> added, Map<String, String> readers) throws Exception {
        raw.createTopics(added).all().get();
        added.forEach(topic -> topics.add(topic.name()));
        // Brokers apply metadata in order, so one that has this topic has the others.
        String marker = "costs.marker-" + topics.size();
        raw.createTopics(List.of(new NewTopic(marker, 1, (short) 3))).all().get();
        topics.add(marker);
        var replicas = Stream.of(1, 2, 3)
                .map(broker -> new TopicPartitionReplica(marker, 0, broker))
                .toList();
        assertThat(Poller.every(Duration.ofMillis(100), Time.system())
                        .timeout(LIMIT)
                        .until(
                                "the new topics",
                                () -> raw.describeReplicaLogDirs(replicas)
                                        .all()
                                        .toCompletionStage()
                                        .toCompletableFuture()
                                        .join(),
                                dirs -> dirs.values().stream().allMatch(dir -> dir.getCurrentReplicaLogDir() != null))
                        .isMet())
                .isTrue();
        for (var commit : readers.entrySet().stream()
                .map(one -> commit(one.getKey(), one.getValue()))
                .toList()) {
            commit.get();
        }
        groups.addAll(readers.keySet());
    }

    private KafkaFuture<Void> commit(String group, String topic) {
        return raw.alterConsumerGroupOffsets(group, Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(0)))
                .all();
    }

    /** Measures the jobs that must not grow with the cluster. */
    Map<String, Bytes> smallJobs() throws Exception {
        var operations = quorate.topicOperations();
        var changes = quorate.groupChanges();
        var reset = ResetRequest.builder(GROUP, new ResetTarget.Earliest()).build();
        var policies = TopicPolicies.builder()
                .topic(TopicPolicy.named(TOPIC).partitions(1).build())
                .rules(TopicRules.highlyAvailable())
                .build();
        long describe =
                count(() -> raw.describeTopics(List.of(TOPIC)).allTopicNames().get());
        long configs = count(() -> raw.describeConfigs(List.of(new ConfigResource(ConfigResource.Type.TOPIC, TOPIC)))
                .all()
                .get());
        long offsets = count(() -> raw.listOffsets(Map.of(new TopicPartition(TOPIC, 0), OffsetSpec.latest()))
                .all()
                .get());
        long lag = offsets
                + count(() -> raw.describeConsumerGroups(List.of(GROUP)).all().get())
                + count(() -> raw.listConsumerGroupOffsets(GROUP).all().get());
        Map<String, Bytes> rows = new LinkedHashMap<>();
        rows.put(
                "start-up check with rules",
                new Bytes(count(() -> quorate.topics().require(policies, LIMIT)), describe + configs));
        rows.put("topic exists", new Bytes(count(() -> operations.observe(TOPIC)), describe));
        rows.put("topic table", new Bytes(count(() -> operations.describeTable(TOPIC)), describe));
        rows.put("end offsets", new Bytes(count(() -> operations.latestOffsets(TOPIC)), offsets));
        rows.put(
                "`createIfMissing`, existing",
                new Bytes(count(() -> operations.createIfMissing(declared())), describe));
        rows.put(
                "group lag",
                new Bytes(count(() -> quorate.groups().observe(GROUP).value().orElseThrow()), lag));
        long resetting = count(() -> {
            var result = changes.apply(changes.restorePlan(changes.plan(reset).toJson()));
            result.requireSuccess();
            return result;
        });
        rows.put(
                "reset by ticket",
                new Bytes(resetting, lag + count(() -> commit(GROUP, TOPIC).get())));
        rows.put("20 s of a move", waitingMove());
        return rows;
    }

    /** Kafka has no index from a topic to its groups, so this job grows. */
    Bytes readers() throws Exception {
        var commits = groups.stream().collect(Collectors.toMap(id -> id, id -> new ListConsumerGroupOffsetsSpec()));
        return new Bytes(
                count(() -> quorate.topicOperations().readers(TOPIC)),
                count(() -> List.of(
                        raw.listGroups().all().get(),
                        raw.describeClassicGroups(groups).all().get(),
                        raw.listConsumerGroupOffsets(commits).all().get())));
    }

    private Bytes waitingMove() throws Exception {
        DataRate slow = DataRate.ofBytesPerSecond(1_000);
        RunClock clock = new RunClock();
        var executor = ReassignmentExecutor.builder(quorate)
                .time(clock)
                .lowestThrottle(slow)
                .throttle(slow)
                .build();
        try (var run = executor.start(Reassignments.of(quorate).plan(ReassignmentGoal.moveTopics(Set.of(MOVED), 2)))) {
            long ours = clock.counted.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            assertThat(isMoving()).as("the copy outlasts the measurement").isTrue();
            run.cancel();
            assertThat(run.await(LIMIT).outcome()).isEqualTo(ReassignmentResult.Outcome.CANCELLED);
            return new Bytes(
                    ours,
                    40
                            * count(() -> List.of(
                                    raw.listPartitionReassignments()
                                            .reassignments()
                                            .get(),
                                    raw.describeTopics(List.of(MOVED))
                                            .allTopicNames()
                                            .get())));
        }
    }

    private boolean isMoving() {
        return cluster.admin()
                .listPartitionReassignments()
                .reassignments()
                .toCompletionStage()
                .toCompletableFuture()
                .join()
                .containsKey(new TopicPartition(MOVED, 0));
    }

    /** Skips the pauses of a copy's first 25 s and counts the last 20, which therefore have 40 polls on any machine. */
    private final class RunClock implements Time {
        private final CompletableFuture<Long> counted = new CompletableFuture<>();
        private final Time time = ManualTime.startingAt(Instant.now());
        private Duration copying = Duration.ZERO;
        private long before;

        @Override
        public Instant now() {
            return time.now();
        }

        @Override
        public long nanos() {
            return time.nanos();
        }

        @Override
        public void sleep(Duration pause) throws InterruptedException {
            time.sleep(pause);
            if (counted.isDone() || (copying.isZero() && !isMoving())) {
                Time.system().sleep(pause);
                return;
            }
            copying = copying.plus(pause);
            if (copying.toSeconds() < 5) {
                // A broker that lags behind the controller gets its time.
                Time.system().sleep(pause.dividedBy(5));
                before = total();
            } else if (copying.toSeconds() >= 25) {
                counted.complete(total() - before);
            }
        }
    }

    /** The least of three calls, because one may open a connection or refresh the client's metadata. */
    private long count(Callable<?> call) throws Exception {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 3; i++) {
            long before = total();
            call.call();
            least = Math.min(least, total() - before);
        }
        return least;
    }

    private long total() {
        return raw.metrics().values().stream()
                .filter(metric -> metric.metricName().group().equals("admin-client-metrics"))
                .filter(metric -> metric.metricName().name().endsWith("-byte-total"))
                .mapToLong(metric -> ((Number) metric.metricValue()).longValue())
                .sum();
    }

    void deleteAll() throws Exception {
        raw.deleteConsumerGroups(groups).all().get();
        raw.deleteTopics(topics).all().get();
    }

    @Override
    public void close() {
        quorate.close();
    }
}
