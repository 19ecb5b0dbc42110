// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.topic.TopicPolicy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Environment variables and placeholders, as Spring binds them. No broker is asked. */
class TopicEntriesTest {
    @ParameterizedTest
    @CsvSource({
        ".order-events, QUORATE_TOPICS_ORDEREVENTS_PARTITIONS, order-events",
        ".order-events, QUORATE_TOPICS_ORDER_EVENTS_PARTITIONS, order-events",
        ".orderEvents, QUORATE_TOPICS_ORDEREVENTS_PARTITIONS, orderEvents",
        ".order_events, QUORATE_TOPICS_ORDER_EVENTS_PARTITIONS, order_events",
        "[order.events], QUORATE_TOPICS_ORDEREVENTS_PARTITIONS, order.events",
        "[order.events], QUORATE_TOPICS_ORDER_EVENTS_PARTITIONS, order.events",
        ".orders, QUORATE_TOPICS_ORDERS_PARTITIONS, orders"
    })
    void aVariableOverridesTheTopicThatItMeans(String key, String variable, String topic) {
        DeclaredTopics declared =
                declared(Map.of("quorate.topics" + key + ".partitions", "1"), Map.of(variable, "2"), Map.of());

        assertThat(partitions(declared)).containsExactly(topic + "=2");
        assertThat(declared.entries().namedByVariables()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "topics.a.cleanup-policy",
                "topics.a.configs.cleanup.policy",
                "topics.a.configs.retention.ms",
                "topics.a.retention",
                "topics.a.name",
                "topics.a.matching",
                "topics.a.keyed",
                "rules.name-pattern",
                "cluster-id"
            })
    void aBlankThatChangesTheMeaningIsRefused(String property) {
        assertThatThrownBy(() -> policies(declared(Map.of("quorate." + property, ""), Map.of(), Map.of())))
                .hasMessageContaining("quorate." + property);
    }

    @Test
    void anEmptyCleanupPolicyIsWrittenAsBrackets() {
        Map<String, Object> file = Map.of("quorate.topics.a.cleanup-policy", "[]", "quorate.topics.a.owner", "");

        assertThat(policies(declared(file, Map.of(), Map.of())).getFirst().configs())
                .isEqualTo(Map.of("cleanup.policy", ""));
        assertThatThrownBy(() -> policies(declared(file, Map.of("QUORATE_TOPICS_A_CLEANUPPOLICY", ""), Map.of())))
                .hasMessageContainingAll("has no value", "'[]'");
    }

    @Test
    void aVariableFindsATopicByItsNameOrItsBeanAndSetsConfigs() {
        DeclaredTopics declared = declared(
                Map.of("quorate.topics.main.name", "orders.v1"),
                Map.of(
                        "QUORATE_TOPICS_ORDERSV1_PARTITIONS",
                        "2",
                        "QUORATE_TOPICS_ORDERS_V1_CONFIGS_SEGMENT_MS",
                        "5",
                        "QUORATE_TOPICS_OFBEAN_PARTITIONS",
                        "3"),
                Map.of());

        assertThat(partitions(declared)).containsExactlyInAnyOrder("orders.v1=2", "of-bean=3");
        assertThat(policies(declared)).anyMatch(policy -> policy.configs().equals(Map.of("segment.ms", "5")));
    }

    @Test
    void theCommandLineBeatsAVariable() {
        assertThat(partitions(declared(
                        Map.of("quorate.topics.order-events.partitions", "1"),
                        Map.of("QUORATE_TOPICS_ORDEREVENTS_PARTITIONS", "2"),
                        Map.of("quorate.topics.order-events.partitions", "3"))))
                .containsExactly("order-events=3");
    }

    @Test
    void aVariableAloneDeclaresATopicToCreateOnlyWithItsName() {
        DeclaredTopics declared = declared(
                Map.of(),
                Map.of(
                        "QUORATE_TOPICS_ORDRES_PARTITIONS",
                        "2",
                        "QUORATE_TOPICS_A_NAME",
                        "a-b",
                        "QUORATE_TOPICS_A_PARTITIONS",
                        "4",
                        "QUORATE_TOPICS_B_PARTITONS",
                        "1"),
                Map.of());

        assertThat(partitions(declared)).containsExactlyInAnyOrder("ordres=2", "a-b=4");
        assertThat(declared.entries().namedByVariables()).containsExactly("ordres");
        assertThat(declared.entries().ineffective()).containsExactly("QUORATE_TOPICS_B_PARTITONS");
    }

    @Test
    void aVariableThatFitsTwoTopicsIsRefused() {
        assertThatThrownBy(() -> declared(
                        Map.of("quorate.topics[a.b].partitions", "1", "quorate.topics.a-b.partitions", "1"),
                        Map.of("QUORATE_TOPICS_AB_PARTITIONS", "2"),
                        Map.of()))
                .hasMessageContainingAll("is ambiguous", "a.b", "a-b");
    }

    @ParameterizedTest
    @ValueSource(strings = {".${stage}-clicks", "[${stage}-clicks]", ".dev/clicks"})
    void aKeyThatSpringWouldChangeIsRefusedUnlessTheTopicHasAName(String key) {
        String prefix = "quorate.topics" + key;

        assertThatThrownBy(() -> declared(Map.of("stage", "dev", prefix + ".partitions", "1"), Map.of(), Map.of()))
                .hasMessageContaining("quorate.topics.<key>.name=");
        assertThat(partitions(declared(
                        Map.of("stage", "dev", prefix + ".partitions", "1", prefix + ".name", "${stage}-clicks"),
                        Map.of(),
                        Map.of())))
                .containsExactly("dev-clicks=1");
    }

    private static DeclaredTopics declared(
            Map<String, Object> file, Map<String, Object> variables, Map<String, Object> commandLine) {
        StandardEnvironment environment = new StandardEnvironment();
        environment
                .getPropertySources()
                .replace("systemEnvironment", new SystemEnvironmentPropertySource("systemEnvironment", variables));
        environment.getPropertySources().addLast(new MapPropertySource("file", file));
        environment.getPropertySources().addFirst(new MapPropertySource("commandLine", commandLine));
        return new DeclaredTopics(
                Binder.get(environment).bindOrCreate("quorate", QuorateProperties.class),
                environment,
                Set.of("of-bean"));
    }

    private static List<TopicPolicy> policies(DeclaredTopics declared) {
        return declared.of(Set.of(DeclaredTopics.PRIMARY)).policies();
    }

    private static List<String> partitions(DeclaredTopics declared) {
        return policies(declared).stream()
                .map(policy -> policy.subject() + "=" + policy.partitions().orElseThrow())
                .toList();
    }
}
