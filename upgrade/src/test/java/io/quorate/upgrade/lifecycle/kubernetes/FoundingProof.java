// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.quorate.Quorate;
import io.quorate.deploy.KubernetesManifests;
import io.quorate.deploy.RenderedFile;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.topology.ClusterTopology;
import io.quorate.topology.ClusterTopologyBuilder;
import io.quorate.topology.Listener;
import io.quorate.topology.QuorumKind;
import io.quorate.topology.TopologyChange;
import io.quorate.topology.TopologyNode;
import io.quorate.topology.TopologySecurity;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.plan.UpgradeRequest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.RaftVoterEndpoint;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * Takes real controllers through the gate before their format, on a real control plane. The first argument is that of {@link KubernetesProof}.
 * The second is the number of seconds between the starts of two pods, 120 by default. Further arguments select clusters; the default is all:
 *
 * <ul>
 *   <li>{@code static}: a first start, a start after a full stop, and a replaced volume.
 *   <li>{@code tls}: with a dynamic quorum, certificates and an authorizer, a first start, a replaced volume, and a growth to five voters.
 *   <li>{@code released}: a cluster that runs from manifests without a founding permit gets today's, and a rolling restart.
 * </ul>
 */
record FoundingProof(ControlPlane plane, KubernetesClient kubernetes, LocalKubelet kubelet, Path directory) {
    private static final String NAMESPACE = "kafka";
    private static final Set<Integer> NODES = Set.of(1, 2, 3);
    private static final List<String> HOSTS = Stream.of("0", "1", "2", "id4-0", "id5-0")
            .map(pod -> "kafka-node-" + pod + ".kafka-nodes.kafka.svc.cluster.local")
            .toList();

    public static void main(String[] arguments) throws Exception {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
        Duration gap = Duration.ofSeconds(arguments.length > 1 ? Long.parseLong(arguments[1]) : 120);
        List<String> clusters = arguments.length > 2
                ? List.of(arguments).subList(2, arguments.length)
                : List.of("static", "tls", "released");
        Path logs = Files.createTempDirectory("quorate-founding");
        System.out.println("Logs are in " + logs);
        // In place of the cluster's DNS; it has to be set before the first address is used.
        System.setProperty("jdk.net.hosts.file", logs.resolve("hosts").toString());
        Files.writeString(logs.resolve("hosts"), "127.0.0.1 localhost " + String.join(" ", HOSTS) + "\n");
        for (String cluster : clusters) {
            Path directory = Files.createDirectory(logs.resolve(cluster));
            try (ControlPlane plane = new ControlPlane(Path.of(arguments[0]).toAbsolutePath(), directory)) {
                plane.start("statefulset,persistentvolume-binder,pvc-protection");
                try (KubernetesClient kubernetes = plane.client("admin");
                        LocalKubelet kubelet = new LocalKubelet(kubernetes, NAMESPACE, directory)) {
                    FoundingProof proof = new FoundingProof(plane, kubernetes, kubelet, directory);
                    switch (cluster) {
                        case "static" -> proof.withAStaticQuorum(gap);
                        case "tls" -> proof.withTls(gap);
                        case "released" -> proof.fromReleasedManifests();
                        default -> throw new IllegalArgumentException(cluster + ": expected static, tls or released");
                    }
                }
            }
        }
    }

    private void withAStaticQuorum(Duration gap) throws Exception {
        KubernetesManifests manifests = manifests(threeNodes(QuorumKind.STATIC).build());
        KubernetesProof.deploy(plane, NAMESPACE, manifests);
        startApart(manifests, gap);
        try (ClusterWitness witness = new ClusterWitness(Map.of("bootstrap.servers", manifests.bootstrapServers()))) {
            witness.assertWhole(NODES);
            System.out.println("A static quorum was founded by pods that started " + gap.toSeconds() + " s apart.");

            plane.kubectl("-n kafka scale statefulset kafka-node --replicas=0");
            // The last broker has no quorum left to complete its controlled shutdown.
            plane.kubectl("-n kafka delete pods --all --grace-period=10 --wait=false --ignore-not-found");
            ControlPlane.await("a full stop", () -> pods().isEmpty());
            plane.apply(yaml(manifests));
            witness.assertWhole(NODES);
            System.out.println("After a full stop, it started without a permit.");

            replaceTheLeadersVolume(witness);
        }
    }

    private void withTls(Duration gap) throws Exception {
        KubernetesManifests manifests = manifests(threeNodes(QuorumKind.DYNAMIC)
                .listener(Listener.clients("CLIENT", 9092, SecurityProtocol.SSL))
                .listener(Listener.controller("CONTROLLER", 9093, SecurityProtocol.SSL))
                .security(TopologySecurity.builder(LocalPod.SECRETS)
                        .requireClientCertificates()
                        .superUser(PodCertificate.PRINCIPAL)
                        .build())
                .build());
        PodCertificate certificate = PodCertificate.create(directory.resolve("node.p12"), HOSTS);
        KubernetesProof.deploy(plane, NAMESPACE, manifests);
        plane.apply(certificate.secret(NAMESPACE));
        startApart(manifests, gap);
        Map<String, Object> client = new HashMap<>(certificate.clientSettings());
        client.put("bootstrap.servers", manifests.bootstrapServers());
        try (ClusterWitness witness = new ClusterWitness(client)) {
            witness.assertWhole(NODES);
            System.out.println(
                    "A dynamic quorum with TLS was founded by pods that started " + gap.toSeconds() + " s apart.");

            Map<Integer, Uuid> founders = witness.voters();
            int replaced = replaceTheLeadersVolume(witness);
            assertThat(witness.voters().get(replaced)).isNotEqualTo(founders.get(replaced));

            grow(manifests.topology(), client, witness);
        }
    }

    private void fromReleasedManifests() throws Exception {
        ClusterTopology topology =
                threeNodes(QuorumKind.DYNAMIC).release("4.4.0").build();
        KubernetesManifests manifests = manifests(topology);
        plane.apply("{apiVersion: v1, kind: Namespace, metadata: {name: kafka}}");
        for (int id : NODES) {
            addVolume("kafka-" + id);
            addMachine(id);
        }
        plane.apply(releasedManifests(topology));
        try (ClusterWitness witness = new ClusterWitness(Map.of("bootstrap.servers", manifests.bootstrapServers()));
                Quorate quorate = Quorate.connect(manifests.bootstrapServers())) {
            witness.assertWhole(NODES);
            Map<Integer, Uuid> voters = witness.voters();
            List<String> before = podIds();
            assertThat(pods()).noneMatch(FoundingProof::hasGate);

            plane.apply(yaml(manifests));
            assertThat(podIds()).isEqualTo(before);
            KubernetesLifecycleBuilder lifecycle = KubernetesLifecycle.builder(kubernetes, NAMESPACE);
            manifests.statefulSets().forEach(lifecycle::statefulSet);
            Upgrades upgrades = Upgrades.of(quorate, lifecycle.build(), new MemoryUpgradeJournal())
                    .canarySoak(Duration.ZERO);
            upgrades.start(upgrades.plan(UpgradeRequest.restart().build()))
                    .await(Duration.ofMinutes(10))
                    .requireSuccess();

            assertThat(pods()).hasSize(NODES.size()).allMatch(FoundingProof::hasGate);
            witness.assertWhole(NODES);
            assertThat(witness.voters()).isEqualTo(voters);
            System.out.println(
                    "A cluster from manifests without a founding permit restarted from the current ones, with the same voters.");
        }
    }

    /** Each pod needs a machine of its own, so it is pending until one more appears. The printed command runs once, from the start. */
    private void startApart(KubernetesManifests manifests, Duration gap) throws Exception {
        addMachine(1);
        ClusterWitness.await("the first pod to say why it waits", () -> {
            for (String pod : manifests.topology().podNames().values()) {
                if (formatLog(pod).contains("Controller disks are lost")) {
                    assertThat(directory.resolve(pod).resolve("data")).isEmptyDirectory();
                    System.out.println("Without a permit, " + pod + " waits:\n" + formatLog(pod));
                    return true;
                }
            }
            return false;
        });
        Process founding = plane.shell(manifests.foundingCommand().orElseThrow());
        for (int machine = 2; machine <= NODES.size(); machine++) {
            TimeUnit.SECONDS.sleep(gap.toSeconds());
            addMachine(machine);
        }
        assertThat(plane.awaitSuccess(founding)).contains("The controllers have their permits.");
    }

    /** Returns the id of the node. The manifests are still those of the first start. */
    private int replaceTheLeadersVolume(ClusterWitness witness) throws Exception {
        int nodeId = witness.quorum().leaderId();
        String pod = "kafka-node-" + (nodeId - 1);
        Path data = directory.resolve(pod).resolve("data");
        Path lost = data.toRealPath();
        addVolume("spare");

        plane.kubectl("-n kafka delete --wait=false pvc/data-0-" + pod + " pod/" + pod);

        ClusterWitness.await(
                "the format of the new volume",
                () -> Files.exists(data.resolve("meta.properties"))
                        && !data.toRealPath().equals(lost));
        witness.assertWhole(NODES);
        assertThat(formatLog(pod)).contains("the high watermark advanced");
        System.out.println(
                "With a new volume, node " + nodeId + " joined without a permit, and votes:\n" + formatLog(pod));
        return nodeId;
    }

    /** Kafka's own call adds the voters, because durability plans are in a module that this one does not use. */
    private void grow(ClusterTopology three, Map<String, Object> client, ClusterWitness witness) throws Exception {
        TopologyChange growth;
        try (Quorate quorate = Quorate.connect(client)) {
            growth = three.toBuilder().node(node(4)).node(node(5)).build().changeFrom(quorate.topology());
        }
        KubernetesManifests manifests = manifests(growth.topology());
        assertThat(manifests.foundingCommand()).isEmpty();
        List<String> before = podIds();
        addMachine(4);
        addMachine(5);

        KubernetesProof.deploy(plane, NAMESPACE, manifests);

        Set<Integer> five = manifests.topology().nodes().keySet();
        witness.awaitBrokers(five);
        for (QuorumInfo.ReplicaState observer : witness.quorum().observers()) {
            if (!NODES.contains(observer.replicaId())) {
                TopologyNode added = manifests.topology().node(observer.replicaId());
                RaftVoterEndpoint endpoint = new RaftVoterEndpoint(
                        "CONTROLLER", added.host(), added.port("CONTROLLER").orElseThrow());
                witness.admin()
                        .addRaftVoter(added.nodeId(), observer.replicaDirectoryId(), Set.of(endpoint))
                        .all()
                        .get();
            }
        }
        witness.assertWhole(five);
        assertThat(podIds()).containsAll(before);
        assertThat(pods()).allMatch(FoundingProof::hasGate);
        System.out.println("Through changeFrom, nodes 4 and 5 joined without a permit, and vote.");
    }

    private static ClusterTopologyBuilder threeNodes(QuorumKind quorum) {
        ClusterTopologyBuilder topology = ClusterTopology.builder("q1Sh-9_ISia_zwGINzRvyQ")
                .release(KafkaDistribution.CURRENT)
                .quorum(quorum)
                .property("offsets.topic.num.partitions", "3");
        NODES.forEach(id -> topology.node(node(id)));
        return topology;
    }

    private static TopologyNode node(int nodeId) {
        return TopologyNode.combined(nodeId)
                .logDir(LocalPod.LOG_DIR)
                .bindAddress("127.0.0.1")
                .port("CLIENT", ControlPlane.freePort())
                .port("CONTROLLER", ControlPlane.freePort())
                .build();
    }

    /** That release rendered them from the same topology, but with the ports 2100N and 2200N for node N. */
    private static String releasedManifests(ClusterTopology topology) throws IOException {
        try (InputStream stored = FoundingProof.class.getResourceAsStream("manifests-without-permit.yaml")) {
            String yaml = new String(stored.readAllBytes(), StandardCharsets.UTF_8);
            for (TopologyNode node : topology.nodes().values()) {
                yaml = yaml.replace(
                                "2100" + node.nodeId(), "" + node.port("CLIENT").orElseThrow())
                        .replace(
                                "2200" + node.nodeId(),
                                "" + node.port("CONTROLLER").orElseThrow());
            }
            return yaml;
        }
    }

    private static KubernetesManifests manifests(ClusterTopology topology) {
        return KubernetesManifests.builder(topology).namespace(NAMESPACE).build();
    }

    private static String yaml(KubernetesManifests manifests) {
        return manifests.files().stream().map(RenderedFile::content).collect(Collectors.joining("---\n"));
    }

    private static boolean hasGate(Pod pod) {
        return pod.getSpec()
                .getInitContainers()
                .getFirst()
                .getCommand()
                .toString()
                .contains("kafka-metadata-quorum.sh");
    }

    private void addMachine(int number) throws Exception {
        plane.apply(kubelet.node("machine-" + number));
    }

    private void addVolume(String name) throws Exception {
        plane.apply(KubernetesProof.volume(name));
    }

    private List<Pod> pods() {
        return kubernetes.pods().inNamespace(NAMESPACE).list().getItems();
    }

    private List<String> podIds() {
        return pods().stream().map(pod -> pod.getMetadata().getUid()).toList();
    }

    /** Without the settings that Kafka's tools log. */
    private String formatLog(String pod) throws IOException {
        Path log = directory.resolve(pod).resolve("format.log");
        return Files.exists(log) ? Files.readString(log).replaceAll("(?m)^\\t.*\\n", "") : "";
    }
}
