// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

/**
 * Rule R01: reports the settings with which Kafka's client fails to start. Skips those for which an earlier rule has reported an error,
 * because that rule gives a better reason.
 */
final class Refusals {
    private Refusals() {}

    static void check(AuditContext context) {
        for (EffectiveConfig.Refusal refusal : context.config().refusals()) {
            // A class that cannot be loaded here may exist if the client runs on another class path than the audit.
            boolean ofAClass = ClassRules.isClassSetting(context.config().role(), refusal.key());
            if (!isAlreadyReported(context, refusal)
                    && !(ofAClass && context.audit().hasOwnClassPath())) {
                context.reportKey(
                        "R01",
                        Severity.ERROR,
                        refusal.key(),
                        "the client fails to start: " + refusal.message(),
                        "Correct the setting");
            }
        }
    }

    private static boolean isAlreadyReported(AuditContext context, EffectiveConfig.Refusal refusal) {
        return context.findings().stream()
                .filter(finding ->
                        finding.severity() == Severity.ERROR && !finding.key().isEmpty())
                .anyMatch(finding -> refusal.key().equals(finding.key())
                        || (refusal.key().isEmpty() && refusal.message().contains(finding.key())));
    }
}
