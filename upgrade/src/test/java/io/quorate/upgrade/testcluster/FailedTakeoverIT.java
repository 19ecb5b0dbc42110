// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.testcluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.testkit.security.Security;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.execute.ZooKeeperMigration;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.MigrationRequest;
import io.quorate.upgrade.progress.UpgradeResult;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Controllers take over without a working login to the brokers, and each printed remedy ends the outage. */
@Tag("full")
class FailedTakeoverIT {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final String MECHANISM = "sasl.mechanism.inter.broker.protocol";

    private TestCluster cluster;
    private Quorate quorate;
    private ZooKeeperMigration migration;
    private MigrationPlan rehearsed;
    private String login;

    @BeforeEach
    void start() throws Exception {
        cluster = TestCluster.builder()
                .version("3.9.2")
                .layout(Layout.ZOOKEEPER)
                .nodes(2)
                .security(Security.saslScram().withAuthorizer())
                .timeouts(Timeouts.KAFKA_DEFAULTS)
                .startTimeout(LIMIT)
                .start();
        quorate = Quorate.connect(cluster.clientConfig());
        cluster.admin()
                .createTopics(List.of(new NewTopic("orders", 2, (short) 2)))
                .all()
                .get();
        assertEachBrokerWritesAt(0);
        TestClusterLifecycle nodes = new TestClusterLifecycle(cluster);
        migration = new TestClusterMigration(cluster, nodes, 1)
                .using(Upgrades.of(quorate, nodes, new MemoryUpgradeJournal()).canarySoak(Duration.ZERO));
        rehearsed = migration.plan();
        Set<String> supplied = rehearsed.request().controllerSettings().keySet();
        login = supplied.stream()
                .filter(key -> key.matches(".*scram.*jaas.config"))
                .findFirst()
                .orElseThrow();
        // Like a new host, the controller has no security settings but those of the request.
        cluster.configure(
                101,
                Map.of(),
                cluster.properties(101).keySet().stream()
                        .filter(key -> key.matches(".*(sasl|ssl|authorizer|super.users).*"))
                        .collect(Collectors.toSet()));
    }

    @AfterEach
    void stop() {
        try {
            quorate.close();
        } finally {
            cluster.close();
        }
    }

    @Test
    void aRollbackEndsTheOutageOfAMissingLogin() throws Exception {
        assertThat(rehearsed.describe())
                .contains(MECHANISM, login, "super.users")
                .doesNotContain("outage", "password=");

        assertOutage(planWith(settings -> settings.remove(login)), "JAAS");

        migration.rollBack(migration.plan()).await(LIMIT).requireSuccess();
        assertEachBrokerWritesAt(1);
    }

    @Test
    void aCorrectedRequestEndsTheOutageOfAWrongPassword() throws Exception {
        assertOutage(
                planWith(settings ->
                        settings.computeIfPresent(login, (key, value) -> value.replace("password=\"", "password=\"x"))),
                "invalid credentials");

        migration.start(migration.plan()).await(LIMIT).requireSuccess();
        assertEachBrokerWritesAt(1);
    }

    @Test
    void aMissingMechanismStopsTheRunInTimeUnlessTheControllersFileHasIt() throws Exception {
        MigrationPlan plan = planWith(settings -> settings.keySet()
                .removeIf(key -> key.equals(MECHANISM)
                        || (key.endsWith("sasl.enabled.mechanisms") && !key.contains("controller"))));
        var processes = List.of(cluster.node(1).pid(), cluster.node(2).pid());
        assertThat(plan.describe()).contains(MECHANISM, "the run stops");

        assertThat(migration.start(plan).await(LIMIT).describe())
                .contains("BLOCKED", "controller 101 lacks " + MECHANISM);
        assertThat(List.of(cluster.node(1).pid(), cluster.node(2).pid())).isEqualTo(processes);
        assertEachBrokerWritesAt(1);

        cluster.stop(101);
        cluster.configure(101, rehearsed.request().controllerSettings(), Set.of());
        migration.start(plan).await(LIMIT).requireSuccess();
        assertEachBrokerWritesAt(2);
    }

    /** The run has its default timeouts, which are longer than the limit. */
    private void assertOutage(MigrationPlan plan, String cause) {
        UpgradeResult result = migration.start(plan).await(LIMIT);
        assertThat(result.outcome()).isEqualTo(UpgradeResult.Outcome.BLOCKED);
        assertThat(result.describe())
                .contains("cannot call the brokers", "controller 101", cause)
                .doesNotContain("No node is down", "advertised.listeners");
    }

    private MigrationPlan planWith(Consumer<Map<String, String>> mistake) {
        MigrationRequest right = rehearsed.request();
        MigrationRequest.Builder request = MigrationRequest.to(right.controllers())
                .listener(right.listener(), right.protocol())
                .policy(right.policy());
        Map<String, String> settings = new HashMap<>(right.controllerSettings());
        mistake.accept(settings);
        settings.forEach(request::controllerSetting);
        right.brokerSettings().forEach(request::brokerSetting);
        right.overrides().forEach(request::override);
        return MigrationPlan.of(rehearsed.survey(), request.build());
    }

    private void assertEachBrokerWritesAt(long offset) throws Exception {
        for (int broker : List.of(1, 2)) {
            Map<String, Object> config = new HashMap<>(cluster.clientConfig());
            config.put(
                    "bootstrap.servers",
                    cluster.node(broker).clientEndpoint().orElseThrow().address());
            try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
                assertThat(producer.send(new ProducerRecord<>("orders", broker - 1, "key", "a book"))
                                .get()
                                .offset())
                        .isEqualTo(offset);
            }
        }
    }
}
