// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.testcluster;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.upgrade.lifecycle.CommandZooKeeper;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;

/** Edits the partition states in the ZooKeeper of a test cluster. */
public final class StateZnodes {
    private StateZnodes() {}

    /**
     * Recreates the state znode of a partition with the same data, so that its version is 0. In dual write the version falls behind
     * the partition epoch by chance; this makes it certain.
     *
     * @param cluster a cluster with ZooKeeper
     * @param partition one that does not change meanwhile
     * @throws IOException if the ZooKeeper shell cannot be started
     * @throws InterruptedException if interrupted
     */
    public static void resetVersion(TestCluster cluster, TopicPartition partition)
            throws IOException, InterruptedException {
        List<String> shell = TestClusterMigration.shell(cluster);
        ZooKeeperNodes zooKeeper = CommandZooKeeper.of(shell.toArray(String[]::new));
        String path = "/brokers/topics/" + partition.topic() + "/partitions/" + partition.partition() + "/state";
        String json = Objects.requireNonNull(
                        zooKeeper.readPartitionStates(Set.of(partition)).get(partition))
                .json();
        run(cluster, List.of("delete " + path, "create " + path + " " + json));
    }

    static void run(TestCluster cluster, List<String> commands) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(TestClusterMigration.shell(cluster))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            try (Writer script = process.outputWriter(StandardCharsets.UTF_8)) {
                script.write(String.join("\n", commands) + "\n");
            }
            if (!process.waitFor(1, TimeUnit.MINUTES) || process.exitValue() != 0) {
                throw new IllegalStateException("The ZooKeeper shell failed on " + commands);
            }
        } finally {
            process.destroyForcibly();
        }
    }
}
