// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.observe;

import static io.quorate.reassignment.observe.SimulatedPartition.NAME;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Gap;
import io.quorate.cluster.TopicVisibility;
import io.quorate.reassignment.plan.TrafficRates;
import java.util.List;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TrafficEstimatorTest {
    /** 500 records of 100 bytes in every 5 s. */
    private static final double STEADY = 10_000;

    private static final Gap DENIED = new Gap("it", Gap.Category.DENIED, "needs DESCRIBE");
    private static final Gap TIMEOUT = new Gap("it", Gap.Category.UNREACHABLE, "timed out");

    private final SimulatedPartition log = new SimulatedPartition();

    @Test
    void anIdlePartitionHasARateOfZeroAndNoFurtherLimitation() {
        log.commits.put("idle", log.end);
        expect(log.sample(_ -> {}), 0, 0);
    }

    @Test
    void everyGroupThatKeepsUpReadsWhatIsWritten() {
        IntConsumer commit = _ -> List.of("a", "b", "c").forEach(group -> log.commits.put(group, log.end - 30));
        commit.accept(0);
        expect(steady(commit), STEADY, 3 * STEADY);
    }

    @Test
    void aBurstOfLargeRecordsCountsInFull() {
        expect(steady(n -> log.append(n == 4 ? 6 : 0, 100_000)), 2 * STEADY, 0);
    }

    @ParameterizedTest
    @ValueSource(longs = {20_000, 400_000})
    void retentionDoesNotHideTraffic(long segment) {
        TrafficRates rates = steady(n -> {
            log.start += n % 6 == 3 ? segment / 100 : 0;
            log.size -= n == 3 || n == 10 ? segment : 0;
        });
        expect(rates, STEADY, 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"cleanup.policy=compact,delete", "remote.storage.enable=true"})
    void aLogMayShrinkWhileItsStartStays(String setting) {
        log.config.put(setting.split("=", -1)[0], setting.split("=", -1)[1]);
        expect(steady(n -> log.size -= n % 4 == 0 ? n * 8_000L : 0), STEADY, 0);
    }

    @Test
    void aNewLeadersSizeIsNotGrowth() {
        TrafficRates rates = steady(n -> {
            log.leader = n < 6 ? 1 : 2;
            log.size += n == 6 ? 900_000 : 0;
        });
        expect(rates, STEADY, 0);
    }

    @Test
    void aLogThatIsPurgedAllTheTimeGetsARoughRate() {
        expect(steady(_ -> log.start = log.end - 1), STEADY, 0, "rough estimate.*orders-0");
    }

    @Test
    void aLogThatRetentionKeepsAtOneSizeUsesItsMeanRecordSize() {
        TrafficRates rates = steady(_ -> {
            log.start += 500;
            log.size -= 50_000;
        });
        expect(rates, STEADY, 0, "rough estimate");
    }

    @Test
    void aTruncationIsNoNegativeTraffic() {
        expect(steady(n -> log.append(n == 6 ? -2_000 : 0, 100)), STEADY, 0);
    }

    @Test
    void aRecreatedTopicIsMeasuredFromItsCreation() {
        TrafficRates rates = log.sample(n -> {
            if (n == 9) {
                log.id = new Uuid(2, 2);
                log.end = 50_000;
            }
            log.append(n < 9 ? 1 : 500, 100);
        });
        expect(rates, STEADY, 0, "less than half of the sample: orders-0");
    }

    @Test
    void aDeletedTopicIsLeftOutWithoutALimitation() {
        TrafficRates rates = steady(n -> {
            log.offsetsGap = n == 8 ? new Gap("it", Gap.Category.VANISHED, "unknown topic") : null;
            log.exists = n < 9;
        });
        assertThat(rates.rates()).isEmpty();
        assertThat(rates.limitations()).containsExactly(Limitations.ALWAYS);
    }

    @Test
    void aTopicThatAppearsAtTheLastPollIsNotIdle() {
        log.exists = false;
        unmeasured(steady(n -> log.exists = n == 12));
    }

    @Test
    void anOfflinePartitionIsNotIdle() {
        log.offsetsGap = TIMEOUT;
        unmeasured(log.sample(_ -> {}));
    }

    @Test
    void aBusyPartitionWithoutSizesIsNotIdle() {
        log.sizesGap = DENIED;
        TrafficRates rates = steady(_ -> {});
        unmeasured(rates);
        assertThat(rates.limitations()).anyMatch(text -> text.contains("log sizes") && text.contains("needs DESCRIBE"));
    }

    @Test
    void failedPollsAreBridgedAndReported() {
        log.commits.put("a", log.end);
        TrafficRates rates = steady(n -> {
            log.commits.put("a", log.end);
            log.clusterGap = n == 3 || n == 12 ? TIMEOUT : null;
            log.offsetsGap = n == 5 ? TIMEOUT : null;
            log.sizesGap = n == 7 ? TIMEOUT : null;
        });
        expect(rates, STEADY, STEADY, "Topics may be missing", "missed partitions", "missed log sizes");
    }

    @Test
    void hiddenTopicsDeniedGroupsAndCompressionAreReported() {
        log.visibility = TopicVisibility.partial(Set.of("secret"));
        log.groupsGap = DENIED;
        log.config.put("compression.type", "zstd");
        expect(steady(_ -> {}), STEADY, 0, "may be too low.*DESCRIBE", "secret", "compression.type.*orders");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 5, 7})
    void rareCommitsDoNotDistortTheRate(int every) {
        log.commits.put("a", log.end);
        TrafficRates rates = steady(n -> {
            if (n % every == 0) {
                log.commits.put("a", log.end);
            }
        });
        expect(rates, STEADY, STEADY);
    }

    @Test
    void slowAndCatchingUpGroupsHaveTheirOwnRates() {
        log.commits.put("slow", 0L);
        log.commits.put("fast", 0L);
        TrafficRates rates = steady(n -> {
            log.commits.put("slow", n * 250L);
            log.commits.put("fast", n * 1_000L);
        });
        expect(rates, STEADY, 2.5 * STEADY);
    }

    @Test
    void aBacklogIsReadFromALogWithoutProducers() {
        log.commits.put("a", 0L);
        expect(log.sample(n -> log.commits.put("a", n * 500L)), 0, STEADY, "rough estimate");
    }

    @Test
    void aResetToTheEndIsNotTraffic() {
        log.append(1_000_000, 100);
        log.commits.put("stopped", 0L);
        log.commits.put("running", 0L);
        TrafficRates rates = steady(n -> {
            log.commits.put("stopped", n < 6 ? 0 : 1_000_000L);
            log.commits.put("running", n < 6 ? n * 500L : log.end);
        });
        expect(rates, STEADY, STEADY, "jumped ahead.*running, stopped");
    }

    @Test
    void aRewindIsNoNegativeTraffic() {
        log.commits.put("a", log.end);
        expect(steady(n -> log.commits.put("a", n < 6 ? log.end : n * 500L)), STEADY, STEADY);
    }

    @Test
    void groupsThatDoNotCommitAreNamed() {
        log.commits.put("never", -1L);
        log.commits.put("stuck", 5L);
        expect(steady(_ -> {}), STEADY, 0, "no progress.*never, stuck");
    }

    @Test
    void longListsAreCut() {
        IntStream.range(0, 100).forEach(group -> log.commits.put("g" + group, -1L));
        expect(steady(_ -> {}), STEADY, 0, "g12 and 95 more");
    }

    private TrafficRates steady(IntConsumer after) {
        return log.sample(n -> {
            log.append(500, 100);
            after.accept(n);
        });
    }

    private static void unmeasured(TrafficRates rates) {
        assertThat(rates.rates()).isEmpty();
        assertThat(rates.limitations()).anyMatch(text -> text.matches("Partitions without a rate.*orders-0."));
    }

    private static void expect(TrafficRates rates, double in, double out, String... limitations) {
        assertThat(rates.rates().get(NAME)).isEqualTo(new TrafficRates.Rate(in, out));
        assertThat(rates.limitations()).hasSize(limitations.length + 1).endsWith(Limitations.ALWAYS);
        for (int i = 0; i < limitations.length; i++) {
            assertThat(rates.limitations().get(i)).containsPattern(limitations[i]);
        }
    }
}
