// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.config;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.types.Password;

/**
 * Hides the values of broker settings in text that quotes them, such as a broker's error or log. Config plans and upgrades pass such text
 * through it before they show it, because Kafka's messages can repeat a password.
 */
public final class Redaction {
    /** For a JAAS config with a syntax error, Kafka quotes the token at which it stopped. */
    private static final Pattern JAAS_TOKEN = Pattern.compile("'[^']*'(?= in JAAS)");

    private Redaction() {}

    /**
     * Like {@link #hideValues}, and also hides the secret parts of a JAAS config or connection string where the text quotes them alone. If
     * there are any secrets, the token in a JAAS syntax error is hidden too.
     */
    public static String hideSecrets(String text, Collection<String> secrets, int minLength) {
        List<String> secretsAndParts = new ArrayList<>(secrets);
        for (String secret : secrets) {
            SecretKeys.EMBEDDED_SECRET.matcher(secret).results().forEach(option -> {
                for (int group = 1; group <= option.groupCount(); group++) {
                    secretsAndParts.add(Objects.requireNonNullElse(option.group(group), ""));
                }
            });
        }
        return hideValues(
                secrets.isEmpty() ? text : JAAS_TOKEN.matcher(text).replaceAll(Password.HIDDEN),
                secretsAndParts,
                minLength);
    }

    /** Hides each value of at least {@code minLength} characters. The longest goes first, because it may contain another. */
    public static String hideValues(String text, Collection<String> values, int minLength) {
        return values.stream()
                .map(String::strip)
                .filter(value -> value.length() >= minLength)
                .sorted(Comparator.comparingInt(String::length).reversed())
                .reduce(text, (clean, value) -> clean.replace(value, Password.HIDDEN));
    }
}
