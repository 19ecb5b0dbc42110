// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import io.quorate.upgrade.version.ReleaseLine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Finds what a newer release demands of a broker that uses an OAuth identity provider. {@link SettingChecks} calls it for each broker
 * during the preflight, because the upgraded broker would not start if a demand is not met.
 *
 * <p>A setting can apply to all listeners, to one listener, or to one listener and mechanism. The narrowest one wins.
 *
 * @param who the subject with which each message starts; empty if the caller adds it
 * @param settings the broker's settings after the roll; a blank value counts as unset
 */
record OauthSettings(String who, Map<String, String> settings) {
    private static final String PREFIX = "sasl.oauthbearer.";
    private static final String JWKS_URL = PREFIX + "jwks.endpoint.url";
    private static final String TOKEN_URL = PREFIX + "token.endpoint.url";
    private static final String ALLOWED_URLS_PROPERTY = "org.apache.kafka.sasl.oauthbearer.allowed.urls";

    /** From this release on, a system property must list the provider's URLs. No Kafka request shows that property. */
    private static final ReleaseLine URL_ALLOW_LIST_SINCE = new ReleaseLine(4, 0);

    /** From this release on, a broker that validates tokens must be told their issuer and audience, or be allowed to accept any. */
    private static final ReleaseLine EXPECTED_CLAIMS_SINCE = new ReleaseLine(4, 4);

    OauthSettings {
        Map<String, String> nonBlank = new TreeMap<>(settings);
        nonBlank.values().removeIf(String::isBlank);
        settings = nonBlank;
    }

    /** Returns a message for each missing audience or issuer without which the target release does not start. */
    List<String> findMissingClaims(ReleaseLine from, ReleaseLine to) {
        List<String> problems = new ArrayList<>();
        if (from.isAtLeast(EXPECTED_CLAIMS_SINCE) || !to.isAtLeast(EXPECTED_CLAIMS_SINCE)) {
            return problems;
        }
        keysEndingWith(JWKS_URL)
                .forEach(key -> Stream.of("audience", "issuer").forEach(claim -> {
                    String keyPrefix = key.substring(0, key.length() - JWKS_URL.length());
                    if (effectiveValue(keyPrefix, PREFIX + "expected." + claim).isEmpty()
                            && effectiveValue(keyPrefix, PREFIX + "allow.unverified." + claim)
                                    .filter(value -> !value.strip().equalsIgnoreCase("false"))
                                    .isEmpty()) {
                        problems.add(who + " has " + key + " without " + keyPrefix + PREFIX + "expected." + claim
                                + ", and " + to
                                + " does not start without it. Set it, or set " + keyPrefix + PREFIX
                                + "allow.unverified." + claim
                                + "=true to accept tokens with any " + claim);
                    }
                }));
        return problems;
    }

    /** Returns a warning for each URL that the target release accepts only if a system property lists it. */
    List<String> findUrlsToAllow(ReleaseLine from, ReleaseLine to) {
        return from.isAtLeast(URL_ALLOW_LIST_SINCE) || !to.isAtLeast(URL_ALLOW_LIST_SINCE)
                ? List.of()
                : Stream.concat(keysEndingWith(JWKS_URL).stream(), keysEndingWith(TOKEN_URL).stream())
                        .map(key -> who + " has " + key + ", and " + to + " starts only if -D" + ALLOWED_URLS_PROPERTY
                                + "=... (in KAFKA_OPTS) lists the same URL, which Quorate cannot check")
                        .toList();
    }

    /** Returns the names under which this key is set, with or without a prefix for a listener and mechanism. */
    private List<String> keysEndingWith(String key) {
        return settings.keySet().stream().filter(name -> name.endsWith(key)).toList();
    }

    /** Returns the value under this prefix, or else that of the prefix's listener, or else the general one. */
    private Optional<String> effectiveValue(String keyPrefix, String key) {
        String listenerPrefix = keyPrefix.replaceFirst("^(listener\\.name\\.[^.]+\\.).*", "$1");
        return Stream.of(keyPrefix + key, listenerPrefix + key, key)
                .filter(settings::containsKey)
                .findFirst()
                .map(settings::get);
    }
}
