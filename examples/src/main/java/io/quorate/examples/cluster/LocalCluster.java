// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.cluster;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.distribution.KafkaDistribution;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A cluster to try something on, without Docker. */
@Command(
        name = "cluster",
        description = {
            "Starts a local cluster, prints its address, and runs until you press Enter or kill it.",
            "",
            "Use it to try an application. Topic auto-creation is off, and the cluster's data is deleted when it stops.",
            ""
        },
        mixinStandardHelpOptions = true,
        sortOptions = false,
        exitCodeListHeading = "%nExit code:%n",
        exitCodeList = {"0:the cluster was stopped", "2:bad arguments"})
public final class LocalCluster implements Callable<Integer> {
    @Spec
    private @Nullable CommandSpec spec;

    @Option(
            names = "--nodes",
            paramLabel = "NUMBER",
            description = "the number of combined broker and controller nodes (default: 1)")
    private int nodes = 1;

    @Option(
            names = "--release",
            paramLabel = "VERSION",
            description = "the Kafka version (default: " + KafkaDistribution.CURRENT + ")")
    private String release = KafkaDistribution.CURRENT;

    /** Made by picocli. */
    public LocalCluster() {}

    @Override
    public Integer call() throws Exception {
        if (nodes < 1) {
            throw new ParameterException(
                    Objects.requireNonNull(spec).commandLine(), "--nodes must be at least 1, not " + nodes);
        }
        try (TestCluster cluster =
                TestCluster.builder().version(release).nodes(nodes).start()) {
            System.out.println("bootstrap.servers=" + cluster.bootstrapServers());
            System.out.println(
                    "For a Spring Boot application: --spring.kafka.bootstrap-servers=" + cluster.bootstrapServers());
            System.out.println("Press Enter to stop it.");
            awaitEnter();
        }
        return 0;
    }

    /** Waits for Enter. If the input ends, as it does for a background process, waits until the process is killed. */
    private static void awaitEnter() throws IOException, InterruptedException {
        int typed = System.in.read();
        while (typed >= 0 && typed != '\n') {
            typed = System.in.read();
        }
        if (typed < 0) {
            new CountDownLatch(1).await();
        }
    }
}
