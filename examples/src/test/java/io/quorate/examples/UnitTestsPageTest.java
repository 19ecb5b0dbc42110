// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.Configs;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class UnitTestsPageTest {
    private record Retention(Consumer<ConfigUpdate> kafka) {
        void keepOneDay(String topic) {
            kafka.accept(ConfigUpdate.of(Configs.topic(topic)).set("retention.ms", "86400000"));
        }
    }

    @Test
    void aRequestIsComparedByValue() {
        List<ConfigUpdate> sent = new ArrayList<>();
        new Retention(sent::add).keepOneDay("orders"); // your class

        assertThat(sent)
                .containsExactly(ConfigUpdate.of(Configs.topic("orders")).set("retention.ms", "86400000"));
    }

    @Test
    void aDecisionNeedsOnlyAState() {
        TopicPolicies policies = TopicPolicies.builder()
                .topic(TopicPolicy.named("orders").partitions(3).build())
                .build();
        ClusterState empty = ClusterState.builder("test", Instant.EPOCH)
                .topics(Observed.present(Map.of()))
                .build();

        assertThat(policies.validate(empty).violations()).hasSize(1);
    }

    @Test
    void thePagePrintsTheseTests() throws IOException {
        String source = Files.readString(Path.of("src/test/java/io/quorate/examples/UnitTestsPageTest.java"));
        String page = Files.readString(Path.of("../docs/services.md"));

        assertThat(Pattern.compile("(?s)```java\n(?!import)(.*?)```")
                        .matcher(page.substring(page.indexOf("## Unit tests without brokers")))
                        .results())
                .hasSize(2)
                .allSatisfy(block -> assertThat(source).containsIgnoringWhitespaces(block.group(1)));
    }
}
