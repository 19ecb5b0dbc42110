// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.ConfigCalls;
import io.quorate.internal.admin.Replies;
import io.quorate.internal.bugs.IgnoredDefaults;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.internal.gap.GapSubjects;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Reads the configs of topics and brokers, and keeps those that are set explicitly or affect safety; most of a broker's some 300 are
 * neither. Each {@code ask} method sends its requests at once, and returns a supplier that waits for the responses. {@link Observation} is
 * its main caller.
 */
final class ConfigReader {

    /** The topic configs that are kept even if they are not set on the topic. */
    private static final Set<String> TOPIC_KEYS =
            Set.of("min.insync.replicas", "unclean.leader.election.enable", "cleanup.policy", "max.message.bytes");

    private static final Set<String> BROKER_KEYS = Set.of(
            "process.roles",
            "listeners",
            "advertised.listeners",
            "controller.listener.names",
            "controller.quorum.voters",
            "controller.quorum.bootstrap.servers",
            "min.insync.replicas",
            "default.replication.factor",
            "unclean.leader.election.enable",
            "auto.create.topics.enable",
            "offsets.topic.replication.factor",
            "transaction.state.log.replication.factor",
            "transaction.state.log.min.isr",
            "transaction.max.timeout.ms",
            "share.coordinator.state.topic.replication.factor",
            "share.coordinator.state.topic.min.isr",
            // Its presence tells MinIsr that the broker is 3.7 or newer.
            "telemetry.max.bytes",
            // These matter for upgrades.
            "inter.broker.protocol.version",
            "log.message.format.version",
            "zookeeper.metadata.migration.enable",
            "controlled.shutdown.enable",
            "replica.fetch.backoff.ms",
            "log.segment.bytes",
            "num.replica.fetchers");

    /** Configs whose values are hidden. That they are set is still recorded, because it matters for an upgrade or for ACLs. */
    private static final Set<String> BROKER_SECRETS =
            Set.of("delegation.token.master.key", "delegation.token.secret.key", "allow.everyone.if.no.acl.found");

    /** Likewise the OAuth settings of a listener, config providers, and stores that are given as PEM text. */
    private static final Pattern MORE_SECRETS = Pattern.compile("listener\\.name\\..+\\.sasl\\.oauthbearer\\..+"
            + "|config\\.providers(\\.[^.]+\\.class)?|.*ssl\\.(keystore\\.key|truststore\\.certificates)");

    private final AdminCalls calls;
    private final Set<String> topicKeys;
    private final Predicate<String> wantedTopics;

    ConfigReader(AdminCalls calls, Set<String> moreTopicKeys) {
        this(calls, moreTopicKeys, name -> true);
    }

    ConfigReader(AdminCalls calls, Set<String> moreTopicKeys, Predicate<String> wantedTopics) {
        this.calls = calls;
        this.wantedTopics = wantedTopics;
        this.topicKeys = new HashSet<>(TOPIC_KEYS);
        this.topicKeys.addAll(moreTopicKeys);
    }

    /** Requests the configs of listed topics, and of {@code unlisted} ones by name. An unlisted topic that does not exist leaves no gap. */
    Supplier<Observed<Map<String, ConfigSet>>> askTopics(List<String> listed, Set<String> unlisted) {

        List<String> names = new ArrayList<>(listed);
        names.addAll(unlisted);
        names.removeIf(wantedTopics.negate());
        Replies<String, ConfigSet> replies =
                calls.configs().describe(names, ConfigCalls::topicResource, new RelevantTopicConfigs(topicKeys));
        return () -> {
            Map<String, ConfigSet> configs = new LinkedHashMap<>();
            List<Gap> gaps = replies.forEachValueCollectingGaps(Gap::topicConfigsSubject, configs::put);
            gaps.removeIf(gap -> gap.category() == Gap.Category.VANISHED
                    && unlisted.stream().map(Gap::topicConfigsSubject).anyMatch(gap.subject()::equals));
            return Observed.of(configs, gaps);
        };
    }

    record BrokerConfigs(ConfigSet effective, ConfigSet staticLogDefaults, List<String> ignoredOwnKeys) {}

    /** Requests the configs of online brokers only, because a request to a dead broker would wait for its timeout. */
    Supplier<Observed<Map<Integer, BrokerConfigs>>> askBrokers(Collection<Integer> online) {
        Replies<Integer, BrokerConfigs> replies =
                calls.configs().describeBrokersWithSynonyms(online, ConfigReader::brokerConfigs);
        return () -> replies.observed(GapSubjects::brokerConfigsSubject);
    }

    private static BrokerConfigs brokerConfigs(Config config) {
        BrokerSettings configured = new BrokerSettings(ConfigCalls.valuesByPrecedence(config));
        return new BrokerConfigs(
                ConfigCalls.withReleaseKeys(
                        config, relevant(config, BROKER_KEYS).values()),
                staticLogDefaults(configured),
                IgnoredDefaults.ignoredOwnKeys(ConfigCalls.valuesInUse(config, configured::isDynamic), configured));
    }

    private static ConfigSet staticLogDefaults(BrokerSettings broker) {
        Map<String, ConfigValue> values = new HashMap<>();
        for (String key : InheritedConfigs.brokerKeys()) {
            broker.valueFrom(ConfigValue.Source.STATIC_BROKER, key).ifPresent(value -> values.put(key, value));
        }
        return new ConfigSet(values);
    }

    @CanIgnoreReturnValue
    static ClusterState.Builder addTo(ClusterState.Builder state, Observed<Map<Integer, BrokerConfigs>> read) {
        Map<Integer, ConfigSet> effective = new HashMap<>();
        Map<Integer, ConfigSet> files = new HashMap<>();
        Map<Integer, List<String>> ignored = new HashMap<>();
        read.orElse(Map.of()).forEach((nodeId, broker) -> {
            effective.put(nodeId, broker.effective());
            files.put(nodeId, broker.staticLogDefaults());
            if (!broker.ignoredOwnKeys().isEmpty()) {
                ignored.put(nodeId, broker.ignoredOwnKeys());
            }
        });
        return state.brokerConfigs(
                        read.value().isPresent()
                                ? Observed.of(effective, read.gaps())
                                : Observed.unavailable(read.gaps().getFirst()))
                .staticLogDefaults(files)
                .ignoredBrokerConfigs(ignored);
    }

    Supplier<Observed<ConfigSet>> askClusterDefaults() {
        ConfigResource everyBroker = new ConfigResource(ConfigResource.Type.BROKER, "");
        return calls.configs()
                .describe(everyBroker)
                .map(config -> relevant(config, BROKER_KEYS))
                .observedLater("cluster-wide defaults");
    }

    /**
     * Keeps the entries that are set explicitly or are among {@code keys}. Sensitive entries are dropped, except that known secrets of a
     * broker are kept without their value. Pass {@code BROKER_KEYS} itself for broker configs: it is compared by identity.
     */
    @SuppressWarnings("ReferenceEquality") // the constant stands for the kind of resource
    private static ConfigSet relevant(Config config, Set<String> keys) {
        Map<String, ConfigValue> values = new HashMap<>();
        for (ConfigEntry entry : config.entries()) {
            // What a topic inherits from its broker was not set on it.
            boolean setOnBroker = keys == BROKER_KEYS
                    && (entry.source() == ConfigEntry.ConfigSource.STATIC_BROKER_CONFIG
                            || entry.source() == ConfigEntry.ConfigSource.DYNAMIC_BROKER_CONFIG);
            boolean set = setOnBroker
                    || entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG
                    || entry.source() == ConfigEntry.ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG;
            boolean isKnownSecret = BROKER_SECRETS.contains(entry.name())
                    || (entry.isSensitive()
                            && MORE_SECRETS.matcher(entry.name()).matches());
            String value = ConfigCalls.configuredValue(entry);
            if (setOnBroker && isKnownSecret) {
                values.put(entry.name(), ConfigValue.hidden(ConfigCalls.toValueSource(entry.source())));
            } else if (value != null && !entry.isSensitive() && (set || keys.contains(entry.name()))) {
                values.put(entry.name(), new ConfigValue(value, ConfigCalls.toValueSource(entry.source())));
            }
        }
        return new ConfigSet(values);
    }

    /** Unlike a lambda, it equals another one with the same keys, so that concurrent observations can share a read. */
    private record RelevantTopicConfigs(Set<String> keys) implements BiFunction<String, Config, ConfigSet> {
        @Override
        public ConfigSet apply(String topic, Config config) {
            return relevant(config, keys);
        }
    }
}
