// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.poll;

import io.quorate.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The system clock, except that {@link #nanos} leaves out the time for which one thread has waited in a {@code CallQueue}. {@code Replies}
 * and {@code ReadRetry} measure with it how much of a call's timeout is used, because the reads of its precheck wait there too.
 */
public record TimeOutsideQueue(AtomicLong waitedNanos) implements Time {
    /** The values are of a class of the JDK, so an application's threads do not keep the library's class loader alive. */
    private static final ThreadLocal<AtomicLong> WAITED_NANOS = ThreadLocal.withInitial(AtomicLong::new);

    public static TimeOutsideQueue ofThisThread() {
        return new TimeOutsideQueue(WAITED_NANOS.get());
    }

    public void excludeNanos(long waited) {
        waitedNanos.addAndGet(waited);
    }

    @Override
    public long nanos() {
        return Time.system().nanos() - waitedNanos.get();
    }

    @Override
    public Instant now() {
        return Time.system().now();
    }

    @Override
    public void sleep(Duration duration) throws InterruptedException {
        Time.system().sleep(duration);
    }
}
