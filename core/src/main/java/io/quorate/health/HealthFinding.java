// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Text;
import io.quorate.problem.Finding;

/**
 * A problem in a cluster, or a failure to read part of the cluster's state. A finding describes the impact on producers and consumers, and
 * gives a remedy. There is at most one finding of each kind for a cluster, no matter how many partitions are affected. The message of a
 * finding may name only some of the affected resources, but the lists that its accessors return are complete.
 */
public sealed interface HealthFinding extends Finding
        permits BrokerFinding,
                LogDirFinding,
                PartitionFinding,
                PlacementFinding,
                QuorumFinding,
                SettingFinding,
                SightFinding,
                TieredStorageFinding,
                TransactionFinding {
    /**
     * {@return the stable id of this kind of finding, for dashboards, alerts and tests} The id is in lower case with hyphens, for example
     * {@code partitions-offline}.
     */
    String id();

    /** {@return the severity} */
    HealthSeverity severity();

    /** {@return the cluster status that this finding implies} The cluster's overall status is the worst status of all its findings. */
    default HealthStatus status() {
        return switch (severity()) {
            case INFO -> HealthStatus.HEALTHY;
            case WARNING -> HealthStatus.DEGRADED;
            case CRITICAL -> HealthStatus.CRITICAL;
        };
    }

    /** {@return {@code ERROR} if the {@link #status()} is critical or unknown, {@code WARNING} if degraded, else {@code INFO}} */
    @Override
    default Level level() {
        return switch (status()) {
            case HEALTHY -> Level.INFO;
            case DEGRADED -> Level.WARNING;
            case UNKNOWN, CRITICAL -> Level.ERROR;
        };
    }

    /** {@return a human-readable description of the problem} The length of the description is bounded. */
    @Override
    String message();

    /** {@return how producers are affected, as a sentence} */
    String producerImpact();

    /** {@return how consumers are affected, as a sentence} */
    String consumerImpact();

    /** {@return what to do, as sentences} */
    @Override
    String remedy();

    /** {@return the finding as human-readable text} */
    default String describe() {
        return severity() + " " + id() + ": " + Text.printable(message()) + FindingPhrases.impact(this, "  ")
                + Lines.next("  remedy:    " + remedy());
    }
}
