// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.progress;

/**
 * The progress of copying replicas to and from one broker.
 *
 * @param broker its node id
 * @param bytesIn the bytes received
 * @param bytesInTotal the total bytes to receive
 * @param bytesOut the bytes sent as a partition leader
 * @param bytesOutTotal the total bytes to send
 */
public record BrokerProgress(int broker, long bytesIn, long bytesInTotal, long bytesOut, long bytesOutTotal) {
    /** {@return the completed fraction of incoming and outgoing bytes, from 0 to 1} */
    public double fraction() {
        long total = bytesInTotal + bytesOutTotal;
        return total == 0 ? 1 : Math.min(1.0, (double) (bytesIn + bytesOut) / total);
    }
}
