// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.journal;

import io.quorate.internal.FileLease;
import io.quorate.internal.JournalFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * A journal in a directory: a directory for each cluster, in it a file with a line for each record, which has a number and a
 * checksum. What is written is forced to the disk before a step is taken. A last line that a crash has cut off is not a
 * record, and is removed by the next owner; any other damage is an error.
 *
 * <p>A lock on the file {@code lock} makes one process at a time the owner of a cluster's journal; it ends with the process,
 * however that ends. The file {@code token} counts the owners. The directory must be on a disk of this machine, or on a file
 * system whose locks can be relied on.
 *
 * <p>Thread-safe. A second owner is refused.
 */
public final class FileUpgradeJournal implements UpgradeJournal {
    private final Path directory;

    private FileUpgradeJournal(Path directory) {
        this.directory = directory;
    }

    /**
     * Returns the journal in a directory.
     *
     * @param directory where it is, or should be; it is created when the journal is opened
     * @return the journal
     */
    public static FileUpgradeJournal in(Path directory) {
        return new FileUpgradeJournal(directory.toAbsolutePath());
    }

    @Override
    public List<UpgradeRecord> read(String clusterId) {
        return FileSession.peek(directory.resolve(JournalFile.name(clusterId)));
    }

    @Override
    public JournalSession open(String clusterId) {
        Path cluster = directory.resolve(JournalFile.name(clusterId));
        try {
            return FileSession.open(cluster);
        } catch (FileLease.HeldException e) {
            throw new JournalOwnershipException(
                    "Could not open the journal of cluster " + clusterId + " for an upgrade: " + e.getMessage(), e);
        } catch (IOException e) {
            throw new JournalException(
                    "Could not open the journal in " + cluster + ": " + e + ". Nothing was changed in the cluster.", e);
        }
    }
}
