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
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Runs the gate's script and the founding command with stub tools. The property {@code gate.shell} can name another shell. */
@Tag("sweep")
class FormatGateTest {
    private static final String STILL_WAITING = "still waiting";
    private static final String PERMIT = "touch gate/permit; exit 1";

    @TempDir
    Path directory;

    private static ClusterTopologyBuilder base() {
        return ClusterTopology.builder("q1Sh-9_ISia_zwGINzRvyQ").release("4.4.0");
    }

    private static ClusterTopologyBuilder three() {
        return base().quorum(QuorumKind.DYNAMIC).combined(1, 2, 3);
    }

    private static KubernetesManifests manifests(ClusterTopologyBuilder topology) {
        return KubernetesManifests.builder(topology.build()).build();
    }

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
        ClusterTopologyBuilder topology = base().release(release).quorum(QuorumKind.DYNAMIC);
        Stream.of(1, 2, 3)
                .forEach(id -> topology.node(
                        TopologyNode.combined(id).storage(Storage.EPHEMERAL).build()));
        return manifests(topology);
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
    void thereIsNoGateWhereItsWaitCouldNeverEndOrTheUserDeclinesIt() throws Exception {
        for (KubernetesManifests manifests : List.of(
                manifests(base().combined(1)),
                manifests(base().combined(1, 2)),
                manifests(base().combined(1, 2, 3).release("3.6.2")),
                manifests(three().property("metadata.max.idle.interval.ms", "0")),
                KubernetesManifests.builder(three().build()).foundUnattended().build())) {
            assertThat(manifests.foundingCommand()).isEmpty();
            assertThat(gate(manifests)).startsWith("storage format").doesNotContain("--no-initial-controllers");
        }
    }

    @Test
    void aBrokerHasNoGate() throws Exception {
        assertThat(gate(manifests(base().controllers(1, 2, 3).brokers(4)))).startsWith("storage format");
    }

    @Test
    void theCommandGivesThePermitsOnlyWhenTheLastPodWaits() throws Exception {
        assertThat(found("*node-2*test*) [ $(cat clock) -gt 600 ];;"))
                .containsSubsequence(
                        "wait for one: kafka-node-2",
                        "permit kafka-node-0",
                        "permit kafka-node-1",
                        "permit kafka-node-2")
                .endsWith("status 0\n");
    }

    @Test
    void theCommandEndsWithoutAPermitIfAPodNeverStarts() throws Exception {
        assertThat(found("*node-2*) exit 1;;"))
                .contains("Gave up")
                .doesNotContain("permit kafka")
                .endsWith("status 1\n");
    }

    @Test
    void theCommandGivesNoPermitToAReplacedVolumeBesideAFormattedController() throws Exception {
        assertThat(found("*get*node-2*) printf 0;;"))
                .doesNotContain("permit kafka")
                .endsWith("status 0\n");
    }

    @Test
    void theCommandRepeatsAPermitThatFailed() throws Exception {
        assertThat(found("*node-1*touch*) [ $(cat clock) -gt 600 ] && echo permit $4;;"))
                .containsSubsequence("Cannot create", "permit kafka-node-1", "permit kafka-node-2")
                .endsWith("status 0\n");
    }

    @Test
    void theCommandFailsWithoutAPermitIfABrokerHasMetadata() throws Exception {
        write("data/__cluster_metadata-0/00000000000000000000.log", "a batch");

        assertThat(foundWithBrokers())
                .contains("kafka-broker-1 has metadata", "Controller disks are lost")
                .doesNotContain("permit kafka")
                .endsWith("status 1\n");
    }

    @Test
    void theCommandIsNotHeldUpByBrokersThatWaitForTheFirstQuorum() throws Exception {
        assertThat(foundWithBrokers()).contains("permit kafka-controller-2").endsWith("status 0\n");

        write("data/meta.properties", "cluster.id=q1Sh-9_ISia_zwGINzRvyQ");
        write("data/__cluster_metadata-0/00000000000000000000.log", "");
        write("data/__cluster_metadata-0/quorum-state", "{}");
        assertThat(foundWithBrokers()).contains("permit kafka-controller-2").endsWith("status 0\n");
    }

    /** The first broker's pod has not started, and the second has the volume {@code data}. */
    private String foundWithBrokers() throws Exception {
        return found(
                base().controllers(1, 2, 3).brokers(4, 5),
                "*broker-0*) exit 1;; *broker-1*) shift 8; path=$1; shift; find \".${path#/var/lib/kafka}\" \"$@\";;");
    }

    private String found(String branch) throws Exception {
        return found(three(), branch);
    }

    /** Runs the founding command. All pods wait, unless the given branch of {@code kubectl} differs. Each pause takes five minutes. */
    private String found(ClusterTopologyBuilder topology, String branch) throws Exception {
        write("clock", "0");
        write("kubectl", "case \"$*\" in " + branch + " *touch*) echo permit $4;; esac");
        return run("kubectl() { sh ./kubectl \"$@\"; }; date() { cat clock; };"
                + " sleep() { echo $(($(cat clock) + 300)) > clock; }; "
                + manifests(topology).foundingCommand().orElseThrow() + "; echo status $?");
    }

    /** Runs the script of the first StatefulSet's first pod. Each probe runs the next answer, and the run ends when none is left. */
    private String gate(KubernetesManifests manifests, String... answers) throws Exception {
        String pod = manifests.statefulSets().keySet().iterator().next() + "-0";
        List<Object> documents = new ArrayList<>();
        new Load(LoadSettings.builder().build())
                .loadAllFromString(manifests.files().get(2).content())
                .forEach(documents::add);
        write(pod + ".properties", (String) at(documents.get(0), "data", pod + ".properties"));
        write("answers", String.join("\n", answers) + "\nexit 1\n");
        write("quorum", "answer=$(head -n 1 answers); tail -n +2 answers > rest; mv rest answers; eval \"$answer\"");
        String script = (String) at(documents.get(1), "spec", "template", "spec", "initContainers", 0, "command", 2);
        return run("HOSTNAME=" + pod + "; sleep() { [ -s answers ] || { echo " + STILL_WAITING + "; exit; }; }\n"
                + script.replace("$$", "$")
                        .replace("/opt/kafka/bin/kafka-storage.sh", "echo storage")
                        .replace("/opt/kafka/bin/kafka-metadata-quorum.sh", "sh ./quorum")
                        .replace("/tmp/quorate-gate", "gate")
                        .replace("/var/lib/kafka", ".")
                        .replace("/etc/quorate", "."));
    }

    private static Object at(Object root, Object... path) {
        Object node = root;
        for (Object step : path) {
            node = Objects.requireNonNull(
                    step instanceof Integer index ? ((List<?>) node).get(index) : ((Map<?, ?>) node).get(step));
        }
        return node;
    }

    private void write(String name, String content) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, content);
    }

    private String run(String script) throws Exception {
        Path output = directory.resolve("output");
        Process shell = new ProcessBuilder(System.getProperty("gate.shell", "sh"), "-c", script)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(shell.waitFor(1, TimeUnit.MINUTES)).isTrue();
        } finally {
            shell.destroyForcibly();
        }
        return Files.readString(output);
    }
}
