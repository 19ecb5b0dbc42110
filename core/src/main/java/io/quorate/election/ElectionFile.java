// SPDX-License-Identifier: Apache-2.0
package io.quorate.election;

import io.quorate.internal.document.JsonInput;
import io.quorate.internal.document.JsonTree;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** Reads the JSON file of {@code kafka-leader-election.sh}, for {@link Elections}. */
final class ElectionFile {
    private static final String EXAMPLE = "{\"partitions\":[{\"topic\":\"NAME\",\"partition\":0}]}";

    private ElectionFile() {}

    static Set<TopicPartition> read(Path file) throws IOException {
        return JsonInput.readFile(file, Map.of("partitions.[]", ElectionFile::partition), EXAMPLE, document -> {
            Set<TopicPartition> partitions = new LinkedHashSet<>();
            for (TopicPartition partition :
                    document.get("partitions").list(entry -> entry.valueAs(TopicPartition.class))) {
                if (!partitions.add(partition)) {
                    throw new IllegalArgumentException("partition " + partition + " is named twice");
                }
            }
            return Collections.unmodifiableSet(partitions);
        });
    }

    private static TopicPartition partition(JsonTree entry) {
        if (entry.get("topic").text().isEmpty()) {
            throw entry.get("topic").unexpectedValue("the name of a topic");
        }
        if (entry.get("partition").integer() < 0) {
            throw entry.get("partition").unexpectedValue("0 or more");
        }
        return new TopicPartition(
                entry.get("topic").text(), entry.get("partition").integer());
    }
}
