// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import io.quorate.internal.text.Text;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * The progress of a partition's uploads to remote storage (KIP-405). A broker deletes a local segment only after uploading it, regardless
 * of {@code local.retention.ms} and {@code retention.ms}. The broker's disk therefore fills up if uploads fall behind.
 *
 * @param partition the partition
 * @param offsets the offsets that delimit the local and remote log
 * @param backlog the size of the upload backlog; empty if the leader's log dirs or the topic's configs could not be read
 */
public record TieredPartition(TopicPartition partition, Offsets offsets, Optional<Backlog> backlog) {
    /**
     * The offsets of a tiered log, as its leader reports them.
     *
     * @param start the first offset, in either tier
     * @param localStart the first offset on the leader's disk
     * @param firstPending the first offset that has not been uploaded
     * @param end the high watermark
     */
    public record Offsets(long start, long localStart, long firstPending, long end) {
        /** {@return how many offsets have not been uploaded, including those of the active segment} */
        public long pending() {
            return Math.max(0, end - firstPending);
        }
    }

    /**
     * The size of the upload backlog. {@code Admin} reports only the size of the whole local log, so these are estimates that assume
     * records of equal size.
     *
     * @param bytes the bytes not yet uploaded, including the active segment
     * @param overdueBytes the bytes that are past local retention, and stay on disk only because they have not been uploaded. Bytes beyond
     *     {@code local.retention.bytes} always count. Bytes older than {@code local.retention.ms} count only if
     *     {@link TieredPartition#isBehind()} is true
     * @param segmentBytes {@code segment.bytes} of the topic
     */
    public record Backlog(long bytes, long overdueBytes, long segmentBytes) {}

    /**
     * {@return whether the backlog is known to exceed twice {@code segment.bytes}} A backlog of up to two segments is normal, because one
     * segment is active while the previous one is being uploaded.
     */
    public boolean isBehind() {
        return backlog.filter(known -> known.bytes() > 2 * known.segmentBytes()).isPresent();
    }

    /** {@return whether more than two full segments are known to be past local retention, but are still waiting to be uploaded} */
    public boolean blocksRetention() {
        return backlog.filter(known -> known.overdueBytes() > 2 * known.segmentBytes())
                .isPresent();
    }

    /** {@return a human-readable line with the upload backlog, and how much of it is past local retention} */
    public String describe() {
        return partition + ": " + Text.count(offsets.pending(), "offset") + " not uploaded ("
                + backlog.map(known -> "about " + Text.bytesWithOneDecimal(known.bytes())
                                + (blocksRetention()
                                        ? ", " + Text.bytesWithOneDecimal(known.overdueBytes())
                                                + " past local retention"
                                        : ""))
                        .orElse("size unknown")
                + ")";
    }
}
