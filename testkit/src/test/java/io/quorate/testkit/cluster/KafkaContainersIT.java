// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.github.dockerjava.api.model.ExposedPort;
import com.github.dockerjava.api.model.PortBinding;
import com.github.dockerjava.api.model.Ports;
import io.quorate.testkit.cluster.internal.container.ContainerImage;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.distribution.KafkaRelease;
import io.quorate.testkit.fault.Fault;
import io.quorate.testkit.fault.Faults;
import io.quorate.testkit.fault.Recovery;
import io.quorate.testkit.fault.Target;
import io.quorate.testkit.load.ProducerSpec;
import io.quorate.testkit.load.Workload;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.clients.admin.NewTopic;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.kafka.ConfluentKafkaContainer;
import org.testcontainers.kafka.KafkaContainer;
import org.testcontainers.utility.DockerImageName;

/** Containers that a user starts. Skipped without a Docker engine; {@link ContainerTestClusterIT} says how to run it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class KafkaContainersIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final DockerImageName IMAGE = DockerImageName.parse(
            ContainerImage.of(null, KafkaRelease.of(KafkaDistribution.CURRENT)).name());

    private @Nullable KafkaContainer started;

    @BeforeEach
    void skipWithoutAnEngine() {
        Optional<String> missing = BackEnd.CONTAINERS.missing();
        assumeTrue(missing.isEmpty(), () -> "Skipped: " + missing.orElse(""));
    }

    @AfterAll
    void stop() {
        if (started != null) {
            started.stop();
        }
    }

    private KafkaContainer kafka() {
        if (started == null) {
            started = start(new KafkaContainer(IMAGE.asCompatibleSubstituteFor("apache/kafka")));
        }
        return started;
    }

    private static <C extends GenericContainer<?>> C start(C container) {
        container.withCreateContainerCmdModifier(command -> Objects.requireNonNull(command.getHostConfig())
                .withPortBindings(new PortBinding(Ports.Binding.bindIp("127.0.0.1"), ExposedPort.tcp(9092))));
        container.withEnv("KAFKA_JVM_PERFORMANCE_OPTS", "-XX:+UseSerialGC -XX:TieredStopAtLevel=1");
        container.withStartupTimeout(TIMEOUT);
        container.start();
        return container;
    }

    private static @Nullable String status(GenericContainer<?> container) {
        return container.getCurrentContainerInfo().getState().getStatus();
    }

    @Test
    void aWorkloadLosesNothingAcrossAPause() throws Exception {
        try (TestCluster cluster = KafkaContainers.connect(kafka());
                Faults faults = Faults.on(cluster)) {
            cluster.admin()
                    .createTopics(List.of(new NewTopic("paused", 1, (short) 1)))
                    .all()
                    .get();
            Recovery.of(cluster).await(TIMEOUT);
            try (Workload workload = Workload.builder(cluster.clientConfig())
                    .topics("paused")
                    .producer(ProducerSpec.idempotent("one"))
                    .start()) {
                workload.awaitTraffic(TIMEOUT);
                Fault pause = faults.pause(Target.node(1));

                assertThat(status(kafka())).isEqualTo("paused");
                assertThat(cluster.nodes()).singleElement().satisfies(node -> {
                    assertThat(node.state()).isEqualTo(NodeState.RUNNING);
                    assertThat(node.roles()).containsExactlyInAnyOrder(Role.BROKER, Role.CONTROLLER);
                });
                assertThat(Recovery.of(cluster).missing()).isNotEmpty();

                pause.close();
                Recovery.of(cluster).await(TIMEOUT);
                workload.awaitTraffic(TIMEOUT);
                workload.stop(TIMEOUT).throwIfNotClean();
            }
        }
    }

    @Test
    void closingResumesTheContainerAndLeavesItRunning() {
        TestCluster cluster = KafkaContainers.connect(kafka());
        try (cluster) {
            cluster.pause(1);
            cluster.pause(1);
            assertThatThrownBy(() -> KafkaContainers.connect(kafka()))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("is paused");
        }

        assertThat(status(kafka())).isEqualTo("running");
        assertThatThrownBy(() -> cluster.pause(1)).hasMessageContaining("closed");
        try (TestCluster next = KafkaContainers.connect(kafka())) {
            next.pause(1);
            cluster.close();
            assertThat(status(kafka()))
                    .as("after closing the earlier cluster again")
                    .isEqualTo("paused");
        }
    }

    @Test
    void otherFaultsAreRefusedAndChangeNothing() {
        try (TestCluster cluster = KafkaContainers.connect(kafka());
                Faults faults = Faults.on(cluster)) {
            Target one = Target.node(1);
            List<ThrowingCallable> calls = List.of(
                    () -> faults.kill(one),
                    () -> faults.stop(one),
                    () -> faults.restart(one),
                    faults::killAll,
                    () -> faults.fillDisk(one),
                    () -> faults.failLogDir(one),
                    () -> faults.shiftClock(one, Duration.ofHours(1)),
                    () -> faults.links(one).cut(),
                    () -> cluster.start(1),
                    () -> cluster.addNode(NodeSpec.broker(2)));

            assertThat(calls)
                    .allSatisfy(call -> assertThatThrownBy(call)
                            .isInstanceOf(UnsupportedOperationException.class)
                            .hasMessageContaining("can only pause and resume"));
            assertThatThrownBy(() -> cluster.pause(1, 9)).hasMessageContaining("No node 9");
            assertThat(faults.open()).isEmpty();
            assertThat(status(kafka())).isEqualTo("running");
        }
    }

    /** Confluent's class on the same image: only the path of the start script differs. */
    @Test
    void aConfluentContainerIsNotMistakenForAnotherAndMayBeStoppedFirst() {
        try (ConfluentKafkaContainer confluent =
                        start(new ConfluentKafkaContainer(IMAGE.asCompatibleSubstituteFor("confluentinc/cp-kafka"))
                                .withCopyToContainer(
                                        Transferable.of("#!/bin/bash\nexec /etc/kafka/docker/run\n", 0755),
                                        "/etc/confluent/docker/run"));
                TestCluster cluster = KafkaContainers.connect(confluent)) {
            assertThatThrownBy(() -> KafkaContainers.connect(cluster.clientConfig(), kafka()))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("Cannot match container " + kafka().getContainerId());

            cluster.pause(1);
            assertThat(status(confluent)).isEqualTo("paused");
            assertThat(status(kafka())).isEqualTo("running");
            cluster.resume(1);

            confluent.stop();
            assertThat(cluster.node(1).state()).isEqualTo(NodeState.STOPPED);
        }
    }
}
