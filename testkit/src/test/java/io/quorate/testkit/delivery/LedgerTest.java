// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.architecture.Golden;
import io.quorate.testkit.load.internal.history.OutcomeLog.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class LedgerTest {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private final Ledger ledger = new Ledger(101, 2, 0);
    private final List<Output.Entry> output = new ArrayList<>();
    private final List<DeliveryReport.Phase> phases = new ArrayList<>();
    private final Evidence evidence = new Evidence();
    private long now;

    private int put(int key, Outcome outcome) {
        Item item = ledger.addNextItem(key, now).orElseThrow();
        ledger.recordOutcome(item, outcome, now);
        return item.id();
    }

    private int accept(int key) {
        return put(key, Outcome.ACKNOWLEDGED);
    }

    private void deliver(long... ids) {
        for (long id : ids) {
            output.add(new Output.Entry(id, 0));
        }
        ledger.recordOutput(new Output.Content(List.copyOf(output), false), now);
        now += SECOND;
    }

    private void fault(DeliveryFault fault, String detail) {
        ledger.beginFaultPhase(fault.name(), now);
        phases.add(new DeliveryReport.Phase(fault.name(), true, detail));
    }

    private DeliveryReport report() {
        ledger.endStallMeasurement(now);
        return new DeliveryReport(ledger, evidence, 7, phases, Optional.empty());
    }

    @Test
    void theReportHasTheSameDigitsInEveryLocale() {
        deliver(accept(0), accept(1));
        Locale machine = Locale.getDefault(Locale.Category.FORMAT);
        Locale.setDefault(Locale.Category.FORMAT, Locale.forLanguageTag("ar-EG"));
        try {
            assertThat(report().describe()).contains("2 accepted, 0 unknown, 0 lost");
        } finally {
            Locale.setDefault(Locale.Category.FORMAT, machine);
        }
    }

    @Test
    void aFailureNamesTheItemsTheFaultAndTheCause() {
        evidence.waited = Duration.ofSeconds(90);
        deliver(accept(0), accept(1));
        int inFlight = accept(0);
        fault(DeliveryFault.KILL_LEADER, "killed broker 2, the leader of orders-0");
        now += 3 * SECOND;
        deliver(accept(0), accept(1));
        RecordMetadata twice = new RecordMetadata(new TopicPartition("orders", 0), 2, 0, 0, 0, 0);
        ledger.recordInputMetadata(new Item(inFlight, "key-0"), twice);
        ledger.recordInputMetadata(new Item(inFlight + 1, "key-0"), twice);
        fault(DeliveryFault.LOST_COMMIT, "took back the last commits of shop");
        deliver(101, 102, accept(0), accept(1));
        evidence.gaps.retainAll(List.of(Evidence.FAILED_SEND));
        evidence.kills++;
        evidence.observedEffects.add("commits of shop were taken back");
        DeliveryReport report = report();

        assertThat(report.lost())
                .singleElement()
                .extracting(lost -> lost.item().id(), DeliveryReport.Problem::fault)
                .containsExactly(inFlight, "KILL_LEADER");
        assertThat(report.longestStall())
                .isEqualTo(new DeliveryReport.Stall(Duration.ofSeconds(3), "key-0", "KILL_LEADER"));
        assertThat(report.timelineSvg()).contains("key-1", "LOST_COMMIT", "1 lost, 1 duplicated");
        report.assertOrderedByKey().assertNoStallLongerThan(Duration.ofSeconds(3));
        assertThatThrownBy(() -> report.assertNoStallLongerThan(Duration.ofSeconds(2)))
                .hasMessageContaining("found 3 s for key-0 during KILL_LEADER");
        assertThatThrownBy(report::assertExactlyOnce)
                .satisfies(error -> Golden.assertGolden("delivery-failure", String.valueOf(error.getMessage())));
    }

    @Test
    void onlyAnAcceptedItemIsWaitedFor() {
        put(0, Outcome.UNKNOWN);
        int late = accept(0);
        deliver(accept(0));
        assertThat(ledger.hasMissing()).isTrue();

        deliver(late);
        assertThat(ledger.hasMissing()).isFalse();
    }

    @Test
    void anUnknownItemMayBeMissingOrLateButNotDuplicated() {
        put(0, Outcome.UNKNOWN);
        int late = put(0, Outcome.UNKNOWN);
        deliver(accept(0), late);
        assertThat(ledger.problems()).isEmpty();

        deliver(late);

        DeliveryReport report = report().assertAtLeastOnce().assertOrderedByKey();
        assertThat(report.unknown()).isEqualTo(2);
        assertThatThrownBy(report::assertExactlyOnce).hasMessageContaining("found 1 duplicated");
    }

    @Test
    void theOrderCountsOnlyWithinAKey() {
        int first = accept(0);
        int other = accept(1);
        deliver(other, first);
        assertThat(ledger.problems()).isEmpty();

        int earlier = accept(0);
        deliver(accept(0), earlier);

        assertThatThrownBy(report().assertExactlyOnce()::assertOrderedByKey)
                .hasMessageContaining("1 reordered before any fault: item " + earlier);
    }

    @Test
    void aKeyInSeveralPartitionsHasNoOrder() {
        output.add(new Output.Entry(accept(0), 1));
        deliver(accept(0));

        assertThatThrownBy(report().assertExactlyOnce()::assertOrderedByKey)
                .hasMessageContaining("key-0 are in several partitions");
    }

    @Test
    void eachOutputTopicHasItsOwnOrderAndAnItemInTwoIsDuplicated() {
        int dead = accept(0);
        output.add(new Output.Entry(accept(0), "invoices", 3));
        output.add(new Output.Entry(dead, "dlt", 0));
        deliver();
        report().assertExactlyOnce().assertOrderedByKey();

        output.add(new Output.Entry(dead, "invoices", 3));
        deliver();

        assertThat(report().duplicated()).hasSize(1);
    }

    @Test
    void aSetProvesNeitherExactlyOnceNorOrder() throws Exception {
        ledger.recordOutput(Output.of(() -> Set.of(accept(0))).read(), now);

        DeliveryReport report = report().assertAtLeastOnce();
        assertThatThrownBy(report::assertExactlyOnce).hasMessageContaining("is a Set");
        assertThatThrownBy(report::assertOrderedByKey).hasMessageContaining("is a Set");
    }

    @Test
    void aRowThatDisappearsIsLostAndOtherIdsAreIgnored() {
        int id = accept(0);
        deliver(id);
        output.clear();
        deliver(7, 7);

        assertThat(report().problems())
                .singleElement()
                .isEqualTo(report().lost().get(0));
    }

    @Test
    void anAbortedItemMustNotBeDelivered() {
        put(0, Outcome.ABORTED);
        deliver(put(0, Outcome.ABORTED));

        assertThatThrownBy(report()::assertAtLeastOnce).hasMessageContaining("found 1 aborted but delivered.");
    }

    @Test
    void onlyItemsBeforeTheFirstDeliveryOfTheirKeyAreExcused() {
        accept(0);
        deliver(accept(0), accept(1));
        int dropped = accept(0);
        deliver(accept(0));

        ledger.excuseStartUp();

        assertThat(report().lost()).extracting(lost -> lost.item().id()).containsExactly(dropped);
    }

    @Test
    void itemsThatOverlapHaveAnOrderOnlyIfTheyWereHandedOverInOrder() {
        Item first = ledger.addNextItem(0, now).orElseThrow();
        Item second = ledger.addNextItem(0, now + 1).orElseThrow();
        ledger.recordOutcome(first, Outcome.ACKNOWLEDGED, now + 2);
        ledger.recordOutcome(second, Outcome.ACKNOWLEDGED, now + 2);
        deliver(second.id(), first.id());
        assertThat(ledger.problems()).isEmpty();
        assertThat(ledger.isInOrder()).isFalse();

        ledger.markHandedOverInOrder(first);

        assertThat(report().reordered())
                .extracting(DeliveryReport.Problem::item)
                .containsExactly(first);
    }

    @Test
    void aLossDuringAFaultOfTheTestsOwnHasNoLikelyCause() {
        ledger.beginFaultPhase("database down", now);
        accept(0);
        deliver(accept(0));

        assertThatThrownBy(report()::assertAtLeastOnce)
                .hasMessageContaining("1 lost during database down")
                .hasMessageNotContainingAny("Likely cause", "Seen:");
    }

    @Test
    void neitherAcksNorAFailedSendAreBlamedWithoutEvidence() {
        for (DeliveryFault fault : DeliveryFault.values()) {
            fault(fault, "injected");
            accept(0);
            deliver(accept(0));
        }
        assertThatThrownBy(report()::assertAtLeastOnce).hasMessageNotContainingAny("Likely cause", "acks", "rejected");

        evidence.rejections.add("FAILED_SENDS");

        assertThatThrownBy(report()::assertAtLeastOnce)
                .message()
                .containsPattern("1 lost during FAILED_SENDS: item \\d+\n  Seen: the brokers rejected sends");
    }

    @Test
    void anEarlyCommitIsBlamedOnlyIfOneWasSeen() {
        fault(DeliveryFault.RESTART_APPLICATION, "killed the application");
        TopicPartition orders = new TopicPartition("orders", 0);
        ledger.recordInputMetadata(new Item(accept(0), "key-0"), new RecordMetadata(orders, 5, 0, 0, 0, 0));
        ledger.recordCommits(Map.of(orders, 5L), now);
        ledger.markEarlyCommits(now + SECOND);
        assertThatThrownBy(report()::assertAtLeastOnce).hasMessageNotContainingAny("Likely cause", "Seen:");

        ledger.recordCommits(Map.of(orders, 6L), now);
        ledger.markEarlyCommits(now + SECOND);

        assertThatThrownBy(report()::assertAtLeastOnce)
                .hasMessageContaining("committed while they were not in the output");
    }

    @Test
    void anOutageIsNotBlamedIfTheApplicationExitsAndLosesItemsAtEveryRestart() {
        fault(DeliveryFault.FAILED_SENDS, "the brokers rejected sends to invoices");
        evidence.rejections.add("FAILED_SENDS");
        evidence.exits++;
        accept(0);
        deliver(accept(0));
        fault(DeliveryFault.RESTART_APPLICATION, "killed the application");
        accept(0);
        deliver(accept(0));

        assertThatThrownBy(report()::assertAtLeastOnce)
                .hasMessageContaining("2 lost")
                .hasMessageNotContainingAny("Likely cause", "Seen:");
    }

    @Test
    void aReorderingBelongsToTheFaultDuringWhichTheItemWasOvertaken() {
        fault(DeliveryFault.FAILED_SENDS, "the brokers rejected sends to invoices");
        int late = accept(0);
        deliver(accept(0));
        fault(DeliveryFault.KILL_LEADER, "killed broker 2");
        deliver(late);

        assertThat(report().reordered()).map(DeliveryReport.Problem::fault).containsExactly("FAILED_SENDS");
    }

    @Test
    void anApplicationIsBehindWhileItDeliversOldItems() {
        int old = accept(0);
        now += 40 * SECOND;
        assertThat(ledger.isBehind(Duration.ofSeconds(30), now)).isFalse();

        deliver(old);

        assertThat(ledger.isBehind(Duration.ofSeconds(30), now)).isTrue();
        assertThat(ledger.isBehind(Duration.ofSeconds(30), now + 31 * SECOND)).isFalse();
    }

    @Test
    void theWaitForGroupsToEmptyIsNoStall() {
        fault(DeliveryFault.LOST_COMMIT, "took back the last commits of shop");
        now += 52 * SECOND;
        ledger.excludeFromStalls("LOST_COMMIT", Duration.ofSeconds(50));
        deliver(accept(0), accept(1));

        assertThat(report().longestStall().duration()).isEqualTo(Duration.ofSeconds(2));
    }

    @Test
    void aCallInProgressCrossesAFault() {
        accept(0);
        assertThat(ledger.countCallsInProgress(SECOND, 2 * SECOND)).isZero();

        assertThat(ledger.addNextItem(1, now)).isPresent();
        assertThat(ledger.countCallsInProgress(SECOND, 2 * SECOND)).isOne();
    }
}
