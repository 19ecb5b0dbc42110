// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

/** Puts items into the application. Called by one thread for each key. */
@FunctionalInterface
interface Source extends AutoCloseable {
    /** Returns when the item has been accepted. */
    void put(Item item) throws Exception;

    @Override
    default void close() {}
}
