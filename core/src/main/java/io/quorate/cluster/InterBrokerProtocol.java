// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import java.util.Optional;

/**
 * The {@code inter.broker.protocol.version} of a broker. Kafka 4.0 removed this config.
 *
 * @param value the protocol version in use, for example {@code 2.8-IV1}
 * @param source the config source; {@link ConfigValue.Source#STATIC_BROKER} if the value is set in the properties file
 * @param softwareDefault the newest version that the broker supports, or empty if the broker does not report it. This version identifies
 *     the broker's minor release, even if {@code value} is set to an older version
 */
public record InterBrokerProtocol(String value, ConfigValue.Source source, Optional<String> softwareDefault) {}
