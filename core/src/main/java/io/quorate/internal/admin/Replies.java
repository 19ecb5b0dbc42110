// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import static java.util.Objects.requireNonNull;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.poll.TimeOutsideQueue;
import io.quorate.problem.Subject;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Carries out one {@link Call}, and holds a value or an error for each of its keys, in the order of the keys. So one failed key does not
 * cost the caller the others. {@link AdminCalls} creates one for each read, and for each attempt of a write. Not thread-safe.
 *
 * <p>The constructor normally sends the first attempt, so that several reads can be under way together. Everything else happens on the
 * caller's thread when it first asks for any value or error ({@link #await}): the wait for all keys, the retries, and the diagnosis of the
 * failures.
 */
public final class Replies<K, V> {
    /** Added to the wait for a future. The client ends its calls at their timeout, so this matters only if its thread has died. */
    private static final Duration DEAD_CLIENT_GRACE = Duration.ofSeconds(5);

    /** How often a waiting call tests whether it can still succeed. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private final Call<K, V> call;
    /** Empty for an application's own client, whose calls get no wait for the cluster, no {@link ZooKeeperGuard} and no diagnosis. */
    private final Optional<LibraryConnection> connection;

    private final CallQueue queue;
    /**
     * The end of the call timeout, counted from the creation of this object without the waits in the queue. A retry may extend beyond it.
     */
    private final Deadline callDeadline;
    /**
     * Whether the connection was down at the start. The call is then sent only when it is awaited, so that several calls spend their
     * timeouts on the outage together, instead of one after another.
     */
    private final boolean postponed;

    private final Duration timeout;
    private final ReadRetry retry;
    /** The overall deadline of {@link AdminCalls#within}. Nothing is sent after it. */
    private final Deadline overallDeadline;

    private final List<Slot> slots = new ArrayList<>();
    private boolean complete;
    /**
     * Set when a future has outlasted {@link #maxFutureWait} or the overall deadline. The remaining futures then get no time, and
     * {@link ReadRetry} repeats no key.
     */
    private boolean waitHasRunOut;

    private boolean diagnosisStarted;
    /** Set once there is a {@link #reasonToStopWaiting}. Every key that is still open then fails with it, without a retry. */
    private Optional<KafkaException> definiteFailure = Optional.empty();

    Replies(
            Call<K, V> call,
            Collection<K> keys,
            Duration timeout,
            ReadRetry retry,
            Deadline overallDeadline,
            Optional<LibraryConnection> connection,
            CallQueue queue) {
        this.connection = connection;
        this.queue = queue;
        this.callDeadline = Deadline.after(overallDeadline.cap(timeout), TimeOutsideQueue.ofThisThread());
        this.call = call;
        this.timeout = timeout;
        this.retry = retry;
        this.overallDeadline = overallDeadline;
        keys.forEach(key -> slots.add(new Slot(key)));
        postponed = !slots.isEmpty()
                && connection.isPresent()
                && !connection.get().isUpAfterBriefWait(callDeadline.timeLeft().dividedBy(2));
        if (!call.isSequential() && !postponed) {
            sendAttempt(slots, retry.firstTimeout(call));
        }
    }

    /** Hands out each reply without waiting for it. */
    public void forEach(BiConsumer<K, Reply<V>> action) {
        slots.forEach(slot -> action.accept(slot.key, slot));
    }

    /** The reply to a call with one key. */
    public Reply<V> only() {
        return slots.getFirst();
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
    public List<Gap> forEachValueCollectingGaps(Function<K, Subject> subject, BiConsumer<K, V> action) {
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
    public Observed<Map<K, V>> observed(Function<K, Subject> subject) {
        Map<K, V> values = new LinkedHashMap<>();
        List<Gap> gaps = forEachValueCollectingGaps(subject, values::put);
        return Observed.of(values, gaps);
    }

    /** Whether a request has been sent that has neither a response nor an error yet. Does not wait. */
    boolean isPending() {
        return slots.stream().anyMatch(slot -> slot.future != null && !slot.future.isDone());
    }

    boolean isClientBusy() {
        return queue.isBusy();
    }

    /** Whether every key has its value, or an error that a retry would not change. Does not wait. */
    boolean isAnswered() {
        if (isPending()) {
            return false;
        }
        slots.forEach(Slot::awaitOutcome);
        return slots.stream()
                .allMatch(slot -> slot.failure == null ? slot.value != null : !AdminErrors.isTransient(slot.failure));
    }

    /** Completes the call for all keys, the first time that it is called. */
    private void await() {
        if (complete) {
            return;
        }
        if (call.isSequential()) {
            sendAndAwaitSequentially();
        } else {
            if (postponed) {
                // The time since the start counts against the timeout, but the call gets at least a quarter of it.
                sendAttempt(slots, Collections.max(List.of(callDeadline.timeLeft(), timeout.dividedBy(4))));
            }
            awaitWithRetry(slots);
            resendOverflow();
        }
        connection.ifPresent(this::explainFailures);
        complete = true;
    }

    /**
     * If the call has more keys than a broker's queue may hold, repeats those that failed with an unknown server error, one small batch at
     * a time. It stops at a batch that fails entirely, which shows that the error has another cause.
     */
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
            sendInTurn(batch, timeout); // their brokers have just responded, so the precheck need not run again
            awaitWithRetry(batch);
            if (batch.stream().allMatch(slot -> slot.failure != null)) {
                return;
            }
        }
    }

    /**
     * Adds the likely cause to each failure: an outage of ZooKeeper if the probe indicates one and the key needs ZooKeeper, and otherwise
     * the diagnosis of the connection. Keys that share an exception share its explanation, and all share one wait for the diagnosis.
     */
    private void explainFailures(LibraryConnection libraryConnection) {
        Deadline wait = Deadline.after(AdminCalls.diagnosisWait(timeout, overallDeadline));
        Map<KafkaException, KafkaException> explained = new HashMap<>();
        for (Slot slot : slots) {
            if (slot.failure != null) {
                slot.failure = explained.computeIfAbsent(
                        slot.failure,
                        failure -> libraryConnection
                                .zooKeeperProbe()
                                .explain(failure)
                                .filter(named -> call.needsZooKeeper(slot.key))
                                .orElseGet(() -> libraryConnection.explain(failure, wait.timeLeft())));
            }
        }
    }

    /**
     * Sends and awaits one batch after another. After a batch in which every key has timed out, the later ones fail without being sent,
     * because they would only add their timeouts.
     */
    private void sendAndAwaitSequentially() {
        KafkaException unanswered = null;
        for (List<Slot> batch : call.splitIntoBatches(slots, slot -> slot.key)) {
            if (unanswered != null) {
                for (Slot slot : batch) {
                    slot.failure = unanswered;
                }
                continue;
            }
            sendAttempt(batch, timeout);
            awaitWithRetry(batch);
            if (batch.stream().allMatch(slot -> slot.failure instanceof TimeoutException)) {
                unanswered =
                        new TimeoutException("Not sent, because an earlier " + call.name() + " request timed out.");
            }
        }
    }

    /** Waits for keys that have been sent, lets {@link ReadRetry} repeat those with a transient error, and isolates unparsable ones. */
    private void awaitWithRetry(List<Slot> sent) {
        retry.awaitAndRetry(
                call,
                () -> {
                    sent.forEach(Slot::awaitOutcome);
                    return sent.stream().filter(Slot::isRetriable).findFirst().map(slot -> slot.failure);
                },
                limit -> sendAttempt(sent.stream().filter(Slot::isRetriable).toList(), limit));
        // Halves a batch whose response could not be parsed, until only the keys that cause it have the error.
        List<Slot> unparsable = sent.stream()
                .filter(slot -> slot.failure != null && call.isSplittable() && AdminErrors.isUnparsable(slot.failure))
                .toList();
        int half = unparsable.size() / 2;
        if (half > 0) {
            for (List<Slot> part : List.of(unparsable.subList(0, half), unparsable.subList(half, unparsable.size()))) {
                sendAttempt(part, timeout);
                awaitWithRetry(part);
            }
        }
    }

    /**
     * Makes one attempt for these keys. It waits for the connection if that is down, runs the call's precheck, and sends the keys that
     * pass. If the connection stays down, all keys fail with its error.
     */
    private void sendAttempt(List<Slot> toSend, Duration attemptTimeout) {
        Deadline attempt = Deadline.after(overallDeadline.cap(attemptTimeout));
        Optional<KafkaException> outage = toSend.isEmpty() || overallDeadline.hasPassed()
                ? Optional.empty()
                : connection.flatMap(libraryConnection -> libraryConnection.awaitUsableClient(attempt));
        // The request gets the timeout less the whole seconds of that wait, but at least a quarter of the timeout.
        Duration waited = attempt.limit().minus(attempt.timeLeft()).truncatedTo(ChronoUnit.SECONDS);
        Duration remainingTimeout = Collections.max(List.of(attemptTimeout.minus(waited), attemptTimeout.dividedBy(4)));
        // The precheck is skipped in an outage, whose error all keys get, and after the overall deadline, for which
        // sendBatches fails the keys.
        Function<K, Optional<KafkaException>> reasonToWithhold =
                outage.isPresent() || overallDeadline.hasPassed() ? key -> outage : call.runPrecheck(keys(toSend));
        for (Slot slot : toSend) {
            slot.failure = reasonToWithhold.apply(slot.key).orElse(null);
            slot.withheld = slot.failure != null;
        }
        // A short attempt would expire behind the requests of other callers.
        boolean isTooShort = call.shortFirstTimeout().equals(Optional.of(attemptTimeout)) && queue.isBusy();
        sendInTurn(toSend.stream().filter(slot -> !slot.withheld).toList(), isTooShort ? timeout : remainingTimeout);
    }

    /** Gives each key a future, as soon as the {@link CallQueue} has let this caller or another one send it. */
    private void sendInTurn(List<Slot> toSend, Duration requestTimeout) {
        if (toSend.isEmpty()) {
            return;
        }
        Iterator<Future<V>> futures = queue.send(new CallQueue.Attempt<>(
                        call,
                        keys(toSend),
                        requestTimeout,
                        overallDeadline,
                        (keys, deadline) -> sendBatches(keys, requestTimeout, deadline)))
                .iterator();
        toSend.forEach(slot -> slot.future = futures.next());
    }

    /**
     * Sends all batches of these keys without waiting for responses, through the {@link ZooKeeperGuard} if the client is the library's.
     * The future of a key has already failed if the deadline has passed or the client throws.
     */
    private List<Future<V>> sendBatches(List<K> keys, Duration requestTimeout, Deadline deadline) {
        List<Future<V>> futures = new ArrayList<>();
        for (List<K> batch : call.splitIntoBatches(keys, key -> key)) {
            try {
                if (deadline.hasPassed()) {
                    throw deadline.exceededError("Could not send " + call.name());
                }
                futures.addAll(
                        connection.isPresent()
                                ? connection.get().zooKeeperGuard().send(call, batch, deadline.cap(requestTimeout))
                                : call.send(batch, deadline.cap(requestTimeout)));
            } catch (KafkaException e) {
                futures.addAll(Collections.nCopies(batch.size(), CompletableFuture.<V>failedFuture(e)));
            }
        }
        return futures;
    }

    /**
     * How long to wait for a future that the client should complete by itself. It allows for two timeouts, because {@code describeTopics}
     * makes two requests, each with the whole timeout.
     */
    private Duration maxFutureWait() {
        return waitHasRunOut ? Duration.ZERO : timeout.multipliedBy(2).plus(DEAD_CLIENT_GRACE);
    }

    /**
     * Waits for one future in short steps. It throws Java's {@code TimeoutException} after {@link #maxFutureWait} or the overall deadline,
     * and an {@code ExecutionException} if the call fails or a diagnosis shows that it cannot succeed.
     */
    private V awaitValue(Future<V> future)
            throws ExecutionException, InterruptedException, java.util.concurrent.TimeoutException {
        Deadline waitEnd = Deadline.after(maxFutureWait());
        while (definiteFailure.isEmpty()) {
            try {
                return future.get(
                        overallDeadline.cap(waitEnd.cap(POLL_INTERVAL)).toMillis(), TimeUnit.MILLISECONDS);
            } catch (java.util.concurrent.TimeoutException e) {
                if (waitEnd.hasPassed() || overallDeadline.hasPassed()) {
                    throw e;
                }
                definiteFailure = connection.flatMap(this::reasonToStopWaiting);
                if (!diagnosisStarted
                        && callDeadline
                                        .timeLeft()
                                        .compareTo(callDeadline.limit().dividedBy(4))
                                < 0) {
                    // Less than a quarter of the timeout is left. Starts the diagnosis in the background now, so that
                    // the call need not wait for it after it has timed out.
                    diagnosisStarted = true;
                    connection.ifPresent(LibraryConnection::startDiagnosis);
                }
            }
        }
        throw new ExecutionException(definiteFailure.get());
    }

    /** A closed connection lets pending calls end. A write waits for that, because its outcome would otherwise be unknown. */
    private Optional<KafkaException> reasonToStopWaiting(LibraryConnection libraryConnection) {
        return libraryConnection.isClosed() && retry.isEnabled()
                ? Optional.of(AdminErrors.errorForClosedConnection())
                : libraryConnection.reasonToStopWaiting();
    }

    private List<K> keys(List<Slot> some) {
        return some.stream().map(slot -> slot.key).toList();
    }

    /** The state of one key, and the {@link Reply} that the caller gets for it. */
    private final class Slot implements Reply<V> {
        private final K key;
        private @Nullable Future<V> future;
        private @Nullable V value;
        private @Nullable KafkaException failure;
        /**
         * Whether the latest attempt left the key out, because the connection was down or the precheck refused it. Such a key is not
         * retried.
         */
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
                    && !waitHasRunOut
                    && definiteFailure.isEmpty()
                    && AdminErrors.isTransient(failure);
        }

        /** Waits for the future of the latest attempt, if there is one, and stores its value or failure. */
        void awaitOutcome() {
            if (future == null) {
                return;
            }
            try {
                value = future.isDone() ? future.get() : awaitValue(future);
            } catch (ExecutionException e) {
                KafkaException error =
                        e.getCause() instanceof KafkaException cause ? cause : new KafkaException(e.getCause());
                failure = call.explainError(
                        key, connection.map(own -> own.causeOfFailedCall(error)).orElse(error));
            } catch (java.util.concurrent.TimeoutException e) {
                waitHasRunOut = true;
                failure = overallDeadline.hasPassed()
                        ? overallDeadline.exceededError("No response to " + call.name())
                        : new TimeoutException("No response to " + call.name() + " within " + timeout, e);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw new OperationInterruptedException(call.name());
            }
            future = null;
        }
    }
}
