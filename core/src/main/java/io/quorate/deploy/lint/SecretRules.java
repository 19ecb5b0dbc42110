// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.internal.text.Text;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Passwords that everybody can read: K27. */
final class SecretRules implements Rules {
    @Override
    public void check(Cluster cluster, Findings findings) {
        for (KafkaNode node : cluster.nodes()) {
            List<Setting> open =
                    node.variables.values().stream().filter(SecretRules::isOpen).toList();
            if (!open.isEmpty()) {
                Set<String> names = new LinkedHashSet<>();
                open.forEach(variable -> names.add(variable.key()));
                findings.error(
                        LintRule.K27,
                        node,
                        open.get(0).place(),
                        Text.plural(names.size(), "the password in ", "the passwords in ") + Findings.names(names)
                                + Text.plural(names.size(), " is", " are") + " stored in the file as plaintext",
                        "Refer to a Secret or a file");
            }
        }
    }

    private static boolean isOpen(Setting variable) {
        String value = variable.value().orElse(""); // that of a Secret is unknown
        boolean named = variable.key().toUpperCase(Locale.ROOT).contains("PASSWORD")
                && !variable.key().endsWith("_FILE")
                && !variable.key().endsWith("_LOCATION");
        boolean inside = value.matches("(?s).*password=\\\\?\"(?!\\$).+");
        return (named || inside) && !value.isEmpty() && !value.startsWith("$");
    }
}
