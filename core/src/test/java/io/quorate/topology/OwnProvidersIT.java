// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.cluster.ClusterState;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.distribution.KafkaDistribution;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The warnings of {@code changeFrom} need the config providers of a real broker, which hides their values. */
@Tag("full")
class OwnProvidersIT {
    @ParameterizedTest
    @ValueSource(strings = {"3.9.2", KafkaDistribution.CURRENT})
    void aTopologyThatIsReadKnowsThem(String release) {
        try (TestCluster cluster = TestCluster.builder()
                        .version(release)
                        .nodes(1)
                        .property("config.providers", "own")
                        .property("config.providers.own.class", SecurityProperties.DIRECTORY_PROVIDER_CLASS)
                        .start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            ClusterState state = quorate.observe();

            assertThat(ObservedPredecessor.read(state, state.quorum().orElseThrow(), QuorumKind.DYNAMIC)
                            .nodes()
                            .values())
                    .flatMap(node -> node.configProvidersAfter(NodeEdits.NONE))
                    .containsExactly("own");
        }
    }
}
