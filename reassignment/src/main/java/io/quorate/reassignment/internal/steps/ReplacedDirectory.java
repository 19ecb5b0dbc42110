// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.steps;

import io.quorate.availability.QuorumImpact;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.QuorumReplica;
import io.quorate.internal.text.Text;
import io.quorate.reassignment.internal.run.HaltException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * The metadata directory whose vote a step replaces. A second node with the id of a healthy voter looks like that voter with a new disk, so
 * the directory must be silent before it loses its vote. One instance serves all polls of the step.
 */
final class ReplacedDirectory {
    private final Uuid id;
    private int epoch = -1;

    /** When the run first saw the leader of {@link #epoch}, by that leader's clock. */
    private Instant watchedSince = Instant.EPOCH;

    ReplacedDirectory(Uuid id) {
        this.id = id;
    }

    Uuid id() {
        return id;
    }

    /** Returns why the voter with this directory must be watched for longer. Halts if it fetches. */
    Optional<String> whyNotKnownToBeGone(MetadataQuorum quorum, QuorumReplica voter) {
        if (voter.nodeId() == quorum.leadership().leaderId() || quorum.hasJustFetched(voter)) {
            throw HaltException.stalePlan(List.of("controller " + voter.nodeId() + " is running with its old directory "
                    + id + ", so it keeps its vote; stop the second node that has this id"));
        }
        if (voter.progress().lastFetchedAt().isPresent()) {
            return Optional.empty();
        }
        // A new leader has heard from no voter yet, and Kafka does not tell how long it has led.
        Instant now = quorum.leaderTime().orElse(watchedSince);
        if (epoch != quorum.leadership().epoch()) {
            epoch = quorum.leadership().epoch();
            watchedSince = now;
        }
        return now.isAfter(watchedSince.plus(QuorumImpact.TOLERANCE))
                ? Optional.empty()
                : Optional.of(
                        "controller " + voter.nodeId() + " keeps its vote until its old directory has been silent for "
                                + Text.duration(QuorumImpact.TOLERANCE));
    }
}
