// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.cluster.InterBrokerProtocol;
import io.quorate.cluster.Observed;
import io.quorate.cluster.OldestRecord;
import io.quorate.upgrade.lifecycle.HostLimits;
import io.quorate.upgrade.lifecycle.NextStart;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.ReleaseLine;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclBinding;

/**
 * A survey holds the inputs for planning an upgrade: the cluster state, and information about the cluster's nodes and clients. Information
 * about hosts is available only if the cluster was observed with a {@link io.quorate.upgrade.lifecycle.BrokerLifecycle}. That object,
 * called the <em>lifecycle</em> on this page, stops, updates and starts the nodes. Immutable.
 */
public final class UpgradeSurvey {
    private final ClusterState state;
    private final Era era;
    private final Map<Integer, DetectedVersion> versions;
    private final Map<Integer, InterBrokerProtocol> protocols;
    private final Map<Integer, HostFacts> hosts;
    private final Map<Integer, NodeStatus> statuses;
    private final Map<Integer, Observed<HostLimits>> hostLimits;
    private final Map<Integer, Observed<Optional<String>>> installObstacles;
    private final Map<Integer, Observed<List<String>>> oldClients;
    private final Observed<Set<String>> groups;
    private final Observed<List<String>> hangingTransactions;
    private final Observed<Traffic> traffic;
    private final Observed<Set<String>> topicsAheadOfTheClock;
    private final OptionalInt zookeeperController;
    private final Observed<Set<Integer>> migratingControllers;
    private final Observed<Set<Integer>> registeredControllers;
    private final Observed<List<AclBinding>> cidrAcls;
    private final List<String> changeObstacles;
    private final Map<Integer, Observed<NextStart>> nextStarts;
    private final Map<Integer, Map<String, List<ConfigValue>>> brokerSettings;
    private final Observed<Map<String, OldestRecord>> oldestRecords;

    private UpgradeSurvey(Builder builder) {
        this.state = builder.state;
        this.era = builder.era;
        this.versions = Map.copyOf(builder.versions);
        this.protocols = Map.copyOf(builder.protocols);
        this.hosts = Map.copyOf(builder.hosts);
        this.statuses = Map.copyOf(builder.statuses);
        this.hostLimits = Map.copyOf(builder.hostLimits);
        this.installObstacles = Map.copyOf(builder.installObstacles);
        this.oldClients = builder.oldClients.entrySet().stream()
                .collect(Collectors.toUnmodifiableMap(
                        Map.Entry::getKey, node -> node.getValue().map(List::copyOf)));
        this.groups = builder.groups.map(UpgradeSurvey::inOrder);
        this.hangingTransactions = builder.hangingTransactions.map(List::copyOf);
        this.traffic = builder.traffic;
        this.topicsAheadOfTheClock = builder.topicsAheadOfTheClock.map(UpgradeSurvey::inOrder);
        this.zookeeperController = builder.zookeeperController;
        this.migratingControllers = builder.migratingControllers.map(UpgradeSurvey::inOrder);
        this.registeredControllers = builder.registeredControllers.map(UpgradeSurvey::inOrder);
        this.cidrAcls = builder.cidrAcls.map(List::copyOf);
        this.changeObstacles = List.copyOf(builder.changeObstacles);
        this.nextStarts = Map.copyOf(builder.nextStarts);
        this.brokerSettings = copy(builder.brokerSettings, settings -> copy(settings, List::copyOf));
        this.oldestRecords = builder.oldestRecords.map(Map::copyOf);
    }

    private static <K, V> Map<K, V> copy(Map<K, V> map, UnaryOperator<V> copyOfValue) {
        return map.entrySet().stream()
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, entry -> copyOfValue.apply(entry.getValue())));
    }

    private static <T> Set<T> inOrder(Set<T> all) {
        return Collections.unmodifiableSet(new LinkedHashSet<>(all));
    }

    /**
     * Returns a builder.
     *
     * @param state the complete cluster state
     * @param era whether the cluster uses ZooKeeper or KRaft
     * @return the builder
     */
    public static Builder builder(ClusterState state, Era era) {
        return new Builder(state, era);
    }

    /** {@return the observed cluster state} */
    public ClusterState state() {
        return state;
    }

    /** {@return whether the cluster uses ZooKeeper or KRaft} */
    public Era era() {
        return era;
    }

    /** {@return the release of every node by node id, including the nodes whose release is unknown} */
    public Map<Integer, DetectedVersion> versions() {
        return versions;
    }

    /** {@return the oldest release that a node runs, if any is known} */
    Optional<ReleaseLine> oldestRelease() {
        return versions.values().stream()
                .flatMap(version -> version.line().stream())
                .min(Comparator.naturalOrder());
    }

    /** {@return the inter-broker protocol version of each broker by node id; empty in KRaft mode} */
    public Map<Integer, InterBrokerProtocol> protocols() {
        return protocols;
    }

    /** {@return the information that the hosts report, by node id; empty if no lifecycle was used} */
    public Map<Integer, HostFacts> hosts() {
        return hosts;
    }

    /** {@return the status of each node by its id, as the lifecycle reports it; empty if no lifecycle was used} */
    public Map<Integer, NodeStatus> statuses() {
        return statuses;
    }

    /** {@return the restrictions that each host imposes on a restart, by node id; empty if no lifecycle was used} */
    public Map<Integer, Observed<HostLimits>> hostLimits() {
        return hostLimits;
    }

    /**
     * {@return for each node id, the reason why the target release cannot be installed, if there is one. The map is empty if the survey was
     * made without a lifecycle or without a target release}
     */
    public Map<Integer, Observed<Optional<String>>> installObstacles() {
        return installObstacles;
    }

    /**
     * {@return for each node id, the clients that have sent that node requests in a version that Kafka 4.0 no longer supports} Each list
     * entry is a sentence that names one client and one type of request that it sent.
     */
    public Map<Integer, Observed<List<String>>> oldClients() {
        return oldClients;
    }

    /** {@return the consumer groups} */
    public Observed<Set<String>> groups() {
        return groups;
    }

    /** {@return one sentence for each transaction that has been open for too long} */
    public Observed<List<String>> hangingTransactions() {
        return hangingTransactions;
    }

    /** {@return the cluster's produce traffic} */
    public Observed<Traffic> traffic() {
        return traffic;
    }

    /** {@return the topics with record timestamps more than an hour in the future} By default, Kafka 4.0 rejects such records. */
    public Observed<Set<String>> topicsAheadOfTheClock() {
        return topicsAheadOfTheClock;
    }

    /** {@return the id of the broker that is the controller of a ZooKeeper cluster; empty in KRaft mode, or if unknown} */
    public OptionalInt zookeeperController() {
        return zookeeperController;
    }

    /**
     * {@return the node ids of the controllers that run with {@code zookeeper.metadata.migration.enable}} As long as any controller has
     * this setting, the migration from ZooKeeper to KRaft is not finalized. {@link Observed#gaps()} has an entry for each controller whose
     * setting could not be read.
     */
    public Observed<Set<Integer>> migratingControllers() {
        return migratingControllers;
    }

    /**
     * {@return the registered controllers, including nodes that are no longer controllers} {@code UpgradeObserver} reads them only if it
     * has a target release and the cluster runs KRaft with {@code metadata.version} 3.7 or later. Otherwise, they are unavailable.
     */
    public Observed<Set<Integer>> registeredControllers() {
        return registeredControllers;
    }

    /**
     * {@return the ACLs whose host is a CIDR range} {@code UpgradeObserver} reads them only for an upgrade or a downgrade across Kafka
     * 4.4, the first release that enforces them. Otherwise, they are unavailable.
     */
    public Observed<List<AclBinding>> cidrAcls() {
        return cidrAcls;
    }

    /** {@return why the lifecycle cannot apply the config changes in the upgrade request} */
    public List<String> changeObstacles() {
        return changeObstacles;
    }

    /** {@return what each node would start with, by node id; empty if the survey was made without a lifecycle or without a request} */
    public Map<Integer, Observed<NextStart>> nextStarts() {
        return nextStarts;
    }

    boolean isStopped(int nodeId) {
        NodeStatus status = statuses.get(nodeId);
        return status != null && status.isStopped();
    }

    /**
     * {@return the brokers' config values, by broker id and config key} Each list has the value from every config source, with the highest
     * precedence first. Quorate reads the values only if there are settings to compare.
     */
    public Map<Integer, Map<String, List<ConfigValue>>> brokerSettings() {
        return brokerSettings;
    }

    /** {@return the oldest record of each topic; a topic that is left out may hold records of any age} */
    public Observed<Map<String, OldestRecord>> oldestRecords() {
        return oldestRecords;
    }

    /** {@return a builder that is initialized with the values of this survey} */
    public Builder toBuilder() {
        Builder builder = new Builder(state, era)
                .versions(versions)
                .protocols(protocols)
                .hosts(hosts)
                .statuses(statuses)
                .hostLimits(hostLimits)
                .installObstacles(installObstacles)
                .oldClients(oldClients)
                .groups(groups)
                .hangingTransactions(hangingTransactions)
                .traffic(traffic)
                .topicsAheadOfTheClock(topicsAheadOfTheClock)
                .cidrAcls(cidrAcls)
                .changeObstacles(changeObstacles)
                .nextStarts(nextStarts)
                .brokerSettings(brokerSettings)
                .oldestRecords(oldestRecords)
                .registeredControllers(registeredControllers)
                .migratingControllers(migratingControllers);
        builder.zookeeperController = zookeeperController;
        return builder;
    }

    /** Builds an {@link UpgradeSurvey}. Not thread-safe. */
    public static final class Builder {
        private final ClusterState state;
        private final Era era;
        private Map<Integer, DetectedVersion> versions = Map.of();
        private Map<Integer, InterBrokerProtocol> protocols = Map.of();
        private Map<Integer, HostFacts> hosts = Map.of();
        private Map<Integer, NodeStatus> statuses = Map.of();
        private Map<Integer, Observed<HostLimits>> hostLimits = Map.of();
        private Map<Integer, Observed<Optional<String>>> installObstacles = Map.of();
        private Map<Integer, Observed<List<String>>> oldClients = Map.of();
        private Observed<Set<String>> groups = notAsked("consumer groups");
        private Observed<List<String>> hangingTransactions = notAsked("transactions");
        private Observed<Traffic> traffic = notAsked("traffic");
        private Observed<Set<String>> topicsAheadOfTheClock = notAsked("timestamps of records");
        private OptionalInt zookeeperController = OptionalInt.empty();
        private Observed<Set<Integer>> migratingControllers = notAsked("migration of the controllers");
        private Observed<Set<Integer>> registeredControllers = notAsked("registered controllers");
        private Observed<List<AclBinding>> cidrAcls = notAsked("ACLs");
        private List<String> changeObstacles = List.of();
        private Map<Integer, Observed<NextStart>> nextStarts = Map.of();
        private Map<Integer, Map<String, List<ConfigValue>>> brokerSettings = Map.of();
        private Observed<Map<String, OldestRecord>> oldestRecords = notAsked("oldest records");

        private Builder(ClusterState state, Era era) {
            this.state = Objects.requireNonNull(state, "state");
            this.era = Objects.requireNonNull(era, "era");
        }

        private static <T> Observed<T> notAsked(String subject) {
            return Observed.unavailable(new Gap(subject, Gap.Category.NOT_ASKED, "it was not requested"));
        }

        /**
         * Sets the release of every node. If not set, the releases are unknown.
         *
         * @param byNode versions by node id
         * @return this builder
         */
        public Builder versions(Map<Integer, DetectedVersion> byNode) {
            this.versions = byNode;
            return this;
        }

        /**
         * Sets the inter-broker protocol version of each broker. If not set, the versions are unknown.
         *
         * @param byNode protocols by node id
         * @return this builder
         */
        public Builder protocols(Map<Integer, InterBrokerProtocol> byNode) {
            this.protocols = byNode;
            return this;
        }

        /**
         * Sets the information that the hosts report. If not set, the survey has no host information.
         *
         * @param byNode the information by node id
         * @return this builder
         */
        public Builder hosts(Map<Integer, HostFacts> byNode) {
            this.hosts = byNode;
            return this;
        }

        /**
         * Sets the status of each node. If not set, the plan warns that hosts were not checked.
         *
         * @param byNode statuses by node id
         * @return this builder
         */
        public Builder statuses(Map<Integer, NodeStatus> byNode) {
            this.statuses = byNode;
            return this;
        }

        /**
         * Sets the restrictions that each host imposes on a restart. If not set, no restrictions are assumed.
         *
         * @param byNode limits by node id
         * @return this builder
         */
        public Builder hostLimits(Map<Integer, Observed<HostLimits>> byNode) {
            this.hostLimits = byNode;
            return this;
        }

        /**
         * Sets the reasons why the target release cannot be installed. If not set, the plan warns that this was not checked.
         *
         * @param byNode the reason by node id, or an empty {@code Optional} if the target can be installed
         * @return this builder
         */
        public Builder installObstacles(Map<Integer, Observed<Optional<String>>> byNode) {
            this.installObstacles = byNode;
            return this;
        }

        /**
         * Sets the consumer groups. If not set, the survey reports this data as unavailable.
         *
         * @param section their ids
         * @return this builder
         */
        public Builder groups(Observed<Set<String>> section) {
            this.groups = section;
            return this;
        }

        /**
         * Sets the clients that Kafka 4.0 no longer supports. If not set, {@link HostFacts#deprecatedRequests} is used.
         *
         * @param byNode the client descriptions by node id
         * @return this builder
         */
        public Builder oldClients(Map<Integer, Observed<List<String>>> byNode) {
            this.oldClients = byNode;
            return this;
        }

        /**
         * Sets the transactions that have been open for too long. If not set, the survey reports this data as unavailable.
         *
         * @param section one sentence for each transaction
         * @return this builder
         */
        public Builder hangingTransactions(Observed<List<String>> section) {
            this.hangingTransactions = section;
            return this;
        }

        /**
         * Sets the cluster's produce traffic. If not set, the survey reports this data as unavailable.
         *
         * @param section the traffic
         * @return this builder
         */
        public Builder traffic(Observed<Traffic> section) {
            this.traffic = section;
            return this;
        }

        /**
         * Sets the topics with record timestamps more than an hour in the future. If not set, the plan gives only a general warning about
         * such records.
         *
         * @param section their names
         * @return this builder
         */
        public Builder topicsAheadOfTheClock(Observed<Set<String>> section) {
            this.topicsAheadOfTheClock = section;
            return this;
        }

        /**
         * Sets the controller broker of a ZooKeeper cluster. That broker restarts last. If not set, no broker is moved to the end of the
         * restart order.
         *
         * @param nodeId its node id
         * @return this builder
         */
        public Builder zookeeperController(int nodeId) {
            this.zookeeperController = OptionalInt.of(nodeId);
            return this;
        }

        /**
         * Sets the controllers that run with {@code zookeeper.metadata.migration.enable}. If not set, the survey reports this data as
         * unavailable, and the checks before the upgrade warn if the cluster could have an unfinished migration.
         *
         * @param section their node ids
         * @return this builder
         */
        public Builder migratingControllers(Observed<Set<Integer>> section) {
            this.migratingControllers = section;
            return this;
        }

        /**
         * Sets the registered controllers. If not set, the plan does not warn of former controllers.
         *
         * @param value node ids
         * @return this builder
         */
        public Builder registeredControllers(Observed<Set<Integer>> value) {
            this.registeredControllers = value;
            return this;
        }

        /**
         * Sets the ACLs whose host is a CIDR range. If not set, a plan that crosses Kafka 4.4 lists them as unverified.
         *
         * @param section those ACLs
         * @return this builder
         */
        public Builder cidrAcls(Observed<List<AclBinding>> section) {
            this.cidrAcls = section;
            return this;
        }

        /**
         * Sets the reasons why the lifecycle cannot apply the config changes in the upgrade request. If not set, no reason is known.
         *
         * @param value the reasons
         * @return this builder
         */
        public Builder changeObstacles(List<String> value) {
            this.changeObstacles = value;
            return this;
        }

        /**
         * Sets what each node would start with. If not set, the plan judges only the request, and the run checks each node before its stop.
         *
         * @param byNode the next start by node id
         * @return this builder
         */
        public Builder nextStarts(Map<Integer, Observed<NextStart>> byNode) {
            this.nextStarts = byNode;
            return this;
        }

        /**
         * Sets the brokers' config values from all sources. If not set, only the effective values in {@link UpgradeSurvey#state()} are
         * known.
         *
         * @param byBroker the values of each key, highest precedence first
         * @return this builder
         */
        public Builder brokerSettings(Map<Integer, Map<String, List<ConfigValue>>> byBroker) {
            this.brokerSettings = byBroker;
            return this;
        }

        /**
         * Sets how old the records of each topic are. The planner uses the ages to refuse a broker setting that would delete existing
         * records. If the ages are not set, the plan only warns about such a setting. The ages are then read when the plan is executed, and
         * the check is repeated before the first node is stopped.
         *
         * @param section the oldest record of each topic; a topic that is left out may hold records of any age
         * @return this builder
         */
        public Builder oldestRecords(Observed<Map<String, OldestRecord>> section) {
            this.oldestRecords = section;
            return this;
        }

        /** {@return the survey} */
        public UpgradeSurvey build() {
            return new UpgradeSurvey(this);
        }
    }
}
