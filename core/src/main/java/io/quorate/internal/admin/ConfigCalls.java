// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import static java.util.Objects.requireNonNull;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.internal.acl.FirstAcls;
import io.quorate.internal.bugs.RetentionPins;
import io.quorate.internal.client.ClientFeature;
import io.quorate.internal.config.BrokerRelease;
import io.quorate.internal.gap.GapSubjects;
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

/**
 * The {@code Admin} calls for the configs of topics, brokers, groups and metrics subscriptions. Callers get an instance from
 * {@link AdminCalls}, which describes how reads and writes report errors. The static methods convert between Kafka's config types and
 * Quorate's.
 *
 * <p>The <i>synonyms</i> of a config entry are all the values that could set it, in order of precedence: for example a dynamic value, the
 * value in the broker's file, and Kafka's default.
 */
public final class ConfigCalls {
    private final AdminCalls calls;
    private final Admin admin;

    ConfigCalls(AdminCalls calls) {
        this.calls = calls;
        this.admin = calls.admin();
    }

    public static ConfigResource topicResource(String name) {
        return new ConfigResource(ConfigResource.Type.TOPIC, name);
    }

    public static ConfigResource brokerResource(int nodeId) {
        return new ConfigResource(ConfigResource.Type.BROKER, String.valueOf(nodeId));
    }

    public static ConfigValue.Source toValueSource(ConfigEntry.ConfigSource source) {
        return switch (source) {
            case DYNAMIC_TOPIC_CONFIG -> ConfigValue.Source.DYNAMIC_TOPIC;
            case DYNAMIC_BROKER_CONFIG -> ConfigValue.Source.DYNAMIC_BROKER;
            case DYNAMIC_DEFAULT_BROKER_CONFIG -> ConfigValue.Source.DYNAMIC_CLUSTER_DEFAULT;
            case STATIC_BROKER_CONFIG -> ConfigValue.Source.STATIC_BROKER;
            case DEFAULT_CONFIG -> ConfigValue.Source.DEFAULT;
            default -> ConfigValue.Source.OTHER;
        };
    }

    /**
     * Reads the configs of each key's resource, and converts them as they arrive. The client sends the request for a broker's configs to
     * that broker, so a dead broker delays no other reply. Callers with equal converters may get the same values, and must not change them.
     */
    public <K, T> Replies<K, T> describe(
            Collection<K> keys, Function<K, ConfigResource> resource, BiFunction<K, Config, T> convert) {
        return calls.read(keys, describeCall(keys, resource, convert, DescribeConfigsOptions::new));
    }

    public Reply<Config> describe(ConfigResource resource) {
        return describe(List.of(resource), key -> key, (key, config) -> config).only();
    }

    private <K, T> Call<K, T> describeCall(
            Collection<K> keys,
            Function<K, ConfigResource> resource,
            BiFunction<K, Config, T> convert,
            Supplier<DescribeConfigsOptions> options) {
        // The precheck below fails a key without sending it if the brokers are too old for its type of resource. This
        // map caches that verdict for each type, because it takes requests of its own.
        Map<ConfigTypeSupport, Optional<KafkaException>> unsupportedErrors = new HashMap<>();
        // Other resources are shared only with a read of the same keys, because one of them can fail a whole request.
        boolean areTopics = keys.stream().allMatch(key -> resource.apply(key).type() == ConfigResource.Type.TOPIC);
        return new Call<K, T>("DescribeConfigs", (batch, timeoutMs) -> {
                    var futures = admin.describeConfigs(
                                    batch.stream().map(resource).toList(),
                                    options.get().timeoutMs(timeoutMs))
                            .values();
                    return key -> requireNonNull(futures.get(resource.apply(key)))
                            .thenApply(config -> convert.apply(key, config));
                })
                .withPrecheck(batch -> key -> Optional.ofNullable(ConfigTypeSupport.BY_TYPE_NAME.get(
                                resource.apply(key).type().name()))
                        .flatMap(support -> unsupportedErrors.computeIfAbsent(
                                support, _ -> support.errorIfUnsupported(calls.withoutRetries()))))
                .sharedAs(areTopics ? ConfigResource.Type.TOPIC : List.copyOf(keys), resource, convert, options)
                .readsZooKeeper(
                        key -> resource.apply(key).type() == ConfigResource.Type.TOPIC,
                        (client, batch) -> client.describeConfigs(
                                        batch.stream().map(resource).toList())
                                .all())
                .translatingErrors(
                        (key, error) -> AdminErrors.translateDescribeConfigsError(resource.apply(key), error))
                .needsAcl(key -> requiredAcl(AclOperation.DESCRIBE_CONFIGS, resource.apply(key)));
    }

    /**
     * Whether brokers may be reading topic configs from ZooKeeper. The connection caches the answer, which is true in doubt. It is always
     * false for a client that the application created itself.
     */
    public boolean mayBeInZooKeeper() {
        return LibraryConnection.of(admin)
                .filter(connection -> connection.mayUseZooKeeper(calls.timeLeft()))
                .isPresent();
    }

    public Reply<Config> describeWithSynonyms(ConfigResource resource) {
        Call<ConfigResource, Config> call = describeCall(
                List.of(resource),
                key -> key,
                (key, config) -> config,
                () -> new DescribeConfigsOptions().includeSynonyms(true));
        return calls.read(List.of(resource), call).only();
    }

    public Replies<Integer, Config> describeBrokersWithSynonyms(Collection<Integer> nodeIds) {
        return describeBrokersWithSynonyms(nodeIds, config -> config);
    }

    public <T> Replies<Integer, T> describeBrokersWithSynonyms(
            Collection<Integer> nodeIds, Function<Config, T> convert) {
        return calls.read(nodeIds, describeBrokersCall(nodeIds, convert));
    }

    <T> Call<Integer, T> describeBrokersCall(Collection<Integer> nodeIds, Function<Config, T> convert) {
        return describeCall(
                nodeIds,
                ConfigCalls::brokerResource,
                new IgnoringKey<>(convert),
                () -> new DescribeConfigsOptions().includeSynonyms(true));
    }

    /** Unlike a lambda, it equals another one with the same converter, so that the reads can be {@linkplain Call#sharedAs shared}. */
    private record IgnoringKey<T>(Function<Config, T> convert) implements BiFunction<Integer, Config, T> {
        @Override
        public T apply(Integer nodeId, Config config) {
            return convert.apply(config);
        }
    }

    /**
     * Applies or only validates config changes, and returns the error of each resource that failed. Applying a change of the brokers' log
     * defaults also writes the {@link RetentionPins} that it needs; see {@link LogDefaultWrites}.
     */
    public Map<ConfigResource, KafkaException> alter(
            Map<ConfigResource, ? extends Collection<AlterConfigOp>> changes, WriteMode mode) {
        return mode == WriteMode.APPLY
                ? new LogDefaultWrites(calls).applyAndPinIfNeeded(changes)
                : alterWithoutPins(changes, mode);
    }

    /**
     * Applies the edits of one resource together with the given pins, and returns the first error. It does not read the brokers, so the
     * caller must have just read them and computed the pins.
     */
    public Optional<KafkaException> alter(
            ConfigResource resource, Map<String, Optional<String>> edits, RetentionPins pins) {
        return new LogDefaultWrites(calls).applyWithPins(resource, edits, pins);
    }

    /** Converts edits to Kafka's operations: a present value sets its key, and an empty {@code Optional} deletes it. */
    public static List<AlterConfigOp> toAlterOperations(Map<String, Optional<String>> edits) {
        return edits.entrySet().stream()
                .map(edit -> new AlterConfigOp(
                        new ConfigEntry(edit.getKey(), edit.getValue().orElse("")),
                        edit.getValue().isPresent() ? AlterConfigOp.OpType.SET : AlterConfigOp.OpType.DELETE))
                .toList();
    }

    /** Sends exactly these changes, without adding retention pins, and returns the error of each resource that failed. */
    Map<ConfigResource, KafkaException> alterWithoutPins(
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
                                ConfigCalls::probeWithEmptyChange)
                        .recordsPerKey(resource -> requireNonNull(changes.get(resource)).stream()
                                .mapToInt(ConfigCalls::estimateMetadataRecords)
                                .sum())
                        .needsAcl(resource -> requiredAcl(AclOperation.ALTER_CONFIGS, resource)));
    }

    /**
     * The {@link ZooKeeperGuard}'s probe for config writes. It validates an empty change, for which a broker must read the stored configs.
     * A broker's resource is replaced by the cluster's defaults, because the request would go to that broker, which may be dead.
     */
    private static KafkaFuture<?> probeWithEmptyChange(Admin client, List<ConfigResource> resources) {
        Map<ConfigResource, Collection<AlterConfigOp>> emptyChanges = new HashMap<>();
        resources.forEach(resource -> emptyChanges.put(
                resource.type() == ConfigResource.Type.BROKER ? new ConfigResource(resource.type(), "") : resource,
                List.of()));
        return client.incrementalAlterConfigs(emptyChanges, new AlterConfigsOptions().validateOnly(true))
                .all();
    }

    /**
     * Estimates how many metadata records an operation counts as when a write is cut into batches. A long value counts as several, because
     * a controller's batch is also limited to 8 MiB, and a list of throttled replicas can have 32 KB.
     */
    private static int estimateMetadataRecords(AlterConfigOp operation) {
        return 1 + String.valueOf(operation.configEntry().value()).length() / 256;
    }

    /** Lists the names of the resources of this type that have configs. */
    public Reply<List<String>> listResourceNames(ConfigResource.Type type) {
        ClientFeature.CONFIG_RESOURCES.require();
        return calls.read(Call.withoutKeys(
                                "ListConfigResources",
                                timeoutMs -> admin.listConfigResources(
                                                Set.of(type), new ListConfigResourcesOptions().timeoutMs(timeoutMs))
                                        .all())
                        .needsClusterAcl(AclOperation.DESCRIBE_CONFIGS))
                .map(resources -> resources.stream().map(ConfigResource::name).toList());
    }

    @SuppressWarnings({"deprecation", "removal"}) // the only listing before 4.1
    public Reply<List<String>> listMetricsSubscriptions() {
        if (ClientFeature.CONFIG_RESOURCES.isAvailable()) {
            return listResourceNames(ConfigResource.Type.CLIENT_METRICS);
        }
        return calls.read(Call.withoutKeys(
                                "ListClientMetricsResources",
                                timeoutMs -> admin.listClientMetricsResources(
                                                new ListClientMetricsResourcesOptions().timeoutMs(timeoutMs))
                                        .all())
                        .needsClusterAcl(AclOperation.DESCRIBE_CONFIGS))
                .map(subscriptions -> subscriptions.stream()
                        .map(ClientMetricsResourceListing::name)
                        .toList());
    }

    /**
     * Reads the effective values of the matching keys from each online broker, and returns a copy of the state with these broker configs.
     */
    public ClusterState readBrokerValuesInto(ClusterState state, Predicate<String> isWantedKey) {
        return state.toBuilder()
                .brokerConfigs(new OnlineBrokerConfigs(calls)
                        .observe(
                                state.onlineBrokers(),
                                config -> valuesInUse(config, isWantedKey),
                                GapSubjects::brokerConfigsSubject))
                .build();
    }

    /**
     * Returns the values with which a broker runs, for the matching keys. Unlike {@link #valuesByPrecedence}, it lacks the dynamic values
     * that the broker has rejected.
     */
    public static ConfigSet valuesInUse(Config config, Predicate<String> isWantedKey) {
        Map<String, ConfigValue> values = new HashMap<>();
        for (ConfigEntry entry : config.entries()) {
            String value = configuredValue(entry);
            if (value != null && isWantedKey.test(entry.name())) {
                values.put(entry.name(), new ConfigValue(value, toValueSource(entry.source())));
            } else if (entry.name().equals(FirstAcls.OPEN_WITHOUT_ACLS) && isWantedKey.test(entry.name())) {
                // Brokers hide the value of allow.everyone.if.no.acl.found. FirstAcls needs to know that it is set.
                values.put(entry.name(), ConfigValue.hidden(toValueSource(entry.source())));
            }
        }
        return withReleaseKeys(config, values);
    }

    /**
     * Returns the selected values of a broker, plus the keys by which {@link BrokerRelease} recognizes its release. Those keys are added
     * only for a broker that has {@code inter.broker.protocol.version}, which Kafka 4.0 removed.
     */
    public static ConfigSet withReleaseKeys(Config broker, Map<String, ConfigValue> selected) {
        Map<String, ConfigValue> values = new HashMap<>(selected);
        if (broker.get(BrokerRelease.PROTOCOL_VERSION_KEY) != null) {
            BrokerRelease.IDENTIFYING_KEYS.stream()
                    .map(broker::get)
                    .filter(entry -> entry != null && !entry.isSensitive())
                    .forEach(entry -> values.put(
                            entry.name(),
                            new ConfigValue(Objects.toString(entry.value(), ""), toValueSource(entry.source()))));
        }
        return new ConfigSet(values);
    }

    /**
     * Returns an entry's value, which for a key in hours or minutes is taken from its synonyms if they have one. While the corresponding
     * key in milliseconds is set dynamically, only the synonyms show the hours or minutes that are in the broker's file.
     */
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

    /**
     * Converts the value of an entry, or of one of its synonyms; empty if there is no value. A sensitive config becomes a hidden value,
     * unless its source is Kafka's default: brokers mark a config as sensitive even if nobody has set it.
     */
    public static Optional<ConfigValue> toConfigValue(
            ConfigEntry entry, @Nullable String value, ConfigEntry.ConfigSource source) {
        if (entry.isSensitive() && source != ConfigEntry.ConfigSource.DEFAULT_CONFIG) {
            return Optional.of(ConfigValue.hidden(toValueSource(source)));
        }
        return Optional.ofNullable(value).map(text -> new ConfigValue(text, toValueSource(source)));
    }

    /**
     * Returns for each key the values that are set under exactly that name, highest precedence first. They come from the synonyms, if the
     * entry has any: while {@code log.retention.ms} is set dynamically, the entry of {@code log.retention.hours} shows Kafka's default
     * instead of the value in the broker's file.
     */
    public static Map<String, List<ConfigValue>> valuesByPrecedence(Config broker) {
        Map<String, List<ConfigValue>> values = new HashMap<>();
        for (ConfigEntry entry : broker.entries()) {
            Stream<Optional<ConfigValue>> valuesOfKey = entry.synonyms().isEmpty()
                    ? Stream.of(toConfigValue(entry, entry.value(), entry.source()))
                    : entry.synonyms().stream()
                            .filter(synonym -> synonym.name().equals(entry.name()))
                            .map(synonym -> toConfigValue(entry, synonym.value(), synonym.source()));
            values.put(
                    entry.name(),
                    valuesOfKey
                            .flatMap(Optional::stream)
                            .sorted(Comparator.comparing(ConfigValue::source))
                            .toList());
        }
        return values;
    }

    private static RequiredAcl requiredAcl(AclOperation operation, ConfigResource resource) {
        // Compares names, because old versions of kafka-clients lack the constant GROUP.
        return switch (resource.type().name()) {
            case "TOPIC" -> RequiredAcl.topic(operation, resource.name());
            case "GROUP" -> RequiredAcl.group(operation, resource.name());
            default -> RequiredAcl.cluster(operation);
        };
    }
}
