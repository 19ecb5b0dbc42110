// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.secret;

import io.quorate.internal.Redaction;
import io.quorate.internal.SecretKeys;
import io.quorate.internal.text.Text;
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
import java.util.regex.Pattern;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.apache.kafka.common.config.types.Password;

/** The secret values among broker settings. */
public final class Secrets {
    /** Stands for a secret in texts and saved plans. */
    public static final String HIDDEN = Password.HIDDEN;

    /** Replacing anything shorter would make messages unreadable. */
    private static final int MIN_LENGTH = 4;

    private static final int ITERATIONS = 210_000;

    private static final Pattern ASSIGNMENT = Pattern.compile("(?<![\\w.-])([\\w.-]++)\\s*=\\s*(?=(\\S+))");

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

    /** A key may have the prefix of a role or a node. */
    public static boolean isSecret(String key, String value) {
        return SecretKeys.mayBeSecret(key.substring(key.indexOf('/') + 1), value);
    }

    private static boolean isPluginText(String key, String value) {
        return SecretKeys.isUndisclosedText(key.substring(key.indexOf('/') + 1), value) && !isSecret(key, value);
    }

    /** The warning for settings of plugins, which may hold a secret that does not look like one. */
    public static Optional<String> storedAsGiven(Map<String, String> settings) {
        return Optional.of(new Secrets(settings, Secrets::isPluginText).keys())
                .filter(keys -> !keys.isEmpty())
                .map(keys -> "plans, tickets and journals store the " + Text.plural(keys.size(), "value", "values")
                        + " of " + String.join(", ", keys)
                        + " as given. A secret belongs in a config provider reference, such as ${file:PATH:KEY}");
    }

    /** The settings as in the tickets of an earlier release, which also hid those of plugins. */
    public static SortedMap<String, String> hideWithPlugins(Map<String, String> settings) {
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

    /** The keys whose values a saved plan left out. */
    public List<String> missing() {
        return values.keySet().stream()
                .filter(key -> HIDDEN.equals(values.get(key)))
                .toList();
    }

    /** For text from elsewhere, such as a broker's log or a command's error, which may quote a value or a part of a JAAS config. */
    public String redact(String text) {
        return Redaction.hideSecrets(text, values.values(), MIN_LENGTH);
    }

    /** For a line that may show options or variables that no plan knows. A value may contain spaces, so the rest of the line goes too. */
    public static String hideAssigned(String line) {
        String shown = ASSIGNMENT
                .matcher(line)
                .results()
                .filter(found -> SecretKeys.mayBeSecret(found.group(1), found.group(2)))
                .findFirst()
                .map(found -> line.substring(0, found.end()) + HIDDEN)
                .orElse(line);
        return SecretKeys.OPTION
                .matcher(shown)
                .replaceAll(option -> option.group().endsWith(HIDDEN) ? "$0" : HIDDEN);
    }

    /** Hides whole values only. */
    public static String without(String text, Collection<String> secrets) {
        return Redaction.hideValues(text, secrets, MIN_LENGTH);
    }

    /** Tells a corrected password from the first one without storing either. Slow on purpose; empty without secrets. */
    public String digest(String salt) {
        if (values.isEmpty()) {
            return "";
        }
        PBEKeySpec spec = new PBEKeySpec(
                values.toString().toCharArray(), ("run " + salt).getBytes(StandardCharsets.UTF_8), ITERATIONS, 256);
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
