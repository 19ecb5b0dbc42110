// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

/** One step in the {@linkplain Rollback rollback} of an upgrade. */
public sealed interface RollbackStep {
    /** {@return the step as human-readable text} */
    String describe();

    /**
     * Lowers a feature level. The step requests a safe downgrade, which the controllers check.
     *
     * @param feature the feature name
     * @param fromLevel the finalized level
     * @param toLevel the level that the old release supports
     */
    record LowerFeature(String feature, int fromLevel, int toLevel) implements RollbackStep {
        @Override
        public String describe() {
            return "lower " + feature + " " + fromLevel + " -> " + toLevel + " (safe downgrade)";
        }
    }

    /**
     * Waits until every node has a metadata snapshot that includes the last feature downgrade. Without such a snapshot, a node that starts
     * with the old release would replay the metadata record that raised the feature level, and would crash.
     *
     * <p>A snapshot is made every {@code metadata.log.max.snapshot.interval.ms}, 1 h by default.
     */
    record AwaitSnapshots() implements RollbackStep {
        @Override
        public String describe() {
            return "wait until every node has a metadata snapshot taken after the last feature downgrade";
        }
    }

    /**
     * Restores the previous binaries, node by node.
     *
     * @param roll the rolling restart that restores the binaries
     */
    record RollBack(Roll roll) implements RollbackStep {
        @Override
        public String describe() {
            return roll.describe();
        }
    }
}
