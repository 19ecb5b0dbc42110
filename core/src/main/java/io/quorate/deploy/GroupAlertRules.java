// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import io.quorate.deploy.AlertRule.Text;
import java.util.List;

/**
 * The alerts of {@link PrometheusRules} for consumer groups. They are based on a group's behavior, because no lag threshold suits all
 * groups.
 */
final class GroupAlertRules {
    private static final String STATUS = "kafka_group_status";
    private static final String STALLED = "KafkaGroupStalled";
    private static final String STOPPED = "KafkaGroupStopped";

    private GroupAlertRules() {}

    static List<AlertRule> of(Selector selector) {
        return List.of(
                AlertRule.warning(
                        STALLED,
                        stuckCondition(selector, "stalled", STALLED, STOPPED),
                        "10m",
                        new Text(
                                "Group {{ $labels.group }} has lag and is not committing offsets",
                                "Look for a record that it cannot process, a processing step that hangs, or an application that keeps crashing.")),
                AlertRule.warning(
                        STOPPED,
                        stuckCondition(selector, "stopped", STOPPED, STALLED),
                        "10m",
                        new Text(
                                "Group {{ $labels.group }} has lag, and no members that make progress",
                                "Start its application if it is down. If it keeps crashing, look for a record that it cannot process."
                                        + " A running job may have no members, and a small lag may be only transaction markers.")),
                AlertRule.warning(
                        "KafkaGroupLosingRecords",
                        "max_over_time(" + selector.series("kafka_group_losing_records") + "[15m]) == 1",
                        "0m",
                        new Text(
                                "Group {{ $labels.group }} lost records: they were deleted before it had consumed them",
                                "Unless the topic was purged on purpose, raise its retention, then add consumers or make them faster.")),
                AlertRule.info(
                        "KafkaGroupRewound",
                        selector.series(STATUS, "status=\"rewound\"") + " == 1",
                        "0m",
                        new Text(
                                "The committed offsets of group {{ $labels.group }} moved backwards",
                                "It is reprocessing records. Check whether its offsets were reset on purpose.")));
    }

    /**
     * A crash loop alternates between stalled and stopped, so both count, as does a short time without a known status. The alert that
     * fires first stays until the group recovers, and keeps the other quiet. Six minutes are more than half the hold, so one of the two
     * fires whatever the rhythm.
     */
    private static String stuckCondition(Selector selector, String status, String alert, String other) {
        String stuck = selector.recently(STATUS, "status=~\"stalled|stopped\"", "3m") + " unless ignoring (status) "
                + selector.series(STATUS, "status!~\"stalled|stopped|unknown\"") + " == 1";
        String first =
                selector.recently(STATUS, "status=\"" + status + "\"", "6m") + " unless " + selector.firing(other);
        return AlertRule.withStatus(status, "(" + stuck + ") and (" + selector.firing(alert) + " or (" + first + "))");
    }
}
