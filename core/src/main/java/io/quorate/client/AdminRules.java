// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

/** The rules of {@link ClientAudit} for admin clients: A01, A02. */
final class AdminRules {
    private static final String API = "default.api.timeout.ms";

    private AdminRules() {}

    static void check(AuditContext context) {
        EffectiveConfig config = context.config();
        if (context.goal() == ClientGoal.MONITORING && config.number(API) > 15_000) {
            context.report(
                    "A01",
                    Severity.INFO,
                    API,
                    "one unresponsive broker delays a poll for that long",
                    "Use 10000, and a dedicated admin client for monitoring");
        }
        // The client raises its default to request.timeout.ms, and refuses only a value that was set.
        if (config.isSupplied(API)
                && config.areKnown(ProducerRules.REQUEST)
                && config.number(API) < config.number(ProducerRules.REQUEST)) {
            context.report(
                    "A02",
                    Severity.ERROR,
                    API,
                    "it is less than request.timeout.ms=" + config.number(ProducerRules.REQUEST)
                            + ", so the client fails to start",
                    "Raise it, or lower request.timeout.ms");
        }
    }
}
