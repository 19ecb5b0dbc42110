// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnknownControllerRacksTest {
    @ParameterizedTest
    @CsvSource({"???, unknown", "ab?, unknown", "abc, kept", "aa?, lost", "abcd?, kept", "aabc?, unknown"})
    void theTablePromisesNoQuorumThatDependsOnUnknownRacks(String controllerRacks, String quorum) {
        ClusterTopologyBuilder builder = ClusterTopology.builder("q1Sh-9_ISia_zwGINzRvyQ");
        for (int i = 0; i < 3; i++) {
            builder.node(
                    TopologyNode.broker(11 + i).rack("abc".substring(i, i + 1)).build());
        }
        for (int i = 0; i < controllerRacks.length(); i++) {
            String rack = controllerRacks.substring(i, i + 1);
            TopologyNode.Builder node = TopologyNode.controller(1 + i);
            builder.node((rack.equals("?") ? node : node.rack(rack)).build());
        }
        ClusterTopology topology = builder.build();
        FailureTolerance tolerance = topology.failureTolerance();

        assertThat(tolerance.table()).containsPattern("1 rack .*\\| " + quorum + " \\|");
        assertThat(Stream.of(
                        tolerance.table(),
                        tolerance.describe(),
                        topology.check().stream()
                                .map(TopologyFinding::describe)
                                .toList()
                                .toString()))
                .allMatch(text -> text.contains("no rack is known for controller") == quorum.equals("unknown"));
    }
}
