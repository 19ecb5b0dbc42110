// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.upgrade.version.ReleaseLine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What a newer release demands of a broker that checks OAuth tokens itself, by the keys of an identity provider. Settings stand for all
 * listeners, for one, or for one and its mechanism; the narrower one counts.
 */
record OauthSettings(String who, Map<String, String> settings) {
    private static final String PREFIX = "sasl.oauthbearer.";
    private static final String KEYS = PREFIX + "jwks.endpoint.url";
    private static final String TOKENS = PREFIX + "token.endpoint.url";
    private static final String ALLOWED = "org.apache.kafka.sasl.oauthbearer.allowed.urls";

    /** From here on URLs have to be allowed by a system property, which no protocol shows. */
    private static final ReleaseLine ALLOWS_URLS = new ReleaseLine(4, 0);

    /** From here on the broker has to know who issues tokens, and for whom. */
    private static final ReleaseLine VERIFIES = new ReleaseLine(4, 4);

    OauthSettings {
        Map<String, String> set = new TreeMap<>(settings);
        set.values().removeIf(String::isBlank);
        settings = set;
    }

    /** With these the target does not start. */
    List<String> refused(ReleaseLine from, ReleaseLine to) {
        List<String> refused = new ArrayList<>();
        if (from.isAtLeast(VERIFIES) || !to.isAtLeast(VERIFIES)) {
            return refused;
        }
        urls(KEYS).forEach(key -> Stream.of("audience", "issuer").forEach(claim -> {
            String scope = key.substring(0, key.length() - KEYS.length());
            if (effective(scope, PREFIX + "expected." + claim).isEmpty()
                    && effective(scope, PREFIX + "allow.unverified." + claim)
                            .filter(value -> !value.equals("false"))
                            .isEmpty()) {
                refused.add(who + " has " + key + " without " + scope + PREFIX + "expected." + claim + ", and " + to
                        + " does not start without it. Set it, or set " + scope + PREFIX + "allow.unverified." + claim
                        + "=true to accept tokens with any " + claim);
            }
        }));
        return refused;
    }

    /** These need something that is not a setting of brokers. */
    List<String> different(ReleaseLine from, ReleaseLine to) {
        return from.isAtLeast(ALLOWS_URLS) || !to.isAtLeast(ALLOWS_URLS)
                ? List.of()
                : Stream.concat(urls(KEYS).stream(), urls(TOKENS).stream())
                        .map(key -> who + " has " + key + ", and " + to + " starts only if -D" + ALLOWED
                                + "=... (in KAFKA_OPTS) lists the same URL, which Quorate cannot check")
                        .toList();
    }

    private List<String> urls(String key) {
        return settings.keySet().stream().filter(name -> name.endsWith(key)).toList();
    }

    private Optional<String> effective(String scope, String key) {
        String listener = scope.replaceFirst("^(listener\\.name\\.[^.]+\\.).*", "$1");
        return Stream.of(scope + key, listener + key, key)
                .filter(settings::containsKey)
                .findFirst()
                .map(settings::get);
    }
}
