// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import java.util.Optional;

/**
 * The write that removes a drift of a config.
 *
 * @param value what is set; empty if the override is removed
 */
record ConfigEdit(TopicDrift drift, String key, Optional<String> value) {

    /** Empty for other drifts, for remarks, and for what cannot be changed now. */
    static Optional<ConfigEdit> of(TopicDrift drift) {
        if (drift.severity() == TopicDrift.Severity.REMARK || !drift.isFixableOnline()) {
            return Optional.empty();
        }
        if (drift instanceof TopicDrift.Config config) {
            return Optional.of(new ConfigEdit(drift, config.key(), Optional.of(config.declared())));
        }
        if (drift instanceof TopicDrift.Inherited pinned) {
            return Optional.of(new ConfigEdit(
                    drift, pinned.key(), Optional.of(pinned.seen().value())));
        }
        return drift instanceof TopicDrift.UndeclaredOverride override
                ? Optional.of(new ConfigEdit(drift, override.key(), Optional.empty()))
                : Optional.empty();
    }
}
