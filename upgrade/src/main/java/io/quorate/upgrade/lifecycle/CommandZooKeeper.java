// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import io.quorate.upgrade.lifecycle.CommandRunner.Finished;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Accesses ZooKeeper by running the ZooKeeper shell. For example, use {@code zookeeper-shell.sh zk1:2181/chroot} from the Kafka release
 * that the brokers run. Add {@code -zk-tls-config-file} and a JAAS file if ZooKeeper requires them. No ZooKeeper client library is needed.
 * Thread-safe.
 */
public final class CommandZooKeeper implements ZooKeeperNodes {
    private static final int NO_NODE = -1;
    private static final String CLUSTER_ID = "/cluster/id";
    private static final Pattern ID = Pattern.compile("\\{.*\"id\"\\s*:\\s*\"([^\"]+)\".*}");

    private final List<String> shell;
    private final Duration timeout;

    private CommandZooKeeper(List<String> shell, Duration timeout) {
        this.shell = List.copyOf(shell);
        this.timeout = timeout;
    }

    /**
     * Returns an instance that runs the given ZooKeeper shell command.
     *
     * @param shell the program and its arguments. To access a single znode, Quorate appends {@code get}, {@code set} or {@code delete} and
     *     a path. To read or write many znodes, Quorate appends nothing and writes the commands to the program's
     *     standard input. {@code docker exec} and {@code kubectl exec} therefore need {@code -i}
     * @return the instance; each command times out after one minute
     * @throws IllegalArgumentException if no program is given, or if an argument is blank or ends with a colon, such as {@code zk1:}.
     *     Without a host or port, the shell would connect to localhost:2181
     */
    public static CommandZooKeeper of(String... shell) {
        if (shell.length == 0) {
            throw new IllegalArgumentException(
                    "The ZooKeeper shell command is empty: expected the program and ZooKeeper's host:port.");
        }
        for (int index = 0; index < shell.length; index++) {
            String word = shell[index];
            if (word.isBlank() || word.endsWith(":")) {
                throw new IllegalArgumentException("Invalid ZooKeeper shell command: argument " + index
                        + " lacks a host or port, and the shell would connect to localhost:2181. Write host:port.");
            }
        }
        return new CommandZooKeeper(List.of(shell), Duration.ofMinutes(1));
    }

    @Override
    public Optional<String> read(Place place) {
        Finished finished = run("get", place.path());
        if (isMissing(finished)) {
            return Optional.empty();
        }
        requireSuccess(finished, "read", place.path());
        // The shell prints connection events before and after the data.
        String wanted = place == Place.CONTROLLER_EPOCH ? "\\d+" : "\\{.*}";
        Optional<String> text =
                finished.lines().stream().filter(line -> line.matches(wanted)).reduce((first, second) -> second);
        if (text.isEmpty() && place != Place.MIGRATION) {
            throw new ZooKeeperException(
                    "Could not read " + place.path() + " in ZooKeeper: " + shell.getFirst() + " printed '"
                            + outputExcerpt(finished) + "'. Run the command manually to diagnose it.",
                    null);
        }
        return Optional.of(text.orElse(""));
    }

    @Override
    public Optional<String> readClusterId() {
        Finished finished = run("get", CLUSTER_ID);
        if (isMissing(finished)) {
            return Optional.empty();
        }
        requireSuccess(finished, "read", CLUSTER_ID);
        return Optional.of(finished.lines().stream()
                .map(ID::matcher)
                .filter(Matcher::matches)
                .map(line -> line.group(1))
                .findFirst()
                .orElseThrow(() -> new ZooKeeperException(
                        "Could not read " + CLUSTER_ID + " in ZooKeeper: " + shell.getFirst() + " printed '"
                                + outputExcerpt(finished) + "'. Run the command manually to diagnose it.",
                        null)));
    }

    /** Omits the shell's log, and the JVM's echo of its options, which may hold passwords. */
    private static String outputExcerpt(Finished finished) {
        return finished.lines().stream()
                .filter(line -> !line.contains(" INFO ") && !line.startsWith("at ") && !line.contains("Picked up "))
                .limit(5)
                .collect(Collectors.joining("; "));
    }

    @Override
    public void writeControllerEpoch(long epoch) {
        String path = Place.CONTROLLER_EPOCH.path();
        requireSuccess(run("set", path, String.valueOf(epoch)), "write", path);
    }

    @Override
    public void delete(Place place) {
        if (place == Place.CONTROLLER_EPOCH) {
            throw new IllegalArgumentException("Refused to delete " + place.path() + ": the cluster needs it.");
        }
        Finished finished = run("delete", place.path());
        if (!isMissing(finished)) {
            requireSuccess(finished, "delete", place.path());
        }
    }

    @Override
    public Map<TopicPartition, PartitionState> readPartitionStates(Set<TopicPartition> partitions) {
        return new ZooKeeperShellScripts(shell, timeout).read(partitions);
    }

    @Override
    public Set<TopicPartition> writePartitionStates(Map<TopicPartition, PartitionState> states) {
        return new ZooKeeperShellScripts(shell, timeout).write(states);
    }

    @Override
    public Map<String, Optional<String>> readAll(Set<String> paths) {
        return new ZooKeeperShellScripts(shell, timeout).readAll(paths);
    }

    private Finished run(String... arguments) {
        List<String> command = new ArrayList<>(shell);
        command.addAll(List.of(arguments));
        try {
            return CommandRunner.run(NO_NODE, command, "", timeout);
        } catch (LifecycleException e) {
            throw ZooKeeperShellScripts.notFinished(shell, timeout, e);
        }
    }

    private static boolean isMissing(Finished finished) {
        return finished.lines().stream().anyMatch(line -> line.contains("Node does not exist"));
    }

    private void requireSuccess(Finished finished, String what, String path) {
        if (finished.exitCode() != 0) {
            throw new ZooKeeperException(
                    "Could not " + what + " " + path + " in ZooKeeper: " + shell.getFirst() + " failed with exit code "
                            + finished.exitCode() + " and output '" + outputExcerpt(finished)
                            + "'. Check that ZooKeeper is up and grants access.",
                    null);
        }
    }
}
