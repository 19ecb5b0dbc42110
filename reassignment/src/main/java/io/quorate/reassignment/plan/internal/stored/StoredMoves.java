// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.stored;

import io.quorate.internal.document.JsonObject;
import io.quorate.internal.document.JsonParts;
import io.quorate.internal.document.JsonTree;
import io.quorate.internal.planning.StoredPlanJson;
import io.quorate.reassignment.plan.PartitionMove;
import java.util.List;

/** Writes and reads the moves in the JSON of a plan. This is a stored format. */
public final class StoredMoves {
    private StoredMoves() {}

    public static JsonObject write(PartitionMove move) {
        return JsonParts.partition(move.partition()).put("from", move.from()).put("to", move.to());
    }

    public static List<PartitionMove> read(StoredPlanJson stored, String fieldName) {
        return stored.list(fieldName, PartitionMove.class, StoredMoves::readMove);
    }

    private static PartitionMove readMove(JsonTree move) {
        return new PartitionMove(
                StoredPlanJson.toPartition(move),
                move.get("from").list(JsonTree::integer),
                move.get("to").list(JsonTree::integer));
    }
}
