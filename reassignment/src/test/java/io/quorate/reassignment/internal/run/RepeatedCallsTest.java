// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.time.internal.ManualTime;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.junit.jupiter.api.Test;

/** After a failed login, a run repeats each call of its gateway that is not exempted, up to five minutes later (ADR 16). */
class RepeatedCallsTest {
    private static final String READS = """
            observe observeOnly clusterKey requireParentClaims guarded topicVisibility brokerSettings topicConfigs
            oldestRecords reassigning futureReplicas cordons pinTo requireFreshLoginAnswer observeWithVisibility
            """;

    private static final String REPEATED_WRITES = "claim electPreferredLeaders moveLogDirs cordon";

    @Test
    void everyMethodOfTheGatewayIsClassified() {
        List<String> classified = new ArrayList<>(RunControl.NOT_REPEATED);
        classified.addAll(List.of((READS + REPEATED_WRITES).split("\\s+", -1)));

        assertThat(Stream.of(ClusterGateway.class.getMethods())
                        .map(Method::getName)
                        .distinct())
                .as("A write that depends on a recent check belongs in RunControl.NOT_REPEATED")
                .containsExactlyInAnyOrderElementsOf(classified);
    }

    @Test
    void theLastAttemptAfterACancellationGetsNoOldRejection() {
        AtomicBoolean isAnswerFresh = new AtomicBoolean();
        ClusterGateway backedOff = (ClusterGateway) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ClusterGateway.class}, (_, method, _) -> {
                    if (method.getName().equals("requireFreshLoginAnswer")) {
                        isAnswerFresh.set(true);
                    } else if (!isAnswerFresh.get()) {
                        throw new SaslAuthenticationException("rejected before the password was repaired");
                    }
                    return Set.of();
                });
        RunControl control =
                new RunControl(ManualTime.startingAt(Instant.EPOCH), Duration.ofMinutes(5), Duration.ofSeconds(1));
        control.allowLoginWaits();
        control.reportStallsTo(_ -> control.stop(RunControl.Stop.CANCEL));

        assertThat(control.withLoginWaits(backedOff).reassigning()).isEmpty();
    }
}
