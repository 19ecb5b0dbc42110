// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.internal.file.PropertiesEntryFormat;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.serialization.StringSerializer;

/** Quorate reads what the console producer wrote, and the console consumer reads what Quorate wrote, with the same settings file. */
final class ConsoleTools {
    private ConsoleTools() {}

    private static String asTheConsolePrints(ConsumerRecord<String, String> record) {
        String headers = Stream.of(record.headers().toArray())
                .map(header -> header.key() + ":" + new String(header.value(), UTF_8))
                .collect(Collectors.joining(","));
        return "Partition:" + record.partition() + "\tOffset:" + record.offset() + "\t"
                + (headers.isEmpty() ? "NO_HEADERS" : headers) + "\t" + record.key() + "\t" + record.value();
    }

    static void assertAgreement(RawKafka kafka, Path directory) throws Exception {
        Path file = Files.write(
                directory.resolve("client.properties"),
                kafka.cluster().clientConfig().entrySet().stream()
                        .map(entry -> PropertiesEntryFormat.entry(
                                entry.getKey(),
                                entry.getValue() instanceof Password secret
                                        ? secret.value()
                                        : entry.getValue().toString()))
                        .toList());
        kafka.create("theirs", Map.of(), 1, 2);
        kafka.create("ours", Map.of(), 1, 2);
        List<ProducerRecord<String, String>> sent = new ArrayList<>();
        StringBuilder lines = new StringBuilder();
        for (int number = 0; number < 12; number++) {
            String value = number == 3 ? null : number == 4 ? "" : "v" + number;
            ProducerRecord<String, String> record = new ProducerRecord<>("ours", "k" + number, value);
            record.headers().add("n", ("" + number).getBytes(UTF_8));
            sent.add(record);
            lines.append("n:" + number + "\tk" + number + "\t" + (value == null ? "NULL" : value) + "\n");
        }
        kafka.tool(
                "ConsoleProducer",
                file,
                lines.toString(),
                "--topic theirs --reader-property parse.key=true --reader-property parse.headers=true --reader-property null.marker=NULL");

        List<String> theirs = new ArrayList<>();
        List<String> range = new ArrayList<>();
        try (Quorate fromFile = Quorate.connect(kafka.cluster().bootstrapServers(), file)) {
            Records same = fromFile.records();
            same.send(sent, new StringSerializer(), new StringSerializer()).requireSuccess();
            same.forEach(RecordQuery.text("theirs"), record -> theirs.add(asTheConsolePrints(record)));
            same.first(RecordQuery.text("ours").partitions(Set.of(1)).fromOffset(1), 2)
                    .records()
                    .forEach(record -> range.add(asTheConsolePrints(record)));
        }

        String print = Stream.of("partition", "offset", "headers", "key")
                .map(field -> " --formatter-property print." + field + "=true")
                .collect(Collectors.joining());
        assertThat(kafka.tool(
                        "consumer.ConsoleConsumer",
                        file,
                        "",
                        "--topic ours --from-beginning --max-messages 12" + print))
                .hasSize(12)
                .containsExactlyInAnyOrderElementsOf(theirs);
        assertThat(kafka.tool(
                        "consumer.ConsoleConsumer",
                        file,
                        "",
                        "--topic ours --partition 1 --offset 1 --max-messages 2" + print))
                .hasSize(2)
                .isEqualTo(range);
    }
}
