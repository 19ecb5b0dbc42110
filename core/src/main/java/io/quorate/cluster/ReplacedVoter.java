// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import org.apache.kafka.common.Uuid;

/**
 * A controller that runs and does not vote, because the quorum knows it by a metadata directory that it no longer has: its
 * disk was replaced or formatted again. A voter is a node id and a directory id together (KIP-853).
 *
 * @param nodeId the controller
 * @param votingDirectoryId the directory that votes and is gone
 * @param currentDirectoryId the directory with which the controller follows the quorum
 */
public record ReplacedVoter(int nodeId, Uuid votingDirectoryId, Uuid currentDirectoryId) {
    /**
     * Returns what is wrong, for people.
     *
     * @return for example {@code controller 2 runs and does not vote: its vote belongs to metadata directory X, which it no
     *     longer has}
     */
    public String describe() {
        return "controller " + nodeId + " is running but is not a voter: the registered voter has metadata directory "
                + votingDirectoryId + ", which the node no longer has";
    }

    /**
     * Returns how the controller gets its vote back. The old voter goes first: Kafka takes no second one of the same node id.
     *
     * @return two commands of Kafka, which {@code Admin.removeRaftVoter} and {@code Admin.addRaftVoter} do, too
     */
    public String remedy() {
        return "Remove the old voter (kafka-metadata-quorum.sh --bootstrap-controller ... remove-controller --controller-id "
                + nodeId + " --controller-directory-id " + votingDirectoryId + "), then add the new one (on node "
                + nodeId
                + ": kafka-metadata-quorum.sh --bootstrap-controller ... --command-config controller.properties"
                + " add-controller).";
    }
}
