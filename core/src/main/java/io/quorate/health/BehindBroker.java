// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.internal.remedy.DiskRemedies;
import io.quorate.internal.text.Text;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A broker whose replicas are out of sync, and the likely causes.
 *
 * @param nodeId the broker id
 * @param partitions how many of its replicas are out of sync
 * @param lasting how long successive health checks have found out-of-sync replicas on the broker; zero on the first check
 * @param missingBytes how many bytes its replicas are behind, based on log dir sizes; zero if unknown
 * @param causes the likely causes; at least one
 */
public record BehindBroker(int nodeId, int partitions, Duration lasting, long missingBytes, Set<Cause> causes) {
    /** The possible causes of out-of-sync replicas, ordered from the most certain diagnosis to the least certain. */
    public enum Cause {
        /** The broker is fenced or not registered. */
        BROKER_DOWN(
                "is offline",
                "Start the broker, or reassign its replicas if it is permanently lost. " + DiskRemedies.BEFORE_START),
        /** The broker is listed as online but is not fetching the metadata log. */
        BROKER_SILENT("is not fetching the metadata log", "Check whether the broker is hung or disconnected."),
        /** The broker was recently offline and has not caught up yet. */
        RESTARTED(
                "has just restarted and is catching up",
                "Wait until the broker has caught up before restarting another."),
        /** A log dir of the broker failed. */
        LOG_DIR_FAILED("has a failed log dir", DiskRemedies.FAILED_LOG_DIR),
        /** A log dir of the broker is almost full. */
        LOG_DIR_FULL("has a log dir that is almost full", DiskRemedies.FREE_SPACE),
        /** A replication throttle is set for the replica or for its leader. */
        THROTTLED("is limited by a replication throttle", "Remove or raise the throttle."),
        /** The partition is being reassigned, and this replica is not one of those being added. */
        REASSIGNMENT("is part of a reassignment", "Wait for the reassignment to complete, or check why it is stuck."),
        /** The replica is much smaller than the partition's other replicas and is catching up. */
        FAR_BEHIND(
                "has a large backlog to replicate",
                "Wait; if the lag does not shrink, check the disk and the network."),
        /** The Admin API shows no cause. */
        UNEXPLAINED(
                "is online, and the Admin API shows no cause",
                "Check the broker's log for replica fetcher errors, and the network between the brokers.");

        private final String words;
        private final String remedy;

        Cause(String words, String remedy) {
            this.words = words;
            this.remedy = remedy;
        }

        /** {@return the remedy, as a sentence} */
        public String remedy() {
            return remedy;
        }
    }

    /** Copies the causes. */
    public BehindBroker {
        causes = sorted(causes);
    }

    private static Set<Cause> sorted(Collection<Cause> causes) {
        EnumSet<Cause> copy = EnumSet.noneOf(Cause.class);
        copy.addAll(causes);
        return Collections.unmodifiableSet(copy);
    }

    /** {@return a human-readable sentence} */
    public String describe() {
        return "Broker " + nodeId + " is out of sync in " + Text.count(partitions, "partition")
                + (lasting.isZero() ? "" : " for " + Text.duration(lasting))
                + (missingBytes > 0 ? " (" + Text.bytes(missingBytes) + " behind)" : "") + ": it "
                + causes.stream().map(cause -> cause.words).collect(Collectors.joining(" and ")) + ".";
    }
}
