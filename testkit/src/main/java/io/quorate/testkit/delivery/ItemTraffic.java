// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import io.quorate.testkit.load.WorkloadException;
import io.quorate.testkit.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The threads that put items into one application and read its output, and the ledger that they fill. {@link StartUp} has it started for
 * each {@link DeliveryCheck}.
 */
final class ItemTraffic implements AutoCloseable {
    private static final Duration READ_INTERVAL = Duration.ofMillis(100);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final Time time = Time.system();
    private final Source source;
    private final Output output;
    private final Ledger ledger;
    private final Set<Long> earlierIds;
    private final List<Thread> senders = new ArrayList<>();
    private final Thread reader;
    private final Sender sender;
    private volatile boolean reading = true;
    private volatile long lastReadBegan;
    private volatile @Nullable Throwable outputError;
    private volatile @Nullable WorkloadException fatal;

    /** Starts the threads, and takes over the source and the output: they are closed also if this fails. */
    ItemTraffic(Source source, Output output, int keys, int itemsPerSecond, boolean isOwnCluster) {
        this.source = source;
        this.output = output;
        try {
            Output.Content before = output.read();
            this.earlierIds = before.entries().stream().map(Output.Entry::id).collect(Collectors.toSet());
            int firstId = isOwnCluster
                    ? ItemIds.OF_THIS_JVM.reserveLowest(earlierIds)
                    : ItemIds.OF_THIS_JVM.reserveByClock(time.now(), earlierIds);
            this.ledger = new Ledger(firstId, keys, time.nanos());
        } catch (Exception | AssertionError e) {
            source.close();
            output.close();
            throw e instanceof WorkloadException known
                    ? known
                    : new WorkloadException("Cannot read the output before the first item: " + e, e);
        }
        this.sender = new Sender(source, ledger, keys, itemsPerSecond);
        this.lastReadBegan = time.nanos();
        Duration interval = Duration.ofSeconds(keys).dividedBy(itemsPerSecond);
        for (int key = 0; key < keys; key++) {
            int own = key;
            senders.add(start(Ledger.keyName(key), () -> sender.send(own, interval)));
        }
        this.reader = start("output", this::read);
    }

    private interface Loop {
        void run() throws InterruptedException;
    }

    private Thread start(String name, Loop loop) {
        Thread thread = new Thread(
                () -> {
                    try {
                        loop.run();
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    } catch (WorkloadException e) {
                        fatal = e;
                    } catch (RuntimeException | Error e) {
                        fatal = new WorkloadException("The delivery check's thread for " + name + " failed: " + e, e);
                    }
                },
                "quorate-delivery-" + name);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    private void read() throws InterruptedException {
        while (reading) {
            long began = time.nanos();
            try {
                Output.Content content = output.read();
                ledger.recordOutput(content, time.nanos());
                ledger.markEarlyCommits(began);
                outputError = null;
                lastReadBegan = began;
            } catch (InterruptedException | WorkloadException e) {
                throw e;
            } catch (Exception | AssertionError e) {
                outputError = e;
            }
            time.sleep(READ_INTERVAL);
        }
    }

    Sender sender() {
        return sender;
    }

    Output output() {
        return output;
    }

    Ledger ledger() {
        return ledger;
    }

    /** The ids that have appeared in the output during this run, and are not those of items. */
    List<Long> unexpectedIds() {
        return ledger.foreignIds().stream()
                .filter(id -> !earlierIds.contains(id))
                .toList();
    }

    void stopSending() {
        sender.stop();
        ledger.endStallMeasurement(time.nanos());
    }

    boolean isSending() {
        return senders.stream().anyMatch(Thread::isAlive);
    }

    /** When the last successful read of the output began. */
    long lastReadBegan() {
        return lastReadBegan;
    }

    /** What is known about input and output, as sentences with a leading space. */
    String diagnosis() {
        Throwable input = sender.lastError();
        Throwable read = outputError;
        return (input == null ? "" : " The last failed input: " + input + ".")
                + (read == null ? "" : " The output cannot be read: " + read + ".")
                + output.diagnosis();
    }

    void throwIfBroken() {
        WorkloadException error = fatal;
        if (error != null) {
            throw new WorkloadException(String.valueOf(error.getMessage()), error.getCause());
        }
    }

    @Override
    public void close() {
        stopSending();
        reading = false;
        source.close();
        try {
            // An interrupt can damage what the user's code is using, such as an embedded database, so it comes last.
            long deadline = time.nanos() + CLOSE_TIMEOUT.toNanos();
            for (Thread thread : senders) {
                thread.join(Math.max(1, (deadline - time.nanos()) / 1_000_000));
            }
            reader.join(CLOSE_TIMEOUT.toMillis());
            senders.forEach(Thread::interrupt);
            reader.interrupt();
            reader.join(CLOSE_TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (!reader.isAlive()) {
            output.close();
        }
    }
}
