// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import io.quorate.cluster.Observed;
import io.quorate.health.group.GroupHealth;
import io.quorate.health.group.GroupStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Turns changes in the status of consumer groups into events for listeners. {@link MonitorCycle} calls it at each poll that reached the
 * cluster. Not thread-safe.
 */
final class GroupDiffer {
    /** By group id, the last status other than {@code UNKNOWN}. */
    private final Map<String, GroupStatus> lastKnownStatuses = new HashMap<>();

    /**
     * Remembers each group's status, and returns an event for each group whose status differs from the remembered one. A status of
     * {@code UNKNOWN} is ignored. A new group is compared with {@code OK}, so it causes an event only if it is not OK.
     */
    List<HealthEvent> updateAndListChanges(Observed<Map<String, GroupHealth>> groups, Instant at) {
        List<HealthEvent> events = new ArrayList<>();
        Map<String, GroupHealth> current = groups.orElse(Map.of());
        if (groups.isComplete()) {
            // Only a complete list proves that a missing group was deleted.
            lastKnownStatuses.keySet().retainAll(current.keySet());
        }
        current.forEach((id, group) -> {
            if (group.status() == GroupStatus.UNKNOWN) {
                return;
            }
            GroupStatus remembered = lastKnownStatuses.put(id, group.status());
            GroupStatus previousStatus = remembered == null ? GroupStatus.OK : remembered;
            if (previousStatus != group.status()) {
                events.add(new HealthEvent.GroupStatusChanged(at, id, previousStatus, group.status(), group.reason()));
            }
        });
        return events;
    }
}
