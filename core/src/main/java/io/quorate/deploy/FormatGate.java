// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import io.quorate.topology.ClusterTopology;
import io.quorate.topology.Listener;
import io.quorate.topology.Storage;
import io.quorate.topology.TopologyNode;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Writes the script that keeps a controller's pod from formatting an empty volume, and the command that permits it at the first start. An
 * empty controller that votes can elect a lagging one, which erases committed metadata. ADR 0019 gives the reasons for this design.
 *
 * <p>The script may use only a POSIX shell, BusyBox and Kafka's own tools, which is what the official image has.
 */
final class FormatGate {
    /** The name of the init container that runs the script. */
    static final String CONTAINER = "format";

    /** In the container's own file system, so that no permit outlives it. An {@code emptyDir} would also stop {@code kubectl drain}. */
    private static final String DIRECTORY = "/tmp/quorate-gate";

    private static final String INITIAL_CONTROLLERS = "--initial-controllers";
    private static final String NO_INITIAL_CONTROLLERS = "--no-initial-controllers";

    /**
     * The volume is examined only once, so that Kafka does not start in the middle of a repair by hand. The lint takes a script that writes
     * a {@code .properties} file for one that edits the node's settings, hence {@code probe.conf}. {@code KubernetesLifecycle} reads the
     * cluster id from a script that can succeed only through the {@code exec} on its last line.
     */
    @SuppressWarnings("InlineFormatString") // the script is too long for its call
    private static final String WAIT = """
            gate=%1$s
            if [ ! -e %2$s ]; then
              # As process 1, the shell would ignore the signal.
              trap 'exit 143' TERM
              rm -rf "$gate"
              mkdir -p "$gate"
              touch "$gate/waiting"
              echo "This controller's volume is empty. It waits until the other controllers show a majority without it."
              echo "%3$s"
              echo "If a cluster that has run cannot regain its majority, follow 'Controller disks are lost' in Quorate's docs/on-call.md."
              earlier=
              advanced=
              while :; do
            %4$s    if [ -n "$advanced" ] || [ -e "$gate/join" ]; then
                  echo "Joining the existing cluster: ${advanced:-$gate/join exists}."
                  break
                fi
                {
                  sed -n -e '/^config\\.providers/p' -e '/^security\\.providers/p' -e '/^ssl\\./p' %5$s
                  sed -n %6$s %5$s
                  echo security.protocol=%7$s
                  echo request.timeout.ms=10000
                  echo default.api.timeout.ms=15000
                  echo socket.connection.setup.timeout.ms=5000
                } > "$gate/probe.conf"
                KAFKA_HEAP_OPTS=-Xmx256m timeout 120 /opt/kafka/bin/kafka-metadata-quorum.sh --command-config "$gate/probe.conf" \\
                  --bootstrap-controller %8$s \\
                  describe --status > "$gate/probe.out" 2>&1
                status=$?
                mark=$(sed -n 's/^HighWatermark:[[:space:]]*\\([0-9][0-9]*\\)[[:space:]]*$/\\1/p' "$gate/probe.out")
                if [ "$status" -ne 0 ] || [ -z "$mark" ]; then
                  echo "Waiting: no leader reported a high watermark. The probe ended with status $status, and printed:"
                  sed -e '/^[[:space:]]/d' -e 's/^/  /' "$gate/probe.out" | tail -n 8
                elif [ -n "$earlier" ] && [ "$mark" -gt "$earlier" ]; then
                  advanced="the high watermark advanced from $earlier to $mark without this controller"
                  continue
                else
                  echo "Waiting: the high watermark is $mark, and must advance to show a majority."
                  earlier=$mark
                fi
                sleep 2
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

    /**
     * Permits all controllers or none, and only while all of them are empty. It is therefore harmless while any controller has its volume,
     * and no founder misses its vote by starting late.
     */
    @SuppressWarnings("InlineFormatString") // the script is too long for its call
    private static final String FOUNDING_COMMAND = """
            (pods='%1$s'; k() { kubectl -n %2$s "$@"; }; end=$(($(date +%%s) + 1800));
            formatted() { [ "$(k get pod "$1" --request-timeout=30s
            -o 'jsonpath={.status.initContainerStatuses[?(@.name=="%3$s")].state.terminated.exitCode}')" = 0 ]; };
            again() { [ "$(date +%%s)" -lt "$end" ] || { echo "Gave up after 30 minutes: $1" >&2; exit 1; }; echo "$1"; sleep 2; };
            while :; do late=; for pod in $pods; do
            if formatted "$pod"; then echo "No permit is given, because $pod is formatted.
            If an interrupted first run left the others waiting, see 'Founding on Kubernetes' in docs/topology.md of Quorate."; exit 0; fi;
            k exec "$pod" -c %3$s -- test -e %4$s/waiting || late="$late $pod"; done;
            [ -z "$late" ] && break; again "No permit is given before these pods wait for one:$late"; done;
            %5$sfor pod in $pods; do until k exec "$pod" -c %3$s -- touch %4$s/permit; do
            formatted "$pod" && break;
            again "Cannot create %4$s/permit in $pod"; done; done; echo "The controllers have their permits.")""";

    /**
     * A broker is formatted before its cluster is founded, but its metadata log stays empty until then. A broker whose container does not
     * run is skipped, because at a first start the brokers keep exiting until there is a quorum.
     */
    private static final String REQUIRE_NEW_BROKER = """
            require_new() { [ -z "$(k exec "$1" -c %s -- find "$2/__cluster_metadata-0" -name '*.log' -size +0c 2>/dev/null)" ] ||
            { echo "No permit is given, because $1 has metadata of a cluster that has run, and founding it again would erase its topics.
            Follow 'Controller disks are lost' in docs/on-call.md of Quorate.
            To discard all data instead, delete the volumes and pods of the brokers first." >&2; exit 1; }; };
            """.formatted(PodManifests.KAFKA_CONTAINER);

    private final ClusterTopology topology;

    private FormatGate(ClusterTopology topology) {
        this.topology = topology;
    }

    /** Returns the gate, unless the user has chosen to found a new cluster unattended, or the wait could never end by itself. */
    static Optional<FormatGate> of(ClusterTopology topology, boolean foundsUnattended) {
        boolean isWanted = !foundsUnattended || !topology.isForNewCluster();
        return isWanted && canShowMajority(topology) ? Optional.of(new FormatGate(topology)) : Optional.empty();
    }

    /** Controllers answer the probe from Kafka 3.7. Without idle records, the high watermark of a quiet cluster does not advance. */
    private static boolean canShowMajority(ClusterTopology topology) {
        String idleInterval = topology.properties().getOrDefault("metadata.max.idle.interval.ms", "500");
        return topology.controllers().size() >= 3
                && topology.release().isAtLeast(3, 7)
                && !idleInterval.trim().matches("[+-]?0+");
    }

    /** Returns the script of a controller's init container. It formats an empty volume only with the permit, or to join a majority. */
    String script(TopologyNode node, String config, String storageTool) {
        StorageFormat format = StorageFormat.of(topology, node.nodeId(), config);
        List<String> arguments = format.arguments();
        int voters = arguments.indexOf(INITIAL_CONTROLLERS);
        if (voters < 0 || wouldLoseVoteWithEachPod(node)) {
            return waitScript(node, config, "") + "exec " + format.shell(storageTool) + "\n";
        }
        String founding = "      set -- " + INITIAL_CONTROLLERS + " " + Shell.word(arguments.get(voters + 1)) + "\n";
        StorageFormat common = new StorageFormat(arguments.subList(0, voters), format.scramUser());
        return "set -- " + NO_INITIAL_CONTROLLERS + "\n" + waitScript(node, config, founding) + "exec "
                + common.shell(storageTool) + " \"$@\"\n";
    }

    /**
     * Such a node must join with its founding directory id, or the second pod that is recreated would cost the quorum its majority. After
     * the wait, its vote is as safe as that of a static voter.
     */
    private boolean wouldLoseVoteWithEachPod(TopologyNode node) {
        String autoJoin = topology.nodeProperties(node.nodeId()).get("controller.quorum.auto.join.enable");
        return node.storage() == Storage.EPHEMERAL && !Boolean.parseBoolean(autoJoin);
    }

    private String waitScript(TopologyNode node, String config, String beforeFounding) {
        Listener listener = topology.controllerListener().orElseThrow();
        String prefix = "listener.name." + listener.name().toLowerCase(Locale.ROOT) + ".ssl.";
        return WAIT.formatted(
                DIRECTORY,
                Shell.word(metadataDirectory(node) + "/meta.properties"),
                topology.isForNewCluster()
                        ? "Only for a cluster that has never run, give the permit: run the command of"
                                + " KubernetesManifests.foundingCommand(). In any other cluster, a permit can erase topics."
                        : "These manifests are for an existing cluster, and accept no permit, which is only for a cluster that has"
                                + " never run.",
                topology.isForNewCluster() ? PERMIT.formatted(beforeFounding) : "",
                Shell.path(config),
                Shell.word("s/^" + prefix.replace(".", "\\.") + "/ssl./p"),
                listener.protocol().name,
                Shell.word(topology.controllers().stream()
                        .map(controller ->
                                topology.endpoint(controller, listener).toString())
                        .collect(Collectors.joining(","))));
    }

    private String metadataDirectory(TopologyNode node) {
        Map<String, String> settings = topology.nodeProperties(node.nodeId());
        return settings.getOrDefault("metadata.log.dir", node.logDirs().getFirst())
                .trim();
    }

    /** Returns the command that gives the permit, on one line, or empty if the manifests are for an existing cluster. */
    Optional<String> foundingCommand(String namespace) {
        Map<Integer, String> podNames = topology.podNames();
        String pods = topology.controllers().stream()
                .map(controller -> podNames.get(controller.nodeId()))
                .collect(Collectors.joining(" "));
        String calls = topology.brokers().stream()
                .filter(broker -> !broker.isController())
                .map(broker -> "require_new " + podNames.get(broker.nodeId()) + " "
                        + Shell.word(metadataDirectory(broker)) + "; ")
                .collect(Collectors.joining());
        String brokerChecks = calls.isEmpty() ? "" : REQUIRE_NEW_BROKER + calls;
        return Optional.of(FOUNDING_COMMAND.formatted(pods, namespace, CONTAINER, DIRECTORY, brokerChecks))
                .map(command -> command.replace('\n', ' '))
                .filter(command -> topology.isForNewCluster());
    }
}
