// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ConfigValue;
import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.internal.PendingEdits;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Overrides of {@code DATA_LOSS} that continue a migration. The brokers keep 30 days, and have ten-day-old records. */
class MigrationConsentTest {
    private static final String HOURS = "log.retention.hours";
    private static final List<Integer> BROKERS = List.of(1, 2, 3);

    private final MigrationOperator operator = new MigrationOperator();
    private final SimulatedCluster cluster = operator.cluster;
    private final SimulatedLifecycle lifecycle = operator.migration.simulation.lifecycle();

    @BeforeEach
    void blockAMigrationByAnEdit() {
        BROKERS.forEach(node -> cluster.node(node).loaded.put(HOURS, "720"));
        edit("720");
        cluster.oldestRecords.put("t0", cluster.now().minus(Duration.ofDays(10)));
        cluster.losses.areExpected = true;
        cluster.surroundings = survey -> {
            Map<Integer, Map<String, List<ConfigValue>>> settings = new TreeMap<>();
            cluster.brokerSettings().orElse(Map.of()).forEach((node, broker) -> settings.put(node, broker.values()));
            return survey.brokerSettings(settings)
                    .oldestRecords(cluster.observeOldestRecords())
                    .nextStarts(BROKERS.stream()
                            .collect(Collectors.toMap(
                                    node -> node, node -> lifecycle.nextStart(node, PendingEdits.COMPARED_KEYS))));
        };
        MigrationPlan harmless = operator.migration.plan();
        edit("200");
        assertThat(operator.run(harmless, Mode.ROLL, Outcome.BLOCKED).describe())
                .contains("Topics: t0");
    }

    @Test
    void aConsentCoversTheLossThatItsPlanShows() {
        operator.run(consenting("seen"), Mode.ROLL, Outcome.ROLLED);
    }

    @Test
    void aLossThatNoPlanShowsNeedsANewReason() {
        MigrationPlan consenting = consenting("seen");
        MigrationPlan withNewReason = consenting("seen, and spared");
        assertThat(consenting.describe()).contains("Topics: t0");
        lifecycle.readsFiles = false;
        edit("1");

        assertThat(operator.run(consenting, Mode.ROLL, Outcome.BLOCKED).describe())
                .contains("started with", "a new reason");
        assertThat(operator.stops()).containsExactly("stop 1", "stop 1");
        operator.run(consenting, Mode.ROLL, Outcome.BLOCKED);

        operator.run(withNewReason, Mode.ROLL, Outcome.ROLLED);
    }

    private MigrationPlan consenting(String reason) {
        return operator.migration.plan(operator.migration.request().override(PreflightCheck.DATA_LOSS, reason));
    }

    private void edit(String hours) {
        BROKERS.forEach(node -> cluster.node(node).files.put(HOURS, hours));
    }
}
