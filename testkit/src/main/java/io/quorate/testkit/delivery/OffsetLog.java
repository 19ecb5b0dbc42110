// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.testkit.cluster.TestNode;
import io.quorate.testkit.load.WorkloadException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds out whether a group commits in transactions. No API tells that, so this reads the headers of the record batches in the
 * coordinator's files. Their layout is that of the protocol's message format 2. {@link Groups} calls it to find the groups that commit
 * together with their output.
 */
final class OffsetLog {
    private static final int LENGTH_OFFSET = 8;
    private static final int LOG_OVERHEAD = 12;
    private static final int ATTRIBUTES_OFFSET = 21;
    private static final int PRODUCER_ID_OFFSET = 43;
    private static final int RECORDS_OFFSET = 61;
    private static final int TRANSACTIONAL_FLAG = 0x10;

    private OffsetLog() {}

    /** The id of the producer whose transaction has the last commit of a group; empty if that was a plain commit. */
    static OptionalLong lastCommitProducerId(TestNode coordinator, String group) {
        OptionalLong last = OptionalLong.empty();
        try {
            for (Path segment : segments(coordinator)) {
                try {
                    last = lastCommitProducerId(Files.readAllBytes(segment), group, last);
                } catch (NoSuchFileException e) {
                    // The log cleaner has replaced it. It leaves the newest segment alone.
                }
            }
        } catch (IOException e) {
            throw new WorkloadException(
                    "Cannot read the offset commits of broker " + coordinator.nodeId() + ": " + e, e);
        }
        return last;
    }

    private static OptionalLong lastCommitProducerId(byte[] segment, String group, OptionalLong earlier) {
        // The key of a commit starts with its version, 1, and the group.
        byte[] name = group.getBytes(UTF_8);
        ByteBuffer start =
                ByteBuffer.allocate(4 + name.length).putShort((short) 1).putShort((short) name.length);
        String key = new String(start.put(name).array(), ISO_8859_1);
        ByteBuffer log = ByteBuffer.wrap(segment);
        OptionalLong last = earlier;
        int at = 0;
        while (at + RECORDS_OFFSET <= segment.length) {
            int size = LOG_OVERHEAD + log.getInt(at + LENGTH_OFFSET);
            // Stop at an incomplete batch, because the broker may be writing the file.
            if (size < RECORDS_OFFSET || size > segment.length - at) {
                break;
            }
            if (new String(segment, at + RECORDS_OFFSET, size - RECORDS_OFFSET, ISO_8859_1).contains(key)) {
                boolean transactional = (log.getShort(at + ATTRIBUTES_OFFSET) & TRANSACTIONAL_FLAG) != 0;
                last = transactional ? OptionalLong.of(log.getLong(at + PRODUCER_ID_OFFSET)) : OptionalLong.empty();
            }
            at += size;
        }
        return last;
    }

    private static Set<Path> segments(TestNode node) throws IOException {
        Set<Path> segments = new TreeSet<>();
        for (Path logDir : node.logDirs()) {
            try (DirectoryStream<Path> partitions = Files.newDirectoryStream(logDir, Footprint.OFFSETS + "-*")) {
                for (Path partition : partitions) {
                    try (DirectoryStream<Path> files = Files.newDirectoryStream(partition, "*.log")) {
                        files.forEach(segments::add);
                    }
                }
            }
        }
        return segments;
    }
}
