// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.problem.Problem;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TopicPolicySettingsTest {
    @Test
    void settingsSayWhatAFileSays() {
        TopicPolicies policies = read(Map.of(
                "rules",
                "highly-available",
                "topics",
                Map.of(
                        "orders",
                        Map.of(
                                "partitions",
                                12,
                                "replicationFactor",
                                "3",
                                "keyed",
                                true,
                                "configs",
                                Map.of("segment.bytes", 104857600)))));

        TopicPolicy orders = policies.policies().getFirst();
        assertThat(orders.topic()).contains("orders");
        assertThat(orders.isKeyed()).isTrue();
        assertThat(orders.configs()).containsEntry("segment.bytes", "104857600");
        assertThat(policies.rules().minReplicationFactor()).hasValue(3);
    }

    @Test
    void aListOfTopicsIsReadToo() {
        assertThat(read(Map.of("topics", List.of(Map.of("name", "orders")))).topics())
                .containsExactly("orders");
    }

    @Test
    void everyProblemIsToldWithThePlaceThatTheFrameworkGives() {
        Map<String, Object> orders = new LinkedHashMap<>();
        orders.put("partitons", 3);
        orders.put("replicationFactor", "three");
        orders.put("configs", Map.of("segment.ms", "soon"));
        orders.put("owner", Arrays.asList("a", "b"));

        assertThatThrownBy(() -> read(Map.of("topics", Map.of("orders", orders))))
                .isInstanceOfSatisfying(
                        TopicPolicyFileException.class,
                        e -> assertThat(e.problems())
                                .map(Problem::message)
                                .satisfiesExactly(
                                        p -> assertThat(p)
                                                .startsWith(
                                                        "shop.topics.orders.partitons: a topic has unknown key 'partitons'; expected one of"),
                                        p -> assertThat(p)
                                                .isEqualTo(
                                                        "shop.topics.orders.replicationFactor: replicationFactor must be an integer, not 'three'"),
                                        p -> assertThat(p).startsWith("shop.topics.orders.configs.segment.ms: "),
                                        p -> assertThat(p)
                                                .isEqualTo("shop.topics.orders.owner: owner must be a single value")));
    }

    private static TopicPolicies read(Map<String, ?> settings) {
        return TopicPolicySettings.read(settings, keys -> "shop." + String.join(".", keys));
    }
}
