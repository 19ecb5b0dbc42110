// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.link.internal;

/** A link's current condition and the bandwidth in use in each direction. Only the thread of the {@link LinkLoop} uses this class. */
final class LinkState {
    private final ProxiedLink link;
    private LinkCondition condition;
    private final Lane requests = new Lane();
    private final Lane responses = new Lane();

    LinkState(ProxiedLink link, LinkCondition condition) {
        this.link = link;
        this.condition = condition;
    }

    ProxiedLink link() {
        return link;
    }

    LinkCondition condition() {
        return condition;
    }

    /** Sets the condition, and returns whether it changed. If it did, the caller must reschedule the link's queued bytes. */
    boolean updateCondition(LinkCondition next) {
        boolean changed = !condition.equals(next);
        if (changed) {
            condition = next;
            requests.freeAt = 0;
            responses.freeAt = 0;
        }
        return changed;
    }

    /** One direction of the link, which all its connections share. */
    final class Lane {
        /** When the bytes that are already scheduled will have been sent, in nanoseconds. Used only with a bandwidth limit. */
        private long freeAt;

        boolean isCut() {
            return condition.isCut();
        }

        /** Reserves bandwidth for bytes that are sent now, and returns the time at which they arrive at the other end. */
        long scheduleArrival(long now, int bytes) {
            long free = now;
            if (condition.bytesPerSecond().isPresent()) {
                free = Math.max(now, freeAt)
                        + (long) (bytes * 1e9 / condition.bytesPerSecond().getAsLong());
                freeAt = free;
            }
            return free + condition.latency().toNanos();
        }
    }

    Lane requests() {
        return requests;
    }

    Lane responses() {
        return responses;
    }
}
