// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import io.quorate.internal.config.KeySuggestion;
import io.quorate.internal.connection.BootstrapAddresses;
import io.quorate.internal.text.Hosts;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The rules of {@link ClientAudit} for every client: C01 to C05, C08, C10, C11. */
final class CommonRules {
    private static final String BOOTSTRAP = "bootstrap.servers";
    private static final String CONTROLLERS = "bootstrap.controllers";

    private CommonRules() {}

    static void check(AuditContext context) {
        checkQuotedValues(context);
        checkBootstrapAddresses(context);
        checkUnknownKeys(context);
        EffectiveConfig config = context.config();
        if (config.text("metadata.recovery.strategy").equalsIgnoreCase("none")) {
            context.report(
                    "C03",
                    Severity.WARNING,
                    "metadata.recovery.strategy",
                    "if all known brokers change their addresses, the client never reconnects to the cluster",
                    "Leave it at rebootstrap");
        }
        checkBackoffs(context);
        if (!config.isSupplied("client.id") && config.role() != ClientRole.STREAMS && !context.isEmbedded()) {
            context.reportKey(
                    "C10",
                    Severity.INFO,
                    "client.id",
                    "quotas, broker logs and metrics cannot distinguish this client from others",
                    "Set it, for example to orders-writer-1");
        }
        for (String key : config.unresolvedKeys()) {
            if (config.given(key) instanceof Placeholder placeholder && placeholder.isExpected()) {
                continue;
            }
            context.reportObservation(
                    "C08",
                    Severity.INFO,
                    key + "=" + config.shown(key),
                    "its value is resolved at run time and was not audited",
                    "Audit the resolved configuration in the application");
        }
        for (String key : config.keys()) {
            if (!config.isUnresolved(key) && config.text(key).contains("${")) {
                context.report(
                        "C08",
                        Severity.WARNING,
                        key,
                        "it looks like a placeholder, but config.providers is not set to resolve it",
                        "Resolve it before you create the client, or set config.providers");
            }
        }
    }

    private static void checkQuotedValues(AuditContext context) {
        EffectiveConfig config = context.config();
        for (String key : config.keys()) {
            if (isQuoted(config, key) && KnownKeys.isKnown(config.role(), key)) {
                context.reportKey(
                        "C11",
                        Severity.ERROR,
                        key,
                        "its value is quoted, and in a properties file the quotes become part of the value",
                        "Remove the quotes");
            }
        }
    }

    private static boolean isQuoted(EffectiveConfig config, String key) {
        String text = config.given(key) instanceof String given ? given.strip() : "";
        return text.length() > 1
                && (text.startsWith("\"") || text.startsWith("'"))
                && text.endsWith(text.substring(0, 1));
    }

    private static void checkBootstrapAddresses(AuditContext context) {
        EffectiveConfig config = context.config();
        if (config.isUnresolved(BOOTSTRAP) || isQuoted(config, BOOTSTRAP) || context.isEmbedded()) {
            return;
        }
        List<String> addresses = config.list(BOOTSTRAP);
        List<String> controllers = config.role() == ClientRole.ADMIN ? config.list(CONTROLLERS) : List.of();
        boolean wrongBrokers = reportIfMalformed(context, BOOTSTRAP, addresses);
        boolean wrongControllers = reportIfMalformed(context, CONTROLLERS, controllers);
        if (addresses.isEmpty()) {
            if (controllers.isEmpty()) {
                context.reportEvenIfRefused(
                        "C01",
                        Severity.ERROR,
                        BOOTSTRAP,
                        "the client has no address to connect to, and fails to start",
                        "List at least three brokers, one in each rack");
            }
            return;
        }
        if (!controllers.isEmpty()) {
            context.report(
                    "C01",
                    Severity.ERROR,
                    CONTROLLERS,
                    "the client fails to start if bootstrap.servers is also set",
                    "Set either bootstrap.servers or bootstrap.controllers");
        }
        if (wrongBrokers || wrongControllers) {
            return;
        }
        Set<String> hosts = new HashSet<>();
        addresses.forEach(address ->
                hosts.add(BootstrapAddresses.parseEntry(address).orElseThrow().host()));
        checkSingleHost(context, addresses, hosts);
        List<String> literals = hosts.stream()
                .filter(host -> Hosts.isLoopback(host) || Hosts.isAddress(host))
                .sorted()
                .toList();
        if (!literals.isEmpty()) {
            context.report(
                    "C02",
                    Severity.WARNING,
                    BOOTSTRAP,
                    String.join(", ", literals)
                            + (literals.stream().allMatch(Hosts::isLoopback)
                                    ? " is local: on any other machine, the client cannot reach the cluster"
                                    : " is not a host name: an IP address stops working when the broker moves"),
                    "Use the brokers' host names, except in development");
        }
    }

    private static boolean reportIfMalformed(AuditContext context, String key, List<String> addresses) {
        List<String> wrong = addresses.stream()
                .filter(address -> BootstrapAddresses.parseEntry(address).isEmpty())
                .toList();
        if (!wrong.isEmpty()) {
            context.report(
                    "C01",
                    Severity.ERROR,
                    key,
                    wrong + " is not in the form host:port, so the client fails to start",
                    "Use a comma-separated list of host:port");
        }
        return !wrong.isEmpty();
    }

    private static void checkSingleHost(AuditContext context, List<String> addresses, Set<String> hosts) {
        if (hosts.size() > 1) {
            return;
        }
        String host = hosts.iterator().next();
        if (Hosts.isLoopback(host) || ManagedService.of(context.config()).hasOneEndpoint()) {
            // C02 reports loopback, and the endpoint of a service stands for all its brokers.
            return;
        }
        boolean surelyOne = Hosts.isAddress(host);
        context.report(
                "C01",
                surelyOne ? Severity.ERROR : Severity.WARNING,
                BOOTSTRAP,
                addresses.size() > 1
                        ? "all addresses are on one host: while it is down, clients cannot bootstrap or rebootstrap"
                        : "while this host is down, clients cannot bootstrap or rebootstrap, unless the name"
                                + " resolves to several brokers",
                "List at least three brokers, one in each rack");
    }

    private static void checkUnknownKeys(AuditContext context) {
        EffectiveConfig config = context.config();
        ClientRole role = config.role();
        for (String key : config.keys()) {
            if (KnownKeys.isKnown(role, key) || isOfAnEmbeddedClient(role, key)) {
                continue;
            }
            Optional<ClientRole> other = KnownKeys.ofAnotherRole(role, key);
            Optional<String> near = KnownKeys.near(role, key);
            if (other.isPresent()) {
                context.reportKey(
                        "C04",
                        Severity.WARNING,
                        key,
                        "it is a setting for " + pluralName(other.get()) + "; the " + role.lowerCase()
                                + " ignores it and only logs a message",
                        "Remove it, or move it to the client that it applies to");
            } else if (near.isPresent()) {
                context.reportKey(
                        "C04",
                        Severity.WARNING,
                        key,
                        "it is not a known " + role.lowerCase()
                                + " setting in this version of kafka-clients, so it has no effect",
                        "Did you mean " + KeySuggestion.withUnitReminder(key, near.get()) + "?"
                                + (near.get()
                                                .matches(
                                                        "acks|(security|sasl|ssl|transactional|group|isolation|auto\\.offset)\\..*")
                                        ? " Check the value first: a running application has worked without it, and may fail or lose records with it"
                                        : ""));
            } else {
                context.reportKey(
                        "C04",
                        Severity.INFO,
                        key,
                        "it is not a Kafka setting, so only the application or a plugin can read it",
                        "Keep it if one of them does");
            }
        }
    }

    private static String pluralName(ClientRole role) {
        return switch (role) {
            case PRODUCER -> "producers";
            case CONSUMER -> "consumers";
            case ADMIN -> "admin clients";
            case STREAMS -> "Kafka Streams";
        };
    }

    private static boolean isOfAnEmbeddedClient(ClientRole role, String key) {
        return role == ClientRole.STREAMS
                && (StreamsClients.PREFIXES.stream().anyMatch(key::startsWith)
                        || KnownKeys.isKnown(ClientRole.PRODUCER, key)
                        || KnownKeys.isKnown(ClientRole.CONSUMER, key));
    }

    private static void checkBackoffs(AuditContext context) {
        EffectiveConfig config = context.config();
        List<String> found = new ArrayList<>();
        for (String kind : List.of("reconnect", "retry")) {
            String first = kind + ".backoff.ms";
            String most = kind + ".backoff.max.ms";
            if (config.isSupplied(most) && config.areKnown(first) && config.number(most) < config.number(first)) {
                found.add(kind);
                context.report(
                        "C05",
                        Severity.INFO,
                        most,
                        "it is less than " + first + "=" + config.number(first) + ", so the backoff never grows",
                        "Set it to at least " + first);
            }
        }
        if (!found.contains("reconnect") && config.number("reconnect.backoff.max.ms") < 1_000) {
            context.report(
                    "C05",
                    Severity.INFO,
                    "reconnect.backoff.max.ms",
                    "after an outage, many clients that reconnect more than once a second add significant load",
                    "Use 1000 or more if there are thousands of clients");
        }
    }
}
