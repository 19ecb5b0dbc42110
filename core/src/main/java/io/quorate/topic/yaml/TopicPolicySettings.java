// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import io.quorate.topic.TopicPolicies;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Reads policies from application settings supplied by a framework. Keys, values and errors are the same as in {@link TopicPolicyFile}; no
 * YAML library is needed.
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
     * Reads settings.
     *
     * @param settings {@code topics}, {@code rules}, {@code owns} and {@code clusterId}; each value is a map, a collection or a scalar that
     *     is read as its string form
     * @param places converts the path of keys to a setting into the name that users know. Error messages start with that name
     * @return the policies
     * @throws TopicPolicyFileException if the settings are invalid; lists every problem with the name of its setting
     */
    public static TopicPolicies read(Map<String, ?> settings, Function<List<String>, String> places) {
        return PolicyReader.read("the settings", List.of(new SettingValue(settings, List.of(), places)));
    }
}
