// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.yaml;

/** How large a YAML text may be. {@code docs/input-limits.md} states these numbers. */
public enum YamlLimits {
    /** Policy files. */
    POLICY(32 << 20, 4_000_000),
    /** Manifests, Compose files and application settings. */
    CONFIGURATION(4_000_000, 400_000);

    /** Levels of lists and mappings, with aliases expanded. Readers may recurse this deep. */
    static final int DEPTH = 100;

    /** Characters in one value, or in the comments before it. The parser takes quadratic time for a value. */
    static final int VALUE_LENGTH = 4_000_000;

    /** Anchors in one document. */
    static final int ANCHORS = 200_000;

    private final int characters;
    private final int nodes;

    YamlLimits(int characters, int nodes) {
        this.characters = characters;
        this.nodes = nodes;
    }

    /** {@return the most characters in the text; aliases may expand to twice as many} */
    public int characters() {
        return characters;
    }

    /** {@return the most keys and values in all documents, with aliases expanded} */
    public int nodes() {
        return nodes;
    }
}
