// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.upgrade.version.KafkaVersion;
import java.io.IOException;
import java.io.StringReader;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;

/** Parses the {@code key=value} lines that a status or next-start command printed. A fact that the output omits counts as unknown. */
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
        Optional<String> other = text("nodeId").filter(id -> !id.equals(Integer.toString(nodeId)));
        if (other.isPresent()) {
            return NodeStatus.unknown(
                    nodeId, "its host runs node " + other.get() + "; correct the map of node ids to hosts");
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
     * Why the host cannot install a release. The outer value is empty if the output does not list the releases, and the inner one if the
     * release is available. An empty list means that the host has no release.
     */
    Optional<Optional<String>> installObstacle(KafkaVersion version) {
        String releases = values.get("releases");
        if (releases == null) {
            return Optional.empty();
        }
        if (List.of(releases.split("\\s*,\\s*", -1)).contains(version.toString())) {
            return Optional.of(Optional.empty());
        }
        String why = text("obstacle." + version)
                .orElse("it is not unpacked on the host; available releases: [" + releases + "]");
        return Optional.of(Optional.of(why));
    }

    /** Empty if the command says nothing about the storage. Storage that was formatted again has both an id and a gap. */
    Optional<Observed<String>> clusterId(int nodeId) {
        Optional<String> id = text("clusterId");
        if (!text("storage").equals(Optional.of("empty"))) {
            return id.map(Observed::present);
        }
        Gap empty = new Gap("storage of node " + nodeId, Gap.Kind.FAILED, "it has no metadata log");
        return Optional.of(
                id.map(found -> Observed.of(found, List.of(empty))).orElseGet(() -> Observed.unavailable(empty)));
    }

    /** The Java of the next start, or else that of the running process, with a gap. */
    Optional<Observed<Integer>> javaVersion(int nodeId) {
        Gap next = new Gap("Java version of node " + nodeId, Gap.Kind.UNSUPPORTED, "its next start may use another");
        return number("java").map(Observed::present).or(() -> number("runningJava")
                .map(now -> Observed.of(now, List.of(next))));
    }

    /** Rejects an incomplete answer, whose missing keys would count as removed. */
    NextStart nextStart(Set<String> keys) {
        if (text("unreadable.*").isEmpty() && !text("settings").equals(Optional.of("listed"))) {
            throw new IllegalArgumentException("the command did not print settings=listed");
        }
        NextStart.Builder next = NextStart.builder();
        text("release").map(KafkaVersion::of).ifPresent(next::release);
        for (String key : keys) {
            Optional.ofNullable(values.get("override." + key))
                    .or(() -> Optional.ofNullable(values.get("file." + key)).map(NodeAnswer::unescaped))
                    .ifPresent(value -> next.setting(key, value));
            text("unreadable." + key)
                    .or(() -> text("unreadable.*"))
                    .ifPresent(why -> next.unreadable(Set.of(key), why));
        }
        return next.build();
    }

    private static String unescaped(String value) {
        Properties entry = new Properties();
        try {
            entry.load(new StringReader("value=" + value));
        } catch (IOException e) {
            throw new IllegalArgumentException(e);
        }
        return entry.getProperty("value", "");
    }

    private Optional<Integer> number(String key) {
        return text(key).filter(value -> value.matches("[0-9]{1,9}")).map(Integer::valueOf);
    }

    /** The scripts of earlier releases report no version. */
    boolean hasScriptVersion() {
        return text("script").isPresent();
    }

    /** Whether the process has ended, but its supervisor is about to start it again. */
    boolean isRestartPending() {
        return text("restart").equals(Optional.of("pending"));
    }

    /** The values of the keys with that prefix, by the rest of the key. */
    Map<String, String> section(String prefix) {
        Map<String, String> found = new TreeMap<>();
        values.forEach((key, value) -> {
            if (key.startsWith(prefix) && !value.isEmpty()) {
                found.put(key.substring(prefix.length()), value);
            }
        });
        return found;
    }

    Optional<String> text(String key) {
        return Optional.ofNullable(values.get(key)).filter(value -> !value.isEmpty());
    }
}
