// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import io.quorate.internal.bugs.RetentionReset;
import io.quorate.internal.bugs.StaleCordon;
import io.quorate.internal.bugs.StartSettings;
import io.quorate.internal.bugs.ThreadCounts;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.upgrade.plan.internal.StartHazards;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.ReleaseLine;
import java.util.List;
import java.util.Optional;

/**
 * What a broker uses after its start, in the worst case of the {@link StartHazards}. {@link RestartedSettings} predicts it.
 *
 * @param settings the settings in use
 * @param bug the Kafka bug, as text for messages, that makes them differ from the configured ones
 * @param mayLoseTimes whether the release that it starts with has the {@link RetentionReset} bug
 */
record PredictedStart(BrokerSettings settings, Optional<String> bug, boolean mayLoseTimes) {
    /** A broker that is not restarted, or uses ZooKeeper, meets no hazard. */
    static PredictedStart asConfigured(BrokerSettings settings) {
        return new PredictedStart(settings, Optional.empty(), false);
    }

    /**
     * Predicts the start of a KRaft broker.
     *
     * @param running the release that it runs, if it is in the survey
     * @param nextRelease the release that it starts with, if that is known; otherwise it keeps the running one
     */
    static PredictedStart withKraft(
            RestartedSettings.Broker broker,
            Optional<DetectedVersion> running,
            Optional<KafkaVersion> nextRelease,
            List<String> removedCordonedDirs) {
        // A release "resets" if it has the RetentionReset bug. If the exact running release is unknown, the broker's
        // settings decide whether it may have the bug.
        boolean runningReleaseResets = running.flatMap(DetectedVersion::exact)
                .map(StartHazards::resetsRetention)
                .orElseGet(() -> RetentionReset.mayAffect(broker.before()));
        boolean nextReleaseResets =
                nextRelease.map(StartHazards::resetsRetention).orElse(runningReleaseResets);
        Optional<ReleaseLine> line =
                nextRelease.map(KafkaVersion::line).or(() -> running.flatMap(DetectedVersion::line));
        if (!removedCordonedDirs.isEmpty()) {
            return new PredictedStart(
                    StartSettings.worstCaseAfterRejection(broker.after()),
                    Optional.of(StaleCordon.KEY),
                    nextReleaseResets);
        }
        // A rejected thread count can cost the broker all its dynamic configs.
        if (line.flatMap(release -> StartHazards.threadCountAtRiskOnEveryStart(broker.after(), release))
                .isPresent()) {
            return new PredictedStart(
                    StartSettings.worstCaseAfterRejection(broker.after()),
                    Optional.of(ThreadCounts.BUG),
                    nextReleaseResets);
        }
        // The bug shortens a longer or unlimited retention to seven days. That is no change if the bug has already
        // reset the retention of the running broker.
        boolean isLostAlready = runningReleaseResets
                && RetentionReset.lostTimes(broker.before()).containsKey(RetentionReset.RETENTION_KEY);
        if (nextReleaseResets
                && !isLostAlready
                && StartSettings.lostRetention(broker.after()).isPresent()) {
            return new PredictedStart(
                    StartSettings.withSevenDayRetention(broker.after()),
                    Optional.of(RetentionReset.BUG),
                    nextReleaseResets);
        }
        return new PredictedStart(broker.after(), Optional.empty(), nextReleaseResets);
    }
}
