// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import io.quorate.cluster.Gap;
import io.quorate.internal.text.Text;
import io.quorate.problem.Finding;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.topic.Risk;
import java.util.List;
import java.util.Optional;

/**
 * One difference between the declared policy and a cluster's ACLs, quotas or SCRAM users. A resource, quota entity or user is
 * <em>owned</em> if its name matches {@link AccessPolicy#owned()}, which specifies the names that the policy manages.
 *
 * @param kind the kind of difference
 * @param subject the affected principal, quota entity or user
 * @param seen a description of the observed difference
 * @param remedy the recommended action
 * @param steps the steps that would fix it; empty if Quorate cannot fix it
 * @param gap what could not be read, for the kind {@link Kind#NOT_READABLE}
 * @param describesFirstAcl whether {@code seen} says that the fix creates the first ACL of a resource, so that a plan need not repeat it
 */
public record AccessDrift(
        Kind kind,
        String subject,
        String seen,
        String remedy,
        List<AccessStep> steps,
        Optional<Gap> gap,
        boolean describesFirstAcl)
        implements Finding {
    /**
     * The kinds of differences.
     */
    public enum Kind {
        /** A declared ALLOW ACL is missing. */
        MISSING_RIGHT(Risk.SAFE),
        /**
         * A declared ALLOW ACL is missing on a resource that has no ACLs and may therefore be open to everyone. Creating the ACL may lock
         * out all other principals.
         */
        FIRST_ACL(Risk.AVAILABILITY),
        /** A declared DENY ACL is missing. */
        MISSING_DENIAL(Risk.AVAILABILITY),
        /** An undeclared DENY ACL overrides a declared ALLOW ACL. */
        DENIED_RIGHT(Risk.IMPOSSIBLE),
        /** An undeclared ALLOW ACL exists on an owned resource. */
        UNDECLARED_RIGHT(Risk.UNKNOWN_OWNER),
        /** An undeclared DENY ACL exists on an owned resource. */
        UNDECLARED_DENIAL(Risk.UNKNOWN_OWNER),
        /** A declared principal has an undeclared ACL on a resource that the policy does not own. This is not a violation. */
        OTHER_RIGHT(Risk.NONE),
        /** A declared quota is not set, and setting it would not tighten any client's effective limit. */
        MISSING_LIMIT(Risk.SAFE),
        /** A quota in the cluster is lower than its declared value. */
        LOW_LIMIT(Risk.SAFE),
        /** A quota in the cluster is higher than its declared value. Lowering it may throttle clients that are not throttled now. */
        HIGH_LIMIT(Risk.AVAILABILITY),
        /** An owned entity has an undeclared quota. */
        UNDECLARED_LIMIT(Risk.UNKNOWN_OWNER),
        /** A declared user lacks a required SCRAM credential. */
        MISSING_USER(Risk.IMPOSSIBLE),
        /** A SCRAM user is not declared, although its name matches {@link AccessPolicy#owned()}. This is not a violation. */
        UNDECLARED_USER(Risk.NONE),
        /** The state could not be read: the request was denied, the cluster was unreachable, or the feature is disabled. */
        NOT_READABLE(Risk.IMPOSSIBLE),
        /** A declared quota is not set, and some clients are currently unlimited or have a higher limit than the declared one. */
        MISSING_LOWER_LIMIT(Risk.AVAILABILITY),
        /**
         * An owned entity has an undeclared quota. Without that quota, some clients would fall back to a tighter one. Removing the quota
         * needs {@linkplain AccessConsent consent} to both {@link Risk#UNKNOWN_OWNER} and {@link Risk#AVAILABILITY}.
         */
        UNDECLARED_HIGHER_LIMIT(Risk.UNKNOWN_OWNER),
        /** Brokers would reject a declared quota. */
        INVALID_LIMIT(Risk.IMPOSSIBLE),
        /** The host of an ACL is a CIDR range, and the cluster is not known to support CIDR hosts. A plan never creates this ACL. */
        UNSUPPORTED_HOST(Risk.IMPOSSIBLE),
        /**
         * An undeclared ALLOW ACL on {@code *} or on a prefix matches both owned and other names. Or one of {@code User:*} is on
         * {@code *}, or overlaps a declared ACL. This is not a violation, and a plan never removes the ACL. {@code DESCRIBE} and
         * {@code DESCRIBE_CONFIGS} are not reported. For a declared principal, the kind is {@link #OTHER_RIGHT}.
         */
        WIDER_RIGHT(Risk.NONE),
        /**
         * An owned user for whom no access is declared has an ALLOW ACL on a resource that the policy does not own. This is not a
         * violation, and a plan never removes the ACL. {@code DESCRIBE} and {@code DESCRIBE_CONFIGS} are not reported.
         */
        OWNED_USER_RIGHT(Risk.NONE);

        private final Risk risk;

        Kind(Risk risk) {
            this.risk = risk;
        }
    }

    /** Copies the steps. */
    public AccessDrift {
        remedy = Text.printable(remedy);
        steps = List.copyOf(steps);
    }

    /**
     * Creates a difference in data that could be read.
     *
     * @param kind the kind of difference
     * @param subject the affected principal, quota entity or user
     * @param seen a description of the observed difference
     * @param remedy the recommended action
     * @param steps the steps that would fix it
     */
    public AccessDrift(Kind kind, String subject, String seen, String remedy, List<AccessStep> steps) {
        this(kind, subject, seen, remedy, steps, Optional.empty(), false);
    }

    static AccessDrift notReadable(Gap gap, String remedy) {
        String seen = "could not be read: " + gap.category() + " (" + gap.cause() + ")";
        return new AccessDrift(
                Kind.NOT_READABLE, gap.subject().text(), seen, remedy, List.of(), Optional.of(gap), false);
    }

    /** {@return this difference as the problem of an operation that has not removed it} */
    public Reason toProblem() {
        Problem.Kind problemKind = switch (kind) {
            case INVALID_LIMIT -> Problem.Kind.INVALID;
            case UNSUPPORTED_HOST -> Problem.Kind.UNSUPPORTED;
            case MISSING_USER -> Problem.Kind.NOT_FOUND;
            case DENIED_RIGHT -> Problem.Kind.CONFLICT;
            // Without a step, this is a removal whose filter matches no ACL.
            case UNDECLARED_RIGHT -> steps.isEmpty() ? Problem.Kind.NOT_FOUND : Problem.Kind.FAILED;
            default -> Problem.Kind.FAILED;
        };
        return gap.map(unread -> unread.withMessage(message()))
                .orElseGet(() -> Reason.of(problemKind, typedSubject(), message()));
    }

    /** The subject as a consent names it. */
    Subject typedSubject() {
        return AccessConsent.parseSubject(subject);
    }

    /** {@return the main risk that the fix for this difference carries} */
    public Risk risk() {
        return kind.risk;
    }

    /** {@return every risk that the fix carries, {@link #risk()} first; each needs its own {@link AccessConsent}} */
    public List<Risk> risks() {
        return kind == Kind.UNDECLARED_HIGHER_LIMIT ? List.of(kind.risk, Risk.AVAILABILITY) : List.of(kind.risk);
    }

    /** {@return whether action is required; if not, the difference is only informational} */
    public boolean isViolation() {
        return kind.risk != Risk.NONE;
    }

    /** {@return a human-readable description of the difference, without its subject} */
    public String describe() {
        return Text.printable(seen);
    }

    @Override
    public Level level() {
        return isViolation() ? Level.ERROR : kind == Kind.UNDECLARED_USER ? Level.WARNING : Level.INFO;
    }

    @Override
    public String message() {
        return Text.printable(subject + ": " + seen);
    }
}
