// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.distribution.Artifacts;
import io.quorate.testkit.junit.KafkaTest;
import java.io.File;
import java.io.IOException;
import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Applications bring the kafka-clients of their framework: all modules work with the oldest one, and say what it cannot ask for. */
@KafkaTest
class OtherClientsIT {
    /** Others: {@code -Dquorate.clients=4.0.2,4.1.2,4.2.2,4.3.1}. */
    static Stream<String> versions() {
        return Stream.of(System.getProperty("quorate.clients", "3.9.2").split(","));
    }

    @ParameterizedTest
    @MethodSource("versions")
    void everythingWorks(String version, TestCluster cluster) throws IOException, InterruptedException {
        Examples.Ended ended = Examples.run(with(version), ClientTour.class, cluster.bootstrapServers());

        assertThat(ended.out())
                .startsWith("kafka-clients " + version)
                .contains("ok health", "ok reassignment", "ok workload")
                .doesNotContain("FAILED", "LinkageError", "NoSuchMethodError", "NoClassDefFoundError");
        assertThat(ended.exitCode()).isZero();
    }

    private static String with(String version) {
        String client = Artifacts.resolve("org.apache.kafka:kafka-clients:" + version)
                .getFirst()
                .toString();
        return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(jar -> jar.contains("kafka-clients") ? client : jar)
                .collect(Collectors.joining(File.pathSeparator));
    }
}
