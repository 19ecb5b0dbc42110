// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.config;

import io.quorate.internal.text.NearestName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** The words that Kafka accepts for those topic configs that take one of a few, for the reader of policies and the checks of a plan. */
public final class AllowedValues {
    private static final Pattern WORD = Pattern.compile("\\w+");
    private static final Map<String, List<String>> BY_KEY = Map.of(
            "cleanup.policy", List.of("delete", "compact"),
            "compression.type", List.of("producer", "uncompressed", "gzip", "snappy", "lz4", "zstd"),
            "message.timestamp.type", List.of("CreateTime", "LogAppendTime"));

    private AllowedValues() {}

    /** Returns the words of this config, or none if its values are not such words. */
    public static List<String> of(String key) {
        return BY_KEY.getOrDefault(key, List.of());
    }

    /** Returns the value with each allowed word in Kafka's case, because brokers reject {@code Compact} and {@code ZSTD}. */
    public static String inKafkasCase(String key, String value) {
        return WORD.matcher(value)
                .replaceAll(word -> of(key).stream()
                        .filter(word.group()::equalsIgnoreCase)
                        .findFirst()
                        .orElse(word.group()));
    }

    /** Returns why the value is a slip of an allowed word. Any other word passes, because it may belong to a vendor or a later release. */
    public static Optional<String> findSlip(String key, String value) {
        List<String> allowed = of(key);
        boolean hasSlip = !allowed.isEmpty()
                && ConfigType.listEntries(value).stream()
                        .filter(entry -> !allowed.contains(entry))
                        .anyMatch(entry -> !entry.matches("[\\w-]+")
                                || NearestName.find(entry, allowed).isPresent());
        return hasSlip ? Optional.of(key + " must be one of " + allowed + ", not '" + value + "'") : Optional.empty();
    }
}
