// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.error.OperationInterruptedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Scripted calls, whose requests have a response only if the test gives them one. */
class HedgedReadTest {
    private final List<KafkaFutureImpl<String>> requests = new ArrayList<>();

    @RegisterExtension
    final SilentBroker silent = new SilentBroker();

    private final AdminCalls hedged =
            new AdminCalls(silent.calls().admin(), Duration.ofMinutes(1)).hedgedAfter(Duration.ofMillis(1));

    @Test
    void aPromptResponseCostsNoSecondRequest() {
        assertThat(hedged.read(call(number -> request(number).complete("first")))
                        .get())
                .isEqualTo("first");
        assertThat(requests).hasSize(1);
    }

    @Test
    void theSecondResponseIsTakenAndTheFirstRequestIsLeftToFinish() {
        assertThat(hedged.read(onSecondRequest(() -> request(2).complete("second")))
                        .get())
                .isEqualTo("second");
        assertThat(requests).hasSize(2);
        assertThat(request(1).isDone()).isFalse();
    }

    @Test
    void theFirstResponseIsTakenIfTheSecondIsLaterStill() {
        assertThat(hedged.read(onSecondRequest(() -> request(1).complete("first")))
                        .get())
                .isEqualTo("first");
    }

    @Test
    void aSecondRequestThatTimesOutDoesNotEndTheWaitForTheFirst() {
        Call<String, String> call = onSecondRequest(() -> {
            request(2).completeExceptionally(new TimeoutException());
            later(() -> request(1).complete("first"));
        });

        assertThat(hedged.read(call).get()).isEqualTo("first");
        assertThat(requests).hasSize(2);
    }

    @Test
    void aDenialCountsAsAResponse() {
        Call<String, String> call =
                onSecondRequest(() -> request(2).completeExceptionally(new ClusterAuthorizationException("denied")));

        assertThat(hedged.read(call).error()).containsInstanceOf(ClusterAuthorizationException.class);
        assertThat(requests).hasSize(2);
    }

    @Test
    void ifBothTimeOutTheReadIsRetriedOnce() {
        Call<String, String> call = call(number -> {
            if (number > 1) {
                requests.forEach(request -> request.completeExceptionally(new TimeoutException()));
            }
        });

        assertThat(hedged.read(call).error()).containsInstanceOf(TimeoutException.class);
        assertThat(requests).hasSize(3);
    }

    @Test
    void theOverallDeadlineEndsTheWaitAndNothingIsSentAfterIt() {
        AdminCalls limited = hedged.hedgedAfter(Duration.ofMinutes(1)).within(Duration.ofMillis(100));

        assertThat(limited.read(call(_ -> {})).error().filter(Deadline::isExceededError))
                .isPresent();
        assertThat(requests).hasSizeLessThan(2);
    }

    @Test
    void anInterruptEndsTheWait() {
        try {
            assertThatThrownBy(() -> hedged.read(onSecondRequest(Thread.currentThread()::interrupt)))
                    .isInstanceOf(OperationInterruptedException.class);
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void aLateWriteIsSentOnce() {
        hedged.write(call(_ -> later(() -> request(1).complete("written"))));

        assertThat(requests).hasSize(1);
    }

    /** The script gets the number of each request as it is sent, counted from 1. */
    private Call<String, String> call(IntConsumer script) {
        return Call.withoutKeys("Test", _ -> {
            KafkaFutureImpl<String> response = new KafkaFutureImpl<>();
            requests.add(response);
            script.accept(requests.size());
            return response;
        });
    }

    private Call<String, String> onSecondRequest(Runnable action) {
        return call(number -> {
            if (number == 2) {
                action.run();
            }
        });
    }

    private KafkaFutureImpl<String> request(int number) {
        return requests.get(number - 1);
    }

    private static void later(Runnable response) {
        CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS).execute(response);
    }
}
