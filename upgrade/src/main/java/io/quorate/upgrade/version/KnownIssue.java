// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.version;

import io.quorate.problem.Finding;
import java.util.Optional;

/**
 * A known bug in a range of Kafka releases, or in upgrades to them. For example, {@code KAFKA-20322} breaks transactions only while 4.2.0
 * nodes run alongside older ones.
 *
 * @param from the first affected release
 * @param to the last affected release
 * @param era the affected metadata mode, ZooKeeper or KRaft; empty if both are affected
 * @param severity the impact on an upgrade
 * @param id the issue id, for example {@code KAFKA-15353}
 * @param instead the first release with the fix
 * @param what a description of the bug
 * @param upgradeFromBefore if present, only upgrades from a release older than this value are affected; if empty, every cluster is affected
 */
public record KnownIssue(
        KafkaVersion from,
        KafkaVersion to,
        Optional<Era> era,
        Severity severity,
        String id,
        KafkaVersion instead,
        String what,
        Optional<KafkaVersion> upgradeFromBefore)
        implements Finding {
    /** The impact of an issue on an upgrade. */
    public enum Severity {
        /** Brokers should not run an affected release. */
        BAD,
        /** Informational; reported as a warning. */
        NOTE
    }

    /**
     * Returns whether this issue affects an upgrade.
     *
     * @param oldest the oldest release that any node runs, or empty if unknown. An unknown release is assumed to be old enough to be
     *     affected
     * @param target the target release of the upgrade
     * @param in whether the cluster uses ZooKeeper or KRaft
     * @return {@code true} if the issue applies
     */
    public boolean concerns(Optional<ReleaseLine> oldest, KafkaVersion target, Era in) {
        boolean onTheWay = upgradeFromBefore.isEmpty()
                || oldest.isEmpty()
                || !oldest.get().isAtLeast(upgradeFromBefore.get().line());
        return onTheWay && target.isAtLeast(from) && to.isAtLeast(target) && era.orElse(in) == in;
    }

    /** {@return the issue as a human-readable sentence} */
    public String describe() {
        return what + " (" + id + "); use " + instead + " or newer.";
    }

    /** {@return {@code ERROR} for {@link Severity#BAD}, otherwise {@code WARNING}} */
    @Override
    public Level level() {
        return severity == Severity.BAD ? Level.ERROR : Level.WARNING;
    }

    @Override
    public String message() {
        return what + " (" + id + ")";
    }

    @Override
    public String remedy() {
        return "Use " + instead + " or newer.";
    }
}
