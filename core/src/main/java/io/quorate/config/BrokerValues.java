// SPDX-License-Identifier: Apache-2.0
package io.quorate.config;

import io.quorate.internal.admin.ConfigCalls;
import io.quorate.internal.config.BrokerSettings;
import org.apache.kafka.clients.admin.Config;

/**
 * What is known of one broker's configs.
 *
 * @param config the broker's description with synonyms, or that of the cluster's defaults if the broker was not read
 */
record BrokerValues(Config config, boolean isRead, BrokerSettings settings) {
    static BrokerValues of(Config broker) {
        return new BrokerValues(broker, true, new BrokerSettings(ConfigCalls.valuesByPrecedence(broker)));
    }

    /**
     * Stands in for a broker that could not be read. Either the cluster's default applies there, or the broker has its own value, which a
     * change of the default does not affect.
     */
    static BrokerValues unread(Config clusterDefaults) {
        return new BrokerValues(
                clusterDefaults, false, new BrokerSettings(ConfigCalls.valuesByPrecedence(clusterDefaults)));
    }
}
