// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.quorate.internal.config.SecretKeys;
import io.quorate.upgrade.internal.secret.Secrets;
import io.quorate.upgrade.plan.internal.Changes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Keeps literal secrets out of the saved copies of settings. No change touches them, so a restore takes them from the current settings.
 * {@link PodConfigs} uses it.
 */
final class KeptSecrets {
    private KeptSecrets() {}

    static boolean isLiteralSecret(EnvVar variable) {
        String key = variable.getName().toLowerCase(Locale.ROOT).replace('_', '.');
        return variable.getValue() != null && SecretKeys.isKnownSecret(key, variable.getValue());
    }

    static boolean isFromSecret(EnvVar variable) {
        return variable.getValueFrom() != null && variable.getValueFrom().getSecretKeyRef() != null;
    }

    static List<EnvVar> hide(List<EnvVar> variables) {
        return variables.stream()
                .map(one -> isLiteralSecret(one) ? new EnvVar(one.getName(), Secrets.HIDDEN, null) : one)
                .toList();
    }

    /**
     * Returns the saved variables, with each hidden secret taken from the current ones. A copy that an earlier Quorate release saved holds
     * the secrets themselves. Those are restored, unless the variable comes from a Secret by now.
     */
    static List<EnvVar> restore(List<EnvVar> kept, List<EnvVar> current) {
        List<EnvVar> restored = new ArrayList<>();
        for (EnvVar one : kept) {
            Optional<EnvVar> now = current.stream()
                    .filter(other -> other.getName().equals(one.getName()))
                    .reduce((first, second) -> second);
            if (Secrets.HIDDEN.equals(one.getValue())
                    || (isLiteralSecret(one)
                            && now.filter(KeptSecrets::isFromSecret).isPresent())) {
                now.ifPresent(restored::add);
            } else {
                restored.add(one);
            }
        }
        return restored;
    }

    static String hide(String file) {
        Map<String, String> hidden = new TreeMap<>(PropertiesLines.settings(file));
        hidden.entrySet().removeIf(setting -> !SecretKeys.isKnownSecret(setting.getKey(), setting.getValue()));
        hidden.replaceAll((key, value) -> Secrets.HIDDEN);
        return hidden.isEmpty() ? file : PropertiesLines.apply(Changes.unchecked(hidden, Set.of()), file);
    }

    static String restore(String kept, String current) {
        Map<String, String> hidden = new TreeMap<>(PropertiesLines.settings(kept));
        hidden.values().removeIf(value -> !value.equals(Secrets.HIDDEN));
        // A hidden secret that the current file lacks cannot be restored, so its line is removed.
        return hidden.isEmpty() ? kept : PropertiesLines.restore(hidden.keySet(), current, kept);
    }
}
