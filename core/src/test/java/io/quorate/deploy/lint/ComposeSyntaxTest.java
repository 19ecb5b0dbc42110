// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ComposeSyntaxTest {
    private static LintReport lint(EditedFile file, String otherName, String otherText) {
        return ManifestLint.lint(
                List.of(new ManifestFile(file.name(), file.text()), new ManifestFile(otherName, otherText)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {type: tmpfs, target: /var/lib/kafka/data}  | "own:/var/lib/kafka/data"                   | false
            "data-2:/var/lib/kafka/data/"               | "own:/var/lib/kafka/data"                   | false
            "data-2:/var/lib/kafka/data"                | "${DATA:-./own}:/var/lib/kafka/data"        | false
            "data-2:/var/lib/kafka/data"                | "C:/kafka:/var/lib/kafka/data"              | false
            "${A:-./a}:/var/lib/kafka/data"             | "${B:-./a}:/backup"                         | false
            "data-2:/var/lib/kafka"                     | "d:/var/lib/kafka/data"                     | false
            "data-2:/var/lib/kafka/data"                | "own:/backup"                               | true
            "own:/var/lib/kafka/data"                   | {type: tmpfs, target: /var/lib/kafka/data}  | true
            """)
    void anOverrideReplacesTheVolumeWithTheSameTarget(String base, String override, boolean isWrong) {
        LintReport report = lint(
                EditedFile.compose().with("\"data-1:/var/lib/kafka/data\"", base),
                "compose.override.yaml",
                "services: {kafka-1: {volumes: [" + override + "]}}");

        assertThat(report.findings())
                .extracting(LintFinding::rule)
                .isEqualTo(isWrong ? List.of(LintRule.K17) : List.of());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "127.0.0.1:70:70"  | "127.0.0.2:70:70"                               | false
            "127.0.0.1:70:70"  | {host_ip: 127.0.0.2, published: 70, target: 70} | false
            "0.0.0.0:70:70"    | "[::1]:70:70"                                   | false
            "[::]:70:70"       | "${B:-127.0.0.2}:70:70"                         | false
            "${A}:70:70"       | "${B}:70:70"                                    | false
            "${A:-70}:70"      | "${B:-71}:70"                                   | false
            "${A}:70"          | "${A}:70"                                       | false
            "70:70"            | "70:70/udp"                                     | false
            "70-79:70"         | "70-79:70"                                      | false
            "70"               | "70"                                            | false
            "70-79:70-79"      | "70-79:70-79"                                   | true
            "${A:-70}:70"      | "${A:-70}:70"                                   | true
            "127.0.0.1:70:70"  | "127.0.0.1:70:71/tcp"                           | true
            "127.0.0.1:70:70"  | {published: 70, target: 70}                     | true
            "0.0.0.0:70:70"    | "127.0.0.1:70:70"                               | true
            "[::1]:70:70"      | "[::]:70:70"                                    | true
            """)
    void portsConflictOnlyOnACommonAddress(String first, String second, boolean isConflict) {
        assertThat(EditedFile.compose()
                        .with("29092:19092\"", "29092:19092\", " + first)
                        .with("29093:19092\"", "29093:19092\", " + second)
                        .saidBy(LintRule.K28))
                .hasSize(isConflict ? 1 : 0);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ${SET:+1}                  | 1
            ${SET+1}                   | 1
            ${EMPTY+1}                 | 1
            1${EMPTY:+0}               | 1
            ${EMPTY:-1}                | 1
            1${EMPTY-0}                | 1
            ${SET:+$ONE}               | 1
            ${SET:+${ONE}}             | 1
            ${UNSET:-${OTHER:-1}}      | 1
            ${ONE:-${OTHER:-2}}        | 1
            ${ONE:?is needed}          | 1
            ${UNSET:+1}                | unknown
            ${ONE:-${A:-${B:-2}}}      | unknown
            """)
    void modifiersOfVariablesAreApplied(String written, String value) {
        LintReport report = lint(
                EditedFile.compose().with("INSYNC_REPLICAS: 2", "INSYNC_REPLICAS: " + written),
                ".env",
                "SET=yes\nEMPTY=\nONE=1\n");

        assertThat(report.findings())
                .extracting(LintFinding::rule)
                .isEqualTo(value.equals("1") ? List.of(LintRule.K12) : List.of());
        assertThat(report.unknown()).hasSize(value.equals("1") ? 0 : 1);
    }
}
