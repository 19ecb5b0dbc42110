// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.migration.plan.internal;

import io.quorate.cluster.Endpoint;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.MigrationRequest;
import io.quorate.upgrade.migration.plan.NodeSettings;
import io.quorate.upgrade.plan.internal.BrokerListeners;
import io.quorate.upgrade.plan.internal.Changes;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Describes how the settings of each node change in each phase of a migration from ZooKeeper to KRaft. Quorate saves a broker's properties
 * file before changing it, and a rollback restores that copy. If there is no copy, for example because the migration was started without
 * Quorate, the rollback applies {@link #backToMigration} and {@link #backToZooKeeper} instead.
 */
public final class MigrationSettings {
    /** The config key that enables migration on a node. */
    public static final String FLAG = "zookeeper.metadata.migration.enable";

    private static final String CONNECT = "zookeeper.connect";
    private static final String ZOOKEEPER = "zookeeper.";
    private static final String PROTOCOL = "inter.broker.protocol.version";
    private static final String PROTOCOL_MAP = "listener.security.protocol.map";
    private static final String VOTERS = "controller.quorum.voters";
    private static final String LISTENER_NAMES = "controller.listener.names";
    private static final String AUTHORIZER = "authorizer.class.name";
    public static final String OLD_AUTHORIZER = "kafka.security.authorizer.AclAuthorizer";
    public static final String NEW_AUTHORIZER = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";

    private final MigrationRequest request;
    private final Map<Integer, NodeSettings> brokers;

    /**
     * Creates the settings.
     *
     * @param request the new controllers and the migration settings
     * @param brokers the static settings of the brokers, by node id; at least one
     */
    public MigrationSettings(MigrationRequest request, Map<Integer, NodeSettings> brokers) {
        this.request = Objects.requireNonNull(request, "request");
        this.brokers = Map.copyOf(brokers);
    }

    /** Returns the settings of each node in each phase of the plan. */
    public static MigrationSettings of(MigrationPlan plan) {
        return new MigrationSettings(plan.request(), plan.survey().settings());
    }

    /**
     * Returns the settings of a new controller, including those that it inherits from the brokers, such as {@code num.partitions}.
     * The change removes {@code broker.id}, which Kafka's sample file sets to 0, because it must not differ from {@code node.id}.
     *
     * @param nodeId the controller id
     * @return the change to apply
     */
    public ConfigChange controller(int nodeId) {
        Endpoint endpoint = Objects.requireNonNull(request.controllers().get(nodeId), "no such controller");
        Map<String, String> set = new TreeMap<>();
        set.put("process.roles", "controller");
        set.put("node.id", String.valueOf(nodeId));
        set.put(VOTERS, request.voters());
        set.put(LISTENER_NAMES, request.listener());
        set.put("listeners", request.listener() + "://" + endpoint);
        // A controller calls the brokers on their inter-broker listener, so it needs their protocol map besides its own
        // listener.
        set.put(PROTOCOL_MAP, withControllerListener(valueOfAnyBroker(PROTOCOL_MAP)));
        set.put("inter.broker.listener.name", interBrokerListener());
        set.put(CONNECT, valueOfAnyBroker(CONNECT));
        set.put(FLAG, "true");
        set.putAll(new InheritedSettings(brokers, request).values());
        set.putAll(ScramDeletionBug.temporaryControllerSettings(brokers, request));
        set.putAll(request.controllerSettings());
        return Changes.unchecked(set, set.containsKey("broker.id") ? Set.of() : Set.of("broker.id"));
    }

    /** {@return the change that removes a controller's ZooKeeper and migration settings at finalization} */
    public ConfigChange finalized() {
        Set<String> unset = new TreeSet<>(List.of(CONNECT, FLAG, "inter.broker.listener.name"));
        unset.addAll(
                ScramDeletionBug.temporaryControllerSettings(brokers, request).keySet());
        request.controllerSettings().keySet().stream()
                .filter(key -> key.startsWith(ZOOKEEPER))
                .forEach(unset::add);
        return Changes.unchecked(Map.of(), unset);
    }

    /**
     * Returns the change that switches a broker from ZooKeeper mode into migration mode.
     *
     * @param nodeId the broker id
     * @param protocol the value of {@code inter.broker.protocol.version}: the major and minor Kafka version that all nodes run
     * @return the change
     */
    public ConfigChange intoMigration(int nodeId, String protocol) {
        Map<String, String> set = new TreeMap<>(request.brokerSettings());
        set.put(FLAG, "true");
        set.put(PROTOCOL, protocol);
        set.put(VOTERS, request.voters());
        set.put(LISTENER_NAMES, request.listener());
        set.put(
                PROTOCOL_MAP,
                withControllerListener(
                        settingsOfBroker(nodeId).value(PROTOCOL_MAP).orElse("")));
        return Changes.unchecked(set, Set.of());
    }

    /**
     * Returns the change that switches a broker from migration mode into KRaft mode. Nothing on the broker's disks changes.
     *
     * @param nodeId the broker id
     * @return the change
     */
    public ConfigChange intoKraft(int nodeId) {
        NodeSettings now = settingsOfBroker(nodeId);
        Map<String, String> set = new TreeMap<>();
        set.put("process.roles", "broker");
        set.put("node.id", String.valueOf(nodeId));
        if (usesBuiltInAuthorizer(nodeId)) {
            set.put(AUTHORIZER, NEW_AUTHORIZER);
        }
        Set<String> unset = new TreeSet<>(List.of(
                "broker.id", "broker.id.generation.enable", CONNECT, FLAG, PROTOCOL, "control.plane.listener.name"));
        now.inFile().stream().filter(key -> key.startsWith(ZOOKEEPER)).forEach(unset::add);
        return Changes.unchecked(set, unset);
    }

    /**
     * Returns the change that switches a broker from KRaft mode back into migration mode. Use this change if the broker's former settings
     * were not saved. The {@code zookeeper.*} and {@code password.encoder.secret} settings are copied from
     * {@link MigrationRequest#controllerSettings()}.
     *
     * @param nodeId the broker id
     * @param protocol the value of {@code inter.broker.protocol.version}: the major and minor Kafka version that all nodes run
     * @param zooKeeper the value of {@code zookeeper.connect}
     * @return the change
     */
    public ConfigChange backToMigration(int nodeId, String protocol, String zooKeeper) {
        Map<String, String> set = new TreeMap<>(intoMigration(nodeId, protocol).set());
        set.put("broker.id", String.valueOf(nodeId));
        if (nodeId > 1000) {
            set.put("broker.id.generation.enable", "false");
        }
        request.controllerSettings().forEach((key, value) -> {
            if (key.startsWith(ZOOKEEPER) || key.equals(SecurityChecks.ENCODER)) {
                set.put(key, value);
            }
        });
        set.put(CONNECT, zooKeeper);
        if (usesBuiltInAuthorizer(nodeId)) {
            set.put(AUTHORIZER, OLD_AUTHORIZER);
        }
        return Changes.unchecked(set, Set.of("process.roles", "node.id"));
    }

    /**
     * {@return the change that switches a broker from migration mode back into ZooKeeper mode} Use this change if the broker's former
     * settings were not saved.
     */
    public ConfigChange backToZooKeeper() {
        Set<String> unset = new TreeSet<>(request.brokerSettings().keySet());
        unset.addAll(List.of(FLAG, VOTERS, LISTENER_NAMES));
        return Changes.unchecked(Map.of(), unset);
    }

    /**
     * {@return the brokers' ZooKeeper connection string, {@code zookeeper.connect}} If the brokers do not have this setting, the value is
     * taken from {@link MigrationRequest#controllerSettings()}. If it is missing there too, the result is an empty string.
     */
    public String zooKeeper() {
        String ofBrokers = valueOfAnyBroker(CONNECT);
        return ofBrokers.isEmpty() ? request.controllerSettings().getOrDefault(CONNECT, "") : ofBrokers;
    }

    /** Both of Kafka's authorizers count, because the plan may have seen this broker, or the one that stands in for it, in either mode. */
    private boolean usesBuiltInAuthorizer(int nodeId) {
        return settingsOfBroker(nodeId)
                .value(AUTHORIZER)
                .filter(Set.of(OLD_AUTHORIZER, NEW_AUTHORIZER)::contains)
                .isPresent();
    }

    private String withControllerListener(String now) {
        boolean isThere = BrokerListeners.contains(now, request.listener());
        String own = request.listener() + ":" + request.protocol();
        return isThere ? now : now.isEmpty() ? own : now + "," + own;
    }

    private String interBrokerListener() {
        String name = valueOfAnyBroker("inter.broker.listener.name");
        String protocol = valueOfAnyBroker("security.inter.broker.protocol");
        return !name.isEmpty() ? name : protocol.isEmpty() ? "PLAINTEXT" : protocol;
    }

    /**
     * The settings of a broker. One that is down reports nothing, so those of another broker stand in, on the assumption that all have the
     * same listeners and security. A broker that still uses ZooKeeper is preferred, because only it shows the keys that have to be removed.
     */
    private NodeSettings settingsOfBroker(int nodeId) {
        return Optional.ofNullable(brokers.get(nodeId))
                .or(() -> new TreeMap<>(brokers)
                        .values().stream()
                                .min(Comparator.comparing(
                                        one -> one.value(CONNECT).isEmpty())))
                .orElseGet(() -> new NodeSettings(Map.of(), Set.of()));
    }

    private String valueOfAnyBroker(String key) {
        return new TreeMap<>(brokers)
                .values().stream()
                        .flatMap(one -> one.value(key).stream())
                        .findFirst()
                        .orElse("");
    }
}
