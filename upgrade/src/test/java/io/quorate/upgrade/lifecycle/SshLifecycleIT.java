// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import static io.quorate.upgrade.lifecycle.LocalKafka.CLUSTER;
import static io.quorate.upgrade.lifecycle.LocalKafka.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quorate.Quorate;
import io.quorate.architecture.ReleasedFile;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.execute.UpgradeExecution;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.journal.UpgradeJournal;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.version.KafkaVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The one-call set-up through a real {@code ssh} and {@code sshd}. */
@EnabledOnOs(OS.LINUX)
class SshLifecycleIT {
    private static final Fence FENCE = new Fence("set-up", 1);
    private static final KafkaVersion OLD = KafkaVersion.of("4.3.0");
    private static final KafkaVersion NEW = KafkaVersion.of("4.3.1");
    private static final UpgradeRequest REQUEST = UpgradeRequest.to(NEW)
            .policy(LocalKafka.ONE_VOTER)
            .change(ConfigChange.of(Map.of("num.io.threads", "3"), Set.of("background.threads")))
            .build();

    @TempDir
    private Path root;

    @Test
    @Tag("full")
    void upgradesABrokerThatAShellStarts() throws Exception {
        ScriptHost host = new ScriptHost(root, ScriptHost.CURRENT_SCRIPT);
        try (LoopbackSshd sshd = sshd()) {
            String broker = formatBroker(host);
            CommandLifecycle nodes =
                    sshd.client().script(host.launcher().toString()).build();
            UpgradeJournal journal = new MemoryUpgradeJournal();
            journal.open(CLUSTER).close(); // uses up the token of the set-up
            nodes.start(FENCE, 1);
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker))) {
                LocalKafka.awaitBroker(admin);
                NodeStatus before = nodes.status(1);
                Upgrades upgrades = Upgrades.of(Quorate.using(admin), nodes, journal);
                assertThat(nodes.clusterId(1).value()).contains(CLUSTER);
                assertThat(nodes.latestMetadataSnapshot(1).gaps()).isEmpty();
                assertThat(upgrades.plan(REQUEST).preflight().blocking().toString())
                        .contains("HOSTS", "4.3.1 cannot be installed on node 1");

                unpack(host, NEW);
                Files.delete(root.resolve("state/started")); // as with systemd, only the process can tell
                assertThat(nodes.status(1).version())
                        .as("although the symlink has been moved")
                        .contains(OLD);
                assertUnreadableHostsBlock(admin, sshd);
                assertOldScriptBlocks(admin, sshd);

                UpgradePlan plan = upgrades.plan(REQUEST);
                assertThat(nodes.metric(1, "kafka.server:type=KafkaServer,name=BrokerState", "Value")
                                .value())
                        .contains(3.0);
                assertThat(nodes.metrics(1, "kafka.network:name=DeprecatedRequestsPerSec,*", "Count")
                                .value())
                        .as("JmxTool fails if no MBean matches")
                        .contains(Map.of());
                assertThat(nodes.javaVersion(1).value())
                        .contains(Runtime.version().feature());
                assertThat(nodes.status(1)).as("reading changes nothing").isEqualTo(before);
                try (UpgradeExecution run = upgrades.start(plan)) {
                    run.await(SOON).requireSuccess();
                }
                assertThat(nodes.status(1).version()).contains(NEW);
                assertThat(root.resolve("server.log")).content().contains("Kafka version: 4.3.1");
                assertThat(LocalKafka.setting(admin, "num.io.threads")).isEqualTo("3");
                assertThat(LocalKafka.setting(admin, "background.threads"))
                        .as("the default")
                        .isEqualTo("10");
                assertThat(nodes.loggedErrors(1).gaps()).isEmpty();
                assertThat(nodes.serverLog(1).orElse(List.of()))
                        .as("where the last start begins")
                        .anyMatch(line -> line.contains("Log4jControllerRegistration"))
                        .noneMatch(line -> line.contains("Kafka Server started"));
                assertThatExceptionOfType(FencedException.class)
                        .as("also for a lifecycle that has not seen the run")
                        .isThrownBy(() -> sshd.client()
                                .script(host.launcher().toString())
                                .build()
                                .install(FENCE, 1, OLD));
            }
        } finally {
            host.killNode();
        }
    }

    private void assertOldScriptBlocks(Admin admin, LoopbackSshd sshd) throws IOException {
        ScriptHost old = new ScriptHost(
                root.resolve("old"), ReleasedFile.of("6597e731/quorate-node").path());
        Path calls = root.resolve("old/calls");
        old.program("quorate-node", "echo $1 >>" + ScriptHost.quoted(calls) + "\n" + Files.readString(old.launcher()));
        CommandLifecycle nodes = sshd.client().script(old.launcher().toString()).build();

        UpgradePlan plan = Upgrades.of(Quorate.using(admin), nodes, new MemoryUpgradeJournal())
                .plan(REQUEST);

        assertThat(plan.isExecutable()).isFalse();
        assertThat(plan.describe()).contains("node 1 cannot be used: its quorate-node is too old", "install -m 755");
        assertThat(Files.readAllLines(calls)).containsOnly("status");
    }

    private void assertUnreadableHostsBlock(Admin admin, LoopbackSshd sshd) {
        Map<String, BrokerLifecycle> wrong = Map.of(
                "exit code 127", sshd.client().script(root + "/missing").build(),
                "Unknown node 1", CommandLifecycle.overSsh(Map.of()));
        wrong.forEach((why, nodes) -> assertThat(Upgrades.of(Quorate.using(admin), nodes, new MemoryUpgradeJournal())
                        .plan(REQUEST)
                        .preflight()
                        .blocking()
                        .toString())
                .contains("the status of node 1 is unknown", why));
    }

    @Test
    void keepsAndRestoresSettingsThroughSudo() throws IOException {
        ScriptHost host = new ScriptHost(root, ScriptHost.CURRENT_SCRIPT);
        host.program("bin/sudo", "echo \"$@\" >>" + root + "/sudo.log; shift 2; exec \"$@\"");
        Files.writeString(host.config(), "a=1\n");
        try (LoopbackSshd sshd = sshd()) {
            CommandLifecycle nodes =
                    sshd.client().sudo().script(host.launcher().toString()).build();

            assertThat(nodes.restoreSettings(FENCE, 1, "before")).isFalse();
            nodes.keepSettings(FENCE, 1, "before");
            nodes.applyConfig(FENCE, 1, ConfigChange.setting("ssl.key.password", "hunter2 $(x)"));
            assertThat(host.config()).hasContent("a=1\nssl.key.password=hunter2 $(x)");
            assertThat(nodes.restoreSettings(FENCE, 1, "before")).isTrue();

            assertThat(host.config()).hasContent("a=1");
            assertThat(nodes.migrationObstacle()).isEmpty();
            assertThat(root.resolve("sudo.log")).content().contains("configure").doesNotContain("hunter2");
        }
    }

    @Test
    void failsWithoutAPromptIfTheHostKeyIsUnknown() throws IOException {
        try (LoopbackSshd sshd = sshd()) {
            CommandLifecycle nodes =
                    sshd.client().option("UserKnownHostsFile", "/dev/null").build();

            assertThat(nodes.status(1).describe()).contains("UNKNOWN", "Host key verification failed");
        }
    }

    @Test
    void refusesTheFirstScriptUnderAnyName() throws IOException {
        ScriptHost host =
                new ScriptHost(root, ReleasedFile.of("76c3d39/quorate-node").path());
        Path renamed = Files.move(host.launcher(), root.resolve("kafka-control"));
        try (LoopbackSshd sshd = sshd()) {
            CommandLifecycle nodes = sshd.client().script(renamed.toString()).build();

            assertThat(nodes.hostLimits(1).orElseThrow().refusal().orElseThrow())
                    .contains("found no version");
        }
    }

    private LoopbackSshd sshd() throws IOException {
        return new LoopbackSshd(root.resolve("ssh"), root.resolve("bin"));
    }

    /** Returns the address of the broker. */
    private String formatBroker(ScriptHost host) throws IOException {
        String broker = "127.0.0.1:" + LocalKafka.freePort(8_000, 9_000);
        String controller = "127.0.0.1:" + LocalKafka.freePort(19_000, 20_000);
        Files.write(
                host.config(),
                List.of(
                        "node.id=1",
                        "process.roles=broker,controller",
                        "listeners=PLAINTEXT://" + broker + ",CONTROLLER://" + controller,
                        "controller.listener.names=CONTROLLER",
                        "controller.quorum.voters=1@" + controller,
                        "log.cleaner.dedupe.buffer.size=2097152",
                        "background.threads=4",
                        "log.dirs=" + root.resolve("data")));
        unpack(host, OLD);
        host.set(
                "RUN",
                host.program("wrapper", "sh " + root + "/current/run kafka.Kafka " + host.config() + "\nexit")
                        .toString());
        host.set("JMX", "sh " + root + "/current/run org.apache.kafka.tools.JmxTool");
        LocalKafka.format(OLD, host.config());
        return broker;
    }

    private static void unpack(ScriptHost host, KafkaVersion version) throws IOException {
        String name = "kafka_2.13-" + version;
        host.program(name + "/run", "exec " + String.join(" ", LocalKafka.command(version)) + " \"$@\"");
        host.link(name);
    }
}
