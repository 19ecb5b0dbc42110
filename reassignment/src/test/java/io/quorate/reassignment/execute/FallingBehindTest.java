// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.execute.PartitionModel.Rules;
import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.TrafficRates;
import io.quorate.reassignment.progress.ReassignmentEvent;
import io.quorate.reassignment.progress.ReassignmentProgress;
import io.quorate.reassignment.throttle.DataRate;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A follower of a partition with three replicas moves while producers write 40 MB/s. */
@Tag("sweep")
class FallingBehindTest {
    private static final TopicPartition CLICKS = new TopicPartition("clicks", 0);
    private static final long INFLOW = 40_000_000;

    private final Rig rig = new Rig().with(builder -> builder.pollInterval(Duration.ofSeconds(2)));
    private final ControllerModel cluster =
            new ControllerModel(Rules.FROM_4_3, 1, 2, 3, 4).topic("clicks", 1, List.of(List.of(1, 2, 3)));
    private final QuotaModel quota;
    private final ReassignmentPlan plan;

    FallingBehindTest() {
        PartitionModel partition = new PartitionModel(List.of(1, 2, 3), 40_000_000_000L);
        cluster.partitions.put(CLICKS, partition);
        quota = new QuotaModel(cluster, partition, rig.time, INFLOW);
        plan = ReassignmentPlanner.plan(
                ControllerModel.CLUSTER,
                Plans.map(cluster),
                ReassignmentRequest.builder(ReassignmentGoal.replaceBroker(3, 4))
                        .traffic(TrafficRates.of(Map.of(CLICKS, new TrafficRates.Rate(INFLOW, 0))))
                        .build());
    }

    /** The first rate in a text, in decimal units. */
    static Optional<DataRate> rateIn(String text) {
        return Pattern.compile("[0-9.]+ [kM]B/s")
                .matcher(text)
                .results()
                .findFirst()
                .map(found -> DataRate.parse(found.group()));
    }

    @Test
    void theThrottleOfThePlanFinishesInTheTimeThatThePlanAndTheRunEstimate() {
        String advice = plan.copyAdvice().get(1);
        rig.throttle = rateIn(advice);

        ReassignmentResult result = rig.run(cluster, plan).throwIfFailed();

        assertThat(advice).contains("At 180 MB/s", "about 12 min");
        assertThat(result.took()).isBetween(Duration.ofMinutes(10), Duration.ofMinutes(12));
        assertThat(reported()).isEmpty();
        ReassignmentProgress half = result.timeline().get(result.timeline().size() / 2);
        Duration left =
                result.took().minus(Duration.between(result.timeline().get(0).at(), half.at()));
        assertThat(half.eta().orElseThrow()).isBetween(left.multipliedBy(2).dividedBy(3), left.multipliedBy(2));
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 116})
    void aCopyThatFallsBehindIsReportedWithTheRateThatItNeedsAndHasNoEstimatedEnd(int megabytes) {
        rig.throttle = Optional.of(DataRate.ofMegabytesPerSecond(megabytes));

        after(Duration.ofMinutes(20), rig::detach);

        ReassignmentResult result = rig.run(cluster, plan);

        assertThat(result.outcome()).isEqualTo(Outcome.DETACHED);
        assertThat(reported())
                .hasSizeBetween(18, 22)
                .allSatisfy(rate -> assertThat(rate.bytesPerSecond()).isBetween(4 * INFLOW, 5 * INFLOW));
        assertThat(rig.events).hasAtLeastOneElementOfType(ReassignmentEvent.Stalled.class);
        var start = result.timeline().getFirst().at();
        assertThat(result.timeline())
                .filteredOn(progress -> progress.at().isAfter(start.plusSeconds(120)))
                .isNotEmpty()
                .allMatch(progress -> progress.eta().isEmpty());
        assertThat(cluster.partition("clicks", 0).adding).containsExactly(4);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyACompleteCopyThatStaysOutOfTheIsrIsReportedAsSuchAndItIsKept(boolean frozen) {
        rig.throttle = Optional.of(DataRate.ofMegabytesPerSecond(180));
        PartitionModel partition = cluster.partition("clicks", 0);
        partition.isrFrozen = frozen;
        after(Duration.ofMinutes(30), () -> partition.isrFrozen = false);

        assertThat(rig.run(cluster, plan).outcome()).isEqualTo(Outcome.COMPLETED);
        assertThat(rig.events)
                .filteredOn(event -> event.describe().contains("has been copied"))
                .hasSize(frozen ? 1 : 0)
                .allSatisfy(event ->
                        assertThat(event.describe()).contains("broker 4 to join its ISR", "target [1, 2, 4] again"));
    }

    @Test
    void aCopyThatDoesNotGrowAtAllIsCancelledAfterTheStallTimeout() {
        rig.throttle = Optional.of(DataRate.ofBytesPerSecond(2 * INFLOW));

        ReassignmentResult result = rig.run(cluster, plan);

        assertThat(result.outcome()).isEqualTo(Outcome.INCOMPLETE);
        assertThat(result.describe()).contains("No progress for 5 min", "clicks-0 cannot keep up", "180 MB/s");
        assertThat(cluster.partition("clicks", 0).replicas).containsExactlyInAnyOrder(1, 2, 3);
    }

    @Test
    void aWritePeakThatOutlastsTheStallTimeoutDoesNotCancelTheRun() {
        rig.throttle = Optional.of(DataRate.ofMegabytesPerSecond(180));
        quota.inflow = 2 * INFLOW;
        after(Duration.ofMinutes(20), () -> quota.inflow = INFLOW);

        ReassignmentResult result = rig.run(cluster, plan);

        assertThat(result.outcome()).isEqualTo(Outcome.COMPLETED);
        assertThat(reported()).hasSizeGreaterThan(15).allMatch(rate -> rate.bytesPerSecond() > 180_000_000);
        assertThat(cluster.partition("clicks", 0).replicas).containsExactlyInAnyOrder(1, 2, 4);
    }

    @Test
    void theAdviceCountsTheCopiesThatShareTheThrottle() {
        assertThat(adviceAmongTwentyCopies(DataRate.ofMegabytesPerSecond(50)))
                .isNotEmpty()
                // Two in-sync followers and twenty equal shares, of 3 MB/s each, and half as much again.
                .allSatisfy(rate -> assertThat(rate.bytesPerSecond()).isBetween(95_000_000L, 103_000_000L));

        FallingBehindTest advised = new FallingBehindTest();
        assertThat(advised.adviceAmongTwentyCopies(reported().getFirst())).isEmpty();
        assertThat(advised.rig.events).noneMatch(ReassignmentEvent.Stalled.class::isInstance);
    }

    private List<DataRate> adviceAmongTwentyCopies(DataRate throttle) {
        cluster.topic("archive", 1, Collections.nCopies(19, List.of(1, 2, 3)));
        for (int i = 0; i < 19; i++) {
            PartitionModel partition = new PartitionModel(List.of(1, 2, 3), 40_000_000_000L);
            cluster.partitions.put(new TopicPartition("archive", i), partition);
            quota.idle.add(partition);
        }
        quota.inflow = 3_000_000;
        rig.with(builder -> builder.pollInterval(Duration.ofSeconds(2)).limits(BusyJob.atATime(20)));
        rig.throttle = Optional.of(throttle);
        after(Duration.ofMinutes(10), rig::detach);
        var request = ReassignmentRequest.builder(ReassignmentGoal.replaceBroker(3, 4))
                .build();

        rig.run(cluster, ReassignmentPlanner.plan(ControllerModel.CLUSTER, Plans.map(cluster), request));

        assertThat(cluster.partitions.values()).hasSize(20).allMatch(partition -> partition.adding.contains(4));
        return reported();
    }

    @ParameterizedTest
    @ValueSource(ints = {180, 500})
    void noThrottleIsAdvisedIfTheNetworkIsTheLimit(int megabytes) {
        rig.throttle = Optional.of(DataRate.ofMegabytesPerSecond(megabytes));
        quota.bandwidth = INFLOW / 2;
        after(Duration.ofMinutes(10), rig::detach);

        rig.run(cluster, plan);

        assertThat(reported()).isEmpty();
        assertThat(rig.events).anyMatch(event -> event.describe().contains("check the network and disks"));
    }

    @Test
    void aCopyThatRecoversSlowlyFromAPeakIsNotStalledWhileItsLagIsAboveTheLowest() {
        rig.throttle = Optional.of(DataRate.ofMegabytesPerSecond(135));
        quota.inflow = 2 * INFLOW;
        rig.on(event -> quota.inflow = event instanceof ReassignmentEvent.Stalled ? INFLOW : quota.inflow);

        assertThat(rig.run(cluster, plan).outcome()).isEqualTo(Outcome.COMPLETED);
        assertThat(rig.events)
                .filteredOn(ReassignmentEvent.Stalled.class::isInstance)
                .hasSize(1);
    }

    @Test
    void aReceiverThatFetchesNothingIsNotBlamedOnProducers() {
        rig.throttle = Optional.of(DataRate.ofMegabytesPerSecond(500));
        quota.bandwidth = 0;

        assertThat(rig.run(cluster, plan).describe())
                .contains("clicks-0 received nothing", "failed logins")
                .doesNotContain("producers");
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 180})
    void retentionNeitherHidesNorFakesProgress(int megabytes) {
        rig.throttle = Optional.of(DataRate.ofMegabytesPerSecond(megabytes));
        quota.segment = 100 * INFLOW;
        after(Duration.ofMinutes(30), rig::detach);

        assertThat(rig.run(cluster, plan).outcome()).isEqualTo(megabytes > 120 ? Outcome.COMPLETED : Outcome.DETACHED);
        assertThat(reported().isEmpty()).isEqualTo(megabytes > 120);
    }

    /** Runs an action at every event from this simulated time on. */
    private void after(Duration time, Runnable action) {
        long due = rig.time.nanos() + time.toNanos();
        rig.on(event -> {
            if (rig.time.nanos() >= due) {
                action.run();
            }
        });
    }

    private List<DataRate> reported() {
        return rig.events.stream()
                .filter(ReassignmentEvent.Holding.class::isInstance)
                .flatMap(event -> rateIn(event.describe()).stream())
                .toList();
    }
}
