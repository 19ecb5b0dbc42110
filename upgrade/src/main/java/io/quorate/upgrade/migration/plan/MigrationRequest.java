// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.migration.plan;

import io.quorate.cluster.Endpoint;
import io.quorate.upgrade.internal.secret.Secrets;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.RestartPolicy;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A request to migrate from ZooKeeper to KRaft. It specifies the new controllers and the required node settings. Immutable. */
public final class MigrationRequest {
    private final Map<Integer, Endpoint> controllers;
    private final String listener;
    private final String protocol;
    private final boolean isListenerDeclared;
    private final Map<String, String> controllerSettings;
    private final Map<String, String> brokerSettings;
    private final RestartPolicy policy;
    private final Map<PreflightCheck, String> overrides;

    private MigrationRequest(Builder builder) {
        this.controllers = Map.copyOf(builder.controllers);
        this.listener = builder.listener;
        this.protocol = builder.protocol;
        this.isListenerDeclared = builder.isListenerDeclared;
        this.controllerSettings = Map.copyOf(builder.controllerSettings);
        this.brokerSettings = Map.copyOf(builder.brokerSettings);
        this.policy = builder.policy;
        this.overrides = Map.copyOf(builder.overrides);
    }

    /**
     * Returns a builder.
     *
     * @param controllers the endpoint of each new controller, by node id; the ids must not be used by any broker
     * @return the builder
     * @throws IllegalArgumentException if the map is empty
     */
    public static Builder to(Map<Integer, Endpoint> controllers) {
        return new Builder(controllers);
    }

    /** {@return the controller endpoints by node id} */
    public Map<Integer, Endpoint> controllers() {
        return new TreeMap<>(controllers);
    }

    /** {@return the value of {@code controller.quorum.voters}, for example {@code 3000@c0:9093,3001@c1:9093}} */
    public String voters() {
        return controllers().entrySet().stream()
                .map(one -> one.getKey() + "@" + one.getValue())
                .collect(Collectors.joining(","));
    }

    /** {@return the name of the controllers' listener} */
    public String listener() {
        return listener;
    }

    /** {@return the security protocol of the controllers' listener, for example {@code SASL_SSL}} */
    public String protocol() {
        return protocol;
    }

    /** {@return whether the controllers' listener was set with {@link Builder#listener}, even if to the default values} */
    public boolean isListenerDeclared() {
        return isListenerDeclared;
    }

    /** {@return the settings for every controller, in addition to those that the migration itself needs} The map includes secrets. */
    public Map<String, String> controllerSettings() {
        return controllerSettings;
    }

    /** {@return the settings added to every broker so that it can connect to the controllers} The map includes secrets. */
    public Map<String, String> brokerSettings() {
        return brokerSettings;
    }

    /** {@return the safety policy for stopping nodes} */
    public RestartPolicy policy() {
        return policy;
    }

    /** {@return the overridden preflight checks, each with its reason} */
    public Map<PreflightCheck, String> overrides() {
        return overrides;
    }

    @Override
    public String toString() {
        return "MigrationRequest to " + voters();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof MigrationRequest that && values().equals(that.values());
    }

    @Override
    public int hashCode() {
        return values().hashCode();
    }

    private List<?> values() {
        return List.of(
                controllers,
                listener,
                protocol,
                isListenerDeclared,
                controllerSettings,
                brokerSettings,
                policy,
                overrides);
    }

    /** Builds a {@link MigrationRequest}. Not thread-safe. */
    public static final class Builder {
        private final Map<Integer, Endpoint> controllers;
        private String listener = "CONTROLLER";
        private String protocol = "PLAINTEXT";
        private boolean isListenerDeclared;
        private final Map<String, String> controllerSettings = new TreeMap<>();
        private final Map<String, String> brokerSettings = new TreeMap<>();
        private RestartPolicy policy = RestartPolicy.DEFAULT;
        private final Map<PreflightCheck, String> overrides = new EnumMap<>(PreflightCheck.class);

        private Builder(Map<Integer, Endpoint> controllers) {
            this.controllers = new TreeMap<>(controllers);
            if (controllers.isEmpty()) {
                throw new IllegalArgumentException(
                        "At least one controller with its endpoint is required; three are recommended.");
            }
        }

        /**
         * Sets the controllers' listener. By default, the listener is named {@code CONTROLLER} and uses {@code PLAINTEXT}. That would
         * bypass the brokers' login, so if clients must log in, the plan is blocked until you call this method. Declare {@code PLAINTEXT}
         * only if a firewall lets nobody but the cluster's nodes reach that port.
         *
         * @param name a name that no broker uses for a listener; it is converted to upper case, as Kafka requires
         * @param securityProtocol the listener's security protocol, for example {@code SASL_SSL}
         * @return this builder
         */
        public Builder listener(String name, String securityProtocol) {
            this.listener = Objects.requireNonNull(name, "name").toUpperCase(Locale.ROOT);
            this.protocol = Objects.requireNonNull(securityProtocol, "securityProtocol");
            this.isListenerDeclared = true;
            return this;
        }

        /**
         * Adds a setting for every controller. Examples are {@code log.dirs}, key stores, {@code authorizer.class.name},
         * {@code super.users}, {@code password.encoder.secret}, and the {@code zookeeper.*} security settings that the brokers use. By
         * default, only the settings that the migration itself needs are applied.
         *
         * @param key the Kafka config key
         * @param value its value
         * @return this builder
         * @throws IllegalArgumentException for a misplaced secret, as {@link io.quorate.upgrade.lifecycle.ConfigChange#of} does
         */
        public Builder controllerSetting(String key, String value) {
            Secrets.requireNoMisplacedSecret(key, value);
            controllerSettings.put(key, value);
            return this;
        }

        /**
         * Adds a setting that every broker needs to connect to the controllers, for example {@code sasl.mechanism.controller.protocol}. The
         * setting takes effect when the broker restarts in migration mode. By default, only the settings that the migration itself needs
         * are applied. A setting that would lose records, such as a shorter retention, fails {@link PreflightCheck#DATA_LOSS}.
         *
         * @param key the Kafka config key
         * @param value its value
         * @return this builder
         * @throws IllegalArgumentException for a misplaced secret, as {@link io.quorate.upgrade.lifecycle.ConfigChange#of} does
         */
        public Builder brokerSetting(String key, String value) {
            Secrets.requireNoMisplacedSecret(key, value);
            brokerSettings.put(key, value);
            return this;
        }

        /**
         * Sets the safety policy for stopping nodes. The default is {@link RestartPolicy#DEFAULT}.
         *
         * @param value the policy
         * @return this builder
         */
        public Builder policy(RestartPolicy value) {
            this.policy = Objects.requireNonNull(value, "policy");
            return this;
        }

        /**
         * Overrides a preflight check. By default, a failed check blocks the migration.
         *
         * @param check the check to override
         * @param reason why a failure of the check is acceptable. The reason is recorded with the migration
         * @return this builder
         * @throws IllegalArgumentException if the reason is blank
         */
        public Builder override(PreflightCheck check, String reason) {
            if (reason.isBlank()) {
                throw new IllegalArgumentException("Cannot override " + check.id() + ": the reason must not be blank");
            }
            overrides.put(check, reason);
            return this;
        }

        /** {@return the immutable request} */
        public MigrationRequest build() {
            return new MigrationRequest(this);
        }
    }
}
