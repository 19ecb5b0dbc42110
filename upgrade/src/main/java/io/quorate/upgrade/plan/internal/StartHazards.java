// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal;

import io.quorate.internal.bugs.RetentionReset;
import io.quorate.internal.bugs.StartSettings;
import io.quorate.internal.bugs.ThreadCounts;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.ReleaseLine;
import java.util.Optional;
import java.util.Set;

/**
 * Tells whether a release has one of two Kafka bugs that make a starting KRaft broker ignore some of its configs. {@link StartSettings}
 * predicts what the broker then uses, which may delete records that its configured retention would keep. The preflight asks this class for the restarts of a plan, and
 * the run before a rollback. Without it, a restart that changes no config could delete records.
 *
 * <ul>
 *   <li>{@link RetentionReset}: a broker with any dynamic log config uses seven days instead of a retention that its file gives in hours
 *       or minutes. A <i>pin</i> prevents that: a dynamic {@code log.retention.ms} that repeats the file's time.
 *   <li>{@link ThreadCounts}: a broker rejects a dynamic thread count that is more than twice or less than half the count in its file,
 *       and its other dynamic configs with it.
 * </ul>
 */
public final class StartHazards {
    /** The topic configs that decide which records are deleted. */
    public static final Set<String> RETENTION_KEYS = Set.of("retention.ms", "retention.bytes", "cleanup.policy");

    private StartHazards() {}

    public static boolean resetsRetention(KafkaVersion release) {
        return RetentionReset.affects(release.major(), release.minor(), release.patch());
    }

    /**
     * Returns a dynamic thread count, the broker's own or the cluster's, that puts its dynamic configs at risk at every start of this
     * release.
     */
    public static Optional<ThreadCounts.Jump> threadCountAtRiskOnEveryStart(
            BrokerSettings broker, ReleaseLine release) {
        return ThreadCounts.rejectedAtStart(broker).stream()
                .filter(jump -> jump.isCheckedBy(release.major(), release.minor())
                        && ThreadCounts.affectsEveryStart(release.major(), release.minor()))
                .findFirst();
    }
}
