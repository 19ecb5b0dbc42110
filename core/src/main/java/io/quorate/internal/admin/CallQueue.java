// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import static java.util.Objects.requireNonNull;

import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.poll.TimeOutsideQueue;
import io.quorate.time.Time;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BiFunction;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaFuture;

/**
 * Lets many callers take turns at one {@code Admin}, and share their reads. {@link Replies} sends each attempt through it. A <i>caller</i>
 * is a thread. Thread-safe.
 *
 * <p>Kafka's client has one request in flight to each broker, and a call's timeout runs while it waits behind the others. A call that times
 * out there looks like one to a silent broker, and one that expires in flight even closes the connection. So the waiting happens here:
 *
 * <ul>
 *   <li><b>Turns.</b> While the client is {@linkplain #isBusy busy}, it has at most eight attempts. The others wait in the order of their
 *       arrival, and their timeouts begin when they are sent. A few callers never wait.
 *   <li><b>Sharing.</b> A read joins a waiting one of the same {@linkplain Call#sharedAs kind}, and never one that has been sent. Every
 *       answer is therefore requested after its caller has asked, so a write may be decided from it.
 *   <li><b>Stalls.</b> If none of the eight ends for a second, they may be waiting for a dead or frozen broker. They then lose their
 *       places, and everything that waits is sent, as it would be by a plain {@code Admin}.
 * </ul>
 */
public final class CallQueue {
    /** Enough to keep several brokers busy. With more, the first of them would not end within the stall limit at a distant broker. */
    static final int PLACES = 8;

    /** More threads than a monitor or a run has, so that these never wait for themselves. */
    static final int OTHER_CALLERS_OF_BUSY_CLIENT = 4;

    private static final Duration STALL_LIMIT = Duration.ofSeconds(1);

    /** The default {@code default.api.timeout.ms}, after which a plain {@code Admin} would have given up. */
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    /**
     * An application's own {@code Admin} has no place for its queue. It may be a proxy that passes on {@code equals}, so this is no map.
     */
    private static final List<ApplicationQueue> OF_APPLICATIONS = new ArrayList<>();

    private final Duration stallLimit;

    // These are guarded by this object, and so is the state of each turn.
    private final SequencedSet<Turn> waiting = new LinkedHashSet<>();
    /** For each kind of read, the latest turn in {@code waiting}. */
    private final Map<Object, Turn> joinable = new HashMap<>();
    /** The turns that have begun and not ended. */
    private final Set<Turn> begun = new HashSet<>();
    /** Those of them that keep others waiting. */
    private final Set<Turn> holdingPlaces = new HashSet<>();
    /** Runs from the last time that a place was taken or freed. */
    private Deadline stall = Deadline.NONE;

    /**
     * One attempt of a call.
     *
     * @param timeout the time that the request gets once it is sent
     * @param sender sends these or more keys within an overall deadline, and returns their futures in the same order
     */
    record Attempt<K, V>(
            Call<K, V> call,
            List<K> keys,
            Duration timeout,
            Deadline overallDeadline,
            BiFunction<List<K>, Deadline, List<Future<V>>> sender) {}

    private record ApplicationQueue(WeakReference<Admin> admin, CallQueue queue) {}

    public CallQueue() {
        this(STALL_LIMIT);
    }

    CallQueue(Duration stallLimit) {
        this.stallLimit = stallLimit;
    }

    static CallQueue of(Admin admin) {
        return LibraryConnection.of(admin).map(LibraryConnection::callQueue).orElseGet(() -> ofApplication(admin));
    }

    private static synchronized CallQueue ofApplication(Admin admin) {
        for (ApplicationQueue known : OF_APPLICATIONS) {
            if (known.admin().refersTo(admin)) {
                return known.queue();
            }
        }
        OF_APPLICATIONS.removeIf(known -> known.admin().refersTo(null));
        CallQueue queue = new CallQueue();
        OF_APPLICATIONS.add(new ApplicationQueue(new WeakReference<>(admin), queue));
        return queue;
    }

    /** Whether a request of this thread may have to wait behind those of others. A late response then says nothing about a broker. */
    synchronized boolean isBusy() {
        return !waiting.isEmpty()
                || begun.stream()
                                .flatMap(turn -> turn.callers.stream())
                                .filter(caller -> !caller.equals(Thread.currentThread()))
                                .distinct()
                                .limit(OTHER_CALLERS_OF_BUSY_CLIENT)
                                .count()
                        == OTHER_CALLERS_OF_BUSY_CLIENT;
    }

    synchronized int waitingCallers() {
        return waiting.stream().mapToInt(turn -> turn.callers.size()).sum();
    }

    /** Waits for the attempt's turn, has it sent, and returns the futures in the order of its keys. */
    <K, V> List<Future<V>> send(Attempt<K, V> attempt) {
        Turn turn = enter(attempt);
        try {
            awaitBeginning(turn, attempt);
        } catch (OperationInterruptedException e) {
            leave(turn);
            throw e;
        }
        if (becomeSender(turn)) {
            return sendTurn(turn, attempt);
        }
        // The failure of the caller that was to send, such as its interrupt, is not this caller's.
        boolean isSent = SharedWork.endsWithin(
                        turn.futuresByKey, attempt.overallDeadline().cap(MAX_WAIT))
                && !turn.futuresByKey.isCompletedExceptionally();
        return isSent
                ? futuresOf(attempt.keys(), turn.futuresByKey.join())
                : attempt.sender().apply(attempt.keys(), attempt.overallDeadline());
    }

    private synchronized Turn enter(Attempt<?, ?> attempt) {
        if (waiting.isEmpty() && (holdingPlaces.size() < PLACES || !isBusy())) {
            Turn turn = new Turn(Optional.empty(), attempt.overallDeadline());
            beginInPlace(turn);
            return turn;
        }
        Optional<Object> kind = attempt.call().sharedKind().map(shared -> List.of(shared, attempt.timeout()));
        Optional<Turn> earlier = kind.map(joinable::get).filter(turn -> turn.hasRoomFor(attempt));
        if (earlier.isPresent()) {
            earlier.get().join(attempt);
            return earlier.get();
        }
        Turn turn = new Turn(kind, attempt.overallDeadline());
        kind.ifPresent(shared -> {
            turn.sharedKeys.addAll(attempt.keys());
            joinable.put(shared, turn);
        });
        waiting.add(turn);
        return turn;
    }

    /**
     * An attempt with an overall deadline waits only as long as that leaves it a whole timeout, or else for a tenth of its time. It then
     * goes ahead of the others, so that a short limit, as of an optional read or a probe, is spent on the broker and not on this queue.
     */
    private void awaitBeginning(Turn turn, Attempt<?, ?> attempt) {
        if (turn.beginning.isDone()) {
            return;
        }
        Duration timeLeft = attempt.overallDeadline().timeLeft();
        Deadline patience = Deadline.after(Collections.min(List.of(
                MAX_WAIT, Collections.max(List.of(timeLeft.minus(attempt.timeout()), timeLeft.dividedBy(10))))));
        long start = Time.system().nanos();
        while (!SharedWork.endsWithin(turn.beginning, patience.cap(timeUntilStall()))) {
            beginIfOverdue(turn, patience);
        }
        TimeOutsideQueue.ofThisThread().excludeNanos(Time.system().nanos() - start);
    }

    private synchronized Duration timeUntilStall() {
        return stall.timeLeft();
    }

    private synchronized void beginIfOverdue(Turn turn, Deadline patience) {
        if (!waiting.contains(turn)) {
            return;
        }
        if (stall.hasPassed()) {
            holdingPlaces.clear();
            List.copyOf(waiting).forEach(this::begin);
        } else if (patience.hasPassed()) {
            begin(turn);
        }
    }

    private void beginInPlace(Turn turn) {
        holdingPlaces.add(turn);
        stall = Deadline.after(stallLimit);
        begin(turn);
    }

    /** Nobody can join the turn from here on, and only now may it be sent. */
    private void begin(Turn turn) {
        stopWaiting(turn);
        begun.add(turn);
        turn.beginning.complete(true);
    }

    private void stopWaiting(Turn turn) {
        waiting.remove(turn);
        turn.kind.ifPresent(kind -> joinable.remove(kind, turn));
    }

    /** A turn that all its callers have left is not sent. */
    private synchronized void leave(Turn turn) {
        turn.callers.remove(Thread.currentThread());
        if (turn.callers.isEmpty()) {
            stopWaiting(turn);
            end(turn);
        }
    }

    private synchronized void end(Turn turn) {
        begun.remove(turn);
        if (holdingPlaces.remove(turn)) {
            stall = Deadline.after(stallLimit);
        }
        while (holdingPlaces.size() < PLACES && !waiting.isEmpty()) {
            beginInPlace(waiting.getFirst());
        }
    }

    /** The first caller of a turn that asks sends for all. */
    private synchronized boolean becomeSender(Turn turn) {
        boolean isFirst = !turn.hasSender;
        turn.hasSender = true;
        return isFirst;
    }

    @SuppressWarnings("unchecked") // calls of one kind have the same type of key
    private <K, V> List<Future<V>> sendTurn(Turn turn, Attempt<K, V> attempt) {
        List<K> keys = turn.isShared ? List.copyOf((Set<K>) turn.sharedKeys) : attempt.keys();
        List<Future<V>> futures;
        try {
            futures = attempt.sender().apply(keys, turn.latestDeadline);
        } catch (RuntimeException | Error e) {
            turn.futuresByKey.completeExceptionally(e);
            end(turn);
            throw e;
        }
        // Batches are answered in about their order, so the last key stands for all.
        whenDone(futures.getLast(), () -> end(turn));
        if (!turn.isShared) {
            return futures;
        }
        Map<Object, Future<?>> futuresByKey = new HashMap<>();
        Iterator<Future<V>> next = futures.iterator();
        keys.forEach(key -> futuresByKey.put(key, next.next()));
        turn.futuresByKey.complete(futuresByKey);
        return futuresOf(attempt.keys(), futuresByKey);
    }

    @SuppressWarnings("unchecked") // calls of one kind have the same type of value
    private static <K, V> List<Future<V>> futuresOf(List<K> keys, Map<Object, Future<?>> futuresByKey) {
        return keys.stream()
                .map(key -> (Future<V>) requireNonNull(futuresByKey.get(key)))
                .toList();
    }

    private static void whenDone(Future<?> future, Runnable action) {
        var _ = future instanceof KafkaFuture<?> ofClient
                ? ofClient.whenComplete((_, _) -> action.run())
                : ((CompletableFuture<?>) future).whenComplete((_, _) -> action.run());
    }

    /** An attempt of one caller, or the reads that several callers share. Its keys and its deadline are fixed once it has begun. */
    private static final class Turn {
        final Optional<Object> kind;
        final List<Thread> callers = new ArrayList<>(List.of(Thread.currentThread()));
        final Set<Object> sharedKeys = new LinkedHashSet<>();
        final CompletableFuture<Boolean> beginning = new CompletableFuture<>();
        final CompletableFuture<Map<Object, Future<?>>> futuresByKey = new CompletableFuture<>();

        /** A caller with an earlier overall deadline stops waiting by itself. */
        Deadline latestDeadline;

        boolean isShared;
        boolean hasSender;

        Turn(Optional<Object> kind, Deadline overallDeadline) {
            this.kind = kind;
            this.latestDeadline = overallDeadline;
        }

        /** Other callers' keys add no batch to a read. */
        boolean hasRoomFor(Attempt<?, ?> attempt) {
            return sharedKeys.size() + attempt.keys().size() <= attempt.call().maxKeysPerBatch()
                    || sharedKeys.equals(new HashSet<>(attempt.keys()));
        }

        void join(Attempt<?, ?> attempt) {
            isShared = true;
            callers.add(Thread.currentThread());
            sharedKeys.addAll(attempt.keys());
            if (attempt.overallDeadline().timeLeft().compareTo(latestDeadline.timeLeft()) > 0) {
                latestDeadline = attempt.overallDeadline();
            }
        }
    }
}
