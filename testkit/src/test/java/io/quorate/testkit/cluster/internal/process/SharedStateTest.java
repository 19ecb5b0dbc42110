// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.cluster.internal.ProcessId;
import io.quorate.testkit.cluster.internal.jvm.SharedLife;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SharedStateTest {
    private static final Instant START = Instant.parse("2026-12-18T05:16:55.620Z");

    @Test
    void whatWasWrittenForTheNextUserIsRead() {
        SharedState left = new SharedState(
                "gj1ZHnCzSuiS4x1tXyg1qA",
                Path.of("/tmp/with = and ;"),
                Map.of(
                        1, new SharedState.Node(new ProcessId(17, START), List.of(20_000, 20_001), "a-_"),
                        12, new SharedState.Node(new ProcessId(18, START), List.of(20_002), "b")));

        assertThat(SharedState.parse(left.text(START))).contains(left);
        assertThat(left.text(START)).startsWith(SharedLife.FREE_UNTIL + START.toEpochMilli() + "\n");
    }

    @Test
    void aClusterThatWasNotGivenBackHasNoState() {
        assertThat(SharedState.parse("")).isEmpty();
    }
}
