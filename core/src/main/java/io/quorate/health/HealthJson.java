// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.cluster.Gap;
import io.quorate.internal.document.JsonObject;
import io.quorate.internal.document.JsonParts;
import io.quorate.internal.json.JsonWriter;
import java.util.List;

/** Writes a {@link ClusterHealth} as {@code docs/json.md} describes it. */
final class HealthJson {
    private HealthJson() {}

    static String of(ClusterHealth health) {
        return JsonWriter.lines(JsonObject.of("clusterId", health.clusterId())
                .put("observedAt", health.observedAt())
                .put("status", health.status().name())
                .put("stale", health.isStale())
                .put("findings", JsonParts.array(health.findings(), HealthJson::finding))
                .put(
                        "causes",
                        JsonParts.array(
                                health.causes(),
                                cause -> JsonObject.of("id", cause.finding().id())
                                        .put("effects", JsonParts.array(cause.effects(), HealthFinding::id)))));
    }

    private static JsonObject finding(HealthFinding finding) {
        JsonObject json = JsonObject.of("id", finding.id())
                .put("severity", finding.severity().name())
                .put("status", finding.status().name())
                .put("what", finding.message())
                .put("writers", finding.producerImpact())
                .put("readers", finding.consumerImpact())
                .put("remedy", finding.remedy());
        if (finding instanceof PartitionFinding some) {
            json.put("partitions", JsonParts.partitions(some.partitions()));
        }
        return json.put("gaps", JsonParts.gaps(gaps(finding)));
    }

    private static List<Gap> gaps(HealthFinding finding) {
        return switch (finding) {
            case SightFinding.Unreachable unreachable -> List.of(unreachable.gap());
            case SightFinding.NotObserved notObserved -> notObserved.gaps();
            case SightFinding.NotVisible notVisible -> notVisible.gaps();
            case UnreadCertificates unread -> unread.gaps();
            case QuorumFinding.Unreadable unreadable -> List.of(unreadable.gap());
            case BrokerFinding _,
                    LogDirFinding _,
                    PartitionFinding _,
                    PlacementFinding _,
                    QuorumFinding _,
                    SettingFinding _,
                    TieredStorageFinding _,
                    TransactionFinding _ -> List.of();
        };
    }
}
