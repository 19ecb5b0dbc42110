// SPDX-License-Identifier: Apache-2.0
package io.quorate.config;

import io.quorate.internal.BrokerSettings;
import io.quorate.internal.admin.ConfigCalls;
import org.apache.kafka.clients.admin.Config;

/**
 * What is known of one broker's configs.
 *
 * @param config the broker's description with synonyms, or that of the cluster's defaults if the broker was not read
 */
record BrokerValues(Config config, boolean isRead, BrokerSettings settings) {
    static BrokerValues of(Config broker) {
        return new BrokerValues(broker, true, new BrokerSettings(ConfigCalls.bySource(broker)));
    }

    /** Either the cluster's default applies there, or a value of the broker's own, which no change of the default affects. */
    static BrokerValues unread(Config clusterDefaults) {
        return new BrokerValues(clusterDefaults, false, new BrokerSettings(ConfigCalls.bySource(clusterDefaults)));
    }
}
