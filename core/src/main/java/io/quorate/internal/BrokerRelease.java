// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

import io.quorate.cluster.ConfigValue;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Narrows down the release line of a broker before Kafka 4.0 from its configs. The protocol does not show the patch release. */
public final class BrokerRelease {
    /** Its default is the broker's release line, and a configured value is a lower bound. Kafka 4.0 removed it. */
    public static final String PROTOCOL = "inter.broker.protocol.version";

    /** Keys, and the line that added each. Many clusters keep an old protocol version after an upgrade. */
    private static final Map<String, String> ADDED = Map.of(
            "zookeeper.ssl.client.enable", "2.5",
            "ssl.engine.factory.class", "2.6",
            "telemetry.max.bytes", "3.7",
            "group.share.session.timeout.ms", "3.9");

    /** The configs that must be kept for {@link #mayRun}, even if they have no value. */
    public static final List<String> KEYS =
            Stream.concat(Stream.of(PROTOCOL), ADDED.keySet().stream()).toList();

    private static final Pattern LINE = Pattern.compile("(\\d)\\.(\\d{1,2})");

    private BrokerRelease() {}

    /** Whether a broker may run one of these lines, such as {@code 2.6} to {@code 3.8}; false if it has no protocol version. */
    public static boolean mayRun(BrokerSettings broker, String first, String last) {
        Optional<ConfigValue> protocol = broker.strongest(PROTOCOL).filter(value -> !value.isHidden());
        if (protocol.isEmpty()) {
            return false;
        }
        int oldest = ADDED.entrySet().stream()
                .filter(key -> defines(broker, key.getKey()))
                .mapToInt(key -> number(key.getValue()))
                .reduce(number(protocol.get().value()), Math::max);
        int newest = protocol.get().source() == ConfigValue.Source.DEFAULT
                ? oldest
                : ADDED.values().stream()
                        .mapToInt(line -> number(line) - 1)
                        .filter(line -> line >= oldest)
                        .min()
                        .orElse(oldest);
        return oldest <= number(last) && newest >= number(first);
    }

    /** A broker also describes the unknown keys of its file, but hides their values. */
    private static boolean defines(BrokerSettings broker, String key) {
        return broker.values().containsKey(key)
                && broker.strongest(key).filter(ConfigValue::isHidden).isEmpty();
    }

    private static int number(String line) {
        Matcher parts = LINE.matcher(line);
        return parts.lookingAt() ? 100 * Integer.parseInt(parts.group(1)) + Integer.parseInt(parts.group(2)) : 0;
    }
}
