// SPDX-License-Identifier: Apache-2.0
package io.quorate.result;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.architecture.Child;
import io.quorate.topic.TopicChanges;
import io.quorate.topic.TopicPlans;
import io.quorate.topic.TopicStep;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("sweep")
class LargeTicketTest {
    private static final int SIZE = 25_000_000;

    @Test
    void twentyFiveMegabytesAreReadOrRefusedInAHeapOf256(@TempDir Path directory) throws Exception {
        String ticket = growing(125_000).toJson();
        assertThat(ticket.length()).isGreaterThan(SIZE);
        Path file = Files.writeString(directory.resolve("ticket.json"), ticket);

        try (Child reader = Child.start(directory, LargeTicketTest.class, file.toString())) {
            reader.awaitSuccess();
        }
    }

    public static void main(String[] args) throws IOException {
        growing(125_000).requireSameAs(Files.readString(Path.of(args[0])));
        assertRefused("{", "\"#\":0,", "\"\":0}", "500000 values");
        assertRefused("{\"facts\":{", "\"#\":\"#\",", "\"\":\"\"}}", "entries");
        assertRefused("{\"facts\":[", "{},", "{}]}", "500000 values");
        assertRefused("{\"other\":", "[", "", "nesting depth");
    }

    private static void assertRefused(String start, String repeated, String end, String reason) {
        StringBuilder text = new StringBuilder(start);
        for (int i = 0; text.length() < SIZE; i++) {
            text.append(repeated.replace("#", Integer.toString(i, 36)));
        }
        assertThatThrownBy(() -> growing(1).requireSameAs(text.append(end).toString()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(reason);
    }

    private static TopicChanges growing(int topics) {
        return TopicPlans.of(
                "cluster",
                IntStream.range(0, topics)
                        .<TopicStep>mapToObj(i -> new TopicStep.GrowPartitions("topic-" + i, new Uuid(1, i), 1, 2))
                        .toList(),
                List.of());
    }
}
