// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.quorate.Quorate;
import io.quorate.deploy.KubernetesManifests;
import io.quorate.observe.ClusterCondition;
import io.quorate.observe.ClusterConditions;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.ClusterWatch;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.load.ProducerSpec;
import io.quorate.testkit.load.Workload;
import io.quorate.testkit.load.WorkloadReport;
import io.quorate.topology.ClusterTopology;
import io.quorate.topology.ClusterTopologyBuilder;
import io.quorate.topology.TopologyNode;
import io.quorate.upgrade.execute.RollingUpgradeCoordinator;
import io.quorate.upgrade.execute.UpgradeExecution;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.journal.UpgradeJournal;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.observe.UpgradeObserver;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.version.KafkaVersion;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Applies rendered manifests to a real Kubernetes control plane and upgrades real brokers through it, under load. The argument is the directory
 * with etcd, kubectl and the kube-* programs. conda-forge has them as kubernetes-server, kubernetes-client and etcd. The kubelet is a
 * stand-in that needs Linux, so volume mounts, probes, DNS and network policies are not exercised.
 *
 * <pre>{@code
 * micromamba create -y -p "$PWD/target/kubernetes" -c conda-forge kubernetes-server kubernetes-client etcd
 * .ci/bench upgrade io.quorate.upgrade.lifecycle.kubernetes.KubernetesProof target/kubernetes/bin
 * .ci/bench upgrade io.quorate.upgrade.lifecycle.kubernetes.AdmissionProof target/kubernetes/bin
 * .ci/bench upgrade io.quorate.upgrade.lifecycle.kubernetes.DrainProof target/kubernetes/bin
 * .ci/bench upgrade io.quorate.upgrade.lifecycle.kubernetes.PodOrderProof target/kubernetes/bin
 * .ci/bench upgrade io.quorate.upgrade.lifecycle.kubernetes.FoundingProof target/kubernetes/bin
 * }</pre>
 */
final class KubernetesProof {
    private static final String NAMESPACE = "kafka";
    private static final KafkaVersion OLD = KafkaVersion.of("3.9.2");
    private static final KafkaVersion NEW = KafkaVersion.of(KafkaDistribution.CURRENT);
    private static final Set<Integer> NODES = Set.of(1, 2, 3);
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    private final KubernetesClient kubernetes;
    private final KubernetesLifecycle lifecycle;
    private final Admin admin;

    private KubernetesProof(KubernetesClient kubernetes, KubernetesLifecycle lifecycle, Admin admin) {
        this.kubernetes = kubernetes;
        this.lifecycle = lifecycle;
        this.admin = admin;
    }

    public static void main(String[] arguments) throws Exception {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
        Path directory = Files.createTempDirectory("quorate-kubernetes");
        System.out.println("Logs are in " + directory);
        // In place of the cluster's DNS; it has to be set before the first address is used.
        System.setProperty("jdk.net.hosts.file", directory.resolve("hosts").toString());
        KubernetesManifests manifests = rackLayout();
        Files.write(
                directory.resolve("hosts"),
                Stream.concat(
                                Stream.of("localhost"),
                                manifests.topology().nodes().values().stream().map(TopologyNode::host))
                        .map(host -> "127.0.0.1 " + host)
                        .toList());
        try (ControlPlane plane = new ControlPlane(Path.of(arguments[0]).toAbsolutePath(), directory)) {
            plane.start();
            Map<String, Object> client = Map.of("bootstrap.servers", manifests.bootstrapServers());
            try (KubernetesClient kubernetes = plane.client("admin");
                    KubernetesClient restricted = plane.client("quorate");
                    LocalKubelet kubelet = new LocalKubelet(kubernetes, NAMESPACE, directory);
                    Admin admin = Admin.create(client)) {
                plane.apply(
                        NODES.stream().map(id -> kubelet.node("machine-" + id)).collect(Collectors.joining()));
                podsWithoutRacksNeedNoZones(plane, kubernetes);
                NODES.forEach(id -> kubernetes
                        .nodes()
                        .withName("machine-" + id)
                        .edit(node -> node.edit()
                                .editMetadata()
                                .addToLabels("topology.kubernetes.io/zone", rack(id))
                                .endMetadata()
                                .build()));
                deploy(plane, NAMESPACE, manifests);
                plane.awaitSuccess(plane.shell(manifests.foundingCommand().orElseThrow()));
                plane.apply(Files.readString(Path.of("docs/upgrades/kubernetes-role.yaml")));
                KubernetesLifecycleBuilder lifecycle = KubernetesLifecycle.builder(restricted, NAMESPACE);
                manifests.statefulSets().forEach(lifecycle::statefulSet);
                new KubernetesProof(kubernetes, lifecycle.build(), admin).run(client);
            }
        }
    }

    /** Nodes 1 and 3 share a StatefulSet. */
    private static String rack(int nodeId) {
        return nodeId == 2 ? "b" : "a";
    }

    private static KubernetesManifests rackLayout() {
        ClusterTopologyBuilder topology = ClusterTopology.builder(ClusterTopology.randomClusterId())
                .release(OLD.toString())
                .property("log.retention.hours", "720")
                .property("plugin.mode", "old")
                .property("offsets.topic.num.partitions", "3")
                .property("transaction.state.log.num.partitions", "3");
        NODES.forEach(id -> topology.node(TopologyNode.combined(id)
                .rack(rack(id))
                .logDir(LocalPod.LOG_DIR)
                .bindAddress("127.0.0.1")
                .port("CLIENT", ControlPlane.freePort())
                .port("CONTROLLER", ControlPlane.freePort())
                .build()));
        return KubernetesManifests.builder(topology.build())
                .namespace(NAMESPACE)
                .build();
    }

    /** These pods are only scheduled: no kubelet runs their namespace. */
    private static void podsWithoutRacksNeedNoZones(ControlPlane plane, KubernetesClient kubernetes) throws Exception {
        ClusterTopology plain = ClusterTopology.builder(ClusterTopology.randomClusterId())
                .controllers(1, 2, 3)
                .brokers(11, 12, 13)
                .build();
        deploy(
                plane,
                "plain",
                KubernetesManifests.builder(plain).namespace("plain").build());
        ControlPlane.await(
                "pods without racks to be scheduled",
                () -> kubernetes.pods().inNamespace("plain").list().getItems().stream()
                                .filter(pod -> pod.getSpec().getNodeName() != null)
                                .count()
                        == plain.nodes().size());
        System.out.println("Pods without racks were scheduled on machines without zones.");
    }

    static void deploy(ControlPlane plane, String namespace, KubernetesManifests manifests) throws Exception {
        List<String> documents =
                new ArrayList<>(List.of("apiVersion: v1\nkind: Namespace\nmetadata: {name: " + namespace + "}"));
        manifests.topology().nodes().keySet().forEach(id -> documents.add(volume(namespace + "-" + id)));
        manifests.files().forEach(file -> documents.add(file.content()));
        plane.apply(String.join("\n---\n", documents));
    }

    static String volume(String name) {
        return """
                apiVersion: v1
                kind: PersistentVolume
                metadata: {name: %s}
                spec: {capacity: {storage: 100Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /never-mounted}}
                """.formatted(name);
    }

    private void run(Map<String, Object> client) throws Exception {
        await(ClusterConditions.brokersOnline(NODES));
        admin.createTopics(List.of(
                        new NewTopic("load", 6, (short) 3),
                        new NewTopic("small", 1, (short) 3).configs(Map.of("segment.bytes", "1000000"))))
                .all()
                .get();
        await(ClusterConditions.topicsExist(Set.of("load", "small")));
        aRetentionThatLeftTheConfigMapStopsARestart(client);
        List<PodSpec> before = templates();
        try (Workload load = Workload.builder(client)
                .topics("load")
                .producer(ProducerSpec.idempotent("idempotent"))
                .producer(ProducerSpec.transactional("transactional"))
                .group("group", 1)
                .recordsPerSecond(50)
                .startTimeout(PATIENCE)
                .start()) {
            UpgradePlan doomed = plan(UpgradeRequest.to(NEW).override(PreflightCheck.CONFIGS, "to see a pod crash"));
            assertThat(end(coordinator(new MemoryUpgradeJournal()).start(doomed), Outcome.BLOCKED))
                    .contains("Invalid value 1000000 for configuration segment.bytes", "runs " + OLD + " again");
            assertThat(templates()).isEqualTo(before);

            admin.deleteTopics(List.of("small")).all().get();
            forgetTheLastRun();
            RollingUpgradeCoordinator coordinator = coordinator(new MemoryUpgradeJournal());
            UpgradePlan plan = plan(UpgradeRequest.to(NEW).change(ConfigChange.setting("num.io.threads", "5")));
            System.out.println(plan.describe());
            assertThat(plan.describe()).doesNotContain("next-start");
            assertThat(end(coordinator.start(plan), Outcome.ROLLED)).doesNotContain("next-start", "could not see");
            assertBrokersRun(NEW);
            assertThat(Quorate.using(admin)
                            .observe()
                            .brokerConfigs()
                            .orElse(Map.of())
                            .values())
                    .hasSize(NODES.size())
                    .allSatisfy(configs ->
                            assertThat(configs.value("num.io.threads")).contains("5"));

            var finalized = admin.describeFeatures().featureMetadata().get().finalizedFeatures();
            applyImage(OLD);
            assertThat(end(coordinator.finalizeUpgrade(plan), Outcome.BLOCKED)).contains(OLD.toString());
            assertThat(admin.describeFeatures().featureMetadata().get().finalizedFeatures())
                    .isEqualTo(finalized);
            applyImage(NEW);

            assertThat(end(coordinator.rollBack(plan), Outcome.ROLLED_BACK))
                    .doesNotContain("next-start", "could not see");
            assertBrokersRun(OLD);
            assertThat(templates()).isEqualTo(before);
            WorkloadReport report = load.stop(PATIENCE);
            System.out.println(report.describe());
            report.throwIfNotClean();
        }
        aRollbackUndoesNoEditOfTheSuperUsers();
    }

    /** Brokers do not report a plugin's setting, so its rollback restores the whole file. */
    private void aRollbackUndoesNoEditOfTheSuperUsers() {
        forgetTheLastRun();
        RollingUpgradeCoordinator coordinator = coordinator(new MemoryUpgradeJournal());
        UpgradeRequest.Builder request = UpgradeRequest.restart().onlyNodes(Set.of(1));
        UpgradePlan plan = plan(request.change(ConfigChange.setting("plugin.mode", "new")));
        assertThat(end(coordinator.start(plan), Outcome.FINISHED)).doesNotContain("Not verified what");
        replaceInFiles("plugin.mode=new", "plugin.mode=new\nsuper.users=User:admin");

        assertThat(end(coordinator.rollBack(plan), Outcome.BLOCKED)).contains("an edit of super.users");
        assertThat(coordinator.abandon("the ConfigMap was edited")).isPresent();
        coordinator
                .start(plan(request.change(ConfigChange.setting("plugin.mode", "old"))))
                .await(PATIENCE)
                .requireSuccess();
    }

    /** That run is abandoned with its journal, so its claim on the StatefulSets is removed by hand. */
    private void forgetTheLastRun() {
        kubernetes
                .apps()
                .statefulSets()
                .inNamespace(NAMESPACE)
                .resources()
                .forEach(set -> set.edit(found -> found.edit()
                        .editMetadata()
                        .removeFromAnnotations(KubernetesLifecycle.OWNER)
                        .endMetadata()
                        .build()));
    }

    private void aRetentionThatLeftTheConfigMapStopsARestart(Map<String, Object> client) throws Exception {
        try (var producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
            long old = Instant.now().minus(Duration.ofDays(10)).toEpochMilli();
            producer.send(new ProducerRecord<>("small", 0, old, "key", "value")).get();
        }
        assertThat(plan(UpgradeRequest.restart()).isExecutable()).isTrue();
        replaceInFiles("log.retention.hours", "#log.retention.hours");
        UpgradePlan plan = plan(UpgradeRequest.restart());
        System.out.println(plan.describe());
        assertThat(plan.preflight().findings())
                .filteredOn(PreflightFinding::blocks)
                .extracting(PreflightFinding::check)
                .containsExactly(PreflightCheck.DATA_LOSS);
        replaceInFiles("#log.retention.hours", "log.retention.hours");
    }

    private void replaceInFiles(String text, String replacement) {
        for (var files : kubernetes.configMaps().inNamespace(NAMESPACE).list().getItems()) {
            files.getData().replaceAll((name, file) -> file.replace(text, replacement));
            kubernetes.resource(files).update();
        }
    }

    /** Edits one template, as applying other manifests would. */
    private void applyImage(KafkaVersion release) {
        var set = kubernetes
                .apps()
                .statefulSets()
                .inNamespace(NAMESPACE)
                .list()
                .getItems()
                .getFirst();
        set.getSpec().getTemplate().getSpec().getContainers().getFirst().setImage("apache/kafka:" + release);
        kubernetes.resource(set).unlock().update();
    }

    /** By what the brokers say, without the lifecycle. */
    private void assertBrokersRun(KafkaVersion version) {
        assertThat(UpgradeObserver.builder(Quorate.using(admin))
                        .build()
                        .observe()
                        .versions()
                        .values())
                .hasSize(NODES.size())
                .allSatisfy(found -> assertThat(found.line()).contains(version.line()));
    }

    private UpgradePlan plan(UpgradeRequest.Builder request) {
        await(ClusterConditions.everyIsrFull(topic -> true));
        return UpgradePlanner.targeting(request.build())
                .plan(UpgradeObserver.builder(Quorate.using(admin))
                        .lifecycle(lifecycle)
                        .target(NEW)
                        .build()
                        .observe(request.build()));
    }

    private RollingUpgradeCoordinator coordinator(UpgradeJournal journal) {
        return RollingUpgradeCoordinator.builder(Quorate.using(admin), lifecycle, journal)
                .polling(Duration.ofMillis(500), 3)
                .coolDown(Duration.ZERO)
                .canarySoak(Duration.ZERO)
                .build();
    }

    private static String end(UpgradeExecution execution, Outcome expected) {
        UpgradeResult result = execution.await(PATIENCE);
        System.out.println(result.describe());
        assertThat(result.outcome()).isEqualTo(expected);
        return result.describe();
    }

    private void await(ClusterCondition condition) {
        ClusterWatch.using(ClusterObserver.builder(admin).build()).inARow(4).await(condition, PATIENCE);
    }

    private List<PodSpec> templates() {
        return kubernetes.apps().statefulSets().inNamespace(NAMESPACE).list().getItems().stream()
                .map(set -> set.getSpec().getTemplate().getSpec())
                .toList();
    }
}
