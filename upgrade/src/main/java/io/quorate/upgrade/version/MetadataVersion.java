// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.version;

/**
 * A level of the feature {@code metadata.version}.
 *
 * @param level the numeric feature level
 * @param name the version name, for example {@code 4.3-IV0}
 * @param changesMetadata {@code true} if this level introduces metadata records that older releases cannot read. A downgrade below such a
 *     level is not possible
 */
public record MetadataVersion(int level, String name, boolean changesMetadata) {
    @Override
    public String toString() {
        return level + " (" + name + ")";
    }
}
