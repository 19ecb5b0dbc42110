// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.ForwardingAdmin;

/** Creates the clients that Quorate owns. */
public final class AdminClients {
    private AdminClients() {}

    /** A client that gives up on a frozen broker early enough to try another within the same call. */
    public static Admin create(Map<String, ?> configs, Duration callTimeout) {
        return new Owned(withTimeouts(configs, callTimeout));
    }

    public static Map<String, Object> withTimeouts(Map<String, ?> configs, Duration callTimeout) {
        int millis = Math.toIntExact(callTimeout.toMillis());
        Map<String, Object> own = new HashMap<>(configs);
        own.put(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, millis);
        own.put(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, Math.max(1, millis / 2));
        return own;
    }

    /** A frozen broker accepts connections, and a dead one does not. */
    static boolean mayBeStuckOnOneBroker(Admin admin) {
        return !(admin instanceof Owned)
                && admin.metrics().values().stream()
                        .anyMatch(metric -> metric.metricName().name().equals("connection-count")
                                && metric.metricValue() instanceof Number open
                                && open.doubleValue() > 0);
    }

    private static final class Owned extends ForwardingAdmin {
        Owned(Map<String, Object> configs) {
            super(configs);
        }
    }
}
