// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup;

import com.fasterxml.jackson.core.JsonEncoding;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import io.quorate.internal.gap.Observations;
import io.quorate.internal.jar.RequiredJar;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Writes a {@link ClusterBackup} as JSON. Line ends and order are the same on every machine. */
final class BackupWriter {
    static final int SCHEMA_VERSION = 2;

    private static final DefaultIndenter LINES = new DefaultIndenter("  ", "\n");

    private static final Set<String> NEWER_TYPES = Set.of("Share", "Streams");

    private BackupWriter() {}

    /** Writes the document, and leaves the stream open. */
    static void write(ClusterBackup backup, OutputStream out) throws IOException {
        JsonFactory factory = RequiredJar.JACKSON.call(() -> JsonFactory.builder()
                .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
                .build());
        try (JsonGenerator json = factory.createGenerator(out, JsonEncoding.UTF8)) {
            json.setPrettyPrinter(new DefaultPrettyPrinter().withObjectIndenter(LINES));
            document(backup, json);
            json.writeRaw('\n');
        }
    }

    private static void document(ClusterBackup backup, JsonGenerator json) throws IOException {
        SectionWriter sections = new SectionWriter(json);
        ContentWriter content = new ContentWriter(json, sections);
        json.writeStartObject();
        json.writeNumberField("schemaVersion", SCHEMA_VERSION);
        json.writeStringField("clusterId", backup.clusterId());
        json.writeStringField("observedAt", backup.observedAt().toString());
        sections.writeArrayField("notContained", notContained(backup), json::writeString);
        sections.writeMapSection(
                "features",
                Observations.map(backup.features(), levels -> Sections.sorted(levels.finalized())),
                json::writeNumber);
        sections.writeMapSection("brokers", backup.racks(), content::broker);
        sections.writeMapSection("topics", backup.topics(), content::topic);
        for (ConfigScope scope : ConfigScope.values()) {
            sections.writeMapSection(scope.section(), backup.configs(scope), content::configs);
        }
        sections.writeMapSection("groups", backup.groups(), content::group);
        sections.writeListSection("acls", backup.access().acls(), content::acl);
        sections.writeListSection("quotas", backup.access().quotas(), content::quota);
        sections.writeMapSection("scramUsers", backup.access().scramUsers(), content::iterations);
        json.writeEndObject();
    }

    /**
     * Returns the kinds of data that the file lists as omitted. The last entry of {@link ClusterBackup#NOT_CONTAINED} names share and
     * Streams groups, so it is replaced if the backup contains such a group.
     */
    private static List<String> notContained(ClusterBackup backup) {
        boolean hasShareOrStreamsGroup = backup.groups().orElse(Map.of()).values().stream()
                .anyMatch(group -> NEWER_TYPES.contains(group.typeName()));
        if (!hasShareOrStreamsGroup) {
            return ClusterBackup.NOT_CONTAINED;
        }
        List<String> lacking = new ArrayList<>(ClusterBackup.NOT_CONTAINED);
        lacking.set(lacking.size() - 1, "groups of Connect workers");
        return lacking;
    }
}
