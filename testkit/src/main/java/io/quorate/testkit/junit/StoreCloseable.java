// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.junit;

import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A value that JUnit's extension store closes when its context ends. Up to JUnit 5.12, the store closes a {@code CloseableResource}; later
 * releases close an {@code AutoCloseable}. This interface extends both.
 */
@SuppressWarnings("deprecation")
interface StoreCloseable extends ExtensionContext.Store.CloseableResource, AutoCloseable {
    @Override
    void close();

    /**
     * Wraps a cleanup so that it runs with the thread's interrupt flag cleared, and sets the flag again afterwards if it was set. A test
     * may have been interrupted, for example by its timeout. Its cleanup could then not wait, and would leave threads and processes behind.
     */
    static StoreCloseable withInterruptCleared(Runnable close) {
        return () -> {
            boolean interrupted = Thread.interrupted();
            try {
                close.run();
            } finally {
                if (interrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        };
    }
}
