// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.reassignment.internal.journal.RecordedRun;
import io.quorate.reassignment.journal.JournalRecord;
import io.quorate.reassignment.journal.JournalRecord.PhaseEntered;
import io.quorate.reassignment.journal.JournalSession;
import io.quorate.reassignment.progress.ReassignmentPhase;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The journal session of a run, in which another thread can record a cancellation while the run waits for Kafka. It lets one thread at a
 * time use the underlying session. The cancellation is a phase record, which is written once the plan is whole, and before any further
 * record of the run. {@code ReassignmentExecutor} creates it.
 */
final class SharedSession implements JournalSession {
    private final JournalSession session;
    private final ReentrantLock lock = new ReentrantLock();
    private final RecordedRun state;

    /** Completes when the cancellation is written, or when the session is closed and there was no run to cancel. */
    private final CompletableFuture<Void> recorded = new CompletableFuture<>();

    private volatile @Nullable PhaseEntered cancellation;
    private volatile boolean closed;
    private boolean written;

    SharedSession(JournalSession session) {
        this.session = session;
        this.state = RecordedRun.of(session);
    }

    /** Writes a cancellation on a thread of its own, so that neither a slow journal nor an interrupt of the caller holds up the run. */
    CompletableFuture<Void> recordCancellation(PhaseEntered phase) {
        cancellation = phase;
        if (!recorded.isDone()) {
            Thread.ofPlatform()
                    .daemon()
                    .name("quorate-cancellation-" + clusterId())
                    .start(() -> locked(this::tryToWriteCancellation));
        }
        return recorded;
    }

    boolean isClosed() {
        return closed;
    }

    @Override
    public void append(List<? extends JournalRecord> records) {
        PhaseEntered pending = cancellation;
        if (pending != null && enters(records, pending.phase()) && !recorded.isDone()) {
            // It is being written, and the run need not wait for that to cancel its copies.
            return;
        }
        locked(() -> {
            writeCancellationIfDue();
            // The last phase decides what a resumed run does, so this one must not follow a cancellation.
            if (!(written && enters(records, ReassignmentPhase.MOVING.name()))) {
                session.append(records);
                records.forEach(state);
                tryToWriteCancellation();
            }
        });
    }

    private static boolean enters(List<? extends JournalRecord> records, String phase) {
        return records.size() == 1
                && records.getFirst() instanceof PhaseEntered entered
                && entered.phase().equals(phase);
    }

    private void writeCancellationIfDue() {
        PhaseEntered phase = cancellation;
        if (phase != null && !written && !closed && state.isResumable()) {
            session.append(phase);
            written = true;
            recorded.complete(null);
        }
    }

    private void tryToWriteCancellation() {
        try {
            writeCancellationIfDue();
        } catch (RuntimeException e) {
            recorded.completeExceptionally(e);
        }
    }

    /** Does not wait for the write of a cancellation, which checks the ownership too. Every new move still needs a write of its own. */
    @Override
    public void requireOwnership() {
        runUnlessLocked(session::requireOwnership);
    }

    @Override
    public void requireNoKnownTakeover() {
        runUnlessLocked(session::requireNoKnownTakeover);
    }

    private void runUnlessLocked(Runnable check) {
        if (lock.tryLock()) {
            try {
                check.run();
            } finally {
                lock.unlock();
            }
        }
    }

    @Override
    public void replay(Consumer<JournalRecord> reader) {
        locked(() -> session.replay(reader));
    }

    @Override
    public void forget() {
        locked(session::forget);
    }

    @Override
    public void close() {
        locked(() -> {
            try (session) {
                tryToWriteCancellation();
            } finally {
                closed = true;
                recorded.complete(null);
            }
        });
    }

    @Override
    public String clusterId() {
        return session.clusterId();
    }

    @Override
    public String planId() {
        return session.planId();
    }

    private void locked(Runnable action) {
        lock.lock();
        try {
            action.run();
        } finally {
            lock.unlock();
        }
    }
}
