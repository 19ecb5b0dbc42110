// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import io.quorate.result.Finding;
import io.quorate.topic.Risk;
import java.util.List;

/**
 * One difference between the access to a cluster and what is declared.
 *
 * @param kind what kind of difference
 * @param subject whose access it is: a principal, a quota or a user
 * @param seen what was seen
 * @param remedy what to do about it
 * @param steps what would remove it; none if nothing here can
 */
public record AccessDrift(Kind kind, String subject, String seen, String remedy, List<AccessStep> steps)
        implements Finding {
    /**
     * The kinds of differences.
     *
     * <p>Later releases may add constants.
     */
    public enum Kind {
        /** A declared right is not granted. */
        MISSING_RIGHT(Risk.SAFE),
        /** As {@link #MISSING_RIGHT}, and the first ACL of a resource that everybody may use perhaps, as long as it has none. */
        FIRST_ACL(Risk.AVAILABILITY),
        /** A declared denial is not there. */
        MISSING_DENIAL(Risk.AVAILABILITY),
        /** A denial that nobody declared takes a declared right away. */
        DENIED_RIGHT(Risk.IMPOSSIBLE),
        /** Somebody has a right to what is owned, and nobody declared it. */
        UNDECLARED_RIGHT(Risk.UNKNOWN_OWNER),
        /** Something is denied about what is owned, and nobody declared that. */
        UNDECLARED_DENIAL(Risk.UNKNOWN_OWNER),
        /** A declared principal has more rights than declared, to what is not owned. A remark. */
        OTHER_RIGHT(Risk.NONE),
        /** A declared limit is not set, and setting it tightens no client's effective limit. */
        MISSING_LIMIT(Risk.SAFE),
        /** The limit is lower than declared. */
        LOW_LIMIT(Risk.SAFE),
        /** The limit is higher than declared: who is within it now would be throttled. */
        HIGH_LIMIT(Risk.AVAILABILITY),
        /** Somebody who is owned has a limit that nobody declared. */
        UNDECLARED_LIMIT(Risk.UNKNOWN_OWNER),
        /** A declared user cannot log in. */
        MISSING_USER(Risk.IMPOSSIBLE),
        /** Somebody can log in with a name that is owned, and nobody declared that. A remark. */
        UNDECLARED_USER(Risk.NONE),
        /** It is not known: denied, unreachable or switched off. */
        NOT_READABLE(Risk.IMPOSSIBLE),
        /** A declared limit is not set, and some clients have a higher one now, or none. */
        MISSING_LOWER_LIMIT(Risk.AVAILABILITY),
        /** As {@link #UNDECLARED_LIMIT}, and without it a tighter limit applies. Needs consent to {@link Risk#AVAILABILITY}, too. */
        UNDECLARED_HIGHER_LIMIT(Risk.UNKNOWN_OWNER),
        /** Brokers would reject a declared limit. */
        INVALID_LIMIT(Risk.IMPOSSIBLE),
        /** The host of an ACL is a CIDR range, and the cluster is not known to support that. Its step is never planned. */
        UNSUPPORTED_HOST(Risk.IMPOSSIBLE);

        private final Risk risk;

        Kind(Risk risk) {
            this.risk = risk;
        }
    }

    /** Copies the steps. */
    public AccessDrift {
        steps = List.copyOf(steps);
    }

    /** {@return what may be lost if the difference is removed} */
    public Risk risk() {
        return kind.risk;
    }

    /** {@return every risk of removing the difference, {@link #risk()} first; each needs its own consent} */
    public List<Risk> risks() {
        return kind == Kind.UNDECLARED_HIGHER_LIMIT ? List.of(kind.risk, Risk.AVAILABILITY) : List.of(kind.risk);
    }

    /** {@return whether action is required; otherwise it is a remark} */
    public boolean isViolation() {
        return kind.risk != Risk.NONE;
    }

    /** {@return the human-readable difference, without its subject} */
    public String describe() {
        return seen;
    }

    @Override
    public Level level() {
        return isViolation() ? Level.ERROR : kind == Kind.UNDECLARED_USER ? Level.WARNING : Level.INFO;
    }

    @Override
    public String message() {
        return subject + ": " + seen;
    }
}
