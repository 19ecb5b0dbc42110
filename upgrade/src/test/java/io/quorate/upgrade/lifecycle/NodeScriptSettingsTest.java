// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import static io.quorate.upgrade.lifecycle.ScriptHost.quoted;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quorate.cluster.Gap;
import io.quorate.internal.config.SecretKeys;
import io.quorate.upgrade.plan.internal.SecretWrites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** How {@code quorate-node} treats {@code server.properties}. {@link NodeScriptOracleIT} compares it with Java on random files. */
@EnabledOnOs(OS.LINUX)
@Tag("sweep")
class NodeScriptSettingsTest {
    private static final Fence FENCE = new Fence("run", 1);
    private static final ConfigChange SECRET = ConfigChange.setting("ssl.key.password", "hunter2");

    @TempDir
    private Path root;

    private ScriptHost host;

    @BeforeEach
    void prepare() throws IOException {
        host = new ScriptHost(root, ScriptHost.CURRENT_SCRIPT);
    }

    @Test
    void replacesWholeEntriesAndLeavesEverythingElse() throws IOException {
        Files.writeString(
                host.config(),
                "# a=comment \\\r\njaas=Module \\\r\n  password=\"old\";\r\nzookeeper.connect: zk\r\nkept = \\\r\n  jaas=1\r\njaas again\r\nlast 1");

        host.lifecycle()
                .applyConfig(
                        FENCE, 1, ConfigChange.of(Map.of("jaas", "new", "rule", "\\wé"), Set.of("zookeeper.connect")));

        assertThat(Files.readString(host.config(), ISO_8859_1))
                .isEqualTo("# a=comment \\\r\njaas=new\r\nkept = \\\r\n  jaas=1\r\nlast 1\nrule=\\\\w\\u00e9\r\n");
    }

    @Test
    void keepsModeOwnerAndSymlink() throws IOException {
        Path managed = Files.writeString(root.resolve("managed"), "a=1\n");
        chmod(managed, "rw-r-----");
        if (Files.getAttribute(managed, "unix:uid").equals(0)) {
            Files.setAttribute(managed, "unix:uid", 4711);
            Files.setAttribute(managed, "unix:gid", 4712);
        }
        Map<String, Object> before = Files.readAttributes(managed, "unix:uid,gid,mode");
        Files.createSymbolicLink(host.config(), managed);
        CommandLifecycle lifecycle = host.lifecycle();

        lifecycle.keepSettings(FENCE, 1, "before");
        lifecycle.applyConfig(FENCE, 1, SECRET);
        assertThat(managed).hasContent("a=1\nssl.key.password=hunter2");
        assertThat(lifecycle.restoreSettings(FENCE, 1, "before")).isTrue();

        assertThat(host.config()).isSymbolicLink();
        assertThat(managed).hasContent("a=1");
        assertThat(Files.readAttributes(managed, "unix:uid,gid,mode")).isEqualTo(before);
        assertThat(mode(root.resolve("state/settings/before"))).isEqualTo("rw-------");
    }

    @Test
    void listsReferencesWithoutTheTextAroundThem() throws IOException {
        Files.writeString(host.config(), "a=${file:/site:a}\nb=password=hunter2 ${env:B}\nc=1\nd=${env:D}\n");

        assertThat(host.lifecycle().references(1, Set.of("a", "b", "c")).value())
                .contains(Map.of("a", "${file:/site:a}", "b", "[hidden]"));
    }

    @Test
    void keepsAHardLink() throws IOException {
        Files.writeString(host.config(), "a=a long value\n");
        Path other = Files.createLink(root.resolve("other"), host.config());

        host.lifecycle().applyConfig(FENCE, 1, ConfigChange.setting("a", "b"));

        assertThat(other).hasContent("a=b");
    }

    @Test
    void neverHasACopyThatOthersCanReadOrASecretInAnArgument() throws IOException {
        chmod(Files.writeString(host.config(), "a=1\n"), "rw-------");
        for (String tool : Set.of("awk", "cmp", "mv")) {
            host.program(
                    "bin/" + tool,
                    "{ echo \"$@\"; find " + quoted(root)
                            + " -name 'server.properties*' -perm /077 -printf EXPOSED; } >>" + quoted(root)
                            + "/seen\nPATH=${PATH#*:} exec " + tool + " \"$@\"");
        }

        host.lifecycle().applyConfig(FENCE, 1, SECRET);

        assertThat(root.resolve("seen")).content().contains("server.properties").doesNotContain("EXPOSED", "hunter2");
        assertThat(host.run("hunter2\n", "configure", "run/1").output())
                .contains("line 1")
                .doesNotContain("hunter2");
        assertThat(root).isDirectoryNotContaining("glob:**/server.properties.*");
    }

    @Test
    void addsNoSecretToAFileThatEveryoneCanRead() throws IOException {
        // The temporary directory is private, and its parents may be too.
        host.program("bin/stat", "case $2 in 0%a) echo 0755 ;; *) PATH=${PATH#*:} exec stat \"$@\" ;; esac");
        Files.writeString(host.config(), "old.password=there\n");
        CommandLifecycle lifecycle = host.lifecycle();

        assertThatExceptionOfType(LifecycleException.class)
                .isThrownBy(() -> lifecycle.applyConfig(FENCE, 1, SECRET))
                .withMessageContainingAll("ssl.key.password", "chmod o-r")
                .withMessageNotContaining("hunter2");
        assertThat(host.config()).hasContent("old.password=there");

        Map<String, String> harmless = Map.of("old.password", "there", "new.password", "${file:/etc/x:y}", "a", "1");
        lifecycle.applyConfig(FENCE, 1, ConfigChange.of(harmless, Set.of()));
        assertThat(host.config()).content().contains("a=1");
    }

    @Test
    void reportsAFileThatEveryoneCanReadWithTheKeysOfItsSecrets() throws IOException {
        assertThat(limits().worldReadableFile()).as("no file").isEmpty();
        chmod(Files.writeString(host.config(), "old.password=hunter2\nb.password=${env:B}\na=1\n"), "rw-r-----");
        assertThat(limits().worldReadableFile()).isEmpty();

        host.program("bin/stat", "case $2 in 0%a) echo 0755 ;; *) PATH=${PATH#*:} exec stat \"$@\" ;; esac");
        assertThat(limits().worldReadableFile().orElseThrow()).endsWith("/server.properties");
        assertThat(limits().exposedSecretKeys()).containsExactly("old.password");
        assertThat(host.run("", "status").output()).doesNotContain("hunter2");

        Files.writeString(root.resolve("template"), "a=1\n");
        host.set("TEMPLATE", root + "/template");
        assertThat(limits().worldReadableFile().orElseThrow()).endsWith("/template");
    }

    @Test
    void refusesExactlyTheSecretsThatAPlanPredicts() throws IOException {
        host.program("bin/stat", "case $2 in 0%a) echo 0755 ;; *) PATH=${PATH#*:} exec stat \"$@\" ;; esac");
        for (String key : Set.of("ssl.keystore.key", "a.apiKey", "a.token.file", "a.sasl.jaas.config")) {
            for (String value : Set.of("", "true", "hunter2", "M required Password=x;", "M password=${env:A};")) {
                Files.writeString(host.config(), "a=1\n");

                assertThat(host.run("set " + key + "=" + value + "\n", "configure", "run/1")
                                .output()
                                .contains("chmod o-r"))
                        .as(key + "=" + value)
                        .isEqualTo(SecretWrites.isSecret(key, value));
            }
        }
    }

    private HostLimits limits() {
        return host.lifecycle().hostLimits(1).value().orElseThrow();
    }

    @Test
    void agreesWithTheLibraryOnWhatIsSecret() throws IOException {
        host.program("bin/stat", "case $2 in 0%a) echo 0755 ;; *) PATH=${PATH#*:} exec stat \"$@\" ;; esac");
        Files.writeString(host.config(), "a=1\n");

        for (String key : Set.of(
                "sasl.oauthbearer.assertion.private.key.passphrase",
                "reporter.basic.auth.user.info",
                "reporter.apiKey")) {
            assertThat(SecretKeys.isKnownSecret(key, "hunter2")).as(key).isTrue();
            assertThat(host.run("set " + key + "=hunter2\n", "configure", "run/1")
                            .output())
                    .contains("chmod o-r");
        }
        Map<String, String> harmless = Map.of(
                "delegation.token.max.lifetime.ms",
                "1000",
                "sasl.oauthbearer.assertion.private.key.file",
                "/etc/key.pem",
                "reporter.useToken",
                "true");
        host.lifecycle().applyConfig(FENCE, 1, ConfigChange.of(harmless, Set.of()));

        assertThat(host.config()).content().contains(harmless.keySet()).doesNotContain("hunter2");
    }

    @Test
    void refusesAnInvalidOwnerOrName() throws IOException {
        Files.writeString(host.config(), "a=1\n");

        assertThat(host.run("set a=2\n", "configure", "run/x").output()).contains("invalid owner");
        assertThat(host.run("", "keep", "../x", "run/1").output()).contains("invalid name");
        assertThat(host.config()).hasContent("a=1");
    }

    @Test
    void readsTheClusterIdFromTheLogDirectories() throws IOException {
        Files.writeString(
                host.config(),
                "log.dir=/unused\nlog.dirs : " + host.escapedRoot() + "/new, \\\n  " + host.escapedRoot() + "/data\n");
        assertThat(host.lifecycle().clusterId(1).value()).isEmpty();

        Files.writeString(Files.createDirectory(root.resolve("data")).resolve("meta.properties"), "cluster.id=one\n");
        assertThat(host.lifecycle().clusterId(1).value()).contains("one");

        Files.writeString(Files.createDirectory(root.resolve("new")).resolve("meta.properties"), "cluster.id=two\n");
        assertThat(host.lifecycle().clusterId(1).value()).as("they disagree").isEmpty();
    }

    @Test
    void reportsTheHighestStorageVersionOfTheDataDirectories() throws IOException {
        String directory = host.escapedRoot();
        Files.writeString(
                host.config(),
                "metadata.log.dir=" + directory + "/metadata\nlog.dirs=" + directory + "/new, " + directory
                        + "/data\n");
        Files.writeString(Files.createDirectory(root.resolve("metadata")).resolve("meta.properties"), "version=1\n");
        Path data = Files.createDirectory(root.resolve("data")).resolve("meta.properties");
        Files.writeString(data, "version=0\n");
        assertThat(host.lifecycle().storageVersion(1).value())
                .as("one is unreadable")
                .isEmpty();

        Files.writeString(data, "version=1\n");
        assertThat(host.lifecycle().storageVersion(1).value()).contains(1);

        Files.writeString(Files.createDirectory(root.resolve("new")).resolve("meta.properties"), "version=0\n");
        assertThat(host.lifecycle().storageVersion(1).value()).contains(1);

        Files.writeString(data, "version=0\n");
        assertThat(host.lifecycle().storageVersion(1).value()).contains(0);
    }

    @Test
    void aControllerWithoutAMetadataLogIsReportedEvenIfItIsFormatted() throws IOException {
        Files.writeString(host.config(), "log.dirs=" + host.escapedRoot() + "/data\n");
        assertThat(host.lifecycle().clusterId(1).gaps())
                .as("a broker")
                .extracting(Gap::category)
                .containsExactly(Gap.Category.UNSUPPORTED);

        Files.writeString(host.config(), "process.roles=controller\nlog.dirs=" + host.escapedRoot() + "/data\n");
        assertThat(host.lifecycle().clusterId(1).gaps())
                .extracting(Gap::category)
                .containsExactly(Gap.Category.FAILED);

        Path log = Files.createDirectories(root.resolve("data/__cluster_metadata-0"));
        Files.writeString(root.resolve("data/meta.properties"), "cluster.id=one\n");
        Files.writeString(log.resolve("00000000000000000000-0000000000.checkpoint"), "voters");
        Path segment = Files.createFile(log.resolve("00000000000000000000.log"));
        assertThat(host.lifecycle().clusterId(1).value()).contains("one");
        assertThat(host.lifecycle().clusterId(1).gaps())
                .extracting(Gap::category)
                .containsExactly(Gap.Category.FAILED);

        Files.writeString(segment, "records");
        assertThat(host.lifecycle().clusterId(1).gaps()).isEmpty();
    }

    private static void chmod(Path file, String mode) throws IOException {
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }
}
