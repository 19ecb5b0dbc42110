// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import static io.quorate.architecture.Golden.assertGolden;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.cluster.Clusters;
import io.quorate.problem.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class TopologyOutputTest {
    private static final String ID = "q1Sh-9_ISia_zwGINzRvyQ";

    private final ClusterTopology threeRacks = ClusterTopology.builder(ID)
            .controllers(1, 2, 3)
            .brokers(11, 12, 13)
            .spreadOver("a", "b", "c")
            .build();
    private final ClusterTopology risky =
            ClusterTopology.builder(ID).combined(1, 2).spreadOver("a", "b").build();
    private final TopologyDiff diff = risky.difference(Clusters.healthy(3, 2));

    @Test
    void topologiesReadAsRecorded() {
        Throwable refusal = catchThrowable(() -> ClusterTopology.builder(ID)
                .brokers(1, 1)
                .property("num.partition", "3")
                .build());

        assertGolden(
                "topology",
                String.join("\n\n", threeRacks.describe(), risky.describe(), diff.describe(), refusal.getMessage()));
    }

    @Test
    void thePageHasTheToleranceTableOfItsSample() throws IOException {
        assertThat(Files.readString(Path.of("../docs/topology.md")))
                .contains(threeRacks.toBuilder()
                        .quorum(QuorumKind.DYNAMIC)
                        .build()
                        .failureTolerance()
                        .table()
                        .split("\n\n", -1)[0]);
    }

    @Test
    void levelsAgreeWithTheChecks() {
        assertThat(risky.check())
                .extracting(Finding::level)
                .isSortedAccordingTo((a, b) -> b.compareTo(a))
                .contains(Finding.Level.ERROR, Finding.Level.WARNING, Finding.Level.INFO);
        assertThat(diff.isEmpty()).isFalse();
        assertThat(diff.differences()).extracting(Finding::level).containsOnly(Finding.Level.ERROR);
    }

    @Test
    void aRackCannotWriteIntoTheGrid() {
        ClusterTopology topology = ClusterTopology.builder("shop")
                .node(TopologyNode.combined(1).rack("a\n\u001b[8m").build())
                .build();

        assertThat(new TopologyText(topology).render())
                .contains("rack a\\u000a\\u001b[8m")
                .doesNotContain("\u001b");
    }
}
