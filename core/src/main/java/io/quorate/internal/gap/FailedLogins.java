// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.gap;

import io.quorate.cluster.Gap;
import io.quorate.problem.Problem;

/**
 * Distinguishes a failed login from a missing ACL, although both leave a {@code DENIED} gap. Code that explains or reacts to such a gap
 * asks here first. Otherwise it would advise a user with a wrong password to grant an ACL.
 */
public final class FailedLogins {
    /** The remedy as a clause, without a final period. */
    public static final String REMEDY_CLAUSE =
            "the login failed, so check this client's credentials and its identity provider";

    /** The same remedy as whole sentences. */
    public static final String REMEDY_SENTENCES =
            "The login failed. Check this client's credentials and its identity provider.";

    private FailedLogins() {}

    /** Returns whether a failed login caused the gap. */
    public static boolean isFailedLogin(Gap gap) {
        return gap.category() == Gap.Category.DENIED && gap.kind() == Problem.Kind.LOGIN_FAILED;
    }

    /** Returns the remedy for a {@code DENIED} gap, as a clause: that for a failed login, or else the given one. */
    public static String remedyForDenial(Gap gap, String missingAclRemedy) {
        return isFailedLogin(gap) ? REMEDY_CLAUSE : missingAclRemedy;
    }
}
