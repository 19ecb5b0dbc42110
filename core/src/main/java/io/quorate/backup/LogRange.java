// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup;

/**
 * The offset range of a partition's log.
 *
 * @param start the log start offset
 * @param end the log end offset, which the next record would get
 */
public record LogRange(long start, long end) {
    /**
     * Returns whether a group can resume at an offset.
     *
     * @param offset the next offset to read
     * @return {@code true} if the offset is in the log, or just after the log's last record
     */
    public boolean contains(long offset) {
        return start <= offset && offset <= end;
    }
}
