// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import io.quorate.cluster.Gap;
import io.quorate.problem.Problem;
import java.util.List;

/**
 * What adding partitions to a topic means for its consumers.
 *
 * @param text clauses to append to the description of the step, each preceded by a semicolon
 * @param streams those of the clauses that name a Kafka Streams application
 * @param stoppedGroups the groups that read the topic, and will be given offset 0 in its new partitions
 * @param runningGroups the groups that read the topic and cannot be given an offset, so that {@link Risk#SKIPPED_RECORDS} applies
 * @param unverified why further groups may read the topic; if the cause is a failure, that risk applies too
 */
public record GrowthWarning(
        String text,
        List<String> streams,
        List<String> stoppedGroups,
        List<String> runningGroups,
        List<Problem> unverified) {
    /** The warning for a topic without known consumers. */
    public static final GrowthWarning NONE = new GrowthWarning("", List.of());

    /** Copies the lists. */
    public GrowthWarning {
        streams = List.copyOf(streams);
        stoppedGroups = List.copyOf(stoppedGroups);
        runningGroups = List.copyOf(runningGroups);
        unverified = List.copyOf(unverified);
    }

    /**
     * Creates a warning that has not judged whether the groups can be given offsets, as at start-up, where no consent depends on that.
     *
     * @param text the clauses to append to the description of the step
     * @param streams those of the clauses that name a Kafka Streams application
     */
    public GrowthWarning(String text, List<String> streams) {
        this(text, streams, List.of(), List.of(), List.of());
    }

    /**
     * Whether a group cannot be given an offset, or a failure keeps groups from being read. Groups that ACLs hide do not count, or adding
     * partitions would need access to all groups.
     */
    boolean mayMakeGroupsSkipRecords() {
        return !runningGroups.isEmpty()
                || unverified.stream()
                        .anyMatch(problem -> problem instanceof Gap gap
                                && (gap.category() == Gap.Category.UNREACHABLE
                                        || gap.category() == Gap.Category.FAILED));
    }
}
