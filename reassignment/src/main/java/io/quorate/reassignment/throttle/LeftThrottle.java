// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.throttle;

import io.quorate.reassignment.internal.text.ConfigTexts;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;

/**
 * A throttle config, or a part of one, that no ongoing reassignment needs. A crash or another tool may have left it behind, or it may be
 * intentional. Only the operator can decide whether to remove it.
 *
 * @param resource the topic or the broker; the broker {@code ""} stands for the defaults of the cluster
 * @param key the config's key
 * @param value the value set on the resource itself
 * @param keep the entries in {@code value} that are still needed, or empty if there are none. An entry is needed while its partition is
 *     being reassigned. {@link ThrottleJanitor#sweep} does not remove these entries
 */
public record LeftThrottle(ConfigResource resource, String key, String value, Optional<String> keep) {
    /** {@return a one-sentence description} */
    public String describe() {
        String what = ConfigTexts.name(resource) + " has " + key + "=" + ConfigTexts.shortened(value);
        if (keep.isPresent()) {
            return what + ", but only " + ConfigTexts.shortened(keep.get()) + " is being reassigned.";
        }
        return what
                + (resource.type() == ConfigResource.Type.TOPIC
                        ? ", but none of its partitions is being reassigned."
                        : ", but no reassignment needs it.");
    }
}
