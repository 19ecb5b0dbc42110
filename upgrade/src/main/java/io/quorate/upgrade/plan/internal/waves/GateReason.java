// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.waves;

import io.quorate.availability.UnsafeReason;
import io.quorate.cluster.Gap;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.upgrade.plan.RestartPolicy;
import java.util.Map;
import java.util.Optional;

/**
 * A reason why nodes must not be stopped now.
 *
 * @param category the category of the reason
 * @param reason the kind, the subject and the observed condition, including the actual values. The subject is a partition, a node like
 *     {@code node 3}, or the data that could not be read
 * @param remedy what to do about it
 */
public record GateReason(Category category, Reason reason, String remedy) implements Problem {
    /** The categories of reasons. */
    public enum Category {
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

    private static final Map<Class<? extends UnsafeReason>, Category> CATEGORIES = Map.of(
            UnsafeReason.PartitionOffline.class, Category.OFFLINE,
            UnsafeReason.TooFewInSync.class, Category.UNDER_REPLICATED,
            UnsafeReason.NodeDown.class, Category.NODE_DOWN,
            UnsafeReason.SilentNode.class, Category.NODE_DOWN,
            UnsafeReason.UnknownNode.class, Category.UNKNOWN_NODE);

    /**
     * Creates a reason of the kind {@code UNSAFE}, or {@code NOT_FOUND} for an unknown node.
     *
     * @param category the category of the reason
     * @param subject what it is about
     * @param saw the observed condition, including the actual values
     * @param remedy what to do about it
     */
    public GateReason(Category category, Subject subject, String saw, String remedy) {
        this(
                category,
                Reason.of(category == Category.UNKNOWN_NODE ? Kind.NOT_FOUND : Kind.UNSAFE, subject, saw),
                remedy);
    }

    /** Converts a reason of core's restart safety check to a reason of the gate. */
    static GateReason of(UnsafeReason reason) {
        UnsafeReason.Explanation words = reason.explain();
        if (reason instanceof UnsafeReason.NotObserved unread) {
            return new GateReason(Category.NOT_OBSERVED, unread.gap().withMessage(words.saw()), words.remedy());
        }
        Category category = reason instanceof UnsafeReason.UnderMinIsr under
                ? under.isr().size() < under.minIsr() ? Category.ALREADY_UNDER_MIN_ISR : Category.UNDER_MIN_ISR
                : CATEGORIES.getOrDefault(reason.getClass(), Category.QUORUM);
        Subject subject = switch (reason) {
            case UnsafeReason.PartitionOffline offline -> new Subject.Partition(offline.partition());
            case UnsafeReason.UnderMinIsr under -> new Subject.Partition(under.partition());
            case UnsafeReason.TooFewInSync few -> new Subject.Partition(few.partition());
            default -> new Subject.Other(words.subject());
        };
        return new GateReason(category, subject, words.saw(), words.remedy());
    }

    /**
     * Returns a reason for data that could not be read.
     *
     * @param gap the missing data and the cause
     * @return the reason
     */
    public static GateReason notObserved(Gap gap) {
        return of(new UnsafeReason.NotObserved(gap));
    }

    /** {@return the observed condition, including the actual values} */
    public String saw() {
        return reason.message();
    }

    /** {@return the kind of the gap for data that could not be read, and usually {@code UNSAFE} otherwise} */
    @Override
    public Kind kind() {
        return reason.kind();
    }

    @Override
    public Subject subject() {
        return reason.subject();
    }

    @Override
    public Optional<Class<? extends Throwable>> errorType() {
        return reason.errorType();
    }

    /** {@return the observed condition and the remedy as human-readable text} */
    public String describe() {
        return remedy.isEmpty() ? message() : message() + " " + remedy;
    }

    @Override
    public String message() {
        return Text.printable(subject() + ": " + saw());
    }
}
