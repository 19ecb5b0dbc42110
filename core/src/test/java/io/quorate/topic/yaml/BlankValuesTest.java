// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.topic.TopicPolicies;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A key that a template left without a value is refused, unless that is harmless. */
class BlankValuesTest {
    private static final List<String> HARMLESS = List.of("owner", "verbatim", "compression");

    static Stream<String> blanks() {
        List<String> configs = List.of("cleanup.policy", "retention.ms", "preallocate");
        return Stream.of(
                        each("@: ", PolicyReader.SECTIONS),
                        each("rules: {@: }", PolicyReader.RULE_KEYS),
                        each("defaults: {@: }", PolicyReader.DEFAULT_KEYS),
                        each("topics: {a: {@: }}", PolicyReader.TOPIC_KEYS),
                        each("topics: {a: {configs: {@: }}}", configs),
                        each("defaults: {configs: {@: }}", configs),
                        each(
                                "{apiVersion: kafka.strimzi.io/v1beta2, kind: KafkaTopic, metadata: {name: a},"
                                        + " spec: {config: {@: }}}",
                                configs),
                        each("access: {a: {<<: {acls: [{allow: READ, topic: a}]}, @: }}", AccessSections.GRANT_KEYS),
                        each("quotas: [{<<: {user: a, producerByteRate: 1 MB}, @: }]", AccessSections.QUOTA_KEYS),
                        each("quotas: [{connectionCreationRate: 5, @: }]", List.of("ip")),
                        each("{verbatim: , quotas: [{producerByteRate: 1 MB, @: }]}", List.of("user", "clientId")),
                        each("access: {a: {acls: [{allow: DESCRIBE, @: }]}}", AclEntryFormat.KEYS),
                        each("access: {a: {acls: [{topic: a, @: }]}}", List.of("allow", "deny")),
                        each("access: {a: {acls: [{allow: READ, topic: a, @: }]}}", List.of("host")),
                        each("@:\n  -\n", List.of("owns", "users", "topics", "access", "quotas")))
                .flatMap(Function.identity());
    }

    private static Stream<String> each(String template, Collection<String> keys) {
        return keys.stream().filter(key -> !HARMLESS.contains(key)).sorted().map(key -> template.replace("@", key));
    }

    @ParameterizedTest
    @MethodSource("blanks")
    void aBlankIsRefusedWithItsLine(String text) {
        assertThatThrownBy(() -> ClusterPolicyFile.parse(text, "f"), "%s", text)
                .isInstanceOf(TopicPolicyFileException.class)
                .hasMessageFindingMatch("f:\\d");
    }

    @Test
    void verbatimIsNotSuggestedForABlankOwnedNameBecauseItWouldNotHelp() {
        assertThatThrownBy(() -> ClusterPolicyFile.parse("owns:", "f"))
                .hasMessageContaining("must not be empty")
                .hasMessageNotContaining("verbatim");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "topics: {a: }",
                "topics: {a: {owner: }}",
                "topics: {a: {compression: , configs: {vendor.key: }}}",
                "topics: {a: {configs: {leader.replication.throttled.replicas: , vendor.key: ''}}}",
                "{topics: {a: }, verbatim: , users: {alice: }}",
                "{topics: {a: }, access: {a: {acls: [{allow: READ, topic: a, pattern: }]}}}"
            })
    void aHarmlessBlankIsRead(String text) {
        assertThat(ClusterPolicyFile.parse(text, "f").topics().topics()).containsExactly("a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"''", "[]", "'[]'"})
    void anEmptyCleanupPolicyCanBeDeclaredAndExported(String empty) {
        TopicPolicies read = TopicPolicyFile.parse("topics: {a: {cleanupPolicy: " + empty + "}}", "f");
        String exported = PolicyWriter.write(read);

        assertThat(exported).contains("cleanupPolicy: ''");
        assertThat(TopicPolicyFile.parse(exported, "f").policies().getFirst().configs())
                .isEqualTo(Map.of("cleanup.policy", ""));
    }
}
