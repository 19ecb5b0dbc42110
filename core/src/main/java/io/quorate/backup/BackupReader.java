// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup;

import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.document.JsonInput;
import io.quorate.internal.document.JsonTree;
import io.quorate.internal.text.Text;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclBinding;

/** Parses the JSON document that {@link BackupWriter} writes. The error for a malformed document names the invalid field. */
final class BackupReader {
    /**
     * The converters for JSON values, by path. Everything that grows with a cluster is converted while it is parsed, so the whole document
     * is never in memory as a tree.
     */
    private static final Map<String, Function<JsonTree, ?>> PARTS = parts();

    private BackupReader() {}

    private static Map<String, Function<JsonTree, ?>> parts() {
        Map<String, Function<JsonTree, ?>> parts = new HashMap<>();
        List<String> sections = new ArrayList<>(List.of(
                "features", "brokers", "topics", "groups", "groups.content.*.offsets", "acls", "quotas", "scramUsers"));
        for (ConfigScope scope : ConfigScope.values()) {
            sections.add(scope.section());
            parts.put(scope.section() + ".content.*", ContentReader::configs);
        }
        sections.forEach(section -> parts.put(section + ".gaps.[]", StoredGaps::read));
        parts.put("schemaVersion", BackupReader::requireSupportedVersion);
        parts.put("topics.content.*", ContentReader::topic);
        parts.put("topics.content.*.partitions.*", ContentReader::replicas);
        parts.put("groups.content.*", ContentReader::group);
        parts.put("groups.content.*.offsets.content.[]", ContentReader::offset);
        parts.put("acls.content.[]", ContentReader::acl);
        parts.put("quotas.content.[]", ContentReader::quota);
        parts.put("scramUsers.content.*", ContentReader::iterations);
        return Map.copyOf(parts);
    }

    static ClusterBackup read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return backup(JsonInput.read(in, PARTS));
        } catch (IOException | IllegalArgumentException e) {
            throw BackupException.notRead(file, e);
        }
    }

    private static long requireSupportedVersion(JsonTree field) {
        int version = field.integer();
        if (version != BackupWriter.SCHEMA_VERSION) {
            throw new IllegalArgumentException("unsupported schemaVersion " + version
                    + "; this version of Quorate reads only " + BackupWriter.SCHEMA_VERSION);
        }
        return version;
    }

    private static ClusterBackup backup(JsonTree document) {
        requireSupportedVersion(document.get("schemaVersion"));
        ClusterBackup.Builder backup = ClusterBackup.builder(
                        document.get("clusterId").text(),
                        document.get("observedAt").parse(Instant::parse, "a timestamp"))
                .features(section(
                        document.get("features"), levels -> new ClusterFeatures(levels.fields(JsonTree::integer))))
                .racks(section(document.get("brokers"), ContentReader::racks))
                .topics(fields(document.get("topics"), TopicBackup.class));
        for (ConfigScope scope : ConfigScope.values()) {
            backup.configs(scope, fields(document.get(scope.section()), ConfigBackup.class));
        }
        return backup.groups(fields(document.get("groups"), GroupBackup.class))
                .access(new AccessBackup(
                        elements(document.get("acls"), AclBinding.class),
                        elements(document.get("quotas"), QuotaBackup.class),
                        section(
                                document.get("scramUsers"),
                                users -> users.fields(user -> user.valueAs(ContentReader.Iterations.class)
                                        .byMechanism()))))
                .build();
    }

    private static <T> Observed<Map<String, T>> fields(JsonTree section, Class<T> type) {
        return section(section, content -> content.fields(part -> part.valueAs(type)));
    }

    private static <T> Observed<List<T>> elements(JsonTree section, Class<T> type) {
        return section(section, content -> content.list(part -> part.valueAs(type)));
    }

    static <T> Observed<T> section(JsonTree section, Function<JsonTree, T> translate) {
        SectionStatus status =
                section.get("status").parse(SectionStatus::valueOf, "OK, PARTIAL, NOT_AVAILABLE or DENIED");
        List<Gap> gaps = section.get("gaps").list(gap -> gap.valueAs(Gap.class));
        if (status.hasContent() != section.get("content").isPresent()) {
            throw new IllegalArgumentException(section.path() + " has status " + status + " but has "
                    + (status.hasContent() ? "no content" : "content"));
        }
        if ((status == SectionStatus.OK) != gaps.isEmpty()) {
            throw new IllegalArgumentException(
                    section.path() + " has status " + status + " but has " + Text.count(gaps.size(), "gap"));
        }
        Observed<T> read = status.hasContent()
                ? Observed.of(translate.apply(section.get("content")), gaps)
                : Observed.unavailable(gaps.getFirst());
        if (SectionStatus.of(read) != status) {
            throw new IllegalArgumentException(section.path() + " has status " + status
                    + ", which does not match its gap: " + gaps.getFirst().describe());
        }
        return read;
    }
}
