// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.throttle;

import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;

/**
 * One throttle config that a {@link ThrottleLease} manages. Other clients may write the same config, so the lease tracks two values: the
 * base value, which the config would have without the lease and to which it is restored, and the value that the lease wrote last.
 *
 * <p>A config is <em>owed</em> while the journal has its pre-image (the base value) and does not yet record it as restored. An empty
 * {@code Optional} as a value means that the config is unset.
 */
abstract class HeldConfig {
    private final ConfigResource resource;
    private final String key;
    private Optional<String> baseValue;
    private Optional<String> journalledBaseValue;
    private Optional<String> originalBaseValue;
    private boolean owed;
    private Optional<String> written;
    private boolean writtenIsKnown;
    private boolean writeConfirmed;
    private int timesReverted;

    /** The result of one read. {@code isReverted} means that another client has undone a write that the previous read had confirmed. */
    record Observation(Optional<String> value, boolean isReverted) {}

    HeldConfig(ConfigResource resource, String key, Optional<String> baseValue) {
        this.resource = resource;
        this.key = key;
        this.baseValue = baseValue;
        this.journalledBaseValue = baseValue;
        this.originalBaseValue = baseValue;
        this.written = baseValue;
        this.writtenIsKnown = true;
    }

    /** Marks the config as owed by an earlier lease of the plan, whose last write is unknown. */
    final void resume() {
        owed = true;
        writtenIsKnown = false;
    }

    final ConfigResource resource() {
        return resource;
    }

    final String key() {
        return key;
    }

    /** The value that the config would have without the lease. */
    final Optional<String> baseValue() {
        return baseValue;
    }

    /**
     * Takes in a value that was read from the cluster: updates the base value, and checks whether the lease's last write is still in place.
     */
    final Observation recordRead(Optional<String> current) {
        baseValue = baseValueIn(baseValue, current);
        boolean isReverted = writeConfirmed && !keeps(current, written);
        writeConfirmed = owed && writtenIsKnown && isEquivalent(current, written);
        if (isReverted) {
            timesReverted++;
        }
        return new Observation(current, isReverted);
    }

    /**
     * Returns the base value within {@code current}, which the lease, other clients or both may have written. {@code before} is the
     * previous base value.
     */
    abstract Optional<String> baseValueIn(Optional<String> before, Optional<String> current);

    /** Whether {@code current} still has all the effect of the value that the lease wrote last. */
    boolean keeps(Optional<String> current, Optional<String> last) {
        return current.equals(last);
    }

    boolean isEquivalent(Optional<String> one, Optional<String> other) {
        return one.equals(other);
    }

    /** What the config should be while it is held. */
    abstract Optional<String> wanted();

    /**
     * Whether the config must be written to get {@code value}. A matching read is not enough if the lease's last write was different or has
     * an unknown outcome, because the broker that answered may lag behind.
     */
    final boolean needsWrite(Optional<String> value, Observation observation) {
        return !isEquivalent(observation.value(), value) || (owed && !(writtenIsKnown && isEquivalent(written, value)));
    }

    /** Returns the changes, in order, that turn the observed value into {@code value}. */
    List<ConfigChange> changes(Optional<String> value, Observation observation) {
        return List.of(ConfigChange.to(value));
    }

    /** Whether it is known what the lease wrote last. It is not after an error or a timeout, or if an earlier lease wrote it. */
    final boolean isLastWriteKnown() {
        return writtenIsKnown;
    }

    /** The value that the lease wrote last, or the initial value before any write. Valid only if {@link #isLastWriteKnown()}. */
    final Optional<String> lastWritten() {
        return written;
    }

    /** Whether the journal lacks the current base value. */
    final boolean needsPreImage() {
        return !owed || !journalledBaseValue.equals(baseValue);
    }

    final void markPreImageJournalled() {
        if (!owed) {
            originalBaseValue = baseValue;
        }
        owed = true;
        journalledBaseValue = baseValue;
    }

    /** Whether another client has changed the base value since the lease journaled its first pre-image. */
    final boolean isChangedByOthers() {
        return !baseValue.equals(originalBaseValue);
    }

    /** Whether the config still has to be restored. */
    final boolean isOwed() {
        return owed;
    }

    /** Records a write that Kafka has accepted. */
    final void recordWrite(Optional<String> value) {
        written = value;
        writtenIsKnown = true;
        writeConfirmed = false;
    }

    /** Records an error or a timeout, after which the write may or may not have been applied. */
    final void recordFailedWrite() {
        writtenIsKnown = false;
        writeConfirmed = false;
    }

    /** Records a failed read, after which the last write no longer counts as confirmed. */
    final void recordFailedRead() {
        writeConfirmed = false;
    }

    void markRestored() {
        owed = false;
        writeConfirmed = false;
    }

    /** How often another client has undone the lease's write. */
    final int timesReverted() {
        return timesReverted;
    }

    /** Whether the last read found the wanted value, so that the config need not be read at every renewal. */
    final boolean isSettled() {
        // A config that is not owed has its base value; it is settled if the lease wants no other value.
        return owed ? writeConfirmed && isEquivalent(written, wanted()) : isEquivalent(baseValue, wanted());
    }
}
