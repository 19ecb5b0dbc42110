// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.testcluster;

import io.quorate.Quorate;
import io.quorate.cluster.Endpoint;
import io.quorate.internal.connection.KafkaClients;
import io.quorate.internal.facade.FeatureContexts;
import io.quorate.observe.ClientSockets;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.execute.RollingUpgradeCoordinator;
import io.quorate.upgrade.execute.ZooKeeperMigration;
import io.quorate.upgrade.internal.migration.observe.MigrationObserver;
import io.quorate.upgrade.internal.migration.observe.MigrationSources;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.CommandZooKeeper;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.MigrationRequest;
import io.quorate.upgrade.migration.state.MigrationPhase;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.RestartPolicy;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.types.Password;

/**
 * Rehearses a {@link ZooKeeperMigration} on a {@link TestCluster} whose brokers run Kafka 3.9 with ZooKeeper. This class supplies the
 * {@link MigrationRequest}, controllers that run Kafka 3.9.2, an admin client for those controllers, and the ZooKeeper shell.
 *
 * <p>On a secured cluster, the request includes the logins, key stores and authorizer settings. {@link MigrationPlan#describe()} lists
 * their keys, because the request for your real cluster needs them too.
 *
 * <p>Get the migration from {@link #using(Upgrades)}, and start it with the plan from {@link #plan()}. Create only one instance of this
 * class for each cluster. Not thread-safe.
 */
public final class TestClusterMigration {
    private static final int FIRST_CONTROLLER_ID = 101;
    private static final String BRIDGE = "3.9.2";
    private static final String PROTOCOL = "security.protocol";
    private static final String MECHANISM = "sasl.mechanism";
    private static final String AUTHORIZER = "authorizer.class.name";
    private static final String ENCODER = "password.encoder.secret";

    private final TestCluster cluster;
    private final BrokerLifecycle lifecycle;
    private final MigrationRequest request;
    private final ZooKeeperNodes zooKeeper;
    private final Set<Integer> brokers;

    /**
     * Adds controllers to the cluster, without starting them. Their ids start at 101.
     *
     * @param cluster a cluster with ZooKeeper
     * @param lifecycle stops and starts the cluster's nodes, usually a {@link TestClusterLifecycle}
     * @param controllers the number of controllers. If the number is less than three, the plan allows the quorum to be unavailable while a
     *     controller restarts
     * @throws IllegalArgumentException if the cluster has no ZooKeeper, or {@code controllers} is less than 1
     */
    public TestClusterMigration(TestCluster cluster, BrokerLifecycle lifecycle, int controllers) {
        if (cluster.zooKeeper().isEmpty()) {
            throw new IllegalArgumentException("Cannot rehearse a migration: the test cluster has no ZooKeeper.");
        }
        if (controllers < 1) {
            throw new IllegalArgumentException("A migration needs at least 1 controller, found " + controllers + ".");
        }
        this.cluster = cluster;
        this.lifecycle = lifecycle;
        this.brokers =
                cluster.nodes().stream().map(node -> node.nodeId()).collect(Collectors.toCollection(TreeSet::new));
        Map<Integer, Endpoint> endpoints = new TreeMap<>();
        for (int node = FIRST_CONTROLLER_ID; node < FIRST_CONTROLLER_ID + controllers; node++) {
            var endpoint = cluster.placeNode(NodeSpec.controller(node).withVersion(BRIDGE))
                    .controllerEndpoint()
                    .orElseThrow();
            endpoints.put(node, new Endpoint(endpoint.host(), endpoint.port()));
        }
        MigrationRequest.Builder wanted = MigrationRequest.to(endpoints);
        addSecuritySettings(wanted);
        if (controllers < 3) {
            wanted.override(PreflightCheck.QUORUM, "a test need not survive its controller")
                    .policy(new RestartPolicy(
                            RestartPolicy.DEFAULT.level(), 0, RestartPolicy.QuorumRule.MAY_BE_LOST, Set.of()));
        }
        this.request = wanted.build();
        this.zooKeeper = CommandZooKeeper.of(shell(cluster).toArray(String[]::new));
    }

    /** The testkit gives the nodes these settings anyway. They are in the request so that the plan checks and lists them. */
    private void addSecuritySettings(MigrationRequest.Builder wanted) {
        Map<String, String> broker = cluster.properties(brokers.iterator().next());
        wanted.listener("CONTROLLER", (String) cluster.clientConfig().getOrDefault(PROTOCOL, "PLAINTEXT"));
        cluster.properties(FIRST_CONTROLLER_ID).forEach((key, value) -> {
            if (key.matches("(listener\\.name\\..*\\.)?(sasl|ssl)\\..*")) {
                wanted.controllerSetting(key, value);
            }
        });
        broker.forEach((key, value) -> {
            if (key.equals("sasl.mechanism.controller.protocol")
                    || key.equals("listener.name.controller.plain.sasl.jaas.config")) {
                wanted.brokerSetting(key, value);
            }
        });
        if (broker.containsKey(AUTHORIZER)) {
            wanted.controllerSetting(AUTHORIZER, "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        }
        for (String key : List.of(ENCODER, "super.users", "allow.everyone.if.no.acl.found")) {
            Optional.ofNullable(broker.get(key)).ifPresent(value -> wanted.controllerSetting(key, value));
        }
    }

    /** What zookeeper-shell.sh starts, with the jars of the release. */
    static List<String> shell(TestCluster cluster) {
        String jars = KafkaDistribution.of(BRIDGE).jars().stream()
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                jars,
                "org.apache.zookeeper.ZooKeeperMain",
                "-server",
                cluster.zooKeeper().orElseThrow().address());
    }

    private Supplier<Admin> controllers() {
        String bootstrap =
                request.controllers().values().stream().map(Endpoint::toString).collect(Collectors.joining(","));
        return () -> {
            Map<String, Object> client = new HashMap<>(cluster.clientConfig());
            client.remove("bootstrap.servers");
            client.put("bootstrap.controllers", bootstrap);
            // Controllers know no SCRAM users before they have read the log that keeps them.
            if (client.containsKey(MECHANISM)) {
                client.put(MECHANISM, "PLAIN");
                client.compute(
                        "sasl.jaas.config",
                        (key, login) -> new Password(((Password) login)
                                .value()
                                .replace("scram.ScramLoginModule", "plain.PlainLoginModule")));
            }
            return KafkaClients.createAdmin("migration", client);
        };
    }

    private Quorate quorate() {
        return Quorate.connector().callTimeout(Duration.ofSeconds(30)).using(cluster.admin());
    }

    private MigrationObserver observer(Optional<BrokerLifecycle> hosts, Optional<ZooKeeperNodes> znodes) {
        Quorate quorate = quorate();
        var sources = new MigrationSources(controllers(), ClientSockets.of(cluster.clientConfig()), hosts, znodes);
        return new MigrationObserver(quorate, request, sources);
    }

    /**
     * Determines the current migration phase by querying the Kafka nodes. It does not use the {@link BrokerLifecycle} or ZooKeeper.
     *
     * @return the phase
     * @throws IllegalStateException if nodes contradict each other, or do not respond
     */
    public MigrationPhase phaseByAdmin() {
        var signs = observer(Optional.empty(), Optional.empty()).signs(brokers);
        return signs.phase()
                .orElseThrow(() -> new IllegalStateException(signs.doubts().toString()));
    }

    /** {@return the migration plan, made from a fresh observation of the cluster} */
    public MigrationPlan plan() {
        return MigrationPlan.of(
                observer(Optional.of(lifecycle), Optional.of(zooKeeper)).observe(), request);
    }

    /**
     * Returns the migration. The given {@link Upgrades} determines the migration's settings, how nodes are restarted and where progress is
     * stored.
     *
     * @param upgrades the {@code Upgrades} instance for this cluster
     * @return the migration
     */
    public ZooKeeperMigration using(Upgrades upgrades) {
        return upgrades.sockets(ClientSockets.of(cluster.clientConfig())).migration(request, controllers(), zooKeeper);
    }

    /**
     * Returns the migration of the test cluster.
     *
     * @param coordinator the object that runs the migration
     * @return the migration
     */
    public ZooKeeperMigration using(RollingUpgradeCoordinator coordinator) {
        return new ZooKeeperMigration(
                FeatureContexts.of(quorate()),
                coordinator,
                observer(Optional.of(lifecycle), Optional.of(zooKeeper)),
                controllers(),
                zooKeeper);
    }
}
