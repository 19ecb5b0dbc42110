// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.ClusterState;
import io.quorate.internal.text.TextTable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a client, each with its reason. They combine the caller's own settings with a preset, which is a set of recommended
 * settings for one goal. Get an instance from {@link ProducerPreset}, {@link ConsumerPreset}, {@link AdminPreset} or {@link StreamsPreset}.
 * Call {@link #audit()} to check the settings for mistakes, such as values that can lose data.
 *
 * <p>Immutable. Secrets are never shown by {@link #explain()}, {@link #toString()} or the {@code toString} of {@link #asMap()}.
 *
 * <p>A preset adjusts its settings to the documented limits of Azure Event Hubs and of Amazon MSK with IAM. For Event Hubs,
 * {@code connections.max.idle.ms} and {@code metadata.max.age.ms} are 180000. Event Hubs producers also get
 * {@code request.timeout.ms=30000}, {@code max.request.size=1000000}, no compression, and a delivery timeout of at least 60 s. Event Hubs
 * consumers also get {@code request.timeout.ms=60000}. For MSK with IAM, which limits new connections per second, the reconnect backoff is
 * 1 to 2 s. For MSK Serverless (a bootstrap host with {@code kafka-serverless}), Streams does not set {@code topic.min.insync.replicas}.
 * The caller's own settings override these values.
 *
 * <p>Event Hubs is recognised by a bootstrap host in one of Azure's {@code servicebus} domains, and IAM is recognised by the mechanism
 * {@code AWS_MSK_IAM} or its callback handler.
 */
public final class ClientConfig {
    private final ClientRole role;
    private final ClientGoal goal;
    private final List<Setting> settings;
    private final List<String> leftOut;
    private final @Nullable ClusterState cluster;

    private ClientConfig(Builder builder, Collection<Setting> settings) {
        this.role = builder.role;
        this.goal = builder.goal;
        this.cluster = builder.cluster;
        List<Setting> kept = new ArrayList<>();
        List<String> dropped = new ArrayList<>();
        for (Setting setting : settings) {
            if (KnownKeys.isKnown(role, setting.key())
                    || !builder.isOfThePreset(setting)
                    || isPrefixed(setting.key())) {
                kept.add(setting);
            } else {
                dropped.add(setting.key());
            }
        }
        this.settings = List.copyOf(kept);
        this.leftOut = List.copyOf(dropped);
    }

    private boolean isPrefixed(String key) {
        return role == ClientRole.STREAMS && StreamsClients.PREFIXES.stream().anyMatch(key::startsWith);
    }

    /** {@return the kind of client} */
    public ClientRole role() {
        return role;
    }

    /** {@return the goal of the preset} */
    public ClientGoal goal() {
        return goal;
    }

    /** {@return the settings, each with its reason; the preset's settings come first, in order, followed by the caller's settings} */
    public List<Setting> settings() {
        return settings;
    }

    /**
     * {@return the preset's keys that were left out because the kafka-clients version on the class path does not know them} The list is
     * empty with the kafka-clients version that Quorate targets.
     */
    public List<String> leftOut() {
        return leftOut;
    }

    /**
     * {@return an unmodifiable map for the constructors of Kafka's clients} Each secret that Kafka defines is a {@link Password}, which masks
     * its value. A plugin's secret stays as it was given, because the plugin may only accept text, so a copy of the map does not mask it.
     */
    public Map<String, Object> asMap() {
        return Collections.unmodifiableMap(new MaskedSettings(settings));
    }

    /**
     * {@return the settings as Spring Boot properties, such as {@code spring.kafka.producer.properties.acks}, in alphabetical order} Each
     * secret is replaced by a placeholder for an environment variable, such as {@code ${SASL_JAAS_CONFIG}}, to be set where the application
     * runs. Boot has no address for the admin client alone, so an admin preset sets {@code spring.kafka.bootstrap-servers}, which all clients
     * share.
     *
     * @throws IllegalStateException if the client connects to controllers, because Boot always gives it the addresses of brokers too
     */
    public Map<String, String> springProperties() {
        return Collections.unmodifiableMap(SpringProperties.of(role, settings));
    }

    /**
     * {@return a table of the settings, followed by the audit report} For each setting, the table gives Kafka's default, the reason and the
     * source. The text ends with a line break.
     */
    public String explain() {
        TextTable table = new TextTable("setting", "value", "default", "why", "source");
        settings.forEach(setting -> table.addRow(
                Secrets.hideEmbedded(setting.key()),
                setting.shownValue(),
                byDefault(setting.key()),
                setting.reason(),
                setting.source()));
        StringBuilder text = new StringBuilder(table.text());
        leftOut.forEach(key -> text.append("omitted: ")
                .append(key)
                .append(", which this version of kafka-clients does not support\n"));
        return text.append(audit().describe()).toString();
    }

    private String byDefault(String key) {
        var definition = KnownKeys.definitions(role).get(key);
        return definition == null || !definition.hasDefault() || definition.defaultValue == null
                ? "-"
                : Secrets.text(definition.defaultValue);
    }

    /**
     * {@return the result of auditing the settings against the preset's goal} If a cluster state was passed to the builder, the cluster is
     * audited too. An unmodified preset has no errors.
     */
    public AuditReport audit() {
        ClientAudit.Builder audit = ClientAudit.builder(role).goal(goal);
        if (cluster != null) {
            audit.cluster(cluster);
        }
        return audit.build().audit(asMap());
    }

    @Override
    public String toString() {
        return role.lowerCase() + " for " + goal + " " + settings;
    }

    /** Customizes a preset and builds a {@link ClientConfig}. Not thread-safe. */
    @CanIgnoreReturnValue
    public static final class Builder {
        private static final String CALLER = "the caller";

        private final ClientRole role;
        private final ClientGoal goal;
        private final Map<String, Setting> preset = new LinkedHashMap<>();
        private final Map<String, Setting> own = new LinkedHashMap<>();
        private @Nullable ClusterState cluster;
        private ClientNetwork network = ClientNetwork.DATA_CENTER;

        Builder(ClientRole role, ClientGoal goal) {
            this.role = role;
            this.goal = goal;
        }

        Builder set(String key, Object value, String reason, String source) {
            preset.put(key, new Setting(key, value, reason, source));
            return this;
        }

        boolean isOfThePreset(Setting setting) {
            return !own.containsKey(setting.key());
        }

        /**
         * Sets a config, overriding the preset's value. The new value is included in the audit. For Streams, a plain key such as
         * {@code request.timeout.ms} also overrides the preset's keys for the embedded clients, such as {@code producer.request.timeout.ms}.
         *
         * @param key the Kafka config name
         * @param value its value
         * @return this builder
         * @throws IllegalStateException if the key was set to another value before
         */
        public Builder with(String key, Object value) {
            Setting before = own.get(Objects.requireNonNull(key, "key"));
            Object kept = masked(key, Objects.requireNonNull(value, key));
            if (before != null && !before.value().equals(kept)) {
                throw new IllegalStateException("Cannot set " + Secrets.hideEmbedded(key) + " to "
                        + Secrets.shown(key, value) + ": it is already set to " + before.shownValue());
            }
            own.put(key, new Setting(key, kept, "set explicitly", CALLER));
            return this;
        }

        /** Kafka accepts a {@link Password} only for a key of that type, and resolves a config provider's reference only in a string. */
        private Object masked(String key, Object value) {
            boolean takesPassword = KnownKeys.type(role, key).equals(Optional.of(ConfigDef.Type.PASSWORD));
            return takesPassword && Secrets.isSecret(key) && value instanceof String text && !text.contains("${")
                    ? new Password(text)
                    : value;
        }

        /**
         * Sets the encryption and authentication settings. If not set, the client uses PLAINTEXT without authentication.
         *
         * @param security the security settings
         * @return this builder
         */
        public Builder security(ClientSecurity security) {
            security.settings()
                    .forEach((key, value) -> own.put(key, new Setting(key, value, "security: " + security, CALLER)));
            return this;
        }

        /**
         * Sets the kind of network between the client and the brokers. The default is {@link ClientNetwork#DATA_CENTER}.
         *
         * @param between the kind of network
         * @return this builder
         */
        public Builder network(ClientNetwork between) {
            this.network = Objects.requireNonNull(between, "between");
            return this;
        }

        /**
         * Sets the observed state of the cluster, so that the audit covers the cluster too. A consumer then uses
         * {@code group.protocol=consumer} if the brokers have finalized {@code group.version}. If no state is set, a consumer uses
         * {@code group.protocol=classic}, and only the client is audited.
         *
         * @param state the cluster as it was observed
         * @return this builder
         */
        public Builder cluster(ClusterState state) {
            this.cluster = Objects.requireNonNull(state, "state");
            return this;
        }

        /** {@return the settings} */
        public ClientConfig build() {
            NetworkSettings.add(this, role, network);
            if (role == ClientRole.CONSUMER) {
                GroupProtocolSettings.add(this, protocol());
            } else if (role == ClientRole.STREAMS) {
                preset.keySet().removeIf(key -> StreamsPreset.yieldsTo(key, own.keySet()));
            }
            return new ClientConfig(
                    this, ServiceSettings.merge(role, preset, own).values());
        }

        private Optional<String> protocol() {
            Setting wanted = own.get(ConsumerRules.PROTOCOL);
            if (wanted != null) {
                return Optional.of(Secrets.text(wanted.value()));
            }
            int version = Optional.ofNullable(cluster)
                    .flatMap(state -> state.features().value())
                    .map((ClusterFeatures features) ->
                            features.level("group.version").orElse(0))
                    .orElse(0);
            return version >= 1 ? Optional.of("consumer") : Optional.empty();
        }

        @Override
        public String toString() {
            return "a " + role.lowerCase() + " for " + goal;
        }
    }
}
