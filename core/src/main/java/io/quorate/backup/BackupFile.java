// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup;

import io.quorate.backup.BackupLosses.Loss;
import io.quorate.internal.document.JsonInput;
import io.quorate.internal.file.FileReplacement;
import io.quorate.internal.text.Text;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves a backup for {@link ClusterBackup#writeTo}. If the file that it replaces may still be needed, that file stays beside the new one
 * under a dated name. A kept file is never replaced, and only those that were kept for deleted topics expire.
 */
final class BackupFile {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterBackup.class);

    private static final DateTimeFormatter DATE =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** Limits the time that a write spends on reading kept files. What only an older one holds is kept once more. */
    private static final int MAX_KEPT_FILES_TO_READ = 5;

    /** Ends the name of a file that was kept only because topics were deleted, as happens every night where topics are short-lived. */
    private static final String DELETED_TOPICS = "-deleted-topics";

    /** How long a deletion can go unnoticed and still be undone, however many other topics are deleted meanwhile. */
    private static final Duration DELETED_TOPICS_RETENTION = Duration.ofDays(30);

    /** This many stay at any age, so that nothing expires where deletions are rare, and a wrong clock cannot remove them all. */
    private static final int MIN_FILES_OF_DELETED_TOPICS = 10;

    private final Path file;
    private final String stem;
    private final String extension;

    /** Why the old file is kept, the time for its name, and whether it is removed once it is old. */
    private record Keeping(String reason, Instant time, boolean expires) {}

    private BackupFile(Path file) {
        this.file = file;
        String name = String.valueOf(file.getFileName());
        int dot = name.lastIndexOf('.');
        this.stem = dot > 0 ? name.substring(0, dot) : name;
        this.extension = name.substring(stem.length());
    }

    static void save(ClusterBackup backup, Path destination) {
        try {
            if (FileReplacement.isDeviceOrPipe(destination)) {
                try (OutputStream out = Files.newOutputStream(destination)) {
                    BackupWriter.write(backup, out);
                }
                return;
            }
            try (FileReplacement replacement = FileReplacement.begin(destination)) {
                replacement.write(out -> BackupWriter.write(backup, out));
                new BackupFile(replacement.target()).commit(replacement, backup);
            }
        } catch (IOException e) {
            throw BackupException.notWritten(destination, e);
        }
    }

    private void commit(FileReplacement replacement, ClusterBackup backup) throws IOException {
        Optional<Keeping> keeping = Files.isRegularFile(file) ? decideKeeping(backup) : Optional.empty();
        if (keeping.isEmpty()) {
            replacement.commit();
            return;
        }
        Path kept = chooseDatedName(keeping.get());
        replacement.commitKeepingOldFileAs(kept);
        LOG.warn(
                "Kept the previous content of {} as {}, because {}.",
                file,
                kept,
                keeping.get().reason());
        if (keeping.get().expires()) {
            removeExpiredFiles(backup.observedAt(), kept);
        }
    }

    /** The new backup is saved by now, so a file that cannot be removed does not fail the write. */
    private void removeExpiredFiles(Instant now, Path justKept) {
        String oldestName = stem + "-" + DATE.format(now.minus(DELETED_TOPICS_RETENTION));
        List<Path> expired = listKeptFilesNewestFirst(DELETED_TOPICS).stream()
                .skip(MIN_FILES_OF_DELETED_TOPICS)
                .filter(kept -> String.valueOf(kept.getFileName()).compareTo(oldestName) < 0 && !kept.equals(justKept))
                .toList();
        for (Path kept : expired) {
            try {
                Files.deleteIfExists(kept);
                LOG.info("Removed {}, which was kept for deleted topics and has expired.", kept);
            } catch (IOException e) {
                LOG.warn("Could not remove {}, which was kept for deleted topics and has expired.", kept, e);
            }
        }
    }

    private Optional<Keeping> decideKeeping(ClusterBackup newer) throws IOException {
        ClusterBackup older;
        try {
            older = BackupReader.read(file);
        } catch (BackupException _) {
            return mayBeBackup()
                    ? Optional.of(new Keeping(
                            "it could not be read to compare it with the new backup",
                            Files.getLastModifiedTime(file).toInstant(),
                            false))
                    : Optional.empty();
        }
        return reasonToKeep(older, newer)
                .map(reason -> new Keeping(reason, older.observedAt(), false))
                .or(() -> decideKeepingForDeletedTopics(older, newer));
    }

    private static Optional<Keeping> decideKeepingForDeletedTopics(ClusterBackup older, ClusterBackup newer) {
        List<String> deleted = BackupLosses.findDeletedTopics(older, newer);
        return deleted.isEmpty()
                ? Optional.empty()
                : Optional.of(new Keeping(
                        "it has topics that were deleted since: " + Text.list(deleted), older.observedAt(), true));
    }

    /** A damaged backup, or one of a later release, still begins as a JSON object. An empty placeholder does not. */
    private boolean mayBeBackup() {
        try (InputStream in = Files.newInputStream(file)) {
            return JsonInput.beginsAsObject(in);
        } catch (IOException _) {
            return true;
        }
    }

    private Optional<String> reasonToKeep(ClusterBackup older, ClusterBackup newer) {
        if (!older.clusterId().equals(newer.clusterId())) {
            return Optional.of(
                    "it is a backup of cluster " + older.clusterId() + ", and the new one is of " + newer.clusterId());
        }
        if (BackupLosses.hasStartedEmpty(older, newer)) {
            return Optional.of("the new backup is empty, or has only topics that were created since");
        }
        List<Loss> losses = new ArrayList<>(BackupLosses.find(older, newer));
        // The last complete backup is kept in any case, so that one file has everything as of that time.
        if (!losses.isEmpty() && !older.isComplete()) {
            removeLossesSavedInKeptFiles(losses, older.clusterId());
        }
        return losses.stream()
                .findFirst()
                .map(first -> "the new backup could not read what it has: " + first.subject()
                        + (losses.size() > 1 ? ", and " + (losses.size() - 1) + " more" : ""));
    }

    private void removeLossesSavedInKeptFiles(List<Loss> losses, String clusterId) {
        // A file that will expire cannot stand in for one that stays.
        List<Path> permanent = listKeptFilesNewestFirst("").stream()
                .limit(MAX_KEPT_FILES_TO_READ)
                .toList();
        for (Path kept : permanent) {
            try {
                // After an interrupted write, a kept file may be the file itself, which is then reported as kept.
                if (!losses.isEmpty() && !Files.isSameFile(kept, file)) {
                    ClusterBackup saved = BackupReader.read(kept);
                    if (saved.clusterId().equals(clusterId)) {
                        losses.removeIf(loss -> loss.isSavedIn().test(saved));
                    }
                }
            } catch (BackupException | IOException e) {
                LOG.debug("Could not read {}, so it does not count as a kept backup", kept, e);
            }
        }
    }

    private List<Path> listKeptFilesNewestFirst(String suffix) {
        Pattern dated =
                Pattern.compile(Pattern.quote(stem) + "-\\d{8}T\\d{6}Z(-\\d+)?" + Pattern.quote(suffix + extension));
        List<Path> kept = new ArrayList<>();
        try (DirectoryStream<Path> siblings = Files.newDirectoryStream(
                file.resolveSibling(""),
                sibling -> dated.matcher(String.valueOf(sibling.getFileName())).matches())) {
            siblings.forEach(kept::add);
        } catch (IOException | DirectoryIteratorException e) {
            LOG.debug("Could not list the kept backups beside {}", file, e);
        }
        return kept.stream().sorted(Comparator.reverseOrder()).toList();
    }

    /** Returns a free name, or the one that an interrupted write has already given to this file. */
    private Path chooseDatedName(Keeping keeping) throws IOException {
        String dated = stem + "-" + DATE.format(keeping.time());
        String ending = (keeping.expires() ? DELETED_TOPICS : "") + extension;
        Path name = file.resolveSibling(dated + ending);
        for (int number = 2; isTakenByAnotherFile(name); number++) {
            name = file.resolveSibling(dated + "-" + number + ending);
        }
        return name;
    }

    private boolean isTakenByAnotherFile(Path name) throws IOException {
        return Files.isSymbolicLink(name)
                || (Files.exists(name, LinkOption.NOFOLLOW_LINKS) && !Files.isSameFile(name, file));
    }
}
