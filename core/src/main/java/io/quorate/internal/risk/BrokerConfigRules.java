// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.risk;

import io.quorate.internal.config.BrokerKeys;
import io.quorate.internal.config.ThrottleKeys;
import io.quorate.topic.Risk;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Judges the risk of changing a broker config that topics do not inherit. {@link ConfigRisk#ofBroker} is the entry. */
final class BrokerConfigRules {
    /** A wrong value of these keeps clients or other brokers from connecting. */
    private static final Pattern CONNECTIONS = Pattern.compile(
            "(.*\\.)?(listeners|listener\\.security\\..*|ssl\\..*|sasl\\..*|principal\\.builder\\.class|max\\.connection.*)");

    /** Lists from which a client chooses, so that another entry locks nobody out. */
    private static final Set<String> OFFERS = Set.of("ssl.cipher.suites", "ssl.enabled.protocols");

    /** Admin does not report connections. These are estimates of limits that stop a runaway client rather than ordinary ones. */
    private static final Map<String, Long> AMPLE_LIMITS =
            Map.of("max.connections", 10_000L, "max.connections.per.ip", 1_000L, "max.connection.creation.rate", 100L);

    /** Static limits, and what a lower value does. Admin does not show whether anybody comes near them. */
    private static final Map<String, String> WHEN_LOWER = Map.of(
            "offsets.retention.minutes", "the committed offsets of groups that have been idle for longer are deleted",
            "socket.request.max.bytes", "brokers close the connection of a client that sends a larger request",
            "group.max.session.timeout.ms", "consumers with a longer session.timeout.ms (default 45 s) cannot join",
            "transaction.max.timeout.ms", "producers with a longer transaction.timeout.ms (default 60 s) cannot start");

    /** Bytes per second. Kafka's reassignment tool refuses less. */
    private static final long LEAST_THROTTLE = 1024;

    /** The default {@code delivery.timeout.ms}, for which producers retry. */
    private static final long RETRY_MILLIS = 120_000;

    private BrokerConfigRules() {}

    static List<ConfigRisk> of(String key, Optional<String> from, Optional<String> to) {
        Optional<Long> old = number(from);
        Optional<Long> wanted = number(to);
        boolean rises = old.isPresent() && wanted.isPresent() && wanted.get() >= old.get();
        String base = key.replaceFirst("^listener\\.name\\.[^.]+\\.", "");
        boolean admitsMore = (rises && key.contains("max.connection")) || (OFFERS.contains(base) && onlyAdds(from, to));
        // A connection setting is a risk, unless the change only raises a limit or offers more ciphers or protocols. A
        // connection limit that stays ample is only a warning.
        if (CONNECTIONS.matcher(key).matches() && !admitsMore) {
            return wanted.orElse(0L) >= AMPLE_LIMITS.getOrDefault(base, Long.MAX_VALUE)
                    ? ConfigRules.warning(
                            "connections beyond the limit wait or are closed; compare it with the brokers' metrics")
                    : risk(Risk.AVAILABILITY, "clients or other brokers may no longer be able to connect");
        }
        // Long.MAX_VALUE passes the checks below. It stands for a value that does not fall, or is not a number.
        long lowered = rises ? Long.MAX_VALUE : wanted.orElse(Long.MAX_VALUE);
        if (key.endsWith(".replication.throttled.rate") && lowered < LEAST_THROTTLE) {
            return risk(Risk.AVAILABILITY, "the rate is in bytes per second: throttled replicas would not catch up");
        }
        if (key.equals("producer.id.expiration.ms") && lowered < RETRY_MILLIS) {
            return risk(
                    Risk.PRODUCER_BREAK,
                    "brokers may expire idempotent producers while they retry, which duplicates records");
        }
        if (WHEN_LOWER.containsKey(key) && !rises) {
            return ConfigRules.warning(WHEN_LOWER.getOrDefault(key, ""));
        }
        if (key.equals("authorizer.class.name")
                && from.orElse("").isBlank() != to.orElse("").isBlank()) {
            return ConfigRules.warning(
                    to.orElse("").isBlank()
                            ? "without an authorizer, every client may do everything"
                            : "every client without an ACL is denied, unless it is in super.users or"
                                    + " allow.everyone.if.no.acl.found=true");
        }
        // Throttle rates can only be set dynamically, so they are not among the known properties of a broker.
        return BrokerKeys.isKnownToAnyRelease(base) || ThrottleKeys.OF_BROKERS.contains(key)
                ? List.of()
                : ConfigRules.warning("Quorate does not know this config, so it has not checked its effect");
    }

    /** An empty list stands for the JVM's defaults, which any other list may restrict. */
    private static boolean onlyAdds(Optional<String> from, Optional<String> to) {
        return !from.orElse("").isBlank() && entries(to).containsAll(entries(from));
    }

    private static List<String> entries(Optional<String> list) {
        return List.of(list.orElse("").strip().split("\\s*,\\s*", -1));
    }

    private static List<ConfigRisk> risk(Risk risk, String why) {
        return List.of(new ConfigRisk(risk, why));
    }

    private static Optional<Long> number(Optional<String> value) {
        return value.map(String::strip)
                .filter(text -> text.matches("\\d{1,18}"))
                .map(Long::valueOf);
    }
}
