// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Repeats;
import io.quorate.internal.text.Text;
import io.quorate.reassignment.plan.internal.placement.GoalKind;
import io.quorate.reassignment.plan.internal.placement.PlacementTask;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Writes the text of {@link ReassignmentPlan#describe()} and {@link MovementBound#describe()}. A plan with problems lists only these. Any
 * other shows how much it moves, its first moves with their reasons, its elections, the brokers' loads, advice and warnings.
 */
final class PlanDescription {
    private static final int MAX_LISTED = 20;

    private PlanDescription() {}

    static String describe(ReassignmentPlan plan) {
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
            return Lines.join(lines);
        }
        boolean reassigns = !plan.moves().isEmpty() || !plan.logDirMoves().isEmpty();
        plan.whyEmpty().ifPresent(why -> lines.add("Nothing to do. " + why));
        if (reassigns) {
            lines.add("The plan changes " + plan.moves().size() + " of "
                    + Text.count(plan.before().partitionCount(), "partition") + ". "
                    + plan.bound().describe());
        }
        List<String> moves = new ArrayList<>();
        for (int i = 0; i < Math.min(plan.moves().size(), MAX_LISTED); i++) {
            moves.add(plan.moves().get(i) + " ("
                    + plan.reasons().get(i).name().toLowerCase(Locale.ROOT).replace('_', ' ') + ")");
        }
        lines.addAll(Text.lines(moves, MAX_LISTED, "  "));
        if (plan.moves().size() > MAX_LISTED) {
            lines.add(Text.more(plan.moves().size() - MAX_LISTED, "  "));
            lines.addAll(describeFactorChanges(plan.moves()));
        }
        if (plan.moves().isEmpty() || plan.request().goal() instanceof ReassignmentGoal.ExplicitTarget) {
            lines.addAll(Text.lines(plan.logDirMoves(), MAX_LISTED, "  "));
        } else if (!plan.logDirMoves().isEmpty()) {
            lines.add("The plan chooses the log dirs of "
                    + Text.count(plan.logDirMoves().size(), "new replica")
                    + ", because brokers choose by count and could fill one disk.");
        }
        addElectionLines(plan, lines);
        if (reassigns) {
            describeBalance(plan.request()).ifPresent(lines::add);
            lines.add("Load before and after:");
            lines.addAll(LoadTable.formatLines(plan));
            lines.addAll(plan.copyAdvice());
            plan.throttleText().ifPresent(lines::add);
        }
        lines.addAll(Repeats.same(plan.warnings(), one -> Repeats.nameIn(one.text()), one -> "Warning: " + one.text()));
        return Lines.join(lines);
    }

    /** Names the topics whose replication factor changes, so that the shortened list of moves does not hide them. */
    private static List<String> describeFactorChanges(List<PartitionMove> moves) {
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

    /** Adds the number of elections. It lists them only for the goals about leaders, because those of other goals follow from their moves. */
    private static void addElectionLines(ReassignmentPlan plan, List<String> lines) {
        var elections = plan.elections();
        if (!elections.isEmpty()) {
            lines.add("The run elects the preferred leader of " + Text.count(elections.size(), "partition") + ".");
        }
        if (!PlacementTask.mayCopyReplicas(plan.request())) {
            lines.addAll(Text.lines(
                    elections.entrySet().stream()
                            .map(one -> one.getKey() + ": broker " + one.getValue())
                            .toList(),
                    MAX_LISTED,
                    "  "));
        }
    }

    /** Says what the plan balances, because its lower bound holds only for that balance. */
    private static Optional<String> describeBalance(ReassignmentRequest request) {
        GoalKind kind = GoalKind.of(request.goal());
        if (!kind.usesStrategy()) {
            return Optional.empty();
        }
        boolean onlyLeaders = kind == GoalKind.LEADERS;
        String totals = onlyLeaders
                ? "leader counts"
                : request.weight() == BalanceWeight.BYTES ? "disk usage" : "replica counts";
        String spread = onlyLeaders ? "each topic's leaders" : "each topic's replicas and leaders";
        String balance = switch (request.strategy()) {
            case TOTALS_ONLY -> "only the brokers' " + totals + ", not topics or traffic";
            case TRAFFIC_ONLY -> "traffic, not topics or disk usage";
            case SPREAD_TOPICS ->
                spread + ", and the brokers' " + (request.traffic().isPresent() ? "traffic" : totals);
        };
        boolean isForced = !onlyLeaders && request.movement() == MovementPolicy.FORCED_ONLY;
        return Optional.of("The plan balances " + balance + (isForced ? ", as far as the required moves allow." : "."));
    }

    static String describe(MovementBound bound) {
        String copied = Text.count(bound.moves(), "replica") + " to copy"
                + (bound.bytes() > 0 ? ", " + Text.bytes(bound.bytes()) : "");
        String bytesBound = bound.bytesLowerBound() > 0 ? " and " + Text.bytes(bound.bytesLowerBound()) : "";
        return copied + "; the lower bound for this balance is " + Text.count(bound.movesLowerBound(), "replica")
                + bytesBound + ".";
    }
}
