// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.quorate.Quorate;
import io.quorate.deploy.KubernetesManifests;
import io.quorate.observe.ClusterConditions;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.ClusterWatch;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.load.ProducerSpec;
import io.quorate.testkit.load.Workload;
import io.quorate.testkit.load.WorkloadReport;
import io.quorate.topology.ClusterTopology;
import io.quorate.topology.ClusterTopologyBuilder;
import io.quorate.topology.QuorumKind;
import io.quorate.topology.TopologyNode;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.journal.UpgradeJournal;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/**
 * Tries the generated budgets on a real control plane, and drains machines of three real brokers under load, as the manual prints it. The
 * argument is that of {@link KubernetesProof}.
 *
 * @param client has only the permissions that the manual lists
 */
record DrainProof(ControlPlane plane, KubernetesClient client, KubernetesManifests manifests, Admin admin) {
    private static final Set<Integer> NODES = Set.of(1, 2, 3);
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    public static void main(String[] arguments) throws Exception {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
        Path directory = Files.createTempDirectory("quorate-drain");
        System.out.println("Logs are in " + directory);
        // In place of the cluster's DNS; it has to be set before the first address is used.
        System.setProperty("jdk.net.hosts.file", directory.resolve("hosts").toString());
        KubernetesManifests manifests = withoutEvictions();
        Files.writeString(
                directory.resolve("hosts"),
                manifests.topology().nodes().values().stream()
                        .map(TopologyNode::host)
                        .collect(Collectors.joining(" ", "127.0.0.1 localhost ", "\n")));
        try (ControlPlane plane = new ControlPlane(Path.of(arguments[0]).toAbsolutePath(), directory)) {
            plane.start();
            try (KubernetesClient kubernetes = plane.client("admin");
                    KubernetesClient restricted = plane.client("quorate");
                    LocalKubelet kubelet = new LocalKubelet(kubernetes, "kafka", directory);
                    Admin admin = Admin.create(Map.of("bootstrap.servers", manifests.bootstrapServers()))) {
                plane.apply(List.of(1, 2, 3, 4).stream()
                        .map(id -> kubelet.node("machine-" + id))
                        .collect(Collectors.joining()));
                KubernetesProof.deploy(plane, "kafka", manifests);
                plane.awaitSuccess(plane.shell(manifests.foundingCommand().orElseThrow()));
                plane.apply(Files.readString(Path.of("docs/upgrades/kubernetes-role.yaml")));

                new BudgetProof(plane, kubernetes, "missing").aMissingPodCounts();
                new BudgetProof(plane, kubernetes, "mixed").combinedPodsCanBeEvictedOnceTheOldBudgetIsDeleted();
                new BudgetProof(plane, kubernetes, "retiring").noPodIsEvictedWhileANodeRetires();
                new DrainProof(plane, restricted, manifests, admin).run(new BudgetProof(plane, kubernetes, "kafka"));
            }
        }
    }

    private static KubernetesManifests withoutEvictions() {
        ClusterTopologyBuilder topology = ClusterTopology.builder(ClusterTopology.randomClusterId())
                .release(KafkaDistribution.CURRENT)
                .quorum(QuorumKind.DYNAMIC)
                .property("offsets.topic.num.partitions", "3");
        NODES.forEach(id -> topology.node(TopologyNode.combined(id)
                .logDir(LocalPod.LOG_DIR)
                .bindAddress("127.0.0.1")
                .port("CLIENT", ControlPlane.freePort())
                .port("CONTROLLER", ControlPlane.freePort())
                .build()));
        return KubernetesManifests.builder(topology.build()).forbidEvictions().build();
    }

    /** Returns the arguments of the manual's kubectl command with these words. */
    private static String printed(String words) throws IOException {
        return Files.readAllLines(Path.of("docs/upgrades/kubernetes.md")).stream()
                .filter(line -> line.startsWith("kubectl ") && line.contains(words))
                .findFirst()
                .orElseThrow()
                .substring("kubectl ".length());
    }

    private void run(BudgetProof budgets) throws Exception {
        ClusterWatch watch =
                ClusterWatch.using(ClusterObserver.builder(admin).build()).inARow(4);
        watch.await(ClusterConditions.brokersOnline(NODES), PATIENCE);
        admin.createTopics(List.of(new NewTopic("load", 3, (short) 3))).all().get();
        watch.await(ClusterConditions.topicsExist(Set.of("load")), PATIENCE);
        budgets.markReady(3);
        budgets.awaitHealthy(3);
        assertThatThrownBy(() -> plane.kubectl("drain --timeout=5s " + machineOf(1)))
                .hasMessageContaining("would violate the pod's disruption budget");

        UpgradeJournal journal = new MemoryUpgradeJournal();
        try (Quorate quorate = Quorate.connect(manifests.bootstrapServers());
                Workload load = Workload.builder(Map.of("bootstrap.servers", manifests.bootstrapServers()))
                        .topics("load")
                        .producer(ProducerSpec.idempotent("idempotent"))
                        .group("group", 1)
                        .recordsPerSecond(10)
                        .startTimeout(PATIENCE)
                        .start()) {
            Upgrades upgrades = upgrades(quorate, journal, PATIENCE);
            String first = machineOf(1);
            drain(upgrades, first);
            plane.kubectl("uncordon " + first);
            drain(upgrades, machineOf(2));
            assertThat(machineOf(2)).isEqualTo(first);

            // The same request again, but now the only spare machine is cordoned.
            assertThatThrownBy(() -> drain(upgrades(quorate, journal, Duration.ofSeconds(10)), first))
                    .hasMessageContaining("did not start within");
            assertThat(upgrades.status().orElseThrow().describe()).contains("BLOCKED");
            plane.kubectl("uncordon " + first);
            upgrades.resume().orElseThrow().await(PATIENCE).requireSuccess();
            assertInSync();
            System.out.println("Without a spare machine, the run was blocked, and resumed after the uncordon.");

            WorkloadReport report = load.stop(PATIENCE);
            System.out.println(report.describe());
            report.throwIfNotClean();
        }
    }

    private void drain(Upgrades upgrades, String machine) throws Exception {
        plane.kubectl(printed("cordon").replace("machine-1", machine));
        Set<Integer> nodeIds = new TreeSet<>();
        manifests.topology().podNames().forEach((id, name) -> {
            var pod = client.pods().inNamespace("kafka").withName(name).require();
            if (machine.equals(pod.getSpec().getNodeName())) {
                nodeIds.add(id);
            }
        });
        UpgradePlan move =
                upgrades.plan(UpgradeRequest.restart().onlyNodes(nodeIds).build());
        upgrades.start(move).await(Duration.ofHours(2)).requireSuccess();
        assertInSync();
        assertThat(NODES).map(this::machineOf).doesNotContain(machine);
        plane.kubectl(printed("drain").replace("machine-1", machine));
        System.out.println("Moved nodes " + nodeIds + ", and drained " + machine + " with every ISR full.");
    }

    private void assertInSync() throws Exception {
        assertThat(admin.describeTopics(List.of("load")).allTopicNames().get().values())
                .allSatisfy(topic -> assertThat(topic.partitions())
                        .allMatch(partition -> partition.isr().size() == 3));
    }

    private Upgrades upgrades(Quorate quorate, UpgradeJournal journal, Duration startTimeout) {
        KubernetesLifecycleBuilder lifecycle =
                KubernetesLifecycle.builder(client, "kafka").startTimeout(startTimeout);
        manifests.statefulSets().forEach(lifecycle::statefulSet);
        return Upgrades.of(quorate, lifecycle.build(), journal).canarySoak(Duration.ZERO);
    }

    private String machineOf(int nodeId) {
        return client.pods()
                .inNamespace("kafka")
                .withName("kafka-node-" + (nodeId - 1))
                .require()
                .getSpec()
                .getNodeName();
    }
}
