// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Finds out for {@link OwnTopics} whether the controller quorum is lost. Brokers then keep reporting their last metadata, so topics look
 * usable even if dead brokers block their writes. Every instance of an application may run a monitor, and each question reaches the active
 * controller, so the quorum is asked only at every sixth poll while it responds.
 */
final class QuorumWatch {
    static final int POLLS_BETWEEN_QUESTIONS = 6;

    /** The result of one question. */
    enum Answer {
        RESPONDS,
        SILENT,
        /** The cluster has no quorum that a client can read, or the question could not be asked. */
        NOT_ASKED,
        /** The principal lacks DESCRIBE on the cluster, or the service does not offer the request. */
        REFUSED
    }

    private final ClusterSource source;
    private final Duration interval;
    private int pollsSinceQuestion;

    /** A refused question is never repeated, because an authorizer logs each denial. */
    private boolean refused;

    private @Nullable Instant silentSince;

    QuorumWatch(ClusterSource source, Duration interval) {
        this.source = source;
        this.interval = interval;
    }

    /** Asks the quorum if that is due, and returns whether it has been silent for longer than an election takes. */
    boolean askIfDueAndCheckIfLost(Instant now, Duration pollDuration) {
        // A long wait after a slow poll would make the snapshot too old, which reports the topics as DOWN.
        Duration halfInterval = interval.dividedBy(2);
        boolean pollWasSlow = pollDuration.compareTo(halfInterval) > 0;
        pollsSinceQuestion = Math.min(POLLS_BETWEEN_QUESTIONS, pollsSinceQuestion + 1);
        if (refused || (silentSince == null && (pollsSinceQuestion < POLLS_BETWEEN_QUESTIONS || pollWasSlow))) {
            return false;
        }
        pollsSinceQuestion = 0;
        Answer answer = source.askQuorum(pollWasSlow ? interval.dividedBy(10) : halfInterval);
        refused = answer == Answer.REFUSED;
        if (answer != Answer.SILENT) {
            silentSince = null;
            return false;
        }
        if (silentSince == null) {
            silentSince = now;
        }
        return !silentSince.plus(SilentBrokers.SESSION_TIMEOUT).isAfter(now);
    }
}
