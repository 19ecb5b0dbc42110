// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.testkit.cluster.Endpoint;
import io.quorate.testkit.cluster.NodeState;
import io.quorate.testkit.cluster.Role;
import io.quorate.testkit.cluster.TestClusterException;
import io.quorate.testkit.cluster.TestNode;
import io.quorate.testkit.distribution.KafkaRelease;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LostBootstrapTest {
    /** As Kafka 3.9.2 logs them. */
    private static final String LOST = "Performing controller activation. No metadata.version feature level record was"
            + " found in the log. Treating the log as version 3.0-IV1.";

    private static final String WRITTEN = "Performing controller activation. The metadata log appears to be empty.";

    private final List<String> steps = new ArrayList<>();

    @TempDir
    Path directory;

    @Test
    void aClusterThatCameUpWithoutItsRecordsIsFormattedAgain() {
        start(List.of(node(1, "3.9.2"), node(2, "3.9.2")), LOST, WRITTEN);

        assertThat(steps).containsExactly("format", "format", "start", "kill", "format", "format", "start");
        assertThat(directory.resolve("1.log")).hasContent(WRITTEN);
        assertThat(directory.resolve("1.log.1")).hasContent(LOST);
    }

    @Test
    void soIsOneWhoseKafka4NodeExitedForLackOfThem() {
        String fault = "java.lang.IllegalStateException: Unknown metadata version for FeaturesImage: exit";

        start(List.of(node(1, "4.0.2"), node(2, "4.3.1")), fault, WRITTEN);

        assertThat(steps).containsExactly("format", "format", "start", "kill", "format", "format", "start");
    }

    @Test
    void anyOtherFailureEndsTheStartAtOnce() {
        assertThatThrownBy(() -> start(List.of(node(1, "3.9.2")), "Invalid value: exit"))
                .hasMessage("A node exited");

        assertThat(steps).containsExactly("format", "start");
    }

    @Test
    void theThirdLossFails() {
        assertThatThrownBy(() -> start(List.of(node(1, "3.3.2")), LOST, LOST, LOST))
                .isInstanceOf(TestClusterException.class)
                .hasMessageContaining("KAFKA-20839), 3 times in a row");
    }

    @Test
    void storageThatExistedIsNeverDeleted() throws IOException {
        Path records = Files.createFile(
                Files.createDirectory(directory.resolve("data-2")).resolve("records"));

        start(List.of(node(1, "3.9.2"), node(2, "3.9.2")), LOST);

        assertThat(steps).containsExactly("format", "start");
        assertThat(records).exists();
    }

    @Test
    void aClusterWithAReleaseBeforeMetadataVersionsHasLostNothing() {
        start(List.of(node(1, "3.3.2"), node(2, "3.2.3")), LOST);

        assertThat(steps).containsExactly("format", "format", "start");
    }

    /** The first node logs one of these lines at each start. */
    private void start(List<TestNode> nodes, String... lines) {
        Queue<String> left = new ArrayDeque<>(List.of(lines));
        LostBootstrap.startWithRetries(nodes, () -> startOnce(nodes, left.remove()), () -> steps.add("kill"));
    }

    private void startOnce(List<TestNode> nodes, String line) {
        try {
            for (TestNode node : nodes) {
                if (!Files.exists(node.dataDirectory())) {
                    Files.createFile(Files.createDirectory(node.dataDirectory()).resolve("meta.properties"));
                    steps.add("format");
                }
            }
            Files.writeString(nodes.get(0).logFile(), line, CREATE, APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        steps.add("start");
        if (line.endsWith("exit")) {
            throw new TestClusterException("A node exited");
        }
    }

    private TestNode node(int id, String release) {
        return new Node(id, KafkaRelease.of(release), directory.resolve(id + ".log"), directory.resolve("data-" + id));
    }

    private record Node(int nodeId, KafkaRelease release, Path logFile, Path dataDirectory) implements TestNode {
        @Override
        public Set<Role> roles() {
            return Set.of(Role.CONTROLLER);
        }

        @Override
        public Optional<String> rack() {
            return Optional.empty();
        }

        @Override
        public NodeState state() {
            return NodeState.STOPPED;
        }

        @Override
        public OptionalLong pid() {
            return OptionalLong.empty();
        }

        @Override
        public Optional<Endpoint> clientEndpoint() {
            return Optional.empty();
        }

        @Override
        public Optional<Endpoint> controllerEndpoint() {
            return Optional.empty();
        }
    }
}
