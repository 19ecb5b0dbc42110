// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import java.util.List;

/** The rules of {@link ClientAudit} for the documented limits of managed services: M01, M02. */
final class ManagedServiceRules {
    static final String TOPIC_MIN_ISR = "topic.min.insync.replicas";
    static final int IAM_BACKOFF_MS = 1_000;

    private ManagedServiceRules() {}

    static void check(AuditContext context) {
        EffectiveConfig config = context.config();
        ManagedService service = ManagedService.of(config);
        if (config.role() == ClientRole.STREAMS) {
            // StreamsRules applies the other rules to the embedded clients.
            if (service.isMskServerless() && config.isSupplied(TOPIC_MIN_ISR)) {
                reportLimit(context, TOPIC_MIN_ISR, "MSK Serverless does not let topics set it", "Remove it");
            }
            return;
        }
        if (service.isEventHubs()) {
            checkEventHubs(context);
        }
        if (service.isMskIam()) {
            checkMskIam(context, service);
        }
    }

    private static void checkEventHubs(AuditContext context) {
        EffectiveConfig config = context.config();
        for (String key : List.of("connections.max.idle.ms", "metadata.max.age.ms")) {
            if (config.number(key) >= 240_000 || config.number(key) < 0) {
                reportLimit(
                        context,
                        key,
                        "Event Hubs closes idle connections after 240 s, and requests sent on them time out",
                        "Use 180000");
            }
        }
        if (config.role() == ClientRole.PRODUCER) {
            checkEventHubsProducer(context);
        } else if (config.role() == ClientRole.CONSUMER) {
            checkEventHubsConsumer(context);
        }
    }

    private static void checkEventHubsProducer(AuditContext context) {
        EffectiveConfig config = context.config();
        if (config.number(ProducerRules.REQUEST) <= 20_000) {
            reportLimit(
                    context,
                    ProducerRules.REQUEST,
                    "Event Hubs requires more than 20000",
                    "Use 30000 to 60000, and a delivery.timeout.ms above it");
        }
        if (config.number("max.request.size") >= 1_046_528) {
            reportLimit(
                    context,
                    "max.request.size",
                    "Event Hubs closes the connection if a request has more than 1,046,528 bytes",
                    "Use 1000000");
        }
        if (!config.text("compression.type").equals("none")) {
            reportLimit(
                    context,
                    "compression.type",
                    "only the Premium and Dedicated tiers of Event Hubs support compression",
                    "Use none, unless your tier supports this codec");
        }
    }

    private static void checkEventHubsConsumer(AuditContext context) {
        EffectiveConfig config = context.config();
        if (config.number(ProducerRules.REQUEST) <= 20_000) {
            reportLimit(context, ProducerRules.REQUEST, "on Event Hubs short timeouts cause rebalances", "Use 60000");
        }
        long session = config.number("session.timeout.ms");
        if (ConsumerRules.isClassic(config) && (session < 6_000 || session > 300_000)) {
            reportLimit(context, "session.timeout.ms", "Event Hubs permits 6000 to 300000", "Use 45000");
        }
    }

    private static void checkMskIam(AuditContext context, ManagedService service) {
        if (context.config().number("reconnect.backoff.ms") < IAM_BACKOFF_MS) {
            reportLimit(
                    context,
                    "reconnect.backoff.ms",
                    "an MSK broker accepts few new IAM connections per second, so fast reconnects are refused",
                    "Use " + IAM_BACKOFF_MS);
        }
        String mechanism = service.setting(ManagedService.MECHANISM);
        if (mechanism.equals(ManagedService.IAM_MECHANISM)) {
            checkIamHandler(context, ManagedService.CLIENT_HANDLER, "IAMClientCallbackHandler");
        } else if (mechanism.equals("OAUTHBEARER")) {
            checkIamHandler(context, ManagedService.LOGIN_HANDLER, "IAMOAuthBearerLoginCallbackHandler");
        }
    }

    private static void checkIamHandler(AuditContext context, String key, String name) {
        if (!context.config().isSupplied(key)) {
            context.report(
                    "M02",
                    Severity.ERROR,
                    key,
                    "Kafka's default handler has no AWS credentials, so every IAM login fails",
                    "Set it to " + ManagedService.IAM_PACKAGE + name);
        }
    }

    private static void reportLimit(AuditContext context, String key, String reason, String fix) {
        context.report("M01", Severity.WARNING, key, reason, fix);
    }
}
