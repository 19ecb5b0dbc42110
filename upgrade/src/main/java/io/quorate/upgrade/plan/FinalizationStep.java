// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

/**
 * One feature level that is raised once every node runs the new release.
 *
 * @param feature the feature name, for example {@code metadata.version}
 * @param fromLevel the current finalized level, or 0 if the feature was never finalized
 * @param toLevel the level to finalize
 * @param reversibility whether the level can be lowered again
 * @param note a sentence on the level's purpose, requirements and effects
 */
public record FinalizationStep(String feature, int fromLevel, int toLevel, Reversibility reversibility, String note) {
    /** Whether a level can be lowered again. */
    public enum Reversibility {
        /**
         * The level can be lowered. The old release can then be started once every node has a metadata snapshot that was taken after the
         * downgrade.
         */
        REVERSIBLE,
        /** The controllers reject a downgrade of this level. */
        IRREVERSIBLE
    }

    /**
     * Checks the levels.
     *
     * @throws IllegalArgumentException if {@code toLevel} is not greater than {@code fromLevel}
     */
    public FinalizationStep {
        if (fromLevel < 0 || toLevel <= fromLevel) {
            throw new IllegalArgumentException(
                    "Finalizing " + feature + " from " + fromLevel + " to " + toLevel + " does not raise the level");
        }
    }

    /** {@return the step as human-readable text} */
    public String describe() {
        return feature + " " + fromLevel + " -> " + toLevel
                + (reversibility == Reversibility.IRREVERSIBLE ? " (irreversible)" : " (reversible)")
                + (note.isEmpty() ? "" : ": " + note);
    }
}
