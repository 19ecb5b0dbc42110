// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal;

import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Endpoint;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.config.NodeListeners;
import io.quorate.internal.config.WrittenAddress;
import java.util.Locale;

/**
 * Tells what each of a broker's listeners is used for. The preflight and the run use it where they check
 * listeners. The instance methods take and return listener names in upper case.
 */
public record BrokerListeners(BrokerSettings broker) {
    /** Returns the key of a listener's own value, such as {@code listener.name.internal.ssl.keystore.location}. */
    public static String listenerKey(String name, String key) {
        return "listener.name." + name.toLowerCase(Locale.ROOT) + "." + key;
    }

    public static boolean contains(String list, String name) {
        return NodeListeners.names(list).contains(NodeListeners.normalized(name));
    }

    /** Kafka reports its default protocol map without the entries that it adds for controller listeners, so that map counts as not set. */
    public NodeListeners parsed() {
        return new NodeListeners(key -> broker.strongestValue(key)
                .filter(value ->
                        !key.equals(NodeListeners.PROTOCOL_MAP) || value.source() != ConfigValue.Source.DEFAULT)
                .map(ConfigValue::value)
                .filter(value -> !value.isBlank()));
    }

    /** Whether the listener uses SSL or SASL_SSL. If the protocol map lacks it, its name is taken as its protocol. */
    public boolean usesTls(String name) {
        return parsed().protocol(name).orElse(name).matches("(SASL_)?SSL");
    }

    /** Whether the listener is advertised at this endpoint. An empty advertised host matches any host. */
    public boolean isAdvertisedAt(String name, Endpoint endpoint) {
        WrittenAddress address = parsed().advertised().get(name);
        return address != null && address.mayBe(endpoint);
    }

    public boolean isForReplication(String name) {
        return parsed().interBrokerName().equals(name);
    }

    public boolean isForQuorum(String name) {
        return parsed().controllerNames().indexOf(name) == 0;
    }
}
