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
     * Returns a caller with the given principal. Quorate protects the permissions that the ACLs give this principal on the cluster
     * resource. If the ACLs do not give this principal {@code ALTER} on the cluster, Quorate assumes that it is a super user, because it
     * could not otherwise change ACLs.
     *
     * <p>However, Quorate treats the caller as {@link #unknown()} if its name appears to be misspelled. A name appears misspelled if it
     * lacks a principal type such as {@code User:}. It also appears misspelled if the principal may not alter the cluster and has a name
     * similar to that of another principal in the ACLs of the cluster resource.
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
