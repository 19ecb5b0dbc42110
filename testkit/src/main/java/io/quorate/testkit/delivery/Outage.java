// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import io.quorate.testkit.delivery.Footprint.Partition;
import io.quorate.testkit.internal.Texts;
import io.quorate.testkit.load.WorkloadException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;

/**
 * Waits until a fault shows its effect in the cluster (a fenced broker, a new leader, an ISR below min ISR), so that the report names only
 * what happened. Also lets a fault last until input has met it. Used by {@link BrokerFaults} and {@link OutageFaults}.
 */
final class Outage {
    private static final Duration FENCING = Duration.ofSeconds(30);

    /** Fencing and the new leaders are one change of the metadata, but the broker that answers may be behind. */
    private static final Duration FAILOVER = Duration.ofSeconds(2);

    /** A partition as a broker describes it; {@code leader} is negative if it has none. */
    record Replication(int leader, List<Integer> isr, int minIsr) {}

    /** The reads of the cluster that confirm a fault. A cluster that has lost a broker may not answer, which is no error here. */
    interface View {
        /** False without an answer. */
        boolean isFenced(int broker) throws InterruptedException;

        /** All partitions of some topics; empty without an answer. */
        Map<TopicPartition, Replication> replication(List<String> topics) throws InterruptedException;
    }

    private final Waiter waiter;
    private final View view;

    Outage(Waiter waiter, View view) {
        this.waiter = waiter;
        this.view = view;
    }

    void awaitFenced(int killed) throws InterruptedException {
        if (!waiter.await(FENCING, () -> view.isFenced(killed))) {
            throw new WorkloadException(
                    "Broker " + killed + " was killed, but not fenced within " + Texts.seconds(FENCING)
                            + ", so no failover was tested. Lower the brokers' session timeout.",
                    null);
        }
    }

    /**
     * Waits briefly for the partitions of a fenced broker to get another leader, and returns those for which none was observed. That is no
     * error: the broker may have been alone in the ISR.
     */
    List<TopicPartition> awaitFailoverAndReturnStuck(int killed, List<Partition> led) throws InterruptedException {
        Map<TopicPartition, String> pending =
                awaitEach(FAILOVER, led, now -> now.leader() >= 0 && now.leader() != killed);
        return led.stream()
                .filter(partition -> !partition.isReplicated() || pending.containsKey(partition.name()))
                .map(Partition::name)
                .toList();
    }

    /** Waits until each partition of a fenced broker is below min ISR. One without other replicas is offline, which needs no proof. */
    void awaitBelowMinIsr(int killed, List<Partition> hosted) throws InterruptedException {
        Map<TopicPartition, String> pending =
                awaitEach(FENCING, hosted, now -> now.isr().size() < now.minIsr());
        if (!pending.isEmpty()) {
            throw new WorkloadException(
                    "Broker " + killed + " was killed, but " + Texts.count(pending.size(), "partition")
                            + " did not fall below min ISR within " + Texts.seconds(FENCING) + ": "
                            + Texts.list(pending.values())
                            + ". Check that nothing else changes min.insync.replicas or the replicas during the check.",
                    null);
        }
    }

    /** Returns the replicated partitions that did not reach a state in time, each with what was last seen. */
    private Map<TopicPartition, String> awaitEach(
            Duration atMost, List<Partition> partitions, Predicate<Replication> expected) throws InterruptedException {
        Map<TopicPartition, String> pending = new LinkedHashMap<>();
        partitions.stream()
                .filter(Partition::isReplicated)
                .forEach(partition -> pending.put(partition.name(), partition.name() + " could not be described"));
        if (pending.isEmpty()) {
            return pending;
        }
        List<String> topics =
                pending.keySet().stream().map(TopicPartition::topic).distinct().toList();
        waiter.await(atMost, () -> {
            view.replication(topics).forEach((name, now) -> {
                if (expected.test(now)) {
                    pending.remove(name);
                } else {
                    pending.replace(name, name + " has ISR " + now.isr() + " and min ISR " + now.minIsr());
                }
            });
            return pending.isEmpty();
        });
        return pending;
    }

    /** What {@link #awaitBelowMinIsr} has shown, such as {@code orders-0 below min ISR and audit-0 offline}. */
    static String describeBelowMinIsr(List<Partition> hosted) {
        List<String> parts = new ArrayList<>();
        for (boolean replicated : List.of(true, false)) {
            List<TopicPartition> names = hosted.stream()
                    .filter(partition -> partition.isReplicated() == replicated)
                    .map(Partition::name)
                    .toList();
            if (!names.isEmpty()) {
                parts.add(Texts.list(names) + (replicated ? " below min ISR" : " offline"));
            }
        }
        return String.join(" and ", parts);
    }

    /** Lets a fault last. If a slow input has put nothing in by then, the duration starts again with the next item. */
    void hold(Duration duration, Waiter.Condition hadInput, Duration timeout) throws InterruptedException {
        waiter.sleep(duration);
        if (hadInput.holds()) {
            return;
        }
        if (!waiter.await(timeout, hadInput)) {
            throw new CheckRun.Incomplete(
                    "No item was put in for " + Texts.seconds(timeout) + " during a fault. Raise itemsPerSecond.");
        }
        waiter.sleep(duration);
    }
}
