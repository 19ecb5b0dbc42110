// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.config;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decides whether a setting spells out a password or a private key, instead of referring to a config provider. The builders of topologies
 * and of MirrorMaker's file refuse such a setting, because generated files are meant for version control and ConfigMaps.
 */
public final class LiteralSecrets {
    /** Matches the name of a user. A JAAS config must put an option in quotes if it has a name such as {@code app@example.com}. */
    private static final String USER_NAME = "[\\p{L}\\w.@$+-]{1,200}+";

    /** Matches the end of a name whose value is a secret. In a JAAS config, {@code user_NAME} has the password of that user. */
    private static final String SECRET_NAME = "(?:pass?w(?:or)?d|pwd|passphrase|secret|token|credential"
            + "|(?:account|access|api|secret|private|keystore|master)[._-]?key|(?<![\\w.-])user_" + USER_NAME + ")";

    private static final String OPTION_VALUE = "\"(?:[^\"\\\\]++|\\\\.)*+\"|'[^']*+'|[^\\s;]++";

    /** Each of these three patterns matches a secret inside a longer text. The secret is its only group. */
    static final List<Pattern> EMBEDDED = List.of(
            Pattern.compile("(?s)(-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----.*?(?:-----END [A-Z ]*-----|\\z))"),
            Pattern.compile("(?i)(?:" + SECRET_NAME + "|credentials|assertion|(?<![a-z])pass)[\"']?+\\s*+=\\s*+("
                    + OPTION_VALUE + ")"),
            Pattern.compile("://[^/\\s:@]*+:([^/\\s]+)@"));

    /** A shell's {@code ${NAME:-default}} is no reference, because the default is written out. */
    private static final Pattern REFERENCE = Pattern.compile("\\$\\{(?!\\w*+:?[-=][^:]*})[^{}]+}");

    /** Replaces each reference before a value is searched, because the path in a reference can look like anything. */
    private static final String PLACEHOLDER = "${}";

    private static final Pattern EMPTY_OR_SWITCH = Pattern.compile("(?i)[\"']?(true|false|)[\"']?");
    private static final Pattern PROVIDER_PARAMETER = Pattern.compile("config\\.providers\\..+");
    private static final Pattern LISTENER_PREFIX = Pattern.compile("^listener\\.name\\.[^.]+\\.");

    /** Matches each part of a well-formed JAAS config: an option, a login module with its flag, a reference, or a separator. */
    private static final Pattern JAAS_PART =
            Pattern.compile("(?i)(?:[^\\s=;\"']++|[\"']user_" + USER_NAME + "[\"'])\\s*+=\\s*+(?:" + OPTION_VALUE + ")"
                    + "|[^\\s=;\"']++\\s++(?:required|requisite|sufficient|optional)\\b|\\$\\{}|[\\s;]");

    private LiteralSecrets() {}

    /**
     * Returns whether the setting holds a secret that is not a reference. A JAAS config without a password holds none, but a malformed one
     * counts as a secret, because any part of it may be the password. A secret that is embedded in the key counts too.
     */
    public static boolean isIn(String key, String value) {
        String text = withPlaceholders(value);
        boolean embedsSecret = EMBEDDED.stream()
                .flatMap(pattern -> pattern.matcher(key + " " + text).results())
                .anyMatch(secret -> isLiteral(secret.group(1)));
        if (key.endsWith("jaas.config")) {
            return embedsSecret || !JAAS_PART.matcher(text).replaceAll("").isEmpty();
        }
        return embedsSecret || (isLiteral(text) && isWholeValueSecret(key, text));
    }

    /** Returns the way forward for a setting that {@link #isIn} has objected to, if a reference alone is not the answer, or else "". */
    public static String specialAdvice(String key) {
        if (PROVIDER_PARAMETER.matcher(key).matches()) {
            return " A provider's own parameter cannot be a reference: let the provider read it from a file or a variable, or add that line on the host.";
        }
        return key.endsWith("jaas.config")
                ? " A JAAS config also counts as a secret if it does not have the form: LoginModule required name=\"value\" ...;"
                : "";
    }

    /** Returns whether the value of an option is only a reference, a switch, or empty. */
    static boolean revealsNothing(String optionValue) {
        return EMPTY_OR_SWITCH
                .matcher(REFERENCE.matcher(optionValue).replaceAll(""))
                .matches();
    }

    private static String withPlaceholders(String value) {
        return REFERENCE.matcher(value.strip()).replaceAll(Matcher.quoteReplacement(PLACEHOLDER));
    }

    private static boolean isLiteral(String text) {
        return !text.contains(PLACEHOLDER) && !EMPTY_OR_SWITCH.matcher(text).matches();
    }

    /**
     * Whether the whole value is a secret, as that of {@code ssl.key.password} is. Users choose the names of listeners and providers, such
     * as {@code secrets}, so those parts of the key do not count.
     */
    private static boolean isWholeValueSecret(String key, String value) {
        if (PROVIDER_PARAMETER.matcher(key).matches()) {
            // Most parameters of a provider only describe its secrets, as secret.prefix does.
            return key.matches("(?i).*" + SECRET_NAME);
        }
        boolean isReportedByBrokers = BrokerKeys.isDisclosed(key);
        // The value has no reference, so a dollar sign must not make it look like one.
        return !isReportedByBrokers
                && SecretKeys.isKnownSecret(LISTENER_PREFIX.matcher(key).replaceFirst(""), value.replace('$', ' '));
    }
}
