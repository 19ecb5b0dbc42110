// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.report;

import io.quorate.internal.text.Text;
import io.quorate.reassignment.plan.MovementBound;
import io.quorate.reassignment.plan.MovementPolicy;
import io.quorate.reassignment.plan.ReassignmentGoal.AddBrokers;
import io.quorate.reassignment.plan.ReassignmentGoal.BalanceLeaders;
import io.quorate.reassignment.plan.ReassignmentGoal.ChangeReplicationFactor;
import io.quorate.reassignment.plan.ReassignmentGoal.Decommission;
import io.quorate.reassignment.plan.ReassignmentGoal.EmptyLogDir;
import io.quorate.reassignment.plan.ReassignmentGoal.EvacuateLeadership;
import io.quorate.reassignment.plan.ReassignmentGoal.EvenLogDirs;
import io.quorate.reassignment.plan.ReassignmentGoal.ExplicitTarget;
import io.quorate.reassignment.plan.ReassignmentGoal.MoveTopics;
import io.quorate.reassignment.plan.ReassignmentGoal.Rebalance;
import io.quorate.reassignment.plan.ReassignmentGoal.RelieveBrokers;
import io.quorate.reassignment.plan.ReassignmentGoal.RelieveDisks;
import io.quorate.reassignment.plan.ReassignmentGoal.RepairLogDirs;
import io.quorate.reassignment.plan.ReassignmentGoal.RepairRacks;
import io.quorate.reassignment.plan.ReassignmentGoal.ReplaceBroker;
import io.quorate.reassignment.plan.ReassignmentPlan;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The sentences that summarize a plan, shared by the text and HTML reports. */
final class PlanSummary {
    private static final int MOST_BROKERS = 12;

    private PlanSummary() {}

    /** What the plan was asked for. */
    static String goal(ReassignmentPlan plan) {
        return switch (plan.request().goal()) {
            case Rebalance _ -> "Rebalance all brokers";
            case AddBrokers add -> "Move replicas to new " + brokers(add.brokers());
            case Decommission gone -> "Move all replicas off " + brokers(gone.brokers());
            case ReplaceBroker replace ->
                "Replace broker " + replace.broker() + " with broker " + replace.replacement();
            case MoveTopics move ->
                "Move " + Numbers.counted(move.topics().size(), "topic") + " to " + brokers(move.brokers());
            case ChangeReplicationFactor change ->
                change.byTopic().isEmpty()
                        ? "Change the replication factor to " + change.replicationFactor()
                        : "Change replication factors";
            case RelieveBrokers relieve ->
                "Leave no broker with more than " + Numbers.percent(relieve.maxShare()) + " of its share of bytes";
            case RelieveDisks relieve -> "Leave no disk more than " + Numbers.percent(relieve.maxDiskUsage()) + " full";
            case EvenLogDirs even ->
                "Balance the log dirs of " + (even.brokers().isEmpty() ? "each broker" : brokers(even.brokers()));
            case EmptyLogDir empty -> "Empty log dir " + empty.logDir() + " of broker " + empty.broker();
            case RepairLogDirs _ -> "Replace the replicas in failed log dirs";
            case RepairRacks _ -> "Spread replicas over racks";
            case BalanceLeaders _ -> "Balance preferred leaders";
            case EvacuateLeadership evacuate -> "Move leadership off " + brokers(evacuate.brokers());
            case ExplicitTarget _ -> "Move partitions to the requested replicas";
        };
    }

    /** Says how much the plan copies. */
    static String work(PlanFigures figures) {
        ReassignmentPlan plan = figures.plan();
        if (!plan.problems().isEmpty()) {
            return "There is no valid plan";
        }
        if (plan.isEmpty()) {
            return "Nothing to do";
        }
        if (!reassigns(plan)) {
            return Numbers.counted(plan.elections().size(), "leader") + " to elect, no data is copied";
        }
        long moves = plan.bound().moves();
        if (moves == 0) {
            return figures.dropped() > 0
                    ? Numbers.counted(figures.dropped(), "replica") + " dropped, no data copied"
                    : "Only the replica order changes, no data is copied";
        }
        return Numbers.counted(moves, "replica") + " to copy"
                + (figures.sizesKnown() ? ", " + Text.bytes(plan.bound().bytes()) : "");
    }

    /** Says how close the plan is to the lower bound, or why it moves nothing. */
    static String optimality(PlanFigures figures) {
        ReassignmentPlan plan = figures.plan();
        if (!plan.problems().isEmpty()) {
            return "Nothing is moved. See the problems below.";
        }
        if (plan.isEmpty()) {
            return plan.whyEmpty().orElse("No move would improve the balance.");
        }
        return reassigns(plan) ? Optimum.of(plan).describe() : "The replicas and their order stay as they are.";
    }

    /** Whether the plan does more than elect leaders. */
    static boolean reassigns(ReassignmentPlan plan) {
        return !plan.moves().isEmpty() || !plan.logDirMoves().isEmpty();
    }

    /** How many partitions each broker takes over, a line for each. */
    static List<String> elections(ReassignmentPlan plan) {
        Map<Integer, Integer> counts = new TreeMap<>();
        plan.elections().values().forEach(broker -> counts.merge(broker, 1, Integer::sum));
        return Text.lines(
                counts.entrySet().stream()
                        .map(one -> "Broker " + one.getKey() + " becomes the leader of "
                                + Numbers.counted(one.getValue(), "partition"))
                        .toList(),
                MOST_BROKERS,
                "");
    }

    /** Where the bound comes from, in a sentence. */
    static String proof(MovementBound bound) {
        String words = switch (bound.proof()) {
            case FORCED -> "replicas that cannot stay where they are, and new ones";
            case OVERFLOW -> "brokers must shed what they host above their share";
            case UNDERFLOW -> "brokers must receive what they lack of their share";
            case POOLS -> "the brokers' deficit or surplus, counted for each rack or topic";
            case FLOW_DUAL -> "the exact optimum of a flow problem, with its dual as the proof";
        };
        return bound.proof() + ": " + words + (bound.cut().isEmpty() ? "" : " (" + brokers(bound.cut()) + ")");
    }

    static String movement(MovementPolicy policy) {
        return switch (policy) {
            case FORCED_ONLY -> "required moves only";
            case NEW_BROKERS_ONLY -> "onto new brokers only";
            case FULL_BALANCE -> "until every broker has its share";
        };
    }

    /** Three and more in a row are a range: {@code brokers 0-29, 31, 32}. */
    static String brokers(Collection<Integer> brokers) {
        List<Integer> ids = brokers.stream().sorted().toList();
        List<String> named = new ArrayList<>();
        int next = 0;
        while (next < ids.size() && named.size() < MOST_BROKERS) {
            int last = next;
            while (last + 1 < ids.size() && ids.get(last + 1) == ids.get(last) + 1) {
                last++;
            }
            boolean range = last - next > 1;
            named.add(range ? ids.get(next) + "-" + ids.get(last) : String.valueOf(ids.get(next)));
            next = range ? last + 1 : next + 1;
        }
        int rest = ids.size() - next;
        return Text.plural(ids.size(), "broker ", "brokers ") + String.join(", ", named) + Text.more(rest, " ");
    }
}
