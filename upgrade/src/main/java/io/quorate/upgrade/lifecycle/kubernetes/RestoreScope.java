// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import io.fabric8.kubernetes.api.model.EnvVar;
import java.util.List;
import java.util.Set;

/** How much of a saved copy {@link PodConfigs} restores. */
sealed interface RestoreScope {
    /** Returns the environment of a shared template after the restore. */
    List<EnvVar> restoredEnvironment(List<EnvVar> saved, List<EnvVar> present);

    /** Returns the text of a node's own file after the restore. */
    String restoredFile(String saved, String present);

    /** The copy replaces what is there. */
    record WholeCopy() implements RestoreScope {
        @Override
        public List<EnvVar> restoredEnvironment(List<EnvVar> saved, List<EnvVar> present) {
            return saved;
        }

        @Override
        public String restoredFile(String saved, String present) {
            return saved;
        }
    }

    /** These keys go back to the copy's values, and the others stay. */
    record Keys(Set<String> keys) implements RestoreScope {
        @Override
        public List<EnvVar> restoredEnvironment(List<EnvVar> saved, List<EnvVar> present) {
            return RestoredVariables.merge(keys, saved, present);
        }

        @Override
        public String restoredFile(String saved, String present) {
            return PropertiesLines.restore(keys, saved, present);
        }
    }
}
