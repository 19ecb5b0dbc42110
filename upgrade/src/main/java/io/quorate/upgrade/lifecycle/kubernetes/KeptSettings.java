// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Named copies of settings, stored as a JSON array of {@code [name, text]}, the oldest first. {@link PodConfigs} uses it. */
final class KeptSettings {
    /** Annotations are limited to 256 KiB and a ConfigMap to 1 MiB. A run has at most three rolls and their rollback. */
    private static final int MAX_COPIES = 5;

    /** A repeated run makes such a copy. Only the newest is needed, and many must not displace the copy for the rollback. */
    private static final String REVERT_PREFIX = "revert-";

    private final KubernetesSerialization json;
    private final List<String[]> copies;

    KeptSettings(KubernetesSerialization json, @Nullable String stored) {
        this.json = json;
        this.copies = stored == null ? List.of() : List.of(json.unmarshal(stored, String[][].class));
    }

    Optional<String> get(String name) {
        return copies.stream()
                .filter(copy -> copy[0].equals(name))
                .map(copy -> copy[1])
                .findFirst();
    }

    /** Returns what to store. A copy that has this name already is not replaced. */
    String with(String name, String text) {
        List<String[]> all = new ArrayList<>(copies);
        if (get(name).isEmpty()) {
            all.removeIf(copy -> name.startsWith(REVERT_PREFIX) && copy[0].startsWith(REVERT_PREFIX));
            all.add(new String[] {name, text});
        }
        return json.asJson(all.subList(Math.max(0, all.size() - MAX_COPIES), all.size()));
    }
}
