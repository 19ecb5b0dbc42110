// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import java.util.List;
import java.util.Map;

/**
 * What the settings of a {@link ConfiguredClient} leave out of its files. {@link GuaranteeRules} decides whether the goal depends on it.
 *
 * @param unreadSources the sources of settings that the application reads and the audit does not
 * @param meantKeys the Kafka key that was probably meant, by the name of each property that never reaches the client
 */
record FileOmissions(List<UnreadSource> unreadSources, Map<String, String> meantKeys) {
    static final FileOmissions NONE = new FileOmissions(List.of(), Map.of());

    /** A source of settings. {@code maySetAnything} is false if it is known to leave the settings of a guarantee alone. */
    record UnreadSource(String name, boolean maySetAnything) {}

    FileOmissions {
        unreadSources = List.copyOf(unreadSources);
        meantKeys = Map.copyOf(meantKeys);
    }

    /** Returns the names of the unread sources that may override any setting, with secrets hidden. */
    List<String> sourcesOfAnySetting() {
        return unreadSources.stream()
                .filter(UnreadSource::maySetAnything)
                .map(source -> Secrets.hideEmbedded(source.name()))
                .toList();
    }
}
