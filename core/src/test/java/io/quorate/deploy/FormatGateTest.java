// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.ClusterTopology;
import io.quorate.topology.ClusterTopologyBuilder;
import io.quorate.topology.Listener;
import io.quorate.topology.QuorumKind;
import io.quorate.topology.Storage;
import io.quorate.topology.TopologyNode;
import io.quorate.topology.TopologySecurity;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Runs the gate's script with stub tools. */
@Tag("sweep")
class FormatGateTest extends ScriptFixture {
    private static final String STILL_WAITING = "still waiting";
    private static final String PERMIT = "touch gate/permit; exit 1";

    private static String mark(int highWatermark) {
        return "printf 'LeaderId:  2\\nHighWatermark:          " + highWatermark + "\\nMaxFollowerLag: 0\\n'";
    }

    @Test
    void aFormattedNodeStartsWithoutAProbeAndFoundsNothing() throws Exception {
        write("data/meta.properties", "");

        assertThat(gate(manifests(three())))
                .startsWith("storage format --ignore-formatted")
                .contains("--no-initial-controllers");
    }

    @Test
    void onlyTheMetadataDirectoryCounts() throws Exception {
        ClusterTopologyBuilder disks = base().property("metadata.log.dir", "/var/lib/kafka/data2");
        Stream.of(1, 2, 3)
                .forEach(id -> disks.node(TopologyNode.combined(id)
                        .logDir("/var/lib/kafka/data")
                        .logDir("/var/lib/kafka/data2")
                        .build()));
        write("data/meta.properties", "");
        assertThat(gate(manifests(disks))).contains(STILL_WAITING);

        write("data2/meta.properties", "");
        assertThat(gate(manifests(disks))).startsWith("storage format");
    }

    @Test
    void aPermitFoundsWithTheArgumentsOfStorageFormat() throws Exception {
        KubernetesManifests manifests = manifests(three());
        List<String> founding = StorageFormat.of(manifests.topology(), 1, "./kafka-node-0.properties")
                .arguments();

        assertThat(gate(manifests, PERMIT)).endsWith("storage " + String.join(" ", founding) + "\n");
        assertThat(directory.resolve("gate")).doesNotExist();
    }

    @Test
    void aPermitFromBeforeTheStartIsVoid() throws Exception {
        write("gate/permit", "");

        assertThat(gate(manifests(three()))).contains(STILL_WAITING, "never run", "Controller disks are lost");
    }

    @ParameterizedTest
    @EnumSource(names = {"STATIC", "DYNAMIC"})
    void manifestsOfAChangeAcceptNoPermit(QuorumKind quorum) throws Exception {
        ClusterTopology topology = three().quorum(quorum).build();
        KubernetesManifests changed = KubernetesManifests.builder(
                        topology.changeFrom(topology).topology())
                .foundUnattended()
                .build();

        assertThat(changed.foundingCommand()).isEmpty();
        assertThat(gate(changed, PERMIT)).contains(STILL_WAITING).doesNotContain("storage format");
        assertThat(gate(changed, mark(7), mark(8))).contains("storage format").doesNotContain(" --initial-controllers");
    }

    @Test
    void anAdvancingHighWatermarkLetsTheNodeJoin() throws Exception {
        assertThat(gate(manifests(three()), mark(9), "exit 1", mark(10)))
                .contains("advanced from 9 to 10")
                .endsWith(" --no-initial-controllers\n");
    }

    @Test
    void anEphemeralFounderWithoutAutoJoinWaitsAndThenKeepsItsVote() throws Exception {
        assertThat(gate(ephemeral("4.1.2"), mark(9), mark(9)))
                .contains(STILL_WAITING)
                .doesNotContain("storage format");
        assertThat(gate(ephemeral("4.1.2"), mark(9), mark(10))).contains(" --initial-controllers 1@");
        assertThat(gate(ephemeral("4.2.0"), mark(9), mark(10))).endsWith(" --no-initial-controllers\n");
    }

    private static KubernetesManifests ephemeral(String release) {
        return manifests(ephemeralNodes(release).quorum(QuorumKind.DYNAMIC));
    }

    private static ClusterTopologyBuilder ephemeralNodes(String release) {
        ClusterTopologyBuilder topology = base().release(release);
        Stream.of(1, 2, 3)
                .forEach(id -> topology.node(
                        TopologyNode.combined(id).storage(Storage.EPHEMERAL).build()));
        return topology;
    }

    @Test
    void everyOtherAnswerIsAWaitThatSaysWhy() throws Exception {
        assertThat(gate(
                        manifests(three()),
                        mark(-1),
                        mark(9),
                        mark(9),
                        mark(8),
                        mark(20) + "; exit 1",
                        "echo nonsense",
                        "echo SSL handshake failed >&2; exit 1",
                        "exit 137"))
                .contains(STILL_WAITING, "high watermark is 9", "nonsense", "SSL handshake failed", "status 137")
                .doesNotContain("storage format");
    }

    @Test
    void aRepairByHandIsNotCutShort() throws Exception {
        assertThat(gate(manifests(three()), "mkdir data; touch data/meta.properties; exit 1", "exit 1"))
                .contains(STILL_WAITING);
    }

    @Test
    void anOperatorCanLetTheNodeJoinIfTheProbeIsBroken() throws Exception {
        assertThat(gate(manifests(three()), "touch gate/join; exit 1")).endsWith(" --no-initial-controllers\n");
    }

    @Test
    void theProbeGetsTheTlsSettingsOfTheControllerListenerAndNoPlugin() throws Exception {
        assertThat(gate(manifests(three().listener(Listener.clients("CLIENT", 9092, SecurityProtocol.SSL))
                        .listener(Listener.controller("QUORUM", 9093, SecurityProtocol.SSL))
                        .security(TopologySecurity.builder("/secrets").build())
                        .property("metric.reporters", "com.example.Reporter")
                        .property("listener.name.quorum.ssl.keystore.location", "/secrets/quorum.p12"))))
                .contains(STILL_WAITING);

        Properties probe = new Properties();
        try (Reader reader = Files.newBufferedReader(directory.resolve("gate/probe.conf"))) {
            probe.load(reader);
        }
        assertThat(probe)
                .containsEntry("security.protocol", "SSL")
                .containsEntry("ssl.keystore.location", "/secrets/quorum.p12")
                .containsEntry("ssl.truststore.password", "${secrets:/secrets:store-password}")
                .containsKey("config.providers.secrets.class")
                .doesNotContainKey("metric.reporters");
    }

    @Test
    void aCombinedNodeWaitsWhileItCouldLeadAPartitionWithAnotherReplica() throws Exception {
        for (String partition : List.of(
                "Leader: 1\tReplicas: 1,2\tIsr: 1,2",
                "Leader: none\tReplicas: 2,1\tIsr: 1",
                "Leader: none\tReplicas: 2,1\tIsr: \tElr: 2,1\tLastKnownElr: ",
                "Leader: none\tReplicas: 2,1\tIsr: \tElr: \tLastKnownElr: 1")) {
            write("topics", "echo '\tTopic: orders\tPartition: 0\t" + partition + "'");
            assertThat(gate(manifests(three()), mark(9), mark(10)))
                    .contains(STILL_WAITING, "Topic: orders", "A partition is offline");
            assertThat(gate(manifests(three()), mark(9), mark(10), "echo > topics; " + mark(10)))
                    .as("the majority must still be there")
                    .contains(STILL_WAITING);
            assertThat(gate(manifests(three()), mark(9), mark(10))).contains("storage format");
        }
    }

    @Test
    void aCombinedNodeDoesNotWaitForPartitionsThatItCannotHarm() throws Exception {
        write("topics", """
                echo 'Topic: alone\tPartition: 0\tLeader: none\tReplicas: 1\tIsr: 1'
                echo 'Topic: led\tPartition: 1\tLeader: 11\tReplicas: 1,11\tIsr: 1,11'
                echo 'Topic: behind\tPartition: 1\tLeader: none\tReplicas: 1,11,21\tIsr: 11,21\tElr: \tLastKnownElr: 11'
                """);

        assertThat(gate(manifests(three()), mark(9), mark(10))).contains("storage format");
    }

    @Test
    void aCombinedNodeWaitsForSilentBrokersButNeedsNoAcl() throws Exception {
        write("topics", "echo Timed out waiting for a node assignment; exit 1");
        assertThat(gate(manifests(three()), mark(9), mark(10))).contains(STILL_WAITING, "no broker has said");
        assertThat(gate(
                        manifests(base().controllers(1, 2, 3)
                                .node(TopologyNode.combined(4).build())),
                        mark(9),
                        mark(10)))
                .as("a dedicated controller leads no partition")
                .contains("storage format");

        write("topics", "echo Topic authorization failed; exit 1");
        assertThat(gate(manifests(three()), mark(9), mark(10)))
                .containsSubsequence("It is unknown", "authorization failed", "storage format");
    }

    @Test
    void aCombinedNodeWaitsIfTheTimeLimitEndedItsProbe() throws Exception {
        for (int statusOfTimeout : List.of(124, 143)) {
            write("topics", "exit " + statusOfTimeout);

            assertThat(gate(manifests(three()), mark(9), mark(10)))
                    .contains(STILL_WAITING, "no broker has said")
                    .doesNotContain("storage format");
        }
    }

    @Test
    void theProbeOfPartitionsLogsInAsTheNodeDoes() throws Exception {
        ClusterTopologyBuilder secured = three().listener(Listener.clients("CLIENT", 9092, SecurityProtocol.SASL_SSL))
                .listener(Listener.controller("QUORUM", 9093, SecurityProtocol.SSL))
                .security(TopologySecurity.builder("/secrets")
                        .scram("SCRAM-SHA-512")
                        .build());
        write("topics", "cp gate/probe.conf client.conf");
        assertThat(gate(manifests(secured), mark(9), mark(10))).contains("storage format");

        Properties probe = new Properties();
        try (Reader reader = Files.newBufferedReader(directory.resolve("client.conf"))) {
            probe.load(reader);
        }
        assertThat(probe)
                .containsEntry("security.protocol", "SASL_SSL")
                .containsEntry("sasl.mechanism", "SCRAM-SHA-512")
                .containsEntry(
                        "sasl.jaas.config",
                        secured.build().nodeProperties(1).get("listener.name.client.scram-sha-512.sasl.jaas.config"));
    }

    @Test
    void oneOfTwoControllersWaitsForAPersonAndKeepsItsVote() throws Exception {
        KubernetesManifests two =
                manifests(base().quorum(QuorumKind.DYNAMIC).controllers(1, 2).brokers(3));

        assertThat(two.foundingCommand()).isPresent();
        String script = podScript(two, "kafka-controller-0");
        assertThat(runGate("", script)).contains(STILL_WAITING).doesNotContain("storage format");
        assertThat(runGate("sleep() { touch gate/join; }\n", script)).contains(" --initial-controllers 1@");
    }

    @Test
    void withoutAProbeOnlyAPersonEndsTheWait() throws Exception {
        for (KubernetesManifests manifests : List.of(
                manifests(base().node(TopologyNode.combined(1).build())
                        .node(TopologyNode.broker(2).build())),
                manifests(base().combined(1, 2)),
                manifests(base().combined(1, 2, 3).release("3.6.2")),
                manifests(three().property("metadata.max.idle.interval.ms", "0")))) {
            assertThat(manifests.foundingCommand()).isPresent();
            String script = podScript(manifests, "kafka-node-0");
            assertThat(runGate("", script)).contains(STILL_WAITING, "create gate/join");
            for (String file : List.of("permit", "join")) {
                assertThat(runGate("sleep() { touch gate/" + file + "; }\n", script))
                        .contains("gate/" + file + " exists", "storage format");
            }
        }
    }

    @Test
    void aComposeServiceFoundsOnlyUntilItHasLeftItsMark() throws Exception {
        ClusterTopology topology = three().build();
        assertThat(service(topology)).startsWith("storage format").contains(" --initial-controllers 1@", "server ");

        assertThat(service(topology, PERMIT))
                .contains(STILL_WAITING, "docker compose down -v")
                .doesNotContain("storage format");
        assertThat(service(topology, mark(9), mark(10))).contains(" --no-initial-controllers\nserver ");

        Files.delete(directory.resolve("home/quorate-formatted"));
        assertThat(service(topology)).contains(" --initial-controllers 1@");
    }

    @Test
    void aComposeServiceOfAnEarlierReleaseStartsAtOnceAndGetsItsMark() throws Exception {
        ClusterTopology topology = three().quorum(QuorumKind.STATIC).build();
        ClusterTopology running = topology.changeFrom(topology).topology();
        write("data/meta.properties", "");
        assertThat(service(running)).startsWith("storage format");
        assertThat(service(running)).startsWith("storage format");

        Files.delete(directory.resolve("data/meta.properties"));
        assertThat(service(running)).contains(STILL_WAITING).doesNotContain("storage format");
    }

    @Test
    void aFormatThatFailsLeavesNoMark() throws Exception {
        write("storage", "exit 1");

        assertThat(service(three().build())).doesNotContain("server ");
        assertThat(directory.resolve("home")).isEmptyDirectory();
    }

    @Test
    void withoutAProbeAControllerThatWouldGetNoVoteDoesNotWait() throws Exception {
        ClusterTopology quiet =
                three().property("metadata.max.idle.interval.ms", "0").build();
        KubernetesManifests running =
                KubernetesManifests.builder(quiet.changeFrom(quiet).topology()).build();

        assertThat(gate(running)).startsWith("storage format").contains("--no-initial-controllers");
    }

    @Test
    void thereIsNoGateWhereItWouldOnlyBeInTheWayOrTheUserDeclinesIt() throws Exception {
        for (KubernetesManifests manifests : List.of(
                manifests(base().combined(1)),
                manifests(ephemeralNodes("3.6.2").quorum(QuorumKind.STATIC)),
                KubernetesManifests.builder(three().build()).foundUnattended().build())) {
            assertThat(manifests.foundingCommand()).isEmpty();
            assertThat(gate(manifests)).startsWith("storage format").doesNotContain("--no-initial-controllers");
        }
    }

    @Test
    void aBrokerHasNoGate() throws Exception {
        assertThat(gate(manifests(base().controllers(1, 2, 3).brokers(4)))).startsWith("storage format");
    }

    /** Runs the script of the first StatefulSet's first pod. */
    private String gate(KubernetesManifests manifests, String... answers) throws Exception {
        String pod = manifests.statefulSets().keySet().iterator().next() + "-0";
        return runGate("", podScript(manifests, pod), answers);
    }

    private String podScript(KubernetesManifests manifests, String pod) throws IOException {
        String set = pod.substring(0, pod.lastIndexOf('-')) + ".yaml";
        List<Object> documents = new ArrayList<>();
        manifests.files().stream()
                .filter(file -> file.path().equals(set))
                .forEach(file -> new Load(LoadSettings.builder().build())
                        .loadAllFromString(file.content())
                        .forEach(documents::add));
        write(pod + ".properties", (String) at(documents.get(0), "data", pod + ".properties"));
        return "HOSTNAME=" + pod + "\n"
                + at(documents.get(1), "spec", "template", "spec", "initContainers", 0, "command", 2);
    }

    /** Runs the command of node 1. Its second volume is the directory {@code home}. */
    private String service(ClusterTopology topology, String... answers) throws Exception {
        List<RenderedFile> files = ComposeFile.of(topology);
        Object compose = new Load(LoadSettings.builder().build())
                .loadFromString(files.getFirst().content());
        assertThat(at(compose, "services", "kafka-1", "volumes", 2)).isEqualTo("kafka-1-mark:/home/appuser");
        assertThat(at(compose, "volumes", "kafka-1-mark")).isEqualTo(Map.of());
        write("server.properties", files.get(1).content());
        Files.createDirectories(directory.resolve("home"));
        return runGate("", (String) at(compose, "services", "kafka-1", "command", 0), answers);
    }

    /**
     * Each probe of a controller runs the next answer, and the run ends when none is left. The files {@code topics} and {@code storage}, if a
     * test has written them, are scripts that stand in for those tools.
     */
    private String runGate(String functions, String script, String... answers) throws Exception {
        write("answers", String.join("\n", answers) + "\n" + (answers.length == 0 ? "" : "exit 1\n"));
        write(
                "quorum",
                "answer=$(head -n 1 answers); tail -n +2 answers > rest; mv rest answers; eval \"${answer:-exit 1}\"");
        return run("touch topics storage; sleep() { grep -q . answers || { echo " + STILL_WAITING + "; exit; }; }\n"
                + functions
                + script.replace("$$", "$")
                        .replace("exec /opt/kafka/bin/kafka-storage.sh", "echo storage")
                        .replace("/opt/kafka/bin/kafka-storage.sh", "sh ./storage && echo storage")
                        .replace("/opt/kafka/bin/kafka-server-start.sh", "echo server")
                        .replace("/opt/kafka/bin/kafka-metadata-quorum.sh", "sh ./quorum")
                        .replace("/opt/kafka/bin/kafka-topics.sh", "sh ./topics")
                        .replace("/tmp/quorate-gate", "gate")
                        .replace("/home/appuser", "home")
                        .replace("/var/lib/kafka", ".")
                        .replace("/etc/quorate", "."));
    }
}
