// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.plan.ReassignmentPlan;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The login of a run fails while it copies. {@link OneFaultTest} tries a short outage at every call. */
class FailedLoginTest {
    private final Rig rig = new Rig();
    private final ControllerModel cluster =
            new ControllerModel(PartitionModel.Rules.FROM_4_3, 1, 2, 3).topic("t", 1, List.of(List.of(1, 2)));
    private final ReassignmentPlan plan = Plans.of(cluster, Map.of(new TopicPartition("t", 0), List.of(1, 3)));
    private final List<Instant> attempts = new ArrayList<>();

    private void failWhen(BooleanSupplier condition) {
        cluster.copying(1);
        cluster.under(() -> CallFault.before(() -> {
            if (condition.getAsBoolean()) {
                attempts.add(rig.time.now());
                throw new SaslAuthenticationException("The token has expired");
            }
        }));
    }

    @Test
    void afterFiveMinutesTheRunLeavesTheThrottledCopyToTheNext() {
        failWhen(() -> !cluster.ongoing().isEmpty());

        assertThat(rig.run(cluster, plan).describe())
                .contains("FAILED", "The login failed for 5 min", "Resume the run");

        assertThat(attempts).hasSize(7);
        assertThat(Duration.between(attempts.getFirst(), rig.time.now())).hasMinutes(5);
        assertThat(cluster.throttles.set()).isNotEmpty();
        cluster.unharmed();
        rig.resume(cluster).orElseThrow().requireSuccess();
        assertThat(cluster.submitted()).as("requests to start or cancel").isOne();
        assertThat(cluster.throttles.set()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"CANCEL, FAILED, CANCELLED", "DETACH, DETACHED, COMPLETED"})
    void aRequestEndsTheWaitAndHoldsForTheNextRun(RunControl.Stop stop, Outcome first, Outcome resumed) {
        failWhen(() -> !cluster.ongoing().isEmpty());
        rig.on(event -> {
            if (event.describe().contains("the login failed")) {
                rig.stop(stop);
            }
        });

        assertThat(rig.run(cluster, plan).outcome()).isEqualTo(first);

        assertThat(attempts).containsOnly(rig.time.now());
        cluster.unharmed();
        assertThat(rig.resume(cluster).orElseThrow().outcome()).isEqualTo(resumed);
    }

    @Test
    void aFirstLoginFailsAtOnce() {
        failWhen(() -> true);

        assertThatThrownBy(() -> rig.run(cluster, plan)).hasMessageContaining("The token has expired");
        assertThat(attempts).hasSize(1);
    }
}
