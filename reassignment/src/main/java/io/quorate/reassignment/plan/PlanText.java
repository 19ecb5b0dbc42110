// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import io.quorate.internal.text.Repeats;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** A plan on a terminal: how much it moves, each move with its reason, and what its reader should know. */
final class PlanText {
    private static final int SHOWN = 20;

    private PlanText() {}

    static String of(ReassignmentPlan plan) {
        List<String> lines = new ArrayList<>();
        if (!plan.problems().isEmpty()) {
            lines.add("There is no valid plan:");
            lines.addAll(Repeats.byKind(
                    plan.problems(),
                    // A broker that would delete records is named with its setting, because the refusal asks for
                    // consent.
                    one -> one instanceof PlanProblem.UnusableBroker ? one : one.getClass(),
                    one -> Repeats.nameIn(one.describe()),
                    one -> "  " + one.describe()));
            return String.join("\n", lines);
        }
        boolean reassigns = !plan.moves().isEmpty() || !plan.logDirMoves().isEmpty();
        plan.whyEmpty().ifPresent(why -> lines.add("Nothing to do. " + why));
        if (reassigns) {
            lines.add("The plan changes " + plan.moves().size() + " of "
                    + Text.count(plan.before().partitionCount(), "partition") + ". "
                    + plan.bound().describe());
        }
        List<String> moves = new ArrayList<>();
        for (int i = 0; i < Math.min(plan.moves().size(), SHOWN); i++) {
            moves.add(plan.moves().get(i) + " ("
                    + plan.reasons().get(i).name().toLowerCase(Locale.ROOT).replace('_', ' ') + ")");
        }
        lines.addAll(Text.lines(moves, SHOWN, "  "));
        if (plan.moves().size() > SHOWN) {
            lines.add(Text.more(plan.moves().size() - SHOWN, "  "));
            lines.addAll(factorChanges(plan.moves()));
        }
        if (plan.moves().isEmpty() || plan.request().goal() instanceof ReassignmentGoal.ExplicitTarget) {
            lines.addAll(Text.lines(plan.logDirMoves(), SHOWN, "  "));
        } else if (!plan.logDirMoves().isEmpty()) {
            lines.add("The plan chooses the log dirs of "
                    + Text.count(plan.logDirMoves().size(), "new replica")
                    + ", because brokers choose by count and could fill one disk.");
        }
        elections(plan, lines);
        if (reassigns) {
            balance(plan.request()).ifPresent(lines::add);
            lines.add("Load before and after:");
            lines.addAll(LoadTable.of(plan));
            lines.addAll(plan.copyAdvice());
        }
        lines.addAll(Repeats.same(plan.warnings(), one -> Repeats.nameIn(one.text()), one -> "Warning: " + one.text()));
        return String.join("\n", lines);
    }

    /** The list of moves is cut off, and must not hide that a topic gains or loses replicas. */
    private static List<String> factorChanges(List<PartitionMove> moves) {
        record Change(String topic, int from, int to) {}
        List<Change> changes = moves.stream()
                .filter(move -> move.from().size() != move.to().size())
                .map(move -> new Change(
                        move.partition().topic(), move.from().size(), move.to().size()))
                .distinct()
                .toList();
        return Repeats.same(
                changes,
                Change::topic,
                one -> "Partitions of " + one.topic() + " go from " + one.from() + " to "
                        + Text.count(one.to(), "replica") + ".");
    }

    /** Lists the elections of the goals that are about leaders. Those of other goals follow from their moves. */
    private static void elections(ReassignmentPlan plan, List<String> lines) {
        var elections = plan.elections();
        if (!elections.isEmpty()) {
            lines.add("The run elects the preferred leader of " + Text.count(elections.size(), "partition") + ".");
        }
        if (!ClusterReading.copies(plan.request())) {
            lines.addAll(Text.lines(
                    elections.entrySet().stream()
                            .map(one -> one.getKey() + ": broker " + one.getValue())
                            .toList(),
                    SHOWN,
                    "  "));
        }
    }

    /** Says which balance the bound is for. */
    private static Optional<String> balance(ReassignmentRequest request) {
        ReassignmentGoal goal = request.goal();
        if (goal instanceof ReassignmentGoal.ExplicitTarget || goal.relieves()) {
            return Optional.empty();
        }
        boolean onlyLeaders =
                goal instanceof ReassignmentGoal.BalanceLeaders || goal instanceof ReassignmentGoal.EvacuateLeadership;
        String totals = onlyLeaders
                ? "leader counts"
                : request.weight() == BalanceWeight.BYTES ? "disk usage" : "replica counts";
        String spread = onlyLeaders ? "each topic's leaders" : "each topic's replicas and leaders";
        String balance =
                switch (request.strategy()) {
                    case TOTALS_ONLY -> "only the brokers' " + totals + ", not topics or traffic";
                    case TRAFFIC_ONLY -> "traffic, not topics or disk usage";
                    case SPREAD_TOPICS ->
                        spread + ", and the brokers' " + (request.traffic().isPresent() ? "traffic" : totals);
                };
        boolean isForced = !onlyLeaders && request.movement() == MovementPolicy.FORCED_ONLY;
        return Optional.of("The plan balances " + balance + (isForced ? ", as far as the required moves allow." : "."));
    }

    static String of(MovementBound bound) {
        String copied = Text.count(bound.moves(), "replica") + " to copy"
                + (bound.bytes() > 0 ? ", " + Text.bytes(bound.bytes()) : "");
        String least = bound.bytesLowerBound() > 0 ? " and " + Text.bytes(bound.bytesLowerBound()) : "";
        return copied + "; the lower bound for this balance is " + Text.count(bound.movesLowerBound(), "replica")
                + least + ".";
    }
}
