// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.testkit.Alone;
import io.quorate.testkit.cluster.internal.PortLease;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Alone
class ClusterEndIT {
    @Test
    void closingLeavesNoProcessAndNoPortAndNoFileButInAChosenDirectory(@TempDir Path directory) {
        TestCluster cluster =
                TestCluster.builder().nodes(1).directory(directory).start();
        TestNode node = cluster.node(1);
        long pid = node.pid().orElseThrow();
        int port = node.clientEndpoint().orElseThrow().port();
        assertThat(PortLease.tryTake(port)).as("a port in use").isEmpty();

        cluster.close();
        cluster.close();
        assertThat(ProcessHandle.of(pid)).isEmpty();
        assertThatThrownBy(() -> cluster.start(1)).hasMessageContaining("closed");
        try (PortLease free = PortLease.tryTake(port).orElseThrow()) {
            assertThat(free.port()).isEqualTo(port);
        }
        assertThat(node.logFile()).startsWith(directory).content().contains("Kafka Server started");
    }
}
