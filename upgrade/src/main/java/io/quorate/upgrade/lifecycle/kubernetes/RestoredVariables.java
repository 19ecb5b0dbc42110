// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import io.fabric8.kubernetes.api.model.EnvVar;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Restores the variables of single settings from a saved copy of a container's variables. {@link PodConfigs} uses it. */
final class RestoredVariables {
    private RestoredVariables() {}

    /**
     * Returns the present variables, with those of the keys as they were saved. Kubernetes expands {@code $(NAME)} only from earlier
     * variables, so each restored one goes directly behind the last of those that preceded it in the copy.
     */
    static List<EnvVar> merge(Set<String> keys, List<EnvVar> saved, List<EnvVar> present) {
        Set<String> names = keys.stream().map(KafkaContainerSpec::variableName).collect(Collectors.toSet());
        List<EnvVar> merged = new ArrayList<>(present);
        merged.removeIf(variable -> names.contains(variable.getName()));
        int position = 0;
        for (EnvVar variable : saved) {
            if (names.contains(variable.getName())) {
                merged.add(position++, variable);
            } else {
                int found = merged.stream().map(EnvVar::getName).toList().lastIndexOf(variable.getName());
                position = Math.max(position, found + 1);
            }
        }
        return merged;
    }
}
