// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import io.quorate.deploy.AlertRule.Text;
import java.util.List;

/** The partition alerts of {@link PrometheusRules}. */
final class PartitionAlertRules {
    private PartitionAlertRules() {}

    static List<AlertRule> of(Selector selector) {
        return List.of(
                AlertRule.critical(
                        "KafkaPartitionsOffline",
                        selector.total("kafka_offline_partitions") + " > 0",
                        "1m",
                        new Text(
                                "{{ $value }} partitions have no leader: they cannot be read or written",
                                "Start the broker that the monitor names first, if its disk is intact: an empty one"
                                        + " can erase the other replicas. An unclean election loses records.")),
                AlertRule.critical(
                        "KafkaPartitionsUnderMinIsr",
                        selector.total("kafka_under_min_isr_partitions") + " > 0",
                        "2m",
                        new Text(
                                "{{ $value }} partitions refuse writes with acks=all",
                                "Restore their replicas, or reassign them. Lowering min.insync.replicas risks"
                                        + " acknowledged records.")),
                AlertRule.warning(
                        "KafkaPartitionsAtMinIsr",
                        selector.total("kafka_at_min_isr_partitions") + " > 0",
                        "10m",
                        new Text(
                                "{{ $value }} partitions will refuse writes if one more replica is lost",
                                "Do not restart any broker. Restore the missing replicas, or reassign them.")),
                AlertRule.warning(
                        "KafkaPartitionsUnderReplicated",
                        underReplicatedCondition(selector),
                        "15m",
                        new Text(
                                "{{ $value }} partitions have been under-replicated for longer than a restart takes",
                                "Read the monitor's diagnosis: a broker, a log dir, a throttle, or a replica far"
                                        + " behind.")),
                AlertRule.warning(
                        "KafkaIsrUnstable",
                        "rate(" + selector.series("kafka_isr_shrink_events_total", "topic=\"__total__\"")
                                + "[10m]) > 0",
                        "30m",
                        new Text(
                                "ISRs have kept shrinking for half an hour",
                                "Look for a slow disk, long JVM pauses or packet loss.")),
                AlertRule.warning(
                        "KafkaReassignmentLasts",
                        selector.total("kafka_reassigning_partitions") + " > 0",
                        "6h",
                        new Text(
                                "{{ $value }} partitions are still being moved",
                                "Check whether a throttle is too low, or whether the tool that moved them has died.")),
                AlertRule.warning(
                        "KafkaThrottleLeftBehind",
                        selector.series(
                                        "kafka_health_findings",
                                        "finding=\"throttles-left-behind\"",
                                        "severity=\"warning\"")
                                + " > 0",
                        "30m",
                        new Text(
                                "A replication throttle is set, but no reassignment is in progress",
                                "Remove it: replicas that fall behind cannot catch up under it.")));
    }

    static String underReplicatedCondition(Selector selector) {
        return selector.total("kafka_under_replicated_partitions") + " > 0";
    }
}
