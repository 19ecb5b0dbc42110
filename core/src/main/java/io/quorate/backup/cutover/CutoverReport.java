// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover;

import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Text;
import java.time.Instant;
import java.util.List;
import java.util.NoSuchElementException;
import org.apache.kafka.common.TopicPartition;

/**
 * The result of a cutover check: whether clients can switch to the target cluster. The report has one result for each rule. A rule is a
 * precondition for the switch, for example that all records are replicated.
 *
 * @param sourceClusterId the id of the source cluster
 * @param targetClusterId the id of the target cluster
 * @param observedAt the time at which the source or the target cluster was observed, whichever is earlier
 * @param items the result of each rule, in rule order
 * @param sampledPartitions the source's partitions that were not read whole in both clusters, in order. Even a green report does not rule
 *     out a gap between their samples. To compare every record, raise the observers' {@code sampleSize}, or check fewer topics at a time
 */
public record CutoverReport(
        String sourceClusterId,
        String targetClusterId,
        Instant observedAt,
        List<CutoverItem> items,
        List<TopicPartition> sampledPartitions) {
    /** Copies the lists. */
    public CutoverReport {
        items = List.copyOf(items);
        sampledPartitions = List.copyOf(sampledPartitions);
    }

    /**
     * {@return whether clients can cut over} Every rule must pass, unless the rule could not be verified and you accepted that with
     * {@link CutoverCheck.Builder#acceptUnknown(CutoverRule, String) acceptUnknown}.
     */
    public boolean isGreen() {
        return items.stream().allMatch(CutoverItem::isGreen);
    }

    /**
     * Returns the result of a rule.
     *
     * @param rule the rule
     * @return the item that holds the rule's result
     */
    public CutoverItem item(CutoverRule rule) {
        return items.stream()
                .filter(item -> item.rule() == rule)
                .findFirst()
                .orElseThrow(() -> new NoSuchElementException("The report has no item for " + rule));
    }

    /** {@return the items that block the cutover} */
    public List<CutoverItem> obstacles() {
        return items.stream().filter(item -> !item.isGreen()).toList();
    }

    /** {@return a human-readable report: a heading, followed by each item, and by the partitions that were only sampled} */
    public String describe() {
        return Text.printable("Cut-over from " + sourceClusterId + " to " + targetClusterId) + ", observed at "
                + observedAt + ": "
                + (isGreen() ? "clients can switch to the target" : "do not switch clients yet") + "\n"
                + items.stream().map(CutoverItem::describe).collect(Lines.joiningBlocks())
                + (sampledPartitions.isEmpty()
                        ? ""
                        : "\nNot every record was compared in " + Text.list(sampledPartitions)
                                + ", so a gap between the samples can go unnoticed. To compare more, raise sampleSize.");
    }
}
