// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import java.util.List;
import java.util.Locale;

/** The rules of {@link ClientAudit} for TLS and SASL: C06, C07, C09. */
final class SecurityRules {
    private static final String PROTOCOL = "security.protocol";
    private static final String ENDPOINT = "ssl.endpoint.identification.algorithm";
    private static final String JAAS = "sasl.jaas.config";

    private SecurityRules() {}

    static void check(AuditContext context) {
        EffectiveConfig config = context.config();
        String protocol = config.text(PROTOCOL).toUpperCase(Locale.ROOT);
        if (!config.areKnown(PROTOCOL)) {
            return;
        }
        boolean sasl = protocol.startsWith("SASL_");
        boolean tls = protocol.endsWith("SSL");
        List<String> ignored = config.keys().stream()
                .filter(key -> (!sasl && key.startsWith("sasl.")) || (!tls && key.startsWith("ssl.")))
                .filter(key -> KnownKeys.isKnown(config.role(), key))
                .sorted()
                .toList();
        if (!ignored.isEmpty()) {
            boolean credentials = ignored.stream().anyMatch(key -> key.startsWith("sasl."));
            context.report(
                    "C06",
                    credentials && protocol.equals("PLAINTEXT") ? Severity.ERROR : Severity.WARNING,
                    PROTOCOL,
                    "this protocol ignores " + String.join(", ", ignored)
                            + (credentials ? ", so the client does not authenticate" : ", so nothing is encrypted"),
                    switchTo(credentials || sasl ? "SASL_SSL" : "SSL"));
        }
        if (protocol.equals("SASL_PLAINTEXT")) {
            context.report(
                    "C06",
                    Severity.WARNING,
                    PROTOCOL,
                    "traffic is not encrypted"
                            + (config.text("sasl.mechanism").equals("PLAIN") ? ", including the password" : ""),
                    switchTo("SASL_SSL"));
        }
        if (tls && config.text(ENDPOINT).isBlank()) {
            context.report(
                    "C07",
                    Severity.ERROR,
                    ENDPOINT,
                    "anyone with a trusted certificate can intercept the connection to the brokers",
                    "First add the brokers' host names to their certificates, and then set it to https");
        }
        if (sasl && config.text(JAAS).isBlank() && !hasJaasFile()) {
            // A client on another class path than the audit may have a JAAS file that this JVM does not know of.
            boolean maybeElsewhere = context.audit().hasOwnClassPath();
            context.report(
                    "C09",
                    maybeElsewhere ? Severity.WARNING : Severity.ERROR,
                    JAAS,
                    "the client has no credentials, and fails to start"
                            + (maybeElsewhere ? ", unless java.security.auth.login.config points to a JAAS file" : ""),
                    "Set sasl.jaas.config for sasl.mechanism=" + config.text("sasl.mechanism"));
        }
    }

    private static String switchTo(String protocol) {
        return "Point bootstrap.servers at a listener that uses " + protocol + ", and set security.protocol=" + protocol
                + "; if the brokers have none, first add one beside the existing listener";
    }

    private static boolean hasJaasFile() {
        return System.getProperty("java.security.auth.login.config") != null;
    }
}
