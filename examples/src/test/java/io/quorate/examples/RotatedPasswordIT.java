// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.cluster.Claim;
import io.quorate.health.monitor.HealthMonitor;
import io.quorate.health.monitor.HealthSnapshot;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.testkit.security.Security;
import io.quorate.time.Time;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** After a password has stopped working, a run or a monitor makes about one login for each back-off, and notices when it works again. */
@Tag("full")
@Timeout(400)
class RotatedPasswordIT {
    /** The time in which open connections lose their sessions, and the connection is diagnosed. */
    private static final Duration FIRST_FAILURES = Duration.ofSeconds(20);
    /** The rest of the outage overlaps two periods of the back-off, and a restart may test another broker in each. */
    private static final int MAX_LATER_FAILURES = 4;
    /** Ten lock a strict account, and the next attempt of a run still falls within the first minute. */
    private static final int MAX_FAILURES = 8;
    /** Before it decides against a revert, each attempt of a restart also logs in at a broker that it has not changed. */
    private static final int MAX_FAILURES_OF_RESTART = 10;
    /** Ends shortly before the fourth attempt of a run, which then finds the password restored. */
    private static final Duration OUTAGE = Duration.ofSeconds(55);

    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static TestCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = TestCluster.builder()
                .node(NodeSpec.combined(1))
                .node(NodeSpec.broker(2))
                .security(Security.saslScram())
                .property("connections.max.reauth.ms", "4000")
                .property("min.insync.replicas", "1")
                .timeouts(Timeouts.KAFKA_DEFAULTS)
                .startTimeout(LIMIT)
                .start();
        // On broker 1 only, so that broker 2 may be restarted.
        cluster.admin()
                .createTopics(List.of(
                        new NewTopic("orders", Map.of(0, List.of(1))),
                        new NewTopic(Claim.TOPIC, Map.of(0, List.of(1)))
                                .configs(Map.of(
                                        "cleanup.policy", "compact", "message.timestamp.type", "LogAppendTime"))))
                .all()
                .get();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void aMoveWithClaimsBacksOffAndGoesOnAfterwards() throws Exception {
        try (var producer =
                new KafkaProducer<>(cluster.clientConfig(), new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < 100; i++) {
                producer.send(new ProducerRecord<>("orders", "x".repeat(900_000)))
                        .get();
            }
        }
        Map<String, Object> client = cluster.principal("mover");
        try (Quorate quorate = Quorate.connect(client)) {
            Reassignments moves = Reassignments.of(quorate).throttle(DataRate.ofMegabytesPerSecond(1));
            try (var move = moves.start(moves.plan(ReassignmentGoal.moveTopics(Set.of("orders"), 2)))) {
                Await.until(() -> assertThat(cluster.admin()
                                .listPartitionReassignments()
                                .reassignments()
                                .get())
                        .isNotEmpty());

                FailedLogins failedLogins = failedLoginsOfOutage("mover", client);

                move.throttle(DataRate.ofMegabytesPerSecond(100));
                move.await(LIMIT).requireSuccess();
                failedLogins.assertAtMost(MAX_FAILURES);
            }
        } finally {
            cluster.admin().deleteTopics(List.of("orders")).all().get();
        }
    }

    @Test
    void aRestartWithClaimsBacksOffAndGoesOnAfterwards() throws Exception {
        Map<String, Object> client = cluster.principal("roller");
        try (Quorate quorate = Quorate.connect(client)) {
            Upgrades upgrades = Upgrades.of(quorate, new TestClusterLifecycle(cluster), new MemoryUpgradeJournal())
                    .canarySoak(Duration.ZERO);
            try (var roll = upgrades.start(upgrades.plan(UpgradeRequest.restart()
                    .onlyNodes(Set.of(2))
                    .change(ConfigChange.setting("connections.max.reauth.ms", "4001"))
                    .build()))) {
                Await.until(() -> assertThat(cluster.properties(2)).containsEntry("connections.max.reauth.ms", "4001"));

                FailedLogins failedLogins = failedLoginsOfOutage("roller", client);

                roll.await(LIMIT).requireSuccess();
                assertThat(cluster.properties(2)).containsEntry("connections.max.reauth.ms", "4001");
                failedLogins.assertAtMost(MAX_FAILURES_OF_RESTART);
            }
        }
    }

    @Test
    void aMonitorBacksOffAndRecovers() throws Exception {
        Map<String, Object> client = cluster.principal("watcher");
        try (HealthMonitor monitor = HealthMonitor.builder(client)
                .pollInterval(Duration.ofSeconds(2))
                .start()) {
            Await.until(() -> assertThat(monitor.readiness().ok()).isTrue());

            FailedLogins failedLogins = failedLoginsOfOutage("watcher", client);

            Instant restored = Instant.now();
            Await.until(() -> assertThat(monitor.latest()
                            .filter(seen -> seen.takenAt().isAfter(restored))
                            .flatMap(HealthSnapshot::state)
                            .flatMap(state -> state.brokers().value()))
                    .isPresent());
            failedLogins.assertAtMost(MAX_FAILURES);
        }
    }

    /**
     * Changes the user's password at the brokers, and restores it when {@link #OUTAGE} has passed since the first failed login. Returns the
     * failed logins of that time.
     */
    private static FailedLogins failedLoginsOfOutage(String user, Map<String, Object> client) throws Exception {
        Object jaas = client.get("sasl.jaas.config");
        String password = (jaas instanceof Password hidden ? hidden.value() : String.valueOf(jaas))
                .replaceAll(".*password=\"(.*?)\".*", "$1");
        long before = loggedFailures();
        setPassword(user, client, "rotated");
        Await.until(() -> assertThat(loggedFailures()).isGreaterThan(before));
        Time.system().sleep(FIRST_FAILURES);
        long first = loggedFailures() - before;
        Time.system().sleep(OUTAGE.minus(FIRST_FAILURES));
        long all = loggedFailures() - before;
        setPassword(user, client, password);
        System.out.printf("Failed logins of the %s in %d s: %d%n", user, OUTAGE.toSeconds(), all);
        return new FailedLogins(all, all - first);
    }

    /** The failed logins of an outage: all, and those after {@link #FIRST_FAILURES}. */
    private record FailedLogins(long all, long later) {
        void assertAtMost(int total) {
            assertThat(all).as("all failed logins").isLessThanOrEqualTo(total);
            assertThat(later).as("later failed logins").isLessThanOrEqualTo(MAX_LATER_FAILURES);
        }
    }

    private static void setPassword(String user, Map<String, Object> client, String password) throws Exception {
        ScramMechanism mechanism = ScramMechanism.fromMechanismName(String.valueOf(client.get("sasl.mechanism")));
        cluster.admin()
                .alterUserScramCredentials(List.of(
                        new UserScramCredentialUpsertion(user, new ScramCredentialInfo(mechanism, 4096), password)))
                .all()
                .get();
    }

    private static long loggedFailures() throws IOException {
        return (Files.readString(cluster.node(1).logFile())
                        + Files.readString(cluster.node(2).logFile()))
                .lines()
                .filter(line -> line.contains("Failed authentication") || line.contains("Failed re-authentication"))
                .count();
    }
}
