// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.deploy.ComposeFile;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodesShareAddressTest {
    private static ClusterTopology topology(String firstHost, String secondHost, int secondPort) {
        return ClusterTopology.builder("q1Sh-9_ISia_zwGINzRvyQ")
                .node(TopologyNode.combined(1).host(firstHost).build())
                .node(TopologyNode.broker(2)
                        .host(secondHost)
                        .port("CLIENT", secondPort)
                        .build())
                .build();
    }

    @ParameterizedTest
    @CsvSource({
        "kafka, kafka, 9092, true",
        "kafka, KAFKA, 9092, true",
        "kafka, kafka, 9093, true",
        "localhost, 127.0.0.1, 9092, true",
        "fd00::1, fd00:0:0:0:0:0:0:1, 9092, true",
        "kafka, kafka, 9094, false",
        "kafka, other, 9092, false",
        "127.0.0.1, 127.0.0.2, 9092, false"
    })
    void twoNodesAtOneHostAndPortAreAnError(String firstHost, String secondHost, int secondPort, boolean isShared) {
        assertThat(topology(firstHost, secondHost, secondPort).check())
                .filteredOn(NodesShareAddress.class::isInstance)
                .extracting(TopologyFinding::describe)
                .hasSize(isShared ? 1 : 0)
                .allMatch(text ->
                        text.startsWith("ERROR: nodes 1 and 2 have the same address " + firstHost + ":" + secondPort));
    }

    @Test
    void guessedControllerPortsOfARunningClusterAreNotCompared() {
        ClusterTopologyBuilder builder = ClusterTopology.builder("q1Sh-9_ISia_zwGINzRvyQ");
        for (int id = 1; id <= 3; id++) {
            builder.node(TopologyNode.combined(id)
                    .host("localhost")
                    .port("CLIENT", 9000 + id)
                    .port("CONTROLLER", 9100 + id)
                    .build());
        }
        ClusterTopology onOneMachine = ObservedPredecessorTest.running(builder.build(), Map.of(), Set.of());

        assertThat(onOneMachine.check()).noneMatch(NodesShareAddress.class::isInstance);
    }

    @ParameterizedTest
    @ValueSource(ints = {9092, 9094})
    void composeRefusesTwoNodesOnOneHost(int secondPort) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ComposeFile.of(topology("kafka", "kafka", secondPort)))
                .withMessageContaining("nodes 1 and 2 both have the host kafka");
        assertThat(ComposeFile.of(topology("kafka", "other", secondPort))
                        .getFirst()
                        .content())
                .contains("\n  kafka:", "\n  other:");
    }
}
