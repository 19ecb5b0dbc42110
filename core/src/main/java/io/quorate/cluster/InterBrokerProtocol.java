// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import java.util.Optional;

/**
 * The {@code inter.broker.protocol.version} of a broker. Kafka 4.0 removed this config.
 *
 * @param value the protocol version in use, for example {@code 2.8-IV1}
 * @param source the config source; {@link ConfigValue.Source#STATIC_BROKER} if it is pinned in the properties file
 * @param softwareDefault the newest version that the broker supports, which identifies its minor release even if the value is pinned to an
 *     older one; empty if the broker does not report it
 */
public record InterBrokerProtocol(String value, ConfigValue.Source source, Optional<String> softwareDefault) {}
