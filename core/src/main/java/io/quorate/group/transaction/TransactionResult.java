// SPDX-License-Identifier: Apache-2.0
package io.quorate.group.transaction;

import io.quorate.cluster.Gap;
import io.quorate.internal.document.JsonParts;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.result.ResultJson;
import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Repeats;
import io.quorate.result.OperationResult;
import java.util.List;

/**
 * The result of applying a {@link TransactionPlan}, which aborts transactions.
 *
 * @param ended the transactions that were aborted or had already completed
 * @param left the reasons why the other transactions were not aborted. If problems in the plan prevented it from being applied, the list
 *     has one entry for each problem, rather than one for each transaction
 * @param changed whether this call has aborted any; a transaction that had already completed is no change
 */
public record TransactionResult(List<OpenTransaction> ended, List<Gap> left, Changed changed)
        implements OperationResult {
    /** Copies the lists. */
    public TransactionResult {
        ended = List.copyOf(ended);
        left = List.copyOf(left);
    }

    /** {@return whether every transaction in the plan has ended} */
    public boolean isComplete() {
        return left.isEmpty();
    }

    @Override
    public boolean isSuccess() {
        return isComplete();
    }

    @Override
    public List<Gap> problems() {
        return left;
    }

    @Override
    public String describe() {
        return "Transactions ended: " + ended.size()
                + String.join(
                        "",
                        Repeats.similar(
                                left,
                                gap -> gap.subject().text(),
                                gap -> Lines.next("  not ended: " + gap.describe())));
    }

    /**
     * {@return the result as a JSON object with {@code success}, {@code text}, {@code ended} and {@code left}} See {@code docs/json.md}.
     */
    @Override
    public String toJson() {
        return JsonWriter.lines(ResultJson.begin(this)
                .put("ended", JsonParts.array(ended, TransactionPlan::json))
                .put("left", JsonParts.gaps(left)));
    }
}
