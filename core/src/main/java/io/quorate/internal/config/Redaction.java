// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.config;

import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.config.types.Password;

/**
 * Hides the values of broker settings in text that quotes them, such as a broker's error or log. Config plans and upgrades pass such text
 * through it before they show it, because Kafka's messages can repeat a password. The lint, the audit of clients and the
 * builders use it for the settings that their own messages quote.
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

    /**
     * Hides each value of at least {@code minLength} characters, also where the text has escaped or indented its lines. The longest goes
     * first, because it may contain another.
     */
    public static String hideValues(String text, Collection<String> values, int minLength) {
        return values.stream()
                .map(String::strip)
                .filter(value -> value.length() >= minLength)
                .flatMap(value -> Stream.of(value, Text.printable(value), Lines.hanging(value))
                        .distinct())
                .sorted(Comparator.comparingInt(String::length).reversed())
                .reduce(text, (clean, value) -> clean.replace(value, Password.HIDDEN));
    }

    /** Returns a value as a message may quote it: only if brokers would disclose it too, and without a secret that has slipped into it. */
    public static String shownValue(String brokerKey, String value) {
        return BrokerKeys.isDisclosed(brokerKey) ? hideEmbeddedSecrets(value) : Password.HIDDEN;
    }

    /**
     * Returns an unknown key as a message may quote it. A key without a value may be a secret: a properties file reads the rest of a wrapped
     * password or private key as such keys, and a password that lacks its separator as the end of one.
     */
    public static String shownKey(String key, String value) {
        // The padding of Base64 looks like a separator and a value.
        if (!value.matches("=?")) {
            return hideEmbeddedSecrets(key);
        }
        return key.contains(".")
                ? hideEmbeddedSecrets(key).replaceFirst("(?s)(?<=\\.password)[^._=-].*", Password.HIDDEN)
                : Password.HIDDEN;
    }

    /**
     * Hides what has the form of a secret: a private key, the value in {@code password=...}, and the password in a URL. These get into
     * harmless settings if a value has the wrong key, or if two lines of a file are joined by mistake.
     */
    public static String hideEmbeddedSecrets(String text) {
        String clean = text;
        for (Pattern pattern : LiteralSecrets.EMBEDDED) {
            clean = pattern.matcher(clean)
                    .replaceAll(found -> Matcher.quoteReplacement(
                            found.group(1).contains(Password.HIDDEN) || LiteralSecrets.revealsNothing(found.group(1))
                                    ? found.group()
                                    : withHiddenGroup(found)));
        }
        return clean;
    }

    private static String withHiddenGroup(MatchResult found) {
        return found.group().substring(0, found.start(1) - found.start())
                + Password.HIDDEN
                + found.group().substring(found.end(1) - found.start());
    }
}
