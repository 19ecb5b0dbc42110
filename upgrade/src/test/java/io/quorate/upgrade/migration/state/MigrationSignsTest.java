// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.migration.state;

import static io.quorate.upgrade.migration.state.BrokerMode.KRAFT;
import static io.quorate.upgrade.migration.state.BrokerMode.MIGRATION;
import static io.quorate.upgrade.migration.state.BrokerMode.ZOOKEEPER;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.upgrade.internal.run.RunProblems;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class MigrationSignsTest {
    private static final Map<Integer, Boolean> NONE = Map.of();
    private static final Map<Integer, Boolean> WITH_FLAG = Map.of(11, true, 12, true, 13, true);
    private static final Map<Integer, Boolean> WITHOUT = Map.of(11, false, 12, false, 13, false);

    @Test
    void tellsEachPhaseFromWhatNodesSayAlone() {
        assertThat(phase(signs(NONE, false, ZOOKEEPER, ZOOKEEPER))).isEqualTo(MigrationPhase.ZOOKEEPER);
        assertThat(phase(signs(WITH_FLAG, false, ZOOKEEPER, ZOOKEEPER))).isEqualTo(MigrationPhase.CONTROLLERS_UP);
        assertThat(phase(signs(WITH_FLAG, false, MIGRATION, ZOOKEEPER))).isEqualTo(MigrationPhase.ENTERING);
        assertThat(phase(signs(WITH_FLAG, false, MIGRATION, MIGRATION))).isEqualTo(MigrationPhase.ENTERING);
        assertThat(phase(signs(WITH_FLAG, true, MIGRATION, MIGRATION))).isEqualTo(MigrationPhase.COPIED);
        assertThat(phase(signs(WITH_FLAG, true, KRAFT, MIGRATION))).isEqualTo(MigrationPhase.HYBRID);
        assertThat(phase(signs(WITH_FLAG, true, KRAFT, KRAFT))).isEqualTo(MigrationPhase.DUAL_WRITE);
        assertThat(phase(signs(WITHOUT, true, KRAFT, KRAFT))).isEqualTo(MigrationPhase.FINALIZED);
    }

    @Test
    void isNotFinalizedWhileOneControllerHasTheFlag() {
        assertThat(phase(signs(Map.of(11, false, 12, false, 13, true), true, KRAFT, KRAFT)))
                .isEqualTo(MigrationPhase.DUAL_WRITE);
    }

    @Test
    void thePhaseIsUnknownWithoutAController() {
        assertThat(signs(NONE, true, KRAFT, KRAFT).phase()).isEmpty();
        assertThat(signs(NONE, true, KRAFT, MIGRATION).phase()).isEmpty();
    }

    @Test
    void believesJmxWhereItIsOffered() {
        Map<Integer, BrokerMode> brokers = Map.of(1, MIGRATION, 2, MIGRATION);

        assertThat(phase(new MigrationSigns(brokers, WITH_FLAG, OptionalInt.of(2), Optional.of(true), List.of())))
                .isEqualTo(MigrationPhase.ENTERING);
        assertThat(phase(new MigrationSigns(brokers, WITH_FLAG, OptionalInt.of(1), Optional.empty(), List.of())))
                .isEqualTo(MigrationPhase.COPIED);
    }

    @Test
    void saysNoPhaseWhereNodesContradictEachOtherOrDoNotTell() {
        MigrationSigns early = signs(Map.of(11, false), true, KRAFT, ZOOKEEPER);
        MigrationSigns blind = new MigrationSigns(
                Map.of(1, KRAFT),
                WITH_FLAG,
                OptionalInt.empty(),
                Optional.empty(),
                List.of(RunProblems.unmet("broker 2 does not tell")));
        MigrationSigns unknown =
                new MigrationSigns(Map.of(1, MIGRATION), WITH_FLAG, OptionalInt.empty(), Optional.empty(), List.of());

        assertThat(early.phase()).isEmpty();
        assertThat(early.doubts())
                .containsExactly(
                        "controllers [11] run without zookeeper.metadata.migration.enable while brokers [2] still"
                                + " use ZooKeeper");
        assertThat(blind.phase()).isEmpty();
        assertThat(blind.describe()).contains("unknown: broker 2 does not tell");
        assertThat(unknown.doubts()).containsExactly("no controller reported whether the metadata is copied");
        assertThat(signs(NONE, false).doubts()).containsExactly("no broker reported its mode");
    }

    private static MigrationPhase phase(MigrationSigns signs) {
        return signs.phase().orElseThrow(() -> new AssertionError(signs.doubts()));
    }

    /** Brokers 1, 2 and so on. */
    private static MigrationSigns signs(Map<Integer, Boolean> controllers, boolean copied, BrokerMode... modes) {
        Map<Integer, BrokerMode> brokers = new HashMap<>();
        for (BrokerMode mode : modes) {
            brokers.put(brokers.size() + 1, mode);
        }
        return new MigrationSigns(brokers, controllers, OptionalInt.empty(), Optional.of(copied), List.of());
    }
}
