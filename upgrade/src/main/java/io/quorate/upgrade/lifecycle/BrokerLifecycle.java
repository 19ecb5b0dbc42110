// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import io.quorate.cluster.Endpoint;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.upgrade.version.KafkaVersion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Stops, updates and starts the nodes of a cluster, which Kafka's API cannot do. Use {@link CommandLifecycle} or {@code
 * KubernetesLifecycle}, or implement it for your platform.
 *
 * <p>Every method must be idempotent, because a call may be repeated after a crash. No method decides whether an action is safe; the
 * coordinator does that first. Methods that change a node must reject a {@link Fence} with a lower token than an earlier one ({@link
 * FenceGuard} does this within one process).
 *
 * <p>The default methods are optional. By default, read methods report their value as unavailable; each documents what the coordinator does
 * without the value.
 *
 * <p>Implementations must be thread-safe: the nodes of a wave are handled concurrently, and a call must not block calls for other nodes.
 */
public interface BrokerLifecycle {
    /**
     * Returns the state of a node's process and its release. Changes nothing.
     *
     * @param nodeId the node id
     * @return the status; {@code UNKNOWN}, rather than a guess or an exception, if the node is unreachable
     * @throws IllegalArgumentException if there is no such node
     */
    NodeStatus status(int nodeId);

    /**
     * Stops the process that the request identifies, and returns once its exit is confirmed. Returns immediately if it has already exited,
     * even if another process has replaced it.
     *
     * @param fence the caller's run id and fencing token
     * @param nodeId the node id
     * @param request the process, the stop mode and the timeout
     * @throws FencedException if another coordinator has taken over; nothing was done
     * @throws LifecycleException if the process is still running after the timeout, or its state is unknown
     */
    void stop(Fence fence, int nodeId, StopRequest request);

    /**
     * Installs a release for the node's next start. With {@link SwapOrder#STOP_INSTALL_START} the node is stopped first. Does not affect
     * the process, the log directories or the configuration. Does nothing if that release is installed.
     *
     * @param fence the caller's run id and fencing token
     * @param nodeId the node id
     * @param version the release to install
     * @throws FencedException if another coordinator has taken over; nothing was done
     * @throws LifecycleException if the installation failed; the previous release remains installed
     */
    void install(Fence fence, int nodeId, KafkaVersion version);

    /**
     * Changes the static configuration for the node's next start, and returns once it is written.
     *
     * @param fence the caller's run id and fencing token
     * @param nodeId the node id
     * @param change the keys to set and remove
     * @throws FencedException if another coordinator has taken over; nothing was done
     * @throws LifecycleException if the configuration could not be changed
     */
    void applyConfig(Fence fence, int nodeId, ConfigChange change);

    /**
     * Starts the installed release, unless the node is already running. Returns once the process exists; the coordinator then waits for it
     * to join the cluster, and handles an early exit.
     *
     * @param fence the caller's run id and fencing token
     * @param nodeId the node id
     * @throws FencedException if another coordinator has taken over; nothing was done
     * @throws LifecycleException if the start failed, or it is unknown whether a process was already running
     */
    void start(Fence fence, int nodeId);

    /**
     * Returns whether a release is installed before or after the node is stopped.
     *
     * @return if not overridden, {@link SwapOrder#STOP_INSTALL_START}
     */
    default SwapOrder swapOrder() {
        return SwapOrder.STOP_INSTALL_START;
    }

    /**
     * Returns the id of the cluster that the node's storage was formatted for, from its {@code meta.properties}. Changes nothing. Report a
     * controller's empty storage as a gap of kind {@code FAILED}: the rollback of a migration then does not start it.
     *
     * @param nodeId the node id
     * @return the id. If unavailable, hosts of another cluster are noticed only after the first stop, and that node is started again
     */
    default Observed<String> clusterId(int nodeId) {
        return notAvailable("cluster id of node " + nodeId);
    }

    /**
     * Checks whether {@link #install} would find a release for the node. Changes nothing.
     *
     * @param nodeId the node id
     * @param version the release
     * @return why it cannot be installed, or empty if it can. If unavailable, the plan warns, and a missing release is noticed only when
     *     the node is upgraded
     */
    default Observed<Optional<String>> installObstacle(int nodeId, KafkaVersion version) {
        return notAvailable("release " + version + " on node " + nodeId);
    }

    /**
     * Checks the node's host for restrictions on restarts and config changes. Changes nothing.
     *
     * @param nodeId the node id
     * @return the limits; by default none. If unavailable, the plan warns
     */
    default Observed<HostLimits> hostLimits(int nodeId) {
        return Observed.present(HostLimits.NONE);
    }

    /**
     * Checks whether a release will start with the node's static configuration. Changes nothing.
     *
     * @param nodeId the node id
     * @param version the release
     * @return the problems found. If unavailable, preflight checks the configuration that brokers report against its built-in rules
     */
    default Observed<List<ConfigProblem>> validateConfig(int nodeId, KafkaVersion version) {
        return notAvailable("config validation of node " + nodeId + " for " + version);
    }

    /**
     * Checks whether {@link #applyConfig} can give each node exactly its change. Changes nothing.
     *
     * @param changes the change of each node by id; an empty one for a node that must keep its settings
     * @return why it cannot, and what to do instead; each reason blocks the plan. By default, none
     */
    default List<String> changeObstacles(Map<Integer, ConfigChange> changes) {
        return List.of();
    }

    /**
     * Returns the end offset of the node's newest metadata snapshot, from the name of the newest file {@code
     * __cluster_metadata-0/<offset>-<epoch>.checkpoint}. After {@code metadata.version} is lowered, an older release starts only from a
     * newer snapshot.
     *
     * @param nodeId the node id
     * @return the offset, or empty if the node has no snapshot. If unavailable, a rollback that lowers a feature level is blocked, unless
     *     the coordinator has a {@code fixedSnapshotWait}
     */
    default Observed<OptionalLong> latestMetadataSnapshot(int nodeId) {
        return notAvailable("latest metadata snapshot of node " + nodeId);
    }

    /**
     * Returns the Java version for the node's next start.
     *
     * @param nodeId the node id
     * @return the feature version, for example 17. If unavailable, preflight says that it was not checked (4.0 needs 17). A value with
     *     a gap is only that of the running process: if it is too old, the plan warns instead of blocking
     */
    default Observed<Integer> javaVersion(int nodeId) {
        return notAvailable("Java version of node " + nodeId);
    }

    /**
     * Returns a JMX attribute of the node.
     *
     * @param nodeId the node id
     * @param objectName for example {@code kafka.server:type=KafkaServer,name=BrokerState}
     * @param attribute for example {@code Value}
     * @return its value. If unavailable, log recovery extends the node timeout only if {@link #serverLog} shows progress
     */
    default Observed<Double> metric(int nodeId, String objectName, String attribute) {
        return notAvailable(objectName + " of node " + nodeId);
    }

    /**
     * Returns a JMX attribute of all MBeans of the node that match a pattern.
     *
     * @param nodeId the node id
     * @param pattern for example {@code kafka.network:type=RequestMetrics,name=DeprecatedRequestsPerSec,*}
     * @param attribute for example {@code Count}
     * @return the values by MBean name. If unavailable, clients that are too old for 4.0 are not detected, and the log recovery of a
     *     KRaft broker extends the node timeout only if {@link #serverLog} shows progress
     */
    default Observed<Map<String, Double>> metrics(int nodeId, String pattern, String attribute) {
        return notAvailable(pattern + " of node " + nodeId);
    }

    /**
     * Returns where the node's controller listens.
     *
     * @param nodeId the node id
     * @return the endpoint. If unavailable, the endpoint that the quorum reports is used; if there is none, the controller's release stays
     *     unknown
     */
    default Observed<Endpoint> controllerEndpoint(int nodeId) {
        return notAvailable("controller endpoint of node " + nodeId);
    }

    /**
     * Returns the ERROR and FATAL log lines of the current or most recent process, newest last.
     *
     * @param nodeId the node id
     * @return at most 100 lines. If unavailable, errors that appear only in the log go unnoticed
     */
    default Observed<List<String>> loggedErrors(int nodeId) {
        return notAvailable("logged errors of node " + nodeId);
    }

    /**
     * Returns the end of the log of the current or most recent process.
     *
     * @param nodeId the node id
     * @return complete lines, including exceptions and their causes; lines of level INFO and below can be left out. If unavailable, when a
     *     node fails to start, the run reports only {@link #loggedErrors}
     */
    default Observed<List<String>> serverLog(int nodeId) {
        return notAvailable("log of node " + nodeId);
    }

    /**
     * Returns why this lifecycle cannot migrate a cluster from ZooKeeper to KRaft. A migration needs {@link #formatStorage}, {@link
     * #wipeStorage}, {@link #keepSettings} and {@link #restoreSettings}, for the brokers and the new controllers. Controller hosts are
     * prepared like any other; the migration configures, formats and starts them.
     *
     * @return a human-readable reason, or empty if migration is supported. By default, it is not
     */
    default Optional<String> migrationObstacle() {
        return Optional.of(getClass().getSimpleName()
                + " cannot format or wipe controller storage, or save and restore broker settings.");
    }

    /**
     * Formats the storage of a controller from its static configuration ({@code kafka-storage.sh format}), unless it is already formatted.
     *
     * @param fence the caller's run id and fencing token
     * @param nodeId the node id; it must be stopped
     * @param clusterId the id of the cluster
     * @throws FencedException if another coordinator has taken over; nothing was done
     * @throws LifecycleException if formatting failed, or this method is not overridden
     */
    default void formatStorage(Fence fence, int nodeId, String clusterId) {
        throw notOffered(nodeId, "format the storage of");
    }

    /**
     * Deletes the metadata log of a controller, and the files that formatting created. Refuses nodes that hold partitions.
     *
     * @param fence the caller's run id and fencing token
     * @param nodeId the node id; it must be stopped
     * @throws FencedException if another coordinator has taken over; nothing was done
     * @throws LifecycleException if the deletion failed, or this method is not overridden
     */
    default void wipeStorage(Fence fence, int nodeId) {
        throw notOffered(nodeId, "wipe the storage of");
    }

    /**
     * Saves a copy of a node's static configuration, secrets included, on the node. Does nothing if a copy with that name exists.
     *
     * @param fence the caller's run id and fencing token
     * @param nodeId the node id
     * @param name the name of the copy: letters, digits, dots and dashes
     * @throws FencedException if another coordinator has taken over; nothing was done
     * @throws LifecycleException if saving failed, or this method is not overridden
     */
    default void keepSettings(Fence fence, int nodeId, String name) {
        throw notOffered(nodeId, "save the settings of");
    }

    /**
     * Restores a configuration that {@link #keepSettings} saved, for the node's next start.
     *
     * @param fence the caller's run id and fencing token
     * @param nodeId the node id
     * @param name the name of the copy
     * @return {@code false} if there is no such copy, in which case nothing was changed
     * @throws FencedException if another coordinator has taken over; nothing was done
     * @throws LifecycleException if restoring failed, or this method is not overridden
     */
    default boolean restoreSettings(Fence fence, int nodeId, String name) {
        throw notOffered(nodeId, "restore the previous settings of");
    }

    /**
     * Returns the settings whose text in the node's static configuration refers to a config provider. A broker reports only their
     * resolved values. Changes nothing.
     *
     * @param nodeId the node id
     * @param keys the keys that a run is about to change
     * @return the text of those that have a reference, or {@code [hidden]} if it may also hold a secret. If unavailable, a rollback
     *     restores the whole saved copy on a node that has {@code config.providers}
     */
    default Observed<Map<String, String>> references(int nodeId, Set<String> keys) {
        return notAvailable("references to config providers of node " + nodeId);
    }

    private LifecycleException notOffered(int nodeId, String what) {
        return new LifecycleException(
                nodeId,
                "Could not " + what + " node " + nodeId + ": " + getClass().getSimpleName()
                        + " does not support it. Override the method, or use CommandLifecycle.",
                null);
    }

    private static <T> Observed<T> notAvailable(String subject) {
        return Observed.unavailable(new Gap(subject, Gap.Kind.UNSUPPORTED, "not supported by this lifecycle"));
    }
}
