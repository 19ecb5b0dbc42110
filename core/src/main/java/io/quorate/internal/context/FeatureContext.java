// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.context;

import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.unit.Durations;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;

/**
 * The connection and the settings that a {@code Quorate} gives to each of its features. A feature's one constructor takes it, and users
 * cannot name this type, so no feature can start without those settings. A feature that needs claims or records takes them beside it,
 * because they are features themselves.
 *
 * @param callTimeout the timeout of a single call to the cluster
 * @param assumesAllTopicsVisible whether the user has said that the principal may describe every topic
 */
public record FeatureContext(Admin admin, Duration callTimeout, Time time, boolean assumesAllTopicsVisible) {
    /** Longer than a leader election. */
    public static final Duration DEFAULT_CALL_TIMEOUT = Duration.ofSeconds(10);

    public FeatureContext {
        Objects.requireNonNull(admin, "admin");
        Durations.requirePositive("callTimeout", callTimeout);
        Objects.requireNonNull(time, "time");
    }

    /** The context of {@code Quorate.using(admin)}, for the few features that the manual creates from an {@code Admin}. */
    public static FeatureContext withDefaults(Admin admin) {
        return new FeatureContext(admin, DEFAULT_CALL_TIMEOUT, Time.system(), false);
    }

    public FeatureContext withCallTimeout(Duration timeout) {
        return new FeatureContext(admin, timeout, time, assumesAllTopicsVisible);
    }

    public AdminCalls calls() {
        return new AdminCalls(admin, callTimeout);
    }
}
