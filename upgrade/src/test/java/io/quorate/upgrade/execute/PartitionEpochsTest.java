// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A rollback of a migration during which KRaft's partition epochs ran ahead of the znode versions. */
class PartitionEpochsTest {
    private final SimulatedMigration migration = new SimulatedMigration();

    @ParameterizedTest
    @ValueSource(ints = {0, 2, 5, 6, 40, 500})
    void brokersHaveTheZnodeVersionBeforeTheFirstOneStops(int gap) {
        migrateWithGap(gap);

        UpgradeResult back = run(Mode.ROLL_BACK, migration);

        assertThat(back.outcome()).as(back.describe()).isEqualTo(Outcome.ROLLED_BACK);
        assertThat(misaligned()).isEmpty();
    }

    @Test
    void aGapThatStaysOpenBlocksTheRestartsAndTheNextCallContinues() {
        migrateWithGap(800);

        UpgradeResult blocked = run(Mode.ROLL_BACK, migration);

        assertThat(blocked.outcome()).isEqualTo(Outcome.BLOCKED);
        assertThat(blocked.describe()).contains("No broker was restarted", "the leaders of partition t0-0 ");
        assertThat(run(Mode.ROLL_BACK, migration).outcome()).isEqualTo(Outcome.ROLLED_BACK);
        assertThat(misaligned()).isEmpty();
    }

    @Test
    void aWriteOfTheQuorumIsNeverUndone() {
        migrateWithGap(0);
        SimulatedEpochs epochs = migration.simulation.cluster().partitions.getFirst().epochs;

        UpgradeResult back = run(Mode.ROLL_BACK, new Released() {
            private boolean raced;

            @Override
            public Map<TopicPartition, PartitionState> readPartitionStates(Set<TopicPartition> partitions) {
                return migration.readPartitionStates(partitions);
            }

            @Override
            public Set<TopicPartition> writePartitionStates(Map<TopicPartition, PartitionState> states) {
                if (!raced) {
                    raced = true;
                    epochs.changeInKraft(1);
                }
                Set<TopicPartition> written = migration.writePartitionStates(states);
                assertThat(epochs.znode().json()).doesNotContain("\"leader_epoch\":" + (epochs.leaderEpoch - 1) + ",");
                return written;
            }
        });

        assertThat(back.outcome()).as(back.describe()).isEqualTo(Outcome.ROLLED_BACK);
        assertThat(misaligned()).isEmpty();
    }

    @Test
    void aZooKeeperClientWithoutTheNewMethodsStillRollsBack() {
        migrateWithGap(2);

        UpgradeResult back = run(Mode.ROLL_BACK, new Released());

        assertThat(back.outcome()).as(back.describe()).isEqualTo(Outcome.ROLLED_BACK);
        assertThat(back.describe()).contains("Partition epochs were not aligned");
        assertThat(misaligned()).isNotEmpty();
    }

    private void migrateWithGap(int gap) {
        migration.epochGap = gap;
        run(Mode.ROLL, migration).requireSuccess();
    }

    private List<String> misaligned() {
        return migration.simulation.cluster().violations.stream()
                .filter(violation -> violation.contains("partition epoch"))
                .toList();
    }

    private UpgradeResult run(Mode mode, ZooKeeperNodes zooKeeper) {
        return ZooKeeperMigration.begin(
                        migration.simulation.coordinator().build(), migration.plan(), mode, migration.access(zooKeeper))
                .await(Duration.ofSeconds(60));
    }

    /** Implements only the methods that have no default. */
    private class Released implements ZooKeeperNodes {
        @Override
        public Optional<String> read(Place place) {
            return migration.read(place);
        }

        @Override
        public void writeControllerEpoch(long epoch) {
            migration.writeControllerEpoch(epoch);
        }

        @Override
        public void delete(Place place) {
            migration.delete(place);
        }
    }
}
