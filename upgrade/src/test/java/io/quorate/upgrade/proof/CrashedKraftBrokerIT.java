// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.upgrade.execute.ZooKeeperMigration;
import io.quorate.upgrade.migration.state.MigrationPhase;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rollback of a secured cluster under load, one of whose brokers was killed in dual write. */
@Tag("full")
class CrashedKraftBrokerIT {
    @Test
    void theRollbackRestoresItWithoutLosingARecord() throws Exception {
        try (MigrationProof migration = MigrationProof.start(1)) {
            Set<String> kept = migration.secured().kept();
            migration.end(ZooKeeperMigration::start, Outcome.ROLLED);
            migration.cluster().kill(2);

            migration.end(ZooKeeperMigration::rollBack, Outcome.ROLLED_BACK);

            assertThat(migration.migration().phaseByAdmin()).isEqualTo(MigrationPhase.ZOOKEEPER);
            migration.secured().assertKeeps(kept);
            migration.proof().load().stop(Duration.ofMinutes(2)).throwIfNotClean();
        }
    }
}
