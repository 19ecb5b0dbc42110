// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import static java.util.Objects.requireNonNull;

import io.quorate.internal.poll.Poller;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * While ZooKeeper is down, each request that needs it holds one of a broker's few handlers, even after its client has disconnected. So
 * such requests go one at a time, and end before Kafka's client would resend them. After one without a response, the next waits for the
 * {@link ZooKeeperProbe}. That request and the probes are all that a connection holds. Thread-safe.
 */
final class ZooKeeperGuard {
    private static final Duration TICK = Duration.ofMillis(20);

    /** What the guard needs of an {@link AdminConnection}. */
    interface Connection {
        Duration requestTimeout();

        boolean mayUseZooKeeper(Duration limit);

        <K, V> List<KafkaFuture<V>> send(Call<K, V> call, List<K> keys, Duration timeout);
    }

    private final Connection connection;
    private final Time time;
    private final ZooKeeperProbe probe;
    private final Executor inTurn = new ThreadPoolExecutor(
            0, 1, TICK.toMillis(), TimeUnit.MILLISECONDS, new LinkedBlockingQueue<>(), SharedWork::thread);

    ZooKeeperGuard(Connection connection, ZooKeeperProbe probe, Time time) {
        this.time = time;
        this.connection = connection;
        this.probe = probe;
    }

    /** Returns the futures in the order of the keys. Nothing is sent after the timeout. */
    <K, V> List<? extends Future<V>> send(Call<K, V> call, List<K> keys, Duration timeout) {
        Deadline due = Deadline.after(timeout, time);
        if (keys.stream().noneMatch(call::needsZooKeeper) || !isNeeded(timeout.dividedBy(10))) {
            return connection.send(call, keys, timeout);
        }
        Batch<K, V> batch = new Batch<>(call, keys, due);
        var unused = batch.send(
                keys.stream().filter(key -> !call.needsZooKeeper(key)).toList(), due.left());
        CompletableFuture.delayedExecutor(due.left().plus(TICK).toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
                .execute(batch::expire);
        inTurn.execute(batch);
        return keys.stream().map(batch::result).toList();
    }

    private boolean isNeeded(Duration limit) {
        boolean needed = connection.mayUseZooKeeper(limit);
        if (!needed) {
            probe.release();
        }
        return needed;
    }

    private final class Batch<K, V> implements Runnable {
        private final Call<K, V> call;
        private final Deadline due;
        private final Map<K, CompletableFuture<V>> results = new LinkedHashMap<>();
        private final Map<K, Throwable> unanswered = new ConcurrentHashMap<>();

        Batch(Call<K, V> call, List<K> keys, Deadline due) {
            this.call = call;
            this.due = due;
            keys.forEach(key -> results.put(key, new CompletableFuture<>()));
        }

        CompletableFuture<V> result(K key) {
            return requireNonNull(results.get(key));
        }

        @Override
        public void run() {
            try {
                Poller.every(TICK, time).until("ZooKeeper", this::attempt, ended -> ended);
            } catch (RuntimeException e) {
                open().forEach(key -> result(key).completeExceptionally(e));
            }
        }

        /** Returns whether this batch's turn has ended. */
        private boolean attempt() {
            List<K> keys = open();
            if (keys.isEmpty() || due.hasPassed()) {
                keys.forEach(this::expire);
                return true;
            }
            if (probe.isClosed() || !isNeeded(Duration.ZERO)) {
                var unused = send(keys, due.left());
                return true;
            }
            if (!probe.allowsRequest()) {
                return false;
            }
            Duration limit = due.cap(connection.requestTimeout());
            boolean ended = SharedWork.endsWithin(send(keys, limit), limit.plus(connection.requestTimeout()));
            List<K> lost = ended ? keys.stream().filter(unanswered::containsKey).toList() : keys;
            if (lost.isEmpty()) {
                keys.stream()
                        .filter(key -> call.isItsOwnProbe() && !result(key).isCompletedExceptionally())
                        .findFirst()
                        .ifPresent(key -> probe.prefer(call.probe(List.of(key))));
            } else {
                probe.suspect(call.name(), call.probe(lost));
            }
            return lost.isEmpty();
        }

        private List<K> open() {
            return results.keySet().stream()
                    .filter(key -> call.needsZooKeeper(key) && !result(key).isDone())
                    .toList();
        }

        /** A key without a response stays open. */
        Future<?> send(List<K> keys, Duration limit) {
            List<KafkaFuture<V>> sent = keys.isEmpty() ? List.of() : connection.send(call, keys, limit);
            KafkaFuture<?>[] noted = new KafkaFuture<?>[keys.size()];
            for (int i = 0; i < noted.length; i++) {
                K key = keys.get(i);
                boolean rewritten = unanswered.remove(key) != null && !call.isItsOwnProbe();
                noted[i] = sent.get(i).whenComplete((value, error) -> {
                    if (error == null) {
                        result(key).complete(value);
                    } else if (ZooKeeperProbe.isUnanswered(error) && !probe.isClosed()) {
                        unanswered.put(key, error);
                    } else {
                        result(key).completeExceptionally(rewritten ? LateWrites.mark(error) : error);
                    }
                });
            }
            return KafkaFuture.allOf(noted);
        }

        void expire() {
            results.keySet().stream().filter(key -> !result(key).isDone()).forEach(this::expire);
        }

        private void expire(K key) {
            KafkaException late = new TimeoutException(call.name() + " did not complete.");
            result(key).completeExceptionally(unanswered.getOrDefault(key, late));
        }
    }
}
