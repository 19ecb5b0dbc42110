// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal;

import io.quorate.upgrade.lifecycle.HostLimits;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Predicts which settings a host will not write, because they are secrets and every user can read the node's file. The preflights of a
 * restart and of a migration use it, since the host itself refuses only after the node has been stopped.
 *
 * <p>The rule for a secret is that of {@code is_secret} in the script {@code quorate-node}. The rule by which plans hide values is wider,
 * and would refuse settings that the script writes.
 */
public final class SecretWrites {
    private static final Pattern SECRET_KEY =
            Pattern.compile("(password|passwd|pwd|passphrase|secret|\\.key|apikey|token|user\\.info)$");
    private static final Pattern SECRET_IN_JAAS_CONFIG = Pattern.compile("password|secret|user_");
    private static final Pattern PROVIDER_REFERENCE = Pattern.compile("\\$\\{[^}]*:[^}]*}");

    private final int node;
    private final HostLimits limits;
    private final List<String> secretKeys;

    public SecretWrites(int node, HostLimits limits, Map<String, String> settings) {
        this.node = node;
        this.limits = limits;
        this.secretKeys = settings.entrySet().stream()
                .filter(setting -> isSecret(setting.getKey(), setting.getValue()))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    /** Whether the script takes the value for a secret. */
    public static boolean isSecret(String key, String value) {
        if (value.isEmpty() || PROVIDER_REFERENCE.matcher(value).find()) {
            return false;
        }
        if (key.endsWith("jaas.config")) {
            return SECRET_IN_JAAS_CONFIG.matcher(value.toLowerCase(Locale.ROOT)).find();
        }
        return SECRET_KEY.matcher(key.toLowerCase(Locale.ROOT)).find() && !value.matches("true|false");
    }

    /** Describes the secrets that the host is certain to refuse, in at most one line. */
    public List<String> certainRefusals() {
        return describe(
                secretKeys.stream()
                        .filter(key -> !limits.exposedSecretKeys().contains(key))
                        .toList(),
                "");
    }

    /** Describes the secrets whose keys are in the file already. The host accepts an unchanged value, which a plan cannot compare. */
    public List<String> possibleRefusals() {
        return describe(
                secretKeys.stream().filter(limits.exposedSecretKeys()::contains).toList(), "a different value of ");
    }

    private List<String> describe(List<String> keys, String prefix) {
        return limits.worldReadableFile().filter(file -> !keys.isEmpty()).stream()
                .map(file -> prefix + String.join(", ", keys) + " cannot be written on node " + node
                        + ", because every user of its host can read " + file
                        + ": give that file to the user or group of Kafka, and then run chmod o-r on it")
                .toList();
    }
}
