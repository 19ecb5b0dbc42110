// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DeclaredTopicsTest {
    @Test
    void allInvalidNamesAreReportedAtOnce() {
        List<String> names =
                List.of("", "..", "a,b", "a.b", "a_b", "x".repeat(250), "${topic}", "__consumer_offsets", "fine");

        assertThatThrownBy(new DeclaredTopics(names, 0)::validate)
                .hasMessageContainingAll(
                        "partitions must be at least 1, found 0",
                        "\"\" is not a valid topic name",
                        "\"..\" is not a valid topic name",
                        "x\" is not a valid topic name",
                        "\"a,b\" contains a comma",
                        "\"a_b\" collides with \"a.b\"",
                        "\"${topic}\" has an unresolved placeholder",
                        "\"__consumer_offsets\" is an internal topic")
                .hasMessageNotContaining("fine");
    }

    @Test
    void unusualButLegalNamesAreAccepted() {
        new DeclaredTopics(List.of("...", "_a", "x".repeat(249), "twice", "twice"), 1).validate();
    }

    @Test
    void partitionsWithoutTopicsAreNotIgnored() {
        assertThatThrownBy(new DeclaredTopics(List.of(), 6)::validate).hasMessageContaining("num.partitions=6");
    }

    @Test
    void topicsAndPartitionsArePartOfTheKeyOfSpringsContextCache() {
        assertThat(key(Both.class))
                .isEqualTo(key(Reversed.class))
                .isNotEqualTo(key(One.class))
                .isNotEqualTo(key(Wider.class));
    }

    private static @Nullable Object key(Class<?> test) {
        return new ApplicationClusterFactory().createContextCustomizer(test, List.of());
    }

    @KafkaTest(topics = {"a", "b"})
    static class Both {}

    @KafkaTest(topics = {"b", "a"})
    static class Reversed {}

    @KafkaTest(topics = "a")
    static class One {}

    @KafkaTest(
            topics = {"a", "b"},
            partitions = 3)
    static class Wider {}
}
