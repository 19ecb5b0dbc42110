// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.cluster.Endpoint;
import io.quorate.cluster.Observed;
import io.quorate.upgrade.internal.migration.MigrationAccess;
import io.quorate.upgrade.internal.run.RunProblems;
import io.quorate.upgrade.lifecycle.SwapOrder;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.MigrationRequest;
import io.quorate.upgrade.migration.plan.MigrationSurvey;
import io.quorate.upgrade.migration.plan.NodeSettings;
import io.quorate.upgrade.migration.plan.internal.MigrationSettings;
import io.quorate.upgrade.migration.state.BrokerMode;
import io.quorate.upgrade.migration.state.MigrationSigns;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.PreflightCheck;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * ZooKeeper and the controllers' part in a migration, without processes: brokers 1 to 3, controllers 4 to 6. Like the cluster it
 * changes only while time passes, and judges what is done to it.
 */
final class SimulatedMigration implements ZooKeeperNodes, SimulatedCluster.Weather {
    static final List<Integer> CONTROLLERS = List.of(4, 5, 6);
    static final String NO_CONTROLLER = "a broker is down while there is no controller";

    private static final List<Integer> BROKERS = List.of(1, 2, 3);
    private static final int NONE = -1;

    final Simulation simulation;

    /** How far KRaft's epoch of the first partition runs ahead of its znode version. */
    int epochGap = 2;

    String clusterId = SimulatedCluster.ID;
    boolean showsPartitionStates = true;

    /** The znodes that differ from KRaft's metadata; empty for a missing one. */
    final Map<String, Optional<String>> outdated = new HashMap<>();

    final Set<String> hidden = new HashSet<>();

    /** Whether every write of the active controller fails. */
    boolean isStalled;

    /** Brokers that cannot run in migration mode, so it is not the run's fault that they are down in that mode. */
    final Set<Integer> unableToMigrate = new HashSet<>();

    /** Runs whenever time passes. */
    Runnable meanwhile = () -> {};

    private int controller = 1;
    private long epoch = 4;
    /** Up to which offset everything was copied; -1: nothing was. */
    private long copied = -1;

    private boolean ended;

    SimulatedMigration() {
        SimulatedCluster cluster = new SimulatedCluster(this);
        BROKERS.forEach(node -> cluster.add(NodeRole.BROKER, Optional.empty(), Simulation.OLD)
                .files
                .putAll(Map.of("broker.id", "" + node, "zookeeper.connect", "zk", "secret", "s" + node)));
        CONTROLLERS.forEach(node -> cluster.add(NodeRole.CONTROLLER, Optional.empty(), Simulation.OLD).running = false);
        cluster.nodes.values().forEach(node -> node.loaded.putAll(node.files));
        cluster.addPartition(List.of(1, 2, 3));
        cluster.addPartition(List.of(2, 3, 1));
        cluster.epoch = 27; // after many elections
        cluster.settle();
        simulation = new Simulation(
                cluster,
                new SimulatedLifecycle(cluster, SwapOrder.STOP_INSTALL_START),
                new io.quorate.upgrade.journal.MemoryUpgradeJournal());
    }

    private SimulatedCluster cluster() {
        return simulation.cluster();
    }

    BrokerMode mode(int broker) {
        Map<String, String> loaded = cluster().node(broker).loaded;
        return loaded.containsKey("process.roles")
                ? BrokerMode.KRAFT
                : loaded.containsKey(MigrationSettings.FLAG) ? BrokerMode.MIGRATION : BrokerMode.ZOOKEEPER;
    }

    private boolean isUp(int node) {
        return cluster().node(node).isOnline(cluster().nanos());
    }

    private boolean hasFlag(int node) {
        return cluster().node(node).loaded.containsKey(MigrationSettings.FLAG);
    }

    List<Integer> brokers() {
        return cluster().nodes.keySet().stream()
                .filter(node -> !CONTROLLERS.contains(node))
                .toList();
    }

    boolean isFinalized() {
        return ended;
    }

    boolean isQuorumInCharge() {
        return CONTROLLERS.contains(controller);
    }

    private boolean hasQuorum() {
        return CONTROLLERS.stream().filter(this::isUp).count() > CONTROLLERS.size() / 2;
    }

    boolean hasController() {
        return isQuorumInCharge() ? hasQuorum() : controller != NONE;
    }

    @Override
    public void blow(SimulatedCluster cluster) {
        meanwhile.run();
        if (hasQuorum()) {
            runQuorum(CONTROLLERS.stream().filter(this::isUp).toList());
        } else {
            // A KRaft broker starts only when it has caught up with the quorum.
            brokers().stream()
                    .filter(node -> mode(node) == BrokerMode.KRAFT && !isUp(node))
                    .forEach(node -> cluster.node(node).startedAt = cluster.nanos());
        }
        if (controller == NONE) {
            brokers().stream()
                    .filter(node -> isUp(node) && mode(node) != BrokerMode.KRAFT)
                    .findFirst()
                    .ifPresent(this::elect);
        }
        if (!isQuorumInCharge() && brokers().stream().anyMatch(node -> isUp(node) && mode(node) == BrokerMode.KRAFT)) {
            cluster.violations.add("a KRaft broker runs beside a ZooKeeper controller");
        }
        if (brokers().stream()
                .allMatch(
                        node -> isUp(node) || (unableToMigrate.contains(node) && mode(node) == BrokerMode.MIGRATION))) {
            return;
        }
        if (!isQuorumInCharge() && !cluster.partitions.stream().allMatch(partition -> partition.epochs.isAligned())) {
            cluster.violations.add("a broker is down while a partition epoch differs from its znode version");
        }
        if (isQuorumInCharge() && !hasQuorum()) {
            cluster.violations.add(NO_CONTROLLER);
        }
    }

    /** By the rules of KRaftMigrationDriver: a quorum that has the copy claims ZooKeeper without waiting for brokers. */
    private void runQuorum(List<Integer> up) {
        SimulatedCluster cluster = cluster();
        boolean hasCopy = up.stream().anyMatch(node -> cluster.node(node).hasCopy);
        if (hasCopy) {
            simulation.lifecycle().empty.removeAll(up);
        }
        if (ended) {
            return;
        }
        if (!hasFlag(up.getFirst())) {
            ended = true;
            if (!brokers().stream().allMatch(node -> mode(node) == BrokerMode.KRAFT)) {
                cluster.violations.add("the migration was finalized with a broker in ZooKeeper mode");
            }
            return;
        }
        if (hasCopy
                ? copied < 0
                : !brokers().stream().allMatch(node -> isUp(node) && mode(node) != BrokerMode.ZOOKEEPER)) {
            return;
        }
        if (!hasCopy && copied >= 0) {
            cluster.violations.add("a second quorum deleted every topic from ZooKeeper");
        }
        if (!isQuorumInCharge()) {
            if (hasCopy) {
                cluster.violations.add("the quorum came back, and replaced what a broker has decided since");
            }
            controller = up.getFirst();
            cluster.partitions.getFirst().epochs.changeInKraft(epochGap + 1);
        }
        up.forEach(node -> cluster.node(node).hasCopy = true);
        if (!isStalled) {
            copied = cluster.logEnd;
        }
    }

    private void elect(int broker) {
        controller = broker;
        epoch++;
        cluster().partitions.forEach(partition -> partition.epochs.announce());
        if (epoch <= cluster().epoch) {
            cluster().violations.add("broker " + broker + " elects no leaders: its epoch " + epoch + " is too low");
        }
    }

    @Override
    public Optional<String> read(Place place) {
        return switch (place) {
            case CONTROLLER -> controller == NONE ? Optional.empty() : Optional.of("{\"brokerid\":" + controller + "}");
            case CONTROLLER_EPOCH -> Optional.of(String.valueOf(epoch));
            case MIGRATION ->
                copied < 0
                        ? Optional.empty()
                        : Optional.of("{\"kraft_metadata_offset\":" + copied + ",\"kraft_controller_epoch\":"
                                + cluster().epoch + "}");
        };
    }

    @Override
    public Optional<String> readClusterId() {
        return Optional.of(clusterId);
    }

    @Override
    public void writeControllerEpoch(long value) {
        epoch = value;
    }

    @Override
    public void delete(Place place) {
        if (place == Place.CONTROLLER) {
            controller = NONE;
        } else {
            copied = -1;
        }
    }

    @Override
    public Map<TopicPartition, PartitionState> readPartitionStates(Set<TopicPartition> partitions) {
        Map<TopicPartition, PartitionState> states = new HashMap<>();
        cluster().epochs(partitions).forEach((partition, epochs) -> states.put(partition, epochs.znode()));
        states.keySet()
                .removeIf(partition -> Optional.empty().equals(outdated.get("/brokers/topics/" + partition.topic())));
        return showsPartitionStates ? states : Map.of();
    }

    @Override
    public Map<String, Optional<String>> readAll(Set<String> paths) {
        Map<String, Optional<String>> znodes = new HashMap<>();
        paths.forEach(path -> znodes.put(path, Optional.empty()));
        for (SimulatedPartition partition : cluster().partitions) {
            znodes.put(
                    "/brokers/topics/" + partition.topic,
                    Optional.of("{\"partitions\":{\"0\":[1,2,3]},\"adding_replicas\":{\"0\":[3]},\"topic_id\":\""
                            + new Uuid(partition.incarnation, partition.topic.hashCode()) + "\"}"));
            znodes.put(
                    "/config/topics/" + partition.topic,
                    Optional.of("{\"config\":{\"retention.ms\":\" -01\",\"cleanup.policy\":\"compact, delete\"}}"));
        }
        znodes.putAll(outdated);
        znodes.keySet().removeIf(path -> !showsPartitionStates || hidden.contains(path) || !paths.contains(path));
        return znodes;
    }

    @Override
    public Set<TopicPartition> writePartitionStates(Map<TopicPartition, PartitionState> states) {
        Map<TopicPartition, SimulatedEpochs> all = cluster().epochs(states.keySet());
        Set<TopicPartition> written = new HashSet<>();
        states.forEach((partition, state) -> {
            SimulatedEpochs epochs = all.get(partition);
            if (epochs != null && epochs.write(state)) {
                written.add(partition);
            }
        });
        return written;
    }

    MigrationSigns signs(Set<Integer> brokers) {
        List<String> unseen = new ArrayList<>();
        Map<Integer, BrokerMode> modes = new TreeMap<>();
        for (int node : brokers) {
            if (isUp(node)) {
                modes.put(node, mode(node));
            } else {
                unseen.add("broker " + node + " is down");
            }
        }
        Map<Integer, Boolean> controllers = new HashMap<>();
        for (int node : CONTROLLERS) {
            if (isUp(node)) {
                controllers.put(node, hasFlag(node));
            } else if (!simulation.lifecycle().status(node).isStopped()) {
                unseen.add("controller " + node + " does not answer");
            }
        }
        if (modes.containsValue(BrokerMode.KRAFT) && !controllers.isEmpty() && !hasQuorum()) {
            unseen.add("only controllers " + controllers.keySet() + " respond, which is not a majority");
        }
        boolean knowsTopics =
                controllers.keySet().stream().anyMatch(node -> cluster().node(node).hasCopy);
        return new MigrationSigns(
                modes, controllers, OptionalInt.empty(), Optional.of(knowsTopics), RunProblems.unmet(unseen));
    }

    MigrationAccess access() {
        return access(this);
    }

    /** With a ZooKeeper that is reached in another way. */
    MigrationAccess access(ZooKeeperNodes zooKeeper) {
        return new MigrationAccess(this::signs, () -> cluster().observe().quorum(), zooKeeper, SimulatedDetails.NONE);
    }

    /** Also plans again at the start, and reads the controllers' settings. */
    MigrationAccess accessWithDetails() {
        return accessWithDetails(this);
    }

    MigrationAccess accessWithDetails(ZooKeeperNodes zooKeeper) {
        return new MigrationAccess(
                this::signs,
                () -> cluster().observe().quorum(),
                zooKeeper,
                new SimulatedDetails(
                        () -> Optional.of(plan().survey()),
                        node -> Map.copyOf(cluster().node(node).loaded)));
    }

    MigrationRequest.Builder request() {
        Map<Integer, Endpoint> endpoints = new TreeMap<>();
        CONTROLLERS.forEach(node -> endpoints.put(node, new Endpoint("c" + node, 9093)));
        MigrationRequest.Builder request = MigrationRequest.to(endpoints);
        for (PreflightCheck check : EnumSet.complementOf(
                EnumSet.of(PreflightCheck.DATA_LOSS, PreflightCheck.NEXT_START, PreflightCheck.CIDR_ACLS))) {
            request.override(check, "simulated");
        }
        return request;
    }

    MigrationPlan plan() {
        return plan(request());
    }

    MigrationPlan plan(MigrationRequest.Builder request) {
        Map<Integer, NodeSettings> settings = new HashMap<>();
        brokers()
                .forEach(node -> settings.put(
                        node,
                        new NodeSettings(
                                cluster().node(node).loaded,
                                cluster().node(node).loaded.keySet())));
        return MigrationPlan.of(
                new MigrationSurvey(
                        simulation.survey(),
                        signs(Set.copyOf(brokers())),
                        settings,
                        Optional.empty(),
                        Observed.present(read(Place.MIGRATION))),
                request.build());
    }
}
