// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.report;

import io.quorate.reassignment.plan.BrokerLoad;
import io.quorate.reassignment.plan.MoveReason;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.TrafficRates;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What a report shows of a plan, counted once: brokers by rack, reasons, and where copies come from and go to. */
final class PlanFigures {
    private static final int MOST_ROWS = 32;
    private static final String OFFLINE = "offline";

    private final ReassignmentPlan plan;
    private final List<Row> rows;
    private final Map<MoveReason, Integer> reasons = new EnumMap<>(MoveReason.class);
    private final boolean sizesKnown;
    private int leadersChanged;
    private int dropped;

    /** What a broker stores, and its traffic in bytes per second with replication; 0 without rates. */
    record Load(BrokerLoad stored, long bytesIn, long bytesOut) {}

    /**
     * A broker before and after.
     *
     * @param status how it stands in the plan, in a word or two; empty for a usual one
     */
    record Row(Load before, Load after, String status) {
        int broker() {
            return before.stored().broker();
        }

        String rack() {
            return before.stored().rack() == null ? "no rack" : before.stored().rack();
        }

        /** Whether the broker is neither offline nor emptied by the plan. */
        boolean stays() {
            return !status.equals(OFFLINE)
                    && (before.stored().replicas() == 0 || after.stored().replicas() > 0);
        }
    }

    PlanFigures(ReassignmentPlan plan) {
        this.plan = plan;
        this.rows = rows(plan);
        this.sizesKnown = sizesKnown(plan.before());
        plan.reasons().forEach(reason -> reasons.merge(reason, 1, Integer::sum));
        for (PartitionMove move : plan.moves()) {
            leadersChanged += Objects.equals(move.from().getFirst(), move.to().getFirst()) ? 0 : 1;
            dropped += move.removing().size();
        }
    }

    private static boolean sizesKnown(ReplicaMap map) {
        for (int partition = 0; partition < map.partitionCount(); partition++) {
            if (map.size(partition) != ReplicaMap.UNKNOWN_SIZE) {
                return true;
            }
        }
        return false;
    }

    private static List<Row> rows(ReassignmentPlan plan) {
        List<Load> before = loads(plan, plan.before());
        List<Load> after = loads(plan, plan.after());
        List<Row> rows = new ArrayList<>();
        for (int i = 0; i < before.size(); i++) {
            rows.add(new Row(before.get(i), after.get(i), status(plan, i)));
        }
        rows.sort(Comparator.comparing(Row::rack, PlanFigures::compareNaturally).thenComparingInt(Row::broker));
        return rows;
    }

    private static List<Load> loads(ReassignmentPlan plan, ReplicaMap placement) {
        List<BrokerLoad> stored = placement.loads();
        List<TrafficRates.BrokerTraffic> traffic =
                plan.request().traffic().orElse(TrafficRates.of(Map.of())).byBroker(placement);
        return IntStream.range(0, stored.size())
                .mapToObj(i -> new Load(
                        stored.get(i),
                        Math.round(traffic.get(i).bytesIn()),
                        Math.round(traffic.get(i).bytesOut())))
                .toList();
    }

    private static String status(ReassignmentPlan plan, int index) {
        return switch (plan.before().brokers().get(index).status()) {
            case AVAILABLE -> "";
            case NOT_RECEIVING -> "not receiving";
            case OFFLINE -> OFFLINE;
        };
    }

    /** rack-2 comes before rack-10. */
    static int compareNaturally(String one, String other) {
        String a = one.replaceAll("\\d+$", "");
        String b = other.replaceAll("\\d+$", "");
        boolean alike = a.equals(b) && one.length() != other.length();
        return alike ? Integer.compare(one.length(), other.length()) : one.compareTo(other);
    }

    ReassignmentPlan plan() {
        return plan;
    }

    /** All brokers, by rack and id. */
    List<Row> rows() {
        return rows;
    }

    Map<MoveReason, Integer> reasons() {
        return reasons;
    }

    boolean sizesKnown() {
        return sizesKnown;
    }

    boolean trafficKnown() {
        return plan.request().traffic().isPresent();
    }

    /** The measures for which the plan has data. */
    List<Measure> measures() {
        return Stream.of(Measure.values())
                .filter(measure -> measure.isRate() ? trafficKnown() : measure != Measure.DISK || sizesKnown)
                .toList();
    }

    int leadersChanged() {
        return leadersChanged;
    }

    int dropped() {
        return dropped;
    }

    /** Counts the copies by broker, or by rack if there are too many brokers to draw. Empty if there are too many racks as well. */
    Flow flow() {
        boolean ofRacks = rows.size() > MOST_ROWS;
        List<String> names = ofRacks
                ? rows.stream().map(Row::rack).distinct().toList()
                : rows.stream().map(row -> String.valueOf(row.broker())).toList();
        if (names.size() > MOST_ROWS) {
            return new Flow(List.of(), true);
        }
        Map<Integer, Integer> placeOf = new HashMap<>();
        for (Row row : rows) {
            placeOf.put(row.broker(), names.indexOf(ofRacks ? row.rack() : String.valueOf(row.broker())));
        }
        Flow flow = new Flow(names, ofRacks);
        int partition = 0;
        for (PartitionMove move : plan.moves()) {
            // Moves and partitions are in the same order, so one pass finds the index of each moved partition.
            while (!plan.before().name(partition).equals(move.partition())) {
                partition++;
            }
            List<Integer> removed = move.removing();
            List<Integer> added = move.adding();
            // Pair each added replica with a removed one. Any further one counts as copied from the former preferred
            // leader.
            for (int i = 0; i < added.size(); i++) {
                int from = placeOf.getOrDefault(
                        i < removed.size() ? removed.get(i) : move.from().getFirst(), 0);
                int to = placeOf.getOrDefault(added.get(i), 0);
                flow.add(from, to, Math.max(0, plan.before().size(partition)));
            }
        }
        return flow;
    }
}
