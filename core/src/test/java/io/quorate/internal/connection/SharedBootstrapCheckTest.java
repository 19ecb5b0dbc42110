// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SharedBootstrapCheckTest {
    private static final Duration LONG = Duration.ofMinutes(10);

    private final AtomicInteger checks = new AtomicInteger();
    private final CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();

    private BootstrapCheck check(Duration limit) {
        checks.incrementAndGet();
        mayEnd.join();
        return BootstrapCheck.withoutAnswers(Map.of());
    }

    @Test
    void hundredsOfCallersCauseOneCheck() throws Exception {
        SharedBootstrapCheck shared = new SharedBootstrapCheck(this::check, LONG);
        mayEnd.complete(true);
        Callable<Boolean> caller = () -> shared.await(LONG).isPresent();

        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            assertThat(threads.invokeAll(Collections.nCopies(200, caller))).allMatch(Future::resultNow);
        }

        assertThat(checks).hasValue(1);
    }

    @Test
    void aCheckOutlastsAnInterruptedCallerAndAnImpatientOne() {
        SharedBootstrapCheck shared = new SharedBootstrapCheck(this::check, LONG);

        Thread.currentThread().interrupt();
        assertThat(shared.await(LONG)).isEmpty();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(shared.await(Duration.ZERO)).isEmpty();
        mayEnd.complete(true);

        assertThat(shared.await(LONG)).isPresent();
        assertThat(checks).hasValue(1);
    }

    @Test
    void anOldCheckIsRepeated() {
        SharedBootstrapCheck shared = new SharedBootstrapCheck(this::check, Duration.ZERO);
        mayEnd.complete(true);

        assertThat(shared.await(LONG)).isPresent();
        assertThat(shared.await(LONG)).isPresent();

        assertThat(checks).hasValue(2);
    }
}
