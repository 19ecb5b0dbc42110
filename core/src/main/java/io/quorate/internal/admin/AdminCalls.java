// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import static java.util.Objects.requireNonNull;

import io.quorate.cluster.Topic;
import io.quorate.error.KafkaOperationException;
import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.client.ClientFeature;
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
 * The one path to {@code Admin}, for every feature of the library. A feature picks a group of calls, such as {@link #topics}, whose methods
 * describe each request as a {@link Call} and hand it back to this class. Every call then has a timeout, is cut into batches that Kafka
 * accepts, and has a result for each key. An authorization error names the missing ACL. Immutable.
 *
 * <p>A <b>read</b> returns a {@link Reply} or {@link Replies} without waiting for the response, and is {@linkplain ReadRetry repeated}
 * after a transient error. Among many callers, it may first wait for its turn in the {@link CallQueue}, as a write does.
 *
 * <p>A <b>write</b> blocks, and returns the error of each key that failed; one without keys throws its error. This class sends it again by
 * itself only if the controller rejected it for a mutation quota. After any other error the caller must read first: see
 * {@link #writeAndRecheck}. The package's description lists every retry and wait.
 */
public final class AdminCalls {
    private static final Duration DEFAULT_QUOTA_WAIT = Duration.ofMinutes(5);
    /** The pause before a read that checks a write, and the margin that is added to a throttle time. */
    private static final Duration MIN_PAUSE = Duration.ofMillis(100);
    /** How long brokers get to show a change that the controller is known to have. */
    private static final Duration PROPAGATION_WAIT = Duration.ofSeconds(5);

    private final Admin admin;
    private final Duration callTimeout;
    private final Duration quotaWait;
    private final boolean retriesReads;
    private final Deadline overallDeadline;
    private final Optional<Duration> hedgingDelay;

    public AdminCalls(Admin admin, Duration callTimeout) {
        this(admin, callTimeout, DEFAULT_QUOTA_WAIT, true, Deadline.NONE, Optional.empty());
    }

    private AdminCalls(
            Admin admin,
            Duration callTimeout,
            Duration quotaWait,
            boolean retriesReads,
            Deadline overallDeadline,
            Optional<Duration> hedgingDelay) {
        ClientFeature.requireSupportedClient();
        this.admin = requireNonNull(admin, "admin");
        this.callTimeout = callTimeout;
        this.quotaWait = quotaWait;
        this.retriesReads = retriesReads;
        this.overallDeadline = overallDeadline;
        this.hedgingDelay = hedgingDelay;
    }

    /** A copy whose reads are not repeated after a transient error, for probes to which a timeout is an answer. */
    public AdminCalls withoutRetries() {
        return new AdminCalls(admin, callTimeout, quotaWait, false, overallDeadline, Optional.empty());
    }

    /**
     * A copy whose reads are sent a second time if their response takes longer than the delay; see {@link HedgedRead}. Starting such a read
     * waits for the response. Writes are never hedged, and {@link #withoutRetries} turns hedging off.
     */
    public AdminCalls hedgedAfter(Duration delay) {
        return new AdminCalls(admin, callTimeout, quotaWait, retriesReads, overallDeadline, Optional.of(delay));
    }

    /**
     * A copy without retries whose calls together get a quarter of one call timeout, from now. It is for an optional read, whose failure
     * the caller can make up for.
     */
    public AdminCalls briefly() {
        return withoutRetries().within(callTimeout.dividedBy(4));
    }

    /** Limits how long a write waits for a mutation quota; five minutes if not set. */
    public AdminCalls withQuotaWait(Duration limit) {
        return new AdminCalls(admin, callTimeout, limit, retriesReads, overallDeadline, hedgingDelay);
    }

    /**
     * Limits all calls together, from now and on the system clock: no attempt, retry, batch or quota wait extends beyond the limit, and
     * a later call fails at once with a {@code TimeoutException}. An earlier limit stays in force.
     */
    public AdminCalls within(Duration limit) {
        return new AdminCalls(
                admin, callTimeout, quotaWait, retriesReads, Deadline.after(overallDeadline.cap(limit)), hedgingDelay);
    }

    /** What is left of the limit of {@link #within}; never negative, and practically infinite without a limit. */
    public Duration timeLeft() {
        return overallDeadline.timeLeft();
    }

    /** The client, to be passed to other features. */
    public Admin admin() {
        return admin;
    }

    public Duration callTimeout() {
        return callTimeout;
    }

    /**
     * Adds the {@linkplain LibraryConnection#explain diagnosis} of this connection to an error that did not pass through
     * {@link Replies}: one inside a successful result, or one of a producer or consumer. With an application's own client, the error stays
     * as it is.
     */
    public KafkaException explain(KafkaException error) {
        return LibraryConnection.of(admin)
                .map(connection -> connection.explain(error, diagnosisWait(callTimeout, overallDeadline)))
                .orElse(error);
    }

    /** How long a failed call waits for a diagnosis: half its timeout, at most five seconds, and not beyond the overall deadline. */
    static Duration diagnosisWait(Duration timeout, Deadline overallDeadline) {
        return overallDeadline.cap(Collections.min(List.of(LibraryConnection.DIAGNOSIS_WAIT, timeout.dividedBy(2))));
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

    /**
     * Calls to the leaders of partitions, for one operation. A topic that is not among the observed ones is described before its first
     * call.
     */
    public LeaderCalls leaders(Collection<Topic> observed) {
        return new LeaderCalls(this, observed);
    }

    /**
     * Writes, and lets a new read decide about each key that failed with a transient error (other than a mutation quota or the overall
     * deadline): an applied key counts as a success, and a key that was not applied is written once more. It also reads if a repeated write
     * {@linkplain LateWrites conflicts} with what may be its own first request.
     *
     * @param write writes the given keys, and returns the error of each key that failed; it is called at most twice
     * @param read reads the state of the given keys, and returns a function that judges each of them
     * @return the error of each key that is not known to be applied
     */
    public static <K> Map<K, KafkaException> writeAndRecheck(
            Collection<K> keys,
            Function<List<K>, Map<K, KafkaException>> write,
            Function<List<K>, Function<K, Recheck>> read) {
        Map<K, KafkaException> failures = new LinkedHashMap<>(write.apply(List.copyOf(keys)));
        // ZooKeeperGuard has resent these keys, so their conflict may be with their own first request.
        awaitAppliedAndClearFailures(keysWithError(failures, LateWrites::isConflictAfterResend), read, failures);
        // After the overall deadline, neither a read nor another write could succeed.
        List<K> transientlyFailed = keysWithError(
                failures, error -> AdminErrors.isWorthRewriting(error) && !Deadline.isExceededError(error));
        List<K> toRewrite = clearAppliedAndListNotApplied(transientlyFailed, read, failures);
        if (!toRewrite.isEmpty()) {
            Map<K, KafkaException> firstFailures = subset(failures, toRewrite);
            toRewrite.forEach(failures::remove);
            Map<K, KafkaException> rewriteFailures = write.apply(toRewrite);
            failures.putAll(rewriteFailures);
            firstFailures.forEach(
                    (key, first) -> failures.computeIfPresent(key, (_, second) -> errorOfBothWrites(first, second)));
            // The first write may have arrived late and made the second one fail, so any error of the second is
            // checked.
            List<K> stillNotApplied = clearAppliedAndListNotApplied(
                    keysWithError(rewriteFailures, error -> !Deadline.isExceededError(error)), read, failures);
            awaitAppliedAndClearFailures(
                    keysWithError(subset(rewriteFailures, stillNotApplied), LateWrites::isConflict), read, failures);
        }
        return failures;
    }

    /** The same for a write without keys, whose remaining error is thrown. */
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

    /** A second write that has not reached the cluster does not show that an unanswered first one had no effect. */
    private static KafkaException errorOfBothWrites(KafkaException first, KafkaException second) {
        boolean wasNotSent = AdminErrors.isClientClosed(second) || AdminErrors.isFailedLogin(second);
        return wasNotSent && AdminErrors.classify(first) == AdminErrors.Kind.OUTCOME_UNKNOWN ? first : second;
    }

    /** Turns the failures of a write, which are by Kafka's key, into failures by the caller's steps. Several steps may share a key. */
    public static <S, K> Map<S, KafkaException> failuresByStep(
            Collection<S> steps, Function<S, K> key, Map<K, KafkaException> failures) {
        Map<S, KafkaException> failed = new LinkedHashMap<>();
        steps.forEach(
                step -> Optional.ofNullable(failures.get(key.apply(step))).ifPresent(error -> failed.put(step, error)));
        return failed;
    }

    /**
     * For keys whose write has conflicted: repeats the read for up to five seconds while it shows them as not applied, and removes the
     * applied ones from the failures. The conflict shows that the controller has a change, which brokers may not show yet. It does not
     * write, which would only conflict again.
     */
    private static <K> void awaitAppliedAndClearFailures(
            List<K> keys, Function<List<K>, Function<K, Recheck>> read, Map<K, KafkaException> failures) {
        Deadline propagationEnd = Deadline.after(PROPAGATION_WAIT);
        List<K> notApplied = keys;
        while (!notApplied.isEmpty() && !propagationEnd.hasPassed()) {
            notApplied = clearAppliedAndListNotApplied(notApplied, read, failures);
        }
    }

    /**
     * Reads once, removes the applied keys from the failures, and returns the keys that were not applied. A key whose state is unknown
     * keeps its failure and is not returned, so it is not written again.
     */
    private static <K> List<K> clearAppliedAndListNotApplied(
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
        } catch (KafkaException | KafkaOperationException _) {
            return List.of(); // the keys keep the error of their write
        }
        found.getOrDefault(Recheck.APPLIED, List.of()).forEach(failures::remove);
        return found.getOrDefault(Recheck.NOT_APPLIED, List.of());
    }

    /** Starts a call. A write also uses this for each of its attempts, with retries turned off. */
    <K, V> Replies<K, V> read(Collection<K> keys, Call<K, V> call) {
        return hedgingDelay.isPresent()
                ? HedgedRead.firstAnswered(
                        () -> send(keys, call), hedgingDelay.get(), Deadline.after(overallDeadline.cap(callTimeout)))
                : send(keys, call);
    }

    private <K, V> Replies<K, V> send(Collection<K> keys, Call<K, V> call) {
        return new Replies<>(
                call,
                keys,
                callTimeout,
                new ReadRetry(admin, callTimeout, retriesReads, overallDeadline),
                overallDeadline,
                LibraryConnection.of(admin),
                CallQueue.of(admin));
    }

    <V> Reply<V> read(Call<String, V> call) {
        return read(List.of(call.name()), call).only();
    }

    void write(Call<String, ?> call) {
        AdminErrors.throwFirst(write(List.of(call.name()), call));
    }

    /** Sends the batches one after another, and returns the error of each key that failed or was not sent. */
    <K> Map<K, KafkaException> write(Collection<K> keys, Call<K, ?> call) {
        Map<K, KafkaException> failures = new LinkedHashMap<>();
        long start = Time.system().nanos();
        for (List<K> batch : call.splitIntoBatches(List.copyOf(keys), key -> key)) {
            // If an earlier batch is still throttled or had no response, the later ones get its error without being
            // sent. A throttled connection is muted and a silent cluster stays silent, so they would only add timeouts.
            Optional<KafkaException> blockingError = failures.values().stream()
                    .filter(error -> AdminErrors.throttleTime(error).isPresent()
                            || AdminErrors.classify(error) == AdminErrors.Kind.OUTCOME_UNKNOWN)
                    .findFirst();
            if (blockingError.isPresent()) {
                batch.forEach(key -> failures.put(key, blockingError.get()));
            } else {
                failures.putAll(writeWithinQuota(batch, call, start));
            }
        }
        return failures;
    }

    /**
     * Sends one batch. While the controller rejects keys for a mutation quota, it waits as long as the controller asks, and sends those
     * keys again; the rejection proves that they were not applied. It stops if no key is throttled, if the next wait would reach the
     * overall deadline, or if that wait would end later than {@code quotaWait} after the start of the whole write.
     */
    private <K> Map<K, KafkaException> writeWithinQuota(List<K> batch, Call<K, ?> call, long writeStartNanos) {
        Map<K, KafkaException> failures = new LinkedHashMap<>();
        Poller.pacedBy((polls, elapsed) -> longestThrottleWait(failures).orElseThrow(), Time.system())
                .until(
                        "the mutation quota",
                        () -> {
                            // Only the first attempt has no failures yet.
                            List<K> toSend = failures.isEmpty()
                                    ? batch
                                    : keysWithError(
                                            failures,
                                            error -> AdminErrors.throttleTime(error)
                                                    .isPresent());
                            toSend.forEach(failures::remove);
                            failures.putAll(withoutRetries().read(toSend, call).failures());
                            return longestThrottleWait(failures);
                        },
                        wait -> wait.isEmpty()
                                || wait.get().compareTo(overallDeadline.timeLeft()) >= 0
                                || wait.get()
                                                .plusNanos(Time.system().nanos() - writeStartNanos)
                                                .compareTo(quotaWait)
                                        > 0);
        return failures;
    }

    /** The longest wait that the controller has asked for, plus a margin; empty if no key is throttled. */
    private static Optional<Duration> longestThrottleWait(Map<?, KafkaException> failures) {
        return failures.values().stream()
                .flatMap(error -> AdminErrors.throttleTime(error).stream())
                .max(Comparator.naturalOrder())
                .map(MIN_PAUSE::plus);
    }

    private static <K> List<K> keysWithError(Map<K, KafkaException> failures, Predicate<KafkaException> wanted) {
        return failures.entrySet().stream()
                .filter(failure -> wanted.test(failure.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** The entries of these keys, all of which must be present. A sender uses it to pick the values of one batch. */
    static <K, V> Map<K, V> subset(Map<K, ? extends V> all, List<K> keys) {
        Map<K, V> some = new LinkedHashMap<>();
        keys.forEach(key -> some.put(key, requireNonNull(all.get(key))));
        return some;
    }
}
