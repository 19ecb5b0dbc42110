// SPDX-License-Identifier: Apache-2.0
package io.quorate.conditions;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** The columns about failed brokers, outdated plans and interrupted runs. */
@Tag("full")
class FaultConditionsIT {
    private static final Matrix MATRIX = new Matrix();

    @AfterAll
    static void stopCluster() {
        MATRIX.close();
    }

    @TestFactory
    Stream<DynamicTest> operationsKeepTheFourRules() {
        return Stream.of(PlanColumns.all(), FaultColumns.all())
                .flatMap(columns -> MATRIX.tests(Environment.Kind.PLAINTEXT, columns).stream());
    }

    @TestFactory
    Stream<DynamicTest> anOfflinePartitionAtMostDoublesTheRequests() {
        return Stream.of(MATRIX.test(
                        "offline / requests",
                        Environment.Kind.PLAINTEXT,
                        e -> Fixture.with(e, FaultConditionsIT::compareRequests)))
                .filter(test -> Matrix.isSelected("columns", "offline"));
    }

    private static void compareRequests(Fixture f) throws Exception {
        f.oracle.create(FaultColumns.OFFLINE.topic(), Map.of(0, List.of(3), 1, List.of(1)));
        f.oracle.commit(f.names.group(), FaultColumns.OFFLINE, 0);
        Map<String, Long> usual = new LinkedHashMap<>();
        for (String row : List.of("monitor", "backup", "lag")) {
            usual.put(row, requests(f, row, result -> {}));
        }
        f.environment.fail(3, f.environment.cluster::stop);
        f.finallyDo(() -> f.environment.recover(3));
        for (var row : usual.entrySet()) {
            assertThat(requests(f, row.getKey(), result -> result.claim().run(f)))
                    .as(row.getKey())
                    .isBetween(1L, 2 * row.getValue());
        }
    }

    private static long requests(Fixture f, String row, Action<Result> check) throws Exception {
        long before = f.environment.brokers.requests();
        Result result = Matrix.row(row).run(f.user());
        long requests = f.environment.brokers.requests() - before;
        Matrix.log("  " + row + ": " + requests + " requests");
        assertThat(result.status()).as(result.text()).isNotEqualTo(Result.Status.REFUSED);
        assertThat(result.text()).doesNotContain("TimeoutException:");
        check.run(result);
        return requests;
    }
}
