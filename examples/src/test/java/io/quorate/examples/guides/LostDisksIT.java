// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.guides;

import static io.quorate.testkit.assertion.KafkaAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.journal.FileJournal;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.load.ProducerSpec;
import io.quorate.testkit.load.Workload;
import io.quorate.topology.ClusterTopology;
import io.quorate.topology.ClusterTopologyBuilder;
import io.quorate.topology.QuorumKind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Founds three nodes and replaces their files as the topology guide prints it, and then takes their disks. Like a container, a host runs
 * its format command at each start. Kafka's own clients judge the result.
 */
@Isolated("reads what the guide prints")
@DisabledOnOs(OS.WINDOWS)
@Timeout(900)
@Tag("full")
class LostDisksIT {
    private static final Duration LONG = Duration.ofSeconds(90);
    private static final int RECORDS = 60;

    @TempDir
    Path directory;

    private Hosts hosts;
    private Admin admin;
    private Quorate quorate;

    @Test
    void everyRecordSurvivesTheLossOfEachDiskThenTwoDetachedDisksAndARetirement() throws Exception {
        try (Hosts started = new Hosts(
                directory, KafkaDistribution.CURRENT, Guide.of("one-to-three").block("sh", "format.sh"))) {
            hosts = started;
            try (Admin raw = Admin.create(Map.of(
                            "bootstrap.servers",
                            servers(),
                            "metadata.max.age.ms",
                            1000,
                            "request.timeout.ms",
                            5000,
                            "default.api.timeout.ms",
                            10_000));
                    Quorate connected = Quorate.connect(servers())) {
                admin = raw;
                quorate = connected;
                found();
                loseEachDiskUnderTraffic();
                detachTwoDisks();
                retireNodeOne();
            } catch (AssertionError | Exception e) {
                throw new AssertionError(hosts.logs(), e);
            }
        }
    }

    private void found() throws Exception {
        writeFiles("StorageFormat.of(secure", topology(1, 2, 3), 1, 2, 3);
        hosts.start(1, 2, 3);
        hosts.awaitBrokers(1, 2, 3);
        admin.createTopics(List.of(new NewTopic("orders", 3, (short) 3), new NewTopic("payments", 3, (short) 3)))
                .all()
                .get();
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", servers()),
                new StringSerializer(),
                new StringSerializer())) {
            for (int i = 0; i < RECORDS; i++) {
                producer.send(new ProducerRecord<>("payments", i % 3, "key", "payment " + i))
                        .get();
            }
        }
        assertThat(topology(1, 2, 3).changeFrom(quorate.topology()).steps()).isEmpty();
        writeFiles("running = ", topology(1, 2, 3), 1, 2, 3);
    }

    private void loseEachDiskUnderTraffic() throws Exception {
        try (Workload workload = Workload.builder(Map.of("bootstrap.servers", servers()))
                .topics("orders")
                .producer(ProducerSpec.idempotent("shop"))
                .group("shipping", 1)
                .recordsPerSecond(10)
                .start()) {
            workload.awaitTraffic(LONG);
            for (int id = 1; id <= 3; id++) {
                String lost = hosts.directoryId(id);
                hosts.loseDisks(id);
                hosts.awaitBrokers(id % 3 + 1, (id + 1) % 3 + 1);
                hosts.start(id);
                awaitWhole(1, 2, 3);
                assertThat(hosts.directoryId(id)).isNotEqualTo(lost);
                workload.awaitTraffic(LONG);
            }
            assertThat(workload.stop(LONG)).isClean().acknowledgedAtLeast(100);
        }
    }

    /** The quorum's leader is one of the two. {@link LostControllersIT} covers disks that never return. */
    private void detachTwoDisks() throws Exception {
        int leader = admin.describeMetadataQuorum().quorumInfo().get().leaderId();
        int follower = leader % 3 + 1;
        int survivor = follower % 3 + 1;
        hosts.kill(survivor);
        for (int id : List.of(follower, leader)) {
            hosts.kill(id);
            Files.move(hosts.data(id), hosts.home(id).resolve("detached"));
        }

        // Empty disks neither found the cluster again, nor elect a node that may be behind.
        assertNoQuorumOf(follower, leader);
        assertNoQuorumOf(follower, survivor);

        for (int id : List.of(follower, leader)) {
            hosts.loseDisks(id);
            Files.move(hosts.home(id).resolve("detached"), hosts.data(id));
        }
        hosts.start(1, 2, 3);
        awaitWhole(1, 2, 3);
    }

    private void retireNodeOne() throws Exception {
        Reassignments moves = Reassignments.of(quorate)
                .throttle(DataRate.ofMegabytesPerSecond(50))
                .journal(FileJournal.in(directory.resolve("journal")));
        writeFiles("running = ", topology(2, 3, 4), 4);
        hosts.start(4);
        hosts.awaitBrokers(1, 2, 3, 4);
        moves.start(moves.plan(ReassignmentGoal.decommission(1)))
                .await(LONG.multipliedBy(3))
                .requireSuccess();
        hosts.stop(1);
        hosts.awaitBrokers(2, 3, 4);
        // A plan retires no voter that has just fetched.
        Await.until(() -> assertThat(
                        admin.describeMetadataQuorum().quorumInfo().get().voters())
                .noneMatch(voter -> voter.replicaId() == 1
                        && voter.lastFetchTimestamp().orElse(0) > System.currentTimeMillis() - 6000));
        moves.start(moves.plan(DurabilityPolicy.builder().retire(Set.of(1)).build()))
                .await(LONG)
                .requireSuccess();
        awaitWhole(2, 3, 4);

        // As the guides warn.
        hosts.start(1);
        hosts.awaitVoters(admin, 1, 2, 3, 4);
    }

    /** Gives two nodes the time for several elections. */
    private void assertNoQuorumOf(int one, int other) throws Exception {
        hosts.start(one, other);
        hosts.awaitControllerPorts(one, other);
        try (Admin direct = Admin.create(Map.of(
                "bootstrap.controllers",
                controller(one) + "," + controller(other),
                "request.timeout.ms",
                10_000,
                "default.api.timeout.ms",
                10_000))) {
            assertThat(direct.describeMetadataQuorum().quorumInfo()).failsWithin(LONG);
        }
        assertThat(List.of(one, other)).allMatch(hosts::isRunning);
        hosts.kill(one);
        hosts.kill(other);
    }

    private void awaitWhole(Integer... nodes) throws Exception {
        hosts.awaitBrokers(nodes);
        hosts.awaitVoters(admin, nodes);
        Await.until(() -> assertThat(partitions(topics()))
                .allSatisfy(
                        partition -> assertThat(partition.isr()).map(Node::id).containsExactlyInAnyOrder(nodes)));
        try (var consumer = new KafkaConsumer<>(
                Map.<String, Object>of("bootstrap.servers", servers(), "auto.offset.reset", "earliest"),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(IntStream.range(0, 3)
                    .mapToObj(i -> new TopicPartition("payments", i))
                    .toList());
            Set<String> read = new HashSet<>();
            Await.until(() -> {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> read.add(record.value()));
                assertThat(read).hasSize(RECORDS);
            });
        }
    }

    private Set<String> topics() throws Exception {
        return admin.listTopics(new ListTopicsOptions().listInternal(true))
                .names()
                .get();
    }

    private List<TopicPartitionInfo> partitions(Set<String> topics) throws Exception {
        return admin.describeTopics(topics).allTopicNames().get().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList();
    }

    /** Runs a sample, which writes the properties of node 1 and prints its format command, for each of these nodes. */
    private void writeFiles(String words, ClusterTopology topology, int... nodes) throws Exception {
        Guide guide = Guide.of("topology");
        for (int id : nodes) {
            String command = guide.run(
                    guide.block("java", words).replace(", 1", ", " + id),
                    Map.of("ClusterTopology secure", topology, "io.quorate.Quorate quorate", quorate),
                    Files.createDirectories(hosts.home(id)));
            hosts.write(id, "format.sh", "\"$KAFKA_HOME\"/" + command);
        }
    }

    private ClusterTopology topology(int... nodes) {
        ClusterTopologyBuilder builder = ClusterTopology.builder(OwnFiles.CLUSTER_ID)
                .release(KafkaDistribution.CURRENT)
                .quorum(QuorumKind.DYNAMIC)
                .property("offsets.topic.num.partitions", "3");
        Arrays.stream(nodes).mapToObj(hosts::combined).forEach(builder::node);
        return builder.build();
    }

    private String controller(int id) {
        return "127.0.0.1:" + hosts.port(id, "CONTROLLER");
    }

    private String servers() {
        return hosts.address(1) + "," + hosts.address(2) + "," + hosts.address(3);
    }
}
