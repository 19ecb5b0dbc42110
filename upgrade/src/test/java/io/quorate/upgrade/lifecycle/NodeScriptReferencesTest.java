// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.ReleasedFile;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Which references to config providers {@code quorate-node} reports as unresolved. */
@Tag("sweep")
@EnabledOnOs(OS.LINUX)
class NodeScriptReferencesTest {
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

    private ScriptHost host;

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
        host = hostWith(ScriptHost.CURRENT_SCRIPT);
    }

    @ParameterizedTest
    @MethodSource("references")
    void agreesWithKafkaAndPrintsNoSecret(String reference) throws IOException {
        String settings = settingsWith(reference);
        Files.writeString(host.config(), settings);

        String output = host.run("check:references\n", "next-start").output();

        assertThat(output).contains("references=checked").doesNotContain("unchecked", "hunter2");
        assertThat(output.contains("unresolved." + KEY)).as(output).isEqualTo(!kafkaResolves(settings));
    }

    @Test
    void judgesTheFileAsTheChangeWouldLeaveItAndWritesNothing() throws IOException {
        String settings = settingsWith("${env:NOT_SET}");
        Files.writeString(host.config(), settings);
        ConfigChange change = ConfigChange.setting(KEY, "user_ops=\"${dir:" + root + "/secrets:new}\";");

        assertThat(check(ConfigChange.unsetting(KEY)).orElseThrow()).isEmpty();
        assertThat(check(change).orElseThrow()).isEqualTo(Map.of(KEY, "there is no file " + root + "/secrets/new"));
        Files.writeString(root.resolve("secrets/new"), "hunter2");
        assertThat(check(change)).isEqualTo(Observed.present(Map.of()));
        assertThat(host.config()).hasContent(settings);
    }

    @Test
    void leavesUncheckedWhatAnotherProviderOrAWrapperMayResolve() throws IOException {
        Files.writeString(
                host.config(),
                settingsWith("${vault:ops}")
                        + "config.providers.vault.class=a.Vault\na=${env:NOT_SET}\nb=${dir:" + root
                        + "/secrets:fetched}\nc=${placeholder:of-a-plugin}\n");
        host.set("RUN", "/usr/local/bin/wrapper " + root + "/current/bin/kafka-server-start.sh " + host.config());

        Observed<Map<String, String>> found = check(ConfigChange.NONE);

        assertThat(found.value()).contains(Map.of());
        assertThat(found.gaps()).extracting(Gap::category).hasSize(3).containsOnly(Gap.Category.UNSUPPORTED);
    }

    @Test
    void takesVariablesFromTheUnitAndNotFromTheRunningProcess() throws IOException {
        Files.writeString(host.config(), settingsWith("${env:HOME}"));
        try (StandInUnit unit = new StandInUnit(root, host)) {
            unit.activate(unit.kafka("-cp", host.config()));
            unit.show("ExecStart={ argv[]=" + root + "/current/bin/kafka-server-start.sh " + host.config());

            assertThat(check(ConfigChange.NONE).orElseThrow())
                    .isEqualTo(Map.of(KEY, "the variable HOME is not set for Kafka"));
            unit.show("Environment=HOME=hunter2");
            assertThat(check(ConfigChange.NONE)).isEqualTo(Observed.present(Map.of()));
        }
    }

    @Test
    void theReleasedScriptCannotTellAndIsSentNoSecret() throws IOException {
        host = hostWith(ReleasedFile.of("0682cb05/quorate-node").path());
        Files.writeString(host.config(), settingsWith("${env:NOT_SET}"));
        Path input = root.resolve("input");
        CommandLifecycle lifecycle = CommandLifecycle.builder(Map.of(1, "here"))
                .status(host.launcher().toString(), "status")
                .stop("true")
                .install("true")
                .configure("true")
                .start("true")
                .nextStart("sh", "-c", "tee " + input + " | " + host.launcher() + " next-start")
                .build();

        Observed<Map<String, String>> found = lifecycle.unresolvedReferences(
                1,
                ConfigChange.of(
                        Map.of(KEY, "hunter2 ${env:A}", "config.providers.vault.param.token", "hunter2"), Set.of()));

        assertThat(found.value()).isEmpty();
        assertThat(found.gaps()).singleElement().extracting(Gap::category).isEqualTo(Gap.Category.UNSUPPORTED);
        assertThat(input).content().contains("${env:A}").doesNotContain("hunter2");
    }

    private ScriptHost hostWith(Path script) throws IOException {
        ScriptHost prepared = new ScriptHost(root, script);
        prepared.link("kafka_2.13-4.3.0");
        prepared.set("RUN", root + "/current/bin/kafka-server-start.sh " + prepared.config());
        return prepared;
    }

    private Observed<Map<String, String>> check(ConfigChange change) {
        return host.lifecycle().unresolvedReferences(1, change);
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
