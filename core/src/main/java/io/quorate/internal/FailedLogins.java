// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

import io.quorate.cluster.Gap;
import io.quorate.internal.text.Reasons;

/** Tells a failed login from a missing ACL, although both leave a {@code DENIED} gap. */
public final class FailedLogins {
    public static final String REMEDY =
            "the login failed, so check this client's credentials and its identity provider";

    /** The same as a sentence. */
    public static final String ADVICE = "The login failed. Check this client's credentials and its identity provider.";

    private FailedLogins() {}

    public static boolean caused(Gap gap) {
        return gap.kind() == Gap.Kind.DENIED && Reasons.isOfFailedLogin(gap.cause());
    }

    /** The remedy for a {@code DENIED} gap, as a clause. */
    public static String remedyOr(Gap gap, String ofMissingAcl) {
        return caused(gap) ? REMEDY : ofMissingAcl;
    }
}
