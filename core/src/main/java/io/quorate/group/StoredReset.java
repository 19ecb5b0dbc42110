// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.cluster.Observed;
import io.quorate.internal.admin.PlanOrigin;
import io.quorate.internal.document.JsonObject;
import io.quorate.internal.document.JsonParts;
import io.quorate.internal.document.JsonTree;
import io.quorate.internal.planning.StoredPlanJson;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Writes a reset plan as JSON and reads it back. The JSON keeps the planned offsets and what they were checked against, but not the target
 * that they came from. This class also adjusts a plan, right before it is applied, to what retention and the group have done since.
 */
final class StoredReset {
    static final String KIND = "offset reset";

    private StoredReset() {}

    static JsonObject addDetails(ResetPlan plan, JsonObject json) {
        ResetRequest request = plan.request();
        ResetBasis basis = plan.basis();
        PlanOrigin origin = basis.origin().orElse(PlanOrigin.UNKNOWN);
        boolean awaitsStop = plan.isExecutable()
                ? basis.awaitsStop()
                : plan.needsOnlyAStop() && basis.origin().isPresent();
        return json.put("format", StoredPlanJson.FORMAT)
                .put("clusterId", origin.clusterId())
                .put("topicIds", origin.topicIds())
                .put("groupId", request.groupId())
                .put("awaitsStop", awaitsStop)
                .put("followsLogStart", followsLogStart(request))
                .put("namesPartitions", !request.partitions().isEmpty())
                .put("partitionCounts", new TreeMap<>(basis.partitionCounts()))
                .put("createGroup", request.mayCreate())
                .put("allowUncheckedOffsets", request.allowsUnchecked())
                .put(
                        "changes",
                        JsonParts.array(
                                plan.changes(),
                                change -> GroupJson.change(change)
                                        .put(
                                                "leaderEpoch",
                                                Optional.ofNullable(
                                                        basis.leaderEpochs().get(change.partition())))
                                        .put(
                                                "acknowledged",
                                                Optional.of(basis.acknowledged(change.partition()))
                                                        .filter(count -> count > 0))))
                .put("problems", JsonParts.array(plan.problems(), GroupJson::problem))
                .put("notes", plan.notes())
                .put("text", plan.describe());
    }

    static ResetPlan read(StoredPlanJson json) {
        Map<TopicPartition, Long> targets = new HashMap<>();
        Map<TopicPartition, Long> acknowledged = new HashMap<>();
        Map<TopicPartition, Integer> leaderEpochs = new HashMap<>();
        List<OffsetChange> changes = json.list("changes", OffsetChange.class, found -> {
            TopicPartition partition = StoredPlanJson.toPartition(found);
            long to = found.get("to").number();
            targets.put(partition, to);
            found.optional("acknowledged", JsonTree::number).ifPresent(count -> acknowledged.put(partition, count));
            found.optional("leaderEpoch", JsonTree::integer).ifPresent(epoch -> leaderEpochs.put(partition, epoch));
            return new OffsetChange(
                    partition,
                    StoredPlanJson.toOptionalOffset(found.get("from")),
                    to,
                    found.get("logStart").number(),
                    found.get("logEnd").number());
        });

        ResetRequest.Builder request =
                ResetRequest.builder(json.get("groupId").text(), new ResetTarget.Offsets(targets));
        if (Boolean.TRUE.equals(json.get("followsLogStart").value())) {
            request.outOfRange(ResetRequest.OutOfRange.CLAMP);
        }
        if (Boolean.TRUE.equals(json.get("namesPartitions").value())) {
            request.partitions(targets.keySet());
        }
        if (json.booleanField("createGroup")) {
            request.createGroup();
        }
        if (json.booleanField("allowUncheckedOffsets")) {
            request.allowUncheckedOffsets();
        }
        PlanOrigin origin = new PlanOrigin(json.get("clusterId").text(), json.topicIds());
        Map<String, Integer> partitionCounts = json.get("partitionCounts")
                .mapIfPresent(counts -> counts.fields(JsonTree::integer))
                .orElse(Map.of());
        return new ResetPlan(
                request.build(),
                new ResetBasis(Optional.of(origin), acknowledged, partitionCounts, leaderEpochs, json.awaitsStop()),
                changes,
                List.of(),
                json.get("notes")
                        .list(note -> ResetNotes.parse(json.get("groupId").text(), note.text())));
    }

    private static boolean followsLogStart(ResetRequest request) {
        return request.target() instanceof ResetTarget.Earliest
                || request.outOfRange() == ResetRequest.OutOfRange.CLAMP;
    }

    /** Raises the targets that retention has passed to the start of the log, if the request allows that. It skips only deleted records. */
    static ResetPlan afterRetention(ResetPlan plan, ResetObservation observed) {
        if (!followsLogStart(plan.request())) {
            return plan;
        }
        List<OffsetChange> changes = plan.changes().stream()
                .map(change -> Optional.ofNullable(observed.logs().get(change.partition()))
                        .flatMap(Observed::value)
                        .filter(log -> log.start() > change.to())
                        .map(log -> new OffsetChange(
                                change.partition(), change.from(), log.start(), log.start(), log.end()))
                        .orElse(change))
                .toList();
        return new ResetPlan(plan.request(), plan.basis(), changes, plan.problems(), plan.typedNotes());
    }

    /** Adjusts a plan that was stored while its group had members, so that each change starts at the offset where the group has stopped. */
    static ResetPlan afterStop(ResetPlan plan, ResetObservation observed) {
        boolean rewinds = plan.changes().stream().anyMatch(change -> change.readAgain() > 0);
        boolean skips = plan.changes().stream().anyMatch(change -> change.skipped() > 0);
        List<OffsetChange> changes = new ArrayList<>();
        List<ResetNote> notes = new ArrayList<>(plan.typedNotes());
        Map<TopicPartition, Long> acknowledged = new HashMap<>();
        for (OffsetChange change : plan.changes()) {
            TopicPartition partition = change.partition();
            long commit = observed.commits().orElse(Map.of()).getOrDefault(partition, -1L);
            Optional<ResetObservation.Range> log =
                    Optional.ofNullable(observed.logs().get(partition)).flatMap(Observed::value);
            long acknowledgedNow = log.map(ResetObservation.Range::acknowledged).orElse(0L);
            // The commit is -1 if there is none. Being past the target is expected if the plan rewinds any partition.
            boolean isPastTarget = !rewinds && commit + acknowledgedNow > change.to();
            if (commit < plan.basis().commitAtPlanning(change).orElse(0) || (isPastTarget && !skips)) {
                // Keep the change as planned, so that the check before the write refuses it if the commit has moved:
                // either the commit went back, or a plan that showed no effect would now rewind the group.
                changes.add(change);
                acknowledged.put(partition, plan.basis().acknowledged(partition));
            } else if (isPastTarget) {
                // The plan only skips records, and the group is already past the target: do not rewind it.
                notes.add(ResetNote.of(partition + " stays at " + commit + ": the group has read past " + change.to()));
            } else {
                changes.add(new OffsetChange(
                        partition,
                        OptionalLong.of(commit + acknowledgedNow),
                        change.to(),
                        change.logStart(),
                        log.map(ResetObservation.Range::end).orElse(change.logEnd())));
                acknowledged.put(partition, acknowledgedNow);
            }
        }
        if (plan.request().partitions().isEmpty()) {
            Set<TopicPartition> planned =
                    plan.changes().stream().map(OffsetChange::partition).collect(Collectors.toSet());
            Set<String> topics = planned.stream().map(TopicPartition::topic).collect(Collectors.toSet());
            observed.commits().orElse(Map.of()).forEach((partition, commit) -> {
                if (topics.contains(partition.topic()) && !planned.contains(partition)) {
                    notes.add(ResetNote.of(partition + " stays at " + commit + ": the plan does not include it"));
                }
            });
        }
        return new ResetPlan(plan.request(), plan.basis().withAcknowledged(acknowledged), changes, List.of(), notes);
    }
}
