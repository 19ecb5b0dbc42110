// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.version;

import io.quorate.upgrade.internal.CsvResource;
import io.quorate.upgrade.version.FeatureLevel.Handling;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** Reads the built-in {@link ReleaseTable} from the CSV resources beside this class, once, when the table is first used. */
final class ReleaseData {
    private ReleaseData() {}

    static ReleaseTable read() {
        ReleaseTable.Builder table = ReleaseTable.builder();
        for (Map<String, String> row : CsvResource.readRows(ReleaseData.class, "metadata-versions.csv")) {
            table.metadataVersion(new MetadataVersion(
                    number(row, "level"),
                    CsvResource.cell(row, "name"),
                    Boolean.parseBoolean(CsvResource.cell(row, "changesMetadata"))));
        }
        for (Map<String, String> row : CsvResource.readRows(ReleaseData.class, "releases.csv")) {
            table.release(new ReleaseFacts(
                    ReleaseLine.of(CsvResource.cell(row, "line")),
                    Optional.of(CsvResource.cell(row, "newestProtocol")).filter(protocol -> !protocol.isEmpty()),
                    optional(row, "minMetadataVersion"),
                    optional(row, "maxMetadataVersion"),
                    number(row, "java"),
                    levels(CsvResource.cell(row, "features"))));
        }
        for (Map<String, String> row : CsvResource.readRows(ReleaseData.class, "features.csv")) {
            table.feature(new FeatureLevel(
                    CsvResource.cell(row, "feature"),
                    number(row, "level"),
                    number(row, "defaultFrom"),
                    number(row, "needs"),
                    handling(row),
                    CsvResource.cell(row, "note")));
        }
        for (Map<String, String> row : CsvResource.readRows(ReleaseData.class, "known-issues.csv")) {
            table.issue(new KnownIssue(
                    KafkaVersion.of(CsvResource.cell(row, "from")),
                    KafkaVersion.of(CsvResource.cell(row, "to")),
                    Optional.of(CsvResource.cell(row, "era"))
                            .filter(era -> !era.equals("ANY"))
                            .map(Era::valueOf),
                    KnownIssue.Severity.valueOf(CsvResource.cell(row, "severity")),
                    CsvResource.cell(row, "id"),
                    KafkaVersion.of(CsvResource.cell(row, "instead")),
                    CsvResource.cell(row, "what"),
                    Optional.of(CsvResource.cell(row, "upgradeFromBefore"))
                            .filter(release -> !release.isEmpty())
                            .map(KafkaVersion::of)));
        }
        return table.build();
    }

    private static Handling handling(Map<String, String> row) {
        if (!Boolean.parseBoolean(CsvResource.cell(row, "onRequest"))) {
            return Handling.USUAL;
        }
        return Boolean.parseBoolean(CsvResource.cell(row, "reversible"))
                ? Handling.ON_REQUEST
                : Handling.ON_REQUEST_IRREVERSIBLE;
    }

    private static Map<String, Integer> levels(String cell) {
        Map<String, Integer> levels = new HashMap<>();
        for (String part : cell.split(";", -1)) {
            int equals = part.indexOf('=');
            if (equals > 0) {
                levels.put(part.substring(0, equals), Integer.parseInt(part.substring(equals + 1)));
            }
        }
        return levels;
    }

    private static OptionalInt optional(Map<String, String> row, String column) {
        String cell = CsvResource.cell(row, column);
        return cell.isEmpty() ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(cell));
    }

    private static int number(Map<String, String> row, String column) {
        return Integer.parseInt(CsvResource.cell(row, column));
    }
}
