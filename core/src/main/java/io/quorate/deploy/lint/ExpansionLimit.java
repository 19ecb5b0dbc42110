// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.deploy.lint.LintFinding.Place;
import java.util.Collection;

/**
 * Counts the data that variables, replicas and {@code extends} generate, and throws {@link TooLarge} above a limit. Each of them multiplies
 * its input, so a small file could otherwise fill any heap.
 */
final class ExpansionLimit {
    private static final long MOST_BYTES = 64L << 20;
    private static final int MOST_SETTINGS = 10_000;
    private static final int BYTES_OF_AN_ENTRY = 100;

    private long bytes;

    /** Ends the whole check; caught by {@link ManifestLint}. */
    static final class TooLarge extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final String file;
        private final int line;

        private TooLarge(Place place, String what) {
            super(what + ", so nothing was checked");
            this.file = place.file();
            this.line = place.line();
        }

        Place place() {
            return new Place(file, line);
        }
    }

    /** Counts a text before it is copied. */
    String countText(String text, Place place) {
        add(text.length(), place);
        return text;
    }

    void countSettings(Collection<LintedSetting> settings, Place place) {
        settings.forEach(setting -> add(
                BYTES_OF_AN_ENTRY
                        + setting.key().length()
                        + setting.value().orElse("").length(),
                place));
    }

    void countNode(KafkaNode node, Place place) {
        if (node.settings.size() > MOST_SETTINGS) {
            throw new TooLarge(place, "a node has more than " + MOST_SETTINGS + " settings");
        }
        countSettings(node.settings.values(), place);
    }

    /** Counts a value with everything in it. */
    void countValue(Yaml value, Place place) {
        add(BYTES_OF_AN_ENTRY + value.textOr("").length(), place);
        value.entries().values().forEach(part -> countValue(part, place));
        value.items().forEach(part -> countValue(part, place));
    }

    private void add(long more, Place place) {
        bytes += more;
        if (bytes > MOST_BYTES) {
            throw new TooLarge(
                    place,
                    "variables, replicas and extends expand the files to more than " + (MOST_BYTES >> 20) + " MiB");
        }
    }
}
