// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.internal.config.SecretKeys;
import io.quorate.internal.text.Text;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Secrets that everybody can read: K27. A password is an error. Other secrets are recognized less reliably, so they are warnings. */
final class SecretRules implements Rules {
    private static final String FIX = "Refer to a Secret or a file";

    @Override
    public void check(LintedCluster cluster, LintFindingCollector findings) {
        for (KafkaNode node : cluster.nodes()) {
            List<LintedSetting> open = node.variables.values().stream()
                    .filter(SecretRules::isPlaintextSecret)
                    .toList();
            List<LintedSetting> passwords =
                    open.stream().filter(SecretRules::isPassword).toList();
            List<LintedSetting> others =
                    open.stream().filter(SecretRules::isOtherSecret).toList();
            if (!passwords.isEmpty()) {
                findings.error(LintRule.K27, node, passwords.getFirst().place(), describe("password", passwords), FIX);
            }
            if (!others.isEmpty()) {
                findings.warning(LintRule.K27, node, others.getFirst().place(), describe("secret", others), FIX);
            }
        }
    }

    private static String describe(String kind, List<LintedSetting> open) {
        Set<String> names = new LinkedHashSet<>();
        open.forEach(variable -> names.add(variable.key()));
        return "the " + Text.plural(names.size(), kind, kind + "s") + " in " + LintFindingCollector.names(names)
                + Text.plural(names.size(), " is", " are") + " stored in the file as plaintext";
    }

    private static boolean isPlaintextSecret(LintedSetting variable) {
        String value = variable.value().orElse(""); // that of a Secret is unknown
        return !value.startsWith("$") && SecretKeys.isKnownSecret(property(variable.key()), value);
    }

    private static boolean isPassword(LintedSetting variable) {
        return property(variable.key()).contains("password")
                || variable.value().orElse("").matches("(?s).*password=\\\\?\"(?!\\$).+");
    }

    /** The last word of a name says what its value is. The images read a {@code _CREDENTIALS} variable as the name of a file. */
    private static boolean isOtherSecret(LintedSetting variable) {
        String value = variable.value().orElse("");
        return !isPassword(variable)
                && variable.key().startsWith("KAFKA_")
                && !variable.key().endsWith("_CREDENTIALS")
                && !value.matches("(?s)/.*|.*\\$.*|true|false")
                && SecretKeys.isKnownSecret(property(variable.key()).replaceFirst(".*\\.", "."), value);
    }

    /** Returns the broker property that the usual images derive from the name of a variable. */
    static String property(String variable) {
        return variable.replaceFirst("^KAFKA_(CFG_)?", "")
                .toLowerCase(Locale.ROOT)
                .replace('_', '.');
    }
}
