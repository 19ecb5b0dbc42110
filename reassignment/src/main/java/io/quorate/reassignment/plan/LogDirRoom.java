// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import java.util.OptionalLong;

/**
 * A broker's log dir and its disk space.
 *
 * @param path its path on the broker
 * @param usableBytes the free bytes; empty if unknown (before Kafka 3.3). {@link ReplicaMap#of} subtracts what the reassignments in flight
 *     have yet to copy to this log dir
 * @param cordoned {@code true} if the broker does not choose it for new replicas (KIP-1066)
 * @param totalBytes the size of its disk; empty if unknown
 */
public record LogDirRoom(String path, OptionalLong usableBytes, boolean cordoned, OptionalLong totalBytes) {}
