// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.offline;

import io.quorate.reassignment.json.ReassignmentJson;
import io.quorate.reassignment.json.TrafficCsv;
import io.quorate.reassignment.plan.BalanceWeight;
import io.quorate.reassignment.plan.MovementPolicy;
import io.quorate.reassignment.plan.PlacementStrategy;
import io.quorate.reassignment.plan.RackRule;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.report.ReassignmentReport;
import io.quorate.time.Time;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code plan} command: plans a reassignment from files, without connecting to a cluster. */
@Command(
        name = "plan",
        description = {
            "Plans a reassignment from files, and shows each broker's load before and after.",
            "",
            "Reads the current assignment (the JSON of kafka-reassign-partitions, or what its --generate"
                    + " prints), the brokers' racks and the partition sizes; writes the JSON for kafka-reassign-partitions --execute.",
            ""
        },
        mixinStandardHelpOptions = true,
        sortOptions = false,
        exitCodeListHeading = "%nExit code:%n",
        exitCodeList = {
            "0:the plan was written, even if there is nothing to do",
            "1:there is no valid plan; the output says why",
            "2:bad arguments or files"
        })
public final class OfflinePlan implements Callable<Integer> {
    @Spec
    private @Nullable CommandSpec spec;

    @Option(
            names = "--before",
            required = true,
            paramLabel = "FILE.json",
            description = "the current assignment of all partitions")
    private @Nullable Path before;

    @Option(names = "--racks", required = true, paramLabel = "FILE.csv", description = "the brokers: broker,rack")
    private @Nullable Path racks;

    @Option(names = "--sizes", paramLabel = "FILE.csv", description = "topic,partition,bytes of one replica")
    private @Nullable Path sizes;

    @Option(
            names = "--traffic",
            paramLabel = "FILE.csv",
            description = "topic,partition,bytes_in,bytes_out per second, as sample-traffic writes it")
    private @Nullable Path traffic;

    @ArgGroup(multiplicity = "1")
    private @Nullable GoalOptions goal;

    @Option(
            names = "--topics-to-move-json-file",
            paramLabel = "FILE.json",
            description = "the topics for --broker-list, as for kafka-reassign-partitions")
    private @Nullable Path topicsToMove;

    @Option(
            names = "--strategy",
            paramLabel = "spread-topics|totals-only|traffic-only",
            description = "spread each topic over the brokers; balance only their totals; or balance only the traffic,"
                    + " with the fewest bytes (default: spread-topics)")
    private String strategy = "spread-topics";

    @Option(names = "--topics", paramLabel = "REGEX", description = "change only topics whose full name matches")
    private @Nullable String topics;

    @Option(
            names = "--movement",
            paramLabel = "forced|new|full",
            description =
                    "required moves only, moves onto new brokers only, or a full rebalance (default: depends on the goal)")
    private @Nullable String movement;

    @Option(names = "--weight", paramLabel = "count|bytes", description = "what to balance (default: count)")
    private String weight = "count";

    @Option(
            names = "--rack",
            paramLabel = "strict|best-effort|ignore",
            description = "how replicas are spread over racks (default: best-effort)")
    private String rack = "best-effort";

    @Option(names = "--out", required = true, paramLabel = "FILE.json", description = "where to write the plan")
    private @Nullable Path out;

    @Option(names = "--report", paramLabel = "FILE.html", description = "where to write an HTML report")
    private @Nullable Path report;

    /** Made by picocli. */
    public OfflinePlan() {}

    @Override
    public Integer call() throws Exception {
        try {
            return plan(System.out);
        } catch (BadInput e) {
            throw new ParameterException(Objects.requireNonNull(spec).commandLine(), e.getMessage());
        }
    }

    private int plan(PrintStream console) throws IOException {
        requireWritable("--out", Objects.requireNonNull(out));
        requireWritable("--report", report);
        refuseInputs("--out", out);
        if (report != null) {
            refuseInputs("--report", report);
            refuseSameFile("--report", report, "--out", out);
        }
        BalanceWeight balance = weight();
        ReplicaMap cluster =
                new ClusterFiles(Objects.requireNonNull(before), Objects.requireNonNull(racks), sizes).read();
        ReassignmentRequest request = request(cluster, balance, console);

        long wall = Time.system().nanos();
        long cpu = cpuNanos();
        ReassignmentPlan plan = ReassignmentPlanner.plan("", cluster, request);
        double cpuMillis = (cpuNanos() - cpu) / 1e6;
        double wallMillis = (Time.system().nanos() - wall) / 1e6;

        ReassignmentReport planReport = ReassignmentReport.of(plan);
        console.print(planReport.describe());
        console.printf(Locale.ROOT, "%nPlanned in %.0f ms of CPU time, %.0f ms elapsed%n", cpuMillis, wallMillis);
        if (report != null) {
            Files.writeString(report, planReport.html());
            console.println("Report: " + report);
        }
        if (!plan.problems().isEmpty()) {
            console.println("No plan was written"
                    + (Files.exists(out) ? ": " + out + " is unchanged, and is not the result of this command" : ""));
            return 1;
        }
        try (OutputStream file = new BufferedOutputStream(Files.newOutputStream(out), 1 << 16)) {
            ReassignmentJson.writePlan(plan, file);
        }
        console.println(
                "Plan: " + out + (plan.isEmpty() ? " (empty; kafka-reassign-partitions rejects an empty plan)" : ""));
        return 0;
    }

    private ReassignmentRequest request(ReplicaMap cluster, BalanceWeight balance, PrintStream console)
            throws IOException {
        ReassignmentRequest.Builder request = ReassignmentRequest.builder(
                        Objects.requireNonNull(goal).goal(cluster, topicsToMove))
                .strategy(strategy())
                .weight(balance)
                .racks(rackRule());
        if (traffic != null) {
            request.traffic(ClusterFiles.parse("--traffic", traffic, TrafficCsv::read));
        }
        if (movement != null) {
            request.movement(movement(movement));
        }
        if (topics != null) {
            Predicate<String> selected = pattern(topics).asMatchPredicate();
            if (cluster.topics().stream().map(ReplicaMap.Topic::name).noneMatch(selected)) {
                console.println(
                        "Warning: --topics " + topics + " does not match the full name of any topic in " + before);
            }
            request.topics(selected);
        }
        return request.build();
    }

    private PlacementStrategy strategy() {
        return switch (strategy) {
            case "spread-topics" -> PlacementStrategy.SPREAD_TOPICS;
            case "totals-only" -> PlacementStrategy.TOTALS_ONLY;
            case "traffic-only" -> {
                if (traffic == null) {
                    throw new BadInput("--strategy traffic-only needs --traffic");
                }
                yield PlacementStrategy.TRAFFIC_ONLY;
            }
            default ->
                throw new BadInput("--strategy " + strategy + ": expected spread-topics, totals-only or traffic-only");
        };
    }

    private static MovementPolicy movement(String word) {
        return switch (word) {
            case "forced" -> MovementPolicy.FORCED_ONLY;
            case "new" -> MovementPolicy.NEW_BROKERS_ONLY;
            case "full" -> MovementPolicy.FULL_BALANCE;
            default -> throw new BadInput("--movement " + word + ": expected forced, new or full");
        };
    }

    private RackRule rackRule() {
        return switch (rack) {
            case "strict" -> RackRule.STRICT;
            case "best-effort" -> RackRule.BEST_EFFORT;
            case "ignore" -> RackRule.IGNORE;
            default -> throw new BadInput("--rack " + rack + ": expected strict, best-effort or ignore");
        };
    }

    private BalanceWeight weight() {
        return switch (weight) {
            case "count" -> BalanceWeight.COUNT;
            case "bytes" -> {
                if (sizes == null) {
                    throw new BadInput("--weight bytes needs --sizes: without sizes there are no bytes to balance");
                }
                yield BalanceWeight.BYTES;
            }
            default -> throw new BadInput("--weight " + weight + ": expected count or bytes");
        };
    }

    private static Pattern pattern(String regex) {
        try {
            return Pattern.compile(regex);
        } catch (PatternSyntaxException e) {
            throw new BadInput("--topics " + regex + ": " + e.getDescription() + " at " + e.getIndex()
                    + ". Expected a Java regular expression that matches the full topic name");
        }
    }

    private void refuseInputs(String option, Path file) throws IOException {
        refuseSameFile(option, file, "--before", before);
        refuseSameFile(option, file, "--racks", racks);
        refuseSameFile(option, file, "--sizes", sizes);
        refuseSameFile(option, file, "--traffic", traffic);
        refuseSameFile(option, file, "--topics-to-move-json-file", topicsToMove);
    }

    /** Devices such as {@code /dev/null} may be named twice. */
    private static void refuseSameFile(String option, Path file, String otherOption, @Nullable Path other)
            throws IOException {
        if (other == null) {
            return;
        }
        boolean same = (Files.exists(file) && Files.exists(other))
                ? (Files.isRegularFile(file) && Files.isSameFile(file, other))
                : file.toAbsolutePath()
                        .normalize()
                        .equals(other.toAbsolutePath().normalize());
        if (same) {
            throw new BadInput(
                    option + " " + file + ": would overwrite the file of " + otherOption + ". Choose another file");
        }
    }

    static void requireWritable(String option, @Nullable Path file) {
        if (file == null) {
            return;
        }
        Path directory = file.toAbsolutePath().getParent();
        if (Files.isDirectory(file) || directory == null || !Files.isWritable(directory)) {
            throw new BadInput(option + " " + file + ": cannot be written, its directory is missing or not writable");
        }
    }

    private static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }
}
