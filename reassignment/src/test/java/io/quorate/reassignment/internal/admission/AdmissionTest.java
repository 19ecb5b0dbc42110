// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.LogDir;
import io.quorate.reassignment.internal.admission.Admission.Candidate;
import io.quorate.reassignment.internal.admission.Admission.Urgency;
import io.quorate.reassignment.internal.admission.HealthGate.Opening;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** What may start now: from values to values. */
class AdmissionTest {
    private static final TopicPartition ORDERS_0 = new TopicPartition("orders", 0);
    private static final long SECOND = 1_000_000_000L;

    private final Slots three = slots(new Slots.PerBroker(3, false), 20, 500);

    @Test
    void spreadsStartsOverBrokersAndTakesRepairsFirst() {
        List<Candidate> candidates = new ArrayList<>();
        for (int move = 0; move < 6; move++) {
            candidates.add(candidate(move, 1, 4, 100 << 20, Urgency.USUAL));
        }
        candidates.add(candidate(6, 2, 5, 100 << 20, Urgency.USUAL));
        candidates.add(candidate(7, 3, 4, 100 << 20, Urgency.REPAIR));

        List<Candidate> chosen = choose(candidates, new Traffic(three), 100);

        assertThat(chosen).extracting(Candidate::move).startsWith(7).contains(6).hasSize(4);
        assertThat(choose(candidates, new Traffic(three), 2)).hasSize(2);
        assertThat(choose(candidates, new Traffic(three.halved()), 100)).hasSize(2);
    }

    @Test
    void takesNoSlotForWhatComesWithOneFetchButForWhatNobodyKnows() {
        List<Candidate> small = new ArrayList<>();
        List<Candidate> unknown = new ArrayList<>();
        for (int move = 0; move < 40; move++) {
            small.add(candidate(move, 1, 4, 1_000, Urgency.USUAL));
            unknown.add(candidate(move, 1, 4, -1, Urgency.USUAL));
        }

        assertThat(choose(small, new Traffic(three), 100)).hasSize(40);
        assertThat(choose(unknown, new Traffic(three), 100)).hasSize(3);
        Slots cluster = slots(new Slots.PerBroker(50, false), 10, 30);
        assertThat(choose(small, new Traffic(cluster), 100)).hasSize(30);
        assertThat(choose(unknown, new Traffic(cluster), 100)).hasSize(10);
    }

    @Test
    void countsAReplicaByItsBytesUnlessANumberOfReplicasWasSet() {
        List<Candidate> quarters = Collections.nCopies(40, candidate(0, 1, 4, 16 << 20, Urgency.USUAL));

        assertThat(choose(quarters, new Traffic(three), 100)).hasSize(12);
        assertThat(choose(quarters, new Traffic(slots(new Slots.PerBroker(3, true), 20, 500)), 100))
                .hasSize(3);
    }

    @Test
    void opensTheGateOnlyAfterASecondOfGoodLooks() {
        HealthGate gate = HealthGate.open().after(Set.of(ORDERS_0), Set.of(), 0);
        assertThat(gate.opening()).isEqualTo(Opening.CLOSED);
        assertThat(gate.reasons()).containsExactly("orders-0 is under min.insync.replicas; no new moves are started");

        gate = gate.after(Set.of(), Set.of(), SECOND);
        assertThat(gate.opening()).isEqualTo(Opening.CLOSED);
        assertThat(gate.after(Set.of(ORDERS_0), Set.of(), SECOND + 1)
                        .after(Set.of(), Set.of(), 2 * SECOND)
                        .opening())
                .isEqualTo(Opening.CLOSED);

        gate = gate.after(Set.of(), Set.of(), 2 * SECOND);
        assertThat(gate.opening()).isEqualTo(Opening.OPEN);
        assertThat(gate.after(Set.of(), Set.of(ORDERS_0), 3 * SECOND).opening()).isEqualTo(Opening.HALF);
    }

    @Test
    void knowsForGoneWhoWasGoneBeforeThoughALookShowsThemOnceMore() {
        BrokerWatch brokers = new BrokerWatch(Set.of(3), Duration.ofSeconds(30));
        brokers.recordPoll(Set.of(1, 2, 3), 0);
        assertThat(brokers.lost(Set.of(3))).isEmpty();
        brokers.recordPoll(Set.of(1, 2), SECOND);
        assertThat(brokers.lost(Set.of(3))).containsExactly(3);

        brokers.recordPoll(Set.of(1, 2, 3), 2 * SECOND);
        brokers.recordPoll(Set.of(1, 2, 3), 8 * SECOND);
        brokers.recordPoll(Set.of(1, 2), 9 * SECOND);
        assertThat(brokers.lost(Set.of(3))).isEmpty();
    }

    @Test
    void takesCordonedLogDirsNeitherForRoomNorForAnObstacle() {
        LogDir full = dir("/full", 10, true);
        LogDir large = dir("/large", 1_000_000, true);

        assertThat(refusal(Map.of(1, List.of(full, dir("/open", 1_000, false)))))
                .isEmpty();
        assertThat(refusal(Map.of(1, List.of(large, dir("/open", 10, false))))).isPresent();
        // Where all are cordoned the broker takes any: a partition may have to go back there.
        assertThat(refusal(Map.of(1, List.of(large)))).isEmpty();
        assertThat(refusal(Map.of(1, List.of(full)))).isPresent();
    }

    @Test
    void onlyTheLogDirThatThePlanChoseNeedsRoom() {
        var dirs =
                Map.of(1, List.of(dir("/full", 10, false), dir("/open", 1_000, false), dir("/cordoned", 1_000, true)));

        assertThat(List.of("/full", "/open", "/cordoned", "/gone"))
                .filteredOn(path -> refusal(dirs, Optional.of(path)).isEmpty())
                .containsExactly("/open");
    }

    @Test
    void anythingFitsOnABrokerThatReportsNoSpace() {
        assertThat(refusal(Map.of(1, List.of(new LogDir("/old", Optional.empty(), Optional.empty(), Map.of())))))
                .isEmpty();
        assertThat(refusal(Map.of())).as("a broker that did not answer").isPresent();
    }

    private static Optional<String> refusal(Map<Integer, List<LogDir>> dirs) {
        return refusal(dirs, Optional.empty());
    }

    private static Optional<String> refusal(Map<Integer, List<LogDir>> dirs, Optional<String> chosen) {
        DiskLedger ledger = new DiskLedger(dirs, Map.of());
        return ledger.refusal(ledger.copy(ORDERS_0, 1, chosen, 100L << 20));
    }

    private static LogDir dir(String path, long freeMebibytes, boolean cordoned) {
        return new LogDir(
                path,
                Optional.empty(),
                Optional.of(new LogDir.Space(1L << 40, freeMebibytes << 20)),
                cordoned,
                Map.of());
    }

    private static Candidate candidate(int move, int leader, int to, long bytes, Urgency urgency) {
        return new Candidate(move, List.of(leader), List.of(to), leader, List.of(to), bytes, urgency);
    }

    private static List<Candidate> choose(List<Candidate> candidates, Traffic traffic, int most) {
        return Admission.choose(candidates, traffic, most, _ -> true);
    }

    private static Slots slots(Slots.PerBroker eachWay, int partitions, int withSmall) {
        return new Slots(eachWay, eachWay, partitions, withSmall, Long.MAX_VALUE);
    }
}
