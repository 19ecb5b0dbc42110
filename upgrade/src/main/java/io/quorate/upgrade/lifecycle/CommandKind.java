// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The kinds of command that a {@link CommandLifecycle} runs, each with the placeholders that it may use besides node and host. */
enum CommandKind {
    STATUS(""),
    STOP("runId token startId"),
    KILL("runId token startId"),
    INSTALL("runId token version"),
    CONFIGURE("runId token"),
    START("runId token"),
    FORMAT("runId token clusterId"),
    WIPE("runId token"),
    KEEP("runId token name"),
    RESTORE("runId token name"),
    SNAPSHOT(""),
    JAVA(""),
    ERRORS(""),
    LOG(""),
    NEXT_START(""),
    METRICS("");

    private static final Set<String> COMMON_PLACEHOLDERS = Set.of("node", "host");

    private final String placeholders;

    CommandKind(String placeholders) {
        this.placeholders = placeholders;
    }

    boolean hasPlaceholder(String name) {
        return COMMON_PLACEHOLDERS.contains(name)
                || List.of(placeholders.split(" ")).contains(name);
    }

    String describe() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
