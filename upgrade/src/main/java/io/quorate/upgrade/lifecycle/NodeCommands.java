// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.secret.Secrets;
import io.quorate.upgrade.lifecycle.CommandRunner.Finished;
import io.quorate.upgrade.lifecycle.internal.WriteRefusedException;
import java.net.ConnectException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs the commands of a {@link CommandLifecycle}, and turns their exit codes into values, gaps and exceptions. */
final class NodeCommands {
    private static final int NOTHING_KEPT = 3;
    private static final int FENCED = 75;
    /** The exit code of {@code timeout}. */
    private static final int TIMED_OUT = 124;
    /** A shell adds the signal's number to this code. */
    private static final int KILLED_BY_SIGNAL = 128;

    private static final int SSH_FAILED = 255;
    private static final Pattern OWNER = Pattern.compile("(.+)/([0-9]{1,18})");

    private final CommandLifecycleBuilder settings;
    private final ScriptVersionCheck versionCheck;

    NodeCommands(CommandLifecycleBuilder settings) {
        this.settings = settings;
        this.versionCheck = new ScriptVersionCheck(settings);
    }

    boolean has(CommandKind step) {
        return settings.command(step).isPresent();
    }

    List<Integer> nodes() {
        return settings.nodes();
    }

    /**
     * Whether {@link SshLifecycleBuilder} made all commands. Only then is the status command known to have the same rights as those that
     * change the node.
     */
    boolean hasOneLogin() {
        return settings.hasStandardScript();
    }

    /** Whether the command calls {@code quorate-node}. A command that the user wrote counts if one of its arguments names that script. */
    boolean callsScript(CommandKind step) {
        return settings.command(step)
                .filter(command -> settings.hasStandardScript()
                        || command.arguments().stream().anyMatch(word -> word.contains("quorate-node")))
                .isPresent();
    }

    /**
     * Whether the command is known to be this command of the script. A command with a similar name is not, because it could ignore a request
     * that only the script understands, and report success.
     */
    boolean isScriptCommand(CommandKind step) {
        return settings.command(step)
                .filter(command -> settings.hasStandardScript() || ScriptVersionCheck.isCallOfScript(command, step))
                .isPresent();
    }

    /**
     * Whether the node's configure command can restore single keys and carry edited files. Both requests go to that command, so that a
     * set-up needs neither a new command nor a new rule in sudoers. Asks for the status only if the host has never answered.
     */
    boolean hasSelectiveUndo(int nodeId) {
        return isScriptCommand(CommandKind.CONFIGURE)
                && versionCheck
                        .hasSelectiveUndo(nodeId)
                        .or(() -> read(nodeId, CommandKind.STATUS, Finished::exitCode)
                                .value()
                                .flatMap(_ -> versionCheck.hasSelectiveUndo(nodeId)))
                        .orElse(false);
    }

    /** Whether the script installs the node's releases, and can take edited files back to the previous one. */
    boolean carriesEditedFiles(int nodeId) {
        return isScriptCommand(CommandKind.INSTALL) && hasSelectiveUndo(nodeId);
    }

    /** Why the host that gave this answer to the status command must not be used. */
    Optional<String> findRefusal(NodeAnswer status) {
        return versionCheck.findRefusal(status);
    }

    void change(Fence fence, int nodeId, CommandKind step, Map<String, String> values) {
        requireSuccess(run(nodeId, step, withFenceValues(fence, values), ""), fence, nodeId, step);
    }

    /** A command that fails may print its input, so the values are removed from the message. */
    void configure(Fence fence, int nodeId, String input, Collection<String> values) {
        boolean hasEnded = !has(CommandKind.CONFIGURE);
        try {
            Finished finished = run(nodeId, CommandKind.CONFIGURE, withFenceValues(fence, Map.of()), input);
            hasEnded = finished.exitCode() != TIMED_OUT && finished.exitCode() < KILLED_BY_SIGNAL;
            requireSuccess(finished, fence, nodeId, CommandKind.CONFIGURE);
        } catch (FencedException e) {
            throw e;
        } catch (LifecycleException e) {
            String message = Secrets.redactWholeValues(String.valueOf(e.getMessage()), values);
            LifecycleException redacted =
                    new LifecycleException(nodeId, e.problems().getFirst().kind(), message, e.getCause());
            if (hasEnded) {
                WriteRefusedException.mark(redacted);
            }
            throw redacted;
        }
    }

    /** Restores the settings that were saved under this name. Returns false if the host has no such copy. */
    boolean restore(Fence fence, int nodeId, String name) {
        Finished finished = run(nodeId, CommandKind.RESTORE, withFenceValues(fence, Map.of("name", name)), "");
        return wasRestored(finished, fence, nodeId, CommandKind.RESTORE);
    }

    /** Sends the configure command a request to restore keys. Returns false if the host has no such copy. */
    boolean restoreKeys(Fence fence, int nodeId, String request) {
        Finished finished = run(nodeId, CommandKind.CONFIGURE, withFenceValues(fence, Map.of()), request);
        return wasRestored(finished, fence, nodeId, CommandKind.CONFIGURE);
    }

    private static boolean wasRestored(Finished finished, Fence fence, int nodeId, CommandKind step) {
        if (finished.exitCode() == NOTHING_KEPT) {
            return false;
        }
        requireSuccess(finished, fence, nodeId, step);
        return true;
    }

    <T> Observed<T> read(int nodeId, CommandKind step, Function<Finished, T> parse) {
        return read(nodeId, step, "", parse);
    }

    <T> Observed<T> read(int nodeId, CommandKind step, String input, Function<Finished, T> parse) {
        String subject = step.describe() + " of node " + nodeId;
        if (!has(step)) {
            return Observed.unavailable(new Gap(subject, Gap.Category.UNSUPPORTED, "no command is configured for it"));
        }
        try {
            Finished printed = run(nodeId, step, Map.of(), input);
            boolean hasAnswered =
                    printed.exitCode() == 0 || (step == CommandKind.METRICS && printed.isNoMatchingMBean());
            return hasAnswered
                    ? Observed.present(parse.apply(printed))
                    : Observed.unavailable(new Gap(subject, Gap.Category.FAILED, printed.describe()));
        } catch (LifecycleException | IllegalArgumentException e) {
            return Observed.unavailable(new Gap(subject, Gap.Category.FAILED, String.valueOf(e.getMessage())));
        }
    }

    private static void requireSuccess(Finished finished, Fence fence, int nodeId, CommandKind step) {
        if (finished.exitCode() == FENCED) {
            throw new FencedException(nodeId, fence, parseOwner(finished, fence));
        }
        // A ConnectException as the cause tells the run that the host may only be unreachable for a while.
        if (finished.exitCode() != 0) {
            throw new LifecycleException(
                    nodeId,
                    "Could not " + step.describe() + " node " + nodeId + ": the command failed with "
                            + finished.describe() + ". Run it manually to find the cause, then repeat the call.",
                    finished.exitCode() == SSH_FAILED ? new ConnectException("ssh failed") : null);
        }
    }

    /**
     * Reads the {@code runId/token} of the node's owner from the last line of a command that was fenced. If that line is missing, returns a
     * stand-in for an unknown run.
     */
    private static Fence parseOwner(Finished finished, Fence caller) {
        List<String> lines = finished.lines();
        Matcher owner = OWNER.matcher(lines.isEmpty() ? "" : lines.getLast());
        return owner.matches()
                ? new Fence(owner.group(1), Math.max(1, Long.parseLong(owner.group(2))))
                : new Fence("another", caller.token());
    }

    Finished run(int nodeId, CommandKind step, Map<String, String> values, String input) {
        Map<String, String> all = new HashMap<>(values);
        all.put("node", Integer.toString(nodeId));
        all.put("host", settings.host(nodeId));
        CommandTemplate command = settings.command(step)
                .orElseThrow(() -> new LifecycleException(
                        nodeId,
                        Problem.Kind.UNSUPPORTED,
                        "Could not " + step.describe() + " node " + nodeId
                                + ": no command is configured for it. Set one on the builder.",
                        new UnsupportedOperationException()));
        if (step != CommandKind.STATUS && versionCheck.needsStatus(nodeId)) {
            requireSupportedScript(nodeId);
        }
        try {
            Finished finished = CommandRunner.run(nodeId, command.fill(all), input, settings.timeout());
            if (step == CommandKind.STATUS && finished.exitCode() == 0) {
                versionCheck.remember(nodeId, new NodeAnswer(finished.lines()));
            }
            return finished;
        } catch (IllegalArgumentException e) {
            throw new LifecycleException(nodeId, String.valueOf(e.getMessage()), e);
        }
    }

    /** A status command that fails refuses nothing: the command that follows reports its own failure. */
    private void requireSupportedScript(int nodeId) {
        read(nodeId, CommandKind.STATUS, printed -> new NodeAnswer(printed.lines()))
                .value()
                .flatMap(versionCheck::findRefusal)
                .ifPresent(why -> {
                    throw new LifecycleException(
                            nodeId, Problem.Kind.UNSUPPORTED, "Node " + nodeId + " cannot be used: " + why + ".", null);
                });
    }

    private static Map<String, String> withFenceValues(Fence fence, Map<String, String> values) {
        Map<String, String> all = new HashMap<>(values);
        all.put("runId", fence.runId());
        all.put("token", Long.toString(fence.token()));
        return all;
    }
}
