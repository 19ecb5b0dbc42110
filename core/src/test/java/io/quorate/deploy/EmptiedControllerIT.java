// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.quorate.testkit.cluster.internal.Await;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.time.Time;
import io.quorate.topology.ClusterTopology;
import io.quorate.topology.ClusterTopologyBuilder;
import io.quorate.topology.QuorumKind;
import io.quorate.topology.TopologyNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * One voter lags, the leader is down, and the third node gets an empty volume. If that node is formatted at once, it votes for the lagging
 * one, and the cluster loses all metadata that the lagging voter has missed. The nodes run from the files that founded the cluster.
 */
@Tag("full")
class EmptiedControllerIT {
    private static final List<Integer> NODES = List.of(1, 2, 3);
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final List<String> RECORDS =
            IntStream.range(0, 10).mapToObj(i -> "order-" + i).toList();
    private static final Duration LIMIT = Duration.ofMinutes(4);

    private enum Platform {
        KUBERNETES,
        COMPOSE
    }

    private final Map<Integer, RenderedContainer> pods = new HashMap<>();
    private final Map<Integer, TopologyNode> nodes = new HashMap<>();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @AfterEach
    void killPods() {
        pods.values().forEach(RenderedContainer::close);
    }

    @Test
    void staticQuorumKeepsItsRecordsBecauseTheEmptiedNodeWaitsForTheLeader() throws Exception {
        theEmptiedNodeWaitsForTheLeader(Platform.KUBERNETES, QuorumKind.STATIC);
    }

    @Test
    void dynamicQuorumKeepsItsRecordsBecauseTheEmptiedNodeWaitsForTheLeader() throws Exception {
        theEmptiedNodeWaitsForTheLeader(Platform.KUBERNETES, QuorumKind.DYNAMIC);
    }

    @Test
    void composeKeepsItsRecordsBecauseTheEmptiedNodeWaitsForTheLeader() throws Exception {
        theEmptiedNodeWaitsForTheLeader(Platform.COMPOSE, QuorumKind.DYNAMIC);
    }

    @Test
    void anEmptiedLastLeaderWaitsUntilTheReplicaWithRecordsLeads() throws Exception {
        found(Platform.COMPOSE, QuorumKind.STATIC);
        writeRecords(
                new NewTopic(ORDERS.topic(), Map.of(0, List.of(1, 2))).configs(Map.of("min.insync.replicas", "1")));
        pod(2).stop();
        await("only the leader is in sync", () -> inSyncReplicas() == 1);
        pod(1).loseDisks();
        pod(2).start();
        pod(1).start();

        await(
                "the emptied node has seen that the partition has no leader",
                () -> pod(1).isInitialized() || pod(1).log().contains("Leader: none"));
        assertThat(pod(1).isInitialized()).as(pod(1).log()).isFalse();

        await("the other replica is elected", () -> {
            try (Admin admin = Admin.create(clientOf("CLIENT"))) {
                admin.electLeaders(ElectionType.UNCLEAN, Set.of(ORDERS)).all().get();
                return true;
            }
        });
        await("both replicas are in sync", () -> inSyncReplicas() == 2);
        assertThat(readRecords()).isEqualTo(RECORDS);
    }

    private void theEmptiedNodeWaitsForTheLeader(Platform platform, QuorumKind kind) throws Exception {
        found(platform, kind);
        int lagging = anyNodeExcept(quorum().leaderId());
        pod(lagging).stop();
        writeRecords(new NewTopic(ORDERS.topic(), Map.of(0, NODES)));
        int leader = quorum().leaderId();
        RenderedContainer emptied = pod(anyNodeExcept(leader, lagging));
        pod(leader).stop();
        emptied.loseDisks();

        pod(lagging).start();
        await("the lagging controller listens", () -> controllerListens(lagging));
        emptied.start();
        // The start of a third probe shows that the node has judged two answers, and still waits.
        await(
                "the emptied node waits, or has elected a leader",
                () -> emptied.isInitialized() ? quorum().leaderId() > 0 : emptied.probes() >= 3);
        if (emptied.isInitialized()) {
            fail("The emptied node did not wait. Node %s leads, and the topics are %s.", quorum().leaderId(), topics());
        }
        assertThat(emptied.log()).contains("Controller disks are lost");

        pod(leader).start();
        awaitAllBrokers();
        assertThat(topics()).contains(ORDERS.topic());
        await("all replicas are in sync", () -> inSyncReplicas() == NODES.size());
        assertThat(readRecords()).isEqualTo(RECORDS);

        // Only the vote of the emptied node can give the lagging one a majority now.
        long committed = quorum().highWatermark();
        await("all voters have caught up", () -> allVotersHaveReached(committed));
        pod(leader).close();
        await("another node leads the quorum", () -> quorum().leaderId() != leader);
    }

    private void found(Platform platform, QuorumKind kind) throws IOException {
        ClusterTopologyBuilder topology = ClusterTopology.builder(ClusterTopology.randomClusterId())
                .release(KafkaDistribution.CURRENT)
                .quorum(kind)
                // Without a quorum, a starting broker exits after a minute. Both platforms restart it, but these
                // containers do not.
                .property("initial.broker.registration.timeout.ms", String.valueOf(Integer.MAX_VALUE));
        for (int nodeId : NODES) {
            TopologyNode node = TopologyNode.combined(nodeId)
                    // The pods share an address, so their ports differ, which needs a StatefulSet for each.
                    .rack("rack-" + nodeId)
                    .bindAddress("127.0.0.1")
                    .port("CLIENT", RenderedCluster.freePort())
                    .port("CONTROLLER", RenderedCluster.freePort())
                    .build();
            nodes.put(nodeId, node);
            topology.node(node);
        }
        KubernetesManifests manifests =
                KubernetesManifests.builder(topology.build()).build();
        for (int nodeId : NODES) {
            pods.put(
                    nodeId,
                    platform == Platform.COMPOSE
                            ? RenderedContainer.ofService(topology.build(), nodeId, directory)
                            : RenderedContainer.ofPod(manifests, nodeId, directory));
        }
        for (RenderedContainer pod : pods.values()) {
            pod.start();
        }
        if (platform == Platform.KUBERNETES) {
            await(
                    "the pods wait for their permits",
                    () -> pods.values().stream().allMatch(pod -> Files.exists(pod.gateFile("waiting"))));
            for (RenderedContainer pod : pods.values()) {
                Files.createFile(pod.gateFile("permit"));
            }
        }
        awaitAllBrokers();
    }

    private void writeRecords(NewTopic topic) throws Exception {
        try (Admin admin = Admin.create(clientOf("CLIENT"));
                KafkaProducer<String, String> producer =
                        new KafkaProducer<>(clientOf("CLIENT"), new StringSerializer(), new StringSerializer())) {
            admin.createTopics(List.of(topic)).all().get();
            for (String value : RECORDS) {
                producer.send(new ProducerRecord<>(ORDERS.topic(), value)).get();
            }
        }
    }

    private List<String> readRecords() {
        List<String> values = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(clientOf("CLIENT"), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(ORDERS));
            consumer.seek(ORDERS, 0);
            long end =
                    Objects.requireNonNull(consumer.endOffsets(List.of(ORDERS)).get(ORDERS));
            await("the consumer has reached the end", () -> {
                consumer.poll(Duration.ofMillis(200)).forEach(record -> values.add(record.value()));
                return consumer.position(ORDERS) >= end;
            });
        }
        return values;
    }

    /** Each broker answers this request itself, and only after it has caught up with the metadata log. */
    private void awaitAllBrokers() {
        await("all brokers answer", () -> {
            try (Admin admin = Admin.create(clientOf("CLIENT"))) {
                return admin.describeLogDirs(nodes.keySet())
                                .allDescriptions()
                                .get()
                                .size()
                        == nodes.size();
            }
        });
    }

    private Set<String> topics() throws Exception {
        try (Admin admin = Admin.create(clientOf("CLIENT"))) {
            return admin.listTopics().names().get();
        }
    }

    private int inSyncReplicas() throws Exception {
        try (Admin admin = Admin.create(clientOf("CLIENT"))) {
            TopicDescription topic = admin.describeTopics(List.of(ORDERS.topic()))
                    .allTopicNames()
                    .get()
                    .get(ORDERS.topic());
            return Objects.requireNonNull(topic).partitions().getFirst().isr().size();
        }
    }

    private boolean allVotersHaveReached(long offset) throws Exception {
        return quorum().voters().stream()
                        .filter(voter -> voter.logEndOffset() >= offset)
                        .count()
                == NODES.size();
    }

    private QuorumInfo quorum() throws Exception {
        try (Admin admin = Admin.create(clientOf("CONTROLLER"))) {
            return admin.describeMetadataQuorum().quorumInfo().get();
        }
    }

    private boolean controllerListens(int nodeId) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port(nodeId, "CONTROLLER"))) {
            return socket.isConnected();
        } catch (IOException _) {
            return false;
        }
    }

    private Map<String, Object> clientOf(String listener) {
        return Map.of(
                listener.equals("CONTROLLER") ? "bootstrap.controllers" : "bootstrap.servers",
                nodes.keySet().stream()
                        .map(id -> "127.0.0.1:" + port(id, listener))
                        .collect(Collectors.joining(",")),
                "request.timeout.ms",
                "15000",
                "default.api.timeout.ms",
                "30000");
    }

    private int port(int nodeId, String listener) {
        return Objects.requireNonNull(nodes.get(nodeId)).port(listener).orElseThrow();
    }

    private RenderedContainer pod(int nodeId) {
        return Objects.requireNonNull(pods.get(nodeId));
    }

    /** A request that fails means that the condition does not hold yet. */
    private void await(String what, Callable<Boolean> condition) {
        boolean held = Await.until(Time.system(), LIMIT, () -> {
            try {
                return condition.call();
            } catch (ExecutionException _) {
                return false;
            } catch (Exception e) {
                throw new AssertionError(what, e);
            }
        });
        assertThat(held).as("%s (the logs are in %s)", what, directory).isTrue();
    }

    private static int anyNodeExcept(Integer... excluded) {
        return NODES.stream()
                .filter(id -> !List.of(excluded).contains(id))
                .findFirst()
                .orElseThrow();
    }
}
