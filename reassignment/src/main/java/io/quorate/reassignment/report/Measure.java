// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.report;

import io.quorate.internal.text.Text;
import io.quorate.reassignment.report.PlanFigures.Load;

/** One aspect of a broker's load. Tables and charts show those that are known, in this order. */
enum Measure {
    REPLICAS("replicas", "Replicas"),
    LEADERS("leaders", "Preferred leaders"),
    DISK("disk", "Bytes"),
    BYTES_IN("bytes in", "Bytes in"),
    BYTES_OUT("bytes out", "Bytes out");

    final String label;
    final String title;

    Measure(String label, String title) {
        this.label = label;
        this.title = title;
    }

    long of(Load load) {
        return switch (this) {
            case REPLICAS -> load.stored().replicas();
            case LEADERS -> load.stored().leaders();
            case DISK -> load.stored().bytes();
            case BYTES_IN -> load.bytesIn();
            case BYTES_OUT -> load.bytesOut();
        };
    }

    boolean isRate() {
        return this == BYTES_IN || this == BYTES_OUT;
    }

    boolean inBytes() {
        return this == DISK || isRate();
    }

    String format(long value) {
        return inBytes() ? Text.bytes(value) + (isRate() ? "/s" : "") : Numbers.count(value);
    }

    /** With its sign. */
    String formatChange(long change) {
        return (change > 0 ? "+" : "") + format(change);
    }
}
