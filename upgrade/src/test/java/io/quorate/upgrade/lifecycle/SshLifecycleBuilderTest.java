// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Builds commands and runs none. */
class SshLifecycleBuilderTest {
    private final SshLifecycleBuilder builder =
            CommandLifecycle.sshBuilder(Map.of(1, "kafka-1.example", 2, "ops@kafka_2", 3, "::1"));

    @Test
    void neverPromptsAndLimitsTheConnect() {
        assertThat(String.join(" ", builder.command("status")))
                .isEqualTo(
                        "ssh -T -o BatchMode=yes -o ConnectTimeout=10 -o LogLevel=ERROR -- {host} quorate-node status");
    }

    @Test
    void putsOptionsBeforeTheDefaultsThatTheyOverride() {
        builder.user("ops").port(2222).option("ConnectTimeout", "3").sudo().script("/opt/quorate-node");

        assertThat(String.join(" ", builder.command("status")))
                .contains("-o ConnectTimeout=3 -o Port=2222 -o User=ops -o ConnectTimeout=10")
                .endsWith("-- {host} sudo -n -- /opt/quorate-node status");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-v", "-oPort=1", "a b", "a;b", "$(a)", "a\n"})
    void refusesWhatSshOrAShellWouldInterpret(String word) {
        assertThatIllegalArgumentException().isThrownBy(() -> CommandLifecycle.overSsh(Map.of(1, word)));
        assertThatIllegalArgumentException().isThrownBy(() -> builder.user(word));
        assertThatIllegalArgumentException().isThrownBy(() -> builder.script(word));
        assertThatIllegalArgumentException().isThrownBy(() -> builder.option(word, "yes"));
    }

    @Test
    void refusesInvalidOptions() {
        assertThatIllegalArgumentException().isThrownBy(() -> builder.option("batchmode", "no"));
        assertThatIllegalArgumentException().isThrownBy(() -> builder.option("User", "a\nb"));
        assertThatIllegalArgumentException().isThrownBy(() -> builder.port(0));
    }
}
