// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

import io.quorate.error.OperationInterruptedException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Blocking reads on a thread of their own, so that their round trips overlap with the caller's. Closing interrupts them. */
public final class Background<T> implements AutoCloseable {
    private final String subject;
    private final FutureTask<T> task;

    public Background(String subject, Supplier<T> reads) {
        this.subject = subject;
        this.task = new FutureTask<>(reads::get);
        Thread thread = new Thread(task, "quorate-read");
        thread.setDaemon(true);
        thread.start();
    }

    public boolean isDone() {
        return task.isDone();
    }

    /** Waits, and returns whether the reads have ended, with or without an error. */
    public boolean endsWithin(Duration limit) {
        try {
            task.get(limit.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException | TimeoutException e) {
            return task.isDone();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new OperationInterruptedException(subject);
        }
    }

    /** Waits for the result, and throws what the reads threw. */
    public T get() {
        try {
            return task.get();
        } catch (InterruptedException e) {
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
