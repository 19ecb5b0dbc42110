// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.cluster.Gap;
import io.quorate.problem.Reason;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * A remark in the plan of a reset.
 *
 * @param partitions those without a commit that a note of the kind {@code NO_COMMIT} names; otherwise empty
 * @param unverified what planning could not check, if the note is about that
 */
record ResetNote(Kind kind, String text, Set<TopicPartition> partitions, Optional<Reason> unverified) {
    enum Kind {
        /** The group may have commits that could not be read. */
        HIDDEN_COMMITS,
        /** Partitions are not reset, because the group has no commit there. */
        NO_COMMIT,
        /** No decision depends on the note. */
        OTHER
    }

    static ResetNote of(String text) {
        return new ResetNote(Kind.OTHER, text, Set.of(), Optional.empty());
    }

    static ResetNote ofGap(Kind kind, String text, Gap gap) {
        return new ResetNote(kind, text, Set.of(), Optional.of(gap.withMessage(text)));
    }
}
