// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.fault.Faults;
import io.quorate.testkit.load.WorkloadException;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/**
 * Sends numbered items through your application while injecting faults. An {@link Item} is a unit of test input, such as an order. The
 * faults crash the application, make its sends fail, and make brokers fail. The check returns a report of the items that were lost,
 * duplicated or reordered. This class is not thread-safe. Specify how to submit an item and how to read the output:
 *
 * <pre>{@code
 * DeliveryCheck.on(cluster)
 *         .application(TestApplication.of(Shop.class))
 *         .inputTopic("orders", item -> "order " + item.id())
 *         .output(() -> jdbc.queryForList("select order_id from shipment order by seq", Long.class))
 *         .dependency("database", database::stop, database::start)
 *         .run()
 *         .assertConclusive()
 *         .assertExactlyOnce()
 *         .assertOrderedByKey();
 * }</pre>
 *
 * <p>The application must forward every item to its output. If {@link #application} is not set, you must start the application before you
 * run the check.
 *
 * <p>A run has fewer than 100,000 items. The check can make only Kafka producers hang; for a database that hangs, add a {@link
 * #dependency} whose stop hook pauses it. With more brokers than replicas, {@link DeliveryFault#BELOW_MIN_ISR} affects only the partitions
 * of the killed broker. The check does not see topics and groups that its principal may not describe. On Windows, it skips freezes and
 * redeployments.
 */
public final class DeliveryCheck {
    private final TestCluster cluster;
    private final Map<String, Consumer<Faults>> custom = new LinkedHashMap<>();
    private @Nullable Supplier<Source> source;
    private @Nullable Supplier<Output> output;
    private final Map<String, Dependency> dependencies = new LinkedHashMap<>();
    private @Nullable TestApplication application;
    private @Nullable Hook stop;
    private @Nullable Hook start;
    private @Nullable Set<DeliveryFault> selected;
    private @Nullable Duration timeout;
    private @Nullable Duration missingTimeout;
    private @Nullable String inputTopic;
    private final Map<String, Supplier<Output>> outputTopics = new LinkedHashMap<>();
    private boolean secondInstance;
    private boolean async;
    private long seed = 1;
    private int keys = 8;
    private int itemsPerSecond = 40;
    private Duration faultDuration = Duration.ofSeconds(4);
    private Duration settleTime = Duration.ofSeconds(10);

    /** Submits one item to the application. */
    @FunctionalInterface
    public interface Input {
        /**
         * Submits an item, and returns when the application has accepted it. An accepted item must not be lost.
         *
         * @param item the item
         * @throws Exception if the item was not accepted, or the outcome is unknown. The item is then allowed to be missing from the output
         */
        void put(Item item) throws Exception;
    }

    /** Stops or starts the application or a dependency. */
    @FunctionalInterface
    public interface Hook {
        /**
         * Performs the action, and blocks until it is complete.
         *
         * @throws Exception if the action failed; the exception ends the check
         */
        void run() throws Exception;
    }

    record Dependency(String name, Hook stop, Hook start) {}

    /** What all applications of one run have in common. {@code selected} is true if the test chose the built-in faults by name. */
    record Settings(
            Set<DeliveryFault> faults,
            boolean selected,
            Map<String, Consumer<Faults>> custom,
            long seed,
            Duration faultDuration,
            Duration startTimeout,
            Duration timeout,
            Duration missingTimeout,
            Duration settleTime) {}

    private DeliveryCheck(TestCluster cluster) {
        this.cluster = Objects.requireNonNull(cluster, "cluster");
    }

    /**
     * Creates a check. It needs one input and one output.
     *
     * @param cluster the cluster that the application is connected to
     * @return a check
     */
    public static DeliveryCheck on(TestCluster cluster) {
        return new DeliveryCheck(cluster);
    }

    /**
     * Submits items with a call that you provide, such as an HTTP request. The call must throw unless the item was accepted. Each item has
     * a key, and the check makes the calls from one thread per key. For a call that returns a future, use {@link #inputAsync}.
     *
     * @param input the call
     * @return this
     */
    public DeliveryCheck input(Input input) {
        Objects.requireNonNull(input, "input");
        return setSource(() -> item -> {
            input.put(item);
            return CompletableFuture.completedFuture(null);
        });
    }

    /**
     * Submits items with a call that returns a future, such as {@code KafkaTemplate.send} or {@code Producer.send}. An item is accepted
     * when its future completes normally.
     *
     * <p>To reveal a producer that reorders records, the check keeps up to 32 items per key in flight if the future yields
     * {@code RecordMetadata} or Spring's {@code SendResult}. With any other result type, the check cannot assume that your call preserves
     * the order of in-flight items, so it submits one item per key at a time. If {@link #application} is set, however, the check tests the
     * order with a burst of items before the first fault. If the burst reaches the output in order, the check goes on with up to 32 items
     * per key in flight.
     *
     * <p>If your call hands items to a thread pool, the pool can swap two in-flight items of a key before the producer sees them. The check
     * recognizes a swap by the pool from the timestamps in the {@code RecordMetadata}: the earlier item has the later timestamp. Before the
     * first fault, such a swap is reported as reordering only if the two timestamps are more than 250 ms apart. Thread scheduling can cause
     * smaller swaps. From the first fault on, swaps by the pool are ignored, because any thread pool can reorder its sends during a fault.
     * On a topic with {@code LogAppendTime}, timestamps cannot reveal a pool, so every swap is reported unless the future comes from
     * {@code ExecutorService.submit}.
     *
     * @param input the call, which is made from one thread per key
     * @return this
     */
    public DeliveryCheck inputAsync(Function<Item, ? extends Future<?>> input) {
        Objects.requireNonNull(input, "input");
        setSource(() -> input::apply);
        async = true;
        return this;
    }

    /**
     * Writes each item to a topic as a string, using an idempotent producer. The record key is the item's key.
     *
     * @param topic the topic that the application reads
     * @param value creates the record's value
     * @return this
     */
    public DeliveryCheck inputTopic(String topic, Function<Item, String> value) {
        return inputTopic(topic, new StringSerializer(), value);
    }

    /**
     * Writes each item to a topic as a value of your own type, using an idempotent producer. The record key is the item's key.
     *
     * @param <V> the type of the values
     * @param topic the topic that the application reads
     * @param serializer a configured serializer; it may add headers, and is not closed
     * @param value creates the record's value
     * @return this
     */
    public <V> DeliveryCheck inputTopic(String topic, Serializer<? super V> serializer, Function<Item, V> value) {
        setSource(() -> new TopicSource(cluster.clientConfig(), item -> {
            Headers headers = new RecordHeaders();
            byte[] bytes = serializer.serialize(topic, headers, value.apply(item));
            return new ProducerRecord<>(topic, null, item.key(), bytes, headers);
        }));
        inputTopic = topic;
        return this;
    }

    private DeliveryCheck setSource(Supplier<Source> supplier) {
        if (source != null) {
            throw new IllegalStateException("A delivery check has one input, and it is already set.");
        }
        source = supplier;
        return this;
    }

    /**
     * Reads the output with a callback that you provide, such as a SQL query. The callback is called about ten times a second by one
     * thread, and may fail during faults.
     *
     * @param ids returns the ids of all items in the output, as numbers or strings, in order of arrival and including duplicates. Ids that
     *     do not belong to an item of this check are ignored
     * @return this
     */
    public DeliveryCheck output(Callable<? extends Collection<?>> ids) {
        Objects.requireNonNull(ids, "ids");
        return setOutput(() -> Output.of(ids));
    }

    /**
     * Reads the committed records that the application adds to a topic, as strings. Call this method again for each further topic in which
     * an item may end up, such as a dead-letter topic. An item must appear in one of these topics, and counts as a duplicate if it appears
     * in two.
     *
     * @param topic the topic that the application writes
     * @param id returns the item's id, as a number or a string; null for a record that is not an item
     * @return this
     */
    public DeliveryCheck outputTopic(
            String topic, Function<ConsumerRecord<String, String>, ? extends @Nullable Object> id) {
        return outputTopic(topic, new StringDeserializer(), id);
    }

    /**
     * Reads the committed records that the application adds to a topic, as values of your own type. You can add several output topics, as
     * with {@link #outputTopic(String, Function)}.
     *
     * @param <V> the type of the values
     * @param topic the topic that the application writes
     * @param deserializer a configured deserializer; it is not closed
     * @param id returns the item's id, as a number or a string; null for a record that is not an item
     * @return this
     */
    public <V> DeliveryCheck outputTopic(
            String topic,
            Deserializer<V> deserializer,
            Function<ConsumerRecord<String, V>, ? extends @Nullable Object> id) {
        require(!outputTopics.containsKey(topic), "The output topic " + topic + " is already set.");
        if (outputTopics.isEmpty()) {
            setOutput(() -> Output.union(
                    outputTopics.values().stream().map(Supplier::get).toList()));
        }
        outputTopics.put(
                topic,
                () -> new TopicOutput(
                        cluster.clientConfig(),
                        topic,
                        raw -> id.apply(new ConsumerRecord<>(
                                raw.topic(),
                                raw.partition(),
                                raw.offset(),
                                raw.timestamp(),
                                raw.timestampType(),
                                raw.serializedKeySize(),
                                raw.serializedValueSize(),
                                raw.key(),
                                deserializer.deserialize(topic, raw.headers(), raw.value()),
                                raw.headers(),
                                Optional.empty()))));
        return this;
    }

    private DeliveryCheck setOutput(Supplier<Output> supplier) {
        if (output != null) {
            throw new IllegalStateException("A delivery check has one output, and it is already set.");
        }
        output = supplier;
        return this;
    }

    /**
     * Lets the check run the application as a child process. The check starts the process, kills it with SIGKILL while it is working, and
     * restarts it. The check also restarts an application that exits by itself after the first fault. The process is terminated at the end,
     * even if the check fails. The application must store its output outside its own process. The check can submit items while the
     * application is still starting. If those items are accepted, for example by an input topic, they count like any other item and are
     * reported if lost.
     *
     * <p>After an exit, the application's consumers can hold their partitions until their sessions expire. To avoid this delay, the check
     * removes them from their groups, but only if the test {@linkplain TestCluster#isOwn() owns the cluster} (it started the cluster and
     * does not share it). The check assumes that every group that has appeared since the application first started belongs to the
     * application. Therefore, start any other consumers before you run the check.
     *
     * @param process the application, not yet started
     * @return this
     */
    public DeliveryCheck application(TestApplication process) {
        Objects.requireNonNull(process, "process");
        require(stop == null, "A delivery check has one application, and application or restartWith is already set.");
        restartWith(process::kill, () -> process.start(cluster));
        application = process;
        return this;
    }

    /**
     * Declares that two instances of the {@link #application} may run at once, so that {@link DeliveryFault#REDEPLOY_APPLICATION} starts
     * the new one before it stops the old one. Give each instance its own ports, files and {@code transactional.id}, for example with
     * <code>${quorate.instance}</code>. If either instance exits, or the new instance joins no group, the check falls back to stopping and
     * starting the application, and the report says so.
     *
     * <p>While both instances run, the check fails if a key has no output for 8 seconds plus the {@link #timeout}. There is one exception,
     * because the new instance may be a standby that is assigned partitions but does not process them yet: the check does not fail if the
     * rebalance has ended and the old instance has caught up on its own partitions.
     *
     * <p>If the instances share a {@code group.instance.id}, the new one replaces the old one without a rebalance, and the report states
     * that the handover of partitions was not tested.
     *
     * @return this
     */
    public DeliveryCheck allowSecondInstance() {
        secondInstance = true;
        return this;
    }

    /**
     * Adds an outage of a dependency, such as the application's database. The check stops the dependency and keeps submitting items. The
     * dependency is started again even if the check fails. If the application does not resume its work after the outage, the check restarts
     * the application (see {@link #timeout}).
     *
     * <p>To test what happens when the application runs out of retries, the check first waits for the application to give up on an item,
     * for example by committing the item's offset or by exiting. This wait lasts at most 20 seconds or {@link #faultDuration}, whichever is
     * longer. Whether or not the application gave up, the dependency then stays down for at least another {@link #faultDuration}.
     *
     * @param name the name of the dependency in the report
     * @param stopHook makes the dependency unavailable
     * @param startHook makes the dependency available again, with its data intact
     * @return this
     */
    public DeliveryCheck dependency(String name, Hook stopHook, Hook startHook) {
        requireNewName(name);
        dependencies.put(
                name,
                new Dependency(
                        name,
                        Objects.requireNonNull(stopHook, "stopHook"),
                        Objects.requireNonNull(startHook, "startHook")));
        return this;
    }

    /**
     * Lets the check restart the application, for {@link DeliveryFault#RESTART_APPLICATION} and {@link DeliveryFault#LOST_COMMIT}. Unlike a
     * crash, a restart through these hooks preserves in-memory state such as buffers and caches. The check then cannot show that the
     * application survives a crash, so {@link DeliveryReport#assertConclusive} fails. Prefer {@link #application}.
     *
     * <p>The report says whether the application committed an item's offset before the item reached the output. Such a commit is a bug,
     * unless the application has stored the item, for example in an outbox. To detect these commits, the check needs the items' offsets:
     * use {@link #inputTopic}, or {@link #inputAsync} with a future that yields {@code RecordMetadata} or {@code SendResult}.
     *
     * @param stopHook stops the application, or at least its consumers
     * @param startHook starts the application again
     * @return this
     */
    public DeliveryCheck restartWith(Hook stopHook, Hook startHook) {
        require(application == null, "The check restarts the process of application itself. Remove restartWith.");
        stop = Objects.requireNonNull(stopHook, "stopHook");
        start = Objects.requireNonNull(startHook, "startHook");
        return this;
    }

    /**
     * Selects the built-in faults. The check fails if a selected fault cannot be injected. By default, the check runs all faults except
     * {@link DeliveryFault#ABORTED_TRANSACTIONS}, skips any fault that does not apply, and lists the skipped faults in the report. If
     * {@link #application} is not set, see {@link DeliveryFault#FAILED_SENDS} for the conditions under which that fault runs.
     *
     * @param faults the faults; pass none to run only the faults added with {@link #fault} and {@link #dependency}
     * @return this
     */
    public DeliveryCheck faults(DeliveryFault... faults) {
        selected = EnumSet.noneOf(DeliveryFault.class);
        Collections.addAll(selected, faults);
        return this;
    }

    /**
     * Adds a fault of your own. Any fault that the action leaves active in {@link Faults} is undone after {@link #faultDuration}.
     *
     * @param name the name of the fault in the report
     * @param action injects the fault, for example {@code faults -> faults.killRack("b")}
     * @return this
     */
    public DeliveryCheck fault(String name, Consumer<Faults> action) {
        requireNewName(name);
        custom.put(name, Objects.requireNonNull(action, "action"));
        return this;
    }

    private void requireNewName(String name) {
        if (name.isBlank()
                || name.equals(Ledger.BEFORE_FAULTS)
                || custom.containsKey(name)
                || dependencies.containsKey(name)
                || Causes.isBuiltIn(name)) {
            throw new IllegalArgumentException("Each fault needs a name of its own, found '" + name + "'.");
        }
    }

    /**
     * Sets the seed, which decides the order of the faults. The seed also decides which broker a fault affects if several brokers are
     * equally busy. It does not decide the {@linkplain Item#id() ids} of the items. The default seed is 1.
     *
     * @param newSeed any number
     * @return this
     */
    public DeliveryCheck seed(long newSeed) {
        seed = newSeed;
        return this;
    }

    /**
     * Sets the number of distinct item keys, which is also the number of threads that submit items. The default is 8.
     *
     * @param count the number of keys, from 1 to 100
     * @return this
     */
    public DeliveryCheck keys(int count) {
        keys = within("keys", count, 100);
        return this;
    }

    /**
     * Sets the maximum number of items per second, over all keys. Short bursts may exceed this rate. The application must be able to
     * process items faster than this rate. The check lowers the rate while the application catches up. The default rate is 40.
     *
     * @param rate the number of items per second, from 1 to 1,000
     * @return this
     */
    public DeliveryCheck itemsPerSecond(int rate) {
        itemsPerSecond = within("itemsPerSecond", rate, 1_000);
        return this;
    }

    /**
     * Sets how long a fault lasts. The default is 4 seconds. This setting determines how long a broker stays frozen, how long ISRs stay
     * below {@code min.insync.replicas}, and how long topics reject records. It also determines how long an application or dependency stays
     * down after a hook has stopped it, and how long your own faults stay active.
     *
     * @param duration a positive duration
     * @return this
     */
    public DeliveryCheck faultDuration(Duration duration) {
        faultDuration = positive("faultDuration", duration);
        return this;
    }

    /**
     * Sets how long the application may take to resume delivering items after a fault or a rebalance, and how long the check waits for
     * missing items after the last input. Before each fault, the check waits as long, and at least 6 seconds, for skipped items to come out
     * or to be committed. The timeout should exceed the application's longest retry delay and its commit interval. The default is 90
     * seconds. The timeout also limits how long the first items may take to reach the output. If you set neither this timeout nor
     * {@link #application}, that limit is 30 seconds.
     *
     * <p>An application may react to an error by stopping its work, so after some faults the check restarts a stalled application, as a
     * liveness probe would. How long the check waits for output before the restart depends on the fault:
     *
     * <ul>
     *   <li>After {@link DeliveryFault#FAILED_SENDS}, it waits 8 seconds.
     *   <li>After {@link DeliveryFault#BELOW_MIN_ISR}, the outage of a {@link #dependency}, or a redeployment with a second instance, it
     *       waits 8 seconds plus the timeout, because the application may be waiting to retry. If any consumer group has fewer members than
     *       before the fault, the check assumes that the application has stopped instead, and waits only 8 seconds.
     *   <li>After the outage of a dependency, it also waits only 8 seconds if the test crashes the application anyway, that is, if
     *       {@link #application} is set and the faults include {@link DeliveryFault#RESTART_APPLICATION}.
     * </ul>
     *
     * @param duration a positive duration
     * @return this
     */
    public DeliveryCheck timeout(Duration duration) {
        timeout = positive("timeout", duration);
        return this;
    }

    /**
     * Sets how long the output must stay unchanged before the final verification. The default is 10 seconds. Increase this time if a
     * duplicate may arrive later than that. For missing items, the check waits up to {@link #timeout}.
     *
     * @param duration a positive duration
     * @return this
     */
    public DeliveryCheck settleTime(Duration duration) {
        settleTime = positive("settleTime", duration);
        return this;
    }

    /**
     * Runs the check, which takes two to three minutes with all faults. Every fault is undone afterwards.
     *
     * @return the report, on which to assert the guarantee that the application promises
     * @throws IllegalStateException if the configuration is incomplete
     * @throws WorkloadException if, even before the first fault, items do not pass through the application and the cluster. This exception
     *     is also thrown if a hook fails, a client of the application uses another cluster, or the cluster does not show the effect of a
     *     fault
     * @throws AssertionError if the application does not recover from a fault, or if no traffic flowed during a fault
     */
    public DeliveryReport run() {
        return CheckRun.run(cluster, List.of(this)).get(0).requireComplete();
    }

    /**
     * Sets how long to wait for missing items after the last input, and for skipped ones before a fault. For tests that expect a loss: a
     * short {@link #timeout} would also limit the start and each recovery.
     */
    DeliveryCheck missingTimeout(Duration duration) {
        missingTimeout = duration;
        return this;
    }

    Settings settings() {
        Set<DeliveryFault> faults = selected == null
                ? EnumSet.complementOf(EnumSet.of(DeliveryFault.ABORTED_TRANSACTIONS))
                : EnumSet.copyOf(selected);
        require(application != null || !secondInstance, "allowSecondInstance needs application(process).");
        if (application == null
                && faults.removeAll(Set.of(DeliveryFault.CRASH_WHILE_SENDS_HANG, DeliveryFault.REDEPLOY_APPLICATION))) {
            require(!faults.isEmpty(), "The selected faults need application(process).");
        }
        // Without a process, a set with CRASH_DURING_OUTAGE is taken to be the default or values(). The test did not
        // ask for FAILED_SENDS specifically then, so that fault is dropped too.
        if (application == null && faults.remove(DeliveryFault.CRASH_DURING_OUTAGE)) {
            faults.remove(DeliveryFault.FAILED_SENDS);
            require(!faults.isEmpty(), "CRASH_DURING_OUTAGE needs application(process).");
        }
        require(source != null, "The check has no input. Call input, inputAsync or inputTopic.");
        require(output != null, "The check has no output. Call output or outputTopic.");
        require(
                !faults.isEmpty() || !custom.isEmpty() || !dependencies.isEmpty(),
                "The check has no fault, so it would prove nothing.");
        require(inputTopic != null || !abortsTransactions(), "ABORTED_TRANSACTIONS needs inputTopic.");
        for (DeliveryFault fault : List.of(DeliveryFault.RESTART_APPLICATION, DeliveryFault.LOST_COMMIT)) {
            require(
                    selected == null || !selected.contains(fault) || canRestart(),
                    fault + " needs restartWith(stop, start) or application(process).");
        }
        Duration recovery = timeout == null ? Duration.ofSeconds(90) : timeout;
        return new Settings(
                faults,
                selected != null,
                custom,
                seed,
                faultDuration,
                timeout == null ? Duration.ofSeconds(application == null ? 30 : 90) : timeout,
                recovery,
                missingTimeout == null ? recovery : missingTimeout,
                settleTime);
    }

    ItemTraffic startTraffic() {
        return new ItemTraffic(
                Objects.requireNonNull(source).get(),
                Objects.requireNonNull(output).get(),
                keys,
                itemsPerSecond,
                cluster.isOwn());
    }

    Optional<TestApplication> process() {
        return Optional.ofNullable(application);
    }

    Map<String, Dependency> dependencies() {
        return dependencies;
    }

    Optional<String> inputTopicName() {
        return Optional.ofNullable(inputTopic);
    }

    Set<String> outputTopicNames() {
        return outputTopics.keySet();
    }

    boolean allowsSecondInstance() {
        return secondInstance;
    }

    boolean isAsync() {
        return async;
    }

    boolean canReadOutput() throws InterruptedException {
        if (!outputTopics.isEmpty()) {
            return true;
        }
        try (Output trial = Objects.requireNonNull(output).get()) {
            trial.read();
            return true;
        } catch (InterruptedException | WorkloadException e) {
            throw e;
        } catch (Exception | AssertionError e) {
            return false;
        }
    }

    boolean abortsTransactions() {
        return selected != null && selected.contains(DeliveryFault.ABORTED_TRANSACTIONS);
    }

    boolean canRestart() {
        return stop != null;
    }

    void stopApplication() {
        runHook("stop the application", Objects.requireNonNull(stop));
    }

    void startApplication() {
        runHook("start the application", Objects.requireNonNull(start));
    }

    static void runHook(String action, Hook hook) {
        try {
            hook.run();
        } catch (Exception e) {
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            throw new WorkloadException("The hook to " + action + " failed: " + e, e);
        }
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalStateException(message);
        }
    }

    private static int within(String name, int value, int max) {
        if (value < 1 || value > max) {
            throw new IllegalArgumentException(name + " must be from 1 to " + max + ", found " + value + ".");
        }
        return value;
    }

    private static Duration positive(String name, Duration value) {
        if (value.isNegative() || value.isZero()) {
            throw new IllegalArgumentException(name + " must be positive, found " + value + ".");
        }
        return value;
    }
}
