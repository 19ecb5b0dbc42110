// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import io.quorate.internal.document.JsonTree;
import io.quorate.internal.file.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/** Reads the {@code --offset-json-file} of {@code kafka-delete-records.sh}. {@link RecordDeletion} calls it. */
final class OffsetJsonFile {
    private static final JsonFactory JSON = JsonTree.parserFactoryBuilder().build();

    private OffsetJsonFile() {}

    static Map<TopicPartition, Long> read(Path file) throws IOException {
        try (JsonParser json = JSON.createParser(TextFile.read(file))) {
            JsonTree document = JsonTree.parse(json);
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
        } catch (JsonProcessingException e) {
            throw wrong(
                    file,
                    "invalid JSON"
                            + (e.getLocation() == null
                                    ? ""
                                    : " in line " + e.getLocation().getLineNr()),
                    e);
        } catch (IllegalArgumentException e) {
            throw wrong(file, String.valueOf(e.getMessage()), e);
        }
    }

    private static IllegalArgumentException wrong(Path file, String why, Exception cause) {
        return new IllegalArgumentException(
                "Cannot read " + file + ": " + why
                        + ". Expected {\"version\":1,\"partitions\":[{\"topic\":\"orders\",\"partition\":0,\"offset\":60}]}.",
                cause);
    }
}
