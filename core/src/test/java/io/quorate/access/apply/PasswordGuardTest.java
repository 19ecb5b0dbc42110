// SPDX-License-Identifier: Apache-2.0
package io.quorate.access.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.access.Caller;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PasswordGuardTest {
    private static final Set<String> USERS = Set.of("admin", "broker", "shop");

    private static PasswordGuard guard(Caller caller, String... brokers) {
        return new PasswordGuard(caller, Set.of(brokers));
    }

    @Test
    void aPasswordThatMayBeTheCallersIsNeverDeleted() {
        for (Caller caller : List.of(
                Caller.unknown(),
                Caller.superUser(),
                Caller.of("admin"),
                Caller.of("User:admin"),
                Caller.of("User:amdin"))) {
            assertThat(guard(caller).againstDeleting("admin", USERS))
                    .as(caller.toString())
                    .isPresent();
        }
        assertThat(guard(Caller.of("User:admin")).againstDeleting("shop", USERS))
                .isEmpty();
        assertThat(guard(Caller.of("User:CN=operator")).againstDeleting("shop", USERS))
                .isEmpty();
    }

    @Test
    void theBrokersUserIsProtectedEvenIfItsNameIsMissingOrMisspelt() {
        Caller admin = Caller.of("User:admin");

        assertThat(guard(admin, "broker").againstDeleting("broker", USERS)).isPresent();
        assertThat(guard(admin, "broker").againstReplacing("broker", USERS, () -> true))
                .isPresent();
        assertThat(guard(admin, "borker").againstReplacing("broker", USERS, () -> true))
                .isPresent();
        assertThat(guard(admin).againstReplacing("broker", USERS, () -> true)).isPresent();
        assertThat(guard(admin).againstReplacing("admin", USERS, () -> false)).isPresent();
        assertThat(guard(admin).againstReplacing("shop", USERS, () -> false)).isEmpty();
        assertThat(guard(admin, "broker").againstReplacing("shop", USERS, () -> true))
                .isEmpty();
    }
}
