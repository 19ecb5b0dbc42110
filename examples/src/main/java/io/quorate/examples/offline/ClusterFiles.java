// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.offline;

import io.quorate.reassignment.json.PartitionAssignment;
import io.quorate.reassignment.json.PlacementCsv;
import io.quorate.reassignment.json.ReassignmentJsonException;
import io.quorate.reassignment.plan.PlacementBroker;
import io.quorate.reassignment.plan.ReplicaMap;
import java.io.CharConversionException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads a cluster from three files: the replica assignment, the racks of the brokers, and optionally the partition sizes. The racks file
 * lists the brokers; one that only the assignment names counts as offline.
 */
final class ClusterFiles {
    private final Path assignment;
    private final Path racks;
    private final @Nullable Path sizes;

    ClusterFiles(Path assignment, Path racks, @Nullable Path sizes) {
        this.assignment = assignment;
        this.racks = racks;
        this.sizes = sizes;
    }

    ReplicaMap read() throws IOException {
        requireReadable("--before", assignment);
        List<PlacementBroker> brokers = parse("--racks", racks, PlacementCsv::readBrokers);
        if (brokers.isEmpty()) {
            throw new BadInput("--racks " + racks + ": lists no brokers. Expected lines of broker,rack");
        }
        PartitionAssignment.Sizes bytes = PartitionAssignment.Sizes.UNKNOWN;
        if (sizes != null) {
            bytes = parse("--sizes", sizes, PlacementCsv::readSizes);
        }
        try {
            return PartitionAssignment.read(assignment).toReplicaMap(brokers, bytes);
        } catch (ReassignmentJsonException e) {
            throw new BadInput(assignment + ": " + e.getMessage());
        }
    }

    /** Reads a file, and rejects its content with an {@link IllegalArgumentException}. */
    interface Parser<T> {
        T parse(Path file) throws IOException;
    }

    static <T> T parse(String option, Path file, Parser<T> parser) throws IOException {
        requireReadable(option, file);
        try {
            return parser.parse(file);
        } catch (IllegalArgumentException | CharConversionException e) {
            throw new BadInput(String.valueOf(e.getMessage()));
        }
    }

    private static void requireReadable(String option, Path file) {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw new BadInput(option + " " + file + ": not a readable file");
        }
    }
}
