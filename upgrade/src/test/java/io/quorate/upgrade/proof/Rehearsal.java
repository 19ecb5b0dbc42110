// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.proof;

import io.quorate.Quorate;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.fault.Recovery;
import io.quorate.testkit.load.ProducerSpec;
import io.quorate.testkit.load.Workload;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import io.quorate.upgrade.version.KafkaVersion;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;

final class Rehearsal {
    private Rehearsal() {}

    static TestCluster cluster(String release) {
        return TestCluster.builder()
                .nodes(3)
                .version(release)
                .startTimeout(Duration.ofMinutes(2))
                .property("broker.session.timeout.ms", "9000") // Kafka's default; add your own settings here
                .start();
    }

    static void upgrade(TestCluster cluster, String release) throws Exception {
        NewTopic orders = new NewTopic("orders", 6, (short) 3).configs(Map.of("min.insync.replicas", "2"));
        cluster.admin().createTopics(List.of(orders)).all().get();

        try (Quorate quorate = Quorate.connect(cluster.clientConfig());
                Workload load = Workload.builder(cluster.clientConfig())
                        .topics("orders")
                        .producer(ProducerSpec.idempotent("shop").with("linger.ms", 100))
                        .group("billing", 1)
                        .recordsPerSecond(50)
                        .startTimeout(Duration.ofMinutes(1))
                        .start()) {
            Upgrades upgrades = Upgrades.of(quorate, new TestClusterLifecycle(cluster), new MemoryUpgradeJournal());
            Recovery.of(cluster).await(Duration.ofMinutes(2));
            UpgradePlan plan = upgrades.plan(KafkaVersion.of(release));
            System.out.println(plan.describe());

            upgrades.start(plan).await(Duration.ofMinutes(10)).requireSuccess();
            if (!plan.finalization().isEmpty()) {
                upgrades.finalizeUpgrade(plan).await(Duration.ofMinutes(5)).requireSuccess();
            }
            load.stop(Duration.ofMinutes(2)).throwIfNotClean(); // no record lost, duplicated or reordered
        }
    }
}
