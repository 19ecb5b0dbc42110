// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.poll.Poller;
import io.quorate.internal.poll.TimeOutsideQueue;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Scripted calls from many threads. A request has a response only if the test gives it one. */
@Timeout(60)
class CallQueueTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    @RegisterExtension
    final SilentBroker silent = new SilentBroker();

    private final List<Request> requests = new CopyOnWriteArrayList<>();
    /** What the cluster holds. A request is answered with the value that it had when the request was sent. */
    private final AtomicInteger stored = new AtomicInteger();

    private CallQueue queue = new CallQueue(Duration.ofHours(1));

    private record Request(List<String> keys, int timeoutMs, int storedWhenSent, KafkaFutureImpl<Integer> response) {
        void answer() {
            response.complete(storedWhenSent);
        }
    }

    @Test
    void aReadJoinsOnlyARequestThatIsSentAfterItHasAsked() throws Exception {
        occupyAllPlaces();
        var first = ask(shared(), "a");
        requests.getFirst().answer();
        awaitRequests(CallQueue.PLACES + 1);

        stored.set(1);
        var later = IntStream.range(0, 50).mapToObj(_ -> ask(shared(), "a")).toList();
        requests.getLast().answer();
        awaitRequests(CallQueue.PLACES + 2);
        requests.getLast().answer();

        assertThat(first.get()).isEqualTo(Map.of("a", 0));
        for (var read : later) {
            assertThat(read.get()).isEqualTo(Map.of("a", 1));
        }
        assertThat(requests).hasSize(CallQueue.PLACES + 2);
    }

    @Test
    void aSharedReadHasTheKeysOfAllCallersUpToOneBatch() throws Exception {
        occupyAllPlaces();
        var first = ask(shared().maxKeysPerBatch(2), "a");
        var second = ask(shared().maxKeysPerBatch(2), "b");
        var third = ask(shared().maxKeysPerBatch(2), "c");
        var otherKind = ask(call().sharedAs("other options"), "c");

        assertThat(answerOneByOne(3)).containsExactly(List.of("a", "b"), List.of("c"), List.of("c"));
        assertThat(first.get()).containsOnlyKeys("a");
        assertThat(second.get()).containsOnlyKeys("b");
        assertThat(third.get()).containsOnlyKeys("c");
        assertThat(otherKind.get()).containsOnlyKeys("c");
    }

    @Test
    void otherCallsAreSentOnceEachInTheirOrderAndWithTheirWholeTimeout() {
        occupyAllPlaces();
        List.of("a", "a", "b").forEach(key -> {
            var _ = ask(call(), key);
        });
        assertThat(requests).hasSize(CallQueue.PLACES);

        assertThat(answerOneByOne(3)).containsExactly(List.of("a"), List.of("a"), List.of("b"));
        assertThat(requests).allMatch(request -> request.timeoutMs() == TIMEOUT.toMillis());
    }

    @Test
    void aFewCallersNeverWait() throws Exception {
        for (int caller = 0; caller < CallQueue.OTHER_CALLERS_OF_BUSY_CLIENT; caller++) {
            onNewThread(() -> IntStream.range(0, 20)
                            .mapToObj(_ -> start(shared(), "a", Deadline.NONE))
                            .toList())
                    .get();
        }

        assertThat(requests).hasSize(20 * CallQueue.OTHER_CALLERS_OF_BUSY_CLIENT);
    }

    @Test
    void requestsToASilentBrokerHoldUpNobodyElse() {
        queue = new CallQueue(Duration.ofMillis(50));
        occupyAllPlaces();

        for (int caller = 0; caller < 30; caller++) {
            var _ = onNewThread(() -> start(call(), "a", Deadline.NONE));
        }

        awaitRequests(CallQueue.PLACES + 30);
    }

    @Test
    void aCallWithAShortLimitGoesAheadOfTheQueue() {
        occupyAllPlaces();
        var _ = ask(call(), "patient");
        long excludedBefore = TimeOutsideQueue.ofThisThread().waitedNanos().get();

        var _ = start(call(), "probe", Deadline.after(Duration.ofSeconds(5)));

        assertThat(requests).hasSize(CallQueue.PLACES + 1);
        assertThat(requests.getLast().keys()).containsExactly("probe");
        assertThat(TimeOutsideQueue.ofThisThread().waitedNanos()).hasValueGreaterThan(excludedBefore);
    }

    @Test
    void aCallThatIsInterruptedWhileItWaitsIsNeverSentAndFailsNoOther() throws Exception {
        occupyAllPlaces();
        var other = ask(shared(), "a");
        for (Call<String, Integer> call : List.of(call(), shared())) {
            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> start(call, "a", Deadline.NONE)).isInstanceOf(OperationInterruptedException.class);
            assertThat(Thread.interrupted()).isTrue();
        }

        assertThat(answerOneByOne(1)).hasSize(1);
        assertThat(other.get()).containsOnlyKeys("a");
        assertThat(queue.waitingCallers()).isZero();
    }

    @Test
    void ifTheCallerThatSendsForAllFailsTheOtherSendsItself() {
        occupyAllPlaces();
        AtomicBoolean hasFailed = new AtomicBoolean();
        Call<String, Integer> call = new Call<String, Integer>("Test", (_, _) -> {
                    if (hasFailed.compareAndSet(false, true)) {
                        throw new OperationInterruptedException("the id of the cluster");
                    }
                    return _ -> KafkaFuture.completedFuture(0);
                })
                .sharedAs();
        var reads = List.of(ask(call, "a"), ask(call, "a"));

        requests.getFirst().answer();

        await(() -> reads.stream().allMatch(Future::isDone));
        assertThat(reads).map(Future::state).containsExactlyInAnyOrder(Future.State.FAILED, Future.State.SUCCESS);
    }

    @Test
    void aBusyClientGetsNoShortFirstAttempt() throws Exception {
        AdminCalls calls = new AdminCalls(silent.calls().admin(), TIMEOUT);
        Duration brief = Duration.ofSeconds(1);
        var _ = calls.read(List.of("a"), call().withShortFirstAttempt(brief));
        assertThat(requests.getLast().timeoutMs()).isEqualTo(brief.toMillis());

        makeBusy(calls);
        var _ = calls.read(List.of("a"), call().withShortFirstAttempt(brief));

        assertThat(requests.getLast().timeoutMs()).isEqualTo(TIMEOUT.toMillis());
    }

    @Test
    void aBusyClientGetsNoHedgedRead() throws Exception {
        AdminCalls calls = new AdminCalls(silent.calls().admin(), TIMEOUT);
        makeBusy(calls);
        AtomicInteger sent = new AtomicInteger();

        var late = calls.hedgedAfter(Duration.ofMillis(1)).read(Call.withoutKeys("Test", _ -> {
            KafkaFutureImpl<Integer> response = new KafkaFutureImpl<>();
            int number = sent.incrementAndGet();
            CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS).execute(() -> response.complete(number));
            return response;
        }));

        assertThat(late.get()).isEqualTo(1);
        assertThat(sent).hasValue(1);
    }

    private void makeBusy(AdminCalls calls) throws Exception {
        for (int caller = 0; caller < CallQueue.OTHER_CALLERS_OF_BUSY_CLIENT; caller++) {
            onNewThread(() -> calls.read(List.of("other"), call())).get();
        }
    }

    private void occupyAllPlaces() {
        for (int caller = 0; caller < CallQueue.PLACES; caller++) {
            var sent = onNewThread(() -> start(call(), "other", Deadline.NONE));
            await(sent::isDone);
        }
    }

    /** Frees one place, and answers each request that then takes it. Returns the keys of these requests. */
    private List<List<String>> answerOneByOne(int count) {
        List<List<String>> keys = new ArrayList<>();
        requests.getFirst().answer();
        for (int next = 1; next <= count; next++) {
            awaitRequests(CallQueue.PLACES + next);
            keys.add(requests.getLast().keys());
            requests.getLast().answer();
        }
        return keys;
    }

    /** Starts a caller, and returns when it waits for its turn. */
    private Future<Map<String, Integer>> ask(Call<String, Integer> call, String key) {
        int waitingBefore = queue.waitingCallers();
        var read = onNewThread(() -> start(call, key, Deadline.NONE).all());
        await(() -> queue.waitingCallers() > waitingBefore);
        return read;
    }

    private Replies<String, Integer> start(Call<String, Integer> call, String key, Deadline overallDeadline) {
        ReadRetry retry = new ReadRetry(silent.calls().admin(), TIMEOUT, true, overallDeadline);
        return new Replies<>(call, List.of(key), TIMEOUT, retry, overallDeadline, Optional.empty(), queue);
    }

    private Call<String, Integer> shared() {
        return call().sharedAs("options");
    }

    private Call<String, Integer> call() {
        return new Call<>("Test", (keys, timeoutMs) -> {
            Request request = new Request(keys, timeoutMs, stored.get(), new KafkaFutureImpl<>());
            requests.add(request);
            return _ -> request.response();
        });
    }

    private void awaitRequests(int count) {
        await(() -> requests.size() >= count);
        assertThat(requests).hasSize(count);
    }

    private static <T> Future<T> onNewThread(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        Thread.ofVirtual().start(task);
        return task;
    }

    private static void await(BooleanSupplier condition) {
        var _ = Poller.every(Duration.ofMillis(1), Time.system())
                .until("a caller", condition::getAsBoolean, met -> met);
    }
}
