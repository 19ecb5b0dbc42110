// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import io.quorate.time.Time;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Builds a {@link CommandLifecycle}, which stops, updates and starts nodes by running one command per operation. See that class for the
 * contract of each command.
 *
 * <p>Not thread-safe.
 */
public final class CommandLifecycleBuilder {
    private final SortedMap<Integer, String> hosts;
    private final Map<CommandKind, CommandTemplate> commands;
    private Duration timeout = Duration.ofSeconds(60);
    private boolean standardScript;

    CommandLifecycleBuilder(SortedMap<Integer, String> hosts) {
        this.hosts = new TreeMap<>(hosts);
        this.commands = new EnumMap<>(CommandKind.class);
    }

    private CommandLifecycleBuilder(CommandLifecycleBuilder other) {
        this.hosts = new TreeMap<>(other.hosts);
        this.commands = new EnumMap<>(other.commands);
        this.timeout = other.timeout;
        this.standardScript = other.standardScript;
    }

    /**
     * Sets the command that prints the state of a node. If not set, {@link #build()} fails.
     *
     * @param arguments program and arguments
     * @return this builder
     */
    public CommandLifecycleBuilder status(String... arguments) {
        return set(CommandKind.STATUS, arguments);
    }

    /**
     * Sets the command that asks a process to shut down. If not set, {@link #build()} fails.
     *
     * @param arguments program and arguments
     * @return this builder
     */
    public CommandLifecycleBuilder stop(String... arguments) {
        return set(CommandKind.STOP, arguments);
    }

    /**
     * Sets the command that kills a process. If not set, processes are never killed.
     *
     * @param arguments program and arguments
     * @return this builder
     */
    public CommandLifecycleBuilder kill(String... arguments) {
        return set(CommandKind.KILL, arguments);
    }

    /**
     * Sets the command that installs a release. If not set, {@link #build()} fails.
     *
     * @param arguments program and arguments
     * @return this builder
     */
    public CommandLifecycleBuilder install(String... arguments) {
        return set(CommandKind.INSTALL, arguments);
    }

    /**
     * Sets the command that changes the configuration. If not set, {@link #build()} fails.
     *
     * @param arguments program and arguments
     * @return this builder
     */
    public CommandLifecycleBuilder configure(String... arguments) {
        return set(CommandKind.CONFIGURE, arguments);
    }

    /**
     * Sets the command that starts a node. If not set, {@link #build()} fails.
     *
     * @param arguments program and arguments
     * @return this builder
     */
    public CommandLifecycleBuilder start(String... arguments) {
        return set(CommandKind.START, arguments);
    }

    /**
     * Sets the command that formats the storage of a controller. If not set, the cluster cannot be migrated from ZooKeeper.
     *
     * @param arguments program and arguments
     * @return this builder
     */
    public CommandLifecycleBuilder format(String... arguments) {
        return set(CommandKind.FORMAT, arguments);
    }

    /**
     * Sets the command that deletes a controller's data. If not set, the cluster cannot be migrated from ZooKeeper.
     *
     * @param arguments program and arguments
     * @return this builder
     */
    public CommandLifecycleBuilder wipe(String... arguments) {
        return set(CommandKind.WIPE, arguments);
    }

    /**
     * Sets the command that saves a copy of a node's configuration. If not set, Quorate has no copy to restore when a config change fails,
     * and the cluster cannot be migrated from ZooKeeper.
     *
     * @param arguments program and arguments
     * @return this builder
     */
    public CommandLifecycleBuilder keep(String... arguments) {
        return set(CommandKind.KEEP, arguments);
    }

    /**
     * Sets the command that restores a saved configuration. Set it whenever you set {@link #keep}.
     *
     * @param arguments program and arguments
     * @return this builder
     */
    public CommandLifecycleBuilder restore(String... arguments) {
        return set(CommandKind.RESTORE, arguments);
    }

    /**
     * Sets the command that prints the end offset of the newest metadata snapshot. The command must print nothing if there is no snapshot.
     *
     * <p>If a rollback lowers a feature level, every node needs a new snapshot before the previous release can run, because that release
     * cannot read the newer metadata records. Quorate polls this command to detect the snapshot. Without this command, such a rollback
     * needs {@link io.quorate.upgrade.execute.RollingUpgradeCoordinator.Builder#fixedSnapshotWait a fixed wait} instead.
     *
     * @param arguments program and arguments
     * @return this builder
     */
    public CommandLifecycleBuilder latestMetadataSnapshot(String... arguments) {
        return set(CommandKind.SNAPSHOT, arguments);
    }

    /**
     * Sets the command that prints the node's major Java version, for example 17. Without this command, Quorate can read the version only
     * if the status command calls Quorate's script {@code quorate-node}.
     *
     * @param arguments program and arguments
     * @return this builder
     */
    public CommandLifecycleBuilder javaVersion(String... arguments) {
        return set(CommandKind.JAVA, arguments);
    }

    /**
     * Sets the command that prints the errors that the process has logged. If not set, Quorate cannot read these errors.
     *
     * @param arguments program and arguments
     * @return this builder
     */
    public CommandLifecycleBuilder loggedErrors(String... arguments) {
        return set(CommandKind.ERRORS, arguments);
    }

    /**
     * Sets the command that prints the tail of the server log, including exceptions. If not set, Quorate cannot report why a node failed to
     * restart.
     *
     * @param arguments program and arguments
     * @return this builder
     */
    public CommandLifecycleBuilder serverLog(String... arguments) {
        return set(CommandKind.LOG, arguments);
    }

    /**
     * Sets the command that reports what the node would start with, such as {@code quorate-node next-start}. If not set, a plan cannot
     * check pending edits. The command changes nothing. It reads one config key per line from standard input, and prints these lines:
     * <ul>
     * <li>{@code file.KEY=}: the value in the file, escaped as in a properties file.
     * <li>{@code override.KEY=}: a value that replaces that of the file, not escaped.
     * <li>{@code unreadable.KEY=}: the reason why the value is unknown. The key {@code *} stands for all keys.
     * <li>{@code release=}: the release of the next start, if it is known.
     * <li>{@code settings=listed}: confirms that the keys without a line are not set. Required unless all keys are unreadable.
     * </ul>
     *
     * @param arguments program and arguments
     * @return this builder
     */
    public CommandLifecycleBuilder nextStart(String... arguments) {
        return set(CommandKind.NEXT_START, arguments);
    }

    /**
     * Sets the command that prints JMX attributes. If not set, clients that are too old for Kafka 4.0 are not detected. Without this
     * command, Quorate also cannot use metrics to extend the startup timeout of a broker that is still recovering its logs.
     *
     * @param arguments program and arguments
     * @return this builder
     */
    public CommandLifecycleBuilder metrics(String... arguments) {
        return set(CommandKind.METRICS, arguments);
    }

    /**
     * Sets the timeout of each command. The default is 60 seconds. The wait for a controlled shutdown uses {@link StopRequest#timeout()}
     * instead.
     *
     * @param newTimeout the timeout
     * @return this builder
     */
    public CommandLifecycleBuilder timeout(Duration newTimeout) {
        timeout = newTimeout;
        return this;
    }

    /**
     * Builds the lifecycle. Runs no command.
     *
     * @return the lifecycle
     * @throws IllegalStateException if required commands are missing; the message lists them all
     */
    public CommandLifecycle build() {
        List<String> missing = List.of(
                        CommandKind.STATUS,
                        CommandKind.STOP,
                        CommandKind.INSTALL,
                        CommandKind.CONFIGURE,
                        CommandKind.START)
                .stream()
                .filter(step -> !commands.containsKey(step))
                .map(CommandKind::describe)
                .toList();
        if (!missing.isEmpty()) {
            throw new IllegalStateException("CommandLifecycle is missing required commands: " + missing + ".");
        }
        return new CommandLifecycle(new CommandLifecycleBuilder(this), Time.system());
    }

    private CommandLifecycleBuilder set(CommandKind step, String... arguments) {
        CommandTemplate command = new CommandTemplate(List.of(arguments));
        command.requireKnownPlaceholders(step);
        CommandTemplate before = commands.putIfAbsent(step, command);
        if (before != null && !before.equals(command)) {
            throw new IllegalStateException("The command for " + step.describe() + " is already set to "
                    + before.arguments() + " and cannot be changed to " + command.arguments() + ".");
        }
        return this;
    }

    Optional<CommandTemplate> command(CommandKind step) {
        return Optional.ofNullable(commands.get(step));
    }

    /** Declares that every command calls {@code quorate-node}. */
    CommandLifecycleBuilder standardScript() {
        standardScript = true;
        return this;
    }

    boolean hasStandardScript() {
        return standardScript;
    }

    List<Integer> nodes() {
        return List.copyOf(hosts.keySet());
    }

    Duration timeout() {
        return timeout;
    }

    String host(int nodeId) {
        String host = hosts.get(nodeId);
        if (host == null) {
            throw new IllegalArgumentException("Unknown node " + nodeId + "; configured: " + hosts + ".");
        }
        return host;
    }
}
