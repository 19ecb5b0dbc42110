// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.testkit.distribution.KafkaDistribution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Faults of real clusters and the verdicts on them. The build runs the quick ones, on three combined nodes with short time-outs. {@code
 * -Dquorate.health.matrix=RELEASE:LAYOUT[:FAULT,...]} times the detection of these faults with Kafka's own timeouts.
 *
 * <p>Brokers 1 to 3 are expected, free space is not judged, and ZooKeeper's missing quorum is ignored. This appends one column
 * ({@code separate}, {@code combined} or {@code zookeeper}) to {@code core/target/health-matrix.md}:
 *
 * <pre>{@code
 * mvn -pl testkit,core verify -Dit.test=HealthFaultMatrixIT -Dquorate.health.matrix=4.4.0:separate \
 *     -Dtest=none -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false
 * }</pre>
 */
@Tag("full")
class HealthFaultMatrixIT {
    private static final Set<MatrixFault> QUICK = EnumSet.complementOf(EnumSet.of(
            MatrixFault.BROKER_STOPPED,
            MatrixFault.LEADER_KILLED,
            MatrixFault.ALL_LOST,
            MatrixFault.TRANSACTION_HANGS));

    @Test
    void eachFaultIsSeenForWhatItIsAndForgottenWhenItIsOver() throws IOException {
        String column = System.getProperty("quorate.health.matrix");
        if (column == null) {
            run(KafkaDistribution.CURRENT, Layout.COMBINED, Timeouts.FAST, QUICK.stream());
            return;
        }
        assertThat(column).as("RELEASE:LAYOUT[:FAULT,...]").contains(":");
        String[] parts = column.toUpperCase(Locale.ROOT).split(":", -1);
        Stream<MatrixFault> faults = parts.length > 2
                ? Stream.of(parts[2].split(",", -1)).map(MatrixFault::valueOf)
                : Stream.of(MatrixFault.values());
        run(parts[0], Layout.valueOf(parts[1]), Timeouts.KAFKA_DEFAULTS, faults);
    }

    private static void run(String release, Layout layout, Timeouts timeouts, Stream<MatrixFault> faults)
            throws IOException {
        List<MatrixFault> fitting = faults.filter(fault -> fault.fits(layout)).toList();
        assertThat(fitting).isNotEmpty();
        String name = timeouts == Timeouts.FAST ? "health-matrix-quick.md" : "health-matrix.md";
        Path table = Files.createDirectories(Path.of("target")).resolve(name);
        try (TestCluster cluster =
                        Matrix.cluster(layout, timeouts).version(release).start();
                Matrix matrix = new Matrix(layout, cluster)) {
            for (MatrixFault fault : fitting) {
                Files.writeString(
                        table,
                        "| " + release + " " + matrix.run(fault).markdown() + "\n",
                        StandardOpenOption.CREATE,
                        StandardOpenOption.APPEND);
            }
        }
    }
}
