// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.journal;

import io.quorate.error.JournalException;
import io.quorate.error.JournalInUseException;
import io.quorate.internal.file.FileLease;
import io.quorate.internal.file.JournalFile;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A journal that stores the progress of reassignment plans in files, so that a plan can be resumed after a crash. There is one directory
 * per cluster, one file per plan, and one checksummed line per record. Records are flushed to disk before each step of a reassignment. If a
 * crash has truncated the last line, the next process that opens the journal removes that line. Any other damage is an error.
 *
 * <p>A lock on the file {@code lock} makes one process at a time the owner of a cluster's journal. The lock is released when the process
 * exits or is killed. The directory must be on a local disk, or on a file system whose locks can be relied on.
 *
 * <p>Thread-safe. Opening a cluster's journal while it is already open throws {@link JournalInUseException}.
 */
public final class FileJournal implements ReassignmentJournal {
    private static final String SUFFIX = ".journal";

    private final Path directory;

    private FileJournal(Path directory) {
        this.directory = directory;
    }

    /**
     * Returns a journal that is stored in the given directory.
     *
     * @param directory the root directory; it is created when the journal is opened
     * @return the journal
     */
    public static FileJournal in(Path directory) {
        return new FileJournal(directory.toAbsolutePath());
    }

    @Override
    public JournalSession open(String clusterId, String planId) {
        Path cluster = cluster(clusterId);
        Path file = cluster.resolve(JournalFile.fileNameFor(planId) + SUFFIX);
        try {
            return new FileSession(JournalFile.open(file, "plan " + planId, JournalException::new), clusterId, planId);
        } catch (FileLease.HeldException e) {
            throw new JournalInUseException(
                    "Could not open the journal of cluster " + clusterId + " for plan " + planId + ": "
                            + e.getMessage(),
                    e);
        } catch (IOException e) {
            throw new JournalException(
                    "Could not open the journal in " + cluster + ": " + e + ". Nothing was changed on the cluster.", e);
        }
    }

    @Override
    public List<String> unfinished(String clusterId) {
        Map<Instant, List<String>> unfinished = new TreeMap<>();
        for (Path file : files(cluster(clusterId))) {
            JournalState state = new JournalState();
            read(file, state);
            if (!state.isSettled()) {
                Instant begun =
                        state.begun().map(JournalRecord.PlanBegun::begunAt).orElse(Instant.MIN);
                unfinished.computeIfAbsent(begun, time -> new ArrayList<>()).add(planId(file));
            }
        }
        return unfinished.values().stream().flatMap(List::stream).toList();
    }

    private static List<Path> files(Path cluster) {
        List<Path> files = new ArrayList<>();
        try (DirectoryStream<Path> found = Files.newDirectoryStream(cluster, "*" + SUFFIX)) {
            found.forEach(files::add);
        } catch (NoSuchFileException _) {
            return files;
        } catch (IOException e) {
            throw new JournalException("Could not read the journal in " + cluster + ": " + e + ".", e);
        }
        files.sort(Comparator.naturalOrder());
        return files;
    }

    static void read(Path file, Consumer<JournalRecord> reader) {
        JournalFile.read(file, JournalException::new, (text, where) -> reader.accept(JournalJson.read(text, where)));
    }

    private Path cluster(String clusterId) {
        return directory.resolve(JournalFile.fileNameFor(clusterId));
    }

    private static String planId(Path file) {
        String name = String.valueOf(file.getFileName());
        return URLDecoder.decode(name.substring(0, name.length() - SUFFIX.length()), StandardCharsets.UTF_8);
    }
}
