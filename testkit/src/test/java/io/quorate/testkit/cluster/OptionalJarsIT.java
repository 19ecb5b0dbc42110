// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.ClassPathWithout;
import io.quorate.testkit.cluster.internal.container.ContainerNode;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.testcontainers.utility.DockerImageName;

class OptionalJarsIT {
    private static final String[] OPTIONAL = {
        "org.junit.", "org.assertj.", "org.testcontainers.", "com.github.dockerjava."
    };

    @Test
    void aClusterOfProcessesNeedsNoneOfThem() throws Exception {
        assertThat(ClassPathWithout.run(OneNode.class, OPTIONAL)).isEqualTo(1);
    }

    @Test
    void aClusterOfContainersNamesTheJarThatItNeeds() throws Exception {
        assertThat(ClassPathWithout.run(Containers.class, OPTIONAL))
                .asString()
                .contains("Cannot start a cluster of containers", "org.testcontainers:testcontainers");
    }

    @Test
    void containerNodesLinkWithoutTheKafkaModuleOfTestcontainers() throws Exception {
        assertThat(ClassPathWithout.run(NewContainer.class, "org.testcontainers.kafka."))
                .isEqualTo("GenericContainer");
        assertThat(new NewContainer().call()).isEqualTo("RestartableKafkaContainer");
    }

    static final class NewContainer implements Callable<String> {
        @Override
        public String call() {
            return ContainerNode.newContainer(DockerImageName.parse("example/kafka:1"))
                    .getClass()
                    .getSimpleName();
        }
    }

    static final class OneNode implements Callable<Integer> {
        @Override
        public Integer call() throws Exception {
            try (TestCluster cluster = TestCluster.builder().nodes(1).start()) {
                return cluster.admin().describeCluster().nodes().get().size();
            }
        }
    }

    static final class Containers implements Callable<String> {
        @Override
        public String call() {
            try (TestCluster cluster =
                    TestCluster.builder().nodes(1).backEnd(BackEnd.CONTAINERS).start()) {
                return "started " + List.of(cluster);
            } catch (TestClusterException e) {
                return String.valueOf(e.getMessage());
            }
        }
    }
}
