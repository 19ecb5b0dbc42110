// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import io.quorate.internal.config.Redaction;
import io.quorate.internal.config.SecretKeys;
import io.quorate.internal.connection.ClientFailures;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;

/**
 * Turns config values into text, and hides secrets in findings and messages. A secret is recognized by the words in its key, because a
 * misspelled key may hold one too.
 */
final class Secrets {
    static final String HIDDEN = Password.HIDDEN;

    private static final int LONG = 120;

    /** Matches the password in {@code user:password@host:9092}, which people copy from the URL of another kind of server. */
    private static final Pattern PASSWORD_IN_ADDRESS = Pattern.compile("(?<=\\w:)[^/\\s,@]{1,200}+(?=@[\\w.-]++:\\d)");

    private Secrets() {}

    static boolean isSecret(String key) {
        return SecretKeys.keySuggestsSecret(key);
    }

    /** Returns the value for display: hidden if it is a secret, and shortened if it is long. */
    static String shown(String key, @Nullable Object value) {
        if (value == null) {
            return "null";
        }
        if (isSecret(key) || value instanceof Password) {
            return HIDDEN;
        }
        String text = hideEmbedded(text(value));
        return text.length() > LONG ? text.substring(0, LONG) + "..." : text;
    }

    /** Hides what has the form of a secret, which may have slipped into any key or value. */
    static String hideEmbedded(String text) {
        return PASSWORD_IN_ADDRESS.matcher(Redaction.hideEmbeddedSecrets(text)).replaceAll(HIDDEN);
    }

    /** Removes the configuration's secrets from a message of Kafka's, which may quote a value. */
    static String redact(String message, Map<String, Object> config) {
        Map<String, Object> texts = new HashMap<>(config);
        texts.values().removeIf(value -> value == null || value instanceof Password);
        texts.replaceAll((key, value) -> text(value));
        return ClientFailures.withoutSecrets(texts, message);
    }

    /** Returns the value as text, without hiding a secret. If its {@code toString()} throws, names its class instead. */
    static String text(Object value) {
        if (value instanceof Class<?> type) {
            return type.getName();
        }
        try {
            String text = value.toString();
            return text == null ? "" : text;
        } catch (RuntimeException _) {
            return "a " + value.getClass().getName();
        }
    }
}
