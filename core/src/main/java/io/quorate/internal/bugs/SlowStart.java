// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.bugs;

import io.quorate.cluster.ConfigValue;
import io.quorate.internal.config.BrokerSettings;
import java.util.Optional;
import java.util.Set;

/**
 * Recognizes a retention that a KRaft broker can miss at its start. The broker loads its logs with the defaults of its file, and begins to
 * delete after {@code log.initial.task.delay.ms}, whether or not it has applied its dynamic configs by then. No fix is known.
 *
 * <p>A longer dynamic retention loses nothing that the file's would have kept, so it needs no consent. Config plans have a note, and health
 * has a finding until the file keeps as much.
 */
public final class SlowStart {
    /** When the loss happens, as text that continues a sentence. */
    public static final String CAUSE =
            "a broker that needs over 30 s after loading its logs to apply its dynamic configs deletes records by the values in its file";

    private SlowStart() {}

    /**
     * Returns a clause that says what the broker keeps less by its file alone; empty if it keeps as much, or does not use KRaft.
     *
     * @param broker the settings in use
     * @param file the log defaults in the broker's file, where a missing key has Kafka's default
     */
    public static Optional<String> describeLoss(BrokerSettings broker, BrokerSettings file) {
        return broker.hasProcessRoles() ? StartSettings.describeLoss(broker, file) : Optional.empty();
    }

    /** The same for a broker that was read with synonyms, which show the values in its file. */
    public static Optional<String> describeLoss(BrokerSettings broker) {
        Set<String> keys = broker.values().keySet();
        BrokerSettings withClusterDefaults =
                StartSettings.withoutValuesAt(broker, ConfigValue.Source.DYNAMIC_BROKER, keys);
        return describeLoss(
                broker,
                StartSettings.withoutValuesAt(withClusterDefaults, ConfigValue.Source.DYNAMIC_CLUSTER_DEFAULT, keys));
    }
}
