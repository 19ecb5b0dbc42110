// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.guides;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Await;
import io.quorate.upgrade.lifecycle.CommandLifecycle;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.Fence;
import io.quorate.upgrade.lifecycle.HostLimits;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.lifecycle.StopMode;
import io.quorate.upgrade.lifecycle.StopRequest;
import io.quorate.upgrade.version.KafkaVersion;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The node script with each kind of unit in the resource {@code hosts/units}. {@link HostsIT} runs this program. */
final class SupportedUnits {
    private static final Fence FENCE = new Fence("run", 1);
    private static final String STATE = "kafka.server:type=KafkaServer,name=BrokerState";

    private SupportedUnits() {}

    public static void main(String[] arguments) throws Exception {
        Operator.installNodeScript(1);
        Operator.on(1, "bash units");
        readsWithoutHarmAndRestartsInAControlledWay("wrapped");
        readsWithoutHarmAndRestartsInAControlledWay("forking");
        seesACrashWhileTheUnitWaitsToRestartAndStartsItAgain();
        takesALinkedConfigurationToTheNextRelease();
        refusesAUnitThatWouldKillKafka();
    }

    private static void readsWithoutHarmAndRestartsInAControlledWay(String unit) throws Exception {
        CommandLifecycle nodes = started(unit);
        assertThat(nodes.metric(1, STATE, "Value").gaps().toString()).contains("there is no jcmd");
        HostLimits limits = nodes.hostLimits(1).value().orElseThrow();
        assertThat(limits.obstacles()).isEmpty();
        assertThat(limits.settingObstacle("b").orElseThrow()).contains("--override b");

        stop(nodes);
        nodes.applyConfig(FENCE, 1, ConfigChange.setting("a", "2"));
        nodes.start(FENCE, 1);

        awaitLog(nodes, "started with {a=2}");
        assertThat(log(nodes)).containsSequence("started with {a=1}", "controlled shutdown");
    }

    private static void seesACrashWhileTheUnitWaitsToRestartAndStartsItAgain() throws Exception {
        CommandLifecycle nodes = started("restarting");
        stop(nodes);
        nodes.applyConfig(FENCE, 1, ConfigChange.setting("crash", "true"));
        nodes.start(FENCE, 1);

        Await.until(() -> assertThat(nodes.status(1)).matches(NodeStatus::isStopped));
        assertThat(nodes.status(1).describe()).contains("exit code 1", "waits to start it again");

        nodes.applyConfig(FENCE, 1, ConfigChange.of(Map.of("a", "2"), Set.of("crash")));
        nodes.start(FENCE, 1);
        awaitLog(nodes, "started with {a=2}");
    }

    private static void takesALinkedConfigurationToTheNextRelease() throws Exception {
        CommandLifecycle nodes = started("linked");
        stop(nodes);
        nodes.install(FENCE, 1, KafkaVersion.of("4.3.1"));
        assertThat(nodes.status(1).version()).contains(KafkaVersion.of("4.3.1"));
        nodes.start(FENCE, 1);

        Await.until(() ->
                assertThat(log(nodes)).filteredOn("started with {a=1}"::equals).hasSize(2));
    }

    private static void refusesAUnitThatWouldKillKafka() throws Exception {
        assertThat(started("mixed").hostLimits(1).value().orElseThrow().obstacles())
                .singleElement()
                .asString()
                .contains("KillMode=mixed");
    }

    private static CommandLifecycle started(String unit) throws Exception {
        CommandLifecycle nodes = CommandLifecycle.sshBuilder(Map.of(1, "kafka-1"))
                .sudo()
                .script("/usr/local/bin/node-" + unit)
                .build();
        awaitLog(nodes, "started with {a=1}");
        return nodes;
    }

    private static void stop(CommandLifecycle nodes) {
        nodes.stop(
                FENCE, 1, new StopRequest(nodes.status(1).startId().orElseThrow(), StopMode.CONTROLLED, Await.LIMIT));
    }

    private static void awaitLog(CommandLifecycle nodes, String line) throws Exception {
        Await.until(() -> assertThat(log(nodes)).contains(line));
    }

    private static List<String> log(CommandLifecycle nodes) {
        return nodes.serverLog(1).orElse(List.of());
    }
}
