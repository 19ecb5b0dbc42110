// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal;

import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.ReleaseLine;
import java.util.Collection;
import java.util.List;

/**
 * Tells whether a change of release alters which ACLs are enforced. Nodes before Kafka 4.4 store an ACL whose host is a CIDR range, and
 * never match it. From 4.4 on they match it at every {@code metadata.version}, which only decides whether such an ACL may be created.
 * The observer reads the ACLs only for such a change, and the check {@code CIDR_ACLS} judges them.
 */
public final class CidrSupport {
    private static final ReleaseLine FIRST_LINE = new ReleaseLine(4, 4);

    private CidrSupport() {}

    public static boolean isIn(ReleaseLine line) {
        return line.isAtLeast(FIRST_LINE);
    }

    /**
     * Whether the target treats ranges differently from a node. Nodes of an unknown release count as older ones only if no release is
     * known, so that one unreadable controller does not turn a patch upgrade or a finalization into such a change.
     */
    public static boolean changesWith(KafkaVersion target, Era era, Collection<DetectedVersion> nodes) {
        boolean isInTarget = isIn(target.line());
        List<ReleaseLine> known =
                nodes.stream().flatMap(node -> node.line().stream()).toList();
        return era == Era.KRAFT
                && (known.isEmpty() ? isInTarget : known.stream().anyMatch(line -> isIn(line) != isInTarget));
    }
}
