// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.config.PrefixedKeys;
import io.quorate.internal.file.DataFile;
import io.quorate.upgrade.version.KafkaVersion;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;

/**
 * Parses, for {@link CommandLifecycle}, the {@code key=value} lines that a status or next-start command printed. The command is one of the
 * user's, or calls the script {@code quorate-node}, a resource of this package.
 *
 * <p>A fact that the status command omits is unknown. A setting that the next-start command omits is not set (see {@link #nextStart}).
 */
final class NodeAnswer {
    private final Map<String, String> values = new HashMap<>();
    private final List<String> lines;

    NodeAnswer(List<String> lines) {
        this.lines = lines;
        for (String line : lines) {
            int equals = line.indexOf('=');
            if (equals > 0) {
                values.put(
                        line.substring(0, equals).strip(),
                        line.substring(equals + 1).strip());
            }
        }
    }

    static NodeAnswer unknown(String why) {
        return new NodeAnswer(List.of("state=UNKNOWN", "lastError=" + why));
    }

    NodeStatus status(int nodeId) {
        Optional<String> otherNodeId = text("nodeId").filter(id -> !id.equals(Integer.toString(nodeId)));
        if (otherNodeId.isPresent()) {
            return NodeStatus.unknown(
                    nodeId, "its host runs node " + otherNodeId.get() + "; correct the map of node ids to hosts");
        }
        try {
            ProcessState state =
                    ProcessState.valueOf(text("state").orElse("none").toUpperCase(Locale.ROOT));
            Optional<String> exitCode = text("exitCode");
            return new NodeStatus(
                    nodeId,
                    state,
                    text("startId"),
                    text("version").map(KafkaVersion::of),
                    exitCode.isPresent() ? OptionalInt.of(Integer.parseInt(exitCode.get())) : OptionalInt.empty(),
                    text("lastError"));
        } catch (IllegalArgumentException e) {
            return NodeStatus.unknown(
                    nodeId,
                    "expected the status command to print state=RUNNING or STOPPED, startId= and version=, found "
                            + lines + ": " + e.getMessage());
        }
    }

    /**
     * The cluster id in the node's storage; empty if the command says nothing about the storage. {@code storage=empty} means that the node
     * has no metadata log, and adds a gap. Storage that was formatted again has both an id and that gap.
     */
    Optional<Observed<String>> clusterId(int nodeId) {
        Optional<String> id = text("clusterId");
        if (!text("storage").equals(Optional.of("empty"))) {
            return id.map(Observed::present);
        }
        Gap empty = new Gap("storage of node " + nodeId, Gap.Category.FAILED, "it has no metadata log");
        return Optional.of(
                id.map(found -> Observed.of(found, List.of(empty))).orElseGet(() -> Observed.unavailable(empty)));
    }

    Optional<Integer> storageVersion() {
        return number("storageVersion");
    }

    /** The Java version of the next start. If only that of the running process is reported, returns it with a gap. */
    Optional<Observed<Integer>> javaVersion(int nodeId) {
        Gap nextStartUnknown =
                new Gap("Java version of node " + nodeId, Gap.Category.UNSUPPORTED, "its next start may use another");
        return number("java")
                .map(Observed::present)
                .or(() ->
                        number("runningJava").map(runningJava -> Observed.of(runningJava, List.of(nextStartUnknown))));
    }

    /**
     * Reads what the node would start with. For each key, {@code override.KEY=} (not escaped) wins over {@code file.KEY=} (escaped as in a
     * properties file). {@code unreadable.KEY=} gives the reason why the value is unknown, and {@code unreadable.*=} does so for all keys.
     *
     * <p>A key without any line counts as not set. An incomplete answer would therefore look as if settings had been removed, so the
     * command must confirm its list with {@code settings=listed}, unless all keys are unreadable.
     */
    NextStart nextStart(Set<String> keys) {
        if (text("unreadable.*").isEmpty() && !text("settings").equals(Optional.of("listed"))) {
            throw new IllegalArgumentException("the command did not print settings=listed");
        }
        NextStart.Builder next = NextStart.builder();
        text("release").map(KafkaVersion::of).ifPresent(next::release);
        for (String key : keys) {
            // Not text(): an empty value is a setting too.
            Optional.ofNullable(values.get("override." + key))
                    .or(() -> Optional.ofNullable(values.get("file." + key)).map(NodeAnswer::unescaped))
                    .ifPresent(value -> next.setting(key, value));
            // Unreadable wins, and drops the value set above: a start script may replace the value in the file.
            text("unreadable." + key)
                    .or(() -> text("unreadable.*"))
                    .ifPresent(why -> next.unreadable(Set.of(key), why));
        }
        return next.build();
    }

    /** The keys that differ from a saved copy; empty if the script did not compare the files. */
    Optional<Map<String, SettingDifference>> differences() {
        Map<String, SettingDifference> differences = new TreeMap<>();
        section("differs.").forEach((key, when) -> differences.put(key, SettingDifference.valueOf(when)));
        return text("compared").map(name -> differences);
    }

    private static String unescaped(String value) {
        return DataFile.parse("value=" + value).getOrDefault("value", "");
    }

    private Optional<Integer> number(String key) {
        return text(key).filter(value -> value.matches("[0-9]{1,9}")).map(Integer::valueOf);
    }

    /** The version of {@code quorate-node}; empty for the first scripts, and for the user's own commands. */
    Optional<Integer> scriptVersion() {
        return number("script");
    }

    /** Whether this is an answer to the status command, and not only what a login or a failure has printed. */
    boolean hasState() {
        return text("state").isPresent();
    }

    /** Whether the process has ended, but its supervisor is about to start it again. */
    boolean isRestartPending() {
        return text("restart").equals(Optional.of("pending"));
    }

    /** The values of the keys with that prefix, by the rest of the key. Empty values are left out. */
    Map<String, String> section(String prefix) {
        Map<String, String> found = PrefixedKeys.below(prefix, values);
        found.values().removeIf(String::isEmpty);
        return found;
    }

    /** The value of a key; empty if its line is missing or has no value. */
    Optional<String> text(String key) {
        return Optional.ofNullable(values.get(key)).filter(value -> !value.isEmpty());
    }

    /** The line {@code releases=}, which lists the releases that the host can install, and may be blank if there are none. */
    record InstallableReleases(NodeAnswer answer, String listed) {
        /** Why the host cannot install a release. A line {@code obstacle.VERSION=} may say why it is not in the list. */
        Optional<String> obstacleTo(KafkaVersion version) {
            if (List.of(listed.split("\\s*,\\s*", -1)).contains(version.toString())) {
                return Optional.empty();
            }
            return Optional.of(answer.text("obstacle." + version)
                    .orElse("it is not unpacked on the host; available releases: [" + listed + "]"));
        }
    }

    /** Empty if the command says nothing about releases. */
    Optional<InstallableReleases> installableReleases() {
        return Optional.ofNullable(values.get("releases")).map(listed -> new InstallableReleases(this, listed));
    }
}
