// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.testkit.delivery.Footprint.Partition;
import io.quorate.testkit.delivery.Outage.Replication;
import io.quorate.testkit.load.WorkloadException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** Broker 1 has been killed. */
class OutageTest {
    private static final Partition ORDERS = partition("orders", 1, 2, 3);
    private static final Partition INVOICES = partition("invoices", 1, 2, 3);
    private static final Partition AUDIT = partition("audit", 1);
    private static final Duration FAULT = Duration.ofSeconds(4);
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final SimulatedWaiter waiter = new SimulatedWaiter();
    private final Map<TopicPartition, Replication> described = new HashMap<>();
    private long answersFrom;

    private final Outage outage = new Outage(waiter, new Outage.View() {
        @Override
        public boolean isFenced(int broker) {
            return broker == 1 && waiter.seconds >= answersFrom;
        }

        @Override
        public Map<TopicPartition, Replication> replication(List<String> topics) {
            return waiter.seconds >= answersFrom ? described : Map.of();
        }
    });

    private static Partition partition(String topic, Integer... replicas) {
        return new Partition(new TopicPartition(topic, 0), 1, List.of(replicas), 10);
    }

    @Test
    void aBrokerThatIsNeverFencedFailsTheCheck() {
        answersFrom = Long.MAX_VALUE;

        assertThatThrownBy(() -> outage.awaitFenced(1))
                .isInstanceOf(WorkloadException.class)
                .hasMessage("Broker 1 was killed, but not fenced within 30 s, so no failover was tested."
                        + " Lower the brokers' session timeout.");
    }

    @Test
    void aSlowClusterIsWaitedFor() throws Exception {
        described.put(ORDERS.name(), new Replication(2, List.of(2, 3), 3));

        answersFrom = 25;
        outage.awaitFenced(1);
        answersFrom = 50;
        outage.awaitBelowMinIsr(1, List.of(ORDERS));

        assertThat(waiter.seconds).isEqualTo(50);
    }

    @Test
    void anIsrThatDoesNotShrinkOrAMinIsrThatWasLoweredAgainFailsTheCheck() {
        described.put(ORDERS.name(), new Replication(2, List.of(1, 2, 3), 3));
        described.put(INVOICES.name(), new Replication(2, List.of(2, 3), 2));

        assertThatThrownBy(() -> outage.awaitBelowMinIsr(1, List.of(ORDERS, INVOICES)))
                .isInstanceOf(WorkloadException.class)
                .hasMessageStartingWith("Broker 1 was killed, but 2 partitions did not fall below min ISR within 30 s:"
                        + " orders-0 has ISR [1, 2, 3] and min ISR 3, invoices-0 has ISR [2, 3] and min ISR 2.");
    }

    @Test
    void aPartitionThatCannotBeDescribedIsNotTakenToBeBelowMinIsr() {
        described.put(ORDERS.name(), new Replication(2, List.of(2, 3), 3));

        assertThatThrownBy(() -> outage.awaitBelowMinIsr(1, List.of(ORDERS, INVOICES)))
                .hasMessageContaining(
                        "1 partition did not fall below min ISR within 30 s: invoices-0 could not be described.");
    }

    @Test
    void aPartitionWithOneReplicaIsReportedAsOffline() throws Exception {
        described.put(ORDERS.name(), new Replication(2, List.of(2, 3), 3));
        described.put(AUDIT.name(), new Replication(-1, List.of(1), 1));

        outage.awaitBelowMinIsr(1, List.of(AUDIT, ORDERS));

        assertThat(Outage.describeBelowMinIsr(List.of(AUDIT, ORDERS)))
                .isEqualTo("orders-0 below min ISR and audit-0 offline");
        assertThat(Outage.describeBelowMinIsr(List.of(AUDIT))).isEqualTo("audit-0 offline");
    }

    @Test
    void onlyAnotherLeaderCountsAsAFailover() throws Exception {
        Partition stale = partition("stale", 1, 2);
        described.put(ORDERS.name(), new Replication(2, List.of(2, 3), 2));
        described.put(INVOICES.name(), new Replication(-1, List.of(1), 1));
        described.put(stale.name(), new Replication(1, List.of(1, 2), 1));

        assertThat(outage.awaitFailoverAndReturnStuck(1, List.of(ORDERS, INVOICES, AUDIT, stale)))
                .containsExactly(INVOICES.name(), AUDIT.name(), stale.name());
    }

    @Test
    void aFaultIsExtendedOnlyIfNoItemHasCrossedIt() throws Exception {
        outage.hold(FAULT, () -> true, TIMEOUT);
        assertThat(waiter.seconds).isEqualTo(4);

        outage.hold(FAULT, () -> waiter.seconds >= 20, TIMEOUT);
        assertThat(waiter.seconds).isEqualTo(24);

        assertThatThrownBy(() -> outage.hold(FAULT, () -> false, TIMEOUT))
                .hasMessage("No item was put in for 90 s during a fault. Raise itemsPerSecond.");
    }
}
