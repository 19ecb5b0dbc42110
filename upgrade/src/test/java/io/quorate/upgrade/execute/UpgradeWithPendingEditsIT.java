// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.fixture.OldRecords;
import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import io.quorate.upgrade.version.KafkaVersion;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A roll that installs a release judges the edits in a node's file as a restart does. */
@Tag("full")
@Timeout(600)
class UpgradeWithPendingEditsIT {
    private static final Duration LIMIT = Duration.ofMinutes(4);
    private static final String HOURS = "log.retention.hours";

    @ParameterizedTest
    @CsvSource({"COMBINED, 3.9.2, 4.4.0", "ZOOKEEPER, 3.5.2, 3.9.2"})
    void onlyAnEditThatDeletesRecordsStopsAnUpgradeOrItsRollback(Layout layout, String from, String to)
            throws Exception {
        var builder =
                TestCluster.builder().layout(layout).version(from).nodes(3).startTimeout(LIMIT);
        OldRecords.BROKER_PROPERTIES.forEach(builder::property);
        try (TestCluster cluster = builder.start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            OldRecords records = OldRecords.on(cluster);
            Upgrades upgrades = Upgrades.of(quorate, new TestClusterLifecycle(cluster), new MemoryUpgradeJournal())
                    .canarySoak(Duration.ZERO);
            cluster.configure(2, Map.of(HOURS, "900"), Set.of());
            UpgradePlan plan =
                    upgrades.plan(UpgradeRequest.to(KafkaVersion.of(to)).build());

            upgrades.start(plan).await(LIMIT).requireSuccess();
            assertThat(cluster.nodes()).map(node -> node.release().toString()).containsOnly(to);

            cluster.configure(2, Map.of(HOURS, "24"), Set.of());
            assertThat(upgrades.rollBack(plan).await(LIMIT).describe())
                    .contains("BLOCKED", "Node 2 was not stopped", OldRecords.TOPIC);

            cluster.configure(2, Map.of(HOURS, "720"), Set.of());
            upgrades.rollBack(plan).await(LIMIT).requireSuccess();
            assertThat(cluster.nodes()).map(node -> node.release().toString()).containsOnly(from);
            records.assertKept();
        }
    }
}
