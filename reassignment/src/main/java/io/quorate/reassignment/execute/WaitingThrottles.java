// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.internal.admin.LoginWait;
import io.quorate.reassignment.internal.throttle.ConfigChange;
import io.quorate.reassignment.internal.throttle.ThrottleGateway;
import java.util.Collection;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;

/**
 * A throttle gateway that waits and repeats a call after a failed login. {@code ReassignmentExecutor} gives it to a run's
 * {@code ThrottleKeeper}.
 */
record WaitingThrottles(ThrottleGateway gateway, LoginWait logins) implements ThrottleGateway {
    @Override
    public Reading read(Collection<ConfigResource> resources) {
        return logins.repeatWhileLoginFails(() -> gateway.read(resources), Reading::failed);
    }

    @Override
    public Map<ConfigResource, KafkaException> alter(Map<ConfigResource, Map<String, ConfigChange>> changes) {
        return logins.repeatWhileLoginFails(() -> gateway.alter(changes), failed -> failed);
    }

    @Override
    public ThrottleGateway reportingTo(Consumer<String> warnings) {
        return new WaitingThrottles(gateway.reportingTo(warnings), logins);
    }
}
