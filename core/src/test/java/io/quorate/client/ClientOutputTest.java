// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import static io.quorate.architecture.Golden.assertGolden;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Clusters;
import io.quorate.problem.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ClientOutputTest {
    private static final String SERVERS = "k1:9092,k2:9092,k3:9092";
    private static final ClientConfig.Builder SHARED =
            NetworkSettings.preset(ClientRole.ADMIN, ClientGoal.UNSTATED, SERVERS, "id");

    @Test
    void reportsReadAsRecorded() {
        assertGolden(
                "client-audits",
                String.join("\n", reports().stream().map(AuditReport::describe).toList()));
    }

    @Test
    void anAuditFailsExactlyIfAFindingHasLevelError() {
        assertThat(reports()).extracting(AuditReport::hasErrors).contains(true, false);
        for (AuditReport report : reports()) {
            assertThat(report.findings().stream().anyMatch(finding -> finding.level() == Finding.Level.ERROR))
                    .isEqualTo(report.hasErrors());
            assertThat(report.findings())
                    .allSatisfy(
                            finding -> assertThat(finding.describe()).contains(finding.message(), finding.remedy()));
        }
    }

    @Test
    void thePageHasTheValueAndReasonOfEachPreset() throws IOException {
        OffsetReset reset = OffsetReset.earliest();
        Path state = Path.of("/data/state");
        List<String> tables = List.of(
                table("All presets", List.of("all"), SHARED),
                table(
                        "`ProducerPreset`",
                        List.of("zeroLoss", "exactlyOnce", "lowLatency", "highThroughput"),
                        ProducerPreset.zeroLoss(SERVERS, "id"),
                        ProducerPreset.exactlyOnce(SERVERS, "id", "tx"),
                        ProducerPreset.lowLatency(SERVERS, "id"),
                        ProducerPreset.highThroughput(SERVERS, "id")),
                table(
                        "`ConsumerPreset`",
                        List.of("zeroLoss", "exactlyOnce", "lowLatency", "highThroughput"),
                        ConsumerPreset.zeroLoss(SERVERS, "id", "g", reset),
                        ConsumerPreset.exactlyOnce(SERVERS, "id", "g", reset),
                        ConsumerPreset.lowLatency(SERVERS, "id", "g", reset),
                        ConsumerPreset.highThroughput(SERVERS, "id", "g", reset)),
                table(
                        "`AdminPreset`",
                        List.of("operations", "monitoring"),
                        AdminPreset.operations(SERVERS, "id"),
                        AdminPreset.monitoring(SERVERS, "id")),
                table(
                        "`StreamsPreset`",
                        List.of("highlyAvailable", "exactlyOnce"),
                        StreamsPreset.highlyAvailable(SERVERS, "app", "id", state),
                        StreamsPreset.exactlyOnce(SERVERS, "app", "id", state)));

        assertThat(Files.readString(Path.of("../docs/client-presets.md"))).contains(tables);
    }

    /** A row for each distinct value and reason, with the presets that have it. */
    private static String table(String title, List<String> names, ClientConfig.Builder... presets) {
        Map<String, Map<Setting, List<String>>> rows = new LinkedHashMap<>();
        List<Setting> shared = SHARED.build().settings();
        for (int i = 0; i < presets.length; i++) {
            for (Setting setting : presets[i].build().settings()) {
                if (!setting.source().equals("the caller") && (presets[i] == SHARED || !shared.contains(setting))) {
                    rows.computeIfAbsent(setting.key(), key -> new LinkedHashMap<>())
                            .computeIfAbsent(setting, same -> new ArrayList<>())
                            .add("`" + names.get(i) + "`");
                }
            }
        }
        StringBuilder text = new StringBuilder(
                "## " + title + "\n\n| Setting | Value | Presets | Why | Source |\n|---|---|---|---|---|\n");
        rows.values()
                .forEach(variants -> variants.forEach((setting, users) -> text.append("| `%s` | %s | %s | %s | %s |\n"
                        .formatted(
                                setting.key(),
                                setting.shownValue().replaceFirst("^org\\..*\\.", ""),
                                users.size() == presets.length ? "all" : String.join(", ", users),
                                setting.reason(),
                                setting.source()))));
        return text.toString();
    }

    private static List<AuditReport> reports() {
        return List.of(
                ClientAudit.builder(ClientRole.PRODUCER)
                        .goal(ClientGoal.ZERO_LOSS)
                        .cluster(Clusters.healthy(
                                3, 1, Clusters.topic("orders", Clusters.partition(0, List.of(1), List.of(1)))))
                        .topics(Set.of("orders", "ordres"))
                        .build()
                        .audit(Map.of(
                                "bootstrap.servers", "10.0.0.1:9092", "acks", "1", "retries", "3", "lingr.ms", "5")),
                ClientAudit.builder(ClientRole.CONSUMER)
                        .goal(ClientGoal.EXACTLY_ONCE)
                        .build()
                        .audit(Map.of(
                                "bootstrap.servers",
                                "localhost:9092",
                                "group.id",
                                "billing",
                                "session.timeout.ms",
                                "6000")),
                ClientAudit.of(ClientRole.STREAMS).audit(Map.of("bootstrap.servers", SERVERS, "application.id", "app")),
                ProducerPreset.zeroLoss(SERVERS, "orders-writer").build().audit());
    }
}
