// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.secret;

import io.quorate.internal.config.LiteralSecrets;
import io.quorate.internal.config.Redaction;
import io.quorate.internal.config.SecretKeys;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.apache.kafka.common.config.types.Password;

/**
 * Finds the secret values among broker settings, such as passwords and JAAS configs, and keeps them out of all that is shown or stored:
 * descriptions, saved plans, tickets, journals and messages. An instance holds the secrets of one set of settings, to remove them from
 * other text or to digest them. The static methods recognize a secret by its key and value alone.
 */
public final class Secrets {
    /** Stands for a secret in texts and saved plans. */
    public static final String HIDDEN = Password.HIDDEN;

    /** A shorter secret is not replaced in free text, because that would make messages unreadable. */
    private static final int MIN_REDACTED_LENGTH = 4;

    private static final int DIGEST_ITERATIONS = 210_000;

    /** Matches {@code name=} before a value. The groups are the name and the first word of the value. */
    private static final Pattern ASSIGNMENT = Pattern.compile("(?<![\\w.-])([\\w.-]++)\\s*=\\s*(?=(\\S+))");

    /** Bound within {@link #acceptingMisplacedSecrets}. */
    private static final ScopedValue<Boolean> ACCEPTS_MISPLACED_SECRETS = ScopedValue.newInstance();

    private final SortedMap<String, String> values = new TreeMap<>();

    public Secrets(Map<String, String> settings) {
        this(settings, Secrets::isSecret);
    }

    Secrets(Map<String, String> settings, BiPredicate<String, String> isSecret) {
        settings.forEach((key, value) -> {
            if (isSecret.test(key, value)) {
                values.put(key, value);
            }
        });
    }

    /**
     * Refuses a malformed setting whose secret {@link #hide} would not recognize. The message quotes neither the value nor a malformed key.
     *
     * @throws IllegalArgumentException if the setting is one of those
     */
    public static void requireNoMisplacedSecret(String key, String value) {
        if (ACCEPTS_MISPLACED_SECRETS.isBound()) {
            return;
        }
        if (key.contains("=")) {
            throw new IllegalArgumentException("Invalid config change: the key that begins with "
                    + key.substring(0, key.indexOf('=')) + " contains \"=\". Give the key and the value separately.");
        }
        if (isSecret(key, value) || !LiteralSecrets.isIn(key, value)) {
            return;
        }
        if (value.startsWith("${")) {
            throw new IllegalArgumentException("Invalid config change: the value of " + key
                    + " is a shell variable with a default, which Kafka would take as the secret itself."
                    + " Give the secret, or a config provider reference such as ${file:PATH:KEY}.");
        }
        if (key.endsWith(".location")) {
            throw new IllegalArgumentException(
                    "Invalid config change: " + key
                            + " takes the path of a file, but the value is a secret. A private key belongs in ssl.keystore.key.");
        }
    }

    /**
     * Calls a constructor without {@link #requireNoMisplacedSecret}, for settings that a node or a stored plan already has. A record cannot
     * have a second constructor that bypasses the checks of its public one.
     */
    public static <T> T acceptingMisplacedSecrets(Supplier<T> constructor) {
        return ScopedValue.where(ACCEPTS_MISPLACED_SECRETS, true).call(constructor::get);
    }

    /** Whether a setting may hold a secret. The key may have the prefix of a role or a node, such as {@code broker/} or {@code 2/}. */
    public static boolean isSecret(String key, String value) {
        return SecretKeys.mayBeSecret(key.substring(key.indexOf('/') + 1), value);
    }

    /** Whether the value is free text that brokers do not disclose, as for a plugin's key, and that does not look like a secret. */
    private static boolean isPluginText(String key, String value) {
        return SecretKeys.isUndisclosedText(key.substring(key.indexOf('/') + 1), value) && !isSecret(key, value);
    }

    /** The warning that values of plugins' settings are stored in plain text, although they may hold a secret; empty if there are none. */
    public static Optional<String> pluginValuesWarning(Map<String, String> settings) {
        return Optional.of(new Secrets(settings, Secrets::isPluginText).keys())
                .filter(keys -> !keys.isEmpty())
                .map(keys -> "plans, tickets and journals store the " + Text.plural(keys.size(), "value", "values")
                        + " of " + String.join(", ", keys)
                        + " as given. A secret belongs in a config provider reference, such as ${file:PATH:KEY}");
    }

    /**
     * Lists the values that are stored as given although they may be secret: Kafka withholds every value of a plugin, and so does not tell
     * a secret from a filter or a bucket's name. They cannot all be hidden, because fingerprints cover them, and a run that is resumed
     * from its journal needs them.
     */
    public static List<Reason> unverifiedPluginValues(Map<String, String> settings) {
        return new Secrets(settings, Secrets::isPluginText)
                .keys().stream()
                        .map(key -> Reason.of(
                                Problem.Kind.UNSUPPORTED,
                                new Subject.Other("value of " + key),
                                "Kafka does not tell whether " + key
                                        + " holds a secret, and its value is stored as given. If it is a secret,"
                                        + " plan again with a config provider reference, such as ${file:PATH:KEY}"))
                        .toList();
    }

    /** Like {@link #hide}, but also hides the values of plugins' settings, because a ticket that hides those must still match. */
    public static SortedMap<String, String> hideSecretsAndPluginValues(Map<String, String> settings) {
        SortedMap<String, String> shown = hide(settings);
        shown.replaceAll((key, value) -> isPluginText(key, value) ? HIDDEN : value);
        return shown;
    }

    Set<String> keys() {
        return values.keySet();
    }

    /** The settings, with {@link #HIDDEN} in place of each secret. */
    public static SortedMap<String, String> hide(Map<String, String> settings) {
        SortedMap<String, String> shown = new TreeMap<>(settings);
        shown.replaceAll((key, value) -> isSecret(key, value) ? HIDDEN : value);
        return shown;
    }

    public boolean isEmpty() {
        return values.isEmpty();
    }

    /** The keys that have only the placeholder as their value, as in a plan that was saved and loaded again. */
    public List<String> keysWithMissingValue() {
        return values.keySet().stream()
                .filter(key -> HIDDEN.equals(values.get(key)))
                .toList();
    }

    /**
     * Hides these secrets in text from elsewhere, such as a broker's log or a command's error, which may quote a value or part of a JAAS
     * config.
     */
    public String redact(String text) {
        return Redaction.hideSecrets(text, values.values(), MIN_REDACTED_LENGTH);
    }

    /**
     * Hides secrets that no plan knows in a line that may show options or variables, such as a line of a server log. A value may contain
     * spaces, so everything after the first secret {@code name=} is hidden.
     */
    public static String hideAssignedSecrets(String line) {
        String shown = ASSIGNMENT
                .matcher(line)
                .results()
                .filter(found -> SecretKeys.mayBeSecret(found.group(1), found.group(2)))
                .findFirst()
                .map(found -> line.substring(0, found.end()) + HIDDEN)
                .orElse(line);
        return SecretKeys.EMBEDDED_SECRET
                .matcher(shown)
                .replaceAll(option -> option.group().endsWith(HIDDEN) ? "$0" : HIDDEN);
    }

    /** Hides the given values in a text. Unlike {@link #redact}, it does not look for parts of them. */
    public static String redactWholeValues(String text, Collection<String> secrets) {
        return Redaction.hideValues(text, secrets, MIN_REDACTED_LENGTH);
    }

    /**
     * A salted hash of the secrets, by which a journal tells a corrected password from the first one without storing either. It is slow on
     * purpose (PBKDF2). Returns an empty string if there are no secrets.
     */
    public String digest(String salt) {
        if (values.isEmpty()) {
            return "";
        }
        PBEKeySpec spec = new PBEKeySpec(
                values.toString().toCharArray(),
                ("run " + salt).getBytes(StandardCharsets.UTF_8),
                DIGEST_ITERATIONS,
                256);
        try {
            return HexFormat.of()
                    .formatHex(SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512")
                            .generateSecret(spec)
                            .getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("This JVM does not provide PBKDF2WithHmacSHA512", e);
        }
    }
}
