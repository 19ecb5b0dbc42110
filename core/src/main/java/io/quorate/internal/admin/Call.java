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
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/** How one {@code Admin} call is made for a list of keys. {@link AdminCalls} executes it. */
final class Call<K, V> {
    /** A controller writes at most 10,000 records for a request. Half leaves room for records that it adds itself. */
    private static final int MAX_RECORDS = 5_000;

    private final String name;
    private final Sender<K, V> sender;
    private final List<Function<K, RequiredAcl>> acls = new ArrayList<>();
    private int maxKeys = 200;
    private ToIntFunction<K> records = key -> 1;
    private BiFunction<K, KafkaException, KafkaException> translation = (key, error) -> error;
    private Function<List<K>, Function<K, Optional<KafkaException>>> guard = keys -> key -> Optional.empty();
    private Predicate<K> needsZooKeeper = key -> false;
    private @Nullable BiFunction<Admin, List<K>, KafkaFuture<?>> probe;
    private boolean itsOwnProbe;
    private boolean sequential;
    private boolean bootstraps;
    private boolean splittable;
    private int queueLimit = Integer.MAX_VALUE;
    private Optional<Duration> trial = Optional.empty();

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

    /** A call without keys. */
    static <V> Call<String, V> single(String name, IntFunction<KafkaFuture<V>> sender) {
        return new Call<>(name, (keys, timeoutMs) -> key -> sender.apply(timeoutMs));
    }

    /** Converts each value on the client's thread as it arrives: Kafka's objects for a million partitions are far larger than ours. */
    static <K, A, V> Futures<K, V> converted(Futures<K, A> futures, Function<A, V> convert) {
        return key -> requireNonNull(futures.of(key)).thenApply(convert::apply);
    }

    /** Combines two futures of one result. */
    static <A, B, V> KafkaFuture<V> both(KafkaFuture<A> first, KafkaFuture<B> second, BiFunction<A, B, V> combine) {
        return KafkaFuture.allOf(first, second)
                .thenApply(done -> combine.apply(
                        first.toCompletionStage().toCompletableFuture().join(),
                        second.toCompletionStage().toCompletableFuture().join()));
    }

    Call<K, V> needs(Function<K, RequiredAcl> acl) {
        acls.add(acl);
        return this;
    }

    Call<K, V> needsOnCluster(AclOperation operation) {
        return needs(key -> RequiredAcl.cluster(operation));
    }

    Call<K, V> maxKeys(int limit) {
        maxKeys = limit;
        return this;
    }

    /** How many metadata records a key costs. */
    Call<K, V> records(ToIntFunction<K> count) {
        records = count;
        return this;
    }

    Call<K, V> translating(BiFunction<K, KafkaException, KafkaException> errors) {
        translation = errors;
        return this;
    }

    /** Runs before each attempt. A key for which it gives an error is not sent. */
    Call<K, V> guardedBy(Function<List<K>, Function<K, Optional<KafkaException>>> check) {
        guard = check;
        return this;
    }

    /** Marks a read that holds a request handler while ZooKeeper is down. The same read is its {@link ZooKeeperProbe.Request}. */
    Call<K, V> readsZooKeeper(Predicate<K> keys, BiFunction<Admin, List<K>, KafkaFuture<?>> same) {
        itsOwnProbe = true;
        return writesZooKeeper(keys, same);
    }

    /** Marks such a write. Its probe changes nothing, and should be permitted wherever the write is. */
    Call<K, V> writesZooKeeper(Predicate<K> keys, BiFunction<Admin, List<K>, KafkaFuture<?>> harmless) {
        needsZooKeeper = keys;
        probe = harmless;
        return this;
    }

    boolean needsZooKeeper(K key) {
        return needsZooKeeper.test(key);
    }

    boolean isItsOwnProbe() {
        return itsOwnProbe;
    }

    ZooKeeperProbe.Request probe(List<K> keys) {
        var request = requireNonNull(probe);
        return client -> request.apply(client, keys);
    }

    /** Sends each batch after the previous one has ended, so that each has the whole timeout. */
    Call<K, V> sequential() {
        sequential = true;
        return this;
    }

    /** Marks the first call of an operation, which may have to outlast a bootstrap broker that hangs. */
    Call<K, V> bootstrapping() {
        bootstraps = true;
        return this;
    }

    /** Adds a first attempt with a short timeout, after which the guard runs again. */
    Call<K, V> withTrial(Duration timeout) {
        trial = Optional.of(timeout);
        return this;
    }

    /** Marks a read in which one key can make the whole response unparsable. */
    Call<K, V> splittable() {
        splittable = true;
        return this;
    }

    /** Marks a read in which more keys than this can overflow a broker's queue, which it reports as an unknown server error. */
    Call<K, V> mayOverflowAbove(int keys) {
        queueLimit = keys;
        return this;
    }

    int queueLimit() {
        return queueLimit;
    }

    boolean isSplittable() {
        return splittable;
    }

    Optional<Duration> trial() {
        return trial;
    }

    String name() {
        return name;
    }

    boolean isSequential() {
        return sequential;
    }

    boolean isBootstrapping() {
        return bootstraps;
    }

    Function<K, Optional<KafkaException>> guard(List<K> keys) {
        return guard.apply(keys);
    }

    /** Returns the futures in the order of the keys. */
    List<KafkaFuture<V>> send(List<K> keys, Duration timeout) {
        Futures<K, V> futures = sender.send(keys, (int) Math.min(timeout.toMillis(), Integer.MAX_VALUE));
        return keys.stream().map(key -> requireNonNull(futures.of(key), name)).toList();
    }

    KafkaException explain(K key, KafkaException error) {
        return AdminErrors.withMissingAcl(
                translation.apply(key, error),
                acls.stream().map(acl -> acl.apply(key)).toList());
    }

    <T> List<List<T>> batches(List<T> all, Function<T, K> key) {
        List<List<T>> batches = new ArrayList<>();
        int from = 0;
        long total = 0;
        for (int next = 0; next < all.size(); next++) {
            int cost = records.applyAsInt(key.apply(all.get(next)));
            if (next > from && (next - from == maxKeys || total + cost > MAX_RECORDS)) {
                batches.add(all.subList(from, next));
                from = next;
                total = 0;
            }
            total += cost;
        }
        if (from < all.size()) {
            batches.add(all.subList(from, all.size()));
        }
        return batches;
    }
}
