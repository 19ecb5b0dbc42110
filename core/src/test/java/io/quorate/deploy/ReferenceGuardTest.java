// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.ClusterTopology;
import io.quorate.topology.TopologyNode;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Properties;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** The generated start commands, run by a real shell, start Kafka only if it resolves the references in its file. */
@EnabledOnOs(OS.LINUX)
class ReferenceGuardTest {
    private static final String KEY = "listener.name.clients.plain.sasl.jaas.config";
    private static final String PROVIDERS = """
            config.providers=dir,file,env,vault
            config.providers.dir.class=org.apache.kafka.common.config.provider.DirectoryConfigProvider
            config.providers.dir.param.allowed.paths=ROOT/./secrets
            config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider
            config.providers.file.param.allowed.paths=ROOT/bin,ROOT/secrets/
            config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider
            config.providers.env.param.allowlist.pattern=PAT|HOM.|NOT_.*
            """;

    @TempDir
    private Path root;

    /** Kafka's own providers say which of these are resolved. */
    static List<String> references() {
        return List.of(
                "${dir:ROOT/secrets:ops}",
                "${dir:ROOT/secrets/:it's here}",
                "${dir:ROOT/secrets:ops}${dir:ROOT/secrets:missing}",
                "${dir:ROOT/secrets:inner}",
                "${dir:ROOT/secrets:inner/../ops}",
                "${dir:ROOT/secrets/missing:ops}",
                "${dir:ROOT/secrets-2:ops}",
                "${dir:ROOT/secrets/../secrets-2:ops}",
                "${dir:ROOT/secrets/link:ops}",
                "${dir:ops}",
                "${file:ROOT/secrets/all:a}",
                "${file:ROOT/secrets/all:b c}",
                "${file:ROOT/secrets/all:empty}",
                "${file:ROOT/secrets/all:continued}",
                "${file:ROOT/secrets/all:#comment}",
                "${file:ROOT/secrets/missing:a}",
                "${file:ROOT/secrets-2/ops:a}",
                "${env:HOME}",
                "${env:PATH}",
                "${env:NOT_SET}",
                "${typo:ROOT/secrets:ops}");
    }

    @BeforeEach
    void prepare() throws IOException {
        writeSecrets();
    }

    @ParameterizedTest
    @MethodSource("references")
    void agreesWithKafkaAndPrintsNoSecret(String reference) throws Exception {
        String settings = settingsWith(reference);
        boolean isResolved = kafkaResolves(settings);

        for (String script : startCommands()) {
            assertThat(run(script, settings))
                    .contains(isResolved ? "ran kafka-server-start.sh" : "cannot resolve a reference in " + KEY)
                    .doesNotContain("hunter2", isResolved ? "cannot resolve" : "ran kafka");
        }
    }

    @Test
    void anotherProviderAndAPluginsPlaceholderHoldUpNoStart() throws Exception {
        String settings = settingsWith("${vault:ops}") + "config.providers.vault.class=a.Vault\nc=${placeholder:x}\n";

        for (String script : startCommands()) {
            assertThat(run(script, settings)).contains("ran kafka-server-start.sh");
        }
    }

    private static List<String> startCommands() {
        ClusterTopology topology = ClusterTopology.builder(ClusterTopology.randomClusterId())
                .release("4.3.1")
                .node(TopologyNode.combined(1).host("k").build())
                .property("config.providers", "env")
                .property("config.providers.env.class", "org.apache.kafka.common.config.provider.EnvVarConfigProvider")
                .build();
        PodManifests pods = new PodManifests(
                topology,
                new PodSettings("n", "apache/kafka", "1Gi", Optional.empty(), 1, 1, OptionalInt.empty()),
                StatefulSet.of(topology).getFirst(),
                Optional.empty());
        String set = YamlEmitter.write(List.of(pods.statefulSet()));
        return List.of(
                textAt(ComposeFile.of(topology).getFirst().content(), "services", "k", "command", 0),
                textAt(set, "spec", "template", "spec", "containers", 0, "command", 2));
    }

    /** Compose and Kubernetes both reduce two dollar signs to one. */
    private static String textAt(String yaml, Object... path) {
        Object node = new Load(LoadSettings.builder().build()).loadFromString(yaml);
        for (Object step : path) {
            node = Objects.requireNonNull(
                    step instanceof Integer index ? ((List<?>) node).get(index) : ((Map<?, ?>) node).get(step));
        }
        return node.toString().replace("$$", "$");
    }

    private String run(String script, String settings) throws Exception {
        Files.writeString(root.resolve("server.properties"), settings);
        String local = "HOSTNAME=server; rmdir() { :; }; "
                + script.replace("/etc/quorate", root.toString()).replace("/opt/kafka/bin/", "echo ran ");
        Process shell =
                new ProcessBuilder("sh", "-c", local).redirectErrorStream(true).start();
        String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(shell.waitFor() == 0).as(output).isEqualTo(output.contains("ran kafka-server-start.sh"));
        return output;
    }

    private void writeSecrets() throws IOException {
        Files.createDirectories(root.resolve("bin"));
        Files.createDirectories(root.resolve("secrets/inner"));
        Files.createSymbolicLink(root.resolve("secrets/link"), Files.createDirectories(root.resolve("secrets-2")));
        for (String file : List.of("secrets/ops", "secrets/it's here")) {
            Files.writeString(root.resolve(file), "hunter2");
        }
        Files.writeString(root.resolve("secrets-2/ops"), "a=hunter2");
        Files.writeString(
                root.resolve("secrets/all"), "#comment=1\r\n a : hunter2\\\r\n continued=1\r\nb\\ c hunter2\nempty");
    }

    private String settingsWith(String reference) {
        return (PROVIDERS + KEY + "=user_a=\"hunter2\" user_ops=\"" + reference + "\";\n")
                .replace("ROOT", root.toString());
    }

    private static boolean kafkaResolves(String settings) throws IOException {
        Properties properties = new Properties();
        properties.load(new StringReader(settings));
        try {
            return !String.valueOf(new AbstractConfig(new ConfigDef(), properties, false)
                            .originals()
                            .get(KEY))
                    .contains("${");
        } catch (ConfigException _) {
            return false;
        }
    }
}
