// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.internal.text.Text;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.internal.Changes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Collects for {@link UpgradeRequest.Builder} the keys that a second {@code change(...)} for the same nodes has dropped, so that the plan's
 * text can name them. The changes are not merged, because released programs rely on the replacement. It keeps no values, which may be secret.
 */
final class DroppedKeys {
    private final Map<String, Set<String>> keysByScope = new LinkedHashMap<>();

    void recordReplacement(String scope, @Nullable ConfigChange earlier, ConfigChange later) {
        if (earlier != null) {
            Set<String> keys = keysByScope.computeIfAbsent(scope, _ -> new TreeSet<>());
            keys.addAll(Changes.keys(earlier));
            keys.removeAll(Changes.keys(later));
        }
    }

    List<String> describe() {
        return keysByScope.entrySet().stream()
                .filter(scope -> !scope.getValue().isEmpty())
                .map(scope -> "Dropped from the change for " + scope.getKey() + ": " + Text.and(scope.getValue())
                        + ". A later change(...) replaces an earlier one, so put all settings into one ConfigChange.")
                .toList();
    }
}
