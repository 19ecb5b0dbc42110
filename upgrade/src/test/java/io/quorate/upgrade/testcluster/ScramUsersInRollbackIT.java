// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.testcluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.security.Security;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.execute.ZooKeeperMigration;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.MigrationRequest;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A controller that replays the deletion of one SCRAM user can erase all users from ZooKeeper. */
@Tag("full")
class ScramUsersInRollbackIT {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final ScramMechanism MECHANISM = ScramMechanism.SCRAM_SHA_256;

    /** The bug needs a name that is first in the order of a {@code HashMap}. */
    private static final String DELETED_USER = IntStream.range(0, 10_000)
            .mapToObj(number -> "former-" + number)
            .filter(name -> ((name.hashCode() ^ (name.hashCode() >>> 16)) & 63) == 0)
            .findFirst()
            .orElseThrow();

    @Test
    void theRollbackStopsNoBrokerUntilTheErasedUsersAreBack() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                        .nodes(1)
                        .version("3.9.2")
                        .layout(Layout.ZOOKEEPER)
                        .security(Security.saslScram())
                        .start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            Admin admin = cluster.admin();
            setPassword(admin, "ann@example.org", "secret");
            TestClusterLifecycle nodes = new TestClusterLifecycle(cluster);
            ZooKeeperMigration migration = new TestClusterMigration(cluster, nodes, 1)
                    .using(Upgrades.of(quorate, nodes, new MemoryUpgradeJournal())
                            .canarySoak(Duration.ZERO));
            MigrationPlan plan = withHourlySnapshots(migration.plan());
            assertThat(plan.describe()).contains("Delete SCRAM users before the migration");
            migration.start(plan).await(LIMIT).requireSuccess();
            setPassword(admin, "shop *+1", "secret");
            setPassword(admin, DELETED_USER, "secret");
            admin.alterUserScramCredentials(List.of(new UserScramCredentialDeletion(DELETED_USER, MECHANISM)))
                    .all()
                    .get();
            var brokerProcess = cluster.node(1).pid();

            UpgradeResult blocked = migration.rollBack(plan).await(LIMIT);

            assertThat(blocked.outcome()).as(blocked.describe()).isEqualTo(Outcome.BLOCKED);
            assertThat(blocked.describe()).contains("ZooKeeper has no SCRAM-SHA-256 password", "shop *+1");
            assertThat(cluster.node(1).pid()).isEqualTo(brokerProcess);
            System.out.println("SEEN " + blocked.describe());

            // The controller has taken no snapshot, so its next restart restores the others with their passwords.
            setPassword(admin, DELETED_USER, "random");
            UpgradeResult back = migration.rollBack(plan).await(LIMIT);

            assertThat(back.outcome()).as(back.describe()).isEqualTo(Outcome.ROLLED_BACK);
            assertThat(back.describe()).doesNotContain("SCRAM users were not compared");
            try (Admin newLogin = Admin.create(cluster.clientConfig())) {
                assertThat(newLogin.describeUserScramCredentials().users().get())
                        .contains("ann@example.org", "shop *+1");
            }
        }
    }

    /** Gives the controllers Kafka's default, as in a migration that was started by hand. */
    private static MigrationPlan withHourlySnapshots(MigrationPlan plan) {
        MigrationRequest.Builder request = MigrationRequest.to(plan.request().controllers())
                .listener(plan.request().listener(), plan.request().protocol())
                .policy(plan.request().policy());
        plan.request().controllerSettings().forEach(request::controllerSetting);
        plan.request().brokerSettings().forEach(request::brokerSetting);
        plan.request().overrides().forEach(request::override);
        request.controllerSetting("metadata.log.max.snapshot.interval.ms", "3600000");
        return MigrationPlan.of(plan.survey(), request.build());
    }

    private static void setPassword(Admin admin, String user, String password) throws Exception {
        admin.alterUserScramCredentials(List.of(
                        new UserScramCredentialUpsertion(user, new ScramCredentialInfo(MECHANISM, 4096), password)))
                .all()
                .get();
    }
}
