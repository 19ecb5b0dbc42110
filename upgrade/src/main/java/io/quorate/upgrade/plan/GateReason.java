// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.availability.UnsafeReason;
import io.quorate.cluster.Gap;
import io.quorate.internal.text.Reasons;
import io.quorate.problem.Finding;
import java.util.Map;

/**
 * A reason why nodes must not be stopped now. This type is internal; it is public only because another Quorate package uses it.
 *
 * @param kind the category of the reason
 * @param subject a partition like {@code orders-7}, a node like {@code node 3}, or the data that could not be read
 * @param saw the observed condition, including the actual values
 * @param remedy what to do about it
 */
public record GateReason(Kind kind, String subject, String saw, String remedy) implements Finding {
    /** The categories of reasons. */
    public enum Kind {
        /** A partition would have no leader. */
        OFFLINE,
        /** A partition would have fewer in-sync replicas than min ISR plus a safety margin ({@link RestartPolicy#isrMargin()}). */
        UNDER_MIN_ISR,
        /** A partition is already under min ISR. */
        ALREADY_UNDER_MIN_ISR,
        /** A replica is out of sync, and the safety settings ({@link RestartPolicy}) require full replication. */
        UNDER_REPLICATED,
        /**
         * The controller quorum would lose its majority, or would lose the spare voter that {@link RestartPolicy#quorumRule()} requires.
         */
        QUORUM,
        /** A node is unexpectedly down. */
        NODE_DOWN,
        /** A node is neither a broker nor a controller of the cluster. */
        UNKNOWN_NODE,
        /** Data needed for the decision could not be read. */
        NOT_OBSERVED
    }

    private static final Map<Class<? extends UnsafeReason>, Kind> KINDS = Map.of(
            UnsafeReason.PartitionOffline.class, Kind.OFFLINE,
            UnsafeReason.TooFewInSync.class, Kind.UNDER_REPLICATED,
            UnsafeReason.NodeDown.class, Kind.NODE_DOWN,
            UnsafeReason.SilentNode.class, Kind.NODE_DOWN,
            UnsafeReason.UnknownNode.class, Kind.UNKNOWN_NODE,
            UnsafeReason.NotObserved.class, Kind.NOT_OBSERVED);

    /** Converts a reason of core's restart safety check to a reason of the gate. */
    static GateReason of(UnsafeReason reason) {
        Kind kind = reason instanceof UnsafeReason.UnderMinIsr under
                ? under.isr().size() < under.minIsr() ? Kind.ALREADY_UNDER_MIN_ISR : Kind.UNDER_MIN_ISR
                : KINDS.getOrDefault(reason.getClass(), Kind.QUORUM);
        UnsafeReason.Explanation words = reason.explain();
        return new GateReason(kind, words.subject(), words.saw(), words.remedy());
    }

    /**
     * Returns a reason for data that could not be read.
     *
     * @param gap the missing data and the cause
     * @return the reason
     */
    public static GateReason notObserved(Gap gap) {
        GateReason reason = of(new UnsafeReason.NotObserved(gap));
        return new GateReason(reason.kind, reason.subject, Reasons.from(reason.saw, gap.cause()), reason.remedy);
    }

    /** {@return whether this reason can go away when the cluster's state changes, so that waiting may help} */
    public boolean mayPass() {
        return kind != Kind.UNKNOWN_NODE;
    }

    /** {@return the observed condition and the remedy as human-readable text} */
    public String describe() {
        return remedy.isEmpty() ? message() : message() + " " + remedy;
    }

    /** {@return {@code ERROR}, because every reason blocks the stop} */
    @Override
    public Level level() {
        return Level.ERROR;
    }

    @Override
    public String message() {
        return subject + ": " + saw;
    }
}
