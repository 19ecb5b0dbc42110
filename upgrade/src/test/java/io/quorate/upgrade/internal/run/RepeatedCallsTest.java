// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** After a failed login, a run repeats each call of its gateway that is not exempted, up to five minutes later (ADR 16). */
class RepeatedCallsTest {
    private static final String READS = """
            observe observeReplicas observeBrokers observeVisibility observeAll observeSurvey staticSettings
            overriddenSettings brokerSettings ignoredDefaults oldestRecords bytesBehind logSizes futureReplicas answers
            loginFailure refusesNewLogin denial certificate highWatermarks highWatermarksWithin leaderEpochs versions
            finalizedFeatures minIsrDefaults groups brokersNotFollowing metricsSubscriptions acceptsNewLogin
            scramMechanismsByUser observeQuorum
            """;

    private static final String REPEATED_WRITES =
            "claim electPreferredLeaders changePin setClusterMinIsr deleteProbeTopic";

    @Test
    void everyMethodOfTheGatewayIsClassified() {
        List<String> classified = new ArrayList<>(RunLogins.NOT_REPEATED);
        classified.addAll(List.of((READS + REPEATED_WRITES).split("\\s+", -1)));

        assertThat(Stream.of(ClusterGateway.class.getMethods())
                        .map(Method::getName)
                        .distinct())
                .as("A write that depends on a recent check belongs in RunLogins.NOT_REPEATED")
                .containsExactlyInAnyOrderElementsOf(classified);
    }
}
