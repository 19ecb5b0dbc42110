// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import io.quorate.topology.ClusterTopology;
import io.quorate.topology.QuorumKind;
import io.quorate.topology.Storage;
import io.quorate.topology.TopologyNode;
import java.util.List;
import java.util.Optional;

/**
 * Writes the script that keeps a controller's container from formatting an empty volume. An empty controller that votes can elect a lagging
 * one, which erases committed metadata. A pod founds a cluster only with the permit of {@link FoundingCommand}, and a Compose service only
 * if it has never been formatted. {@link GateProbe} ends the wait. ADR 0019 gives the reasons for this design.
 *
 * <p>The script may use only a POSIX shell, BusyBox and Kafka's own tools, which is what the official image has.
 */
final class FormatGate {
    /** The name of the init container that runs the script. */
    static final String CONTAINER = "format";

    /** In the container's own file system, so that no permit outlives it. An {@code emptyDir} would also stop {@code kubectl drain}. */
    static final String DIRECTORY = "/tmp/quorate-gate";

    private static final String INITIAL_CONTROLLERS = "--initial-controllers";
    private static final String NO_INITIAL_CONTROLLERS = "--no-initial-controllers";

    /**
     * The volume is examined only once, so that Kafka does not start in the middle of a repair by hand. {@code KubernetesLifecycle} reads
     * the cluster id from a script that can succeed only through the {@code exec} on its last line.
     */
    @SuppressWarnings("InlineFormatString") // the script is too long for its call
    private static final String WAIT = """
            gate=%1$s
            if %2$s; then
              # As process 1, the shell would ignore the signal.
              trap 'exit 143' TERM
              rm -rf "$gate"
              mkdir -p "$gate"
              touch "$gate/waiting"
              echo "This controller's volume is empty. %3$s"
              echo "%4$s"
              echo "If a cluster that has run cannot regain its majority, follow 'Controller disks are lost' in Quorate's docs/on-call.md."
              earlier=
              ready=
              while :; do
            %5$s    if [ -n "$ready" ] || [ -e "$gate/join" ]; then
                  echo "Joining the existing cluster: ${ready:-$gate/join exists}."
                  break
                fi
            %6$s    [ -n "$ready" ] || sleep 2
              done
              rm -rf "$gate"
            fi
            """;

    @SuppressWarnings("InlineFormatString") // the script is too long for its call
    private static final String PERMIT = """
                if [ -e "$gate/permit" ]; then
                  echo "Founding a new cluster: $gate/permit exists."
            %s      break
                fi
            """;

    private final ClusterTopology topology;
    private final GateProbe probe;

    private FormatGate(ClusterTopology topology, GateProbe probe) {
        this.topology = topology;
        this.probe = probe;
    }

    /** Returns the gate, unless the user has chosen to found a new cluster unattended, or it would only be in the way. */
    static Optional<FormatGate> of(ClusterTopology topology, boolean foundsUnattended) {
        boolean isWanted = !foundsUnattended || !topology.isForNewCluster();
        GateProbe probe = GateProbe.of(topology);
        // The files of a change give an empty disk no vote in a dynamic quorum, and its added controllers must be able
        // to start.
        boolean givesVote = topology.isForNewCluster() || topology.quorum() == QuorumKind.STATIC;
        boolean isUseful = switch (probe) {
            case MAJORITY -> true;
            // A single node has nothing left to lose, and an ephemeral controller would need a person at every restart.
            case NONE ->
                givesVote
                        && topology.nodes().size() > 1
                        && topology.controllers().stream().noneMatch(node -> node.storage() == Storage.EPHEMERAL);
        };
        return isWanted && isUseful ? Optional.of(new FormatGate(topology, probe)) : Optional.empty();
    }

    /** Returns the script of a controller's init container. It formats an empty volume only with the permit, or to join the others. */
    String podScript(TopologyNode node, String config, String storageTool) {
        Format format = format(node, config, storageTool, wouldLoseVoteWithEachPod(node));
        String advice = topology.isForNewCluster()
                ? "Only for a cluster that has never run, give the permit: run the command of"
                        + " KubernetesManifests.foundingCommand(). In any other cluster, a permit can erase topics."
                : "These manifests are for an existing cluster, and accept no permit, which is only for a cluster that has"
                        + " never run.";
        String permit = topology.isForNewCluster()
                ? PERMIT.formatted(
                        format.toFound().map(line -> "      " + line + "\n").orElse(""))
                : "";
        return format.toJoin() + waitScript(node, config, isEmpty(node), advice, permit) + "exec " + format.command()
                + "\n";
    }

    /**
     * Returns the command that formats the storage of a controller's Compose service, and then creates the mark. An empty volume waits only
     * if the mark exists, which must therefore be on another volume.
     */
    String composeCommand(TopologyNode node, String config, String storageTool, String mark) {
        Format format = format(node, config, storageTool, false);
        String isMarked = "[ -e " + mark + " ]";
        String advice =
                "It has run before, because " + mark + " exists. To discard the data of all nodes and found a new"
                        + " cluster, run 'docker compose down -v'.";
        return "{\n" + format.toJoin()
                + format.toFound().map(line -> isMarked + " || " + line + "\n").orElse("")
                + waitScript(node, config, isEmpty(node) + " && " + isMarked, advice, "")
                + "} && " + format.command() + " && touch " + mark;
    }

    /**
     * A format command, with the lines that choose its last arguments if founding and joining differ.
     *
     * @param toFound the line that replaces the arguments for joining with those for founding
     */
    private record Format(String command, Optional<String> toFound) {
        String toJoin() {
            return toFound.isPresent() ? "set -- " + NO_INITIAL_CONTROLLERS + "\n" : "";
        }
    }

    /** One of two controllers always keeps its vote, because the other has no majority with which to give it a new one. */
    private Format format(TopologyNode node, String config, String storageTool, boolean keepsVote) {
        StorageFormat format = StorageFormat.of(topology, node.nodeId(), config);
        List<String> arguments = format.arguments();
        int voters = arguments.indexOf(INITIAL_CONTROLLERS);
        if (voters < 0 || keepsVote || topology.controllers().size() == 2) {
            return new Format(format.shell(storageTool), Optional.empty());
        }
        StorageFormat common = new StorageFormat(arguments.subList(0, voters), format.scramUser());
        return new Format(
                common.shell(storageTool) + " \"$@\"",
                Optional.of("set -- " + INITIAL_CONTROLLERS + " " + Shell.word(arguments.get(voters + 1))));
    }

    /**
     * Such a node must join with its founding directory id, or the second pod that is recreated would cost the quorum its majority. After
     * the wait, its vote is as safe as that of a static voter.
     */
    private boolean wouldLoseVoteWithEachPod(TopologyNode node) {
        String autoJoin = topology.nodeProperties(node.nodeId()).get("controller.quorum.auto.join.enable");
        return node.storage() == Storage.EPHEMERAL && !Boolean.parseBoolean(autoJoin);
    }

    private String isEmpty(TopologyNode node) {
        return "[ ! -e " + Shell.word(Mounts.metadataDirectory(topology, node) + "/meta.properties") + " ]";
    }

    private String waitScript(TopologyNode node, String config, String condition, String advice, String permit) {
        return WAIT.formatted(
                DIRECTORY,
                condition,
                probe.explanation(),
                advice,
                permit,
                probe.script(topology, node, config).indent(4));
    }
}
