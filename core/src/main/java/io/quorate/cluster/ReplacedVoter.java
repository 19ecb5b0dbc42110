// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import org.apache.kafka.common.Uuid;

/**
 * A running controller that cannot vote because its voter entry refers to a metadata directory that no longer exists: the controller's disk
 * was replaced or reformatted. A voter is identified by both node id and directory id (KIP-853).
 *
 * @param nodeId the controller
 * @param votingDirectoryId the id of the lost directory, which is still in the voter set
 * @param currentDirectoryId the id of the directory with which the controller now fetches as an observer
 */
public record ReplacedVoter(int nodeId, Uuid votingDirectoryId, Uuid currentDirectoryId) {
    /**
     * {@return a human-readable description of the problem} An example is {@code controller 2 is running but is not a voter: the registered
     * voter has metadata directory X, which the node no longer has}.
     */
    public String describe() {
        return "controller " + nodeId + " is running but is not a voter: the registered voter has metadata directory "
                + votingDirectoryId + ", which the node no longer has";
    }

    /**
     * {@return how to make the controller a voter again} The text names the durability plan, and the two equivalent Kafka CLI commands.
     * The old voter is removed first, because Kafka rejects a duplicate node id.
     */
    public String remedy() {
        return "Unless it rejoins by itself (controller.quorum.auto.join.enable), run a durability plan, which replaces"
                + " the voter: Reassignments.plan(DurabilityPolicy). Or remove the old voter"
                + " (kafka-metadata-quorum.sh --bootstrap-controller ... remove-controller --controller-id "
                + nodeId + " --controller-directory-id " + votingDirectoryId + "), then add the new one (on node "
                + nodeId
                + ": kafka-metadata-quorum.sh --bootstrap-controller ... --command-config controller.properties"
                + " add-controller).";
    }
}
