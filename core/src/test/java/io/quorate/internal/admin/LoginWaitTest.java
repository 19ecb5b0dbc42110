// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.time.internal.ManualTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.junit.jupiter.api.Test;

class LoginWaitTest {
    @Test
    void theListenerHearsOfEachAttemptAndOnceOfTheEnd() {
        List<Optional<String>> heard = new ArrayList<>();
        LoginWait logins = new LoginWait(ManualTime.startingAt(Instant.EPOCH));
        logins.allowWhile(() -> true, heard::add);

        Object result = logins.repeatWhileLoginFails(
                () -> heard.size() < 2 ? new SaslAuthenticationException("expired") : "done", same -> same);

        assertThat(result).isEqualTo("done");
        assertThat(heard)
                .satisfiesExactly(
                        first -> assertThat(first.orElseThrow()).contains("attempt 1 of 7", "expired"),
                        second -> assertThat(second.orElseThrow()).contains("attempt 2 of 7"),
                        end -> assertThat(end).isEmpty());
    }
}
