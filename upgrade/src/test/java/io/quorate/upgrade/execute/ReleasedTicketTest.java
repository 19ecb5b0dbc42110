// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.architecture.ReleasedFile;
import io.quorate.result.Plan;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tickets of plans that shorten a retention of 30 days to 200 hours, with consent to the loss of ten-day-old records. */
@ParameterizedClass(name = "{0}")
@MethodSource("tickets")
class ReleasedTicketTest {
    private static final String HOURS = "log.retention.hours";

    private final ReleasedFile ticket;
    private final Function<String, Plan> planWithHours;
    private final String fingerprint;

    ReleasedTicketTest(String kind, Function<String, Plan> planWithHours, String fingerprint) {
        this.ticket = ReleasedFile.of("0682cb05/ticket-" + kind + ".json");
        this.planWithHours = planWithHours;
        this.fingerprint = fingerprint;
    }

    static List<Arguments> tickets() {
        return List.of(
                ticket(
                        "restart",
                        ReleasedTicketTest::restart,
                        "f48d5f6b6d47d824c5c8fb885e192b7ddfa609ab4b950ecbc5ef01a6baaefbbb"),
                ticket(
                        "upgrade",
                        ReleasedTicketTest::upgrade,
                        "f9863a0dda33c2e71b68ddcb74675eab968771722ce4e27ff9d897bda3291b50"),
                ticket(
                        "migration",
                        ReleasedTicketTest::migration,
                        "b62286703ff48ede39fb053f10f632335431db43339d4c1dec4c4667a7285b1d"));
    }

    private static Arguments ticket(String kind, Function<String, Plan> planWithHours, String fingerprint) {
        return Arguments.of(kind, planWithHours, fingerprint);
    }

    @Test
    void theSamePlanMatchesItsTicketAndFingerprint() throws IOException {
        Plan plan = planWithHours.apply("200");

        plan.requireSameAs(ticket.text());
        assertThat(plan.fingerprint()).isEqualTo(fingerprint);
    }

    @Test
    void theTicketCoversNoShorterRetention() {
        assertThatThrownBy(() -> planWithHours.apply("100").requireSameAs(ticket.text()))
                .hasMessageContaining(HOURS);
    }

    static Plan restart(String hours) {
        return plan(UpgradeRequest.restart(), hours);
    }

    static Plan upgrade(String hours) {
        return plan(UpgradeRequest.to(Simulation.NEW), hours);
    }

    static Plan migration(String hours) {
        SimulatedMigration migration = new SimulatedMigration();
        holdOldRecords(migration.simulation);
        return migration.plan(migration
                .request()
                .brokerSetting(HOURS, hours)
                .controllerSetting("ssl.key.password", "sample-only")
                .override(PreflightCheck.DATA_LOSS, "archived"));
    }

    private static Plan plan(UpgradeRequest.Builder request, String hours) {
        Simulation simulation = Simulation.small();
        holdOldRecords(simulation);
        return UpgradePlanner.targeting(Simulation.careless(request)
                        .change(ConfigChange.of(
                                Map.of(HOURS, hours, "ssl.key.password", "sample-only"), Set.of("num.io.threads")))
                        .override(PreflightCheck.DATA_LOSS, "archived")
                        .build())
                .plan(simulation.survey());
    }

    private static void holdOldRecords(Simulation simulation) {
        SimulatedCluster cluster = simulation.cluster();
        cluster.nodes.values().stream().filter(node -> node.role.isBroker()).forEach(node -> {
            node.files.put(HOURS, "720");
            node.loaded.put(HOURS, "720");
        });
        cluster.oldestRecords.put("t0", cluster.now().minus(Duration.ofDays(10)));
        ReleasedRun.showLossesInPlans(simulation);
    }
}
