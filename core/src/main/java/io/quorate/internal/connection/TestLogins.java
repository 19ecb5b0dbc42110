// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import io.quorate.cluster.Endpoint;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.Reply;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;

/** Tests a login with a temporary client, for {@link AdminConnection} and the {@link LoginBackoff}. A rejected test costs one failed login. */
final class TestLogins {
    static final Duration TIMEOUT = Duration.ofSeconds(5);
    /** Long enough to close a client whose login was rejected before it tries again. It is the longest pause of Kafka's defaults. */
    private static final long RECONNECT_PAUSE_MILLIS = 1000;

    private TestLogins() {}

    /** Whether the brokers check a password, and so may count failed logins against an account. */
    static boolean usesPassword(Map<String, Object> resolved) {
        String mechanism = String.valueOf(resolved.get("sasl.mechanism")).strip();
        return mechanism.equals("PLAIN") || mechanism.startsWith("SCRAM-");
    }

    /** A value that changes when a config provider has another password. */
    static Object credentials(Map<String, Object> resolved) {
        return resolved.getOrDefault("sasl.jaas.config", "");
    }

    /** The overrides for a client that bootstraps from this address alone. It pushes no metrics, for which it would connect to any broker. */
    static Map<String, Object> settingsFor(Endpoint address) {
        return Map.of(
                ClientSettings.BOOTSTRAP,
                BootstrapAddresses.format(address),
                "client.dns.lookup",
                "use_all_dns_ips",
                "enable.metrics.push",
                false);
    }

    /** Sends one request from a new client of this address. Returns the error of the creation or of the request; empty if both succeed. */
    static Optional<KafkaException> errorAt(
            Endpoint address,
            Function<Map<String, Object>, Admin> clientFactory,
            Duration timeout,
            Function<AdminCalls, Reply<?>> request) {
        Map<String, Object> overrides = new HashMap<>(settingsFor(address));
        overrides.put("reconnect.backoff.ms", RECONNECT_PAUSE_MILLIS);
        overrides.put("reconnect.backoff.max.ms", RECONNECT_PAUSE_MILLIS);
        try {
            Admin client = clientFactory.apply(overrides);
            try {
                return request.apply(new AdminCalls(client, timeout).withoutRetries())
                        .error();
            } finally {
                client.close(Duration.ZERO);
            }
        } catch (KafkaException e) {
            return Optional.of(e);
        }
    }

    /** Asks the back-off whether a client may be created, and makes its test at a bootstrap server if one is due. Empty if it may. */
    static Optional<KafkaException> rejectionOfNewClient(
            LoginBackoff backoff,
            Supplier<Map<String, Object>> settingsResolver,
            Function<Map<String, Object>, Admin> clientFactory,
            Duration limit) {
        if (!backoff.isRunning()) {
            return Optional.empty();
        }
        Map<String, Object> resolved;
        try {
            resolved = settingsResolver.get();
        } catch (KafkaException _) {
            return Optional.empty(); // the creation of the client reports this
        }
        return backoff.rejectionOfNewClient(credentials(resolved), testNumber -> {
            // A test at a server that is down would end the back-off, although the others still reject the login.
            Duration timeout = Collections.min(List.of(limit, TIMEOUT));
            List<Endpoint> addresses = BootstrapCheck.run(resolved, timeout).usableAddresses();
            return !addresses.isEmpty()
                    && errorAt(
                                    addresses.get(testNumber % addresses.size()),
                                    clientFactory,
                                    timeout,
                                    calls -> calls.cluster().describe())
                            .filter(AdminErrors::isFailedLogin)
                            .isPresent();
        });
    }
}
