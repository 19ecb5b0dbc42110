// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import io.quorate.internal.admin.AdminErrors;
import java.net.InetSocketAddress;

/**
 * What to change after a failed login, by its mechanism and by where its settings came from. {@link AddressProbe} and {@link ProbeSettings}
 * put these texts into a diagnosis.
 */
record LoginRemedies(ProbeSettings settings) {
    /** Returns the remedy if the client could not prepare its login or obtain a token or ticket, so that no broker was involved. */
    String notObtained(Exception error) {
        if (ProbeSettings.mentions(error, "oauthbearer\\.allowed\\.")) {
            return "Add the value to that system property, with -D on the command line of this JVM.";
        }
        if (AdminErrors.causeChain(error).anyMatch(NoClassDefFoundError.class::isInstance)) {
            return "Add the jar with that class."
                    + (mechanism().equals("OAUTHBEARER")
                            ? " Kafka's OAuth login needs jackson-databind, and in some releases jose4j."
                            : "");
        }
        if (ProbeSettings.mentions(error, "No serviceName")) {
            return "Set sasl.kerberos.service.name to the first part of the brokers' principals, usually kafka.";
        }
        if (mechanism().equals("OAUTHBEARER")
                && settings.hasAny("sasl.oauthbearer.token.endpoint.url")
                && !settings.hasAny("sasl.login.callback.handler.class")) {
            return "Set sasl.login.callback.handler.class=org.apache.kafka.common.security.oauthbearer."
                    + "OAuthBearerLoginCallbackHandler, because Kafka's default handler ignores the token endpoint.";
        }
        return switch (mechanism()) {
            case "GSSAPI" ->
                "Check the principal and the keytab in " + settings.loginSource()
                        + ", and the realm and KDC in krb5.conf. A new key for the principal outdates its keytab.";
            case "OAUTHBEARER" ->
                ProbeSettings.mentions(error, "code 40[013]")
                        ? "The token endpoint refused the client. Correct its id, secret or scope in " + oauthSource()
                                + "."
                        : "Check the token endpoint (sasl.oauthbearer.token.endpoint.url), the class in"
                                + " sasl.login.callback.handler.class, and the options in " + oauthSource() + ".";
            default -> "Check the login module and its options in " + settings.loginSource() + ".";
        };
    }

    /** Returns the remedy if the login with a broker failed. */
    String rejected(Exception error, InetSocketAddress broker) {
        if (ProbeSettings.mentions(error, "Failed to (create|configure) SaslClient")) {
            return "Use a login module that fits sasl.mechanism=" + ProbeSettings.sanitize(mechanism()) + " in "
                    + settings.loginSource() + ".";
        }
        return switch (mechanism()) {
            case "GSSAPI" ->
                "The client asks for the service principal "
                        + ProbeSettings.sanitize(
                                settings.text("sasl.kerberos.service.name", "SERVICE") + "/" + broker.getHostName())
                        + (ProbeSettings.mentions(error, "Server not found")
                                ? ", which the KDC does not know. Correct sasl.kerberos.service.name or the host. For a DNS"
                                        + " alias, set client.dns.lookup=resolve_canonical_bootstrap_servers_only."
                                : ". Check that the broker's keytab has its current key, that the KDC responds, and that"
                                        + " the clocks agree.");
            case "OAUTHBEARER" ->
                "The broker rejected the token, and its log says why. The token must not have expired, and"
                        + " must match the broker's sasl.oauthbearer.expected.audience and sasl.oauthbearer.expected.issuer.";
            case "PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512" ->
                "Correct the user name or password in " + settings.loginSource() + ". The user must exist for "
                        + mechanism() + ".";
            default -> "Correct the credentials of the login module in " + settings.loginSource() + ".";
        };
    }

    private String oauthSource() {
        String prefix = "sasl.oauthbearer.client.credentials.";
        return settings.hasAny(prefix) ? prefix + "* and sasl.oauthbearer.scope" : settings.loginSource();
    }

    private String mechanism() {
        return settings.text("sasl.mechanism", "GSSAPI");
    }
}
