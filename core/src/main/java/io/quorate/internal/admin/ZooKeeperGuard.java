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
 * Keeps the calls of one {@link LibraryConnection} from using up a broker's request handlers while ZooKeeper is down. {@link Replies} sends
 * each of its batches through this class, which passes it straight on if the cluster uses KRaft or no key needs ZooKeeper. Thread-safe.
 *
 * <p>While ZooKeeper is down, each request that needs it holds one of a broker's few handlers, even after its client has disconnected, and
 * a broker without a free handler serves nobody. So such requests go one at a time, and end before Kafka's client would resend them. After
 * one has had no response, no further one is sent until the {@link ZooKeeperProbe} allows it. That one request and the probes are then all
 * that the connection holds.
 *
 * <p>A request that waits for a frozen or dead broker makes other threads' guarded requests wait too, within their timeouts. Each further
 * connection has a guard of its own, such as that of a {@code TopicJournal} or a canary topic, or of a monitor that has replaced its
 * client. KRaft is recognized from Kafka 3.3.
 *
 * <p>A new call must declare {@code readsZooKeeper} or {@code writesZooKeeper}. Writes never use the probe's client, which has no timeouts
 * and could send them after their deadline. During a migration or after a rollback, a connection may take the cluster for KRaft, and is
 * unguarded until a broker with ZooKeeper answers its {@code ApiVersions} request.
 *
 * <p>The probe repeats the connection's last successful read of topic configs, quotas or users. Without one, it uses a harmless counterpart
 * of the write:
 *
 * <ul>
 *   <li>For ACLs, it reads SCRAM users. That fails at once before Kafka 2.7, so each resend holds a handler.
 *   <li>For deleting a topic, it reads its configs, which fails likewise without {@code DESCRIBE_CONFIGS}.
 *   <li>For creating or growing topics, it validates the request. All those probes hold handlers of the controller.
 * </ul>
 */
public final class ZooKeeperGuard {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /** What the guard needs of a {@link LibraryConnection}. */
    public interface Connection {
        Duration requestTimeout();

        /** True unless the cluster is known to use KRaft. It waits at most this long for a new answer. */
        boolean mayUseZooKeeper(Duration limit);

        <K, V> List<KafkaFuture<V>> send(Call<K, V> call, List<K> keys, Duration timeout);
    }

    private final Connection connection;
    private final Time time;
    private final ZooKeeperProbe probe;
    /** Runs the batches one at a time, in the order of their arrival, on the guard's thread. That thread ends when the queue is empty. */
    private final Executor batchQueue = new ThreadPoolExecutor(
            0,
            1,
            POLL_INTERVAL.toMillis(),
            TimeUnit.MILLISECONDS,
            new LinkedBlockingQueue<>(),
            SharedWork::newDaemonThread);

    public ZooKeeperGuard(Connection connection, ZooKeeperProbe probe, Time time) {
        this.time = time;
        this.connection = connection;
        this.probe = probe;
    }

    /**
     * Sends or queues one batch, and returns the futures in the order of the keys. The time in the queue counts against the timeout, and
     * nothing is sent after the timeout.
     */
    <K, V> List<? extends Future<V>> send(Call<K, V> call, List<K> keys, Duration timeout) {
        Deadline due = Deadline.after(timeout, time);
        if (keys.stream().noneMatch(call::needsZooKeeper) || !checkNeededElseRelease(timeout.dividedBy(10))) {
            return connection.send(call, keys, timeout);
        }
        Batch<K, V> batch = new Batch<>(call, keys, due);
        // Keys that do not need ZooKeeper are sent at once.
        var _ = batch.send(
                keys.stream().filter(key -> !call.needsZooKeeper(key)).toList(), due.timeLeft());
        // Fails the remaining keys just after the timeout, even if the batch is still queued behind another one.
        CompletableFuture.delayedExecutor(
                        due.timeLeft().plus(POLL_INTERVAL).toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
                .execute(batch::expireOpenKeys);
        batchQueue.execute(batch);
        return keys.stream().map(batch::result).toList();
    }

    /** Whether the cluster may use ZooKeeper. If it does not, this also ends any holding back of requests. */
    private boolean checkNeededElseRelease(Duration limit) {
        boolean needed = connection.mayUseZooKeeper(limit);
        if (!needed) {
            probe.releaseRequests();
        }
        return needed;
    }

    /** One queued batch. It owns the futures that the caller waits for, so that a key can be resent without the caller noticing. */
    private final class Batch<K, V> implements Runnable {
        private final Call<K, V> call;
        private final Deadline due;
        private final Map<K, CompletableFuture<V>> results = new LinkedHashMap<>();
        /** The keys whose latest request had no response, each with the error to report if it expires before it is resent. */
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
                Poller.every(POLL_INTERVAL, time).until("ZooKeeper", this::sendIfAllowed, ended -> ended);
            } catch (RuntimeException e) {
                openZooKeeperKeys().forEach(key -> result(key).completeExceptionally(e));
            }
        }

        /**
         * Sends the open keys if that is allowed, and waits for the response. Returns true if this batch's turn has ended, and false if it
         * must be called again.
         */
        private boolean sendIfAllowed() {
            List<K> keys = openZooKeeperKeys();
            if (keys.isEmpty() || due.hasPassed()) {
                keys.forEach(this::expire);
                return true;
            }
            if (probe.isClosed() || !checkNeededElseRelease(Duration.ZERO)) {
                // There is nothing to guard any more: the closed client will reject the request, or the cluster uses
                // KRaft.
                var _ = send(keys, due.timeLeft());
                return true;
            }
            if (!probe.allowRequestOrStartProbe()) {
                return false;
            }
            // Within one request timeout, Kafka's client does not resend an unanswered request. If the futures have not
            // completed even one request timeout later, all keys count as lost.
            Duration limit = due.cap(connection.requestTimeout());
            boolean ended = SharedWork.endsWithin(send(keys, limit), limit.plus(connection.requestTimeout()));
            List<K> lost = ended ? keys.stream().filter(unanswered::containsKey).toList() : keys;
            if (lost.isEmpty()) {
                // ZooKeeper is not suspected. If this was a read, a key that succeeded serves for future probes.
                keys.stream()
                        .filter(key -> call.isItsOwnProbe() && !result(key).isCompletedExceptionally())
                        .findFirst()
                        .ifPresent(key -> probe.preferAsProbe(call.probeFor(List.of(key))));
            } else {
                probe.holdBackRequests(call.name(), call.probeFor(lost));
            }
            return lost.isEmpty();
        }

        /** The keys that need ZooKeeper and have no result yet. */
        private List<K> openZooKeeperKeys() {
            return results.keySet().stream()
                    .filter(key -> call.needsZooKeeper(key) && !result(key).isDone())
                    .toList();
        }

        /**
         * Sends the keys, and completes the result of each from its response. A key without a response stays open instead, unless the
         * connection is closed. The returned future completes when all keys have been handled.
         */
        Future<?> send(List<K> keys, Duration limit) {
            List<KafkaFuture<V>> sent = keys.isEmpty() ? List.of() : connection.send(call, keys, limit);
            KafkaFuture<?>[] handled = new KafkaFuture<?>[keys.size()];
            for (int i = 0; i < handled.length; i++) {
                K key = keys.get(i);
                // A write that is sent again may conflict with its own first request.
                boolean isResentWrite = unanswered.remove(key) != null && !call.isItsOwnProbe();
                handled[i] = sent.get(i).whenComplete((value, error) -> {
                    if (error == null) {
                        result(key).complete(value);
                    } else if (ZooKeeperProbe.isUnanswered(error) && !probe.isClosed()) {
                        unanswered.put(key, error);
                    } else {
                        result(key).completeExceptionally(isResentWrite ? LateWrites.markIfConflict(error) : error);
                    }
                });
            }
            return KafkaFuture.allOf(handled);
        }

        void expireOpenKeys() {
            results.keySet().stream().filter(key -> !result(key).isDone()).forEach(this::expire);
        }

        private void expire(K key) {
            KafkaException late = new TimeoutException(call.name() + " did not complete.");
            result(key).completeExceptionally(unanswered.getOrDefault(key, late));
        }
    }
}
