// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.container;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.InspectContainerResponse.ContainerState;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import io.quorate.testkit.cluster.TestClusterException;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;

/** Docker operations on containers that Testcontainers does not offer, such as signals and restarts. Its own stop removes the container. */
public final class DockerEngine {
    private static final String HERE = "localhost";

    private final DockerClient client;

    private DockerEngine(DockerClient client) {
        this.client = client;
    }

    static DockerEngine connected() {
        return new DockerEngine(DockerClientFactory.instance().client());
    }

    static DockerEngine of(GenericContainer<?> container) {
        return new DockerEngine(container.getDockerClient());
    }

    public static Optional<String> missing() {
        return DockerClientFactory.instance().isDockerAvailable()
                ? Optional.empty()
                : Optional.of("Testcontainers found no Docker engine: start one, or set DOCKER_HOST (currently "
                        + Objects.requireNonNullElse(System.getenv("DOCKER_HOST"), "not set")
                        + "). Its log lists what it tried");
    }

    /**
     * The host at which this JVM reaches published ports. Avoids {@code localhost}, which may resolve to both an IPv4 and an IPv6 address.
     */
    static String host() {
        String host = DockerClientFactory.instance().dockerHostIpAddress();
        return host.equals(HERE) ? "127.0.0.1" : host;
    }

    /** The address on which to publish ports: loopback if the engine is reached as {@code localhost}, and otherwise all interfaces. */
    static String boundHost() {
        return DockerClientFactory.instance().dockerHostIpAddress().equals(HERE) ? "127.0.0.1" : "0.0.0.0";
    }

    public ContainerState state(String containerId) {
        return client.inspectContainerCmd(containerId).exec().getState();
    }

    public void start(String containerId) {
        client.startContainerCmd(containerId).exec();
    }

    void signal(String containerId, String signal) {
        client.killContainerCmd(containerId).withSignal(signal).exec();
    }

    /** A paused container is running; a removed one is not. */
    public boolean isRunning(String containerId) {
        return is(containerId, ContainerState::getRunning);
    }

    boolean isPaused(String containerId) {
        return is(containerId, ContainerState::getPaused);
    }

    private boolean is(String containerId, Function<ContainerState, @Nullable Boolean> flag) {
        try {
            return Boolean.TRUE.equals(flag.apply(state(containerId)));
        } catch (NotFoundException e) {
            return false;
        }
    }

    /** The ports of the engine's host that lead to the container. */
    Set<Integer> publishedPorts(String containerId) {
        return client
                .inspectContainerCmd(containerId)
                .exec()
                .getNetworkSettings()
                .getPorts()
                .getBindings()
                .values()
                .stream()
                .filter(Objects::nonNull) // exposed, but not published
                .flatMap(Arrays::stream)
                .map(binding -> Integer.valueOf(binding.getHostPortSpec()))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Does nothing if the container is paused or not running. */
    public void pause(String containerId) {
        try {
            if (isRunning(containerId) && !isPaused(containerId)) {
                client.pauseContainerCmd(containerId).exec();
            }
        } catch (DockerException e) {
            throw new TestClusterException("Cannot pause container " + containerId + ": " + e.getMessage(), e);
        }
    }

    public void resume(String containerId) {
        try {
            if (isPaused(containerId)) {
                client.unpauseContainerCmd(containerId).exec();
            }
        } catch (DockerException e) {
            throw new TestClusterException("Cannot resume container " + containerId + ": " + e.getMessage(), e);
        }
    }
}
