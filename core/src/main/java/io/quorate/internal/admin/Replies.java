// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import static java.util.Objects.requireNonNull;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.error.OperationInterruptedException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/** The replies to one call, one for each key, in the order of the keys. Not thread-safe. */
public final class Replies<K, V> {
    /** The client ends its calls at their timeout; this is for a client whose thread has died. */
    private static final Duration GRACE = Duration.ofSeconds(5);

    /** How often a waiting call asks whether it can still succeed. */
    private static final Duration TICK = Duration.ofMillis(200);

    private final Call<K, V> call;
    private final Optional<AdminConnection> connection;
    private final Deadline due;
    /** In an outage, the call is sent when it is awaited, so that several calls wait for the cluster together. */
    private final boolean postponed;

    private final Duration timeout;
    private final ReadRetry retry;
    private final Deadline deadline;
    private final List<Slot> slots = new ArrayList<>();
    private boolean complete;
    private boolean clientIsDead;
    private boolean diagnosing;
    private Optional<KafkaException> hopeless = Optional.empty();

    Replies(
            Call<K, V> call,
            Collection<K> keys,
            Duration timeout,
            ReadRetry retry,
            Deadline deadline,
            Optional<AdminConnection> connection) {
        this.connection = connection;
        this.due = Deadline.after(deadline.cap(timeout));
        this.call = call;
        this.timeout = timeout;
        this.retry = retry;
        this.deadline = deadline;
        keys.forEach(key -> slots.add(new Slot(key)));
        postponed = !slots.isEmpty()
                && connection.isPresent()
                && !connection.get().isUp(due.left().dividedBy(2));
        if (!call.isSequential() && !postponed) {
            send(slots, retry.firstTimeout(call));
        }
    }

    /** Hands out each reply without waiting for it. */
    public void forEach(BiConsumer<K, Reply<V>> action) {
        slots.forEach(slot -> action.accept(slot.key, slot));
    }

    /** The reply to a call with one key. */
    public Reply<V> only() {
        return slots.get(0);
    }

    /** Waits for all values, and throws the first error. */
    public Map<K, V> all() {
        Map<K, V> values = new LinkedHashMap<>();
        forEach((key, reply) -> values.put(key, reply.get()));
        return values;
    }

    /** Waits, and returns the error of each key that failed. */
    public Map<K, KafkaException> failures() {
        await();
        Map<K, KafkaException> failures = new LinkedHashMap<>();
        for (Slot slot : slots) {
            if (slot.failure != null) {
                failures.put(slot.key, slot.failure);
            }
        }
        return failures;
    }

    /** Waits, passes on each value, and returns a gap for each error. */
    public List<Gap> collect(Function<K, String> subject, BiConsumer<K, V> action) {
        List<Gap> gaps = new ArrayList<>();
        forEach((key, reply) -> {
            try {
                action.accept(key, reply.get());
            } catch (KafkaException e) {
                gaps.add(AdminErrors.gap(subject.apply(key), e));
            }
        });
        return gaps;
    }

    /** Waits, and returns the values with a gap for each error. */
    public Observed<Map<K, V>> observed(Function<K, String> subject) {
        Map<K, V> values = new LinkedHashMap<>();
        List<Gap> gaps = collect(subject, values::put);
        return Observed.of(values, gaps);
    }

    private void await() {
        if (complete) {
            return;
        }
        if (call.isSequential()) {
            sendInTurn();
        } else {
            if (postponed) {
                send(slots, Collections.max(List.of(due.left(), timeout.dividedBy(4))));
            }
            awaitWithRetry(slots);
            resendOverflow();
        }
        connection.ifPresent(this::explainFailures);
        complete = true;
    }

    /** Repeats what a broker's queue may have rejected, one small batch at a time. A batch that fails entirely shows another cause. */
    private void resendOverflow() {
        int limit = call.queueLimit();
        List<Slot> rejected = slots.size() <= limit
                ? List.of()
                : slots.stream()
                        .filter(slot -> slot.failure != null
                                && !slot.withheld
                                && AdminErrors.isUnknownServerError(slot.failure))
                        .toList();
        for (int from = 0; from < rejected.size(); from += limit) {
            List<Slot> batch = rejected.subList(from, Math.min(from + limit, rejected.size()));
            batch.forEach(slot -> slot.failure = null);
            dispatch(batch, timeout); // their brokers have just responded, so the guard need not run again
            awaitWithRetry(batch);
            if (batch.stream().allMatch(slot -> slot.failure != null)) {
                return;
            }
        }
    }

    private void explainFailures(AdminConnection own) {
        Deadline wait = Deadline.after(AdminCalls.diagnosisWait(timeout, deadline));
        Map<KafkaException, KafkaException> explained = new HashMap<>();
        for (Slot slot : slots) {
            if (slot.failure != null) {
                slot.failure = explained.computeIfAbsent(slot.failure, failure -> own.probe
                        .explain(failure)
                        .filter(named -> call.needsZooKeeper(slot.key))
                        .orElseGet(() -> own.context.explain(failure, wait.left())));
            }
        }
    }

    /** Stops after a batch without any response: the others would only add their timeouts. */
    private void sendInTurn() {
        KafkaException unanswered = null;
        for (List<Slot> batch : call.batches(slots, slot -> slot.key)) {
            if (unanswered != null) {
                for (Slot slot : batch) {
                    slot.failure = unanswered;
                }
                continue;
            }
            send(batch, timeout);
            awaitWithRetry(batch);
            if (batch.stream().allMatch(slot -> slot.failure instanceof TimeoutException)) {
                unanswered =
                        new TimeoutException("Not sent, because an earlier " + call.name() + " request timed out.");
            }
        }
    }

    private void awaitWithRetry(List<Slot> sent) {
        retry.run(
                call,
                () -> {
                    sent.forEach(Slot::join);
                    return sent.stream().filter(Slot::isRetriable).findFirst().map(slot -> slot.failure);
                },
                limit -> send(sent.stream().filter(Slot::isRetriable).toList(), limit));
        // Halves a batch whose response could not be parsed, until only the keys that cause it have the error.
        List<Slot> spoiled = sent.stream()
                .filter(slot -> slot.failure != null && call.isSplittable() && AdminErrors.isUnparsable(slot.failure))
                .toList();
        int half = spoiled.size() / 2;
        if (half > 0) {
            for (List<Slot> part : List.of(spoiled.subList(0, half), spoiled.subList(half, spoiled.size()))) {
                send(part, timeout);
                awaitWithRetry(part);
            }
        }
    }

    private void send(List<Slot> wanted, Duration limit) {
        Deadline attempt = Deadline.after(deadline.cap(limit));
        Optional<KafkaException> outage = wanted.isEmpty() || deadline.hasPassed()
                ? Optional.empty()
                : connection.flatMap(own -> own.awaitUp(attempt));
        Duration waited = attempt.limit().minus(attempt.left()).truncatedTo(ChronoUnit.SECONDS);
        Duration rest = Collections.max(List.of(limit.minus(waited), limit.dividedBy(4)));
        Function<K, Optional<KafkaException>> guard =
                outage.isPresent() || deadline.hasPassed() ? key -> outage : call.guard(keys(wanted));
        for (Slot slot : wanted) {
            slot.failure = guard.apply(slot.key).orElse(null);
            slot.withheld = slot.failure != null;
        }
        dispatch(wanted.stream().filter(slot -> !slot.withheld).toList(), rest);
    }

    private void dispatch(List<Slot> wanted, Duration rest) {
        for (List<Slot> batch : call.batches(wanted, slot -> slot.key)) {
            if (deadline.hasPassed()) {
                KafkaException late = deadline.exceeded("Could not send " + call.name());
                batch.forEach(slot -> slot.failure = late);
                continue;
            }
            try {
                Iterator<? extends Future<V>> futures = connection
                        .<List<? extends Future<V>>>map(own -> own.guard.send(call, keys(batch), deadline.cap(rest)))
                        .orElseGet(() -> call.send(keys(batch), deadline.cap(rest)))
                        .iterator();
                batch.forEach(slot -> slot.future = futures.next());
            } catch (KafkaException e) {
                batch.forEach(slot -> slot.failure = call.explain(slot.key, e));
            }
        }
    }

    /** Twice the timeout: describeTopics makes two requests, each with the whole of it. */
    private Duration patience() {
        return clientIsDead ? Duration.ZERO : timeout.multipliedBy(2).plus(GRACE);
    }

    private V valueOf(Future<V> future)
            throws ExecutionException, InterruptedException, java.util.concurrent.TimeoutException {
        Deadline patience = Deadline.after(patience());
        while (hopeless.isEmpty()) {
            try {
                return future.get(deadline.cap(patience.cap(TICK)).toMillis(), TimeUnit.MILLISECONDS);
            } catch (java.util.concurrent.TimeoutException e) {
                if (patience.hasPassed() || deadline.hasPassed()) {
                    throw e;
                }
                hopeless = connection.flatMap(AdminConnection::hopeless);
                if (!diagnosing && due.left().compareTo(due.limit().dividedBy(4)) < 0) {
                    // The call is about to time out, and should not have to wait for the reason then.
                    diagnosing = true;
                    connection.ifPresent(own -> own.context.diagnoser().fault(ClientContext.KEPT, Duration.ZERO));
                }
            }
        }
        throw new ExecutionException(hopeless.get());
    }

    private List<K> keys(List<Slot> some) {
        return some.stream().map(slot -> slot.key).toList();
    }

    private final class Slot implements Reply<V> {
        private final K key;
        private @Nullable Future<V> future;
        private @Nullable V value;
        private @Nullable KafkaException failure;
        private boolean withheld;

        Slot(K key) {
            this.key = key;
        }

        @Override
        public V get() {
            await();
            if (failure != null) {
                throw failure;
            }
            return requireNonNull(value);
        }

        boolean isRetriable() {
            return failure != null
                    && !withheld
                    && !clientIsDead
                    && hopeless.isEmpty()
                    && AdminErrors.isTransient(failure);
        }

        void join() {
            if (future == null) {
                return;
            }
            try {
                value = future.isDone() ? future.get() : valueOf(future);
            } catch (ExecutionException e) {
                failure = call.explain(
                        key, e.getCause() instanceof KafkaException cause ? cause : new KafkaException(e.getCause()));
            } catch (java.util.concurrent.TimeoutException e) {
                clientIsDead = true;
                failure = deadline.hasPassed()
                        ? deadline.exceeded("No response to " + call.name())
                        : new TimeoutException("No response to " + call.name() + " within " + timeout, e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new OperationInterruptedException(call.name());
            }
            future = null;
        }
    }
}
