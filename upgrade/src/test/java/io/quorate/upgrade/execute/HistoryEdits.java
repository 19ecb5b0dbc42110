// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The edits that the operator of a {@link MishapHistory} makes between calls, all of keys that the request does not change. */
final class HistoryEdits {
    private static final String USERS = "listener.name.client.plain.sasl.jaas.config";
    private static final String LISTENERS = "listeners";
    private static final String CLEANERS = "log.cleaner.threads";

    /** What every node's file has for the edited keys at first. */
    static final Map<String, String> FIRST_VALUES = Map.of(
            USERS, "PlainLoginModule required user_shop=\"a\" user_former=\"b\";",
            LISTENERS, "CLIENT://:9092,PLAINTEXT://:9094",
            CLEANERS, "2");

    private final Consumer<String> log;

    /** For each node and key, the value that the operator has written last; empty if the line was removed. */
    private final Map<Integer, Map<String, Optional<String>>> latest = new TreeMap<>();

    HistoryEdits(Consumer<String> log) {
        this.log = log;
    }

    void makeHarmlessEdit(Collection<SimulatedNode> nodes, SplittableRandom random) {
        switch (random.nextInt(4)) {
            case 0 -> write(nodes, USERS, Optional.of("PlainLoginModule required user_shop=\"a\";"));
            case 1 -> write(nodes, LISTENERS, Optional.of("CLIENT://:9092"));
            case 2 -> write(nodes, CLEANERS, Optional.empty());
            default -> write(nodes, "socket.listen.backlog.size", Optional.of(String.valueOf(random.nextInt(51, 99))));
        }
    }

    /** An empty value removes the line. */
    void write(Collection<SimulatedNode> nodes, String key, Optional<String> value) {
        log.accept("the operator "
                + value.map(text -> "writes " + key + "=" + text).orElse("removes " + key) + " on "
                + nodes.stream().map(node -> node.nodeId).toList());
        for (SimulatedNode node : nodes) {
            value.ifPresentOrElse(text -> node.files.put(key, text), () -> node.files.remove(key));
            latest.computeIfAbsent(node.nodeId, _ -> new TreeMap<>()).put(key, value);
        }
    }

    /** The edited keys for which the node's file no longer has what the operator wrote. */
    List<String> undoneKeys(SimulatedNode node) {
        return latest.getOrDefault(node.nodeId, Map.of()).entrySet().stream()
                .filter(edit -> !edit.getValue().equals(Optional.ofNullable(node.files.get(edit.getKey()))))
                .map(Map.Entry::getKey)
                .toList();
    }
}
