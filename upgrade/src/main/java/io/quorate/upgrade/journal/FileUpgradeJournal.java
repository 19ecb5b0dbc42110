// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.journal;

import io.quorate.error.JournalException;
import io.quorate.internal.file.FileLease;
import io.quorate.internal.file.JournalFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * An {@link UpgradeJournal} that is stored in files. A journal holds the state that an upgrade needs to resume after a crash. Each cluster
 * has a subdirectory with a file that holds one numbered, checksummed record per line. Each record is flushed to disk before the upgrade
 * takes the step that the record describes. If a crash truncated the last line, that line is ignored, and the next process that opens the
 * journal removes it. Any other corruption is an error.
 *
 * <p>A lock on the file {@code lock} ensures that one process at a time owns a cluster's journal. The lock is released no matter how the
 * process exits. The file {@code token} contains the fencing token, a counter that each new owner increments. The directory must be on a
 * local disk, or on a file system with reliable locking.
 *
 * <p>Thread-safe. Opening a cluster's journal fails while it has another owner.
 */
public final class FileUpgradeJournal implements UpgradeJournal {
    private final Path directory;

    private FileUpgradeJournal(Path directory) {
        this.directory = directory;
    }

    /**
     * Returns the journal in a directory.
     *
     * @param directory the journal directory; created if necessary when the journal is opened
     * @return the journal
     */
    public static FileUpgradeJournal in(Path directory) {
        return new FileUpgradeJournal(directory.toAbsolutePath());
    }

    @Override
    public List<UpgradeRecord> read(String clusterId) {
        return FileSession.peek(directory.resolve(JournalFile.fileNameFor(clusterId)));
    }

    @Override
    public UpgradeJournalSession open(String clusterId) {
        Path cluster = directory.resolve(JournalFile.fileNameFor(clusterId));
        try {
            return FileSession.open(cluster);
        } catch (FileLease.HeldException e) {
            throw new JournalOwnershipException(
                    "Could not open the journal of cluster " + clusterId + " for an upgrade: " + e.getMessage()
                            + " If it is a run of your own program, call abort() on it and await its result. Then repeat the call.",
                    e);
        } catch (IOException e) {
            throw new JournalException(
                    "Could not open the journal in " + cluster + ": " + e + ". Nothing was changed in the cluster.", e);
        }
    }
}
