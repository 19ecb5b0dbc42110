// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import static io.quorate.topology.ObservedPredecessorTest.running;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.deploy.ComposeFile;
import io.quorate.deploy.KubernetesManifests;
import io.quorate.deploy.ServerProperties;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What the files and texts of a topology provide for lost disks and machines. */
class FoundingTest {
    private static final String AUTO_JOIN = "controller.quorum.auto.join.enable";

    private final ClusterTopology dynamic = ClusterTopology.builder("q1Sh-9_ISia_zwGINzRvyQ")
            .release("4.2.0")
            .quorum(QuorumKind.DYNAMIC)
            .combined(1, 2, 3)
            .brokers(4)
            .build();
    private final ClusterTopology fixed =
            dynamic.toBuilder().quorum(QuorumKind.STATIC).build();

    @Test
    void onlyTheControllersOfADynamicQuorumJoinByThemselvesFromKafka42() {
        assertThat(dynamic.nodeProperties(1)).containsEntry(AUTO_JOIN, "true");
        assertThat(with(AUTO_JOIN, "false").nodeProperties(1)).containsEntry(AUTO_JOIN, "false");
        assertThat(List.of(
                        dynamic.nodeProperties(4),
                        with(AUTO_JOIN, "true").nodeProperties(4),
                        dynamic.withRelease("4.1.1").nodeProperties(1),
                        fixed.nodeProperties(1)))
                .noneMatch(file -> file.containsKey(AUTO_JOIN));
    }

    @Test
    void aMissingAutoJoinWaitsForAnotherRestartUnlessItIsDeclared() {
        ClusterTopology old = running(dynamic, Map.of(AUTO_JOIN, ""), Set.of());

        assertThat(dynamic.changeFrom(old).steps()).isEmpty();
        assertThat(with("num.io.threads", "9").changeFrom(old).newSettings(1))
                .containsOnlyKeys("num.io.threads", AUTO_JOIN);
        assertThat(with(AUTO_JOIN, "true").changeFrom(old).steps()).hasToString("[RESTART [1, 2, 3]]");
        assertThat(with(AUTO_JOIN, "false").changeFrom(dynamic).newSettings(1)).containsEntry(AUTO_JOIN, "false");
    }

    @Test
    void aControllerGetsAutoJoinOnlyOnceItVotesOrIfThatIsDeclared() {
        ClusterTopology five = dynamic.toBuilder().combined(5).controllers(6).build();
        TopologyChange growth = five.changeFrom(running(dynamic, Map.of(), Set.of()));
        TopologyChange halfway = five.changeFrom(running(growth.topology(), Map.of(), Set.of()));
        TopologyChange last = five.changeFrom(growth.topology());

        for (TopologyChange change : List.of(growth, halfway)) {
            assertThat(five.nodes().keySet())
                    .filteredOn(id -> change.topology().nodeProperties(id).containsKey(AUTO_JOIN))
                    .containsExactly(1, 2, 3);
            assertThat(change.describe()).contains("changeFrom again");
        }
        assertThat(last.steps()).isEmpty();
        assertThat(last.describe()).doesNotContain("changeFrom again");
        assertThat(last.topology().nodeProperties(6)).containsEntry(AUTO_JOIN, "true");
        assertThat(five.toBuilder()
                        .property(AUTO_JOIN, "true")
                        .build()
                        .changeFrom(dynamic)
                        .topology()
                        .nodeProperties(5))
                .containsEntry(AUTO_JOIN, "true");
    }

    @Test
    void theLastFilesChangeNoStatefulSet() {
        ClusterTopology five = dynamic.toBuilder().combined(5, 6).build();
        ClusterTopology first = five.changeFrom(dynamic).topology();

        assertThat(statefulSets(five.changeFrom(first).topology())).hasSize(4).isEqualTo(statefulSets(first));
    }

    private static List<String> statefulSets(ClusterTopology topology) {
        return KubernetesManifests.builder(topology).build().files().stream()
                .flatMap(file -> List.of(file.content().split("\n---", -1)).stream())
                .filter(document -> document.contains("podManagementPolicy"))
                .toList();
    }

    @Test
    void theTextsSayToReplaceTheFoundingFiles() {
        TopologyChange change = dynamic.changeFrom(running(dynamic, Map.of(), Set.of()));

        assertThat(List.of(
                        dynamic.describe(),
                        change.describe(),
                        ServerProperties.file(dynamic, 1),
                        ComposeFile.of(dynamic).getFirst().content()))
                .allMatch(text -> text.contains("format command"));
        assertThat(List.of(dynamic.failureTolerance().table(), change.describe()))
                .as("the gate of Compose, and its limit")
                .allSatisfy(text -> assertThat(text).contains("Compose", "mark"));
        assertThat(ServerProperties.file(change.topology(), 1)).doesNotContain("format command");
        assertThat(KubernetesManifests.builder(dynamic.changeFrom(dynamic).topology())
                        .build()
                        .files())
                .noneMatch(file -> file.content().contains(" --initial-controllers"));
        assertThat(fixed.changeFrom(fixed).describe()).doesNotContain("format command");
        assertThat(fixed.failureTolerance().table()).contains("lets an empty disk vote");
        assertThat(ClusterTopology.builder(fixed.clusterId())
                        .combined(1)
                        .durability(Durability.of(1, 1))
                        .build()
                        .failureTolerance()
                        .table())
                .doesNotContain("empty disk");
    }

    @Test
    void aLostMachineIsNotToldToRestart() {
        assertRemedy(dynamic, 3, "start it, restore its vote with a durability plan");
        assertRemedy(dynamic, 4, "start it, and then declare");
        assertRemedy(fixed, 3, "the same address");
    }

    @Test
    void onlyPodsThatRetireNeedEvictionsForbidden() {
        ClusterTopology pods = running(dynamic.inPods("kafka"), Map.of(), Set.of());

        assertThat(dynamic.withoutBroker(4).changeFrom(pods).describe()).contains("forbidEvictions()");
        assertThat(dynamic.changeFrom(pods).describe()).doesNotContain("forbidEvictions()");
    }

    private static void assertRemedy(ClusterTopology topology, int lost, String words) {
        Predecessor all = Predecessor.of(topology);
        Predecessor before = new Predecessor(
                all.clusterId(),
                Optional.empty(),
                all.release(),
                all.quorum(),
                all.nodes(),
                all.voters(),
                Set.of(lost),
                all.replicas());
        ClusterTopology moved = topology.withoutBroker(lost)
                .withBrokers(topology.node(lost).toBuilder().host("spare").build());

        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> assertThat(TopologyChange.between(before, moved)).isNull())
                .withMessageContaining(words)
                .withMessageNotContaining("restart");
    }

    private ClusterTopology with(String key, String value) {
        return dynamic.toBuilder().property(key, value).build();
    }
}
