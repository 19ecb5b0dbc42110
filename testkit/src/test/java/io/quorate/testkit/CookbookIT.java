// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit;

import static io.quorate.testkit.assertion.KafkaAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.fault.Faults;
import io.quorate.testkit.fault.Peers;
import io.quorate.testkit.fault.RollingRestart;
import io.quorate.testkit.fault.Target;
import io.quorate.testkit.junit.ClientProperties;
import io.quorate.testkit.junit.KafkaTest;
import io.quorate.testkit.junit.KafkaTopic;
import io.quorate.testkit.load.Workload;
import io.quorate.testkit.security.SecurityKind;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The recipes of docs/testkit.md, which {@link CookbookTest} compares word for word, and a migration to KRaft by hand. */
@KafkaTest(
        nodes = 3,
        racks = {"a", "b", "c"},
        links = true)
@Timeout(180)
@Tag("full")
class CookbookIT {
    @Test
    void acknowledgedRecordsSurviveTheLossOfALeader(Faults faults, Workload workload) {
        faults.kill(Target.leaderOf(workload.partitions().get(0)));
        workload.awaitTraffic(Duration.ofSeconds(60));

        assertThat(workload.stop(Duration.ofSeconds(60))).lostNothing().isOrdered();
    }

    @Test
    @KafkaTest(
            nodes = 6,
            racks = {"a", "b", "c"})
    void aWholeRackMayBeLost(Faults faults, TestCluster cluster, Workload workload) {
        faults.killRack("b");
        assertThat(cluster).hasBrokersOffline(2, 5).hasNoOfflinePartitions();
        workload.awaitTraffic(Duration.ofSeconds(60));

        assertThat(workload.stop(Duration.ofSeconds(60))).lostNothing().isOrdered();
    }

    @Test
    void aRollingRestartLosesNothing(TestCluster cluster, Workload workload) {
        RollingRestart.of(cluster).run();

        assertThat(workload.stop(Duration.ofSeconds(60)))
                .lostNothing()
                .isOrdered()
                .duplicatedNothing();
    }

    @Test
    void aSlowFollowerStopsNoClient(Faults faults, Workload workload) {
        faults.links(Target.node(3)).with(Peers.BROKERS).slow(Duration.ofMillis(100));
        workload.awaitTraffic(Duration.ofSeconds(60));

        assertThat(workload.stop(Duration.ofSeconds(60))).lostNothing().isOrdered();
    }

    @Test
    void writesAreRefusedBelowMinIsrAndGoOnAfterwards(
            Faults faults,
            TestCluster cluster,
            @KafkaTopic(properties = "min.insync.replicas=3") String strict,
            @ClientProperties({"delivery.timeout.ms=4000", "request.timeout.ms=2000"})
                    Producer<String, String> producer)
            throws Exception {
        producer.send(new ProducerRecord<>(strict, "before")).get();

        faults.kill(Target.node(2));
        assertThat(cluster).partition(strict, 0).hasInSyncReplicas(1, 3);
        assertThatThrownBy(() ->
                        producer.send(new ProducerRecord<>(strict, "below")).get())
                .hasMessageContaining("Timeout");

        faults.undo();
        assertThat(cluster).topic(strict).isFullyInSync();
    }

    @Test
    void aBrokerCutOffFromTheControllersIsFencedAndComesBack(Faults faults, TestCluster cluster) {
        faults.links(Target.node(2))
                .with(Peers.BROKERS, Peers.CONTROLLERS, Peers.CLIENTS)
                .cut();
        assertThat(cluster).hasBrokersOffline(2);

        faults.undo();
        assertThat(cluster).hasBrokersOnline(1, 2, 3).isFullyInSync();
    }

    @Test
    @KafkaTest(version = "3.9.2")
    void aConsumerGroupKeepsItsCommitsThroughAnUpgrade(TestCluster cluster, Workload workload) {
        RollingRestart.of(cluster).installing(KafkaDistribution.of("4.3.1")).run();
        assertThat(cluster.nodes()).allMatch(node -> node.release().isAtLeast(4, 3));

        assertThat(workload.stop(Duration.ofSeconds(60)))
                .lostNothing()
                .isOrdered()
                .keptCommittedOffsets();
    }

    @Test
    @KafkaTest(
            nodes = 1,
            version = "3.9.2",
            layout = Layout.ZOOKEEPER,
            properties = "zookeeper.session.timeout.ms=10000")
    void aClusterLeavesZooKeeperAndGoesOnToKafka4(TestCluster cluster, Workload workload) {
        String flag = "zookeeper.metadata.migration.enable";
        cluster.addNode(NodeSpec.controller(101));
        String voters = cluster.properties(101).get("controller.quorum.voters");

        // Brokers let the controllers take over; with the last one the metadata is copied.
        RollingRestart.of(cluster)
                .nodes(1)
                .configuring(
                        Map.of(
                                flag,
                                "true",
                                "inter.broker.protocol.version",
                                "3.9",
                                "controller.quorum.voters",
                                voters,
                                "controller.listener.names",
                                "CONTROLLER",
                                "listener.security.protocol.map",
                                "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT"),
                        Set.of())
                .run();
        // Brokers stop using ZooKeeper.
        RollingRestart.of(cluster)
                .nodes(1)
                .configuring(
                        Map.of("process.roles", "broker"),
                        Set.of(flag, "zookeeper.connect", "inter.broker.protocol.version"))
                .run();
        // Finalize: controllers stop writing to ZooKeeper. This cannot be rolled back.
        RollingRestart.of(cluster)
                .nodes(101)
                .configuring(Map.of(), Set.of(flag, "zookeeper.connect", "inter.broker.listener.name"))
                .run();
        assertThat(cluster.zooKeeper()).isEmpty();

        RollingRestart.of(cluster).installing(KafkaDistribution.of("4.4.0")).run();
        assertThat(workload.stop(Duration.ofSeconds(60))).lostNothing().isOrdered();
    }

    @Test
    @KafkaTest(security = SecurityKind.TLS)
    void newCertificatesAreTakenUpWithoutARestart(TestCluster cluster, Workload workload) {
        cluster.renewCertificates();
        workload.awaitTraffic(Duration.ofSeconds(60));

        assertThat(workload.stop(Duration.ofSeconds(60)))
                .lostNothing()
                .isOrdered()
                .duplicatedNothing();
    }

    @Test
    void aFullDiskMovesTheLeadersAndLosesNothing(Faults faults, TestCluster cluster, Workload workload) {
        faults.fillDisk(Target.node(3));
        assertThat(cluster).hasBrokersOffline(3);

        faults.undo();
        assertThat(workload.stop(Duration.ofSeconds(60))).lostNothing().isOrdered();
    }

    @Test
    void aServiceThatStartsBeforeTheBrokersSendsWhenTheyAreThere(
            Faults faults, TestCluster cluster, @KafkaTopic String orders) throws Exception {
        faults.killAll();
        try (Producer<String, String> producer =
                new KafkaProducer<>(cluster.clientConfig(), new StringSerializer(), new StringSerializer())) {
            CompletableFuture<Void> brokers = CompletableFuture.runAsync(faults::undo);
            producer.send(new ProducerRecord<>(orders, "first")).get();
            brokers.get(60, TimeUnit.SECONDS);
        }
    }
}
