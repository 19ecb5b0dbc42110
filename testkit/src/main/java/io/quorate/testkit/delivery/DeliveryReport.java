// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import io.quorate.testkit.internal.Texts;
import io.quorate.testkit.load.Anomaly;
import io.quorate.testkit.load.internal.history.OutcomeLog.Outcome;
import io.quorate.testkit.load.internal.timeline.Chart;
import io.quorate.testkit.load.internal.timeline.TimelineSvg;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The result of a {@link DeliveryCheck}. The check submits test {@linkplain Item items} to an application and looks for them in the
 * application's output. Meanwhile, the check injects faults, such as a broker crash. An item is <i>accepted</i> if the call that submitted
 * it succeeded.
 *
 * <p>The {@code assert} methods throw an {@link AssertionError} that names the items, the fault and the evidence. The error also names the
 * likely cause if the evidence rules out other causes. If the check used {@link DeliveryCheck#application}, the error gives the path of the
 * application's log. That log is kept in the cluster's directory, together with the brokers' files. If the cluster is already closed, or is
 * a {@linkplain io.quorate.testkit.cluster.TestCluster#isOwn shared or existing cluster}, the log is kept in {@code java.io.tmpdir}.
 *
 * <p>Immutable.
 */
public final class DeliveryReport {
    private static final List<Anomaly.Kind> KINDS =
            List.of(Anomaly.Kind.LOST, Anomaly.Kind.DUPLICATED, Anomaly.Kind.REORDERED, Anomaly.Kind.ABORTED_READ);

    /**
     * A delivery anomaly that affects one item.
     *
     * @param kind {@code LOST}, {@code DUPLICATED} (once for each extra copy), {@code REORDERED} or {@code ABORTED_READ}
     * @param item the item
     * @param fault the name of the fault during which the anomaly happened, or {@code "no fault"}. A fault is considered to last until the
     *     next fault starts
     */
    public record Problem(Anomaly.Kind kind, Item item, String fault) {}

    /**
     * A period in which the output received no new item with a particular key.
     *
     * @param duration the length of the stall
     * @param key the key
     * @param fault the name of the fault during which it happened
     */
    public record Stall(Duration duration, String key, String fault) {}

    record Phase(String name, boolean injected, String detail) {}

    private final long seed;
    private final long accepted;
    private final long unknown;
    private final boolean outputIsSet;
    private final List<String> splitKeys;
    private final List<Problem> problems;
    private final List<Stall> stalls;
    private final List<Phase> phases;
    private final Optional<String> incomplete;
    private final Map<Problem, Optional<String>> causes = new HashMap<>();
    private final List<String> inconclusive;
    private final List<String> unreplicated;
    private final List<String> summary = new ArrayList<>();
    private final Chart chart;
    private final Duration waited;
    private final Optional<ApplicationLog> log;

    DeliveryReport(Ledger ledger, Evidence evidence, long seed, List<Phase> phases, Optional<String> incomplete) {
        this.seed = seed;
        this.accepted = ledger.count(Outcome.ACKNOWLEDGED);
        this.unknown = ledger.count(Outcome.UNKNOWN);
        this.outputIsSet = ledger.outputIsSet();
        this.splitKeys = ledger.splitKeys();
        this.problems = List.copyOf(ledger.problems());
        this.stalls = ledger.stalls();
        this.phases = List.copyOf(phases);
        this.incomplete = incomplete;
        this.waited = evidence.waited;
        this.log = evidence.log;
        Causes known = new Causes(ledger, evidence, problems);
        problems.forEach(problem -> causes.computeIfAbsent(problem, known::explain));
        this.inconclusive = List.copyOf(evidence.gaps);
        this.unreplicated = List.copyOf(evidence.unreplicated);
        addSummaryLines(ledger, evidence);
        this.chart = ledger.chart(
                "Delivery check, seed " + seed,
                toString(),
                problems.stream()
                        .collect(Collectors.groupingBy(
                                problem -> problem.item().key(),
                                Collectors.collectingAndThen(Collectors.toList(), this::counts))));
    }

    private void addSummaryLines(Ledger ledger, Evidence evidence) {
        List<String> notTested =
                Stream.concat(inconclusive.stream(), evidence.limits.stream()).toList();
        if (!notTested.isEmpty()) {
            summary.add("  Not tested: " + String.join("; ", notTested));
        }
        if (evidence.kills == 0 && ledger.committedEarly() > 0) {
            summary.add("  Commits ran ahead of the output by " + Texts.count(ledger.committedEarly(), "item")
                    + ". A crash loses such items unless they are stored, as in an outbox; application(..) tests that");
        }
        if (!unreplicated.isEmpty()) {
            summary.add("  Topics with one replica: " + Texts.list(unreplicated));
        }
        if (!evidence.exercised().isEmpty()) {
            summary.add("  Exercised: " + String.join("; ", evidence.exercised()));
        }
    }

    /** {@return the number of items that were submitted successfully} */
    public long accepted() {
        return accepted;
    }

    /**
     * {@return the number of items that are not required to reach the output} Such an item is not reported as lost if it is missing. An
     * item is counted here if the call that submitted it failed or timed out. If the check has no {@link DeliveryCheck#application}, the
     * items that precede the first delivered item of their key are counted too, because a consumer with {@code auto.offset.reset=latest}
     * skips records that were written before it was assigned its partitions.
     */
    public long unknown() {
        return unknown;
    }

    /** {@return everything that went wrong, ordered by item} */
    public List<Problem> problems() {
        return problems;
    }

    /** {@return the accepted items that are not in the output} */
    public List<Problem> lost() {
        return problemsOfKind(Anomaly.Kind.LOST);
    }

    /** {@return one entry for each extra copy of an item in the output} */
    public List<Problem> duplicated() {
        return problemsOfKind(Anomaly.Kind.DUPLICATED);
    }

    /** {@return the accepted items that first appeared in the output after a later item with the same key} */
    public List<Problem> reordered() {
        return problemsOfKind(Anomaly.Kind.REORDERED);
    }

    /**
     * {@return the longest stall since the start of the first fault} The duration excludes delays that the check itself causes. These
     * delays occur while {@link DeliveryFault#LOST_COMMIT} waits for groups to become empty, while the check blocks producers, and while
     * the application shuts down after SIGTERM.
     */
    public Stall longestStall() {
        return stalls.stream()
                .skip(1)
                .max(Comparator.comparing(Stall::duration))
                .orElse(stalls.get(0));
    }

    /** {@return the names of the faults that were injected, in order and without those that were skipped} */
    public List<String> faults() {
        return phases.stream().filter(Phase::injected).map(Phase::name).toList();
    }

    /**
     * Asserts that every accepted item is in the output, and that the output contains no item from an aborted transaction.
     *
     * <p>This assertion also fails if the application writes to a topic with only one replica, because one failed disk would lose records.
     * The check looks for such topics only if it uses {@link DeliveryFault#KILL_LEADER} on a cluster that has several brokers and is
     * {@linkplain io.quorate.testkit.cluster.TestCluster#isOwn owned by the test}. In two cases, the test setup, not the application, may
     * be to blame for the single replica. Then {@link #assertConclusive} fails instead of this assertion:
     *
     * <ul>
     *   <li>The topic was created during the run, and the cluster's default replication factor is 1.
     *   <li>The check did not start the application ({@link DeliveryCheck#application}), so the topic may differ from the real one.
     * </ul>
     *
     * @return this
     */
    public DeliveryReport assertAtLeastOnce() {
        assertNone("every accepted item at least once", Anomaly.Kind.LOST, Anomaly.Kind.ABORTED_READ);
        return assertReplicated();
    }

    private DeliveryReport assertReplicated() {
        return failIf(
                !unreplicated.isEmpty(),
                "Expected every accepted item to survive the loss of a disk, found topics with one replica: "
                        + Texts.list(unreplicated) + ". Create them with three replicas and min.insync.replicas=2.");
    }

    /**
     * Makes the same assertions as {@link #assertAtLeastOnce}, and also asserts that no item is in the output more than once.
     *
     * @return this
     */
    public DeliveryReport assertExactlyOnce() {
        assertNone(
                "every accepted item exactly once",
                Anomaly.Kind.LOST,
                Anomaly.Kind.DUPLICATED,
                Anomaly.Kind.ABORTED_READ);
        assertReplicated();
        return failIf(outputIsSet, "Cannot check for duplicates: the output is a Set. Return a List.");
    }

    /**
     * Asserts that the accepted items of each key first appear in the order in which they were submitted. It does not check for loss.
     *
     * @return this
     */
    public DeliveryReport assertOrderedByKey() {
        failIf(outputIsSet, "Cannot check the order: the output is a Set. Return a List.");
        failIf(
                !splitKeys.isEmpty(),
                "Expected the items of each key in order, but those of " + Texts.list(splitKeys)
                        + " are in several partitions of the output topic, which have no common order."
                        + " Send them with their key. If the application changes keys on purpose, this assertion does not apply.");
        return assertNone("the items of each key in order", Anomaly.Kind.REORDERED);
    }

    /**
     * Asserts that the {@linkplain #longestStall() longest stall} is within the limit. The length of a stall depends on the machine and on
     * the brokers' timeouts.
     *
     * @param limit the longest acceptable stall
     * @return this
     */
    public DeliveryReport assertNoStallLongerThan(Duration limit) {
        Stall stall = longestStall();
        return failIf(
                stall.duration().compareTo(limit) > 0,
                "Expected no stall longer than " + Texts.seconds(limit) + ", found " + Texts.seconds(stall.duration())
                        + " for " + stall.key() + " during " + stall.fault() + ".");
    }

    /**
     * Asserts that the run covered the scenarios that make a pass meaningful:
     *
     * <ul>
     *   <li>The application's process was killed, and a partition leader failed over.
     *   <li>At least one send failed for each topic that the application regularly writes to.
     *   <li>The check simulated a lost offset commit with {@link DeliveryFault#LOST_COMMIT}. This is not required if that fault is skipped
     *       because the application commits its offsets in the same transactions as its records.
     *   <li>No topic that the application writes to has a single replica because of the test setup; see {@link #assertAtLeastOnce}.
     *   <li>For each {@linkplain DeliveryCheck#dependency dependency} of the application, such as a database, items were delayed while that
     *       dependency was down.
     *   <li>No fault can have hidden a loss by making the application read a dropped item again. Before each fault, the check waits up to
     *       {@link DeliveryCheck#timeout} until the items that the application has skipped come out or are committed. If such an item comes
     *       out only after the fault, this assertion fails.
     * </ul>
     *
     * @return this
     */
    public DeliveryReport assertConclusive() {
        return failIf(
                !inconclusive.isEmpty(),
                "Expected a conclusive run, but it did not test " + String.join("; ", inconclusive) + ".");
    }

    DeliveryReport requireComplete() {
        if (incomplete.isPresent()) {
            throw failure(incomplete.get());
        }
        return this;
    }

    private DeliveryReport assertNone(String expected, Anomaly.Kind... kinds) {
        List<Problem> found =
                Stream.of(kinds).flatMap(kind -> problemsOfKind(kind).stream()).toList();
        Map<String, List<Problem>> byCause = new LinkedHashMap<>();
        for (Problem problem : found) {
            String cause = causes.getOrDefault(problem, Optional.empty())
                    .map("\n  %s."::formatted)
                    .orElse("");
            byCause.computeIfAbsent(cause, key -> new ArrayList<>()).add(problem);
        }
        StringBuilder text = new StringBuilder("Expected " + expected + ", found " + counts(found) + ".");
        byCause.forEach((cause, some) -> text.append("\n- %s %s: %s %s%s"
                .formatted(
                        counts(some),
                        when(some),
                        some.size() == 1 ? "item" : "items",
                        Texts.list(some.stream()
                                .map(problem -> problem.item().id())
                                .distinct()
                                .toList()),
                        cause)));
        if (found.stream().anyMatch(problem -> problem.kind() == Anomaly.Kind.LOST)) {
            text.append("\nThe check waited " + Texts.seconds(waited)
                    + " after the last input. If the application retries later than that, raise timeout.");
        }
        return failIf(!found.isEmpty(), text.toString());
    }

    private static String when(List<Problem> some) {
        List<String> faults = some.stream().map(Problem::fault).distinct().toList();
        return faults.equals(List.of(Ledger.BEFORE_FAULTS))
                ? "before any fault"
                : "during " + String.join(", ", faults);
    }

    private AssertionError failure(String message) {
        return new AssertionError(
                message + "\n\n" + describe() + log.map(ApplicationLog::keep).orElse(""));
    }

    private DeliveryReport failIf(boolean failed, String message) {
        requireComplete();
        if (failed) {
            throw failure(message);
        }
        return this;
    }

    /**
     * {@return the report as text} The text gives the item counts and the untested and tested scenarios. For each fault, it gives the
     * action taken, the anomalies and the longest stall.
     */
    public String describe() {
        List<String> lines = new ArrayList<>();
        lines.add("Delivery check with seed " + seed + ": " + this);
        lines.addAll(summary);
        String early = counts(during(Ledger.BEFORE_FAULTS));
        if (!early.isEmpty()) {
            lines.add("  before any fault: " + early);
        }
        for (Phase phase : phases) {
            String wrong = counts(during(phase.name()));
            lines.add("  " + phase.name() + ": " + phase.detail()
                    + stalls.stream()
                            .filter(stall -> stall.fault().equals(phase.name()))
                            .map(stall -> "; longest stall " + Texts.seconds(stall.duration()))
                            .collect(Collectors.joining())
                    + (wrong.isEmpty() ? "" : "; " + wrong));
        }
        return String.join("\n", lines);
    }

    /**
     * {@return an SVG document that shows when each key's items were submitted, when they reached the output, and when each fault started}
     */
    public String timelineSvg() {
        return TimelineSvg.of(chart);
    }

    @Override
    public String toString() {
        if (outputIsSet) {
            return "%s accepted, %s unknown, %s %s; duplicates and order not checked, because the output is a Set"
                    .formatted(accepted, unknown, lost().size(), word(Anomaly.Kind.LOST));
        }
        return "%s accepted, %s unknown, %s %s, %s duplicated, %s reordered"
                .formatted(
                        accepted,
                        unknown,
                        lost().size(),
                        word(Anomaly.Kind.LOST),
                        duplicated().size(),
                        reordered().size());
    }

    private List<Problem> problemsOfKind(Anomaly.Kind kind) {
        return problems.stream().filter(problem -> problem.kind() == kind).toList();
    }

    private List<Problem> during(String fault) {
        return problems.stream()
                .filter(problem -> problem.fault().equals(fault))
                .toList();
    }

    private String counts(List<Problem> some) {
        List<String> parts = new ArrayList<>();
        for (Anomaly.Kind kind : KINDS) {
            long count = some.stream().filter(problem -> problem.kind() == kind).count();
            if (count > 0) {
                parts.add(count + " " + word(kind));
            }
        }
        return String.join(", ", parts);
    }

    /**
     * The word for a kind of problem. An incomplete run calls no item lost: until the output has settled, a missing item may still arrive.
     */
    private String word(Anomaly.Kind kind) {
        return switch (kind) {
            case LOST -> incomplete.isPresent() ? "not delivered" : "lost";
            case DUPLICATED -> "duplicated";
            case REORDERED -> "reordered";
            default -> "aborted but delivered";
        };
    }
}
