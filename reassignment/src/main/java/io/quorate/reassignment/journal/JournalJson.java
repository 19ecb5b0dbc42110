// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.journal;

import io.quorate.error.JournalException;
import io.quorate.internal.document.JsonInput;
import io.quorate.internal.document.JsonObject;
import io.quorate.internal.document.JsonTree;
import io.quorate.internal.json.JsonWriter;
import io.quorate.reassignment.plan.PartitionMove;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Converts journal records to and from single-line JSON objects. What any release wrote must stay readable. Used by
 * {@link FileJournal} and {@link TopicJournal}.
 */
final class JournalJson {

    private static final String PLAN_BEGUN = "plan-begun";
    private static final String PLANNED_MOVES = "planned-moves";
    private static final String INTENT = "intent";
    private static final String THROTTLE_PRE_IMAGE = "throttle-pre-image";
    private static final String THROTTLE_RATE = "throttle-rate";
    private static final String THROTTLE_LISTED = "throttle-listed";
    private static final String THROTTLE_WIDENED = "throttle-widened";
    private static final String THROTTLE_RESTORED = "throttle-restored";
    private static final String CORDON_PRE_IMAGE = "cordon-pre-image";
    private static final String CORDON_RESTORED = "cordon-restored";
    private static final String PHASE_ENTERED = "phase-entered";
    private static final String ENDED = "ended";

    private JournalJson() {}

    static String write(JournalRecord record) {
        return JsonWriter.line(json(record));
    }

    private static JsonObject json(JournalRecord record) {
        return switch (record) {
            case JournalRecord.PlanBegun plan ->
                type(PLAN_BEGUN)
                        .put("planId", plan.planId())
                        .put("clusterId", plan.clusterId())
                        .put("at", plan.begunAt())
                        .put("partitions", plan.partitions());
            case JournalRecord.PlannedMoves planned ->
                type(PLANNED_MOVES)
                        .put("topic", planned.topic())
                        .put("topicId", planned.topicId())
                        .put("moves", moves(planned.moves(), move -> new JsonObject()));
            case JournalRecord.Intent intent -> {
                var moves = moves(
                        intent.moves(),
                        move -> JsonObject.of("topic", move.partition().topic()));
                yield type(INTENT).put("action", intent.action()).put("moves", moves);
            }
            case JournalRecord.CordonPreImage image ->
                type(CORDON_PRE_IMAGE).put("nodeId", image.nodeId()).put("before", image.before());
            case JournalRecord.CordonRestored restored -> type(CORDON_RESTORED).put("nodeId", restored.nodeId());
            case JournalRecord.PhaseEntered entered ->
                type(PHASE_ENTERED).put("phase", entered.phase()).put("at", entered.at());
            case JournalRecord.Ended ended ->
                type(ENDED).put("outcome", ended.outcome()).put("at", ended.at());
            case JournalRecord.ThrottlePreImage image ->
                config(THROTTLE_PRE_IMAGE, image.resource(), image.key()).put("before", image.before());
            case JournalRecord.ThrottleRate rate -> type(THROTTLE_RATE).put("bytesPerSecond", rate.bytesPerSecond());
            case JournalRecord.ThrottleListed listed ->
                config(THROTTLE_LISTED, listed.resource(), listed.key()).put("replicas", listed.replicas());
            case JournalRecord.ThrottleWidened widened -> config(THROTTLE_WIDENED, widened.resource(), widened.key());
            case JournalRecord.ThrottleRestored restored ->
                config(THROTTLE_RESTORED, restored.resource(), restored.key());
        };
    }

    private static JsonObject type(String type) {
        return JsonObject.of("type", type);
    }

    private static JsonObject config(String type, ConfigResource resource, String key) {
        return type(type)
                .put("resource", resource.type())
                .put("name", resource.name())
                .put("key", key);
    }

    private static List<JsonObject> moves(List<PartitionMove> moves, Function<PartitionMove, JsonObject> begin) {
        return moves.stream()
                .map(move -> begin.apply(move)
                        .put("partition", move.partition().partition())
                        .put("from", move.from())
                        .put("to", move.to()))
                .toList();
    }

    /**
     * Reads a record.
     *
     * @throws JournalException if the text is not a valid record, or is of a kind that this version does not know
     */
    static JournalRecord read(String text, String where) {
        try {
            return record(JsonInput.parse(text), where);
        } catch (IOException | IllegalArgumentException | DateTimeException | ArithmeticException e) {
            throw new JournalException(
                    "Could not read the journal: " + where + " is corrupt: " + e.getMessage()
                            + ". Repair or remove it manually; the throttles that it records are not restored until then.",
                    e);
        }
    }

    private static JournalRecord record(JsonTree json, String where) {
        String type = text(json, "type");
        return switch (type) {
            case PLAN_BEGUN ->
                new JournalRecord.PlanBegun(
                        text(json, "planId"), text(json, "clusterId"), at(json), integer(json, "partitions"));
            case PLANNED_MOVES ->
                new JournalRecord.PlannedMoves(
                        text(json, "topic"), Uuid.fromString(text(json, "topicId")), readMoves(json, move -> json));
            case INTENT ->
                new JournalRecord.Intent(
                        JournalRecord.Intent.Action.valueOf(text(json, "action")), readMoves(json, move -> move));
            case THROTTLE_PRE_IMAGE ->
                new JournalRecord.ThrottlePreImage(
                        resource(json), text(json, "key"), json.optional("before", JsonTree::text));
            case THROTTLE_RATE ->
                new JournalRecord.ThrottleRate(json.get("bytesPerSecond").number());
            case THROTTLE_LISTED ->
                new JournalRecord.ThrottleListed(resource(json), text(json, "key"), text(json, "replicas"));
            case THROTTLE_WIDENED -> new JournalRecord.ThrottleWidened(resource(json), text(json, "key"));
            case THROTTLE_RESTORED -> new JournalRecord.ThrottleRestored(resource(json), text(json, "key"));
            case CORDON_PRE_IMAGE ->
                new JournalRecord.CordonPreImage(integer(json, "nodeId"), json.optional("before", JsonTree::text));
            case CORDON_RESTORED -> new JournalRecord.CordonRestored(integer(json, "nodeId"));
            case PHASE_ENTERED -> new JournalRecord.PhaseEntered(text(json, "phase"), at(json));
            case ENDED -> new JournalRecord.Ended(JournalRecord.Ended.Outcome.valueOf(text(json, "outcome")), at(json));
            default ->
                throw new JournalException(
                        "Could not read the journal: " + where + " has the record type \"" + type
                                + "\", which this version of Quorate does not know. Use the newer version that wrote it.",
                        null);
        };
    }

    private static String text(JsonTree json, String field) {
        return json.get(field).text();
    }

    private static int integer(JsonTree json, String field) {
        return json.get(field).integer();
    }

    private static Instant at(JsonTree json) {
        return json.get("at").parse(Instant::parse, "a timestamp");
    }

    private static ConfigResource resource(JsonTree json) {
        return new ConfigResource(ConfigResource.Type.valueOf(text(json, "resource")), text(json, "name"));
    }

    private static List<PartitionMove> readMoves(JsonTree json, Function<JsonTree, JsonTree> withTopic) {
        return json.get("moves")
                .list(move -> new PartitionMove(
                        new TopicPartition(text(withTopic.apply(move), "topic"), integer(move, "partition")),
                        move.get("from").list(JsonTree::integer),
                        move.get("to").list(JsonTree::integer)));
    }
}
