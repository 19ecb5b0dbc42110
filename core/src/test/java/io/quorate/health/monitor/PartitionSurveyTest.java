// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.TieredPartition;
import io.quorate.group.transaction.OpenTransaction;
import io.quorate.health.ClusterHealth;
import io.quorate.health.HealthPolicy;
import io.quorate.health.HealthSection;
import io.quorate.health.HealthStatus;
import io.quorate.internal.gap.StoredSubjects;
import io.quorate.time.internal.ManualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PartitionSurveyTest {
    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private final ManualTime time = ManualTime.startingAt(Instant.EPOCH);
    private final FakeSource source = new FakeSource(time);
    private final List<Long> askedAt = new ArrayList<>();
    private MonitorCycle cycle = cycle(HealthPolicy.defaults());

    @Test
    void whileAllIsWellPartitionsAreAskedSeldomAndEachPartHasItsAge() {
        answer(Observed.present(List.of()));

        HealthSnapshot last = looks(39);

        assertThat(askedAt).containsExactly(0L, 300L);
        assertThat(last.health().status()).isEqualTo(HealthStatus.HEALTHY);
        assertThat(last.age(HealthSection.TRANSACTIONS)).contains(Duration.ofSeconds(80));
        assertThat(last.age(HealthSection.TIERED_STORAGE)).contains(Duration.ofSeconds(80));
        assertThat(last.age(HealthSection.TOPIC_CONFIGS)).contains(Duration.ofSeconds(80));
        assertThat(last.age(HealthSection.LOG_DIRS)).contains(Duration.ofSeconds(20));
        assertThat(last.age(HealthSection.QUORUM)).contains(Duration.ZERO);
    }

    @Test
    void aReadingThatFailsIsNotHealthyAndIsRepeatedSooner() {
        answer(Observed.unavailable(new Gap("transactions", Gap.Category.UNREACHABLE, "timed out")));

        HealthSnapshot last = looks(20);

        assertThat(askedAt).containsExactly(0L, 10L, 20L, 50L, 110L, 170L);
        assertThat(last.health().status()).isEqualTo(HealthStatus.DEGRADED);
        assertThat(last.health().findingIds()).contains("not-observed");
        assertThat(last.age(HealthSection.TRANSACTIONS)).isEmpty();
    }

    @Test
    void aFailureIsForgottenAsSoonAsTheClusterRecovers() {
        source.logDirs = Observed.unavailable(new Gap("log dirs", Gap.Category.UNREACHABLE, "timed out"));
        answer(Observed.unavailable(new Gap("transactions", Gap.Category.UNREACHABLE, "timed out")));
        ClusterHealth blind = looks(7).health();
        assertThat(blind.status()).isEqualTo(HealthStatus.UNKNOWN);
        assertThat(blind.findingIds()).containsOnlyOnce("not-observed");

        source.logDirs = Observed.present(Map.of());
        answer(Observed.present(List.of()));

        assertThat(looks(1).health().status()).isEqualTo(HealthStatus.HEALTHY);
    }

    @Test
    void whatIsDeniedIsDegradedUnlessThePolicyExcusesIt() {
        answer(Observed.of(
                List.of(), List.of(new Gap(StoredSubjects.parse("producers of orders-0"), Gap.Category.DENIED, "no"))));
        assertThat(looks(3).health().status()).isEqualTo(HealthStatus.DEGRADED);
        assertThat(askedAt).hasSize(1);

        cycle = cycle(
                HealthPolicy.builder().ignoring(HealthSection.TRANSACTIONS).build());

        assertThat(looks(1).health().status()).isEqualTo(HealthStatus.HEALTHY);
    }

    @Test
    void aHangingTransactionIsCriticalUntilItIsAborted() {
        var writer = new OpenTransaction.Writer(7, 0, 0, Optional.empty());
        answer(Observed.present(List.of(new OpenTransaction(
                ORDERS,
                writer,
                OpenTransaction.Standing.HANGING,
                3,
                Instant.EPOCH.minusSeconds(3600),
                Set.of("billing")))));
        assertThat(looks(1).health().describe())
                .startsWith("CRITICAL")
                .contains("orders-0 for 60 min by producer 7", "billing");

        answer(Observed.present(List.of()));

        assertThat(looks(1).health().status()).isEqualTo(HealthStatus.HEALTHY);
    }

    @ParameterizedTest
    @CsvSource({"0, HEALTHY", "500, DEGRADED"})
    void uploadsThatAreBehindDegradeTheClusterOnceTheyBlockRetention(long overdue, HealthStatus status) {
        source.tiered = Observed.present(List.of(new TieredPartition(
                ORDERS,
                new TieredPartition.Offsets(0, 0, 0, 90),
                Optional.of(new TieredPartition.Backlog(900, overdue, 100)))));

        ClusterHealth health = looks(1).health();

        assertThat(health.status()).isEqualTo(status);
        assertThat(health.describe()).contains("uploads-behind", "orders-0: 90 offsets not uploaded (about 900 B");
    }

    private void answer(Observed<List<OpenTransaction>> answer) {
        source.transactions = () -> {
            askedAt.add(time.now().getEpochSecond());
            return answer;
        };
    }

    private HealthSnapshot looks(int count) {
        HealthSnapshot snapshot = cycle.poll().snapshot();
        time.advance(INTERVAL);
        return count == 1 ? snapshot : looks(count - 1);
    }

    private MonitorCycle cycle(HealthPolicy policy) {
        return new MonitorCycle(
                source,
                new MonitorSettings(
                        INTERVAL, INTERVAL, Duration.ofMinutes(5), Duration.ofMinutes(1), policy, true, 1, time));
    }
}
