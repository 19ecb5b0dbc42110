// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorate.cluster.Observed;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;

/**
 * Writes the sections of a backup as JSON objects with a status, the gaps and the content. A section that was not read has no content
 * field.
 */
final class SectionWriter {
    private final JsonGenerator json;

    SectionWriter(JsonGenerator json) {
        this.json = json;
    }

    /** Writes one JSON value. */
    @FunctionalInterface
    interface Part<T> {
        void write(T content) throws IOException;
    }

    /** Writes a section whose content is an object with a field for each map entry. */
    <K, T> void writeMapSection(String name, Observed<Map<K, T>> section, Part<T> value) throws IOException {
        writeSection(name, section, content -> writeObject(content, value));
    }

    /** Writes a section whose content is an array. */
    <T> void writeListSection(String name, Observed<? extends Collection<T>> section, Part<T> element)
            throws IOException {
        writeSection(name, section, content -> {
            json.writeStartArray();
            for (T one : content) {
                element.write(one);
            }
            json.writeEndArray();
        });
    }

    /** Writes a plain array field, without a status or gaps. */
    <T> void writeArrayField(String name, Collection<T> elements, Part<T> element) throws IOException {
        json.writeArrayFieldStart(name);
        for (T one : elements) {
            element.write(one);
        }
        json.writeEndArray();
    }

    /** Writes a plain object with a field for each map entry. */
    <K, T> void writeObject(Map<K, T> fields, Part<T> value) throws IOException {
        json.writeStartObject();
        for (Map.Entry<K, T> field : fields.entrySet()) {
            json.writeFieldName(String.valueOf(field.getKey()));
            value.write(field.getValue());
        }
        json.writeEndObject();
    }

    private <T> void writeSection(String name, Observed<T> section, Part<T> content) throws IOException {
        json.writeObjectFieldStart(name);
        json.writeStringField("status", SectionStatus.of(section).name());
        writeArrayField("gaps", section.gaps(), gap -> StoredGaps.write(gap, json));
        if (section.value().isPresent()) {
            json.writeFieldName("content");
            content.write(section.value().get());
        }
        json.writeEndObject();
    }
}
