// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.fault;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** A fault that is injected through the admin client. It changes the cluster's metadata, and so lasts until it is undone. */
abstract class AdminFault implements Fault {
    private final Consumer<Fault> whenClosed;
    private final AtomicBoolean closed = new AtomicBoolean();

    AdminFault(Consumer<Fault> whenClosed) {
        this.whenClosed = whenClosed;
    }

    abstract void restoreMetadata();

    @Override
    public void undo() {
        if (closed.compareAndSet(false, true)) {
            whenClosed.accept(this);
            restoreMetadata();
        }
    }

    @Override
    public String toString() {
        return describe() + (closed.get() ? " (undone)" : "");
    }
}
