// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.container;

import com.github.dockerjava.api.command.InspectContainerResponse;
import java.util.List;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.kafka.KafkaContainer;
import org.testcontainers.utility.DockerImageName;

/**
 * A {@link KafkaContainer} that can be one node of several, and can be restarted. {@link ContainerNode} gives it a fixed port and
 * its environment; this class turns off what assumes a single broker that starts once (docs/adr/0010).
 */
final class RestartableKafkaContainer extends KafkaContainer {
    private RestartableKafkaContainer(DockerImageName image) {
        super(image.asCompatibleSubstituteFor("apache/kafka"));
        // The inherited command runs Kafka below a shell that does not forward SIGTERM. Use the image's own.
        setCommandParts(new String[0]);
        // No node is ready before a majority of the controllers has started, so the cluster does the waiting.
        setExposedPorts(List.of());
        waitingFor(Wait.defaultWaitStrategy());
        getEnvMap().clear();
    }

    /** The return type keeps callers loadable without testcontainers-kafka. */
    static GenericContainer<?> of(DockerImageName image) {
        return new RestartableKafkaContainer(image);
    }

    @Override
    protected void containerIsStarting(InspectContainerResponse containerInfo) {
        // No start script is needed: the advertised port is known in advance.
    }
}
