// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

/**
 * A Prometheus alerting rule.
 *
 * @param name the name of the alert
 * @param condition the PromQL expression that must hold
 * @param hold how long it must hold before the alert fires, for example {@code 2m}
 * @param severity {@code critical}: act at once; {@code warning}: act today; {@code info}: no action is needed
 * @param text the annotations
 */
record AlertRule(String name, String condition, String hold, String severity, Text text) {
    /**
     * The annotations of an alert.
     *
     * @param summary the problem, with values
     * @param action what to do
     */
    record Text(String summary, String action) {}

    static AlertRule critical(String name, String condition, String hold, Text text) {
        return new AlertRule(name, condition, hold, "critical", text);
    }

    static AlertRule warning(String name, String condition, String hold, Text text) {
        return new AlertRule(name, condition, hold, "warning", text);
    }

    static AlertRule info(String name, String condition, String hold, Text text) {
        return new AlertRule(name, condition, hold, "info", text);
    }

    /** Gives the result a constant label {@code status}, because each change of a label would restart the hold. */
    static String withStatus(String status, String condition) {
        return "label_replace(" + condition + ", \"status\", \"" + status + "\", \"status\", \".*\")";
    }

    YamlMap yaml() {
        return new YamlMap()
                .put("alert", name)
                .put("expr", condition)
                .put("for", hold)
                .put("labels", YamlMap.of("severity", severity))
                .put("annotations", YamlMap.of("summary", text.summary()).put("action", text.action()));
    }
}
