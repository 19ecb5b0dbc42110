// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import io.quorate.deploy.AlertRule.Text;
import java.util.List;

/**
 * The alert of {@link PrometheusRules} for each finding that needs action and has no alert of its own. The rule names the findings that it
 * leaves out, so a new kind of finding fires it without a change to the rules.
 */
final class FindingAlertRules {
    private static final String FINDINGS = "kafka_health_findings";

    /** The findings that always meet the condition of another alert, which says more. */
    private static final List<String> WITH_OWN_ALERT = List.of(
            "cluster-unreachable",
            "quorum-unreadable",
            "quorum-without-leader",
            "quorum-degraded",
            "brokers-missing",
            "racks-missing",
            "partitions-offline",
            "partitions-under-min-isr",
            "partitions-at-min-isr",
            "log-dirs-failed",
            "throttles-left-behind");

    private FindingAlertRules() {}

    static List<AlertRule> of(Selector selector) {
        return List.of(AlertRule.warning(
                "KafkaHealthFinding",
                condition(selector),
                "10m",
                new Text(
                        "The monitor reports {{ $labels.finding }}",
                        "Read that finding of the monitor: it says what is affected and what to do."
                                + " docs/health.md lists all findings.")));
    }

    /**
     * The severity is dropped, so that a finding which changes it neither restarts the hold nor ends the alert. Two findings can exist
     * without their own alerts: a policy may ask for more free space than the alert does, and a replica that a reassignment has added can
     * make up for the number of those that are out of sync.
     */
    private static String condition(Selector selector) {
        String withoutOwnAlert = "finding!~\"" + String.join("|", WITH_OWN_ALERT) + "\"";
        return "max without (severity) (" + selector.series(FINDINGS, "severity!=\"info\"", withoutOwnAlert) + ") > 0"
                + exceptWhile(selector, "log-dirs-filling", NodeAlertRules.fillingCondition(selector))
                + exceptWhile(
                        selector,
                        "partitions-under-replicated",
                        PartitionAlertRules.underReplicatedCondition(selector));
    }

    /** Returns a clause that leaves out the finding of each monitor for which the condition of the finding's own alert holds. */
    private static String exceptWhile(Selector selector, String finding, String ownCondition) {
        return " unless ignoring (severity) (" + selector.series(FINDINGS, "finding=\"" + finding + "\"")
                + " and ignoring (finding, severity, broker_id, dir, topic) " + ownCondition + ")";
    }
}
