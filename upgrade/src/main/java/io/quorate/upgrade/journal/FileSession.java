// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.journal;

import io.quorate.error.JournalException;
import io.quorate.internal.file.JournalFile;
import io.quorate.upgrade.internal.secret.PlanKeys;
import io.quorate.upgrade.internal.secret.Secrets;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The open, locked journal file of one cluster, for {@link FileUpgradeJournal}. Each opening raises the fencing token in the file
 * {@code token} beside the journal, and an append fails once that file holds another token.
 */
final class FileSession implements UpgradeJournalSession {
    private static final String FILE = "upgrade.journal";

    private final JournalFile file;
    private final Path tokenFile;
    private final long token;
    private final List<UpgradeRecord> records = new ArrayList<>();

    private FileSession(JournalFile file, Path tokenFile, long token) {
        this.file = file;
        this.tokenFile = tokenFile;
        this.token = token;
    }

    static FileSession open(Path cluster) throws IOException {
        Path path = cluster.resolve(FILE);
        JournalFile file = JournalFile.open(path, "upgrade", JournalException::new);
        try {
            List<RecordLine> lines = readLines(path);
            List<RecordLine> migrated = withoutSecrets(lines);
            if (!migrated.equals(lines)) {
                file.replace(migrated.stream().map(RecordLine::write).toList());
            }
            hideFromOthers(path);
            Path tokenFile = cluster.resolve("token");
            // The lines still know the token if only its file was lost.
            long highestTokenInLines =
                    lines.stream().mapToLong(RecordLine::token).max().orElse(0);
            FileSession session =
                    new FileSession(file, tokenFile, Math.max(readToken(tokenFile), highestTokenInLines) + 1);
            migrated.forEach(line -> session.records.add(line.record()));
            replaceAtomically(tokenFile, String.valueOf(session.token));
            return session;
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    /** Reads the records without taking the lock. That is safe because a line that is still being written does not count as a record. */
    static List<UpgradeRecord> peek(Path cluster) {
        return withoutSecrets(readLines(cluster.resolve(FILE))).stream()
                .map(RecordLine::record)
                .toList();
    }

    private static List<RecordLine> readLines(Path file) {
        List<RecordLine> lines = new ArrayList<>();
        JournalFile.read(file, JournalException::new, (text, where) -> {
            RecordLine line = RecordLine.read(text, where);
            if (line.sequence() != lines.size() + 1) {
                throw new JournalException(
                        "Could not read the journal: " + where + " has sequence number " + line.sequence()
                                + ", so lines are missing. Restore the file from a backup.",
                        null);
            }
            lines.add(line);
        });
        return lines;
    }

    /**
     * Hides the secrets in a journal of an earlier Quorate release, which wrote the values of a config change into the first record of a
     * run, and could quote them in its last.
     */
    private static List<RecordLine> withoutSecrets(List<RecordLine> lines) {
        List<RecordLine> migrated = new ArrayList<>();
        Secrets exposed = new Secrets(Map.of());
        for (RecordLine line : lines) {
            UpgradeRecord record = line.record();
            Map<String, String> values = new TreeMap<>(record.values());
            if (record.kind() == UpgradeRecord.Kind.RUN_BEGUN) {
                exposed = PlanKeys.exposedSecrets(values);
                values = PlanKeys.hideExposedSecrets(values);
            } else if (values.containsKey("why")) {
                values.put("why", exposed.redact(record.value("why")));
            }
            migrated.add(new RecordLine(
                    line.sequence(), line.token(), new UpgradeRecord(record.at(), record.kind(), values)));
        }
        return migrated;
    }

    /** The group keeps its access, so that a team can share the directory. */
    private static void hideFromOthers(Path file) throws IOException {
        PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
        if (view == null) {
            return;
        }
        Set<PosixFilePermission> permissions = view.readAttributes().permissions();
        try {
            if (permissions.removeAll(Set.of(PosixFilePermission.OTHERS_READ, PosixFilePermission.OTHERS_WRITE))) {
                view.setPermissions(permissions);
            }
        } catch (FileSystemException _) {
            // Only its owner may change the mode, and some volumes have none. The file holds no secret.
            return;
        }
    }

    private static long readToken(Path file) throws IOException {
        try {
            return Long.parseLong(Files.readString(file).strip());
        } catch (NoSuchFileException _) {
            return 0;
        } catch (NumberFormatException e) {
            throw new JournalException(
                    "Could not open the journal: " + file
                            + " does not contain a fencing token. Write a number into it that"
                            + " is higher than every token in the journal next to it.",
                    e);
        }
    }

    /** Replaces the file through a synced temporary file, so that a crash leaves either the old or the new text. */
    private static void replaceAtomically(Path file, String text) throws IOException {
        Path next = file.resolveSibling(file.getFileName() + ".next");
        try (FileChannel written = FileChannel.open(
                next, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
            while (bytes.hasRemaining()) {
                written.write(bytes);
            }
            written.force(true);
        }
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    @Override
    public long token() {
        return token;
    }

    @Override
    public synchronized List<UpgradeRecord> read() {
        return List.copyOf(records);
    }

    @Override
    public synchronized void append(UpgradeRecord record) {
        long currentToken;
        try {
            currentToken = readToken(tokenFile);
        } catch (IOException e) {
            throw new JournalException(
                    "Could not write to the journal: " + tokenFile + ", which holds the fencing token, is unreadable: "
                            + e + ". The next step was not started.",
                    e);
        }
        if (currentToken != token) {
            throw new JournalOwnershipException(
                    "Could not write to the journal next to " + tokenFile + ": this coordinator has fencing token "
                            + token + ", but another one has taken over with " + currentToken
                            + ". Stop this coordinator.",
                    null);
        }
        file.append(List.of(new RecordLine(records.size() + 1, token, record).write()));
        records.add(record);
    }

    @Override
    public synchronized void close() {
        file.close();
    }
}
