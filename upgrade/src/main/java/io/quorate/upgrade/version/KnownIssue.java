// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.version;

import io.quorate.result.Finding;
import java.util.Optional;

/**
 * Something that is wrong with released versions, or with the way to them: {@code KAFKA-20322} breaks transactions while nodes of 4.2.0
 * run beside older ones, and only then.
 *
 * @param from the first with it
 * @param to the last with it
 * @param era only clusters that keep their metadata there; empty for both
 * @param severity how bad it is for an upgrade
 * @param id where it is described, for example {@code KAFKA-15353}
 * @param instead the first release without it
 * @param what what goes wrong
 * @param upgradeFromBefore only upgrades have it that come from a release before this one; empty if every cluster has it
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
    /**
     * Something that is wrong wherever a cluster comes from.
     *
     * @param from the first with it
     * @param to the last with it
     * @param era only clusters that keep their metadata there; empty for both
     * @param severity how bad it is for an upgrade
     * @param id where it is described
     * @param instead the first release without it
     * @param what what goes wrong
     * @deprecated use the constructor that says from where upgrades have it
     */
    @Deprecated
    public KnownIssue(
            KafkaVersion from,
            KafkaVersion to,
            Optional<Era> era,
            Severity severity,
            String id,
            KafkaVersion instead,
            String what) {
        this(from, to, era, severity, id, instead, what, Optional.empty());
    }

    /** How bad it is for an upgrade. */
    public enum Severity {
        /** Brokers should not run it. */
        BAD,
        /** Good to know. */
        NOTE
    }

    /**
     * Tells whether a release has it.
     *
     * @param version the release
     * @param in where the cluster keeps its metadata
     * @return {@code true} if it does
     */
    public boolean concerns(KafkaVersion version, Era in) {
        return version.isAtLeast(from) && to.isAtLeast(version) && era.orElse(in) == in;
    }

    /**
     * Tells whether an upgrade has it.
     *
     * @param oldest what the oldest node runs now; empty if nobody knows, which counts as concerned
     * @param target the release
     * @param in where the cluster keeps its metadata
     * @return {@code true} if it does
     */
    public boolean concerns(Optional<ReleaseLine> oldest, KafkaVersion target, Era in) {
        boolean onTheWay = upgradeFromBefore.isEmpty()
                || oldest.isEmpty()
                || !oldest.get().isAtLeast(upgradeFromBefore.get().line());
        return onTheWay && concerns(target, in);
    }

    /** {@return the issue as text for people; a sentence} */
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
