// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import io.quorate.topic.TopicPolicies;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Reads topic policies (the declared state of topics) from application settings supplied by a framework. Keys, values and errors are the
 * same as in {@link TopicPolicyFile}; no YAML library is needed.
 *
 * <pre>{@code
 * TopicPolicies policies = TopicPolicySettings.read(
 *         Map.of("topics", Map.of("orders", Map.of("partitions", 12, "keyed", true))),
 *         keys -> "shop." + String.join(".", keys));
 * }</pre>
 */
public final class TopicPolicySettings {
    private TopicPolicySettings() {}

    /**
     * Reads topic policies from the given settings.
     *
     * @param settings a map with the keys {@code topics}, {@code rules}, {@code owns} and {@code clusterId}. Each value is a map, a
     *     collection or a scalar. Scalars are converted to strings
     * @param places a function that names a setting in error messages. It receives the nested keys that lead to the setting, and returns
     *     the name that users know. Each error message starts with that name
     * @return the policies
     * @throws TopicPolicyFileException if the settings are invalid; the message lists every problem with the name of its setting
     */
    public static TopicPolicies read(Map<String, ?> settings, Function<List<String>, String> places) {
        return PolicyReader.read("the settings", List.of(new SettingValue(settings, List.of(), places)));
    }
}
