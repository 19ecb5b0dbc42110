// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup;

import io.quorate.error.KafkaOperationException;
import io.quorate.internal.file.TextFile;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/** Thrown when a backup cannot be written or read. */
public final class BackupException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    private final transient Path file;

    private BackupException(Path file, Problem.Kind kind, String message, Exception cause) {
        super(message, List.of(Reason.of(kind, new Subject.Other("backup " + file), message)), cause);
        this.file = file;
    }

    private static Problem.Kind kindOf(Exception cause) {
        return switch (cause) {
            case NoSuchFileException _ -> Problem.Kind.NOT_FOUND;
            case IllegalArgumentException _ -> Problem.Kind.INVALID;
            default -> Problem.Kind.FAILED;
        };
    }

    static BackupException notWritten(Path file, Exception cause) {
        return new BackupException(
                file,
                kindOf(cause),
                "Cannot write the backup " + file + ": " + cause
                        + ". An existing file is unchanged. Check that the directory"
                        + " exists, is writable and has free space.",
                cause);
    }

    static BackupException notRead(Path file, Exception cause) {
        String why = cause instanceof FileSystemException notOpened
                ? TextFile.describeReadFailure(notOpened)
                : cause.getMessage() + ". Expected a complete, unmodified file written by ClusterBackup.writeTo";
        return new BackupException(file, kindOf(cause), "Cannot read the backup " + file + ": " + why + ".", cause);
    }

    /** {@return the backup file} */
    public Path file() {
        return file;
    }
}
