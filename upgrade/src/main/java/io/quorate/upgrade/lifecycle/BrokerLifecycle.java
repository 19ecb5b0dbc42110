// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import io.quorate.cluster.Endpoint;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.problem.Problem;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.KafkaVersion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Stops, updates and starts the nodes of a cluster. Kafka has no API for these operations. Use {@link CommandLifecycle} or
 * {@code KubernetesLifecycle}, or implement this interface for your platform.
 *
 * <p>Every method must be idempotent, because a call may be repeated after a crash. No method decides whether an action is safe. The
 * {@linkplain io.quorate.upgrade.execute.RollingUpgradeCoordinator coordinator}, which executes the plan of an upgrade or restart, checks
 * safety before it calls the method. Each method that changes a node receives a {@link Fence}, which holds a fencing token and the id of
 * the run (one execution of a plan). If the token is lower than an earlier token, the method must reject the call. {@link FenceGuard}
 * implements this check within one process.
 *
 * <p>The default methods are optional. A method that returns {@link Observed} can report its value as {@linkplain Observed#unavailable
 * unavailable}, and most of these methods do so by default. Each method documents how the coordinator behaves without the value.
 *
 * <p>Implementations must be thread-safe, because the coordinator may restart several nodes concurrently. A call for one node must not
 * block calls for other nodes.
 */
public interface BrokerLifecycle {
    /**
     * Returns the state of a node's process, and the node's Kafka release. Changes nothing.
     *
     * @param nodeId the node id
     * @return the status. If the node is unreachable, return {@code UNKNOWN}. Do not guess the state or throw an exception
     * @throws IllegalArgumentException if there is no such node
     */
    NodeStatus status(int nodeId);

    /**
     * Stops the process that the request identifies, and returns once its exit is confirmed. If that process has already exited, this
     * method returns immediately, even if the node now runs another process.
     *
     * @param fence the caller's run id and fencing token
     * @param nodeId the node id
     * @param request the process, the stop mode and the timeout
     * @throws FencedException if another coordinator has taken over; nothing was done
     * @throws LifecycleException if the process is still running after the timeout, or its state is unknown
     */
    void stop(Fence fence, int nodeId, StopRequest request);

    /**
     * Installs a release for the node's next start. With {@link SwapOrder#STOP_INSTALL_START} the coordinator stops the node before this
     * call. This method does not affect the process, the log directories or the configuration. Does nothing if that release is already
     * installed.
     *
     * @param fence the caller's run id and fencing token
     * @param nodeId the node id
     * @param version the release to install
     * @throws FencedException if another coordinator has taken over; nothing was done
     * @throws LifecycleException if the installation failed; the previous release remains installed
     */
    void install(Fence fence, int nodeId, KafkaVersion version);

    /**
     * Tells the lifecycle which release a run has found on a node, if {@link #status} reports none or another minor release. A lifecycle
     * that cannot read the release from what is installed, such as a container image, records it for {@link #status} and {@link #install}.
     * Planning never calls this method. The default does nothing. A lifecycle that wraps another one must forward the call.
     *
     * @param fence the caller's run id and fencing token
     * @param found the node and its minor release. A patch number comes from the plan, because Kafka reports none
     * @throws FencedException if another coordinator has taken over; nothing was done
     * @throws LifecycleException if the release could not be recorded
     */
    default void recordRelease(Fence fence, DetectedVersion found) {}

    /**
     * Tells the lifecycle which release a node had before the upgrade, before a rollback {@linkplain #install installs} it.
     * The lifecycle can then restore what it has replaced, even if it never learned its release. A revert does not call this method.
     * The default does nothing. A lifecycle that wraps another one must forward the call.
     *
     * @param fence the caller's run id and fencing token
     * @param nodeId the node id
     * @param previous the release from before the upgrade
     * @throws FencedException if another coordinator has taken over; nothing was done
     * @throws LifecycleException if the release could not be recorded
     */
    default void recordPreviousRelease(Fence fence, int nodeId, KafkaVersion previous) {}

    /**
     * Changes the static configuration for the node's next start, and returns once the configuration is written.
     *
     * @param fence the caller's run id and fencing token
     * @param nodeId the node id
     * @param change the keys to set and remove
     * @throws FencedException if another coordinator has taken over; nothing was done
     * @throws LifecycleException if the configuration could not be changed. A run assumes that the write may still take effect, as after a
     *     lost reply, so a finalization then forbids the rollback. If the write has certainly ended, give the exception a
     *     {@link java.nio.file.FileSystemException} as its cause: the run then decides by what {@link #nextStart} reports
     */
    void applyConfig(Fence fence, int nodeId, ConfigChange change);

    /**
     * Starts the installed release, unless the node is already running. Returns once the process exists. The coordinator then waits for the
     * node to join the cluster. If the process exits before the node joins, the coordinator handles that failure.
     *
     * @param fence the caller's run id and fencing token
     * @param nodeId the node id
     * @throws FencedException if another coordinator has taken over; nothing was done
     * @throws LifecycleException if the start failed, or it is unknown whether a process was already running
     */
    void start(Fence fence, int nodeId);

    /**
     * {@return the order in which a node is stopped and its new release is installed} The default is {@link SwapOrder#STOP_INSTALL_START}.
     */
    default SwapOrder swapOrder() {
        return SwapOrder.STOP_INSTALL_START;
    }

    /**
     * Returns the cluster id that the node's storage was formatted with, from {@code meta.properties}. Changes nothing.
     *
     * <p>If a controller's storage is empty, return {@link Observed#unavailable} with a {@link Gap} (the reason for missing data) of kind
     * {@code FAILED}. This matters because the rollback of a ZooKeeper-to-KRaft migration starts stopped controllers, and a quorum with
     * empty storage would delete every topic from ZooKeeper. The rollback does not start a controller for which this method returns a
     * {@code FAILED} gap. The default implementation returns an {@code UNSUPPORTED} gap, which does not give this protection.
     *
     * @param nodeId the node id
     * @return the id. If the id is unavailable, the coordinator cannot verify in advance that this instance manages the right cluster. It
     *     detects a wrong cluster only after it has stopped the first node, and then starts that node again
     */
    default Observed<String> clusterId(int nodeId) {
        return notAvailable("cluster id of node " + nodeId);
    }

    /**
     * Returns the highest {@code version} in the {@code meta.properties} files of the node's {@code log.dirs}. Changes nothing. It is 0 if a
     * ZooKeeper broker created all of them, and 1 if {@code kafka-storage.sh} formatted any. A broker cannot start in ZooKeeper mode with
     * version 1, so the rollback of a ZooKeeper-to-KRaft migration refuses such a broker before it removes the controllers.
     *
     * @param nodeId the node id
     * @return the version. If it is unavailable, the rollback warns and continues
     */
    default Observed<Integer> storageVersion(int nodeId) {
        return notAvailable("storage version of node " + nodeId);
    }

    /**
     * Checks whether {@link #install} would find the given release for the node. Changes nothing.
     *
     * @param nodeId the node id
     * @param version the release
     * @return the reason why the release cannot be installed, or empty if it can. If the result is unavailable, the plan contains a
     *     warning, and a missing release is noticed only when the node is upgraded
     */
    default Observed<Optional<String>> installObstacle(int nodeId, KafkaVersion version) {
        return notAvailable("release " + version + " on node " + nodeId);
    }

    /**
     * Checks whether a rollback can take the node back to the given release with the files that were edited since. Changes nothing. The
     * default finds no obstacle. A lifecycle that wraps another one must forward the call.
     *
     * @param nodeId the node id
     * @param previous the release from before the upgrade
     * @return the reason why the rollback must not stop the node, with its remedy, or empty if there is none. If the result is unavailable,
     *     the rollback warns and continues
     */
    default Observed<Optional<String>> rollbackObstacle(int nodeId, KafkaVersion previous) {
        return Observed.present(Optional.empty());
    }

    /**
     * Checks the node's host for restrictions on restarts and config changes. Changes nothing.
     *
     * @param nodeId the node id
     * @return the restrictions; by default there are none. If the result is unavailable, the plan contains a warning
     */
    default Observed<HostLimits> hostLimits(int nodeId) {
        return Observed.present(HostLimits.NONE);
    }

    /**
     * Checks whether a release will start with the node's static configuration. Changes nothing.
     *
     * @param nodeId the node id
     * @param version the release
     * @return the problems found. If the result is unavailable, the preflight checks apply their built-in rules to the configuration that
     *     the brokers report
     */
    default Observed<List<ConfigProblem>> validateConfig(int nodeId, KafkaVersion version) {
        return notAvailable("config validation of node " + nodeId + " for " + version);
    }

    /**
     * Checks whether {@link #applyConfig} can apply each node's change exactly as given, and without affecting any other node. Changes
     * nothing.
     *
     * @param changes the change for each node, by node id; the change is empty for a node that must keep its settings
     * @return the reasons why the changes cannot be applied, each with a remedy. If the list is not empty, the plan cannot be executed. By
     *     default, the list is empty
     */
    default List<String> changeObstacles(Map<Integer, ConfigChange> changes) {
        return List.of();
    }

    /**
     * Returns what the node would start with if it were restarted now. Changes nothing. A plan compares the result with the running node,
     * and judges each difference like a requested change. A run repeats this before it stops the node, and before it starts a broker
     * that was down or that it has restored.
     *
     * @param nodeId the node id
     * @param keys the config keys to report; none of them holds a secret. Take into account whatever replaces a value of the file, such as
     *     {@code --override} arguments. Declare a key unreadable if you cannot determine its value, because an omitted key counts as removed
     * @return the next start. If it is unavailable, the plan has a note, and a run notices an edit only after the broker has started with
     *     it. The run then stops that broker if it can, but the broker may have deleted its own copies
     */
    default Observed<NextStart> nextStart(int nodeId, Set<String> keys) {
        return notAvailable("next start of node " + nodeId);
    }

    /**
     * Returns the end offset of the node's newest metadata snapshot, from the name of the newest file
     * {@code __cluster_metadata-0/<offset>-<epoch>.checkpoint}. After {@code metadata.version} is lowered, an older release can start only
     * from a snapshot that was taken after the downgrade.
     *
     * @param nodeId the node id
     * @return the offset, or empty if the node has no snapshot. If the result is unavailable, a rollback that lowers a feature level is
     *     blocked, unless {@code fixedSnapshotWait} is set on the coordinator's builder
     */
    default Observed<OptionalLong> latestMetadataSnapshot(int nodeId) {
        return notAvailable("latest metadata snapshot of node " + nodeId);
    }

    /**
     * Returns the Java version for the node's next start.
     *
     * @param nodeId the node id
     * @return the feature version, for example 17. Kafka 4.0 needs Java 17 or later. If the result is unavailable, the preflight checks
     *     report that the Java version was not checked. If you know only the Java version of the running process, return that version in an
     *     {@link Observed.Partial}. If a version returned in this way is too old, the plan contains a warning but can still be executed
     */
    default Observed<Integer> javaVersion(int nodeId) {
        return notAvailable("Java version of node " + nodeId);
    }

    /**
     * Returns a JMX attribute of the node.
     *
     * @param nodeId the node id
     * @param objectName the MBean name, for example {@code kafka.server:type=KafkaServer,name=BrokerState}
     * @param attribute the attribute name, for example {@code Value}
     * @return the attribute's value. The coordinator uses metrics to detect log recovery, and then waits longer for the node to start. If
     *     the value is unavailable, the coordinator waits longer only if {@link #serverLog} shows progress
     */
    default Observed<Double> metric(int nodeId, String objectName, String attribute) {
        return notAvailable(objectName + " of node " + nodeId);
    }

    /**
     * Returns a JMX attribute from each of the node's MBeans whose name matches a pattern.
     *
     * @param nodeId the node id
     * @param pattern the MBean name pattern, for example {@code kafka.network:type=RequestMetrics,name=DeprecatedRequestsPerSec,*}
     * @param attribute the attribute name, for example {@code Count}
     * @return the values by MBean name. The coordinator uses them to detect clients that are too old for Kafka 4.0, and to extend the start
     *     timeout of a KRaft broker that is recovering its logs. If the result is unavailable, old clients are not detected, and the
     *     timeout is extended only if {@link #serverLog} shows progress
     */
    default Observed<Map<String, Double>> metrics(int nodeId, String pattern, String attribute) {
        return notAvailable(pattern + " of node " + nodeId);
    }

    /**
     * Returns where the node's controller listens. The coordinator connects to this endpoint to detect the Kafka version of a dedicated
     * controller.
     *
     * @param nodeId the node id
     * @return the endpoint. If the result is unavailable, a run learns the controller's release only from {@link #status}. Planning does
     *     not need the result if the quorum reports the controller's endpoint
     */
    default Observed<Endpoint> controllerEndpoint(int nodeId) {
        return notAvailable("controller endpoint of node " + nodeId);
    }

    /**
     * Returns the ERROR and FATAL log lines of the current or most recent process, newest last.
     *
     * @param nodeId the node id
     * @return a list of at most 100 lines. If the result is unavailable, errors that appear only in the log go unnoticed
     */
    default Observed<List<String>> loggedErrors(int nodeId) {
        return notAvailable("logged errors of node " + nodeId);
    }

    /**
     * Returns the end of the log of the current or most recent process.
     *
     * @param nodeId the node id
     * @return complete lines, including exceptions and their causes; lines of level INFO and below can be left out. If the log is
     *     unavailable and a node fails to start, the run reports only {@link #loggedErrors}
     */
    default Observed<List<String>> serverLog(int nodeId) {
        return notAvailable("log of node " + nodeId);
    }

    /**
     * Returns why this implementation cannot migrate a cluster from ZooKeeper to KRaft. A migration needs {@link #formatStorage},
     * {@link #wipeStorage}, {@link #keepSettings} and {@link #restoreSettings}, for the brokers and the new controllers. Prepare the
     * controller hosts like any other host; the migration configures, formats and starts the controllers.
     *
     * @return a human-readable reason, or empty if migration is supported. By default, migration is not supported
     */
    default Optional<String> migrationObstacle() {
        return Optional.of(getClass().getSimpleName()
                + " cannot format or wipe controller storage, or save and restore broker settings.");
    }

    /**
     * Formats the storage of a controller from its static configuration ({@code kafka-storage.sh format}), unless it is already formatted.
     *
     * @param fence the caller's run id and fencing token
     * @param nodeId the node id; the node must be stopped
     * @param clusterId the id of the cluster
     * @throws FencedException if another coordinator has taken over; nothing was done
     * @throws LifecycleException if formatting failed, or this method is not overridden
     */
    default void formatStorage(Fence fence, int nodeId, String clusterId) {
        throw notOffered(nodeId, "format the storage of");
    }

    /**
     * Deletes the metadata log of a controller, and the files that formatting created. An implementation must refuse to wipe a node that
     * stores topic partitions.
     *
     * @param fence the caller's run id and fencing token
     * @param nodeId the node id; the node must be stopped
     * @throws FencedException if another coordinator has taken over; nothing was done
     * @throws LifecycleException if the deletion failed, or this method is not overridden
     */
    default void wipeStorage(Fence fence, int nodeId) {
        throw notOffered(nodeId, "wipe the storage of");
    }

    /**
     * Saves a copy of a node's static configuration. The copy includes secrets and stays on the node. If a copy with the given name exists,
     * this method does nothing. If you must limit the number of copies, keep only the newest of those whose name begins with {@code revert-}.
     *
     * @param fence the caller's run id and fencing token
     * @param nodeId the node id
     * @param name the name of the copy: letters, digits, dots and dashes
     * @throws FencedException if another coordinator has taken over; nothing was done
     * @throws LifecycleException if saving failed. A run repeats the call, and then leaves the node running if only the copy could undo its
     *     change. If the exception has no cause, or an {@link UnsupportedOperationException} as by default, the run warns and continues
     *     without a copy
     */
    default void keepSettings(Fence fence, int nodeId, String name) {
        throw notOffered(nodeId, "save the settings of");
    }

    /**
     * Restores a configuration that {@link #keepSettings} saved. The node uses that configuration at its next start.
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
     * Whether {@link #restoreKeys} works for the node. Changes nothing. If it does not, a revert or a rollback that needs the saved copy
     * restores all of it, which undoes later edits of other keys. A lifecycle that wraps another one must forward both methods.
     *
     * @param nodeId the node id
     * @return {@code false} by default
     */
    default boolean canRestoreKeys(int nodeId) {
        return false;
    }

    /**
     * Restores the given keys from a configuration that {@link #keepSettings} saved, and leaves every other key as it is now. A key that
     * the copy lacks is removed. Take the entries from the copy as they are written there, with their references and secrets. This method
     * is called only if {@link #canRestoreKeys} returns {@code true}, so override both.
     *
     * @param fence the caller's run id and fencing token
     * @param nodeId the node id
     * @param name the name of the copy
     * @param keys the keys to restore
     * @return {@code false} if there is no such copy, in which case nothing was changed
     * @throws FencedException if another coordinator has taken over; nothing was done
     * @throws LifecycleException if restoring failed, or this method is not overridden
     */
    default boolean restoreKeys(Fence fence, int nodeId, String name, Set<String> keys) {
        throw notOffered(nodeId, "restore single settings of");
    }

    /**
     * Compares the node's static configuration with a copy that {@link #keepSettings} saved. Changes nothing. A rollback calls this before
     * it restores access settings, so that it brings back no removed user. Compare where the files are, because the values include secrets.
     *
     * @param nodeId the node id
     * @param name the name of the copy
     * @return the keys of listeners, logins and the authorizer that were added, removed or changed; other keys are ignored. The last write
     *     is that of {@link #applyConfig}, {@link #restoreKeys} or {@link #restoreSettings}. If the result is unavailable, a rollback compares the settings that
     *     {@link #nextStart} can report, and warns of the others
     */
    default Observed<Map<String, SettingDifference>> compareAccessSettings(int nodeId, String name) {
        return notAvailable("comparison of the settings of node " + nodeId);
    }

    /**
     * Returns the config provider references in the node's static configuration. Changes nothing. A rollback normally writes back only the
     * keys that the run changed. To do so, the rollback needs the original references, but a broker reports only the resolved values.
     *
     * @param nodeId the node id
     * @param keys the keys that a run is about to change
     * @return the unresolved values of the given keys. A key is included only if its value refers to a config provider. If a value contains
     *     other text in addition to a reference, that text could be a secret, so an implementation may replace the value with
     *     {@code [hidden]}. If the result is unavailable and the node has {@code config.providers}, a rollback instead takes the keys
     *     from the configuration that {@link #keepSettings} saved; see {@link #canRestoreKeys}
     */
    default Observed<Map<String, String>> references(int nodeId, Set<String> keys) {
        return notAvailable("references to config providers of node " + nodeId);
    }

    /**
     * Finds the references to config providers that Kafka could not resolve if the node were started now with the given change. Changes
     * nothing. Kafka keeps the text of such a reference, so that text could become a password. A run calls this before it stops a node, and
     * before it starts one that was down or that it has restored. A lifecycle that wraps another one must forward the call.
     *
     * <p>A rollback, a revert and the start of a node that is down are held up only by a reference in the JAAS configuration of a PLAIN
     * listener, which would let somebody in. For other references they warn.
     *
     * <p>{@code quorate-node} cannot check providers other than Kafka's three, a relative path, a file that its user cannot see, a variable
     * that a wrapper may set, or a file that a wrapper or the unit may provide to a stopped node. It checks no reference if there is a
     * {@code TEMPLATE}, or with {@code script=5}.
     *
     * <p>{@code quorate-node} requires the following:
     *
     * <ul>
     *   <li>{@code DirectoryConfigProvider}: the unit's user can read the file, and its directory is within {@code allowed.paths}, also
     *       after following symlinks.
     *   <li>{@code FileConfigProvider}: the same holds for the file, and it has the key.
     *   <li>{@code EnvVarConfigProvider}: the unit's environment has the variable, and {@code allowlist.pattern} matches its name.
     *   <li>A JAAS configuration or a password refers only to providers that {@code config.providers} loads.
     * </ul>
     *
     * @param nodeId the node id
     * @param change the change that the node will have got by then; it may hold secrets
     * @return for each config key with such a reference, the reason as a clause without any secret. Add a {@link Gap} for each reference that
     *     you cannot check. The run lists the gaps as unverified and continues, as it does if the result is unavailable
     */
    default Observed<Map<String, String>> unresolvedReferences(int nodeId, ConfigChange change) {
        return notAvailable("references to config providers of node " + nodeId);
    }

    private LifecycleException notOffered(int nodeId, String what) {
        return new LifecycleException(
                nodeId,
                Problem.Kind.UNSUPPORTED,
                "Could not " + what + " node " + nodeId + ": " + getClass().getSimpleName()
                        + " does not support it. Override the method, or use CommandLifecycle.",
                new UnsupportedOperationException());
    }

    private static <T> Observed<T> notAvailable(String subject) {
        return Observed.unavailable(new Gap(subject, Gap.Category.UNSUPPORTED, "not supported by this lifecycle"));
    }
}
