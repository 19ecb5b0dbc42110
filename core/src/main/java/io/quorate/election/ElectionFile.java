// SPDX-License-Identifier: Apache-2.0
package io.quorate.election;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import io.quorate.internal.document.JsonTree;
import io.quorate.internal.file.TextFile;
import java.io.CharConversionException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** Reads the JSON file of {@code kafka-leader-election.sh}, for {@link Elections}. */
final class ElectionFile {
    private static final JsonFactory JSON = JsonTree.parserFactoryBuilder().build();

    private ElectionFile() {}

    static Set<TopicPartition> read(Path file) throws IOException {
        try (JsonParser json = JSON.createParser(TextFile.read(file))) {
            JsonTree document = JsonTree.parse(json, Map.of("partitions.[]", ElectionFile::partition));
            Set<TopicPartition> partitions = new LinkedHashSet<>();
            for (TopicPartition partition :
                    document.get("partitions").list(entry -> entry.valueAs(TopicPartition.class))) {
                if (!partitions.add(partition)) {
                    throw new IllegalArgumentException("partition " + partition + " is named twice");
                }
            }
            return Collections.unmodifiableSet(partitions);
        } catch (JsonProcessingException e) {
            String line =
                    e.getLocation() == null ? "" : " in line " + e.getLocation().getLineNr();
            throw invalid(file, "invalid JSON" + line, e);
        } catch (CharConversionException | IllegalArgumentException e) {
            throw invalid(file, String.valueOf(e.getMessage()), e);
        }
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

    private static IllegalArgumentException invalid(Path file, String problem, Exception cause) {
        return new IllegalArgumentException(
                file + ": " + problem + ". Expected {\"partitions\":[{\"topic\":\"NAME\",\"partition\":0}]}", cause);
    }
}
