// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.config;

import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Observed;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Narrows down the release line (such as 3.6) of a broker before Kafka 4.0 from its configs, and that of a KRaft cluster from its
 * features. Nothing in Kafka's protocol shows the patch release.
 *
 * <p>Plans, health checks and config writes use this class to decide whether a broker may have a known bug of Kafka. Without it they would
 * have to warn of these bugs, or work around them, on every cluster.
 */
public final class BrokerRelease {
    /**
     * The default of this key is the broker's release line, and a configured value is a lower bound of that line. Kafka 4.0 removed the
     * key.
     */
    public static final String PROTOCOL_VERSION_KEY = "inter.broker.protocol.version";

    /**
     * Marker keys, each with the release line that added it. They are needed because many clusters keep an old protocol version after an
     * upgrade.
     */
    private static final Map<String, String> LINE_BY_MARKER_KEY = Map.of(
            "zookeeper.ssl.client.enable", "2.5",
            "ssl.engine.factory.class", "2.6",
            "telemetry.max.bytes", "3.7",
            "group.share.session.timeout.ms", "3.9");

    /** The configs that a read of a broker must keep for {@link #mayRunLineBetween}, even if they have no value. */
    public static final List<String> IDENTIFYING_KEYS = Stream.concat(
                    Stream.of(PROTOCOL_VERSION_KEY), LINE_BY_MARKER_KEY.keySet().stream())
            .toList();

    private static final Pattern RELEASE_LINE = Pattern.compile("(\\d)\\.(\\d{1,2})");

    private BrokerRelease() {}

    /** Returns the finalized level of {@code metadata.version}, which every node supports; 0 if there is none, or it was not read. */
    public static int finalizedMetadataVersion(Observed<ClusterFeatures> features) {
        return features.value()
                .map(read -> read.finalized().get("metadata.version"))
                .orElse(0);
    }

    /**
     * Returns whether a broker may run a release line from {@code firstLine} to {@code lastLine}, both included. The answer is false if the
     * settings have no protocol version, as from Kafka 4.0.
     *
     * <p>For example, a broker with the configured protocol version 2.3 that defines the marker key of 2.6, but not that of 3.7, runs a
     * line from 2.6 to 3.6.
     */
    public static boolean mayRunLineBetween(BrokerSettings broker, String firstLine, String lastLine) {
        Optional<ConfigValue> protocol =
                broker.strongestValue(PROTOCOL_VERSION_KEY).filter(value -> !value.isHidden());
        if (protocol.isEmpty()) {
            return false;
        }
        // The broker is at least as new as its protocol version, and as every marker key that it defines.
        int oldestPossible = LINE_BY_MARKER_KEY.entrySet().stream()
                .filter(marker -> definesKey(broker, marker.getKey()))
                .mapToInt(marker -> comparableNumber(marker.getValue()))
                .reduce(comparableNumber(protocol.get().value()), Math::max);
        // A default protocol version gives the exact line. With a configured one, the broker is older than the line of
        // the next marker key, which it lacks. The last marker key is of 3.9, the last line with a protocol version.
        int newestPossible = protocol.get().source() == ConfigValue.Source.DEFAULT
                ? oldestPossible
                : LINE_BY_MARKER_KEY.values().stream()
                        .mapToInt(line -> comparableNumber(line) - 1)
                        .filter(line -> line >= oldestPossible)
                        .min()
                        .orElse(oldestPossible);
        return oldestPossible <= comparableNumber(lastLine) && newestPossible >= comparableNumber(firstLine);
    }

    /** Returns whether the broker's release defines a key. A broker also describes the unknown keys of its file, but hides their values. */
    private static boolean definesKey(BrokerSettings broker, String key) {
        return broker.values().containsKey(key)
                && broker.strongestValue(key).filter(ConfigValue::isHidden).isEmpty();
    }

    /** Returns 100 * major + minor for text that begins with a release line, such as {@code 3.6-IV2}; otherwise 0. */
    private static int comparableNumber(String line) {
        Matcher parts = RELEASE_LINE.matcher(line);
        return parts.lookingAt() ? 100 * Integer.parseInt(parts.group(1)) + Integer.parseInt(parts.group(2)) : 0;
    }
}
