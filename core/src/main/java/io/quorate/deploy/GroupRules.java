// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import io.quorate.deploy.AlertRule.Text;
import java.util.List;

/** Alerts for consumer groups: by what they do, since no number of offsets is too many for all. */
final class GroupRules {
    private GroupRules() {}

    static List<AlertRule> of(Selector in) {
        return List.of(
                AlertRule.warning(
                        "KafkaGroupStalled",
                        in.series("kafka_group_status", "status=\"stalled\"") + " == 1",
                        "10m",
                        new Text(
                                "Group {{ $labels.group }} has members but is not committing offsets, although"
                                        + " records are arriving",
                                "Look for a record that it cannot process, or for a processing step that hangs.")),
                AlertRule.warning(
                        "KafkaGroupStopped",
                        in.series("kafka_group_status", "status=\"stopped\"") + " == 1",
                        "10m",
                        new Text(
                                "Group {{ $labels.group }} has lag and no members",
                                "Start its application if it is down. A running job may have no members, and a small lag may be only transaction markers.")),
                AlertRule.info(
                        "KafkaGroupRewound",
                        in.series("kafka_group_status", "status=\"rewound\"") + " == 1",
                        "0m",
                        new Text(
                                "The committed offsets of group {{ $labels.group }} moved backwards",
                                "It is reprocessing records. Check whether its offsets were reset on purpose.")));
    }
}
