// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.InterBrokerProtocol;
import io.quorate.cluster.Observed;
import io.quorate.cluster.OldestRecord;
import io.quorate.upgrade.lifecycle.HostLimits;
import io.quorate.upgrade.lifecycle.NextStart;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.plan.internal.UpgradeSurveyBuilder;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.Era;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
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
    static {
        UpgradeSurveyBuilder.registerConstructor(UpgradeSurvey::new);
    }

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

    private UpgradeSurvey(UpgradeSurveyBuilder.Parts parts) {
        this.state = parts.state();
        this.era = parts.era();
        this.versions = Map.copyOf(parts.versions());
        this.protocols = Map.copyOf(parts.protocols());
        this.hosts = Map.copyOf(parts.hosts());
        this.statuses = Map.copyOf(parts.statuses());
        this.hostLimits = Map.copyOf(parts.hostLimits());
        this.installObstacles = Map.copyOf(parts.installObstacles());
        this.oldClients = parts.oldClients().entrySet().stream()
                .collect(Collectors.toUnmodifiableMap(
                        Map.Entry::getKey, node -> node.getValue().map(List::copyOf)));
        this.groups = parts.groups().map(UpgradeSurvey::inOrder);
        this.hangingTransactions = parts.hangingTransactions().map(List::copyOf);
        this.traffic = parts.traffic();
        this.topicsAheadOfTheClock = parts.topicsAheadOfTheClock().map(UpgradeSurvey::inOrder);
        this.zookeeperController = parts.zookeeperController();
        this.migratingControllers = parts.migratingControllers().map(UpgradeSurvey::inOrder);
        this.registeredControllers = parts.registeredControllers().map(UpgradeSurvey::inOrder);
        this.cidrAcls = parts.cidrAcls().map(List::copyOf);
        this.changeObstacles = List.copyOf(parts.changeObstacles());
        this.nextStarts = Map.copyOf(parts.nextStarts());
        this.brokerSettings = copy(parts.brokerSettings(), settings -> copy(settings, List::copyOf));
        this.oldestRecords = parts.oldestRecords().map(Map::copyOf);
    }

    private static <K, V> Map<K, V> copy(Map<K, V> map, UnaryOperator<V> copyOfValue) {
        return map.entrySet().stream()
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, entry -> copyOfValue.apply(entry.getValue())));
    }

    private static <T> Set<T> inOrder(Set<T> all) {
        return Collections.unmodifiableSet(new LinkedHashSet<>(all));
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
}
