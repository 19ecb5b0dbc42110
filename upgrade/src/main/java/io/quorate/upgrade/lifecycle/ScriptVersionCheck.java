// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * Decides from a host's answer to {@code status} whether its {@code quorate-node} is too old. {@link NodeCommands} runs no other command on
 * such a host, and {@link HostLimits#refusal()} carries the reason to plans and runs.
 *
 * <p>Only an answer counts as evidence, so a host that cannot be reached is never refused. Thread-safe.
 */
final class ScriptVersionCheck {
    private static final int OLDEST_SUPPORTED = 5;

    /** The first script whose configure command reads the lines {@code restore} and {@code carry}. */
    private static final int OLDEST_WITH_SELECTIVE_UNDO = 6;

    /** Whether the status command is known to call the script. The first scripts print no version, and neither do users' own commands. */
    private final boolean expectsVersion;

    private final Map<Integer, Script> latestByNode = new ConcurrentHashMap<>();

    /** What a host's latest answer has shown of its script. */
    private record Script(boolean isRefused, boolean hasSelectiveUndo) {}

    ScriptVersionCheck(CommandLifecycleBuilder settings) {
        this.expectsVersion = settings.hasStandardScript()
                || settings.command(CommandKind.STATUS)
                        .filter(status -> isCallOfScript(status, CommandKind.STATUS))
                        .isPresent();
    }

    /**
     * Whether the command calls the script itself, and not a tool, a directory or a file of the user's with a similar name. It is for the
     * steps that have the same name in the script.
     */
    static boolean isCallOfScript(CommandTemplate command, CommandKind step) {
        return Pattern.compile(
                        "(^|[\\s/'\"])quorate-node['\"]?\\s+" + step.name().toLowerCase(Locale.ROOT) + "\\b")
                .matcher(String.join(" ", command.arguments()))
                .find();
    }

    /** Why the host that gave this answer must not be used, with the remedy; empty if nothing shows that its script is too old. */
    Optional<String> findRefusal(NodeAnswer status) {
        Optional<Integer> version = status.scriptVersion();
        boolean isTooOld = version.map(found -> found < OLDEST_SUPPORTED).orElse(expectsVersion && status.hasState());
        if (!isTooOld) {
            return Optional.empty();
        }
        return Optional.of("its quorate-node is too old (expected script=" + OLDEST_SUPPORTED + " or later, found "
                + version.map(found -> "script=" + found).orElse("no version")
                + "). Extract the current one with \"unzip -j quorate-upgrade-*.jar '*/quorate-node'\", and install it over the"
                + " old one, for example with \"install -m 755 quorate-node /usr/local/bin/\". Kafka can keep running. If"
                + " your status command filters the output of the script, keep the line script=");
    }

    void remember(int nodeId, NodeAnswer status) {
        if (status.hasState()) {
            boolean hasSelectiveUndo = status.scriptVersion()
                    .filter(version -> version >= OLDEST_WITH_SELECTIVE_UNDO)
                    .isPresent();
            latestByNode.put(nodeId, new Script(findRefusal(status).isPresent(), hasSelectiveUndo));
        }
    }

    /** Whether the host's latest answer came from a script that restores single keys and carries edited files; empty without an answer. */
    Optional<Boolean> hasSelectiveUndo(int nodeId) {
        return Optional.ofNullable(latestByNode.get(nodeId)).map(Script::hasSelectiveUndo);
    }

    /** Whether another command must wait for a new status: the script has not answered yet, or it was too old and may have been replaced. */
    boolean needsStatus(int nodeId) {
        return Optional.ofNullable(latestByNode.get(nodeId))
                .map(Script::isRefused)
                .orElse(expectsVersion);
    }
}
