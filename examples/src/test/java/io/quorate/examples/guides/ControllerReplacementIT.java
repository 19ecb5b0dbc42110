// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.guides;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.topology.ClusterTopology;
import io.quorate.topology.ClusterTopologyBuilder;
import io.quorate.topology.QuorumKind;
import io.quorate.topology.TopologyChange;
import io.quorate.topology.TopologyNode;
import io.quorate.upgrade.plan.UpgradeRequest;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.parallel.Isolated;

/** Follows "Replace a controller" under traffic. {@link GrowthGuideIT} replaces a running combined node. */
@Isolated("reads what the guide prints")
@DisabledOnOs(OS.WINDOWS)
@Timeout(900)
@Tag("full")
class ControllerReplacementIT extends GrowthFixture {
    @Test
    void aDedicatedControllerIsReplacedAndThenADeadVoterByANodeThatStartsOnTheWrongDisk() throws Throwable {
        startCluster(
                () -> {
                    for (int id : List.of(1, 2, 3, 11)) {
                        generate(topology(1, 11), id);
                    }
                    hosts.start(1, 2, 11);
                    hosts.awaitControllerPorts(1, 2, 11);
                },
                1,
                2,
                3);
        startTraffic(hosts.client(1, 2, 3), 3);

        replaceTheDedicatedController();
        replaceADeadVoter();

        assertALostDiskHeals(12, 2, 4, 12);
        awaitEveryReplicaInSync(2, 3, 4);
        assertNothingLost();
    }

    private void replaceTheDedicatedController() throws Exception {
        TopologyChange change = topology(1, 12).changeFrom(quorate.topology());
        generate(change.topology(), 12);
        startAsObserver(12);
        hosts.stop(11);
        finish(change, 11, 12);
        hosts.awaitVoters(admin, 1, 2, 12);
    }

    private void replaceADeadVoter() throws Exception {
        hosts.kill(1);
        hosts.awaitBrokers(2, 3);
        TopologyChange change = topology(4, 12).changeFrom(quorate.topology());
        generate(change.topology(), 4);
        startOnTheWrongDiskFirst(4);
        hosts.awaitBrokers(2, 3, 4);
        moves.start(moves.plan(ReassignmentGoal.decommission(1))).await(RUN).requireSuccess();
        finish(change, 1, 4);
        hosts.awaitVoters(admin, 2, 4, 12);
    }

    /** Runs the durability plan that the change prints, restarts the remaining nodes, and replaces the added node's files. */
    private void finish(TopologyChange change, int retired, int added) throws Exception {
        awaitSilenceOf(retired);
        Matcher policy = Pattern.compile("DurabilityPolicy.builder.*retire\\(Set.of\\(\\d+\\)\\)")
                .matcher(change.describe());
        assertThat(policy.find()).as(change.describe()).isTrue();
        run(
                sample("DurabilityPlan plan")
                        .replace("DurabilityPolicy.builder()", policy.group())
                        .replace("new ControllerEndpoint", "new io.quorate.cluster.ControllerEndpoint")
                        .replace("new Endpoint", "new io.quorate.cluster.Endpoint"),
                Map.of());
        restart(UpgradeRequest.restartFor(change));
        generate(change.topology().changeFrom(quorate.topology()).topology(), added);
    }

    private ClusterTopology topology(int combined, int dedicated) {
        ClusterTopologyBuilder builder = ClusterTopology.builder(OwnFiles.CLUSTER_ID)
                .release(release)
                .quorum(QuorumKind.DYNAMIC)
                .property("log.retention.hours", "720")
                .node(hosts.combined(combined))
                .node(hosts.combined(2))
                .node(local(TopologyNode.broker(3), 3, "CLIENT"))
                .node(local(TopologyNode.controller(dedicated), dedicated, "CONTROLLER"));
        OwnFiles.QUICK.forEach(builder::property);
        return builder.build();
    }

    private TopologyNode local(TopologyNode.Builder node, int id, String listenerName) {
        return node.host("127.0.0.1")
                .bindAddress("127.0.0.1")
                .port(listenerName, hosts.port(id, listenerName))
                .logDir(hosts.data(id).toString())
                .build();
    }
}
