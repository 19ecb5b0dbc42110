// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import static java.util.stream.Collectors.joining;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.delivery.Bug.Variant;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Runs the README's recipe on applications with a {@link Bug} and on their corrected twins, and prints a row for each. The
 * reports go to standard error.
 *
 * <pre>.ci/bench testkit io.quorate.testkit.delivery.DetectionTable SEEDS BATCH [NAME...]</pre>
 *
 * <p>{@code SEEDS} is a list such as {@code 1,2,3}. {@code BATCH} applications share a new cluster and its faults: 1 is the recipe
 * exactly, and more save time, but one that does not recover ends the run for all. A name is {@code hand-off}, {@code hand-off-bug},
 * {@code hand-off-twin}, or {@code bug} or {@code twin} for all of that kind. Without names, all run.
 */
final class DetectionTable {
    private static final Pattern CAUSE =
            Pattern.compile("(?:Likely cause|Seen): (.+?)(?:\\. |\\.?$)", Pattern.MULTILINE);

    /** Only a broken promise counts as a bug that was found. */
    enum Verdict {
        PASSED,
        FAILED,
        INCONCLUSIVE,
        ERROR
    }

    /** The note is the likely cause of a failure, or else why the run gave no result. The time is that of the batch. */
    record Row(Variant variant, long seed, Verdict verdict, String faults, String note, Duration time) {
        boolean isRight() {
            return verdict == (variant.twin() ? Verdict.PASSED : Verdict.FAILED);
        }

        @Override
        public String toString() {
            return "| %s | %s | %d | %s | %s | %s | %d |"
                    .formatted(
                            variant.bug().label(),
                            variant.twin() ? "yes" : "no",
                            seed,
                            verdict.name().toLowerCase(Locale.ROOT) + (isRight() ? "" : " (wrong)"),
                            faults,
                            note,
                            time.toSeconds());
        }
    }

    private DetectionTable() {}

    public static void main(String[] args) throws Exception {
        if (args.length < 2 || !args[0].matches("\\d+(,\\d+)*") || !args[1].matches("[1-9]\\d?")) {
            throw new IllegalArgumentException("Expected SEEDS BATCH [NAME...], such as: 1,2,3 1 hand-off outbox");
        }
        List<Variant> variants = variants(List.of(args).subList(2, args.length));
        System.out.println(
                "| Bug | Twin | Seed | Verdict | Found by | Likely cause | Seconds |\n|---|---|---|---|---|---|---|");
        List<String> totals = new ArrayList<>();
        for (String seed : args[0].split(",", -1)) {
            List<Row> rows = run(variants, Long.parseLong(seed), Integer.parseInt(args[1]));
            totals.add("Seed %s: %s bugs found, %s correct applications passed."
                    .formatted(
                            seed,
                            share(rows.stream()
                                    .filter(row -> !row.variant().twin())
                                    .toList()),
                            share(rows.stream()
                                    .filter(row -> row.variant().twin())
                                    .toList())));
        }
        System.out.println("\n" + String.join("\n", totals));
    }

    private static String share(List<Row> rows) {
        return rows.stream().filter(Row::isRight).count() + " of " + rows.size();
    }

    static List<Variant> variants(List<String> names) {
        List<Variant> all = Stream.of(Bug.values())
                .flatMap(bug -> Stream.of(new Variant(bug, false), new Variant(bug, true)))
                .filter(variant -> variant.twin() || variant.bug() != Bug.OUTBOX)
                .toList();
        List<Variant> selected = new ArrayList<>();
        for (String name : names) {
            if (!selected.addAll(all.stream()
                    .filter(variant -> List.of(
                                    variant.name(),
                                    variant.kind(),
                                    variant.bug().label())
                            .contains(name))
                    .toList())) {
                throw new IllegalArgumentException("No application is called " + name + ". Choose from: "
                        + Stream.of(Bug.values()).map(Bug::label).collect(joining(", ")));
            }
        }
        return names.isEmpty() ? all : selected.stream().distinct().toList();
    }

    static List<Row> run(List<Variant> variants, long seed, int batch) throws Exception {
        List<Row> rows = new ArrayList<>();
        for (int from = 0; from < variants.size(); from += batch) {
            List<Deployment> deployments = new ArrayList<>();
            try (TestCluster cluster = TestCluster.builder().nodes(3).start()) {
                try {
                    for (Variant variant : variants.subList(from, Math.min(from + batch, variants.size()))) {
                        deployments.add(new Deployment(cluster, variant));
                    }
                    List<Row> ofBatch = check(cluster, deployments, seed);
                    ofBatch.forEach(System.out::println);
                    rows.addAll(ofBatch);
                } finally {
                    deployments.forEach(Deployment::close);
                }
            }
        }
        return rows;
    }

    private static DeliveryCheck recipe(TestCluster cluster, Deployment deployment) {
        Bug bug = deployment.variant.bug();
        DeliveryCheck check = DeliveryCheck.on(cluster).application(deployment.application);
        switch (bug.in) {
            case TOPIC -> check.inputTopic(deployment.inputTopic(), item -> Integer.toString(item.id()));
            case HTTP -> check.input(deployment::post);
            case SOCKET -> check.inputAsync(deployment.stream::send);
        }
        if (bug.out.isTable()) {
            check.output(deployment::rows);
        } else {
            check.outputTopic(deployment.outputTopic(), ConsumerRecord::value);
        }
        if (bug.out != Bug.Out.TOPIC) {
            check.dependency("database", deployment::stopDatabase, deployment::startDatabase);
        }
        return check;
    }

    private static List<Row> check(TestCluster cluster, List<Deployment> deployments, long seed) {
        List<DeliveryCheck> checks = deployments.stream()
                .map(deployment -> recipe(cluster, deployment).seed(seed))
                .toList();
        if (checks.size() > 1) {
            // Two cores do not carry several applications at the default rate.
            checks.forEach(check -> check.keys(3).itemsPerSecond(6));
            // Every batch loses items, and no application retries later than the settle time.
            checks.forEach(check -> check.missingTimeout(Duration.ZERO));
        }
        long start = System.nanoTime();
        List<DeliveryReport> reports;
        try {
            reports = checks.size() == 1 ? List.of(checks.get(0).run()) : CheckRun.run(cluster, checks);
            reports.forEach(DeliveryReport::requireComplete);
        } catch (RuntimeException | AssertionError e) {
            e.printStackTrace();
            Duration time = Duration.ofNanos(System.nanoTime() - start);
            return deployments.stream()
                    .map(deployment ->
                            new Row(deployment.variant, seed, Verdict.ERROR, "", firstLine(e.toString()), time))
                    .toList();
        }
        Duration time = Duration.ofNanos(System.nanoTime() - start);
        List<Row> rows = new ArrayList<>();
        deployments.forEach(deployment -> rows.add(judge(deployment.variant, reports.get(rows.size()), seed, time)));
        return rows;
    }

    private static Row judge(Variant variant, DeliveryReport report, long seed, Duration time) {
        Bug.Promise promise = variant.bug().promise;
        Optional<String> inconclusive = failure(report::assertConclusive);
        Optional<String> broken = failure(() -> promise.assertKept(report));
        System.err.println(
                "== " + variant.name() + "\n" + broken.or(() -> inconclusive).orElseGet(report::describe));
        if (broken.isEmpty()) {
            Verdict verdict = inconclusive.isEmpty() ? Verdict.PASSED : Verdict.INCONCLUSIVE;
            return new Row(variant, seed, verdict, "", firstLine(inconclusive.orElse("")), time);
        }
        String faults = report.problems().stream()
                .filter(problem -> promise.forbids(problem.kind()))
                .map(DeliveryReport.Problem::fault)
                .distinct()
                .collect(joining(", "));
        String causes = CAUSE.matcher(broken.get())
                .results()
                .map(cause -> cause.group(1))
                .distinct()
                .collect(joining("; "));
        return new Row(
                variant,
                seed,
                Verdict.FAILED,
                faults,
                causes.isEmpty() ? "none: " + firstLine(broken.get()) : causes,
                time);
    }

    private static Optional<String> failure(Runnable assertion) {
        try {
            assertion.run();
            return Optional.empty();
        } catch (AssertionError e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private static String firstLine(String text) {
        return text.lines().findFirst().orElse("");
    }
}
