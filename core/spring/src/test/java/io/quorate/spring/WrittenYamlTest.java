// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.access.AccessGrant;
import io.quorate.access.AccessPolicy;
import io.quorate.access.AccessRole;
import io.quorate.policy.ClusterPolicy;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import io.quorate.topic.yaml.ClusterPolicyFile;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.yaml.snakeyaml.Yaml;

/** Spring Boot's SnakeYAML, which reads YAML 1.1, gets the values that we wrote. Only this module's tests have that library. */
class WrittenYamlTest {
    static List<String> texts() {
        return List.of(
                "007",
                "no",
                "Off",
                "NULL",
                "~",
                "1_000",
                "0x1F",
                "0b11",
                "0o17",
                "1e3",
                "1.",
                ".5",
                "+1",
                "12:30",
                ".inf",
                "=",
                "2027-01-10",
                "2027-01-10T07:00:00Z",
                "<<",
                "it's",
                "Müller",
                "a\nb",
                "\na",
                "a\n",
                "a\r\nb",
                "a\tb",
                "a\u0085b",
                "a\u2028b",
                "a\u001b[8m\"\\");
    }

    @ParameterizedTest
    @MethodSource("texts")
    void anExportedNameIsTheSameTextForBothReaders(String name) {
        ClusterPolicy policy = policy(name);

        String yaml = ClusterPolicyFile.format(policy);

        Map<String, Object> read = new Yaml().load(yaml);
        assertThat(read).containsEntry("topics", List.of(Map.of("name", "orders", "owner", name)));
        assertThat(read).containsEntry("access", List.of(Map.of("user", "shop", "groups", List.of(name))));
        assertThat(ClusterPolicyFile.parse(yaml, "f")).isEqualTo(policy);
    }

    @ParameterizedTest
    @MethodSource("texts")
    void aSuggestedValueIsTheSameTextForSpring(String value) {
        String yaml = UsedTopics.yaml(
                TopicPolicy.named("007").config("vendor.mode", value).build());

        Map<String, Object> read = new Yaml().load(yaml);
        assertThat(read).isEqualTo(Map.of("[007]", Map.of("configs.vendor.mode", value)));
    }

    private static ClusterPolicy policy(String name) {
        return new ClusterPolicy(
                TopicPolicies.builder()
                        .topic(TopicPolicy.named("orders").owner(name).build())
                        .build(),
                AccessPolicy.builder()
                        .grant(AccessGrant.toUser("shop")
                                .role(AccessRole.GROUPS, name)
                                .build())
                        .build());
    }
}
