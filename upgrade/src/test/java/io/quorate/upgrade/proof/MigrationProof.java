// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.proof;

import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.testkit.security.Security;
import io.quorate.upgrade.execute.UpgradeExecution;
import io.quorate.upgrade.execute.ZooKeeperMigration;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import io.quorate.upgrade.testcluster.TestClusterMigration;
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
        TestCluster cluster = TestCluster.builder()
                .nodes(3)
                .layout(Layout.ZOOKEEPER)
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
        try {
            return proof.end(part.apply(coordinator(), migration.plan()), expected);
        } catch (RuntimeException | AssertionError e) {
            cluster.keepFiles();
            throw e;
        }
    }

    /** Plans anew, and begins or goes on. */
    UpgradeExecution begin() {
        return coordinator().start(migration.plan());
    }

    private ZooKeeperMigration coordinator() {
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
