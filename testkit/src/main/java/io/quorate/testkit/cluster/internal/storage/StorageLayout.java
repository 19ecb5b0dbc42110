// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.testkit.cluster.Endpoint;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Uuid;

/**
 * Writes the files of a formatted node for {@code ProcessNode}, as the storage tool would. The tool takes a third of the processor time of
 * a node's start, and leaves tens of megabytes of garbage in the heap that the broker inherits.
 *
 * <p>Only what differs between clusters is written here: {@code meta.properties}, and, for a dynamic quorum, the snapshot
 * that names the first voters, in the formats that Kafka keeps compatible on disk. The feature levels are copied from what the tool of the same release
 * wrote ({@link StorageTemplate}). {@code StorageLayoutTest} compares all of it with the tool's own.
 */
public final class StorageLayout {
    private static final String METADATA_LOG = "__cluster_metadata-0";
    private static final int SNAPSHOT_HEADER = 3;
    private static final int SNAPSHOT_FOOTER = 4;
    private static final int KRAFT_VERSION = 5;
    private static final int VOTERS = 6;
    private static final int LATEST_KRAFT_VERSION = 1;

    private StorageLayout() {}

    /** One of the first voters of a dynamic quorum. */
    public record Voter(int nodeId, String directoryId, Endpoint endpoint) {}

    /** Formats the log directory of one node. For a static quorum, {@code voters} is empty. */
    public static void write(
            Path dataDirectory, String meta, StorageTemplate template, List<Voter> voters, Instant now) {
        try {
            Files.createDirectories(dataDirectory);
            if (!template.isSnapshot()) {
                Files.write(dataDirectory.resolve(StorageTemplate.BOOTSTRAP), template.bytes());
            }
            if (template.isSnapshot() || !voters.isEmpty()) {
                Path snapshot = dataDirectory.resolve(StorageTemplate.SNAPSHOT);
                Files.createDirectories(snapshot.getParent());
                Files.write(snapshot, snapshot(voters, now, template.levels()));
            }
            // Written last, because this file marks the directory as formatted.
            Files.writeString(dataDirectory.resolve("meta.properties"), meta, UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot format the log directory " + dataDirectory, e);
        }
    }

    /**
     * Writes a {@code quorum-state} in which this initial voter is a candidate that has voted for itself, as if it had been stopped during
     * an election. The other voters then elect it as soon as a majority is up. Otherwise all voters wait for the election timeout, once or
     * several times.
     */
    public static void standForElection(Path dataDirectory, int nodeId, String directoryId) {
        try {
            Path log = Files.createDirectories(dataDirectory.resolve(METADATA_LOG));
            Files.writeString(log.resolve("quorum-state"), """
                    {"leaderId":-1,"leaderEpoch":1,"votedId":%s,"votedDirectoryId":"%s","data_version":1}""".formatted(nodeId, directoryId), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot format the log directory " + dataDirectory, e);
        }
    }

    public static String meta(String clusterId, int nodeId, String directoryId) {
        return "version=1\ncluster.id=" + clusterId + "\nnode.id=" + nodeId + "\ndirectory.id=" + directoryId + "\n";
    }

    /**
     * Encodes the initial snapshot: a control batch with the header and, for a dynamic quorum, the KRaft version and the voters; since 4.4
     * the template's batch of feature levels, whose base offset is overwritten in {@code levels}; and a control batch with the footer.
     */
    static byte[] snapshot(List<Voter> voters, Instant now, Optional<ByteBuffer> levels) {
        long timestamp = now.toEpochMilli();
        List<byte[]> first = new ArrayList<>();
        first.add(controlRecord(0, SNAPSHOT_HEADER, value(out -> out.writeLong(timestamp))));
        if (!voters.isEmpty()) {
            first.add(controlRecord(1, KRAFT_VERSION, value(out -> out.writeShort(LATEST_KRAFT_VERSION))));
            first.add(controlRecord(2, VOTERS, value(out -> writeVoters(out, voters))));
        }
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        snapshot.writeBytes(batch(0, timestamp, first));
        int offset = first.size();
        if (levels.isPresent()) {
            snapshot.writeBytes(levels.get().putLong(0, offset).array()); // the CRC excludes the base offset
            offset += levels.get().getInt(StorageTemplate.RECORD_COUNT_POSITION);
        }
        snapshot.writeBytes(batch(offset, timestamp, List.of(controlRecord(0, SNAPSHOT_FOOTER, value(out -> {})))));
        return snapshot.toByteArray();
    }

    private static void writeVoters(DataOutputStream out, List<Voter> voters) throws IOException {
        writeUnsignedVarint(out, voters.size() + 1); // a compact array stores its length plus one
        for (Voter voter : voters) {
            Uuid directory = Uuid.fromString(voter.directoryId());
            out.writeInt(voter.nodeId());
            out.writeLong(directory.getMostSignificantBits());
            out.writeLong(directory.getLeastSignificantBits());
            writeUnsignedVarint(out, 2); // one endpoint
            writeCompactString(out, voter.endpoint().listener());
            writeCompactString(out, voter.endpoint().host());
            out.writeShort(voter.endpoint().port());
            writeUnsignedVarint(out, 0); // no tagged fields in the endpoint
            out.writeShort(0); // the lowest supported KRaft version, then the highest
            out.writeShort(LATEST_KRAFT_VERSION);
            writeUnsignedVarint(out, 0); // no tagged fields in the version range
            writeUnsignedVarint(out, 0); // no tagged fields in the voter
        }
    }

    /** A value of message version 0, without tagged fields. */
    private static byte[] value(Body body) {
        return bytes(out -> {
            out.writeShort(0);
            body.write(out);
            writeUnsignedVarint(out, 0);
        });
    }

    private static byte[] controlRecord(int offset, int type, byte[] value) {
        byte[] record = bytes(out -> {
            out.writeByte(0); // attributes
            writeVarint(out, 0); // timestamp delta
            writeVarint(out, offset); // offset delta
            writeVarint(out, 2 * Short.BYTES); // length of the key: a version and the type
            out.writeShort(0);
            out.writeShort(type);
            writeVarint(out, value.length);
            out.write(value);
            writeVarint(out, 0); // no headers
        });
        return bytes(out -> {
            writeVarint(out, record.length);
            out.write(record);
        });
    }

    /** A batch of control records, magic 2. */
    private static byte[] batch(long offset, long timestamp, List<byte[]> records) {
        byte[] crcCoveredBytes = bytes(out -> {
            out.writeShort(0x20); // attributes: a control batch
            out.writeInt(records.size() - 1); // last offset delta
            out.writeLong(timestamp); // first timestamp
            out.writeLong(timestamp); // largest timestamp
            out.writeLong(-1); // no producer id
            out.writeShort(-1); // no producer epoch
            out.writeInt(-1); // no base sequence
            out.writeInt(records.size());
            for (byte[] record : records) {
                out.write(record);
            }
        });
        CRC32C sum = new CRC32C();
        sum.update(crcCoveredBytes);
        return bytes(out -> {
            out.writeLong(offset);
            out.writeInt(Integer.BYTES + 1 + Integer.BYTES + crcCoveredBytes.length); // length of the rest
            out.writeInt(0); // partition leader epoch
            out.writeByte(2); // magic
            out.writeInt((int) sum.getValue());
            out.write(crcCoveredBytes);
        });
    }

    private static void writeCompactString(DataOutputStream out, String text) throws IOException {
        byte[] encoded = text.getBytes(UTF_8);
        writeUnsignedVarint(out, encoded.length + 1);
        out.write(encoded);
    }

    private static void writeVarint(DataOutputStream out, int value) throws IOException {
        writeUnsignedVarint(out, (value << 1) ^ (value >> 31));
    }

    private static void writeUnsignedVarint(DataOutputStream out, int value) throws IOException {
        int left = value;
        while ((left & ~0x7f) != 0) {
            out.writeByte((left & 0x7f) | 0x80);
            left >>>= 7;
        }
        out.writeByte(left);
    }

    private static byte[] bytes(Body body) {
        try (ByteArrayOutputStream bytes = new ByteArrayOutputStream();
                DataOutputStream out = new DataOutputStream(bytes)) {
            body.write(out);
            return bytes.toByteArray();
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot write to an in-memory buffer", e);
        }
    }

    /** Writes a part of a record or a batch. */
    private interface Body {
        void write(DataOutputStream out) throws IOException;
    }
}
