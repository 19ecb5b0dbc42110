// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** After a failed login, a run repeats each call of its gateway that is not exempted, up to five minutes later (ADR 16). */
class RepeatedCallsTest {
    private static final String READS = """
            observe observeOnly clusterKey requireParentClaims guarded topicVisibility brokerSettings topicConfigs
            oldestRecords reassigning futureReplicas cordons pinTo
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
}
