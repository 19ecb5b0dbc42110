// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.poll;

import io.quorate.error.OperationInterruptedException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Runs a blocking read on a virtual thread of its own, so that its round trips overlap with the caller's work. The constructor starts the
 * thread, and {@link #close} interrupts it. The health monitor, the export of a backup and scans of records use it.
 */
public final class BackgroundRead<T> implements AutoCloseable {
    private final String subject;
    private final FutureTask<T> task;

    /** Starts the read. {@code subject} names what is read, for the exception that an interrupted caller gets. */
    public BackgroundRead(String subject, Supplier<T> read) {
        this.subject = subject;
        this.task = new FutureTask<>(read::get);
        Thread.ofVirtual().name("quorate-read").start(task);
    }

    public boolean isDone() {
        return task.isDone();
    }

    /** Waits up to the timeout, and returns whether the read has ended, with or without an error. */
    public boolean endsWithin(Duration timeout) {
        return endsWithin(task, timeout, subject);
    }

    /** Like {@link #endsWithin(Duration)}, for work that was started elsewhere. */
    public static boolean endsWithin(Future<?> task, Duration timeout, String subject) {
        try {
            task.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException | TimeoutException _) {
            return task.isDone();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new OperationInterruptedException(subject);
        }
    }

    /** Waits for the result, and throws what the read threw. */
    public T get() {
        try {
            return task.get();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new OperationInterruptedException(subject);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        task.cancel(true);
    }
}
