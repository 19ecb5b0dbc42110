// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.topology.ClusterTopology;
import io.quorate.topology.ClusterTopologyBuilder;
import io.quorate.topology.Listener;
import io.quorate.topology.TopologyNode;
import io.quorate.topology.TopologySecurity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Properties;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** What users write arrives unchanged: in properties as Kafka loads them, and as one word of a real shell. */
@DisabledOnOs(OS.WINDOWS)
class UsersTextTest {
    /** Functions that stand in for the tools, and print each argument. */
    private static final String TOOLS = """
            show() { printf '<%s>' "$@"; }
            chown() { show chown "$@"; }
            rmdir() { show rmdir "$@"; }
            cat() { show cat "$@"; }
            su() { eval "$5"; }
            """;

    @TempDir
    Path directory;

    static List<String> texts() {
        return List.of(
                "Z\u00fcrich \ud83d\ude00",
                "a\nnum.partitions=9",
                "a\rb\tc",
                " disk 1",
                "it's \"a\"",
                "a\\b\\",
                "$HOME $$ $(echo) `echo`",
                "#a;b&c*");
    }

    @ParameterizedTest
    @MethodSource("texts")
    void serverProperties(String text) throws IOException {
        ClusterTopology topology = secured(text)
                .node(TopologyNode.combined(1).rack(text).logDir("/" + text).build())
                .build();

        Properties read = load(ServerProperties.file(topology, 1));

        assertThat(read).isEqualTo(ServerProperties.of(topology, 1)).containsEntry("broker.rack", text);
        // Kafka replaces the reference to the password before it parses the value.
        Password jaas = new Password(read.getProperty("listener.name.internal.scram-sha-512.sasl.jaas.config")
                .replaceFirst("\\$\\{secrets:[^}]*}", "secret"));
        assertThat(JaasContext.loadClientContext(Map.of("sasl.jaas.config", jaas))
                        .configurationEntries()
                        .getFirst()
                        .getOptions()
                        .get("username"))
                .isEqualTo(text);
    }

    @ParameterizedTest
    @MethodSource("texts")
    void mirrorMakerProperties(String text) throws IOException {
        assertThat(load(MirrorMakerText.of("a -> b", Map.of(text, text)))).isEqualTo(Map.of(text, text));
    }

    @Test
    void clientProperties() throws IOException {
        ClusterTopology topology = topology()
                .node(TopologyNode.combined(1).host("z\u00fcrich").build())
                .build();

        assertThat(load(ClientProperties.of(topology, Listener.INTERNAL).content()))
                .containsEntry("bootstrap.servers", "z\u00fcrich:9092");
    }

    @ParameterizedTest
    @MethodSource("texts")
    void composeScriptAndMounts(String text) throws Exception {
        String dir = "/data/" + text;
        ClusterTopology topology = secured(text)
                .node(TopologyNode.combined(1).host("k").logDir(dir).build())
                .build();
        Object service = at(
                yaml(ComposeFile.of(topology).getFirst().content()).iterator().next(), "services", "k");

        assertThat(run(interpolated(at(service, "command", 0))))
                .startsWith("<chown><appuser><" + dir + "><rmdir><" + dir + "/" + text + ">")
                .contains(scram(text));
        assertThat(interpolated(at(service, "volumes", 1))).isEqualTo("k-data:" + dir);
        assertThat(interpolated(at(service, "secrets", 0, "target"))).startsWith("/" + text + "/");
    }

    @ParameterizedTest
    @MethodSource("texts")
    void kubernetesScript(String text) throws Exception {
        assertThat(formatOfPod(secured(text).combined(1).build()))
                .contains("<--config></etc/quorate/k-0.properties>", scram(text));
    }

    private String formatOfPod(ClusterTopology topology) throws Exception {
        PodManifests pods = new PodManifests(
                topology,
                new PodSettings("n", "apache/kafka", "1Gi", Optional.empty(), 1, 1, OptionalInt.empty()),
                StatefulSet.of(topology).getFirst(),
                Optional.empty());
        Object set =
                yaml(YamlEmitter.write(List.of(pods.statefulSet()))).iterator().next();
        String script = (String) at(set, "spec", "template", "spec", "initContainers", 0, "command", 2);

        // Kubernetes reduces $$ to $, and leaves a reference to an unknown variable as it is.
        return run("HOSTNAME=k-0; " + script.replace("$$", "$"));
    }

    @Test
    void theToolAndItsConfigArePathsWithVariables() throws Exception {
        StorageFormat format = StorageFormat.of(topology().combined(1).build(), 1, "~/my files/$NAME");

        assertThat(run("HOME=/h NAME=n; show " + format.shell("${HOME}/my kafka/storage.sh")))
                .startsWith("</h/my kafka/storage.sh><format>")
                .contains("<--config></h/my files/n>");
        assertThat(format.shell("sudo kafka-storage.sh")).startsWith("sudo kafka-storage.sh format");
    }

    @ParameterizedTest
    @MethodSource("texts")
    @ValueSource(strings = {"MkU3OEVBNTcwNTJENDM2Qk", "-1", "true"})
    void theIdOfARunningCluster(String id) throws Exception {
        ClusterTopology declared = ClusterTopology.builder(id)
                .node(TopologyNode.combined(1).host("k").build())
                .build();
        ClusterTopology running = declared.changeFrom(declared).topology();
        Object compose =
                yaml(ComposeFile.of(running).getFirst().content()).iterator().next();

        assertThat(List.of(run(interpolated(at(compose, "services", "k", "command", 0))), formatOfPod(running)))
                .allSatisfy(words -> assertThat(words)
                        .contains("<--cluster-id" + (id.startsWith("-") ? "=" : "><") + id + "><--config>"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/a,b", "/a:b", "data"})
    void aPathThatWouldBeSplitIsRefused(String dir) {
        ClusterTopology topology =
                topology().node(TopologyNode.combined(1).logDir(dir).build()).build();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> ComposeFile.of(topology))
                .withMessageContaining(dir);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TopologySecurity.builder(dir))
                .withMessageContaining(dir);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TopologySecurity.builder("/s").user("a,b"));
    }

    private static String scram(String text) {
        return "<--add-scram><SCRAM-SHA-512=[name=" + text + ",password=<cat></" + text + "/"
                + TopologySecurity.USER_PASSWORD + ">]>";
    }

    private static ClusterTopologyBuilder topology() {
        return ClusterTopology.builder(ClusterTopology.randomClusterId()).release("4.3.1");
    }

    private static ClusterTopologyBuilder secured(String text) {
        return topology()
                .listener(Listener.clients("INTERNAL", 9092, SecurityProtocol.SASL_PLAINTEXT))
                .listener(Listener.controller("CONTROLLER", 9093, SecurityProtocol.PLAINTEXT))
                .security(TopologySecurity.builder("/" + text)
                        .scram("SCRAM-SHA-512")
                        .user(text)
                        .build());
    }

    private Properties load(String content) throws IOException {
        return Utils.loadProps(
                Files.writeString(directory.resolve("file"), content).toString());
    }

    /** Compose reduces $$ to $, and would replace anything else after a $. */
    private static String interpolated(Object value) {
        assertThat(value.toString().replace("$$", "")).doesNotContain("$");
        return value.toString().replace("$$", "$");
    }

    private String run(String script) throws Exception {
        String shown = script.replace("exec ", "").replace("/opt/kafka/bin/", "show ");
        Path file = Files.writeString(directory.resolve("script"), TOOLS + shown);
        Process shell = new ProcessBuilder("sh", file.toString())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(shell.getInputStream().readAllBytes(), UTF_8);
        assertThat(shell.waitFor()).as(output).isZero();
        return output;
    }

    private static Iterable<Object> yaml(String text) {
        return new Load(LoadSettings.builder().build()).loadAllFromString(text);
    }

    private static Object at(Object root, Object... path) {
        Object node = root;
        for (Object step : path) {
            node = requireNonNull(
                    step instanceof Integer index ? ((List<?>) node).get(index) : ((Map<?, ?>) node).get(step));
        }
        return node;
    }
}
