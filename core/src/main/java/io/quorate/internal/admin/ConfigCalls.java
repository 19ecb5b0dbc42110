// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import static java.util.Objects.requireNonNull;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.internal.BrokerRelease;
import io.quorate.internal.ClientFeature;
import io.quorate.internal.FirstAcls;
import io.quorate.internal.RetentionPins;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ClientMetricsResourceListing;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.ListClientMetricsResourcesOptions;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/** Configs of topics, brokers, groups and metrics subscriptions. */
public final class ConfigCalls {
    private final AdminCalls calls;
    private final Admin admin;

    ConfigCalls(AdminCalls calls) {
        this.calls = calls;
        this.admin = calls.admin();
    }

    public static ConfigResource topic(String name) {
        return new ConfigResource(ConfigResource.Type.TOPIC, name);
    }

    public static ConfigResource broker(int nodeId) {
        return new ConfigResource(ConfigResource.Type.BROKER, String.valueOf(nodeId));
    }

    public static ConfigValue.Source source(ConfigEntry.ConfigSource source) {
        return switch (source) {
            case DYNAMIC_TOPIC_CONFIG -> ConfigValue.Source.DYNAMIC_TOPIC;
            case DYNAMIC_BROKER_CONFIG -> ConfigValue.Source.DYNAMIC_BROKER;
            case DYNAMIC_DEFAULT_BROKER_CONFIG -> ConfigValue.Source.DYNAMIC_CLUSTER_DEFAULT;
            case STATIC_BROKER_CONFIG -> ConfigValue.Source.STATIC_BROKER;
            case DEFAULT_CONFIG -> ConfigValue.Source.DEFAULT;
            default -> ConfigValue.Source.OTHER;
        };
    }

    /** The client sends each broker's resource to that broker, so a dead one delays no other. */
    public <K, T> Replies<K, T> describe(
            Collection<K> keys, Function<K, ConfigResource> resource, BiFunction<K, Config, T> convert) {
        return describe(keys, resource, convert, DescribeConfigsOptions::new);
    }

    public Reply<Config> describe(ConfigResource resource) {
        return describe(List.of(resource), key -> key, (key, config) -> config).only();
    }

    private <K, T> Replies<K, T> describe(
            Collection<K> keys,
            Function<K, ConfigResource> resource,
            BiFunction<K, Config, T> convert,
            Supplier<DescribeConfigsOptions> options) {
        Map<ConfigSupport, Optional<KafkaException>> obstacles = new HashMap<>();
        return calls.read(
                keys,
                new Call<K, T>("DescribeConfigs", (batch, timeoutMs) -> {
                            var futures = admin.describeConfigs(
                                            batch.stream().map(resource).toList(),
                                            options.get().timeoutMs(timeoutMs))
                                    .values();
                            return key -> requireNonNull(futures.get(resource.apply(key)))
                                    .thenApply(config -> convert.apply(key, config));
                        })
                        .guardedBy(batch -> key -> Optional.ofNullable(ConfigSupport.BY_TYPE.get(
                                        resource.apply(key).type().name()))
                                .flatMap(type ->
                                        obstacles.computeIfAbsent(type, any -> type.obstacle(calls.withoutRetries()))))
                        .readsZooKeeper(
                                key -> resource.apply(key).type() == ConfigResource.Type.TOPIC,
                                (client, batch) -> client.describeConfigs(
                                                batch.stream().map(resource).toList())
                                        .all())
                        .translating((key, error) -> AdminErrors.ofDescribeConfigs(resource.apply(key), error))
                        .needs(key -> acl(AclOperation.DESCRIBE_CONFIGS, resource.apply(key))));
    }

    /** Whether brokers may read topic configs from ZooKeeper. Cached; true in doubt, and false for an application's own client. */
    public boolean mayBeInZooKeeper() {
        return AdminConnection.of(admin)
                .filter(own -> own.mayUseZooKeeper(calls.timeLeft()))
                .isPresent();
    }

    public Reply<Config> describeWithSynonyms(ConfigResource resource) {
        return describe(List.of(resource), key -> key, (key, config) -> config, () -> new DescribeConfigsOptions()
                        .includeSynonyms(true))
                .only();
    }

    public Replies<Integer, Config> describeBrokersWithSynonyms(Collection<Integer> nodeIds) {
        return describeBrokersWithSynonyms(nodeIds, config -> config);
    }

    public <T> Replies<Integer, T> describeBrokersWithSynonyms(
            Collection<Integer> nodeIds, Function<Config, T> convert) {
        return describe(
                nodeIds, ConfigCalls::broker, (key, config) -> convert.apply(config), () -> new DescribeConfigsOptions()
                        .includeSynonyms(true));
    }

    /** Returns the failures. A change of the brokers' log defaults also writes the {@link RetentionPins} that it needs. */
    public Map<ConfigResource, KafkaException> alter(
            Map<ConfigResource, ? extends Collection<AlterConfigOp>> changes, WriteMode mode) {
        return mode == WriteMode.APPLY ? new LogDefaultWrites(calls).apply(changes) : send(changes, mode);
    }

    /** Applies the edits of a caller that has just read the brokers, and has found the pins itself. */
    public Optional<KafkaException> alter(
            ConfigResource resource, Map<String, Optional<String>> edits, RetentionPins pins) {
        return new LogDefaultWrites(calls).apply(resource, edits, pins);
    }

    /** An empty value deletes its key. */
    public static List<AlterConfigOp> operations(Map<String, Optional<String>> edits) {
        return edits.entrySet().stream()
                .map(edit -> new AlterConfigOp(
                        new ConfigEntry(edit.getKey(), edit.getValue().orElse("")),
                        edit.getValue().isPresent() ? AlterConfigOp.OpType.SET : AlterConfigOp.OpType.DELETE))
                .toList();
    }

    Map<ConfigResource, KafkaException> send(
            Map<ConfigResource, ? extends Collection<AlterConfigOp>> changes, WriteMode mode) {
        return calls.write(
                changes.keySet(),
                new Call<ConfigResource, Void>(
                                "IncrementalAlterConfigs",
                                (batch, timeoutMs) -> admin.incrementalAlterConfigs(
                                                AdminCalls.subset(changes, batch),
                                                new AlterConfigsOptions()
                                                        .timeoutMs(timeoutMs)
                                                        .validateOnly(mode == WriteMode.VALIDATE_ONLY))
                                        .values()::get)
                        .writesZooKeeper(
                                resource -> resource.type() == ConfigResource.Type.TOPIC
                                        || resource.type() == ConfigResource.Type.BROKER,
                                ConfigCalls::validateNoChange)
                        .records(resource -> requireNonNull(changes.get(resource)).stream()
                                .mapToInt(ConfigCalls::records)
                                .sum())
                        .needs(resource -> acl(AclOperation.ALTER_CONFIGS, resource)));
    }

    /** A broker reads the stored configs for this. The cluster's defaults stand for those of one broker, which may be dead. */
    private static KafkaFuture<?> validateNoChange(Admin client, List<ConfigResource> resources) {
        Map<ConfigResource, Collection<AlterConfigOp>> none = new HashMap<>();
        resources.forEach(one -> none.put(
                one.type() == ConfigResource.Type.BROKER ? new ConfigResource(one.type(), "") : one, List.of()));
        return client.incrementalAlterConfigs(none, new AlterConfigsOptions().validateOnly(true))
                .all();
    }

    /** A controller's batch is also limited to 8 MiB, and a list of throttled replicas can have 32 KB, so long values count as several. */
    private static int records(AlterConfigOp operation) {
        return 1 + String.valueOf(operation.configEntry().value()).length() / 256;
    }

    /** The resources of a type that have configs. */
    public Reply<List<String>> names(ConfigResource.Type type) {
        ClientFeature.CONFIG_RESOURCES.require();
        return calls.read(Call.single("ListConfigResources", timeoutMs -> admin.listConfigResources(
                                        Set.of(type), new ListConfigResourcesOptions().timeoutMs(timeoutMs))
                                .all())
                        .needsOnCluster(AclOperation.DESCRIBE_CONFIGS))
                .map(all -> all.stream().map(ConfigResource::name).toList());
    }

    @SuppressWarnings({"deprecation", "removal"}) // the only listing before 4.1
    public Reply<List<String>> metricsSubscriptions() {
        if (ClientFeature.CONFIG_RESOURCES.isAvailable()) {
            return names(ConfigResource.Type.CLIENT_METRICS);
        }
        return calls.read(Call.single("ListClientMetricsResources", timeoutMs -> admin.listClientMetricsResources(
                                        new ListClientMetricsResourcesOptions().timeoutMs(timeoutMs))
                                .all())
                        .needsOnCluster(AclOperation.DESCRIBE_CONFIGS))
                .map(all -> all.stream().map(ClientMetricsResourceListing::name).toList());
    }

    /** Adds the effective values of these configs on each online broker. */
    public ClusterState withBrokerValues(ClusterState state, Predicate<String> keys) {
        Replies<Integer, ConfigSet> replies =
                describeBrokersWithSynonyms(state.onlineBrokers(), config -> inUse(config, keys));
        return state.toBuilder()
                .brokerConfigs(replies.observed(nodeId -> "configs of broker " + nodeId))
                .build();
    }

    /** The values with which a broker runs. {@link #bySource} also has the dynamic values that it rejected. */
    public static ConfigSet inUse(Config config, Predicate<String> keys) {
        Map<String, ConfigValue> values = new HashMap<>();
        for (ConfigEntry entry : config.entries()) {
            String value = configuredValue(entry);
            if (value != null && keys.test(entry.name())) {
                values.put(entry.name(), new ConfigValue(value, source(entry.source())));
            } else if (entry.name().equals(FirstAcls.OPEN_WITHOUT_ACLS) && keys.test(entry.name())) {
                values.put(entry.name(), ConfigValue.hidden(source(entry.source())));
            }
        }
        return brokerSet(config, values);
    }

    /** The selected values of a broker, and the keys by which {@link BrokerRelease} recognizes its release. */
    public static ConfigSet brokerSet(Config broker, Map<String, ConfigValue> selected) {
        Map<String, ConfigValue> values = new HashMap<>(selected);
        if (broker.get(BrokerRelease.PROTOCOL) != null) {
            BrokerRelease.KEYS.stream()
                    .map(broker::get)
                    .filter(entry -> entry != null && !entry.isSensitive())
                    .forEach(entry -> values.put(
                            entry.name(),
                            new ConfigValue(Objects.toString(entry.value(), ""), source(entry.source()))));
        }
        return new ConfigSet(values);
    }

    /** An entry's value. Under a dynamic value in milliseconds, only the synonyms show the hours or minutes of the broker's file. */
    public static @Nullable String configuredValue(ConfigEntry entry) {
        if (entry.name().endsWith(".hours") || entry.name().endsWith(".minutes")) {
            for (ConfigEntry.ConfigSynonym synonym : entry.synonyms()) {
                if (synonym.name().equals(entry.name()) && synonym.value() != null) {
                    return synonym.value().strip();
                }
            }
        }
        return entry.value();
    }

    /** One of an entry's values. Brokers also call a sensitive config that nobody has set sensitive. */
    public static Optional<ConfigValue> value(
            ConfigEntry entry, @Nullable String value, ConfigEntry.ConfigSource source) {
        if (entry.isSensitive() && source != ConfigEntry.ConfigSource.DEFAULT_CONFIG) {
            return Optional.of(ConfigValue.hidden(source(source)));
        }
        return Optional.ofNullable(value).map(text -> new ConfigValue(text, source(source)));
    }

    /**
     * The values of exactly each key, strongest first. They come from the synonyms: while {@code log.retention.ms} is set dynamically,
     * the entry of {@code log.retention.hours} shows Kafka's default instead of the value in the broker's file.
     */
    public static Map<String, List<ConfigValue>> bySource(Config broker) {
        Map<String, List<ConfigValue>> values = new HashMap<>();
        for (ConfigEntry entry : broker.entries()) {
            Stream<Optional<ConfigValue>> all = entry.synonyms().isEmpty()
                    ? Stream.of(value(entry, entry.value(), entry.source()))
                    : entry.synonyms().stream()
                            .filter(synonym -> synonym.name().equals(entry.name()))
                            .map(synonym -> value(entry, synonym.value(), synonym.source()));
            values.put(
                    entry.name(),
                    all.flatMap(Optional::stream)
                            .sorted(Comparator.comparing(ConfigValue::source))
                            .toList());
        }
        return values;
    }

    private static RequiredAcl acl(AclOperation operation, ConfigResource resource) {
        // By name: old clients have no GROUP.
        return switch (resource.type().name()) {
            case "TOPIC" -> RequiredAcl.topic(operation, resource.name());
            case "GROUP" -> RequiredAcl.group(operation, resource.name());
            default -> RequiredAcl.cluster(operation);
        };
    }
}
