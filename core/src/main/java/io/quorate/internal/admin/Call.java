// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/**
 * Describes one kind of {@code Admin} request: how to send it for a list of keys (topics, partitions, groups and so on), how to batch the
 * keys, which ACLs it needs, and which of Kafka's traps apply to it. Classes such as {@link TopicCalls} build one for each call with the
 * chained setters, which change this object, and pass it to {@link AdminCalls}. {@link Replies}, {@link ReadRetry},
 * {@link CallQueue} and {@link ZooKeeperGuard} then act on the description.
 */
public final class Call<K, V> {
    private static final Pattern READ_REQUESTS = Pattern.compile("Describe.*|List.*|Metadata|ApiVersions|OffsetFetch");

    /** A controller writes at most 10,000 records for a request. Half leaves room for records that it adds itself. */
    private static final int MAX_RECORDS = 5_000;

    private final String name;
    private final Sender<K, V> sender;
    private final List<Function<K, RequiredAcl>> requiredAcls = new ArrayList<>();
    private int maxKeysPerBatch = 200;
    private ToIntFunction<K> recordsPerKey = key -> 1;
    private BiFunction<K, KafkaException, KafkaException> errorTranslation = (key, error) -> error;
    private Function<List<K>, Function<K, Optional<KafkaException>>> precheck = keys -> key -> Optional.empty();
    private Predicate<K> needsZooKeeper = key -> false;
    private @Nullable BiFunction<Admin, List<K>, KafkaFuture<?>> probe;
    private boolean itsOwnProbe;
    private boolean sequential;
    private boolean bootstraps;
    private boolean splittable;
    private int queueLimit = Integer.MAX_VALUE;
    private Optional<Duration> shortFirstTimeout = Optional.empty();
    private Optional<Object> sharedKind = Optional.empty();

    /** Sends one batch, and returns the future of each key. */
    interface Sender<K, V> {
        Futures<K, V> send(List<K> keys, int timeoutMs);
    }

    /** The futures of one batch. */
    interface Futures<K, V> {
        @Nullable
        KafkaFuture<V> of(K key);
    }

    Call(String name, Sender<K, V> sender) {
        this.name = name;
        this.sender = sender;
    }

    /** A call without keys. {@link AdminCalls} runs it with its name as the only key. The sender gets the timeout in milliseconds. */
    static <V> Call<String, V> withoutKeys(String name, IntFunction<KafkaFuture<V>> sender) {
        return new Call<>(name, (keys, timeoutMs) -> key -> sender.apply(timeoutMs));
    }

    /** Converts each value on the client's thread as it arrives: Kafka's objects for a million partitions are far larger than ours. */
    static <K, A, V> Futures<K, V> converted(Futures<K, A> futures, Function<A, V> convert) {
        return key -> requireNonNull(futures.of(key)).thenApply(convert::apply);
    }

    /** Combines two futures that belong to the result of one request. It fails if either of them does. */
    static <A, B, V> KafkaFuture<V> combine(KafkaFuture<A> first, KafkaFuture<B> second, BiFunction<A, B, V> combine) {
        return KafkaFuture.allOf(first, second)
                .thenApply(done -> combine.apply(
                        first.toCompletionStage().toCompletableFuture().join(),
                        second.toCompletionStage().toCompletableFuture().join()));
    }

    /** Declares an ACL that a key needs. It is not checked, but named in an authorization error, because Kafka's errors do not name it. */
    Call<K, V> needsAcl(Function<K, RequiredAcl> acl) {
        requiredAcls.add(acl);
        return this;
    }

    Call<K, V> needsClusterAcl(AclOperation operation) {
        return needsAcl(key -> RequiredAcl.cluster(operation));
    }

    Call<K, V> maxKeysPerBatch(int limit) {
        maxKeysPerBatch = limit;
        return this;
    }

    /** Declares how many metadata records the controller writes for a key, by which batches are limited. The default is one. */
    Call<K, V> recordsPerKey(ToIntFunction<K> count) {
        recordsPerKey = count;
        return this;
    }

    /** Replaces an error of the client before anything classifies it. */
    Call<K, V> translatingErrors(BiFunction<K, KafkaException, KafkaException> errors) {
        errorTranslation = errors;
        return this;
    }

    /**
     * Sets a check that runs before an attempt, with the keys of that attempt. A key for which it gives an error fails with that error, and
     * is neither sent nor repeated.
     */
    Call<K, V> withPrecheck(Function<List<K>, Function<K, Optional<KafkaException>>> check) {
        precheck = check;
        return this;
    }

    /**
     * Marks a read that holds a request handler while ZooKeeper is down, so that {@link ZooKeeperGuard} limits it.
     *
     * @param keyNeedsZooKeeper tells which keys need ZooKeeper
     * @param sameRead the same read without a timeout, as a {@link ZooKeeperProbe.Request}
     */
    Call<K, V> readsZooKeeper(Predicate<K> keyNeedsZooKeeper, BiFunction<Admin, List<K>, KafkaFuture<?>> sameRead) {
        itsOwnProbe = true;
        return writesZooKeeper(keyNeedsZooKeeper, sameRead);
    }

    /**
     * Marks a write that holds a request handler while ZooKeeper is down, so that {@link ZooKeeperGuard} limits it.
     *
     * @param keyNeedsZooKeeper tells which keys need ZooKeeper
     * @param harmlessCounterpart a {@link ZooKeeperProbe.Request}, which changes nothing and should be permitted wherever the write is
     */
    Call<K, V> writesZooKeeper(
            Predicate<K> keyNeedsZooKeeper, BiFunction<Admin, List<K>, KafkaFuture<?>> harmlessCounterpart) {
        needsZooKeeper = keyNeedsZooKeeper;
        probe = harmlessCounterpart;
        return this;
    }

    boolean needsZooKeeper(K key) {
        return needsZooKeeper.test(key);
    }

    /** Whether the call was marked with {@link #readsZooKeeper}: it changes nothing, and can serve as a probe itself. */
    boolean isItsOwnProbe() {
        return itsOwnProbe;
    }

    ZooKeeperProbe.Request probeFor(List<K> keys) {
        var request = requireNonNull(probe);
        return client -> request.apply(client, keys);
    }

    /** Sends each batch after the previous one has ended, so that each has the whole timeout. Nothing is sent until a reply is awaited. */
    Call<K, V> sequential() {
        sequential = true;
        return this;
    }

    /**
     * Marks a read that may be the first call of an operation, and may have to outlast a frozen bootstrap broker: see {@link ReadRetry}.
     */
    Call<K, V> bootstrapping() {
        bootstraps = true;
        return this;
    }

    /**
     * Adds a first attempt with this short timeout, so that the {@linkplain #withPrecheck precheck} soon runs again, for example to notice a
     * lost leader. The attempt is not shortened if retries are off, or if the client is {@linkplain CallQueue#isBusy busy}.
     */
    Call<K, V> withShortFirstAttempt(Duration timeout) {
        shortFirstTimeout = Optional.of(timeout);
        return this;
    }

    /** Marks a read in which one key can make the whole response unparsable. {@link Replies} then splits the batch to find that key. */
    Call<K, V> splittable() {
        splittable = true;
        return this;
    }

    /**
     * Marks a read in which more keys than this can overflow a broker's queue, which the broker reports as an unknown server error.
     * {@link Replies} then repeats the rejected keys in batches of this size.
     */
    Call<K, V> mayOverflowAbove(int keys) {
        queueLimit = keys;
        return this;
    }

    /**
     * Marks a read that callers may share while it waits in the {@link CallQueue}. One of them then sends it for the keys of all, and all
     * get the same objects, so nobody may change a value. Never mark a write.
     *
     * @param arguments everything beside the name and the keys that decides the request or its values, such as options and converters.
     *     Reads are shared if these are equal, so a lambda that captures anything keeps its read to itself
     */
    Call<K, V> sharedAs(Object... arguments) {
        sharedKind = Optional.of(List.of(name, List.of(arguments)));
        return this;
    }

    Optional<Object> sharedKind() {
        return sharedKind;
    }

    int maxKeysPerBatch() {
        return maxKeysPerBatch;
    }

    int queueLimit() {
        return queueLimit;
    }

    boolean isSplittable() {
        return splittable;
    }

    Optional<Duration> shortFirstTimeout() {
        return shortFirstTimeout;
    }

    String name() {
        return name;
    }

    /** Whether the request may change the cluster. A request of an unknown name counts as a write. */
    public boolean isWrite() {
        return !READ_REQUESTS.matcher(name).matches();
    }

    boolean isSequential() {
        return sequential;
    }

    boolean isBootstrapping() {
        return bootstraps;
    }

    Function<K, Optional<KafkaException>> runPrecheck(List<K> keys) {
        return precheck.apply(keys);
    }

    /** Returns the futures in the order of the keys. */
    public List<KafkaFuture<V>> send(List<K> keys, Duration timeout) {
        Futures<K, V> futures = sender.send(keys, (int) Math.min(timeout.toMillis(), Integer.MAX_VALUE));
        return keys.stream().map(key -> requireNonNull(futures.of(key), name)).toList();
    }

    /** Translates the error, and adds the missing ACL if it is an authorization error. */
    KafkaException explainError(K key, KafkaException error) {
        return AdminErrors.withMissingAcl(
                errorTranslation.apply(key, error),
                requiredAcls.stream().map(acl -> acl.apply(key)).toList());
    }

    /**
     * Cuts the items, in their order, into batches within the limits of keys and of metadata records. An item that exceeds the limit of
     * records by itself gets a batch of its own.
     */
    <T> List<List<T>> splitIntoBatches(List<T> items, Function<T, K> keyOf) {
        List<List<T>> batches = new ArrayList<>();
        int from = 0;
        long batchRecords = 0;
        for (int next = 0; next < items.size(); next++) {
            int itemRecords = recordsPerKey.applyAsInt(keyOf.apply(items.get(next)));
            if (next > from && (next - from == maxKeysPerBatch || batchRecords + itemRecords > MAX_RECORDS)) {
                batches.add(items.subList(from, next));
                from = next;
                batchRecords = 0;
            }
            batchRecords += itemRecords;
        }
        if (from < items.size()) {
            batches.add(items.subList(from, items.size()));
        }
        return batches;
    }
}
