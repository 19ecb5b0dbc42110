// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.testcluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.cluster.Endpoint;
import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.testkit.security.Security;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.execute.ZooKeeperMigration;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.MigrationRequest;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Brokers enforce ACLs and also have a listener without a login, whose clients must gain nothing by the migration. */
@Tag("full")
class AnonymousClientsIT {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final List<AclBinding> ACLS = List.of(new AclBinding(
            new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL),
            new AccessControlEntry("User:shop", "*", AclOperation.READ, AclPermissionType.ALLOW)));

    @Test
    void anAnonymousSuperUserIsRefusedAndALoginAtTheControllersKeepsClientsDenied() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                        .version("3.9.2")
                        .layout(Layout.ZOOKEEPER)
                        .nodes(2)
                        .security(Security.saslScram().withAuthorizer())
                        .timeouts(Timeouts.KAFKA_DEFAULTS)
                        .startTimeout(LIMIT)
                        .start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            TestClusterLifecycle nodes = new TestClusterLifecycle(cluster);
            ZooKeeperMigration migration = new TestClusterMigration(cluster, nodes, 1)
                    .using(Upgrades.of(quorate, nodes, new MemoryUpgradeJournal())
                            .canarySoak(Duration.ZERO));
            assertRemoteControllersNeedADeclaredListener(migration.plan());

            String openAddresses = addPlaintextListener(cluster, 1) + "," + addPlaintextListener(cluster, 2);
            cluster.admin()
                    .createTopics(List.of(new NewTopic("orders", 2, (short) 2)))
                    .all()
                    .get();
            assertCannotCreateAcls(openAddresses);
            MigrationPlan withLogin = migration.plan();

            assertThat(withoutLogin(withLogin).preflight().blocking())
                    .filteredOn(finding -> finding.check() == PreflightCheck.ANONYMOUS_ACCESS)
                    .extracting(PreflightFinding::describe)
                    .singleElement()
                    .asString()
                    .contains("but not of the brokers", "broker listener OPEN");
            assertThat(withLogin.describe()).doesNotContain("ANONYMOUS");

            migration.start(withLogin).await(LIMIT).requireSuccess();
            assertCannotCreateAcls(openAddresses);
            assertRejectsAnUnknownUser(
                    withLogin.request().controllers().values().iterator().next());
            cluster.admin().createAcls(ACLS).all().get();
        }
    }

    /** A listener on loopback is harmless, so the survey is planned again for a host name. That sends no request. */
    private static void assertRemoteControllersNeedADeclaredListener(MigrationPlan local) {
        MigrationRequest.Builder request = MigrationRequest.to(Map.of(101, new Endpoint("controller.invalid", 9093)));
        local.request().controllerSettings().forEach(request::controllerSetting);
        // The testkit has prepared the brokers for controllers with a login, which those of a real cluster are not.
        request.controllerSetting("listener.security.protocol.map", "CONTROLLER:PLAINTEXT");
        assertThat(MigrationPlan.of(local.survey(), request.build()).preflight().blocking())
                .extracting(PreflightFinding::check)
                .contains(PreflightCheck.ANONYMOUS_ACCESS);

        request.listener("CONTROLLER", "PLAINTEXT");
        assertThat(MigrationPlan.of(local.survey(), request.build()).preflight().blocking())
                .extracting(PreflightFinding::check)
                .doesNotContain(PreflightCheck.ANONYMOUS_ACCESS);
    }

    private static void assertRejectsAnUnknownUser(Endpoint controller) {
        try (Admin stranger = Admin.create(
                Map.of(
                        "bootstrap.controllers", controller.toString(),
                        "security.protocol", "SASL_PLAINTEXT",
                        "sasl.mechanism", "PLAIN",
                        "sasl.jaas.config",
                                "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"nobody\" password=\"none\";"))) {
            assertThatThrownBy(() -> stranger.createAcls(ACLS).all().get())
                    .hasCauseInstanceOf(SaslAuthenticationException.class);
        }
    }

    private static MigrationPlan withoutLogin(MigrationPlan plan) {
        MigrationRequest.Builder request = MigrationRequest.to(plan.request().controllers());
        plan.request().controllerSettings().forEach(request::controllerSetting);
        request.controllerSetting("super.users", "User:quorate;User:ANONYMOUS");
        return MigrationPlan.of(plan.survey(), request.build());
    }

    private static void assertCannotCreateAcls(String addresses) {
        try (Admin anonymous = Admin.create(Map.of("bootstrap.servers", addresses))) {
            assertThatThrownBy(() -> anonymous.createAcls(ACLS).all().get())
                    .hasCauseInstanceOf(ClusterAuthorizationException.class);
        }
    }

    /** Restarts the broker with a further listener, and returns its address. */
    private static String addPlaintextListener(TestCluster cluster, int broker) throws IOException {
        cluster.stop(broker);
        String address;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            address = "127.0.0.1:" + free.getLocalPort();
        }
        Map<String, String> file = cluster.properties(broker);
        String protocols = "listener.security.protocol.map";
        cluster.configure(
                broker,
                Map.of(
                        "listeners",
                        file.get("listeners") + ",OPEN://" + address,
                        "advertised.listeners",
                        file.get("advertised.listeners") + ",OPEN://" + address,
                        protocols,
                        file.get(protocols) + ",OPEN:PLAINTEXT"),
                Set.of());
        cluster.start(broker);
        return address;
    }
}
