// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.entry;

import io.quorate.deploy.StorageFormat;
import io.quorate.topology.TopologyChange.Action;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Test;

/** Changes from a declared predecessor. Each refusal stands beside the way that it recommends. */
class TopologyChangeTest {
    private static final String ID = "q1Sh-9_ISia_zwGINzRvyQ";

    private final ClusterTopology one = dynamic().combined(1).build();
    private final ClusterTopology three = dynamic().combined(1, 2, 3).build();

    private static ClusterTopologyBuilder dynamic() {
        return fixed("4.4.0").quorum(QuorumKind.DYNAMIC);
    }

    private static ClusterTopologyBuilder fixed(String release) {
        return ClusterTopology.builder(ID).release(release);
    }

    private static String steps(ClusterTopologyBuilder after, ClusterTopology before) {
        return after.build().changeFrom(before).steps().toString();
    }

    private static void assertRefused(ClusterTopologyBuilder after, ClusterTopology before, String... words) {
        ClusterTopology declared = after.build();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> declared.changeFrom(before))
                .withMessageContainingAll(words);
    }

    private static Map<Integer, String> racks(ClusterTopology topology) {
        return topology.nodes().values().stream()
                .collect(Collectors.toMap(
                        TopologyNode::nodeId, node -> node.rack().orElse("")));
    }

    @Test
    void noNodeOfAChangeCanFoundAQuorum() {
        TopologyChange change = three.changeFrom(one);

        assertThat(change.steps()).hasToString("[START [2, 3], MAKE_DURABLE [2, 3], RESTART [1]]");
        assertThat(change.warnings()).isEmpty();
        for (ClusterTopology files :
                List.of(change.topology(), change.topology().inPods("kafka"))) {
            assertThat(files.nodes().keySet()).allSatisfy(id -> {
                assertThat(StorageFormat.of(files, id, "f").arguments())
                        .contains("--no-initial-controllers")
                        .doesNotContain("--initial-controllers");
                assertThat(files.nodeProperties(id)).doesNotContainKey("controller.quorum.voters");
            });
        }
        assertThat(StorageFormat.of(three, 2, "f").arguments()).contains("--initial-controllers");
    }

    @Test
    void anUnchangedTopologyHasNoSteps() {
        ClusterTopology grown = three.changeFrom(one).topology();

        assertThat(three.changeFrom(three).steps()).isEmpty();
        assertThat(three.changeFrom(grown).steps()).isEmpty();
        assertThat(three.changeFrom(grown).topology().podNames()).isEqualTo(grown.podNames());
    }

    @Test
    void derivedDurabilityGrowsWithTheClusterAndDeclaredDurabilityStays() {
        assertThat(one.toBuilder()
                        .combined(2, 3)
                        .build()
                        .changeFrom(one)
                        .topology()
                        .durability())
                .isEqualTo(three.durability());
        assertThat(dynamic()
                        .combined(1, 2, 3)
                        .durability(one.durability())
                        .build()
                        .changeFrom(one)
                        .topology()
                        .durability())
                .isEqualTo(one.durability());
    }

    @Test
    void remainingNodesKeepTheirRacksAndPodsWhereverTheyStandInTheList() {
        ClusterTopology before = dynamic()
                .controllers(1, 2, 3)
                .brokers(11, 12, 13, 14)
                .spreadOver("a", "b", "c")
                .build();

        TopologyChange change = dynamic()
                .controllers(1, 2, 3)
                .brokers(10, 11, 13, 14)
                .spreadOver("a", "b", "c")
                .build()
                .changeFrom(before);

        assertThat(racks(change.topology())).contains(entry(11, "a"), entry(13, "c"), entry(14, "a"), entry(10, "b"));
        assertThat(change.topology().podNames())
                .contains(
                        entry(11, "kafka-broker-a-0"),
                        entry(14, "kafka-broker-a-1"),
                        entry(13, "kafka-broker-c-0"),
                        entry(10, "kafka-broker-b-id10-0"));
        assertThat(change.steps()).hasToString("[START [10], DECOMMISSION [12], RETIRE [12]]");
    }

    @Test
    void anAddedBrokerIsFilledAndRestartsNobody() {
        assertThat(steps(three.toBuilder().brokers(4), three)).isEqualTo("[START [4], FILL [4]]");
    }

    @Test
    void aRetiredVoterStopsAfterItsReplicasHaveMoved() {
        TopologyChange change = dynamic().combined(2, 3, 4).build().changeFrom(three);

        assertThat(change.steps()).hasToString("[START [4], DECOMMISSION [1], RETIRE [1], RESTART [2, 3]]");
        assertThat(change.nodes(Action.RESTART)).containsExactly(2, 3);
        assertThat(change.describe()).contains(".retire(Set.of(1))", "finalization of the next upgrade");
    }

    @Test
    void thePolicyNamesTheEndpointsOfDedicatedControllers() {
        ClusterTopology before = dynamic().controllers(1).brokers(11, 12, 13).build();

        assertThat(before.toBuilder()
                        .controllers(2, 3)
                        .build()
                        .changeFrom(before)
                        .describe())
                .contains(
                        ".controllerEndpoint(3, new ControllerEndpoint(\"CONTROLLER\", new Endpoint(\"kafka-3\", 9093)))");
    }

    @Test
    void aStaticQuorumIsMadeDynamicFirstWhereTheReleaseCan() {
        ClusterTopology before = fixed("4.1.0").combined(1).build();

        assertRefused(fixed("4.1.0").combined(1, 2, 3), before, "static quorum", "quorum(QuorumKind.DYNAMIC)");
        assertThat(steps(fixed("4.1.0").quorum(QuorumKind.DYNAMIC).combined(1, 2, 3), before))
                .startsWith("[MAKE_QUORUM_DYNAMIC [1], START [2, 3]");
        assertRefused(fixed("4.4.0").combined(1), one, "cannot become static again");
    }

    @Test
    void anOlderStaticQuorumGainsOnlyBrokers() {
        ClusterTopology before = fixed("4.0.1").combined(1).build();

        assertRefused(fixed("4.0.1").combined(1, 2, 3), before, "add brokers only");
        assertRefused(fixed("4.0.1").quorum(QuorumKind.DYNAMIC).combined(1, 2, 3), before, "add brokers only");
        assertThat(fixed("4.0.1")
                        .combined(1)
                        .brokers(2, 3)
                        .build()
                        .changeFrom(before)
                        .describe())
                .contains(".controllers(1)", "MAY_BE_LOST");
    }

    @Test
    void theQuorumKeepsAnOddMajorityAndOneOfItsVoters() {
        assertRefused(dynamic().combined(1, 2), one, "odd number", "further nodes as brokers");
        assertThat(steps(dynamic().combined(1).brokers(2), one)).startsWith("[START [2]");
        assertRefused(dynamic().combined(4, 5, 6), three, "keep one of them");
        assertThat(steps(dynamic().combined(3, 4, 5), three)).contains("RETIRE [1], RETIRE [2]");
        assertRefused(dynamic().combined(1).brokers(4, 5), three, "lose its majority");
    }

    @Test
    void aRemainingNodeKeepsItsRolesRackAddressAndData() {
        ClusterTopology before = dynamic()
                .combined(1)
                .node(TopologyNode.broker(2).rack("a").build())
                .build();

        assertRefused(dynamic().combined(1, 2, 3), before, "node 2 would change its roles");
        assertRefused(second(TopologyNode.broker(2).rack("b")), before, "is in rack a, not in b");
        assertRefused(second(TopologyNode.broker(2).rack("a").host("other")), before, "kafka-2:9092");
        assertRefused(second(TopologyNode.broker(2).rack("a").logDir("/other")), before, "log.dirs=/other");
        assertRefused(
                second(TopologyNode.broker(3).rack("a").host("kafka-2")), before, "address kafka-2:9092 of node 2");
        assertThat(steps(second(TopologyNode.broker(3).rack("b").logDir("/other")), before))
                .isEqualTo("[START [3], DECOMMISSION [2], RETIRE [2]]");
    }

    private static ClusterTopologyBuilder second(TopologyNode.Builder node) {
        return dynamic().combined(1).node(node.build());
    }

    @Test
    void aNodeMayGetItsFirstRackAndIsWarnedIfThatWasDealtOut() {
        assertThat(three.toBuilder()
                        .spreadOver("a", "b", "c")
                        .build()
                        .changeFrom(one)
                        .warnings())
                .singleElement()
                .asString()
                .contains("Node 1", "puts it into a");
        TopologyChange named = dynamic()
                .node(TopologyNode.combined(1).rack("a").build())
                .build()
                .changeFrom(one);
        assertThat(named.warnings()).isEmpty();
        assertThat(named.describe()).contains("That changes broker.rack.");
    }

    @Test
    void aNodeOnLoopbackGainsOnlyNodesOnLoopback() {
        ClusterTopology local = dynamic()
                .node(TopologyNode.combined(1).host("localhost").build())
                .build();

        assertRefused(local.toBuilder().brokers(2), local, "could not reach node 1 at localhost:9093");
        assertThat(steps(
                        local.toBuilder()
                                .node(TopologyNode.broker(2).host("127.0.0.2").build()),
                        local))
                .startsWith("[START [2]");
    }

    @Test
    void aRetentionThatIsLeftOutIsAWarningAndPartOfTheRestart() {
        ClusterTopology forever =
                one.toBuilder().property("log.retention.hours", "-1").build();

        assertThat(one.changeFrom(forever).describe()).contains("retention.ms=-1", "may delete records");
        assertThat(one.changeFrom(forever).removedSettings(1)).containsExactly("log.retention.hours");
        assertThat(forever.changeFrom(one).warnings()).isEmpty();
        assertThat(steps(one.toBuilder().property("log.retention.hours", "168"), forever))
                .isEqualTo("[RESTART [1]]");
    }

    @Test
    void aRackForOnlySomeBrokersIsAWarning() {
        assertThat(three.withBrokers(TopologyNode.broker(4).rack("a").build())
                        .changeFrom(three)
                        .warnings())
                .singleElement()
                .asString()
                .contains("Only some brokers have a rack");
    }

    @Test
    void aClusterWithZooKeeperGainsAndLosesBrokersButIsNotMigrated() {
        ClusterTopology before =
                fixed("3.9.2").zooKeeper("zk:2181").brokers(1, 2, 3).build();

        TopologyChange change =
                fixed("3.9.2").zooKeeper("zk:2181").brokers(2, 3, 4).build().changeFrom(before);

        assertThat(change.steps()).hasToString("[START [4], DECOMMISSION [1], RETIRE [1]]");
        assertThat(change.describe()).contains("Stop node 1 for good.").doesNotContain("unregister");
        assertRefused(fixed("3.9.2").controllers(9).brokers(1, 2, 3), before, "Upgrades.migration");
    }

    @Test
    void moreVotersNeedASecondBroker() {
        ClusterTopology before = dynamic().controllers(1).brokers(11).build();

        assertRefused(dynamic().controllers(1, 2, 3).brokers(11), before, "add a broker too");
        assertThat(steps(dynamic().controllers(1, 2, 3).brokers(11, 12), before))
                .contains("MAKE_DURABLE [2, 3]");
    }

    @Test
    void theNodesKeepTheUserAsWhichTheyLogIn() {
        ClusterTopology before = scram("quorate").build();

        assertRefused(scram("other").brokers(2), before, "logs in as quorate");
        assertThat(steps(scram("quorate").brokers(2), before)).startsWith("[START [2]");
    }

    private static ClusterTopologyBuilder scram(String user) {
        return dynamic()
                .combined(1)
                .listener(Listener.clients("CLIENT", 9092, SecurityProtocol.SASL_SSL))
                .listener(Listener.controller("CONTROLLER", 9093, SecurityProtocol.SSL))
                .security(TopologySecurity.builder("/secrets")
                        .scram("SCRAM-SHA-512")
                        .user(user)
                        .build());
    }

    @Test
    void everyReasonIsListed() {
        assertRefused(
                fixed("4.3.1")
                        .quorum(QuorumKind.DYNAMIC)
                        .name("other")
                        .combined(1)
                        .listener(Listener.clients("CLIENT", 9092, SecurityProtocol.SSL))
                        .security(TopologySecurity.builder("/secrets").build()),
                one,
                "named kafka",
                "runs Kafka 4.4",
                "CLIENT:PLAINTEXT");
        assertRefused(
                ClusterTopology.builder(ClusterTopology.randomClusterId()).combined(1), one, "cluster id is " + ID);
        assertThat(steps(dynamic().release("4.4.1").combined(1), one)).isEqualTo("[]");
    }

    @Test
    void theRemainingBrokersMustHoldEveryReplica() {
        ClusterTopology four = dynamic().controllers(1).brokers(11, 12, 13, 14).build();

        assertRefused(dynamic().controllers(1).brokers(11, 12), four, "2 brokers cannot hold topics with 3 replicas");
        assertThat(steps(dynamic().controllers(1).brokers(11, 12, 13), four))
                .isEqualTo("[DECOMMISSION [14], RETIRE [14]]");
    }
}
