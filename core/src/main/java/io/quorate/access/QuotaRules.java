// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import static org.apache.kafka.common.quota.ClientQuotaEntity.CLIENT_ID;
import static org.apache.kafka.common.quota.ClientQuotaEntity.IP;
import static org.apache.kafka.common.quota.ClientQuotaEntity.USER;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Which quotas brokers accept, as in Kafka's {@code ClientQuotaControlManager}. */
final class QuotaRules {
    private static final List<String> OF_CLIENTS =
            List.of("producer_byte_rate", "consumer_byte_rate", "request_percentage", "controller_mutation_rate");
    private static final List<String> OF_ADDRESSES = List.of("connection_creation_rate");
    /** The keys whose values are integers, with the largest value. */
    private static final Map<String, Long> INTEGERS = Map.of(
            "producer_byte_rate", Long.MAX_VALUE,
            "consumer_byte_rate", Long.MAX_VALUE,
            "connection_creation_rate", (long) Integer.MAX_VALUE);

    private static final double ROUNDING = 1e-6;
    private static final String OCTET = "(25[0-5]|2[0-4]\\d|[01]?\\d?\\d)";
    /** IPv4, the characters of IPv6, or a host name. Only the brokers know whether a name resolves. */
    private static final Pattern ADDRESS = Pattern.compile(
            OCTET + "(\\." + OCTET + "){3}|\\[?[\\p{XDigit}.]*:[\\p{XDigit}:.]*(%\\w+)?]?|(?=.*[A-Za-z])[\\w.-]+");

    private QuotaRules() {}

    /** Why brokers would reject the limit; empty if they accept it. */
    static Optional<String> problem(Map<String, Optional<String>> entity, String key, double value) {
        return problem(entity).or(() -> {
            List<String> keys = entity.containsKey(IP) ? OF_ADDRESSES : OF_CLIENTS;
            return keys.contains(key)
                    ? problem(key, value)
                    : Optional.of("this entity can only have " + String.join(", ", keys));
        });
    }

    private static Optional<String> problem(Map<String, Optional<String>> entity) {
        Set<String> types = entity.keySet();
        if (types.isEmpty()
                || !(types.equals(Set.of(IP)) || Set.of(USER, CLIENT_ID).containsAll(types))) {
            return Optional.of("a quota applies to a user, a client id, both, or an IP address alone");
        }
        if (entity.containsValue(Optional.of(""))) {
            return Optional.of("a name must not be empty");
        }
        return entity.getOrDefault(IP, Optional.empty())
                .filter(address -> !ADDRESS.matcher(address).matches())
                .map(address -> "expected a single IP address, found '" + address + "'");
    }

    private static Optional<String> problem(String key, double value) {
        if (value <= 0) {
            return Optional.of("a quota must be greater than 0");
        }
        return Optional.ofNullable(INTEGERS.get(key))
                .filter(max -> value > max.doubleValue() || value % 1 > ROUNDING)
                .map(max -> "the quota must be an integer of at most " + max);
    }
}
