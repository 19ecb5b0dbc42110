// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import io.quorate.deploy.AlertRule.Text;
import java.util.List;

/**
 * The alerts of {@link PrometheusRules} for missing, stale or truncated health metrics, and for an overall status that is unknown or
 * critical.
 */
final class HealthAlertRules {
    private static final String STATUS = "kafka_health_status";
    private static final String AGE = "kafka_health_snapshot_age_seconds";

    private HealthAlertRules() {}

    static List<AlertRule> of(Selector selector) {
        return List.of(
                AlertRule.critical(
                        "KafkaHealthNotReported",
                        notReportedCondition(selector),
                        "5m",
                        new Text(
                                "No health metrics are reported for the cluster",
                                "Check whether the application that runs the monitor is up and is scraped."
                                        + " If the cluster was retired or renamed, silence this alert for a day, or remove the rules"
                                        + " that were generated for it.")),
                AlertRule.critical(
                        "KafkaHealthBlind",
                        selector.series(AGE) + " > 60",
                        "1m",
                        new Text(
                                "The monitor took its last snapshot {{ $value | humanizeDuration }} ago",
                                "Check the log and the threads of the application that runs the monitor.")),
                AlertRule.critical(
                        "KafkaHealthUnknown",
                        selector.series(STATUS, "status=\"unknown\"") + " == 1",
                        "2m",
                        new Text(
                                "The health of the cluster is unknown",
                                "Treat it as down until it responds. Check the brokers, the network and the"
                                        + " permissions of the monitor's principal.")),
                AlertRule.critical(
                        "KafkaHealthCritical",
                        criticalCondition(selector),
                        "5m",
                        new Text(
                                "The cluster is in a critical state",
                                "Read the findings of the monitor: each says what it means and what to do.")),
                AlertRule.info(
                        "KafkaMetricsLeftOut",
                        selector.series("kafka_health_series_left_out") + " > 0",
                        "1h",
                        new Text(
                                "{{ $value }} series of {{ $labels.metric }} are over the limit and not shown",
                                "Raise the limit in ClusterMetrics, or use only the totals.")));
    }

    /**
     * Rules for any cluster do not know which clusters should exist, so they miss those that were reported in the last day. A cluster
     * without a name is known by its job, because the other labels of a monitor can change with each restart.
     */
    private static String notReportedCondition(Selector selector) {
        String nothingReported = "absent(" + selector.series(AGE) + ")";
        if (!selector.equals(Selector.ANY_CLUSTER)) {
            return nothingReported;
        }
        return noLongerReported("cluster", selector.series(AGE, "cluster!=\"\"")) + " or "
                + noLongerReported("job", selector.series(AGE, "cluster=\"\"")) + " or on () " + nothingReported;
    }

    private static String noLongerReported(String label, String series) {
        return "(max by (" + label + ") (max_over_time(" + series + "[1d])) unless on (" + label + ") " + series + ")";
    }

    /** A failing cluster can alternate between critical and unknown. Unknown counts as critical until its own alert fires. */
    private static String criticalCondition(Selector selector) {
        String critical = "status=\"critical\"";
        return AlertRule.withStatus(
                "critical",
                selector.series(STATUS, critical) + " == 1 or ignoring (status) ("
                        + selector.recently(STATUS, critical, "3m")
                        + " and ignoring (status) " + selector.series(STATUS, "status=\"unknown\"") + " == 1 unless "
                        + selector.firing("KafkaHealthUnknown") + ")");
    }
}
