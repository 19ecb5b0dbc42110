// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.proof;

import io.quorate.Quorate;
import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterBuilder;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.testkit.security.Security;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.execute.UpgradeExecution;
import io.quorate.upgrade.execute.ZooKeeperMigration;
import io.quorate.upgrade.journal.FileUpgradeJournal;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import io.quorate.upgrade.testcluster.TestClusterMigration;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * A cluster of three brokers with ZooKeeper under load, with two log dirs each, TLS, SCRAM users, ACLs, quotas and an encoded
 * password; and controllers beside it that have their place and do not run yet.
 */
record MigrationProof(TestCluster cluster, Proof proof, TestClusterMigration migration, SecuredCluster secured)
        implements AutoCloseable {
    static MigrationProof start(int controllers) throws Exception {
        TestClusterBuilder builder = TestCluster.builder();
        for (int node = 1; node <= 3; node++) {
            // Only the brokers have these: a cluster-wide property would reach the controllers through the testkit.
            builder.node(NodeSpec.broker(node)
                    .withProperty("num.partitions", "5")
                    .withProperty("default.replication.factor", "2")
                    .withProperty("log.roll.hours", "5")
                    .withProperty("log.retention.hours", "100"));
        }
        TestCluster cluster = builder.layout(Layout.ZOOKEEPER)
                .version("3.9.2")
                .logDirs(2)
                .security(Security.saslScram().overTls().withAuthorizer())
                .property("password.encoder.secret", "of-a-test")
                .startTimeout(Duration.ofMinutes(4))
                .timeouts(Timeouts.KAFKA_DEFAULTS) // a session of 2 s does not outlive a busy machine
                .start();
        try {
            Map<String, Object> alice = cluster.principal(SecuredCluster.ALICE);
            SecuredCluster secured = SecuredCluster.fill(cluster);
            Proof proof = Proof.of(cluster, new TestClusterLifecycle(cluster), alice);
            return new MigrationProof(
                    cluster, proof, new TestClusterMigration(cluster, proof.lifecycle(), controllers), secured);
        } catch (Exception | Error e) {
            cluster.close();
            throw e;
        }
    }

    /** Plans anew, and carries one part out to its end. */
    UpgradeResult end(BiFunction<ZooKeeperMigration, MigrationPlan, UpgradeExecution> part, Outcome expected) {
        return end(migration.plan(), part, expected);
    }

    UpgradeResult end(
            MigrationPlan plan,
            BiFunction<ZooKeeperMigration, MigrationPlan, UpgradeExecution> part,
            Outcome expected) {
        try {
            return proof.end(part.apply(coordinator(), plan), expected);
        } catch (RuntimeException | AssertionError e) {
            cluster.keepFiles();
            throw e;
        }
    }

    /** Plans anew, and begins or goes on. */
    UpgradeExecution begin() {
        return coordinator().start(migration.plan());
    }

    /** With a coordinator that dies as soon as it has stopped a node. */
    ZooKeeperMigration dyingAfterAStop() {
        BrokerLifecycle real = proof.lifecycle();
        BrokerLifecycle dying = (BrokerLifecycle) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {BrokerLifecycle.class}, (self, method, arguments) -> {
                    Object result = method.invoke(real, arguments);
                    if (method.getName().equals("stop")) {
                        throw new AssertionError("The coordinator dies");
                    }
                    return result;
                });
        Quorate quorate =
                Quorate.connector().callTimeout(Duration.ofSeconds(30)).using(cluster.admin());
        return migration.using(Upgrades.of(quorate, dying, FileUpgradeJournal.in(proof.journal())));
    }

    ZooKeeperMigration coordinator() {
        return migration.using(proof.coordinator()
                .nodeTimeout(Duration.ofMinutes(5))
                .gateTimeout(Duration.ofMinutes(5))
                .build());
    }

    @Override
    public void close() {
        try (cluster) {
            proof.close();
        }
    }
}
