// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import io.quorate.topology.ClusterTopology;
import java.util.Map;
import java.util.stream.Collectors;

/** Writes the command that lets the pods of a new cluster's controllers pass their {@link FormatGate}. */
final class FoundingCommand {
    /**
     * Permits all controllers or none, and only while all of them are empty. It is therefore harmless while any controller has its volume,
     * and no founder misses its vote by starting late. Each round asks every pod again, so that no permit rests on an old answer.
     */
    @SuppressWarnings("InlineFormatString") // the script is too long for its call
    private static final String COMMAND = """
            (pods='%1$s'; k() { kubectl -n %2$s "$@"; }; end=$(($(date +%%s) + 1800));
            formatted() { [ "$(k get pod "$1" --request-timeout=30s
            -o 'jsonpath={.status.initContainerStatuses[?(@.name=="%3$s")].state.terminated.exitCode}')" = 0 ]; };
            again() { [ "$(date +%%s)" -lt "$end" ] || { echo "Gave up after 30 minutes: $1" >&2; exit 1; }; echo "$1"; sleep 2; };
            while :; do late=; for pod in $pods; do
            if formatted "$pod"; then echo "No permit is given, because $pod is formatted.
            If an interrupted first run left the others waiting, see 'Founding on Kubernetes' in docs/topology.md of Quorate."; exit 0; fi;
            k exec "$pod" -c %3$s -- test -e %4$s/waiting || late="$late $pod"; done;
            [ -z "$late" ] || { again "No permit is given before these pods wait for one:$late"; continue; };
            %5$sbreak; done;
            for pod in $pods; do until k exec "$pod" -c %3$s -- touch %4$s/permit; do
            formatted "$pod" && break;
            again "Cannot create %4$s/permit in $pod"; done; done; echo "The controllers have their permits.")""";

    /**
     * A broker is formatted before its cluster is founded, but its metadata log stays missing or empty until then. A broker that gives no
     * answer is skipped only if Kubernetes says that its container does not run, because at a first start the brokers keep exiting until
     * there is a quorum.
     */
    @SuppressWarnings("InlineFormatString") // the script is too long for its call
    private static final String REQUIRE_NEW_BROKERS = """
            require_new() { if logs=$(k exec "$1" -c %1$s --request-timeout=30s --
            sh -c '[ ! -e "$0" ] || find "$0" -name "*.log" -size +0c' "$2/__cluster_metadata-0"); then [ -z "$logs" ] ||
            { echo "No permit is given, because $1 has metadata of a cluster that has run, and founding it again would erase its topics.
            Follow 'Controller disks are lost' in docs/on-call.md of Quorate.
            To discard all data instead, delete the volumes and pods of the brokers first." >&2; exit 1; };
            else running=$(k get pod "$1" --ignore-not-found --request-timeout=30s
            -o 'jsonpath={.status.containerStatuses[?(@.name=="%1$s")].state.running}') && [ -z "$running" ] || silent="$silent $1"; fi; };
            silent=; %2$s[ -z "$silent" ] ||
            { again "No permit is given before these brokers have said whether they have metadata, or have stopped:$silent"; continue; };
            """;

    private FoundingCommand() {}

    /** Returns the command on one line. */
    static String of(ClusterTopology topology, String namespace) {
        Map<Integer, String> podNames = topology.podNames();
        String pods = topology.controllers().stream()
                .map(controller -> podNames.get(controller.nodeId()))
                .collect(Collectors.joining(" "));
        String calls = topology.brokers().stream()
                .filter(broker -> !broker.isController())
                .map(broker -> "require_new " + podNames.get(broker.nodeId()) + " "
                        + Shell.word(Mounts.metadataDirectory(topology, broker)) + "; ")
                .collect(Collectors.joining());
        String brokerChecks = calls.isEmpty() ? "" : REQUIRE_NEW_BROKERS.formatted(PodManifests.KAFKA_CONTAINER, calls);
        return COMMAND.formatted(pods, namespace, FormatGate.CONTAINER, FormatGate.DIRECTORY, brokerChecks)
                .replace('\n', ' ');
    }
}
