// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.migration.plan.internal;

import io.quorate.upgrade.migration.plan.MigrationRequest;
import io.quorate.upgrade.migration.plan.NodeSettings;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.internal.Observations;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The plan's precautions against a bug in Kafka's {@code ScramDelta.apply}: a node that replays the deletion of a SCRAM user at its start
 * can drop all users of that mechanism, unless its snapshot has one that survives. {@link MigrationPreflight} adds the warning, and
 * {@link MigrationSettings} the controllers' setting.
 */
final class ScramDeletionBug {
    private static final String SNAPSHOT_INTERVAL = "metadata.log.max.snapshot.interval.ms";

    private ScramDeletionBug() {}

    /**
     * The settings that the controllers have until the finalization. With them, a controller has the users in a snapshot one minute after
     * the copy instead of one hour, so a rollback or a finalization can restart it. Empty if the request has its own interval.
     */
    static Map<String, String> temporaryControllerSettings(
            Map<Integer, NodeSettings> brokers, MigrationRequest request) {
        return isScramEnabled(brokers) && !request.controllerSettings().containsKey(SNAPSHOT_INTERVAL)
                ? Map.of(SNAPSHOT_INTERVAL, "60000")
                : Map.of();
    }

    static Optional<PreflightFinding> warning(Map<Integer, NodeSettings> brokers) {
        if (!isScramEnabled(brokers)) {
            return Optional.empty();
        }
        return Optional.of(new PreflightFinding(
                PreflightCheck.MIGRATION,
                PreflightFinding.Severity.WARNING,
                List.of(Observations.plain(
                        "the brokers accept SCRAM logins, and a KRaft node that starts after the deletion of one user"
                                + " can lose all users if they are not in its metadata snapshot yet")),
                "Delete SCRAM users before the migration, or once every broker has run in KRaft mode for more than "
                        + SNAPSHOT_INTERVAL + " (1 h by default) without a restart. In between, give the user a"
                        + " random password instead.",
                Optional.empty()));
    }

    /** A listener's own login module shows in the name of its key, even if the broker hides the listener's mechanisms. */
    private static boolean isScramEnabled(Map<Integer, NodeSettings> brokers) {
        return brokers.values().stream()
                .anyMatch(broker -> broker.inFile().stream()
                        .anyMatch(key -> key.contains(".scram-sha-")
                                || (key.endsWith("sasl.enabled.mechanisms")
                                        && broker.value(key).orElse("").contains("SCRAM-"))));
    }
}
