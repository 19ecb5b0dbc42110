// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.config;

import java.util.Locale;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.types.Password;

/**
 * Decides which settings are secret. It judges by the words in a key and the form of a value, not by a list of keys, because a misspelt key
 * or a plugin's key may hold a secret too.
 *
 * <p>{@link LiteralSecrets} and the lint use {@link #isKnownSecret(String, String)} to object to a secret in a file that others
 * can read, and the Kubernetes lifecycle uses it to keep secrets out of StatefulSets, ConfigMaps and saved settings. Upgrades use
 * {@link #mayBeSecret}, for which weaker signs suffice, to keep a value out of what they show and store.
 */
public final class SecretKeys {
    /**
     * Matches a secret inside a value, such as {@code password="..."} in a JAAS config or {@code ://user:password@} in a URL. Of the four
     * groups, the one that took part in the match is the secret.
     */
    public static final Pattern EMBEDDED_SECRET =
            Pattern.compile("(?i)(?:passw\\w*|secret|user_[\\w.-]+|(?:account|access|api)_?key)"
                    + "\\s*=\\s*(?:\"([^\"]*)\"|'([^']*)'|([^\\s;]+))|://[^/\\s:@]*:([^/\\s@]+)@");

    /** Matches the words for a secret in a lower-case key, and some misspellings. A {@code token.endpoint} is only an address. */
    private static final Pattern SECRET_WORD =
            Pattern.compile("passw|pasw|pwd|secret|jaas|jass|token(?!\\.endpoint)|credential"
                    + "|passphrase|keystore\\.key|user\\.info|api\\.?key|connection[._]?string|\\.key$");

    /**
     * Matches keys that only describe a secret, such as {@code delegation.token.max.lifetime.ms} and {@code password.encoder.iterations}.
     */
    private static final Pattern ABOUT_A_SECRET =
            Pattern.compile(".*\\.(ms|seconds|enable|class|algorithm|iterations|keylength|location|file|path)");

    /** This pattern and the next match weaker signs in a plugin's key or value: enough to hide the value, but not to refuse it. */
    private static final Pattern PLUGIN_SECRET_KEY = Pattern.compile(
            "(?i)(licen[sc]e|authorization|webhook(\\.url)?|(account|access|private|[_-])key|[._-](pass|pw|sas|dsn))$");

    private static final Pattern PLUGIN_SECRET_VALUE = Pattern.compile(
            "(?i)PRIVATE KEY-----|\\b(bearer|basic) [\\w.+/-]{8}|\\beyJ[\\w-]+\\.eyJ|(token|pwd|api-key|\\bsig|authorization)=\\S"
                    + "|jdbc:oracle:\\w+:[^/@]+/[^@]+@");

    /** Matches keys whose values are only names, although brokers may hide them: Kafka reads these itself, or they name a class. */
    private static final Pattern KEY_OF_NAMES = Pattern.compile("super\\.users|config\\.providers|.*\\.class");

    private static final Pattern NUMBER_OR_BOOLEAN = Pattern.compile("(?i)\\s*(true|false|-?\\d{1,19}(\\.\\d+)?)\\s*");
    private static final Pattern REFERENCE = Pattern.compile("\\$\\{[^{}]+}");

    private SecretKeys() {}

    /** Whether the words of a key suggest a secret. */
    public static boolean keySuggestsSecret(String key) {
        return SECRET_WORD.matcher(key.toLowerCase(Locale.ROOT)).find();
    }

    /** Whether a key only describes a secret, for example its file or its lifetime. */
    public static boolean isAboutASecret(String key) {
        return ABOUT_A_SECRET.matcher(key).matches();
    }

    /**
     * Returns whether a setting is known to hold a secret, so that writing it where others can read it is refused. One of three signs
     * suffices. The key names a secret, does not merely describe one, and is not a key whose value brokers report. Or the value is Kafka's
     * placeholder for a password, {@code [hidden]}. Or the value embeds a secret. An empty value, or one that is only a reference such as
     * {@code ${file:...}}, is no secret.
     */
    public static boolean isKnownSecret(String key, String value) {
        boolean isSecretByKey =
                keySuggestsSecret(key) && !ABOUT_A_SECRET.matcher(key).matches() && !BrokerKeys.isDisclosed(key);
        return isLiteral(value)
                && (isSecretByKey
                        || value.equals(Password.HIDDEN)
                        || EMBEDDED_SECRET.matcher(value).find());
    }

    /**
     * Returns whether a broker's setting looks like a secret, so that it is neither shown nor stored. Besides the known secrets, this
     * includes a key that names a secret although brokers report its value, and undisclosed text with the weaker signs of a plugin's
     * secret.
     */
    public static boolean mayBeSecret(String key, String value) {
        return isKnownSecret(key, value)
                || (isLiteral(value) && keySuggestsSecret(key) && !isAboutASecret(key))
                || (isUndisclosedText(key, value)
                        && (PLUGIN_SECRET_KEY.matcher(key).find()
                                || PLUGIN_SECRET_VALUE.matcher(value).find()));
    }

    /**
     * Returns whether a value is free text that brokers do not report, as for a plugin's key. Numbers, booleans, references, and the names
     * of classes, super users and config providers do not count.
     */
    public static boolean isUndisclosedText(String key, String value) {
        return isLiteral(value)
                && !BrokerKeys.isDisclosed(key)
                && !KEY_OF_NAMES.matcher(key).matches()
                && !NUMBER_OR_BOOLEAN.matcher(value).matches();
    }

    private static boolean isLiteral(String value) {
        return !value.isEmpty() && !REFERENCE.matcher(value).matches();
    }
}
