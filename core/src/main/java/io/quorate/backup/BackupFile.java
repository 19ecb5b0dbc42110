// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup;

import io.quorate.backup.BackupLosses.Loss;
import io.quorate.internal.file.FileReplacement;
import io.quorate.internal.file.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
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
 * under a dated name. A kept file is never replaced or deleted.
 */
final class BackupFile {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterBackup.class);

    private static final DateTimeFormatter DATE =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** Limits the time that a write spends on reading kept files. What only an older one holds is kept once more. */
    private static final int MAX_KEPT_FILES_TO_READ = 5;

    private final Path file;
    private final String stem;
    private final String extension;

    /** Why the old file is kept, and the time for its name. */
    private record Keeping(String reason, Instant time) {}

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
        Path kept = chooseDatedName(keeping.get().time());
        replacement.commitKeepingOldFileAs(kept);
        LOG.warn(
                "Kept the previous content of {} as {}, because {}.",
                file,
                kept,
                keeping.get().reason());
    }

    private Optional<Keeping> decideKeeping(ClusterBackup newer) throws IOException {
        ClusterBackup older;
        try {
            older = BackupReader.read(file);
        } catch (BackupException _) {
            return mayBeBackup()
                    ? Optional.of(new Keeping(
                            "it could not be read to compare it with the new backup",
                            Files.getLastModifiedTime(file).toInstant()))
                    : Optional.empty();
        }
        return reasonToKeep(older, newer).map(reason -> new Keeping(reason, older.observedAt()));
    }

    /** A damaged backup, or one of a later release, still begins as a JSON object. An empty placeholder does not. */
    private boolean mayBeBackup() {
        try (InputStream in = TextFile.openAsUtf8(file)) {
            return new String(in.readNBytes(1_024), StandardCharsets.UTF_8)
                    .strip()
                    .startsWith("{");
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
        for (Path kept : listNewestKeptFiles()) {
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

    private List<Path> listNewestKeptFiles() {
        Pattern dated = Pattern.compile(Pattern.quote(stem) + "-\\d{8}T\\d{6}Z(-\\d+)?" + Pattern.quote(extension));
        List<Path> kept = new ArrayList<>();
        try (DirectoryStream<Path> siblings = Files.newDirectoryStream(
                file.resolveSibling(""),
                sibling -> dated.matcher(String.valueOf(sibling.getFileName())).matches())) {
            siblings.forEach(kept::add);
        } catch (IOException | DirectoryIteratorException e) {
            LOG.debug("Could not list the kept backups beside {}", file, e);
        }
        return kept.stream()
                .sorted(Comparator.reverseOrder())
                .limit(MAX_KEPT_FILES_TO_READ)
                .toList();
    }

    /** Returns a free name, or the one that an interrupted write has already given to this file. */
    private Path chooseDatedName(Instant time) throws IOException {
        String dated = stem + "-" + DATE.format(time);
        Path name = file.resolveSibling(dated + extension);
        for (int number = 2; isTakenByAnotherFile(name); number++) {
            name = file.resolveSibling(dated + "-" + number + extension);
        }
        return name;
    }

    private boolean isTakenByAnotherFile(Path name) throws IOException {
        return Files.isSymbolicLink(name)
                || (Files.exists(name, LinkOption.NOFOLLOW_LINKS) && !Files.isSameFile(name, file));
    }
}
