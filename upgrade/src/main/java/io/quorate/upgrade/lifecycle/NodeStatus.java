// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import io.quorate.upgrade.version.KafkaVersion;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The state of a node's process and files, as seen from its host.
 *
 * @param nodeId the node's {@code node.id}
 * @param state whether its process is running
 * @param startId uniquely identifies this incarnation of the process, for example a process id with its start time, or a pod uid; present
 *     if the process is running
 * @param version the release that the process runs, or empty if unknown. For a stopped node, this is the release that is installed for the
 *     next start
 * @param exitCode the exit code of the last process, if known
 * @param lastError the last line in the node's log that reports a fatal error, if known
 */
public record NodeStatus(
        int nodeId,
        ProcessState state,
        Optional<String> startId,
        Optional<KafkaVersion> version,
        OptionalInt exitCode,
        Optional<String> lastError) {

    /**
     * Validates the components.
     *
     * @throws IllegalArgumentException if a running process has no start id, because a process must be identified before it can be stopped
     *     safely
     */
    public NodeStatus {
        Objects.requireNonNull(state, "state");
        Objects.requireNonNull(version, "version");
        Objects.requireNonNull(exitCode, "exitCode");
        Objects.requireNonNull(lastError, "lastError");
        if (state == ProcessState.RUNNING && startId.isEmpty()) {
            throw new IllegalArgumentException(
                    "Node " + nodeId + " is reported as RUNNING without a start id. Identify its"
                            + " process, for example by process id and start time.");
        }
    }

    /**
     * Returns the status of a node whose process is running.
     *
     * @param nodeId the node id
     * @param startId the unique id of this incarnation of the process
     * @param version the running release, if known
     * @return a {@code RUNNING} status
     */
    public static NodeStatus running(int nodeId, String startId, Optional<KafkaVersion> version) {
        return new NodeStatus(
                nodeId, ProcessState.RUNNING, Optional.of(startId), version, OptionalInt.empty(), Optional.empty());
    }

    /**
     * Returns the status of a node that has no process.
     *
     * @param nodeId the node id
     * @param version the release installed for the next start, if known
     * @return a {@code STOPPED} status
     */
    public static NodeStatus stopped(int nodeId, Optional<KafkaVersion> version) {
        return new NodeStatus(
                nodeId, ProcessState.STOPPED, Optional.empty(), version, OptionalInt.empty(), Optional.empty());
    }

    /**
     * Returns the status of a node whose state cannot be determined.
     *
     * @param nodeId the node id
     * @param why the reason
     * @return an {@code UNKNOWN} status
     */
    public static NodeStatus unknown(int nodeId, String why) {
        return new NodeStatus(
                nodeId,
                ProcessState.UNKNOWN,
                Optional.empty(),
                Optional.empty(),
                OptionalInt.empty(),
                Optional.of(why));
    }

    /** {@return {@code true} if the process is known to be running, or {@code false} if it is stopped or its state is unknown} */
    public boolean isRunning() {
        return state == ProcessState.RUNNING;
    }

    /** {@return {@code true} if the process is confirmed to be stopped, or {@code false} if it is running or its state is unknown} */
    public boolean isStopped() {
        return state == ProcessState.STOPPED;
    }

    /** {@return the status as human-readable text, for example {@code node 2: RUNNING 4.3.1, start id 4711@...}} */
    public String describe() {
        StringBuilder text =
                new StringBuilder("node ").append(nodeId).append(": ").append(state);
        version.ifPresent(release -> text.append(' ').append(release));
        startId.ifPresent(id -> text.append(", start id ").append(id));
        exitCode.ifPresent(code -> text.append(", last exit code ").append(code));
        lastError.ifPresent(line -> text.append(", last error: ").append(line));
        return text.toString();
    }
}
