// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load;

import io.quorate.testkit.load.internal.client.LoadConsumer;
import io.quorate.testkit.load.internal.client.LoadContext;
import io.quorate.testkit.load.internal.client.LoadProducer;
import io.quorate.testkit.load.internal.client.LoadThreads;
import io.quorate.testkit.load.internal.client.LogEnds;
import io.quorate.testkit.load.internal.client.Pace;
import io.quorate.testkit.load.internal.client.PassageReader;
import io.quorate.testkit.load.internal.client.PlainProducer;
import io.quorate.testkit.load.internal.client.TransactionalProducer;
import io.quorate.testkit.load.internal.history.LoadHistory;
import io.quorate.testkit.load.internal.history.OutcomeLog;
import io.quorate.testkit.load.internal.history.PartitionHistory;
import io.quorate.testkit.load.internal.history.RecordCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Producers and consumers that track every record to detect whether an acknowledged record was lost.
 *
 * <p>Several producers write numbered, checksummed records round-robin to all partitions of the topics, and a consumer group reads them.
 * {@link #stop(Duration)} compares the records read with the records written, and reports lost, duplicated, reordered and corrupt records.
 * The workload survives any cluster fault: a client that cannot continue is replaced, and the report lists this as a failure.
 *
 * <p>The workload needs exclusive use of its topics and group. Records from another workload are reported as
 * {@linkplain RecordCounts#foreign() foreign}. Records from any other producer are reported as corrupt. A reset of the group's offsets is
 * reported as a {@linkplain RecordFaults#commitRegressions() commit regression}. Records written before the start are ignored. Partitions
 * added later are listed in the report, but neither written nor verified. Every record has a unique key, so the workload can be used with
 * compacted topics. Records that retention deletes before they are read are reported as lost.
 *
 * <pre>{@code
 * try (Workload workload = Workload.builder(Map.of("bootstrap.servers", servers))
 *         .topics("orders", "payments")
 *         .producer(ProducerSpec.idempotent("p1"))
 *         .producer(ProducerSpec.transactional("tx-1"))
 *         .group("readers", 2)
 *         .start()) {
 *     workload.mark("kill broker 2");
 *     ...
 *     WorkloadReport report = workload.stop(Duration.ofSeconds(30));
 *     report.throwIfNotClean();
 * }
 * }</pre>
 *
 * <p>Thread-safe. The workload only writes records and commits its group's offsets. It changes nothing else in the cluster.
 */
public final class Workload implements AutoCloseable {
    private static final String FIRST_PHASE = "start";
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(15);

    private final WorkloadSpec spec;
    private final LogEnds logEnds;
    private final LoadContext context;
    private final List<LoadProducer> producers = new ArrayList<>();
    private final LoadThreads senders;
    private final LoadThreads readers;
    private boolean ended;

    private Workload(WorkloadSpec spec, LogEnds logEnds, LoadContext context) {
        this.spec = spec;
        this.logEnds = logEnds;
        this.context = context;
        this.senders = new LoadThreads(context);
        this.readers = new LoadThreads(context);
    }

    /**
     * Returns a builder for a workload.
     *
     * @param clientConfig the client connection configs: {@code bootstrap.servers} and any security settings
     * @return a builder
     * @throws IllegalArgumentException if there is no {@code bootstrap.servers}
     */
    public static WorkloadBuilder builder(Map<String, ?> clientConfig) {
        return new WorkloadBuilder(clientConfig);
    }

    static Workload start(WorkloadSpec spec) {
        LogEnds logEnds = new LogEnds(spec.clients().logEnds(spec.group().id()), spec.time());
        try {
            Map<TopicPartition, Long> baselines = logEnds.commitStartOffsets(spec.topics(), spec.startTimeout());
            List<String> names =
                    spec.producers().stream().map(ProducerSpec::name).toList();
            LoadHistory history =
                    new LoadHistory(names, baselines, spec.volume().maxRecords());
            long run = UUID.randomUUID().getMostSignificantBits();
            List<RecordCodec> codecs = history.partitions().stream()
                    .map(one ->
                            new RecordCodec(run, one.partition(), spec.volume().recordBytes()))
                    .toList();
            Workload workload = new Workload(spec, logEnds, new LoadContext(spec.time(), history, codecs));
            workload.startClients();
            return workload;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new WorkloadException("Did not start the workload: the thread was interrupted.", e);
        }
    }

    private void startClients() throws InterruptedException {
        for (int index = 0; index < spec.producers().size(); index++) {
            ProducerSpec producer = spec.producers().get(index);
            Map<String, Object> config = spec.clients().producer(producer);
            // Validate the config here. The producer's thread would only retry an invalid one every 200 ms.
            new ProducerConfig(new HashMap<>(config));
            Pace pace = new Pace(spec.time(), spec.volume().recordsPerSecond());
            producers.add(
                    producer.isTransactional()
                            ? new TransactionalProducer(context, index, config, producer.shape(), pace)
                            : new PlainProducer(context, index, config, pace));
        }
        List<LoadConsumer> members = IntStream.range(0, spec.group().members())
                .mapToObj(index -> spec.group().id() + "-" + index)
                .map(name -> new LoadConsumer(
                        context,
                        name,
                        spec.clients()
                                .member(spec.group().id(), name, spec.group().settings()),
                        spec.topics()))
                .toList();
        members.forEach(member -> readers.start(member.name(), member));
        producers.forEach(producer -> senders.start(producer.name(), producer));
        awaitFirstRecords();
        // Discard the latencies of the start-up.
        context.ackLatencies().drain();
        context.readLatencies().drain();
        context.begin(FIRST_PHASE);
    }

    private void awaitFirstRecords() throws InterruptedException {
        List<String> waiting;
        try {
            waiting = awaitEmpty(this::unmetStartConditions, spec.startTimeout());
        } catch (InterruptedException e) {
            close();
            throw e;
        }
        if (!waiting.isEmpty()) {
            List<String> failures = context.failures().toList(context.time().nanos()).stream()
                    .map(ClientFailure::describe)
                    .toList();
            close();
            throw new WorkloadException(
                    "Did not start the workload: after %s %s. Failed calls: %s. Check that every partition has a leader and is at or above min ISR, or raise startTimeout."
                            .formatted(spec.startTimeout(), waiting, failures.isEmpty() ? "none" : failures));
        }
    }

    /** Polls until the supplied list is empty or the timeout expires, and returns the last list. */
    private <T> List<T> awaitEmpty(Supplier<List<T>> missing, Duration timeout) throws InterruptedException {
        long deadline = context.time().nanos() + timeout.toNanos();
        List<T> left = missing.get();
        while (!left.isEmpty() && context.time().nanos() - deadline < 0) {
            context.time().sleep(Duration.ofMillis(20));
            left = missing.get();
        }
        return left;
    }

    private List<String> unmetStartConditions() {
        LoadHistory history = context.history();
        List<String> waiting = new ArrayList<>();
        for (int index = 0; index < history.producers().size(); index++) {
            if (history.acknowledgedBy(index) == 0) {
                waiting.add("producer " + history.producers().get(index) + " had no record acknowledged");
            }
        }
        for (PartitionHistory one : history.partitions()) {
            if (one.count(OutcomeLog.Outcome.ACKNOWLEDGED) == 0) {
                waiting.add(one.partition() + " had no record acknowledged");
            } else if (one.readCount() == 0) {
                waiting.add("nothing was read from " + one.partition());
            }
        }
        return waiting;
    }

    /**
     * Begins a named phase, which lasts until this method is called again or the workload stops. The report has a {@link PhaseReport} for
     * each phase.
     *
     * @param phase the name of the phase, for example {@code "kill broker 2"}
     * @throws IllegalArgumentException if there is a phase of that name already
     * @throws IllegalStateException if the workload has stopped
     */
    public void mark(String phase) {
        context.mark(phase);
    }

    /** {@return the partitions that the workload writes to} */
    public List<TopicPartition> partitions() {
        return context.history().partitions().stream()
                .map(PartitionHistory::partition)
                .toList();
    }

    /**
     * Waits until every partition has a new acknowledged record. Only records sent after this call count as new. Call this method after a
     * fault, so that the report covers the outage and the recovery.
     *
     * @param timeout how long to wait
     * @throws WorkloadException if a partition still lacks such a record after the timeout, or if the thread is interrupted; the workload
     *     keeps running
     */
    public void awaitTraffic(Duration timeout) {
        long since = context.time().nanos();
        try {
            List<TopicPartition> silent = awaitEmpty(() -> context.silentSince(since), timeout);
            if (!silent.isEmpty()) {
                throw new WorkloadException(
                        "No new record was acknowledged in %s within %s. Check that the workload still sends, and that they have a leader and min.insync.replicas in sync."
                                .formatted(silent, timeout));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new WorkloadException("Did not wait for traffic: the thread was interrupted.", e);
        }
    }

    /** {@return the current progress of the workload} */
    public WorkloadSnapshot snapshot() {
        long now = context.time().nanos();
        LoadHistory history = context.history();
        Map<TopicPartition, Duration> sinceLastAck = new HashMap<>();
        for (int index = 0; index < history.size(); index++) {
            sinceLastAck.put(
                    history.partition(index).partition(), context.ackGaps().sinceLast(index, now));
        }
        return new WorkloadSnapshot(
                context.ackGaps().length(now),
                history.acknowledged(),
                history.readCount(),
                history.lag(),
                context.failures().count(),
                sinceLastAck);
    }

    /** Makes the consumers stop fetching, but stay in the group. For tests that need records that have not been read. */
    void pauseReading() {
        context.pauseReading();
    }

    void resumeReading() {
        context.resumeReading();
    }

    /**
     * Stops the producers, lets the group read to the end, and verifies the records. Blocks until done.
     *
     * @param drain how long the producers may take to complete their pending sends. The group then gets the same amount of time to read to
     *     the end of every partition. Records not read by then are {@link WorkloadReport#unverified() unverified}
     * @return the report
     * @throws IllegalStateException if the workload was stopped or closed before
     * @throws WorkloadException if the thread is interrupted while it waits. The workload's threads are still signaled to stop
     */
    public synchronized WorkloadReport stop(Duration drain) {
        if (ended) {
            throw new IllegalStateException("Did not stop the workload: it was stopped or closed before.");
        }
        ended = true;
        context.end();
        producers.forEach(producer -> producer.finishWithin(drain));
        context.stopSending();
        try {
            // Wait longer than the producers may take, so that one that uses all of its time is not reported as stuck.
            List<String> problems = new ArrayList<>(senders.join(drain.plus(CLOSE_TIMEOUT)));
            context.resumeReading();
            problems.addAll(drainAndCheckCommits(drain));
            context.stopReading();
            problems.addAll(readers.join(CLOSE_TIMEOUT));
            return WorkloadHistory.of(context, spec.judgedAs(), problems).judge();
        } catch (InterruptedException e) {
            context.stopReading();
            Thread.currentThread().interrupt();
            throw new WorkloadException("Did not verify the workload: the thread was interrupted.", e);
        }
    }

    /** Lets the group read to the end, then checks its committed offsets. Returns a problem for offsets that could not be read. */
    private List<String> drainAndCheckCommits(Duration drain) throws InterruptedException {
        try {
            List<String> problems = new ArrayList<>();
            logEnds.awaitReadToEnd(context.history(), drain)
                    .ifPresent(failure -> problems.add("end offsets could not be read: " + failure));
            logEnds.checkCommitsAndAddedPartitions(context)
                    .ifPresent(failure -> problems.add("committed offsets could not be read: " + failure));
            return problems;
        } catch (KafkaException e) {
            return List.of("end offsets could not be read: " + e);
        }
    }

    /**
     * Verifies that an application copied each record of this stopped workload to another topic, intact and exactly once. It does not
     * matter which partition a record was copied to. The application can be a Kafka Streams application with
     * {@code processing.guarantee=exactly_once_v2}, or any other application that uses a consumer group. The application must be running or have finished, and
     * it must copy each value unchanged. For an application that transforms values, use {@code DeliveryCheck}.
     *
     * @param applicationId the application's group id. The group's committed offsets indicate the application's progress
     * @param topic the output topic, which is read from the beginning with {@code read_committed}. An open transaction hides the
     *     records after it, so this method waits for it to end. If it stays open, the report is incomplete
     * @param atMost the maximum time for the application to finish copying and for this method to read the output topic
     * @return the report
     * @throws IllegalStateException if the workload is still running, because the outcome of some records is not yet known
     * @throws WorkloadException if the topic cannot be read, or the thread is interrupted
     */
    public synchronized PassageReport judgePassage(String applicationId, String topic, Duration atMost) {
        if (!ended) {
            throw new IllegalStateException("Did not verify the output of " + applicationId
                    + ": the workload is still running. Stop it first.");
        }
        try {
            return new PassageReader(context.history(), context.codecs(), spec.time(), atMost)
                    .read(spec.clients().passage(applicationId), topic);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new WorkloadException(
                    "Did not verify the output of " + applicationId + ": the thread was interrupted.", e);
        }
    }

    /** Stops all threads without verifying the records. Does nothing after {@link #stop(Duration)}. */
    @Override
    public synchronized void close() {
        if (ended) {
            return;
        }
        ended = true;
        context.stopSending();
        context.stopReading();
        context.end();
        try {
            senders.join(CLOSE_TIMEOUT);
            readers.join(CLOSE_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
