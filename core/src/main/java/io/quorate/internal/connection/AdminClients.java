// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import io.quorate.cluster.Endpoint;
import io.quorate.internal.admin.AdminErrors;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.config.ConfigDef;

/**
 * Static helpers for {@code Admin} clients, in two groups:
 *
 * <ul>
 *   <li>Timeouts, which {@link ClientSettings} applies to new clients. Without them, a frozen bootstrap broker (one that accepts
 *       connections but never responds) can use up the whole timeout of a call, although other brokers work.
 *   <li>Test logins with a new client, by which a rolling restart learns which brokers refuse its credentials.
 * </ul>
 */
public final class AdminClients {
    private static final String REBOOTSTRAP_TRIGGER = "metadata.recovery.rebootstrap.trigger.ms";

    private static final String RESOLVE_TIMEOUT = "bootstrap.resolve.timeout.ms";

    private AdminClients() {}

    /**
     * A copy of the settings whose API timeout is the call timeout and whose request timeout is half of that, so that the client can give
     * up on a frozen broker and try another within one call. Stated timeouts are overwritten.
     */
    public static Map<String, Object> withTimeouts(Map<String, ?> configs, Duration callTimeout) {
        int millis = Math.toIntExact(callTimeout.toMillis());
        Map<String, Object> copy = new HashMap<>(configs);
        copy.put(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, millis);
        copy.put(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, Math.max(1, millis / 2));
        return withRebootstrapTrigger(copy);
    }

    /**
     * A copy of the settings that makes sure that a client gives up on a frozen bootstrap broker. The copy is unchanged for a kafka-clients
     * before 4.0, and if the settings have no request timeout.
     *
     * <p>A client should give up after {@code request.timeout.ms}, but does so only if its thread wakes up in that very millisecond;
     * otherwise the timer starts again. A rebootstrap closes the connection for certain. It is set to 1.9 request timeouts, shortly before
     * the second timeout, so that the rebootstrap and that timeout cannot undo each other.
     */
    public static Map<String, Object> withRebootstrapTrigger(Map<String, ?> configs) {
        Map<String, Object> copy = new HashMap<>(configs);
        String key = AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG;
        if (AdminClientConfig.configNames().contains(REBOOTSTRAP_TRIGGER)
                && ConfigDef.parseType(key, copy.get(key), ConfigDef.Type.INT) instanceof Integer millis) {
            copy.put(REBOOTSTRAP_TRIGGER, millis * 19L / 10);
        }
        return copy;
    }

    /**
     * Whether a client with these settings forgets the brokers that it knows, and returns to its bootstrap addresses, when it can connect
     * to no broker. Clients of 4.0 or newer do so by default.
     */
    public static boolean rebootstraps(Map<String, Object> resolved) {
        return AdminClientConfig.configNames().contains(REBOOTSTRAP_TRIGGER)
                && !String.valueOf(resolved.get("metadata.recovery.strategy"))
                        .strip()
                        .equalsIgnoreCase("none");
    }

    /**
     * How long a client with these settings tries to resolve its bootstrap hosts in the background, before it fails for good. Empty if it
     * resolves them when it is created, as all clients before 4.4 do, and later ones by default.
     */
    static Optional<Duration> backgroundResolveTimeout(Map<String, Object> resolved) {
        // A value that is no number is left for Kafka's client to refuse.
        String millis = String.valueOf(resolved.get(RESOLVE_TIMEOUT)).strip();
        return AdminClientConfig.configNames().contains(RESOLVE_TIMEOUT) && millis.matches("\\+?\\d{1,18}")
                ? Optional.of(Duration.ofMillis(Long.parseLong(millis))).filter(Duration::isPositive)
                : Optional.empty();
    }

    /**
     * Whether a new client fails to log in at this broker. If the broker's address is unknown, there must be several bootstrap servers, and
     * the login must fail at each of them. False for an application's own client, whose settings are unknown.
     */
    public static boolean refusesNewLogin(Admin admin, int brokerId, Optional<Endpoint> address, Duration timeout) {
        return AdminConnection.of(admin)
                .filter(connection -> connection.refusesNewLogin(brokerId, address, timeout))
                .isPresent();
    }

    /** Makes the next call test the login even during a {@link LoginBackoff}, for a decision that must not rest on an old rejection. */
    public static void requireFreshLoginAnswer(Admin admin) {
        AdminConnection.of(admin).ifPresent(connection -> connection.context.loginBackoff.requireFreshAnswer());
    }

    /**
     * Whether a new client can log in at this broker: its test request succeeds, or fails only for a missing ACL, which is checked after
     * the login. False for an application's own client, whose settings are unknown.
     */
    public static boolean acceptsNewLogin(Admin admin, int brokerId, Endpoint address, Duration timeout) {
        return AdminConnection.of(admin)
                .filter(connection -> connection.errorOfNewClient(address, brokerId, timeout).stream()
                        .allMatch(AdminErrors::isMissingAcl))
                .isPresent();
    }
}
