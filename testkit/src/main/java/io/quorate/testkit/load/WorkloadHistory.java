// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load;

import io.quorate.testkit.load.internal.client.LoadContext;
import io.quorate.testkit.load.internal.history.Activity;
import io.quorate.testkit.load.internal.history.Gaps;
import io.quorate.testkit.load.internal.history.LoadHistory;
import io.quorate.testkit.load.internal.history.LoadTimings;
import io.quorate.testkit.load.internal.history.Wire;
import io.quorate.testkit.load.internal.judge.Judge;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * The history of each record of a {@link Workload}, which runs test producers and consumers. You can save the history and verify it later,
 * even with a newer release of Quorate.
 *
 * <pre>{@code
 * report.history().save(Path.of("target/failover.history"));
 * ...
 * WorkloadReport again = WorkloadHistory.load(Path.of("failover.history")).judge();
 * Files.writeString(Path.of("failover.svg"), again.timeline().svg());
 * }</pre>
 *
 * <p>The file is gzip-compressed and takes a few bytes per record. It contains client failures and the names of topics, partitions and
 * producers. It contains no client settings.
 */
public final class WorkloadHistory {
    private static final int MAGIC = 0x5152_5448;
    private static final int VERSION = 2;

    private final LoadHistory records;
    private final LoadTimings timings;
    private final List<ClientFailure> failures;
    private final Judge.Isolation isolation;
    private final List<String> problems;

    WorkloadHistory(
            LoadHistory records,
            LoadTimings timings,
            List<ClientFailure> failures,
            Judge.Isolation isolation,
            List<String> problems) {
        this.records = records;
        this.timings = timings;
        this.failures = List.copyOf(failures);
        this.isolation = isolation;
        this.problems = List.copyOf(problems);
    }

    /** Collects what a workload has recorded. Call it after the workload has ended. */
    static WorkloadHistory of(LoadContext context, Judge.Isolation isolation, List<String> problems) {
        LoadTimings timings = context.drainTimings();
        List<ClientFailure> failures =
                context.failures().toList(timings.acknowledgements().startedAt());
        return new WorkloadHistory(context.history(), timings, failures, isolation, problems);
    }

    /** {@return the report that results from verifying this history} The same history always produces the same report. */
    public WorkloadReport judge() {
        return new Reporter(this).report();
    }

    /**
     * Saves this history to a file.
     *
     * @param file the file to write; an existing file is replaced
     * @throws WorkloadException if it cannot be written
     */
    public void save(Path file) {
        try (DataOutputStream out = new DataOutputStream(
                new BufferedOutputStream(new GZIPOutputStream(Files.newOutputStream(file)), 1 << 16))) {
            out.writeInt(MAGIC);
            out.writeInt(VERSION);
            write(out);
        } catch (IOException e) {
            throw new WorkloadException("Did not save the history of a workload to %s: %s".formatted(file, e), e);
        }
    }

    /**
     * Loads a saved history.
     *
     * @param file the file
     * @return the history
     * @throws WorkloadException if the file cannot be read, is damaged, or is not a workload history
     */
    public static WorkloadHistory load(Path file) {
        try (DataInputStream in = new DataInputStream(
                new BufferedInputStream(new GZIPInputStream(Files.newInputStream(file)), 1 << 16))) {
            int magic = in.readInt();
            int version = in.readInt();
            if (magic != MAGIC || version != VERSION) {
                throw new IOException("it begins with %08x and version %s, not %08x and version %s"
                        .formatted(magic, version, MAGIC, VERSION));
            }
            WorkloadHistory history = read(in);
            if (in.read() >= 0) {
                throw new IOException("it has data after the end of the history");
            }
            return history;
        } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new WorkloadException(
                    "Did not read %s as the history of a workload: %s. It must be a complete file that WorkloadHistory.save wrote."
                            .formatted(file, e),
                    e);
        }
    }

    private void write(DataOutput out) throws IOException {
        Wire.writeText(out, isolation.name());
        records.write(out);
        timings.acknowledgements().write(out);
        timings.deliveries().write(out);
        timings.activity().write(out);
        timings.ackLatency().write(out);
        timings.endToEndLatency().write(out);
        out.writeInt(failures.size());
        for (ClientFailure one : failures) {
            one.write(out);
        }
        out.writeInt(problems.size());
        for (String one : problems) {
            Wire.writeText(out, one);
        }
    }

    private static WorkloadHistory read(DataInput in) throws IOException {
        Judge.Isolation isolation = Judge.Isolation.valueOf(Wire.readText(in));
        LoadHistory records = LoadHistory.read(in);
        LoadTimings timings = new LoadTimings(
                Gaps.read(in),
                Gaps.read(in),
                Activity.read(in),
                LatencyPercentiles.read(in),
                LatencyPercentiles.read(in));
        List<ClientFailure> failures = new ArrayList<>();
        for (int left = Wire.readCount(in); left > 0; left--) {
            failures.add(ClientFailure.read(in));
        }
        List<String> problems = new ArrayList<>();
        for (int left = Wire.readCount(in); left > 0; left--) {
            problems.add(Wire.readText(in));
        }
        return new WorkloadHistory(records, timings, failures, isolation, problems);
    }

    LoadHistory records() {
        return records;
    }

    LoadTimings timings() {
        return timings;
    }

    List<ClientFailure> failures() {
        return failures;
    }

    Judge.Isolation isolation() {
        return isolation;
    }

    List<String> problems() {
        return problems;
    }
}
