// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterIdRulesTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"$${ID}\"",
                "$$ID",
                "$$(cat /id)",
                "`cat /id`",
                "'q1Sh-9_ISia_zwGINzRvyQ'",
                "q1Sh-9_ISia_zwGINzRvyQ;"
            })
    void shellSyntaxIsNoInvalidId(String id) {
        assertThat(formattedWith(id)).doesNotContain("K03");
        assertThat(formattedWith("'events'")).contains("ERROR K03", "=events is not");
    }

    private static String formattedWith(String id) {
        String text = """
        services:
          kafka:
            image: apache/kafka:3.8.1
            environment: {KAFKA_PROCESS_ROLES: broker}
            command:
              - sh
              - -c
              - kafka-storage.sh format -t %s && /etc/kafka/docker/run
        """.formatted(id);
        return ManifestLint.lint(List.of(new ManifestFile("compose.yaml", text)))
                .describe();
    }

    @Test
    void anIdThatIsNoneEndsTheStartOfOldReleasesAlone() {
        EditedFile one = new EditedFile(
                "compose.yaml",
                "services:\n  kafka:\n    image: apache/kafka:3.8.1\n    environment: [CLUSTER_ID=my-cluster]\n");

        assertThat(one.verdicts()).contains("ERROR K03");
        assertThat(one.with("3.8.1", "3.9.2").verdicts()).contains("WARNING K03");
    }
}
