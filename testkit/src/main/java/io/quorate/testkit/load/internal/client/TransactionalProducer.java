// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load.internal.client;

import io.quorate.testkit.load.internal.history.OutcomeLog.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * A producer with transactions. Its records count as acknowledged when their commit succeeds.
 *
 * <p>If the commit was never requested, the records count as aborted, even if the abort got no response, because nobody else can commit
 * them. If the commit was requested but did not succeed, their outcome stays unknown.
 */
public final class TransactionalProducer extends LoadProducer {
    /** How long one call is repeated after timeouts before the client is given up. */
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(60);

    /** How long the records of a transaction that is to be aborted may take to reach the log. */
    private static final Duration WRITTEN_WITHIN = Duration.ofSeconds(10);

    private final TransactionShape shape;
    private final AtomicInteger unanswered = new AtomicInteger();
    private final List<Sent> openRecords = new ArrayList<>();
    private long transactions;

    public TransactionalProducer(
            LoadContext context, int index, Map<String, Object> config, TransactionShape shape, Pace pace) {
        super(context, index, config, pace);
        this.shape = shape;
    }

    @Override
    public void sendWith(Producer<byte[], byte[]> client) throws InterruptedException {
        retryOnTimeout("initTransactions", client::initTransactions);
        while (maySend() && !isBroken()) {
            runTransaction(client);
        }
    }

    private void runTransaction(Producer<byte[], byte[]> client) throws InterruptedException {
        boolean commitAsked = false;
        openRecords.clear();
        unanswered.set(0);
        try {
            client.beginTransaction();
            fillTransaction(client);
            transactions++;
            if (shape.abortEvery() > 0 && transactions % shape.abortEvery() == 0) {
                awaitWritten();
                retryOnTimeout("abortTransaction", client::abortTransaction);
            } else {
                commitAsked = true;
                retryOnTimeout("commitTransaction", client::commitTransaction);
                settle(Outcome.ACKNOWLEDGED);
                openRecords.forEach(sent -> context().recordAcknowledgement(sent.partition(), sent.dueNanos()));
                openRecords.clear();
            }
        } catch (KafkaException | IllegalStateException e) {
            // Replace the client after any error. The next client's initTransactions ends the open transaction.
            markClientBroken();
            throw e;
        } finally {
            if (!commitAsked) {
                settle(Outcome.ABORTED);
            }
        }
    }

    private void fillTransaction(Producer<byte[], byte[]> client) throws InterruptedException {
        long end = context().time().nanos() + shape.atMost().toNanos();
        for (int record = 0; record < shape.records() && maySend() && !isBroken(); record++) {
            sendNext(client, sent -> {
                openRecords.add(sent);
                unanswered.incrementAndGet();
                return (metadata, error) -> unanswered.decrementAndGet();
            });
            if (context().time().nanos() - end >= 0) {
                return;
            }
        }
    }

    /**
     * Waits, for a limited time, until all sends of the open transaction have completed. An abort drops the records that the client has not
     * sent yet, and only an aborted record that is in the log can show whether consumers skip it.
     */
    private void awaitWritten() throws InterruptedException {
        long end = context().time().nanos() + WRITTEN_WITHIN.toNanos();
        while (unanswered.get() > 0
                && maySend()
                && !isBroken()
                && context().time().nanos() - end < 0) {
            context().time().sleep(Duration.ofMillis(1));
        }
    }

    private void settle(Outcome outcome) {
        openRecords.forEach(
                sent -> context().history().partition(sent.partition()).settle(index(), sent.sequence(), outcome));
    }

    /** Repeats a call that timed out, as the client allows; each try is bounded by {@code max.block.ms}. */
    private void retryOnTimeout(String operation, Runnable call) {
        long began = context().time().nanos();
        while (true) {
            try {
                call.run();
                return;
            } catch (TimeoutException e) {
                context().recordFailure(name(), operation, e);
                Duration retryTimeout = context().isSending() ? RETRY_TIMEOUT : timeToFinish();
                if (context().time().nanos() - began >= retryTimeout.toNanos()) {
                    throw e;
                }
            }
        }
    }
}
