// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.topic;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.tools.StreamsResetter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class StreamsApplicationsTest {
    private final StreamsApplications streams = new StreamsApplications(
            Set.of("shop", "shop-eu", "shop-eu-counts", "audit", "filter"),
            List.of("shop-eu-counts-changelog", "audit-changelog", "filter-output", "gone-a-changelog", "-changelog"));

    @Test
    void anApplicationDependsOnItsInputAndItsInternalTopics() {
        assertThat(streams.warningsForAddedPartitions("clicks", List.of("shop", "shop-eu")))
                .singleElement()
                .asString()
                .contains("application shop-eu (internal topic shop-eu-counts-changelog)");
        assertThat(streams.warningsForDeletion("shop-eu-counts-changelog", List.of()))
                .hasSize(1);
    }

    @Test
    void theTopicsOfAForeignKeyJoinBelongToTheirApplicationAndHoldNoState() {
        List<String> topics = List.of(
                "shop-KTABLE-FK-JOIN-SUBSCRIPTION-REGISTRATION-0000000006-topic",
                "shop-join-subscription-response-topic");
        var joining = new StreamsApplications(Set.of("shop", "shop-join", "shop-KTABLE"), topics);

        assertThat(topics)
                .allSatisfy(topic -> assertThat(joining.warningsForDeletion(topic, List.of()))
                        .singleElement()
                        .asString()
                        .contains("application shop ("));
        assertThat(topics).allMatch(StreamsApplications::isPurgedByStreams);
        assertThat(joining.changelogs("shop")).isEmpty();
        assertThat(StreamsApplications.isPurgedByStreams("shop-counts-changelog"))
                .isFalse();
    }

    @Test
    void agreesWithKafkasResetTool() {
        List<String> parts = List.of(
                "shop",
                "",
                "changelog",
                "repartition",
                "Repartition",
                "topic",
                "06",
                "06-topic",
                "subscription-registration",
                "subscription-response",
                "KTABLE-FK-JOIN-SUBSCRIPTION-REGISTRATION",
                "KTABLE-FK-JOIN-SUBSCRIPTION-RESPONSE",
                "FK-JOIN-SUBSCRIPTION-RESPONSE");
        Random random = new Random(1);
        for (int i = 0; i < 20_000; i++) {
            String topic = random.ints(1 + random.nextInt(4), 0, parts.size())
                    .mapToObj(parts::get)
                    .collect(Collectors.joining("-"));
            assertThat(StreamsApplications.isStreamsInternalTopic(topic))
                    .as(topic)
                    .isEqualTo(StreamsResetter.matchesInternalTopicFormat(topic));
        }
    }

    @Test
    @Tag("sweep")
    void noOtherClassRecognizesTheseNames() throws IOException {
        Pattern recognition = Pattern.compile(
                "[\"(|]-?(changelog|repartition)[\")|]|FK-JOIN|subscription-\\(?(registration|response)");
        List<String> recognizers = new ArrayList<>();
        for (String module : List.of("core", "reassignment", "upgrade")) {
            try (Stream<Path> files = Files.walk(Path.of("..", module, "src/main/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    if (recognition.matcher(Files.readString(file)).find()) {
                        recognizers.add(file.getFileName().toString());
                    }
                }
            }
        }
        assertThat(recognizers).containsExactly("StreamsApplications.java");
    }

    @Test
    void groupsWithoutInternalTopicsOfTheirOwnAreNotNamed() {
        assertThat(streams.warningsForAddedPartitions("clicks", List.of("shop", "shop-eu-counts", "audit", "filter")))
                .isEmpty();
        assertThat(streams.warningsForDeletion("gone-a-changelog", List.of())).isEmpty();
    }
}
