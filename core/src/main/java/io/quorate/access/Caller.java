// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import java.util.Optional;

/**
 * The principal that applies access control changes. Quorate avoids changes that would lock this principal out of the cluster. Kafka does
 * not tell a client its own principal, so you have to name it.
 *
 * @param principal the principal, for example {@code User:deployer}; empty if it is not known
 * @param isSuperUser whether it is one of the brokers' {@code super.users}, which bypass ACLs
 */
public record Caller(Optional<String> principal, boolean isSuperUser) {
    /** {@return an unidentified caller; every principal that could be the caller is then protected from lockout} */
    public static Caller unknown() {
        return new Caller(Optional.empty(), false);
    }

    /**
     * Returns a caller that is subject to ACLs. The caller is treated as {@link #unknown()} if its name lacks a principal type such as
     * {@code User:}, or if the name looks like a misspelling of a principal in the cluster's ACLs.
     *
     * <p>If the name has neither problem and no ACL allows the principal to alter the cluster, the caller is assumed to be a super user.
     *
     * @param principal the principal, for example {@code User:deployer}
     * @return the caller
     */
    public static Caller of(String principal) {
        return new Caller(Optional.of(principal), false);
    }

    /** {@return a caller that is listed in the brokers' {@code super.users}} */
    public static Caller superUser() {
        return new Caller(Optional.empty(), true);
    }
}
