// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import static java.util.Objects.requireNonNull;

import io.quorate.cluster.Topic;
import io.quorate.error.KafkaOperationException;
import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.ClientFeature;
import io.quorate.internal.poll.Poller;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;

/**
 * The one path to {@code Admin}. Every call has a timeout, is cut into batches that Kafka accepts, and has a result for each key. An
 * authorization error names the missing ACL. Immutable.
 *
 * <p>A <b>read</b> returns a {@link Reply} or {@link Replies} at once, and is {@linkplain ReadRetry repeated} after a transient error.
 *
 * <p>A <b>write</b> blocks, and returns the error of each key that failed; one without keys throws its error. It is sent again only if
 * the controller rejected it for a mutation quota. After any other error the caller must read first: see {@link #writeAndRecheck}.
 */
public final class AdminCalls {
    private static final Duration QUOTA_WAIT = Duration.ofMinutes(5);
    private static final Duration MIN_PAUSE = Duration.ofMillis(100);
    /** How long brokers get to show a change that the controller is known to have. */
    private static final Duration PROPAGATION = Duration.ofSeconds(5);

    private final Admin admin;
    private final Duration callTimeout;
    private final Duration quotaWait;
    private final boolean retries;
    private final Deadline deadline;

    public AdminCalls(Admin admin, Duration callTimeout) {
        this(admin, callTimeout, QUOTA_WAIT, true, Deadline.NONE);
    }

    private AdminCalls(Admin admin, Duration callTimeout, Duration quotaWait, boolean retries, Deadline deadline) {
        ClientFeature.demandOldest();
        this.admin = requireNonNull(admin, "admin");
        this.callTimeout = callTimeout;
        this.quotaWait = quotaWait;
        this.retries = retries;
        this.deadline = deadline;
    }

    /** For probes to which a timeout is an answer. */
    public AdminCalls withoutRetries() {
        return new AdminCalls(admin, callTimeout, quotaWait, false, deadline);
    }

    /** For a shortcut that a full read replaces if it fails: its calls share a quarter of one timeout. */
    public AdminCalls briefly() {
        return withoutRetries().within(callTimeout.dividedBy(4));
    }

    /** Limits how long a write waits for a mutation quota; five minutes if not set. */
    public AdminCalls withQuotaWait(Duration limit) {
        return new AdminCalls(admin, callTimeout, limit, retries, deadline);
    }

    /**
     * Limits all calls together, from now and on the system clock: no attempt, retry, batch or quota wait extends beyond the limit, and
     * a later call fails at once with a {@code TimeoutException}. An earlier limit stays in force.
     */
    public AdminCalls within(Duration limit) {
        return new AdminCalls(admin, callTimeout, quotaWait, retries, Deadline.after(deadline.cap(limit)));
    }

    /** What is left of the limit of {@link #within}; never negative, and practically infinite without a limit. */
    public Duration timeLeft() {
        return deadline.left();
    }

    /** The client, to be passed to other features. */
    public Admin admin() {
        return admin;
    }

    public Duration callTimeout() {
        return callTimeout;
    }

    /** Adds the diagnosis of this connection to an error inside a result, or to one of its producers or consumers. */
    public KafkaException explain(KafkaException error) {
        return AdminConnection.of(admin)
                .map(own -> own.context.explain(error, diagnosisWait(callTimeout, deadline)))
                .orElse(error);
    }

    static Duration diagnosisWait(Duration timeout, Deadline deadline) {
        return deadline.cap(Collections.min(List.of(ClientContext.DIAGNOSIS, timeout.dividedBy(2))));
    }

    public ClusterCalls cluster() {
        return new ClusterCalls(this);
    }

    public TopicCalls topics() {
        return new TopicCalls(this);
    }

    public ConfigCalls configs() {
        return new ConfigCalls(this);
    }

    public ReplicaCalls replicas() {
        return new ReplicaCalls(this);
    }

    public GroupCalls groups() {
        return new GroupCalls(this);
    }

    public TransactionCalls transactions() {
        return new TransactionCalls(this);
    }

    public AccessCalls access() {
        return new AccessCalls(this);
    }

    /** Calls to the leaders of partitions, for one operation. Topics other than those that were just observed are described first. */
    public LeaderCalls leaders(Collection<Topic> observed) {
        return new LeaderCalls(this, observed);
    }

    /**
     * Writes. If keys fail with a transient error, reads their state, and writes once more those that were not applied. It also reads
     * if a repeated write {@linkplain LateWrites conflicts} with what may be its own first request.
     */
    public static <K> Map<K, KafkaException> writeAndRecheck(
            Collection<K> keys,
            Function<List<K>, Map<K, KafkaException>> write,
            Function<List<K>, Function<K, Recheck>> read) {
        Map<K, KafkaException> failures = new LinkedHashMap<>(write.apply(List.copyOf(keys)));
        confirm(keysOf(failures, LateWrites::isMarked), read, failures);
        List<K> unsure = keysOf(failures, error -> AdminErrors.isWorthRewriting(error) && !Deadline.caused(error));
        List<K> again = recheck(unsure, read, failures);
        if (!again.isEmpty()) {
            again.forEach(failures::remove);
            Map<K, KafkaException> second = write.apply(again);
            failures.putAll(second);
            // The first write may have arrived late, and made the second one fail.
            List<K> unseen = recheck(keysOf(second, error -> !Deadline.caused(error)), read, failures);
            confirm(keysOf(subset(second, unseen), LateWrites::isConflict), read, failures);
        }
        return failures;
    }

    /** The same for a write without keys. */
    public static void writeAndRecheck(Runnable write, Supplier<Recheck> read) {
        AdminErrors.throwFirst(writeAndRecheck(
                List.of(write),
                keys -> {
                    try {
                        write.run();
                        return Map.of();
                    } catch (KafkaException e) {
                        return Map.of(write, e);
                    }
                },
                keys -> key -> read.get()));
    }

    /** Assigns the failures of a write to the steps that it was made for. */
    public static <S, K> Map<S, KafkaException> byKey(
            Collection<S> steps, Function<S, K> key, Map<K, KafkaException> failures) {
        Map<S, KafkaException> failed = new LinkedHashMap<>();
        steps.forEach(
                step -> Optional.ofNullable(failures.get(key.apply(step))).ifPresent(error -> failed.put(step, error)));
        return failed;
    }

    /** Reads until the brokers show the change that a conflict has revealed. It does not write, which would only conflict again. */
    private static <K> void confirm(
            List<K> keys, Function<List<K>, Function<K, Recheck>> read, Map<K, KafkaException> failures) {
        Deadline shown = Deadline.after(PROPAGATION);
        List<K> unseen = keys;
        while (!unseen.isEmpty() && !shown.hasPassed()) {
            unseen = recheck(unseen, read, failures);
        }
    }

    /** Removes the applied keys from the failures, and returns those that were not applied. */
    private static <K> List<K> recheck(
            List<K> keys, Function<List<K>, Function<K, Recheck>> read, Map<K, KafkaException> failures) {
        if (keys.isEmpty()) {
            return keys;
        }
        // Brokers learn of a change a moment after the controller has made it.
        Poller.pause(Time.system(), MIN_PAUSE, "the outcome of a write");
        Map<Recheck, List<K>> found;
        try {
            found = keys.stream().collect(Collectors.groupingBy(read.apply(keys)));
        } catch (OperationInterruptedException e) {
            throw e;
        } catch (KafkaException | KafkaOperationException e) {
            return List.of(); // the keys keep the error of their write
        }
        found.getOrDefault(Recheck.APPLIED, List.of()).forEach(failures::remove);
        return found.getOrDefault(Recheck.NOT_APPLIED, List.of());
    }

    <K, V> Replies<K, V> read(Collection<K> keys, Call<K, V> call) {
        return new Replies<>(
                call,
                keys,
                callTimeout,
                new ReadRetry(admin, callTimeout, retries, deadline),
                deadline,
                AdminConnection.of(admin));
    }

    <V> Reply<V> read(Call<String, V> call) {
        return read(List.of(call.name()), call).only();
    }

    void write(Call<String, ?> call) {
        AdminErrors.throwFirst(write(List.of(call.name()), call));
    }

    <K> Map<K, KafkaException> write(Collection<K> keys, Call<K, ?> call) {
        Map<K, KafkaException> failures = new LinkedHashMap<>();
        long start = Time.system().nanos();
        for (List<K> batch : call.batches(List.copyOf(keys), key -> key)) {
            // A throttled connection is muted and a silent cluster stays silent: more batches would only add timeouts.
            Optional<KafkaException> blocked = failures.values().stream()
                    .filter(error -> AdminErrors.throttleTime(error).isPresent()
                            || AdminErrors.classify(error) == AdminErrors.Kind.OUTCOME_UNKNOWN)
                    .findFirst();
            if (blocked.isPresent()) {
                batch.forEach(key -> failures.put(key, blocked.get()));
            } else {
                failures.putAll(writeWithinQuota(batch, call, start));
            }
        }
        return failures;
    }

    private <K> Map<K, KafkaException> writeWithinQuota(List<K> batch, Call<K, ?> call, long start) {
        Map<K, KafkaException> failures = new LinkedHashMap<>();
        Poller.pacedBy((polls, elapsed) -> throttleTime(failures).orElseThrow(), Time.system())
                .until(
                        "the mutation quota",
                        () -> {
                            List<K> open = failures.isEmpty()
                                    ? batch
                                    : keysOf(failures, error -> AdminErrors.throttleTime(error)
                                            .isPresent());
                            open.forEach(failures::remove);
                            failures.putAll(withoutRetries().read(open, call).failures());
                            return throttleTime(failures);
                        },
                        wait -> wait.isEmpty()
                                || wait.get().compareTo(deadline.left()) >= 0
                                || wait.get()
                                                .plusNanos(Time.system().nanos() - start)
                                                .compareTo(quotaWait)
                                        > 0);
        return failures;
    }

    private static Optional<Duration> throttleTime(Map<?, KafkaException> failures) {
        return failures.values().stream()
                .flatMap(error -> AdminErrors.throttleTime(error).stream())
                .max(Comparator.naturalOrder())
                .map(MIN_PAUSE::plus);
    }

    private static <K> List<K> keysOf(Map<K, KafkaException> failures, Predicate<KafkaException> wanted) {
        return failures.entrySet().stream()
                .filter(failure -> wanted.test(failure.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** The entries of one batch. */
    static <K, V> Map<K, V> subset(Map<K, ? extends V> all, List<K> keys) {
        Map<K, V> some = new LinkedHashMap<>();
        keys.forEach(key -> some.put(key, requireNonNull(all.get(key))));
        return some;
    }
}
