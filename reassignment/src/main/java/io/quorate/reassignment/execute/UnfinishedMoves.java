// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.reassignment.execute.ReassignmentResult.Unfinished;
import io.quorate.reassignment.internal.moves.MoveTable;
import io.quorate.reassignment.progress.MoveState;
import java.util.List;
import java.util.stream.IntStream;

/** Lists the moves that are not done, for the result of a {@link ReassignmentRun}. */
final class UnfinishedMoves {
    private static final int MOST_UNFINISHED = 1_000;

    private UnfinishedMoves() {}

    static List<Unfinished> of(MoveTable table) {
        return IntStream.range(0, table.size())
                .filter(move -> table.state(move) != MoveState.DONE)
                .limit(MOST_UNFINISHED)
                .mapToObj(move -> new Unfinished(table.partition(move), table.state(move), table.detail(move)))
                .toList();
    }
}
