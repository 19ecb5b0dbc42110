// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.Parallelism;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A wave in which the files of several brokers have a retention that deletes records. */
class WaveLossesTest {
    @ParameterizedTest
    @CsvSource({"true, Node %d was not stopped", "false, Broker %d started with"})
    void everyBrokerThatWouldDeleteRecordsIsNamed(boolean readsFiles, String reason) {
        SimulatedCluster cluster = new SimulatedCluster(SimulatedCluster.Weather.CALM);
        for (int index = 0; index < 6; index++) {
            cluster.add(NodeRole.BROKER, Optional.of("rack" + index % 3), Simulation.OLD);
        }
        for (int index = 0; index < 3; index++) {
            cluster.add(NodeRole.CONTROLLER, Optional.empty(), Simulation.OLD);
        }
        cluster.addPartition(List.of(1, 2, 3));
        cluster.addPartition(List.of(1, 5, 3));
        cluster.partitions.forEach(partition ->
                cluster.oldestRecords.put(partition.topic, cluster.now().minus(Duration.ofDays(3))));
        cluster.losses.areExpected = !readsFiles;
        Simulation simulation = Simulation.of(cluster);
        simulation.lifecycle().readsFiles = readsFiles;
        UpgradePlan plan = UpgradePlanner.targeting(Simulation.careless(UpgradeRequest.restart())
                        .parallelism(Parallelism.withinOneRack(2))
                        .build())
                .plan(simulation.survey());
        List.of(2, 5).forEach(node -> cluster.node(node).files.put("log.retention.hours", "24"));

        assertThat(simulation.start(plan).describe()).contains("BLOCKED", reason.formatted(2), reason.formatted(5));
    }
}
