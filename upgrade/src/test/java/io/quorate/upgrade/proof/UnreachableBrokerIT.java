// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.proof;

import static io.quorate.upgrade.progress.SuccessfulRuns.successful;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.internal.PortLease;
import io.quorate.testkit.fault.Recovery;
import io.quorate.testkit.load.ProducerSpec;
import io.quorate.testkit.load.Workload;
import io.quorate.testkit.load.WorkloadReport;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rolls three brokers under traffic. They replicate over a secured listener of their own, which no client of the test uses. */
@Tag("full")
class UnreachableBrokerIT {

    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final String KEYSTORE = "ssl.keystore.location";
    private static final String JAAS = "listener.name.replication.scram-sha-256.sasl.jaas.config";
    private static final List<Integer> BROKERS = List.of(1, 2, 3);

    private final List<PortLease> leases = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void releasePorts() {
        leases.forEach(PortLease::close);
    }

    @Test
    void eachMistakeStopsTheRollAtItsBrokerAndTheRemedyEndsIt() throws Exception {
        Pems pems = new Pems(directory);
        String valid = pems.issue("ours", "valid", Pems.LOOPBACK);
        String untrusted = pems.issue("other", "untrusted", Pems.LOOPBACK);
        String wrongName = pems.issue("ours", "wrong-name", "-ext san=dns:kafka.example");
        String expired = pems.issue("ours", "expired", Pems.LOOPBACK + " -startdate -100d -validity 90");
        Path inPlace = Files.copy(Path.of(valid), directory.resolve("in-place.pem"));
        Path both = Files.writeString(
                directory.resolve("both.pem"),
                Files.readString(Path.of(pems.trusting("ours"))) + Files.readString(Path.of(pems.trusting("other"))));
        try (TestCluster cluster = start()) {
            replicateOver(
                    cluster,
                    "SSL",
                    Map.of(
                            KEYSTORE,
                            inPlace.toString(),
                            "ssl.keystore.type",
                            "PEM",
                            "ssl.truststore.type",
                            "PEM",
                            "ssl.truststore.location",
                            pems.trusting("ours"),
                            "ssl.client.auth",
                            "none",
                            "replica.lag.time.max.ms",
                            "8000"));
            Upgrades upgrades = upgrades(cluster);
            try (Workload load = load(cluster)) {
                // Kafka itself refuses to start with a certificate that its own truststore rejects.
                assertStopsAt(
                        1,
                        cluster,
                        upgrades,
                        brokers(Map.of(KEYSTORE, untrusted, "ssl.truststore.location", both.toString())),
                        "Followers cannot fetch from broker 1");
                assertStopsAt(
                        1,
                        cluster,
                        upgrades,
                        brokers(Map.of(KEYSTORE, expired)),
                        "Node 1 runs with its previous settings");

                UpgradePlan second = assertStopsAt(
                        2,
                        cluster,
                        upgrades,
                        brokers(Map.of(KEYSTORE, valid)).change(2, ConfigChange.setting(KEYSTORE, wrongName)),
                        "Followers cannot fetch from broker 2");
                upgrades.rollBack(second).await(LIMIT).requireSuccess();

                Files.write(inPlace, Files.readAllBytes(Path.of(wrongName)));
                UpgradePlan plain =
                        assertStopsAt(1, cluster, upgrades, brokers(Map.of()), "Fix the cause and repeat the call");
                Files.write(inPlace, Files.readAllBytes(Path.of(valid)));
                System.out.println(
                        successful(upgrades.start(plain).await(LIMIT)).describe());

                // With client certificates, the brokers are no longer anonymous.
                assertStopsAt(
                        1,
                        cluster,
                        upgrades,
                        brokers(Map.of(
                                "authorizer.class.name",
                                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                                "super.users",
                                "User:ANONYMOUS",
                                "ssl.client.auth",
                                "required")),
                        "Followers cannot fetch from broker 1");
                assertNothingLost(cluster, load);
            }
        }
    }

    @Test
    void theBrokersScramPasswordCanBeReplacedByARequestOrInTheFiles() throws Exception {
        try (TestCluster cluster = start()) {
            replicateOver(
                    cluster,
                    "SASL_PLAINTEXT",
                    Map.of(
                            JAAS,
                            setPassword(cluster, "first"),
                            "sasl.enabled.mechanisms",
                            "SCRAM-SHA-256",
                            "sasl.mechanism.inter.broker.protocol",
                            "SCRAM-SHA-256",
                            "replica.lag.time.max.ms",
                            "30000"));
            Upgrades upgrades = upgrades(cluster);
            try (Workload load = load(cluster)) {
                UpgradePlan requested = upgrades.plan(
                        brokers(Map.of(JAAS, setPassword(cluster, "second"))).build());
                System.out.println(
                        successful(upgrades.start(requested).await(LIMIT)).describe());

                String login = setPassword(cluster, "third");
                BROKERS.forEach(node -> cluster.configure(node, Map.of(JAAS, login), Set.of()));
                System.out.println(successful(
                                upgrades.start(upgrades.plan(brokers(Map.of()).build()))
                                        .await(LIMIT))
                        .describe());
                assertNothingLost(cluster, load);
            }
        }
    }

    private static String setPassword(TestCluster cluster, String password) throws Exception {
        cluster.admin()
                .alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                        "broker", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096), password)))
                .all()
                .get();
        return "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"broker\" password=\""
                + password + "\";";
    }

    private static UpgradePlan assertStopsAt(
            int broker, TestCluster cluster, Upgrades upgrades, UpgradeRequest.Builder request, String reason) {
        Recovery.of(cluster).await(LIMIT);
        Supplier<List<OptionalLong>> later = () -> BROKERS.stream()
                .filter(node -> node > broker)
                .map(node -> cluster.node(node).pid())
                .toList();
        List<OptionalLong> before = later.get();
        UpgradePlan plan = upgrades.plan(request.build());
        String result = upgrades.start(plan).await(LIMIT).describe();
        System.out.println(result);
        assertThat(result).contains("BLOCKED", reason);
        assertThat(later.get()).isEqualTo(before);
        return plan;
    }

    private static void assertNothingLost(TestCluster cluster, Workload load) {
        Recovery.of(cluster).await(LIMIT);
        WorkloadReport report = load.stop(LIMIT);
        System.out.println(report.summary());
        report.throwIfNotClean();
        assertThat(report.acknowledged()).isPositive();
    }

    private static UpgradeRequest.Builder brokers(Map<String, String> settings) {
        return UpgradeRequest.restart().onlyNodes(Set.copyOf(BROKERS)).change(ConfigChange.of(settings, Set.of()));
    }

    private static Upgrades upgrades(TestCluster cluster) {
        return Upgrades.of(
                        Quorate.using(cluster.admin()), new TestClusterLifecycle(cluster), new MemoryUpgradeJournal())
                .gateTimeout(Duration.ofMinutes(1));
    }

    private static TestCluster start() {
        var builder = TestCluster.builder()
                .node(NodeSpec.controller(9))
                .startTimeout(LIMIT)
                .property("broker.session.timeout.ms", "9000");
        BROKERS.forEach(node -> builder.node(NodeSpec.broker(node)));
        return builder.start();
    }

    private void replicateOver(TestCluster cluster, String protocol, Map<String, String> security) {
        cluster.stop(1, 2, 3);
        for (int node : BROKERS) {
            PortLease lease = PortLease.take();
            leases.add(lease);
            Map<String, String> settings = new HashMap<>(security);
            for (String key : List.of("listeners", "advertised.listeners")) {
                settings.put(key, cluster.properties(node).get(key) + ",REPLICATION://127.0.0.1:" + lease.port());
            }
            settings.put(
                    "listener.security.protocol.map",
                    "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,REPLICATION:" + protocol);
            settings.put("inter.broker.listener.name", "REPLICATION");
            cluster.configure(node, settings, Set.of());
        }
        cluster.start(1, 2, 3);
    }

    private static Workload load(TestCluster cluster) throws Exception {
        cluster.admin()
                .createTopics(List.of(new NewTopic("orders", 3, (short) 3).configs(Map.of("min.insync.replicas", "2"))))
                .all()
                .get();
        return Workload.builder(cluster.clientConfig())
                .topics("orders")
                .producer(ProducerSpec.idempotent("orders").with("linger.ms", 200))
                .recordsPerSecond(30)
                .startTimeout(LIMIT)
                .start();
    }
}
