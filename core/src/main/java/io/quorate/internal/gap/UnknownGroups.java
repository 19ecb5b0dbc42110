// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.gap;

import io.quorate.cluster.Gap;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.Collection;
import java.util.Optional;

/**
 * Builds and recognizes the gap for groups of a type that is newer than kafka-clients or Quorate. A listing of all types of groups adds the
 * gap, and restore plans recognize it. Backups store its subject, so the subject must not change.
 */
public final class UnknownGroups {
    private static final Subject SUBJECT = new Subject.Other("groups of an unknown type");

    private UnknownGroups() {}

    /**
     * Returns the gap for these groups. Its cause is worded so that {@link Gap#needsNewerClient()} holds: the groups exist, so a backup
     * without them is partial.
     */
    public static Gap gapFor(Collection<String> ids) {
        return new Gap(
                Gap.Category.UNSUPPORTED,
                Reason.of(
                        Problem.Kind.UNSUPPORTED,
                        SUBJECT,
                        "needs kafka-clients and Quorate releases that can read "
                                + Text.named(
                                        "group",
                                        ids.stream().map(Text::printable).toList())),
                Optional.empty(),
                true);
    }

    public static boolean isUnknownGroupsGap(Gap gap) {
        return gap.subject().equals(SUBJECT);
    }
}
