// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import io.quorate.deploy.AlertRule.Text;
import io.quorate.internal.remedy.DiskRemedies;
import java.util.List;

/** The alerts of {@link PrometheusRules} for controllers, brokers and log dirs. */
final class NodeAlertRules {
    private static final String RELIEVE =
            "Plan the goal that the finding log-dirs-filling names. " + DiskRemedies.FREE_SPACE;

    private NodeAlertRules() {}

    static List<AlertRule> of(Selector selector) {
        return List.of(
                AlertRule.critical(
                        "KafkaQuorumUnavailable",
                        selector.series("kafka_quorum_available") + " == 0",
                        "1m",
                        new Text(
                                "The controller quorum has no leader, or is unreachable",
                                "No topics can be created, replicas moved or leaders elected, and other metrics"
                                        + " may be stale. If most controllers have lost their disks, restart no node, and see docs/on-call.md."
                                        + " Otherwise start controllers until a majority is running.")),
                AlertRule.warning(
                        "KafkaQuorumVoterLagging",
                        "sum without (state) (" + selector.series("kafka_quorum_voters", "state!=\"caught_up\"")
                                + ") > 0",
                        "2m",
                        new Text(
                                "{{ $value }} voters of the quorum are not caught up",
                                "Start or replace the controllers that are down. Do not restart one that is caught up.")),
                AlertRule.warning(
                        "KafkaBrokerOffline",
                        // The address changes when a broker registers again, or loses its registration.
                        "min without (host, port) (" + selector.series("kafka_broker_online") + ") == 0",
                        "2m",
                        new Text(
                                "Broker {{ $labels.broker_id }} is not online",
                                "Start it. " + DiskRemedies.BEFORE_START
                                        + " If the broker will not come back, move its replicas and unregister it.")),
                AlertRule.warning(
                        "KafkaBrokersMissing",
                        selector.series("kafka_cluster_brokers") + " < "
                                + selector.series("kafka_cluster_brokers_expected"),
                        "2m",
                        new Text(
                                "Only {{ $value }} brokers are online",
                                "Start the brokers that are missing. " + DiskRemedies.BEFORE_START)),
                AlertRule.critical(
                        "KafkaLogDirFailed",
                        selector.series("kafka_log_dir_online") + " == 0",
                        "1m",
                        new Text(
                                "Log dir {{ $labels.dir }} of broker {{ $labels.broker_id }} failed",
                                DiskRemedies.FAILED_LOG_DIR)),
                AlertRule.critical(
                        "KafkaLogDirFull",
                        selector.series("kafka_log_dir_usable_ratio") + " < 0.05",
                        "2m",
                        new Text(
                                "Log dir {{ $labels.dir }} of broker {{ $labels.broker_id }} has"
                                        + " {{ $value | humanizePercentage }} left",
                                "Act now: a full log dir takes all its replicas offline. " + RELIEVE)),
                AlertRule.warning(
                        "KafkaLogDirFilling",
                        fillingCondition(selector),
                        "10m",
                        new Text(
                                "Log dir {{ $labels.dir }} of broker {{ $labels.broker_id }} has"
                                        + " {{ $value | humanizePercentage }} left",
                                RELIEVE)));
    }

    static String fillingCondition(Selector selector) {
        return selector.series("kafka_log_dir_usable_ratio") + " < 0.15";
    }
}
