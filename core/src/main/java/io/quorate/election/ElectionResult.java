// SPDX-License-Identifier: Apache-2.0
package io.quorate.election;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.document.JsonObject;
import io.quorate.internal.document.JsonParts;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.result.ResultJson;
import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Repeats;
import io.quorate.internal.topic.ByPartition;
import io.quorate.internal.topic.InternalTopics;
import io.quorate.result.OperationResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;

/** The result of a leader election: the elected leaders, and the reason for each failure. Immutable. */
public final class ElectionResult implements OperationResult {
    private final Map<TopicPartition, Integer> elected;
    private final Set<TopicPartition> notNeeded;
    private final List<Gap> failures;
    private final Map<TopicPartition, Long> ends;
    private final Observed<Map<String, Map<TopicPartition, Long>>> beyondEnd;
    private final ElectionType type;
    private final List<Gap> unverified;

    ElectionResult(
            ElectionType type,
            Map<TopicPartition, Integer> elected,
            Set<TopicPartition> notNeeded,
            List<Gap> failures,
            Map<TopicPartition, Long> ends,
            Observed<Map<String, Map<TopicPartition, Long>>> commits) {
        this.type = type;
        this.elected = ByPartition.sorted(elected);
        this.notNeeded = Set.copyOf(notNeeded);
        this.failures = List.copyOf(failures);
        this.ends = ByPartition.sorted(ends);
        this.beyondEnd = commits.map(byGroup -> {
            Map<String, Map<TopicPartition, Long>> beyond = new TreeMap<>();
            byGroup.forEach((group, offsets) -> {
                Map<TopicPartition, Long> some = new HashMap<>(offsets);
                some.entrySet()
                        .removeIf(commit -> commit.getValue() <= ends.getOrDefault(commit.getKey(), Long.MAX_VALUE));
                if (!some.isEmpty()) {
                    beyond.put(group, ByPartition.sorted(some));
                }
            });
            return Collections.unmodifiableMap(beyond);
        });
        this.unverified = beyondEnd.gaps();
    }

    private ElectionResult(ElectionResult other, List<Gap> unverified) {
        this.type = other.type;
        this.elected = other.elected;
        this.notNeeded = other.notNeeded;
        this.failures = other.failures;
        this.ends = other.ends;
        this.beyondEnd = other.beyondEnd;
        this.unverified = List.copyOf(unverified);
    }

    /** For a preferred election, whose {@link #commitsBeyondEnd()} has no gaps. */
    ElectionResult withUnverified(List<Gap> gaps) {
        return new ElectionResult(this, gaps);
    }

    static ElectionResult of(Map<TopicPartition, Integer> elected, Set<TopicPartition> notNeeded, List<Gap> failures) {
        return new ElectionResult(
                ElectionType.PREFERRED, elected, notNeeded, failures, Map.of(), Observed.present(Map.of()));
    }

    /** {@return the new leader of each partition that got one, as a broker reported it afterwards} */
    public Map<TopicPartition, Integer> elected() {
        return elected;
    }

    /** {@return the partitions that needed no election} */
    public Set<TopicPartition> notNeeded() {
        return notNeeded;
    }

    /**
     * {@return the elections that were refused, failed or could not be confirmed} Before an unclean election, Quorate moves the chosen
     * replica to the front of the replica list if needed, and it restores the original order afterwards. If Quorate could not restore the
     * order of a partition, that partition is listed here too.
     */
    public List<Gap> failures() {
        return failures;
    }

    /** {@return the end offset of each log just after an unclean election; offsets that could not be read are omitted} */
    public Map<TopicPartition, Long> endOffsets() {
        return ends;
    }

    /**
     * {@return the committed offsets that are greater than the {@link #endOffsets()}, by group id} The groups that committed these offsets
     * have read records that are now lost. Reset their offsets, because the groups could otherwise skip new records. A group or an end
     * offset that could not be read is reported as a {@link Gap}. Such a failed read does not make the election a failure. After a
     * preferred election, the map is empty.
     *
     * <p>The end offsets are read after the election, and producers that were waiting may already have written past a group's commit. So
     * a partition whose log has changed since planning has a gap, which names the groups to check. Stop the producers before the election
     * to avoid it.
     */
    public Observed<Map<String, Map<TopicPartition, Long>>> commitsBeyondEnd() {
        return beyondEnd;
    }

    @Override
    public boolean isSuccess() {
        return failures.isEmpty();
    }

    @Override
    public List<Gap> problems() {
        return failures;
    }

    @Override
    public Changed changed() {
        return Changed.of(
                elected.size()
                        + failures.stream().filter(ReplicaOrder::isLeftChanged).count(),
                failures);
    }

    /**
     * {@return the gaps of {@link #commitsBeyondEnd()}, or the partitions for which the controller could not be asked whether they need a
     * preferred election}
     */
    @Override
    public List<Gap> unverified() {
        return unverified;
    }

    @Override
    public String describe() {
        List<String> lines = new ArrayList<>();
        lines.add("Leaders elected: " + elected.size() + "; no election needed: " + notNeeded.size() + ".");
        lines.addAll(Repeats.similar(
                failures, gap -> gap.subject().text(), gap -> "Failed: " + gap.subject() + ": " + gap.cause()));
        String blocked =
                InternalTopics.consumerImpact(elected.keySet()) + InternalTopics.producerImpact(elected.keySet());
        if (type == ElectionType.UNCLEAN && !blocked.isEmpty()) {
            lines.add("A new leader starts as the only in-sync replica. While that is below min.insync.replicas:"
                    + blocked + " If health() reports partitions-under-min-isr, follow its remedy.");
        }
        beyondEnd
                .orElse(Map.of())
                .forEach((group, offsets) -> offsets.forEach((partition, offset) -> lines.add("Group " + group
                        + " has committed offset " + offset + " in " + partition + ", which now ends at "
                        + ends.get(partition) + ". Reset it with groupChanges(), or it can skip new records.")));
        if (type == ElectionType.PREFERRED) {
            lines.addAll(Repeats.similar(
                    unverified,
                    gap -> gap.subject().text(),
                    gap -> "Not verified: " + gap.subject() + ": " + gap.cause()));
        }
        beyondEnd
                .gaps()
                .forEach(gap -> lines.add(
                        "The list of offsets committed beyond the new log end may be incomplete. Could not read "
                                + gap.describe()));
        return Lines.join(Repeats.same(lines));
    }

    /** {@return the result as JSON, with {@code elected}, {@code notNeeded}, {@code failures} and {@code commitsBeyondEnd}} */
    @Override
    public String toJson() {
        return JsonWriter.lines(ResultJson.begin(this)
                .put(
                        "elected",
                        JsonParts.array(
                                elected.entrySet(),
                                leader -> JsonParts.partition(leader.getKey())
                                        .put("leader", leader.getValue())
                                        .put("endOffset", Optional.ofNullable(ends.get(leader.getKey())))))
                .put("notNeeded", JsonParts.partitions(notNeeded))
                .put("failures", JsonParts.gaps(failures))
                .put("commitsBeyondEnd", json(beyondEnd)));
    }

    @Override
    public String toString() {
        return describe();
    }

    static JsonObject json(Observed<Map<String, Map<TopicPartition, Long>>> commits) {
        return JsonParts.observed(
                commits,
                byGroup -> JsonParts.sortedObject(
                        byGroup,
                        offsets -> JsonParts.array(
                                ByPartition.sorted(offsets).entrySet(),
                                commit -> JsonParts.partition(commit.getKey()).put("offset", commit.getValue()))));
    }
}
