// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.ending;

import io.quorate.reassignment.internal.throttle.ConfigChange;
import io.quorate.reassignment.internal.throttle.ThrottleGateway;
import java.util.Collection;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Runs a check, which may throw, before each change of a throttle. {@code Leftovers.guarded} creates it.
 */
record GuardedThrottles(ThrottleGateway gateway, Runnable beforeWrite) implements ThrottleGateway {
    @Override
    public Reading read(Collection<ConfigResource> resources) {
        return gateway.read(resources);
    }

    @Override
    public Map<ConfigResource, KafkaException> alter(Map<ConfigResource, Map<String, ConfigChange>> changes) {
        beforeWrite.run();
        return gateway.alter(changes);
    }

    @Override
    public ThrottleGateway reportingTo(Consumer<String> warnings) {
        return new GuardedThrottles(gateway.reportingTo(warnings), beforeWrite);
    }
}
