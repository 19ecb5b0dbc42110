// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Pattern;

/** Compares the name of a given file with how another file refers to it. */
final class PathNames {
    private static final Pattern ABSOLUTE = Pattern.compile("([A-Za-z]:)?[/\\\\]");

    private PathNames() {}

    /** Resolves a reference against the directory of the file that contains it, and normalizes the result. */
    static String resolveAgainst(String file, String reference) {
        return normalize(ABSOLUTE.matcher(reference).lookingAt() ? reference : directory(file) + reference);
    }

    /** With forward slashes, and without needless dots. */
    static String normalize(String name) {
        Deque<String> parts = new ArrayDeque<>();
        for (String part : name.replace('\\', '/').split("/+", -1)) {
            if (part.equals("..") && !parts.isEmpty() && !parts.getLast().equals("..")) {
                parts.removeLast();
            } else if (!part.equals(".")) {
                parts.add(part);
            }
        }
        return String.join("/", parts);
    }

    /** With its last slash; empty if there is none. */
    static String directory(String file) {
        return file.substring(0, slash(file) + 1);
    }

    static String fileName(String file) {
        return file.substring(slash(file) + 1);
    }

    private static int slash(String file) {
        return Math.max(file.lastIndexOf('/'), file.lastIndexOf('\\'));
    }
}
