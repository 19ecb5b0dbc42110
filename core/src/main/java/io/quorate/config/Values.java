// SPDX-License-Identifier: Apache-2.0
package io.quorate.config;

import io.quorate.cluster.ConfigValue;
import io.quorate.internal.admin.ConfigCalls;
import io.quorate.internal.config.BrokerSettings;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/** Reads, compares and formats single config values. An empty {@code Optional} stands for a value that is not set or unknown. */
final class Values {
    private static final Pattern STORE = Pattern.compile("listener\\.name\\.[^.]+\\.ssl\\.(key|trust)store\\.location");

    private Values() {}

    static Optional<ConfigValue> of(@Nullable ConfigEntry entry) {
        return entry == null ? Optional.empty() : ConfigCalls.toConfigValue(entry, entry.value(), entry.source());
    }

    /** The value that is set on the resource itself. */
    static Optional<ConfigValue> own(ConfigResource resource, Config config, String key) {
        ConfigEntry entry = config.get(key);
        return entry != null && Resources.isSetOnResource(resource, entry.source()) ? of(entry) : Optional.empty();
    }

    /** Whether a value that was read is certainly the wanted one. */
    static boolean certainlyEquals(Optional<ConfigValue> seen, Optional<String> wanted) {
        if (seen.isEmpty() || wanted.isEmpty()) {
            return seen.isEmpty() && wanted.isEmpty();
        }
        return !seen.get().isHidden() && BrokerSettings.isSameValue(seen.get().value(), wanted.get());
    }

    /**
     * Whether the value that was read is the wanted one, or cannot be compared because it is sensitive or a config provider resolves it.
     */
    static boolean mayEqual(Optional<ConfigValue> seen, Optional<String> wanted) {
        return certainlyEquals(seen, wanted)
                || (seen.isPresent()
                        && wanted.isPresent()
                        && (seen.get().isHidden()
                                || wanted.get().contains("${")
                                || BrokerSettings.isSameValue(seen.get().value(), withoutDuplicates(wanted.get()))));
    }

    /** Newer brokers drop duplicates from a list value. */
    private static String withoutDuplicates(String list) {
        return Stream.of(list.split(",", -1)).map(String::strip).distinct().collect(Collectors.joining(","));
    }

    /** Setting such a key to the value that it has makes the broker read the file again. */
    static boolean isStorePath(String key) {
        return STORE.matcher(key).matches();
    }

    static String text(Optional<ConfigValue> value) {
        return value.map(known -> (known.value().isEmpty() ? "''" : known.value())
                        + (known.source() == ConfigValue.Source.OTHER ? "" : " (" + known.source() + ")"))
                .orElse("none or unknown");
    }

    /** For the value on a resource itself, which is known even if there is none. */
    static String ownText(Optional<ConfigValue> value) {
        return value.isEmpty() ? "not set" : text(value);
    }
}
