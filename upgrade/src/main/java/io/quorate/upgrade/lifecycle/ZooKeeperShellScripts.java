// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import io.quorate.internal.text.Text;
import io.quorate.upgrade.lifecycle.CommandRunner.Finished;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes.PartitionState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;

/**
 * Reads and writes many znodes for {@link CommandZooKeeper}. Sends the commands to the ZooKeeper shell as scripts, because the shell takes
 * a second or more to start.
 */
final class ZooKeeperShellScripts {
    /** The shell sends one request at a time. This many fit into its timeout of a minute at up to 50 ms each. */
    private static final int BATCH = 1000;

    private static final Pattern VERSION = Pattern.compile("dataVersion = (\\d+)");
    private static final Pattern SKIPPED = Pattern.compile("(?:Node does not exist|version No is not valid) ?: (\\S+)");

    private static final Pattern DENIED =
            Pattern.compile("(?:Insufficient permission|Authentication is not valid) ?: (\\S+)");

    private final List<String> shell;
    private final Duration timeout;

    ZooKeeperShellScripts(List<String> shell, Duration timeout) {
        this.shell = shell;
        this.timeout = timeout;
    }

    Map<TopicPartition, PartitionState> read(Set<TopicPartition> partitions) {
        Map<TopicPartition, PartitionState> states = new HashMap<>();
        for (List<TopicPartition> batch : batches(partitions)) {
            Finished finished = run(batch, partition -> "get -s " + path(partition));
            List<TopicPartition> found = notSkipped(batch, finished);
            List<Integer> versions = versions(finished);
            List<String> data = finished.lines().stream()
                    .filter(line -> line.startsWith("{") && line.endsWith("}"))
                    .toList();
            if (finished.exitCode() == 0 && found.equals(batch) && versions.isEmpty() && data.isEmpty()) {
                return Map.of(); // a wrapper that does not pass on its standard input
            }
            // Answers do not name their znode, so they can be matched only if none is missing.
            if (versions.size() != found.size() || data.size() != found.size()) {
                throw incomplete("read", finished);
            }
            for (int index = 0; index < found.size(); index++) {
                states.put(found.get(index), new PartitionState(data.get(index), versions.get(index)));
            }
        }
        return states;
    }

    /**
     * Returns the JSON data of each znode: an empty {@code Optional} if it does not exist, and "" if it has no JSON. Znodes that ACLs hide
     * are left out.
     */
    Map<String, Optional<String>> readAll(Set<String> paths) {
        Map<String, Optional<String>> znodes = new HashMap<>();
        for (List<String> batch : batches(paths)) {
            Finished finished = run(batch, path -> "get -s " + path);
            matches(SKIPPED, finished).forEach(path -> znodes.put(path, Optional.empty()));
            List<String> found = new ArrayList<>(batch);
            found.removeAll(znodes.keySet());
            found.removeAll(matches(DENIED, finished));
            int answers = versions(finished).size();
            if (finished.exitCode() == 0 && found.equals(batch) && answers == 0) {
                return Map.of(); // a wrapper that does not pass on its standard input
            }
            if (answers != found.size()) {
                throw incomplete("read", finished);
            }
            // Answers come in the order of the paths, each as its data (if any) and then its stat with the version.
            String data = "";
            for (String line : finished.lines()) {
                if (line.startsWith("{")) {
                    data = line;
                } else if (VERSION.matcher(line).matches()) {
                    znodes.put(found.remove(0), Optional.of(data));
                    data = "";
                }
            }
        }
        return znodes;
    }

    Set<TopicPartition> write(Map<TopicPartition, PartitionState> states) {
        Set<TopicPartition> written = new HashSet<>();
        for (List<TopicPartition> batch : batches(states.keySet())) {
            Finished finished = run(batch, partition -> {
                PartitionState state = Objects.requireNonNull(states.get(partition));
                return "set -s -v " + state.version() + " " + path(partition) + " '" + state.json() + "'";
            });
            List<TopicPartition> accepted = notSkipped(batch, finished);
            if (versions(finished).size() != accepted.size()) {
                throw incomplete("write", finished);
            }
            written.addAll(accepted);
        }
        return written;
    }

    private static String path(TopicPartition partition) {
        return "/brokers/topics/" + partition.topic() + "/partitions/" + partition.partition() + "/state";
    }

    private static <T> List<List<T>> batches(Collection<T> znodes) {
        List<T> all = List.copyOf(znodes);
        List<List<T>> batches = new ArrayList<>();
        for (int from = 0; from < all.size(); from += BATCH) {
            batches.add(all.subList(from, Math.min(all.size(), from + BATCH)));
        }
        return batches;
    }

    private <T> Finished run(List<T> batch, Function<T, String> command) {
        try {
            return CommandRunner.runScript(shell, batch.stream().map(command).toList(), timeout);
        } catch (IOException | LifecycleException e) {
            throw notFinished(shell, timeout, e);
        }
    }

    /** Drops a {@link LifecycleException}, because it quotes the whole command line, which may hold passwords. */
    static ZooKeeperException notFinished(List<String> shell, Duration timeout, Exception failure) {
        Throwable cause = failure instanceof LifecycleException ? failure.getCause() : failure;
        return new ZooKeeperException(
                "Could not run " + shell.getFirst() + ": "
                        + (cause == null ? "it timed out after " + Text.duration(timeout) : cause)
                        + ". Check the command, and that ZooKeeper is up.",
                cause);
    }

    private static List<TopicPartition> notSkipped(List<TopicPartition> batch, Finished finished) {
        Set<String> skipped = new HashSet<>(matches(SKIPPED, finished));
        return batch.stream()
                .filter(partition -> !skipped.contains(path(partition)))
                .toList();
    }

    private static List<Integer> versions(Finished finished) {
        return matches(VERSION, finished).stream().map(Integer::valueOf).toList();
    }

    private static List<String> matches(Pattern pattern, Finished finished) {
        return finished.lines().stream()
                .map(pattern::matcher)
                .filter(Matcher::matches)
                .map(line -> line.group(1))
                .toList();
    }

    private ZooKeeperException incomplete(String verb, Finished finished) {
        // Drop log lines, the JVM's notice of options, stack frames, znode data and stat lines.
        List<String> errors = finished.lines().stream()
                .filter(line ->
                        !line.contains(" INFO ") && !line.matches(".*Picked up .*|at .*|\\{.*|[a-z]\\w+ = \\w.*"))
                .toList();
        return new ZooKeeperException(
                "Could not " + verb + " every znode in ZooKeeper: " + shell.getFirst() + " failed with exit code "
                        + finished.exitCode() + " and output '"
                        + String.join("; ", errors.subList(Math.max(0, errors.size() - 3), errors.size()))
                        + "'. Check that ZooKeeper is up and grants access to /brokers/topics.",
                null);
    }
}
