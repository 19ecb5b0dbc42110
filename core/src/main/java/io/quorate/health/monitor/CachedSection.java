// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One entry of {@link SectionCache}: the last read of a section that produced a value, with the time of that read. It also remembers the
 * last attempt to read the section, which decides when the next attempt is due.
 */
final class CachedSection<T> {
    /** The gaps that an early retry would not cure, because an ACL is missing or the request is not supported. */
    static final Set<Gap.Category> LASTING_GAP_KINDS = EnumSet.of(Gap.Category.DENIED, Gap.Category.UNSUPPORTED);

    /** The last read that had a value, or the last failed read if none had one. Null before the first read. */
    private @Nullable Observed<T> section;

    /** When the cached section was read. */
    private Instant readAt = Instant.MIN;

    /** When the last attempt was made, even if it failed. */
    private Instant lastAttemptAt = Instant.MIN;

    /** Whether the last attempt had a gap that is not one of {@link #LASTING_GAP_KINDS}. */
    private boolean needsRetry;

    /**
     * Records an attempt. A result with a value, even a partial one, replaces the cached section. A result without a value never replaces a
     * cached value, and does not make that value look newer.
     */
    void recordRead(Observed<T> read, Instant at) {
        lastAttemptAt = at;
        needsRetry = read.gaps().stream().anyMatch(gap -> !LASTING_GAP_KINDS.contains(gap.category()));
        if (read.value().isPresent() || value().isEmpty()) {
            section = read;
            readAt = at;
        }
    }

    /** Changes the cached section, if there is one. Its age, and the time at which it is due, stay the same. */
    void amend(UnaryOperator<Observed<T>> amendment) {
        if (section != null) {
            section = amendment.apply(section);
        }
    }

    Optional<T> value() {
        return section == null ? Optional.empty() : section.value();
    }

    /** Whether to read the section now: the last attempt needs a retry, or was made at least {@code interval} ago. */
    boolean isDue(Instant now, Duration interval) {
        return needsRetry || !lastAttemptAt.plus(interval).isAfter(now);
    }

    /** Returns the cached section; empty if there is none, or if it was read more than {@code maxAge} before {@code now}. */
    Optional<Observed<T>> unlessExpired(Instant now, Duration maxAge) {
        return section == null || readAt.plus(maxAge).isBefore(now) ? Optional.empty() : Optional.of(section);
    }

    /** Returns when the cached value was read; empty if there is no value, or if it was not read before {@code pollTime}. */
    Optional<Instant> readTimeIfBefore(Instant pollTime) {
        return value().isPresent() && readAt.isBefore(pollTime) ? Optional.of(readAt) : Optional.empty();
    }
}
