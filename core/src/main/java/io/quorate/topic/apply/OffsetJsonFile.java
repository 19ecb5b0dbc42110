// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.internal.document.JsonInput;
import io.quorate.internal.document.JsonTree;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/** Reads the {@code --offset-json-file} of {@code kafka-delete-records.sh}. {@link RecordDeletion} calls it. */
final class OffsetJsonFile {
    private static final String EXAMPLE =
            "{\"version\":1,\"partitions\":[{\"topic\":\"orders\",\"partition\":0,\"offset\":60}]}";

    private OffsetJsonFile() {}

    static Map<TopicPartition, Long> read(Path file) throws IOException {
        return JsonInput.readFile(file, Map.of(), EXAMPLE, document -> {
            if (document.optional("version", JsonTree::number).orElse(1L) != 1) {
                throw document.get("version").unexpectedValue("1");
            }
            Map<TopicPartition, Long> offsets = new HashMap<>();
            for (JsonTree entry : document.get("partitions").list(one -> one)) {
                TopicPartition partition = new TopicPartition(
                        entry.get("topic").text(), entry.get("partition").integer());
                if (offsets.put(partition, entry.get("offset").number()) != null) {
                    throw new IllegalArgumentException(partition + " is listed twice");
                }
            }
            return offsets;
        });
    }
}
