// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.error.StillRunningException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RunHandleTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @Test
    void onlyTheThreadsThatWorkForARunAreItsOwn() {
        CompletableFuture<RunHandle<?>> self = new CompletableFuture<>();
        RunHandle<List<Boolean>> run = RunHandle.start("run", () -> {
            RunHandle<?> own = self.join();
            CompletableFuture<Boolean> helper = new CompletableFuture<>();
            Thread.ofPlatform().start(RunHandle.inCurrentRun(() -> helper.complete(own.isOwnThread())));
            boolean otherRun = RunHandle.start("run", own::isOwnThread).await(PATIENCE, "another run", () -> "");
            return List.of(own.isOwnThread(), helper.join(), otherRun);
        });
        self.complete(run);

        assertThat(run.await(PATIENCE, "a run", () -> "")).containsExactly(true, true, false);
        assertThat(run.isOwnThread()).isFalse();
    }

    @Test
    void aTimeoutLeavesTheRunRunning() {
        CompletableFuture<String> end = new CompletableFuture<>();
        RunHandle<String> run = RunHandle.start("run", end::join);

        assertThatThrownBy(() -> run.await(Duration.ZERO, "a run", () -> "Still running."))
                .isInstanceOf(StillRunningException.class)
                .hasMessage("Still running.");
        end.complete("done");
        assertThat(run.await(PATIENCE, "a run", () -> "")).isEqualTo("done");
    }
}
