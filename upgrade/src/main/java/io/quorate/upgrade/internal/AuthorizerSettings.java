// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal;

import java.util.Set;
import java.util.stream.Stream;

/** The settings of a node that decide what a principal may do, for the checks of restarts, rollbacks and migrations. */
public final class AuthorizerSettings {
    public static final String AUTHORIZER = "authorizer.class.name";
    public static final String SUPER_USERS = "super.users";
    public static final String ALLOW_EVERYONE = "allow.everyone.if.no.acl.found";
    public static final Set<String> KEYS = Set.of(AUTHORIZER, SUPER_USERS, ALLOW_EVERYONE);

    /** The principal of a connection without a login. */
    public static final String ANONYMOUS = "User:ANONYMOUS";

    private AuthorizerSettings() {}

    /** Kafka separates super users by semicolons only, because the name in a certificate contains commas. */
    public static boolean listsAnonymous(String superUsers) {
        return Stream.of(superUsers.split(";", -1)).map(String::strip).anyMatch(ANONYMOUS::equals);
    }
}
