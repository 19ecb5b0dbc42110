// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.load.internal.history.OutcomeLog.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SkippedItemsTest {
    private final Ledger ledger = new Ledger(101, 1, 0);
    private final SkippedItems skipped = new SkippedItems(ledger);
    private final SimulatedWaiter waiter = new SimulatedWaiter();
    private final List<Output.Entry> output = new ArrayList<>();
    private long now;

    private int put(Outcome outcome) {
        Item item = ledger.addNextItem(0, ++now).orElseThrow();
        ledger.recordOutcome(item, outcome, now);
        return item.id();
    }

    private void deliver(int id) {
        output.add(new Output.Entry(id, 0));
        ledger.recordOutput(new Output.Content(List.copyOf(output), false), ++now);
    }

    private int skip(Outcome outcome) {
        int id = put(outcome);
        deliver(put(Outcome.ACKNOWLEDGED));
        return id;
    }

    private void beforeFault(Waiter.Condition committed) throws InterruptedException {
        skipped.awaitDeliveryOrCommit(waiter, Duration.ofSeconds(90), () -> committed);
    }

    private Set<String> gaps() {
        Evidence evidence = new Evidence();
        evidence.gaps.clear();
        skipped.judge(evidence);
        return evidence.gaps;
    }

    @Test
    void anUncommittedItemThatComesOutAfterAFaultIsAGap() throws Exception {
        int id = skip(Outcome.ACKNOWLEDGED);
        beforeFault(() -> false);
        deliver(id);

        assertThat(gaps()).singleElement().asString().contains("1 skipped item (101 ", "commit interval");
    }

    @Test
    void anItemThatNeverComesOutIsAwaitedOnceAndLeftToTheReportOfLosses() throws Exception {
        skip(Outcome.ACKNOWLEDGED);
        beforeFault(() -> false);
        beforeFault(() -> false);

        assertThat(waiter.seconds).isEqualTo(90);
        assertThat(gaps()).isEmpty();
    }

    @Test
    void aCommittedItemMayComeOutLateAsFromARetryTopic() throws Exception {
        int id = skip(Outcome.ACKNOWLEDGED);
        beforeFault(() -> waiter.seconds == 60);
        deliver(id);

        assertThat(waiter.seconds).isEqualTo(60);
        assertThat(gaps()).isEmpty();
    }

    @Test
    void aRetryThatHoldsBackTheCommitEndsTheWaitAlthoughNewItemsAreSkipped() throws Exception {
        int id = skip(Outcome.ACKNOWLEDGED);
        beforeFault(() -> {
            skip(Outcome.ACKNOWLEDGED);
            if (waiter.seconds == 30) {
                deliver(id);
            }
            return false;
        });

        assertThat(waiter.seconds).isEqualTo(31);
        assertThat(gaps()).isEmpty();
    }

    @Test
    void itemsInFlightOrNotAcceptedCostNoRequest() throws Exception {
        skip(Outcome.UNKNOWN);
        put(Outcome.ACKNOWLEDGED);

        skipped.awaitDeliveryOrCommit(waiter, Duration.ofSeconds(90), () -> {
            throw new AssertionError("The commits were read.");
        });

        assertThat(waiter.seconds).isZero();
    }
}
