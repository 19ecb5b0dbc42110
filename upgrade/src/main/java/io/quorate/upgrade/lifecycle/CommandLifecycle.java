// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.poll.Poller;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import io.quorate.time.Time;
import io.quorate.upgrade.lifecycle.CommandRunner.Finished;
import io.quorate.upgrade.version.KafkaVersion;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Stops, updates and starts nodes by running commands. {@link #overSsh} calls the script {@code quorate-node} on each host; see
 * docs/upgrades/hosts.md. {@link #builder} takes commands of your own.
 *
 * <p>Each command is an argument list; no local shell interprets it. These placeholders are substituted: {@code {node}}, {@code {host}}
 * and, where they apply, {@code {runId}}, {@code {token}}, {@code {version}}, {@code {startId}}, {@code {clusterId}} and {@code {name}}.
 * Each substituted value must be a single word that is safe to pass to a shell; otherwise the operation fails.
 *
 * <p>{@code quorate-node} must report {@code script=5} or later. On a host with an older script, only {@code status} is run, and every plan
 * and run is refused. Commands of your own need no version. Do not print a line {@code script=} from them, except that of the script.
 * From {@code script=6} on, the script also {@linkplain #restoreKeys restores single keys}, and takes edited files back to the previous
 * release in a rollback. Both need a configure command with the words {@code quorate-node configure}.
 *
 * <p>A command must exit with 0 on success. Any other exit code is a failure, except as described below.
 *
 * <p>A <i>run</i> is one execution of an upgrade or a rolling restart. Each process that takes over a run gets a higher {@linkplain Fence
 * fencing token}, so that hosts can reject the process that was replaced. Each host must therefore remember the highest {@code {token}}
 * that it has seen, and the {@code {runId}} that came with it. A command that changes a node must exit with 75 if its token is lower than
 * the remembered one, or is equal but comes from another run. The command's last output line must then give the remembered values, in the
 * form {@code runId/token}.
 *
 * <p>A host may become unreachable between the stop and the start of its node. Quorate assumes that this has happened if a command exits
 * with 255, as {@code ssh} does, or if a command fails and the status command gives no valid answer either. Quorate then waits for a valid
 * status, and repeats the failed command if necessary. If there is still no valid status after
 * {@link io.quorate.upgrade.Upgrades#nodeTimeout}, the run ends as {@code BLOCKED}.
 *
 * <p>The following list describes what each command must do:
 * <ul>
 * <li>status: print the status of the node as {@code key=value} lines. The keys are listed below.
 *   <li>stop: ask the process identified by {@code {startId}} to shut down. The command need not wait: the status is polled until the
 *       process is gone. With systemd, set {@code TimeoutStopSec=infinity}; otherwise systemd kills a broker whose controlled shutdown is
 *       slow.
 * <li>kill: terminate the process immediately. Without this command, {@link StopMode#KILL} is refused.
 *   <li>install: make the node run {@code {version}} when it next starts, for example by swapping a symlink.
 * <li>configure: read lines {@code set key=value} and {@code unset key} (UTF-8, not escaped) from standard input, and change
 *     {@code server.properties} atomically.
 * <li>start: start the node; never restart a running one.
 * <li>metrics: read two lines from standard input. The first is an MBean name or pattern, and the second is an attribute name. Print
 *     {@code name:attribute=value} for each matching MBean. The command must not disturb the node.
 * <li>keep: save a copy of {@code server.properties} as {@code {name}} unless a copy with that name already exists.
 * <li>restore: restore the copy {@code {name}}, or exit with code 3 if it does not exist.
 * <li>format: format the storage for {@code {clusterId}} unless it is already formatted.
 * <li>wipe: delete a controller's data.
 * </ul>
 *
 * <p>The status command must print these lines:
 * <ul>
 * <li>{@code state=RUNNING} or {@code state=STOPPED}.
 * <li>{@code startId=}: a value that is unique to each start, such as the process id together with the start time.
 * <li>{@code version=}: the running release, or the installed release if the node is stopped.
 * <li>{@code nodeId=}, {@code exitCode=} and {@code lastError=}, if their values are known.
 * </ul>
 *
 * <p>If the output is invalid, or if {@code nodeId=} names a different node, the node's state is unknown. Quorate does nothing to a node
 * whose state is unknown. The status command may also print these optional lines:
 * <ul>
 *   <li>{@code clusterId=}: the cluster id in {@code meta.properties}. The checks before a run use this value.
 *   <li>{@code releases=}: the comma-separated versions that can be installed. The checks before a run use this value.
 * <li>{@code obstacle.VERSION=}: the reason why that version cannot be installed.
 * <li>{@code java=}: the major Java version that the next start will use, or else {@code runningJava=}: that of the running process. These
 *     two lines are read only from {@code quorate-node}. If you have your own status command, report the version with a
 *     {@link CommandLifecycleBuilder#javaVersion} command, which always takes precedence.
 * <li>{@code storage=empty}: the controller has no metadata log. The rollback of a KRaft migration does not start such a controller.
 * <li>{@code storageVersion=}: the highest {@code version} in the {@code meta.properties} files. See {@link #storageVersion}.
 * <li>{@code problem.NAME=}: a reason why the node cannot be restarted safely. Choose any unique {@code NAME}. See {@link #hostLimits}.
 * <li>{@code warning.NAME=}: a problem that may occur during a restart. Choose any unique {@code NAME}.
 * <li>{@code fixed.KEY=}: the reason why a change to that config key would not take effect.
 * <li>{@code worldReadable=}: the path of the properties file, if the configure command writes no new secret to it because every user can
 *     read it. A line {@code exposed.KEY=yes} names each key for which that file already has a secret.
 * <li>{@code restart=pending}: the state is {@code STOPPED}, but a supervisor is about to start the node. The stop command must cancel the
 *     pending start.
 * </ul>
 *
 * <p>Thread-safe.
 */
public final class CommandLifecycle implements BrokerLifecycle {
    private static final Duration POLL = Duration.ofMillis(250);

    /** The settings that a migration from ZooKeeper adds or removes on every broker. */
    private static final List<String> MIGRATION_KEYS = List.of(
            "broker.id",
            "node.id",
            "process.roles",
            "controller.listener.names",
            "controller.quorum.voters",
            "listener.security.protocol.map",
            "inter.broker.protocol.version",
            "zookeeper.connect",
            "zookeeper.metadata.migration.enable");

    private final NodeCommands commands;
    private final FenceGuard guard = new FenceGuard();
    private final Time time;

    /** The fence of each node's latest rollback, which tells its install from that of a revert. */
    private final Map<Integer, Fence> rollbackFences = new ConcurrentHashMap<>();

    CommandLifecycle(CommandLifecycleBuilder settings, Time time) {
        this.commands = new NodeCommands(settings);
        this.time = time;
    }

    /**
     * Returns an instance that calls {@code quorate-node} on each host through {@code ssh}, with the ssh configuration of the user who runs
     * this process. Runs no command yet.
     *
     * @param hosts the host of each node id: a name, an address, an alias from the ssh configuration, or {@code user@host}
     * @return the instance
     * @throws IllegalArgumentException if a host is invalid
     */
    public static CommandLifecycle overSsh(Map<Integer, String> hosts) {
        return sshBuilder(hosts).build();
    }

    /**
     * Returns a builder for an instance like that of {@link #overSsh}. The builder lets you set the user, port, script path and ssh
     * options, and whether to use {@code sudo}.
     *
     * <p><b>Units.</b> The script {@code quorate-node} reports the status of Kafka's JVM, not that of the unit's main process. Between two
     * attempts of {@code Restart=on-failure}, the node is {@code STOPPED}, and a change cancels the next attempt. A dependent unit that
     * stays down causes a warning. With only a JRE, metrics use the local JMX connector that Kafka's start script opens.
     *
     * <p><b>Releases.</b> A return to an earlier release prefers the directory that the node ran, because it may be patched. The plan is
     * blocked if the new release would lack a log directory, a start script, a Java agent, a JAAS file or a file that the configuration
     * names. A configuration that is in the release, or linked into it, is copied to the new release. A file that it replaces is kept as
     * {@code .orig}, or as {@code .~1~} and so on if that name is taken.
     *
     * <p><b>Other files in a release.</b> These rules apply to the JAAS file, and to the files that it or the configuration names:
     *
     * <ul>
     *   <li>A rollback takes such a file along if it was edited after the install, or if the old release lacks it. The replaced file is
     *       kept in the same way as a configuration.
     *   <li>The install records checksums to recognize an edit. Without them, as after an install by {@code script=5}, a new owner or mode
     *       counts as an edit.
     *   <li>The rollback is blocked before the node's stop if the script's user may not copy a file, or if both files were edited. Give
     *       both the same content then.
     *   <li>An upgrade copies no such file. Neither does the revert of a failed node, because the file may be the cause.
     * </ul>
     *
     * <p><b>A symlink that was moved while Kafka ran.</b> An install of the release that was running copies nothing, because that release
     * has the configuration in use, also after a failed start of the other release. The other release's configuration is copied once it
     * counts as in use: a later call has found Kafka running with it, a broker has run with it for ten minutes, or you have edited it since
     * its start. A run that changes settings saves the files of both releases, and restores that of the release that is installed then.
     *
     * <p><b>Settings.</b> The script replaces whole entries, and escapes values. The write is atomic, unless a rename is not allowed or
     * would lose the owner or a hard link. If a file that every user can read already has a secret for a key, the plan only warns, because
     * the script accepts an unchanged value. Behind a wrapper, pending edits are read from the running process's file.
     *
     * <p><b>Saved copies.</b> If three attempts to save a copy fail, and only the copy could undo the change, the node keeps running and
     * the run is blocked. A run that repeats a request saves another copy for its reverts. Before a rollback restores access settings, the
     * script compares the copy's listeners and logins with the present file, and reports only the keys that differ.
     *
     * <p><b>Status.</b> It is unknown if ssh fails, the unit is missing or in transition, or Kafka runs in a container, outside the unit,
     * or with another node id. A host that does not answer is not taken for one with an old script. No override lifts the refusal of an old
     * script, and a new script takes over the state of the old one.
     *
     * <p><b>Connection.</b> {@code ssh} gives up connecting after 10 s. Settings are sent on standard input, never as arguments. For two
     * nodes on one host, use wrappers that set {@code QUORATE_NODE_CONF}, and commands of your own.
     *
     * <p><b>Supported units.</b> The script takes the release, the configuration file and the {@code --override} arguments from Kafka's
     * JVM. It supports shell wrappers, {@code Type=forking}, {@code Restart=on-failure}, and hosts with only a JRE. Units that stop with
     * Kafka ({@code Requires=}, {@code BindsTo=}, {@code PartOf=}) are started again. The plan is blocked if a changed setting would have
     * no effect, or if the unit allows no controlled shutdown of this node alone: {@code -Xrs}, {@code KillMode=mixed} with a wrapper and
     * {@code Restart=}, or an {@code ExecStop} for all nodes. A wrapper script that bypasses the symlink blocks the run only after its
     * node's restart.
     *
     * <p><b>Secrets.</b> The script adds no secret to a file that every user can read. A secret is a JAAS configuration with credentials,
     * or a key that ends in a word such as {@code password}, {@code passphrase}, {@code secret}, {@code token} or {@code .key}.
     *
     * <p>The files {@code .last-written*} beside the saved copies tell the run's changes from later edits.
     *
     * <p><b>Pending edits</b> cannot be read if there is a {@code TEMPLATE}, a config provider, a variable in an argument, a key that a
     * wrapper sets, or a unit that needs {@code daemon-reload}. The plan then has a note, and the result lists them as unverified.
     *
     * @param hosts the host of each node id
     * @return the builder
     * @throws IllegalArgumentException if a host is invalid
     */
    public static SshLifecycleBuilder sshBuilder(Map<Integer, String> hosts) {
        return new SshLifecycleBuilder(hosts);
    }

    /**
     * Returns a builder for an instance with custom commands.
     *
     * @param hosts the value of {@code {host}} for each node id
     * @return a builder, on which the status, stop, install, configure and start commands must be set
     */
    public static CommandLifecycleBuilder builder(Map<Integer, String> hosts) {
        return new CommandLifecycleBuilder(new TreeMap<>(hosts));
    }

    @Override
    public NodeStatus status(int nodeId) {
        return runStatusCommand(nodeId).status(nodeId);
    }

    private NodeAnswer runStatusCommand(int nodeId) {
        try {
            Finished status = commands.run(nodeId, CommandKind.STATUS, Map.of(), "");
            return status.exitCode() == 0
                    ? new NodeAnswer(status.lines())
                    : NodeAnswer.unknown("the status command failed with " + status.describe());
        } catch (LifecycleException e) {
            return NodeAnswer.unknown(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void stop(Fence fence, int nodeId, StopRequest request) {
        guard.check(fence, nodeId);
        if (hasProcessEnded(nodeId, request)) {
            return;
        }
        CommandKind step = request.mode() == StopMode.KILL ? CommandKind.KILL : CommandKind.STOP;
        commands.change(fence, nodeId, step, Map.of("startId", request.startId()));
        if (!awaitProcessEnd(nodeId, request)) {
            throw new LifecycleException(
                    nodeId,
                    "Node " + nodeId + " did not stop within " + Text.duration(request.timeout()) + ": "
                            + status(nodeId).describe() + ". Check its log, and kill it if it hangs.",
                    null);
        }
    }

    /**
     * Whether the process that the request names has ended: the node is stopped and no supervisor is about to restart it, or it runs with
     * another start id. An unknown state proves neither.
     */
    private boolean hasProcessEnded(int nodeId, StopRequest request) {
        NodeAnswer answer = runStatusCommand(nodeId);
        NodeStatus status = answer.status(nodeId);
        return (status.isStopped() && !answer.isRestartPending())
                || (status.isRunning() && !status.startId().equals(Optional.of(request.startId())));
    }

    private boolean awaitProcessEnd(int nodeId, StopRequest request) {
        try {
            return Poller.every(POLL, time)
                    .timeout(request.timeout())
                    .until("node " + nodeId + " to stop", () -> hasProcessEnded(nodeId, request), gone -> gone)
                    .isMet();
        } catch (OperationInterruptedException e) {
            throw new LifecycleException(nodeId, "Interrupted while waiting for node " + nodeId + " to stop.", e);
        }
    }

    /**
     * {@inheritDoc}
     *
     * <p>Runs no command. The rollback's {@link #install} then has {@code quorate-node} take the JAAS file, and the files that the
     * configuration names, back to the previous release if they were edited since the upgrade.
     */
    @Override
    public void recordPreviousRelease(Fence fence, int nodeId, KafkaVersion previous) {
        guard.check(fence, nodeId);
        rollbackFences.put(nodeId, fence);
    }

    @Override
    public void install(Fence fence, int nodeId, KafkaVersion version) {
        guard.check(fence, nodeId);
        if (fence.equals(rollbackFences.get(nodeId)) && commands.carriesEditedFiles(nodeId)) {
            commands.configure(fence, nodeId, inputLine(nodeId, "carry " + version), List.of());
        }
        commands.change(fence, nodeId, CommandKind.INSTALL, Map.of("version", version.toString()));
    }

    @Override
    public void applyConfig(Fence fence, int nodeId, ConfigChange change) {
        guard.check(fence, nodeId);
        if (change.set().keySet().stream().anyMatch(key -> key.isEmpty() || key.contains("="))) {
            // The key is not named: it is probably a whole "key=value", and the value may be a secret.
            throw new LifecycleException(
                    nodeId,
                    Problem.Kind.INVALID,
                    "Could not configure node " + nodeId + ": a key is empty or contains '='.",
                    null);
        }
        StringBuilder input = new StringBuilder();
        change.set().forEach((key, value) -> input.append(inputLine(nodeId, "set " + key + "=" + value)));
        change.unset().forEach(key -> input.append(inputLine(nodeId, "unset " + key)));
        if (!change.isEmpty()) {
            commands.configure(fence, nodeId, input.toString(), change.set().values());
        }
    }

    private static String inputLines(int nodeId, Set<String> keys) {
        return keys.stream().sorted().map(key -> inputLine(nodeId, key)).collect(Collectors.joining());
    }

    private static String inputLine(int nodeId, String text) {
        if (text.indexOf('\n') >= 0 || text.indexOf('\r') >= 0) {
            throw new LifecycleException(
                    nodeId,
                    Problem.Kind.INVALID,
                    "Could not configure node " + nodeId + ": line breaks are not allowed: "
                            + text.substring(0, Math.max(0, text.indexOf('='))).strip() + ".",
                    null);
        }
        return text + "\n";
    }

    @Override
    public void start(Fence fence, int nodeId) {
        guard.check(fence, nodeId);
        NodeStatus before = status(nodeId);
        if (before.isRunning()) {
            return;
        }
        if (!before.isStopped()) {
            throw new LifecycleException(
                    nodeId,
                    Problem.Kind.CONFLICT,
                    "Refused to start node " + nodeId + " because it may already be running: " + before.describe()
                            + ". A second process would corrupt its log directories. Fix the status command first.",
                    new ConnectException("the host reported no state"));
        }
        commands.change(fence, nodeId, CommandKind.START, Map.of());
    }

    @Override
    public Optional<String> migrationObstacle() {
        List<String> missing =
                List.of(CommandKind.FORMAT, CommandKind.WIPE, CommandKind.KEEP, CommandKind.RESTORE).stream()
                        .filter(step -> !commands.has(step))
                        .map(CommandKind::describe)
                        .toList();
        if (!missing.isEmpty()) {
            return Optional.of("CommandLifecycle has no command for " + missing + "; set them on its builder.");
        }
        return commands.nodes().stream().flatMap(this::migrationObstacles).reduce((a, b) -> a + " " + b);
    }

    private Stream<String> migrationObstacles(int nodeId) {
        HostLimits limits = hostLimits(nodeId).orElse(HostLimits.NONE);
        Stream<String> fixed = MIGRATION_KEYS.stream().flatMap(key -> limits.settingObstacle(key).stream());
        return Stream.of(limits.refusal().stream(), limits.obstacles().stream(), fixed)
                .flatMap(Function.identity())
                .distinct()
                .map(why -> "Node " + nodeId + ": " + why + ".");
    }

    @Override
    public void formatStorage(Fence fence, int nodeId, String clusterId) {
        guard.check(fence, nodeId);
        commands.change(fence, nodeId, CommandKind.FORMAT, Map.of("clusterId", clusterId));
    }

    @Override
    public void wipeStorage(Fence fence, int nodeId) {
        guard.check(fence, nodeId);
        commands.change(fence, nodeId, CommandKind.WIPE, Map.of());
    }

    @Override
    public void keepSettings(Fence fence, int nodeId, String name) {
        guard.check(fence, nodeId);
        try {
            commands.change(fence, nodeId, CommandKind.KEEP, Map.of("name", name));
        } catch (LifecycleException e) {
            if (e instanceof FencedException || e.getCause() != null) {
                throw e;
            }
            // Without a cause, a run would take the failure for a lifecycle that keeps no copies.
            throw new LifecycleException(
                    nodeId,
                    e.problems().getFirst().kind(),
                    String.valueOf(e.getMessage()),
                    new IOException("the command failed or timed out"));
        }
    }

    @Override
    public boolean restoreSettings(Fence fence, int nodeId, String name) {
        guard.check(fence, nodeId);
        return commands.restore(fence, nodeId, name);
    }

    /**
     * {@inheritDoc}
     *
     * <p>This needs {@code script=6} or later, and keep and configure commands that call {@code quorate-node}.
     */
    @Override
    public boolean canRestoreKeys(int nodeId) {
        return commands.isScriptCommand(CommandKind.KEEP) && commands.hasSelectiveUndo(nodeId);
    }

    @Override
    public boolean restoreKeys(Fence fence, int nodeId, String name, Set<String> keys) {
        guard.check(fence, nodeId);
        if (!canRestoreKeys(nodeId)) {
            return BrokerLifecycle.super.restoreKeys(fence, nodeId, name, keys);
        }
        return commands.restoreKeys(fence, nodeId, inputLine(nodeId, "restore " + name) + inputLines(nodeId, keys));
    }

    /**
     * {@inheritDoc}
     *
     * <p>Only {@code quorate-node} can do this. The request goes to its next-start command, in place of the keys, so that a set-up needs
     * neither a new command nor a new rule in sudoers.
     */
    @Override
    public Observed<Map<String, SettingDifference>> compareAccessSettings(int nodeId, String name) {
        String subject = "comparison of the settings of node " + nodeId;
        if (!commands.callsScript(CommandKind.NEXT_START)) {
            return Observed.unavailable(
                    new Gap(subject, Gap.Category.UNSUPPORTED, "no next-start command calls quorate-node"));
        }
        Observed<Observed<Map<String, SettingDifference>>> read =
                commands.read(nodeId, CommandKind.NEXT_START, inputLine(nodeId, "compare:" + name), printed -> {
                    NodeAnswer answer = new NodeAnswer(printed.lines());
                    String cause = answer.text("notCompared").orElse("the command did not compare the files");
                    return answer.differences()
                            .map(Observed::present)
                            .orElseGet(() -> Observed.unavailable(new Gap(subject, Gap.Category.UNSUPPORTED, cause)));
                });
        return read.value().orElseGet(() -> Observed.unavailable(read.gaps().getFirst()));
    }

    @Override
    public Observed<Map<String, String>> references(int nodeId, Set<String> keys) {
        return fromStatus(nodeId, "references to config providers", answer -> {
            Map<String, String> texts = answer.section("reference.");
            texts.keySet().retainAll(keys);
            return answer.text("references").map(listed -> texts);
        });
    }

    /** {@inheritDoc} Needs a {@code next-start} command that calls a {@code quorate-node} with {@code script=6} or later. */
    @Override
    public Observed<Map<String, String>> unresolvedReferences(int nodeId, ConfigChange change) {
        return new ScriptReferenceCheck(commands, nodeId).findUnresolved(change);
    }

    @Override
    public Observed<Optional<String>> installObstacle(int nodeId, KafkaVersion version) {
        Observed<NodeAnswer.InstallableReleases> releases =
                fromStatus(nodeId, "releases", NodeAnswer::installableReleases);
        return releases.value()
                .map(known -> Observed.present(known.obstacleTo(version)))
                .orElseGet(() -> Observed.unavailable(releases.gaps().getFirst()));
    }

    /**
     * {@inheritDoc}
     *
     * <p>The result is unavailable if {@code quorate-node} installs the release, but cannot take edited files along.
     */
    @Override
    public Observed<Optional<String>> rollbackObstacle(int nodeId, KafkaVersion previous) {
        if (!commands.isScriptCommand(CommandKind.INSTALL)) {
            return Observed.present(Optional.empty());
        }
        return commands.carriesEditedFiles(nodeId)
                ? fromStatus(nodeId, "edited files", answer -> Optional.of(answer.text("rollbackObstacle." + previous)))
                : Observed.unavailable(new Gap(
                        "edited files of node " + nodeId,
                        Gap.Category.UNSUPPORTED,
                        "they stay behind unless the configure command calls a quorate-node with script=6 or later"));
    }

    @Override
    public Observed<HostLimits> hostLimits(int nodeId) {
        return fromStatus(nodeId, "host limits", answer -> {
            Optional<String> refusal = commands.findRefusal(answer);
            if (refusal.isPresent()) {
                return refusal.map(HostLimits::refused);
            }
            List<String> warnings = List.copyOf(answer.section("warning.").values());
            List<String> obstacles = new ArrayList<>(answer.section("problem.").values());
            answer.text("denied")
                    .filter(why -> commands.hasOneLogin())
                    .ifPresent(why -> obstacles.add(why + ": use CommandLifecycle.sshBuilder(hosts).sudo()"));
            HostLimits limits = HostLimits.of(obstacles, warnings, answer.section("fixed."));
            return Optional.of(answer.text("worldReadable")
                    .map(file -> limits.withWorldReadableFile(
                            file, answer.section("exposed.").keySet()))
                    .orElse(limits));
        });
    }

    @Override
    public Observed<String> clusterId(int nodeId) {
        Observed<Observed<String>> found = fromStatus(nodeId, "cluster id", answer -> answer.clusterId(nodeId));
        return found.value().orElseGet(() -> Observed.unavailable(found.gaps().getFirst()));
    }

    @Override
    public Observed<Integer> storageVersion(int nodeId) {
        return fromStatus(nodeId, "storage version", NodeAnswer::storageVersion);
    }

    /**
     * Runs the status command and extracts one fact from its output. Such facts have no command of their own, so that a set-up made for an
     * earlier Quorate release gets them by updating only the script.
     */
    private <T> Observed<T> fromStatus(int nodeId, String what, Function<NodeAnswer, Optional<T>> part) {
        String subject = what + " of node " + nodeId;
        Observed<NodeAnswer> answer =
                commands.read(nodeId, CommandKind.STATUS, printed -> new NodeAnswer(printed.lines()));
        Gap gap = answer.gaps().stream()
                .map(failure -> failure.about(new Subject.Other(subject)))
                .findFirst()
                .orElseGet(() -> new Gap(subject, Gap.Category.UNSUPPORTED, "not reported by the status command"));
        return answer.value().flatMap(part).map(Observed::present).orElseGet(() -> Observed.unavailable(gap));
    }

    @Override
    public Observed<NextStart> nextStart(int nodeId, Set<String> keys) {
        String input = inputLines(nodeId, keys);
        Observed<NextStart> next = commands.read(
                nodeId, CommandKind.NEXT_START, input, printed -> new NodeAnswer(printed.lines()).nextStart(keys));
        if (next.value().isPresent()) {
            return next;
        }
        Gap gap = next.gaps().getFirst();
        return Observed.unavailable(gap.reworded(cause -> cause + nextStartRemedy(gap)));
    }

    private String nextStartRemedy(Gap gap) {
        if (!commands.has(CommandKind.NEXT_START)) {
            return ": set one with CommandLifecycleBuilder.nextStart";
        }
        return gap.cause().contains("sudo:") || gap.cause().contains("not allowed to execute")
                ? ": allow the next-start command in sudoers"
                : "";
    }

    @Override
    public Observed<OptionalLong> latestMetadataSnapshot(int nodeId) {
        return commands.read(
                nodeId,
                CommandKind.SNAPSHOT,
                printed -> printed.lines().isEmpty()
                        ? OptionalLong.empty()
                        : OptionalLong.of(Long.parseLong(printed.lines().getFirst())));
    }

    @Override
    public Observed<Integer> javaVersion(int nodeId) {
        if (!commands.has(CommandKind.JAVA) && commands.callsScript(CommandKind.STATUS)) {
            Observed<Observed<Integer>> found =
                    fromStatus(nodeId, "Java version", answer -> answer.javaVersion(nodeId));
            return found.value()
                    .orElseGet(() -> Observed.unavailable(found.gaps().getFirst()));
        }
        return commands.read(
                nodeId,
                CommandKind.JAVA,
                printed -> Integer.valueOf(printed.output().strip()));
    }

    @Override
    public Observed<List<String>> loggedErrors(int nodeId) {
        return commands.read(nodeId, CommandKind.ERRORS, Finished::lines);
    }

    @Override
    public Observed<List<String>> serverLog(int nodeId) {
        return commands.read(
                nodeId, CommandKind.LOG, printed -> printed.output().lines().toList());
    }

    @Override
    public Observed<Double> metric(int nodeId, String objectName, String attribute) {
        Observed<Map<String, Double>> all = metrics(nodeId, objectName, attribute);
        if (all.value().isEmpty()) {
            return Observed.unavailable(all.gaps().getFirst());
        }
        return all.value().get().values().stream()
                .findFirst()
                .map(Observed::present)
                .orElseGet(() -> Observed.unavailable(
                        new Gap(objectName + " of node " + nodeId, Gap.Category.FAILED, "no such MBean")));
    }

    @Override
    public Observed<Map<String, Double>> metrics(int nodeId, String pattern, String attribute) {
        String input = inputLine(nodeId, pattern) + inputLine(nodeId, attribute);
        // The metrics command of a script without a version can end a broker. ScriptVersionCheck does not see such a
        // script behind a failed status, or behind a status command of the user's own.
        if (commands.callsScript(CommandKind.METRICS)) {
            Observed<Boolean> hasVersion = fromStatus(
                    nodeId,
                    "metrics",
                    answer -> Optional.of(answer.scriptVersion().isPresent()));
            if (!hasVersion.orElse(false)) {
                return Observed.unavailable(hasVersion.gaps().stream()
                        .findFirst()
                        .orElseGet(() -> new Gap(
                                "metrics of node " + nodeId,
                                Gap.Category.UNSUPPORTED,
                                "quorate-node may be too old, because the status command prints no line script=;"
                                        + " install the current script, and let the status command call it")));
            }
        }
        return commands.read(
                nodeId, CommandKind.METRICS, input, printed -> MetricLines.read(printed.lines(), attribute));
    }
}
