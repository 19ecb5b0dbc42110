// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster;

import io.quorate.testkit.distribution.KafkaRelease;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;

/**
 * A node of a {@link TestCluster}. Its methods always reflect the current state of the node.
 *
 * <p>Thread-safe.
 */
public interface TestNode {
    /** {@return the {@code node.id}} */
    int nodeId();

    /** {@return the roles: broker, controller or both} */
    Set<Role> roles();

    /** {@return the {@code broker.rack}, if set} */
    Optional<String> rack();

    /** {@return the release that the node runs, or will run when it is started} */
    KafkaRelease release();

    /** {@return the state of the node, running or stopped; a paused node counts as running} */
    NodeState state();

    /** {@return the process id, or empty if the node is not running} */
    OptionalLong pid();

    /** {@return the listener for clients, or empty for a dedicated controller} */
    Optional<Endpoint> clientEndpoint();

    /** {@return the controller listener, or empty if the node is only a broker} */
    Optional<Endpoint> controllerEndpoint();

    /**
     * Reads a numeric JMX attribute. It is read inside the node's process, so no JMX port is opened.
     *
     * @param objectName the name of the MBean, such as {@code kafka.controller:type=KafkaController,name=ZkMigrationState}
     * @param attribute the attribute, such as {@code Value}
     * @return the value, or empty if the attribute does not exist or the node does not respond
     * @throws UnsupportedOperationException if the node is not a child process of this JVM
     */
    default OptionalDouble metric(String objectName, String attribute) {
        return metrics(objectName, attribute).values().stream()
                .mapToDouble(Double::doubleValue)
                .findFirst();
    }

    /**
     * Reads a numeric attribute of all MBeans that match a pattern, as {@link #metric} does for one.
     *
     * @param pattern an MBean name pattern, such as {@code kafka.network:type=RequestMetrics,name=RequestsPerSec,*}
     * @param attribute the attribute, such as {@code Count}
     * @return the values by MBean name; empty if none matches or the node does not respond
     * @throws UnsupportedOperationException if the node is not a child process of this JVM
     */
    default SortedMap<String, Double> metrics(String pattern, String attribute) {
        throw new UnsupportedOperationException("Cannot read " + pattern + " of node " + nodeId()
                + ": metrics are available only for child processes of this JVM");
    }

    /** {@return the file that contains the node's log messages, including those from before a restart} */
    Path logFile();

    /** {@return the directory in which the node stores its data, which is the first directory in {@code log.dirs}} */
    Path dataDirectory();

    /** {@return the directories in {@code log.dirs}; the first holds the metadata log} */
    default List<Path> logDirs() {
        return List.of(dataDirectory());
    }
}
