// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.cluster.Observed;
import io.quorate.internal.document.JsonObject;
import io.quorate.internal.document.JsonParts;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.result.ResultJson;
import io.quorate.internal.topic.ByPartition;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;

/** Writes groups and resets as {@code docs/json.md} describes them. */
final class GroupJson {
    private GroupJson() {}

    static <T> String all(Observed<Map<String, T>> groups, Function<T, JsonObject> json) {
        return JsonWriter.lines(JsonParts.observed(groups, byId -> JsonParts.sortedObject(byId, json)));
    }

    static JsonObject group(ConsumerGroup group) {
        return JsonObject.of("groupId", group.groupId())
                .put("type", group.type().name())
                .put("state", group.phase().name())
                .put("members", group.members())
                .put("lag", group.lag().map(GroupJson::sum))
                .put(
                        "partitions",
                        JsonParts.observed(
                                group.partitions(),
                                all -> all.entrySet().stream()
                                        .sorted(Map.Entry.comparingByKey(ByPartition.ORDER))
                                        .map(entry -> partition(entry.getKey(), entry.getValue()))
                                        .toList()));
    }

    static JsonObject description(GroupDescription group) {
        return JsonObject.of("groupId", group.groupId())
                .put("type", group.type().name())
                .put("state", group.phase().name())
                .put("coordinator", group.coordinator())
                .put(
                        "members",
                        JsonParts.array(
                                group.members(),
                                member -> JsonObject.of("memberId", member.memberId())
                                        .put("instanceId", member.instanceId())
                                        .put("clientId", member.clientId())
                                        .put("host", member.host())
                                        .put("rack", member.rack())
                                        .put("assignment", JsonParts.partitions(member.assignment()))));
    }

    static String result(ResetResult result) {
        return JsonWriter.lines(ResultJson.begin(result)
                .put("groupId", result.plan().request().groupId())
                .put("applied", JsonParts.array(result.applied(), GroupJson::change))
                .put("problems", JsonParts.array(result.problems(), GroupJson::problem)));
    }

    private static JsonObject sum(LagSum lag) {
        return JsonObject.of("offsets", lag.offsets())
                .put("exact", lag.isExact())
                .put("lost", lag.lost())
                .put("withoutCommit", lag.withoutCommit())
                .put("unknown", lag.unknown())
                .put("beyondEnd", lag.beyondEnd());
    }

    // The metadata of a commit is left out: applications put anything there.
    private static JsonObject partition(TopicPartition name, GroupPartition partition) {
        JsonObject json =
                JsonParts.partition(name).put("committed", partition.commit().map(CommittedOffset::offset));
        return switch (partition.lag()) {
            case PartitionLag.Lag known -> json.put("status", "LAG").put("lag", known.offsets());
            case PartitionLag.BelowLogStart below ->
                json.put("status", "BELOW_LOG_START")
                        .put("lag", below.remaining())
                        .put("lost", below.lost());
            case PartitionLag.BeyondLogEnd beyond ->
                json.put("status", "BEYOND_LOG_END").put("missing", beyond.missing());
            case PartitionLag.EndUnknown unknown ->
                json.put("status", "END_UNKNOWN").put("gaps", JsonParts.gaps(List.of(unknown.gap())));
            case PartitionLag.NoCommit _ -> json.put("status", "NO_COMMIT");
        };
    }

    static JsonObject change(OffsetChange change) {
        return JsonParts.partition(change.partition())
                .put("from", change.from())
                .put("to", change.to())
                .put("logStart", change.logStart())
                .put("logEnd", change.logEnd());
    }

    static JsonObject problem(ResetProblem problem) {
        return JsonObject.of("kind", problem.category().name())
                .put("subject", problem.subject().text())
                .put("detail", problem.detail());
    }
}
