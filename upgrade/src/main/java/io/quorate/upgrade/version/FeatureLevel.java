// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.version;

/**
 * Describes one level of a feature other than {@code metadata.version}.
 *
 * @param feature the feature name
 * @param level the level
 * @param defaultFrom the {@code metadata.version} from which new clusters enable this level by default
 * @param needs the minimum {@code metadata.version} that this level requires
 * @param handling how an upgrade treats this level
 * @param note a description of the level's effect
 */
public record FeatureLevel(String feature, int level, int defaultFrom, int needs, Handling handling, String note) {
    /** How an upgrade treats a level. */
    public enum Handling {
        /** The level is finalized by default, and can be lowered again. */
        USUAL,
        /** The level is finalized only on request, and can be lowered again. */
        ON_REQUEST,
        /** The level is finalized only on request, and can never be lowered. */
        ON_REQUEST_IRREVERSIBLE
    }
}
