// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static io.quorate.reassignment.internal.throttle.ThrottleGateway.LOG_DIR_RATE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.execute.PartitionModel.Rules;
import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.plan.LogDirMove;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.TargetReplicas;
import io.quorate.reassignment.progress.ReassignmentEvent;
import io.quorate.reassignment.progress.ReassignmentProgress;
import io.quorate.reassignment.throttle.DataRate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Broker 1 copies two replicas of 300 MB to another log dir, one after the other, while each gets 1.5 MB/s. */
@Tag("sweep")
class LogDirProgressTest {
    private static final long INFLOW = 1_500_000;
    private static final ConfigResource BROKER = new ConfigResource(ConfigResource.Type.BROKER, "1");

    private final Rig rig = new Rig().with(builder -> builder.pollInterval(Duration.ofSeconds(2)));
    private final ControllerModel cluster =
            new ControllerModel(Rules.FROM_4_3, 1, 2).topic("hot", 1, List.of(List.of(1, 2), List.of(1, 2)));
    private final long began = rig.time.nanos();
    private long copiedAt = began;
    private Runnable afterTenMinutes = () -> {};

    @ParameterizedTest
    @ValueSource(longs = {0, INFLOW})
    void aCopyThatIsNeverPromotedIsReportedOnceAndEndsTheRun(long inflow) {
        ReassignmentResult result = run(DataRate.ofMegabytesPerSecond(10), () -> {
            long size = 1_000 + seconds() * inflow;
            cluster.partitions.values().forEach(partition -> partition.copied.put(1, size));
            cluster.logDirs.futures.replaceAll((move, bytes) -> move.partition() == 0 ? size : 0);
            assertThat(seconds()).isLessThan(600);
        });

        assertStalled(result);
    }

    /** The two sizes are read at different times, so their difference varies, and writes hide some of the moments without lag. */
    @Test
    void aCompleteCopyWithoutTheDeletedRecordsOfItsSourceIsStalledToo() {
        ReassignmentResult result = run(DataRate.ofMegabytesPerSecond(10), () -> {
            long size = 50_000 + seconds() * INFLOW;
            long missing = seconds() == 6 ? 39_000 : 40_000;
            cluster.partitions.values().forEach(partition -> partition.copied.put(1, size));
            cluster.logDirs.futures.replaceAll((move, bytes) -> move.partition() == 0 ? size - missing : 0);
            cluster.logDirs.caughtUp.clear();
            if (seconds() % 10 < 3) {
                cluster.logDirs.caughtUp.add(new LogDirMove("hot", 0, 1, "/other"));
            }
            assertThat(seconds()).isLessThan(600);
        });

        assertStalled(result);
    }

    private void assertStalled(ReassignmentResult result) {
        assertThat(holding())
                .filteredOn(text -> !text.contains("KAFKA-19458"))
                .singleElement()
                .asString()
                .contains("on broker 1 are stalled", "restart broker 1");
        assertThat(result.describe()).contains("INCOMPLETE", "on broker 1 are stalled");
        assertThat(cluster.logDirs.futures).isEmpty();
    }

    @Test
    void theBurstsOfAThrottledCopyAreNoStall() {
        rig.with(builder -> builder.stallWarningAfter(Duration.ofSeconds(1)));
        cluster.partitions.values().forEach(partition -> partition.copied.put(1, 300_000_000L));

        ReassignmentResult result = run(DataRate.ofMegabytesPerSecond(1), () -> {
            cluster.logDirs.futures.replaceAll((move, bytes) -> move.partition() == 0 ? seconds() / 12 : 0);
            if (seconds() > 600) {
                rig.detach();
            }
        });

        assertThat(result.outcome()).isEqualTo(Outcome.DETACHED);
        assertThat(holding()).isEmpty();
    }

    @Test
    void aRunThatCannotReadTheClusterSaysSoOnceAndContinues() {
        cluster.under(
                () -> seconds() > 10 && seconds() < 120 ? CallFault.before(CallFault.timeout()) : CallFault.none());

        assertThat(run(DataRate.ofMegabytesPerSecond(10)).isSuccess()).isTrue();

        assertThat(holding()).hasSize(2).first().asString().startsWith("no progress for 60 s");
        assertThat(rig.events).contains(new ReassignmentEvent.Holding(List.of()));
    }

    @Test
    void aCopyThatFallsBehindIsReportedWithARateThatFinishesItAndHasNoEstimatedEnd() {
        afterTenMinutes = rig::detach;

        ReassignmentResult behind = run(DataRate.ofMegabytesPerSecond(1));

        assertThat(behind.describe())
                .contains("DETACHED", "0 of 2 log dir moves", "call resume() with the same journal");
        assertThat(progress())
                .isNotEmpty()
                .allSatisfy(seen -> assertThat(seen.eta()).isEmpty());
        assertThat(progress().getFirst().describe())
                .contains("0 of 2 moves done", "waiting for hot-0", "572 MiB to copy");
        assertThat(holding()).hasSizeBetween(8, 10).allMatch(text -> text.contains("copy of hot-0 cannot keep up"));
        DataRate advised = FallingBehindTest.rateIn(holding().getFirst()).orElseThrow();
        assertThat(advised.bytesPerSecond()).isBetween(INFLOW * 5 / 4, INFLOW * 2);

        afterTenMinutes = () -> {};
        rig.events.clear();
        assertThat(run(advised).outcome()).isEqualTo(Outcome.COMPLETED);
        assertThat(holding()).isEmpty();
    }

    @Test
    void aCopyThatWaitsForItsTurnDoesNotFallBehind() {
        ReassignmentResult result = run(DataRate.ofBytesPerSecond(2_500_000));

        assertThat(holding()).isEmpty();
        assertThat(result.describe())
                .contains("COMPLETED", "2 of 2 log dir moves")
                .doesNotContain("0 of 0");
        ReassignmentProgress late = progress().get(progress().size() * 3 / 4);
        Duration left = Duration.between(late.at(), rig.time.now());
        assertThat(late.eta().orElseThrow()).isBetween(left.minusSeconds(10), left.plusSeconds(10));
    }

    @Test
    void aRunThatIsContinuedCountsWhatWasCopiedBefore() {
        afterTenMinutes = rig::detach;
        assertThat(run(DataRate.ofBytesPerSecond(2_500_000)).describe()).contains("1 of 2 log dir moves");
        assertThat(rig.events).contains(new ReassignmentEvent.Started(2, false));
        long inFlight = cluster.logDirs.futures.values().iterator().next();
        afterTenMinutes = () -> {};
        rig.events.clear();

        assertThat(run(DataRate.ofBytesPerSecond(2_500_000)).isSuccess()).isTrue();

        assertThat(progress().getFirst().copied().bytes()).isPositive().isGreaterThanOrEqualTo(inFlight);
    }

    @Test
    void deletedRecordsAreNotLeftToCopy() {
        cluster.partitions.values().forEach(partition -> partition.copied.put(1, 50_000L));

        assertStalled(run(DataRate.ofMegabytesPerSecond(10), () -> {
            cluster.logDirs.futures.replaceAll((move, bytes) -> 10_000L);
            cluster.logDirs.caughtUp.addAll(cluster.logDirs.futures.keySet());
        }));

        assertThat(progress().getLast().copied().bytesTotal()).isEqualTo(20_000);
    }

    @Test
    void aCancelledRunCountsTheMovesThatStay() {
        afterTenMinutes = rig::cancel;

        ReassignmentResult result = run(DataRate.ofBytesPerSecond(2_500_000));

        assertThat(result.describe()).contains("CANCELLED", "1 of 2 log dir moves");
        assertThat(result.progress().inFlight()).isEmpty();
        assertThat(cluster.logDirs.futures).isEmpty();
    }

    private long seconds() {
        return Duration.ofNanos(rig.time.nanos() - began).toSeconds();
    }

    private ReassignmentResult run(DataRate throttle) {
        return run(throttle, this::copy);
    }

    private ReassignmentResult run(DataRate throttle, Runnable copier) {
        rig.throttle = Optional.of(throttle);
        cluster.logDirs.moves().add(new LogDirMove("ledger", 0, 1, "/other"));
        cluster.logDirs.copyWith(copier);
        var goal = new ReassignmentGoal.ExplicitTarget(IntStream.range(0, 2)
                .mapToObj(number -> new TargetReplicas("hot", number, List.of(1, 2), List.of("/other", "any")))
                .toList());
        return rig.run(cluster, Plans.observed(cluster, goal));
    }

    private void copy() {
        long now = rig.time.nanos();
        long size = 300_000_000 + (long) ((now - began) / 1e9 * INFLOW);
        cluster.partitions.values().forEach(partition -> partition.copied.put(1, size));
        Map<LogDirMove, Long> futures = cluster.logDirs.futures;
        String rate = cluster.throttles.set().getOrDefault(BROKER, Map.of()).getOrDefault(LOG_DIR_RATE, "0");
        long more = (long) ((now - copiedAt) / 1e9 * Long.parseLong(rate));
        copiedAt = now;
        futures.keySet().stream().findFirst().ifPresent(move -> {
            // Kafka throttles only after the first fetch.
            if (futures.merge(move, more, (had, add) -> had + add + (had == 0 ? 1_000_000 : 0)) >= size) {
                futures.remove(move);
                cluster.logDirs.moves().add(move);
            }
        });
        if (now - began > Duration.ofMinutes(10).toNanos()) {
            afterTenMinutes.run();
        }
    }

    private List<ReassignmentProgress> progress() {
        return rig.events.stream()
                .filter(ReassignmentEvent.Advanced.class::isInstance)
                .map(event -> ((ReassignmentEvent.Advanced) event).progress())
                .toList();
    }

    private List<String> holding() {
        return rig.events.stream()
                .filter(ReassignmentEvent.Holding.class::isInstance)
                .flatMap(event -> ((ReassignmentEvent.Holding) event).reasons().stream())
                .toList();
    }
}
