// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.version;

/**
 * A level of the feature {@code metadata.version}.
 *
 * @param level the numeric feature level
 * @param name the version name, for example {@code 4.3-IV0}
 * @param changesMetadata {@code true} if it writes records that older releases cannot read, which prevents a downgrade below this level
 */
public record MetadataVersion(int level, String name, boolean changesMetadata) {
    @Override
    public String toString() {
        return level + " (" + name + ")";
    }
}
