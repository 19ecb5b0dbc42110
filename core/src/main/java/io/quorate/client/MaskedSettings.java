// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import java.util.AbstractMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The map of a {@link ClientConfig}. Its {@code toString()} hides secrets, also those that a client needs as plain text. */
final class MaskedSettings extends AbstractMap<String, Object> {
    private final List<Setting> settings;
    private final Map<String, Object> values = new LinkedHashMap<>();

    MaskedSettings(List<Setting> settings) {
        this.settings = settings;
        settings.forEach(setting -> values.put(setting.key(), setting.value()));
    }

    @Override
    public Set<Map.Entry<String, Object>> entrySet() {
        return values.entrySet();
    }

    @Override
    public String toString() {
        return settings.stream().map(Setting::toString).collect(Collectors.joining(", ", "{", "}"));
    }
}
