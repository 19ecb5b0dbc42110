// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.progress;

/** Receives the events of an upgrade. */
@FunctionalInterface
public interface UpgradeListener {
    /**
     * Receives one event of a run. Events arrive in order and never concurrently, but from different threads if several nodes
     * restart together. An exception from this method is logged, and the run continues.
     *
     * @param event what has happened; {@link UpgradeEvent#describe()} gives it as text
     */
    void onEvent(UpgradeEvent event);
}
