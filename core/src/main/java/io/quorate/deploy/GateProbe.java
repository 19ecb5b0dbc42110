// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import io.quorate.topology.ClusterTopology;
import io.quorate.topology.Listener;
import io.quorate.topology.TopologyNode;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * How an empty controller behind a {@link FormatGate} learns that it can join without harm. Each script is one round of the wait, and puts
 * its reason into the variable {@code ready} if the wait is over.
 */
@SuppressWarnings("InlineFormatString") // the scripts are too long for their calls
enum GateProbe {
    /** The high watermark advances without this controller. */
    MAJORITY,
    /** The others cannot show it, so a person decides. */
    NONE;

    /** The lint takes a script that writes a {@code .properties} file for one that edits the node's settings, hence {@code probe.conf}. */
    private static final String CLIENT_SETTINGS = """
            {
              sed -n -e '/^config\\.providers/p' -e '/^security\\.providers/p' -e '/^ssl\\./p' %1$s
              sed -n %2$s %1$s
            %3$s  echo security.protocol=%4$s
              echo request.timeout.ms=10000
              echo default.api.timeout.ms=15000
              echo socket.connection.setup.timeout.ms=5000
            } > "$gate/probe.conf"
            """;

    private static final String HIGH_WATERMARK = """
            KAFKA_HEAP_OPTS=-Xmx256m timeout 120 /opt/kafka/bin/kafka-metadata-quorum.sh --command-config "$gate/probe.conf" \\
              --bootstrap-controller %s \\
              describe --status > "$gate/probe.out" 2>&1
            status=$?
            mark=$(sed -n 's/^HighWatermark:[[:space:]]*\\([0-9][0-9]*\\)[[:space:]]*$/\\1/p' "$gate/probe.out")
            if [ "$status" -ne 0 ] || [ -z "$mark" ]; then
              echo "Waiting: no leader reported a high watermark. The probe ended with status $status, and printed:"
              sed -e '/^[[:space:]]/d' -e 's/^/  /' "$gate/probe.out" | tail -n 8
            elif [ -n "$earlier" ] && [ "$mark" -gt "$earlier" ]; then
              ready="the high watermark advanced from $earlier to $mark without this controller"
              earlier=$mark
            else
              echo "Waiting: the high watermark is $mark, and must advance to show a majority."
              earlier=$mark
            fi
            """;

    /**
     * Finds the partitions that this node still leads, or would lead again, and that have another replica whose records it would erase. Only
     * silent brokers prolong the wait: any other failure may be for want of an ACL, which a repair must not need. A probe that hangs counts as
     * silence too; {@code timeout} ends it without a word, with status 124, or 143 in BusyBox.
     */
    private static final String LAST_LEADER = """
            if [ -n "$ready" ]; then
            %1$s  id=$(sed -n 's/^node\\.id=//p' %2$s)
              if KAFKA_HEAP_OPTS=-Xmx256m timeout 120 /opt/kafka/bin/kafka-topics.sh --command-config "$gate/probe.conf" \\
                --bootstrap-server %3$s \\
                --describe > "$gate/probe.out" 2>&1; then
                grep -E 'Replicas: [0-9]+,' "$gate/probe.out" |
                  grep -E "Leader: ${id}[[:space:]]|Leader: (none|-1)[[:space:]].*(Isr|Elr): ([0-9]+,)*${id}([^0-9]|\\$)" > "$gate/led"
                if [ -s "$gate/led" ]; then
                  ready=
                  echo "Waiting: this empty node could lead these partitions, and erase the records of their other replicas."
                  echo "If they get no other leader, follow 'A partition is offline' in Quorate's docs/on-call.md."
                  head -n 8 "$gate/led"
                fi
              elif status=$?; [ "$status" -eq 124 ] || [ "$status" -eq 143 ] || grep -qi 'timed out' "$gate/probe.out"; then
                ready=
                echo "Waiting: no broker has said whether this empty node could lead partitions again."
              else
                echo "It is unknown whether this empty node will lead partitions again, because the probe failed:"
                sed -e '/^[[:space:]]/d' -e 's/^/  /' "$gate/probe.out" | tail -n 8
              fi
            fi
            """;

    /** Controllers describe their quorum from Kafka 3.7. Without idle records, the high watermark of a quiet cluster does not advance. */
    static GateProbe of(ClusterTopology topology) {
        String idleInterval = topology.properties().getOrDefault("metadata.max.idle.interval.ms", "500");
        boolean canShowMajority = topology.controllers().size() >= 3
                && topology.release().isAtLeast(3, 7)
                && !idleInterval.trim().matches("[+-]?0+");
        return canShowMajority ? MAJORITY : NONE;
    }

    /** Says what the container waits for, between the double quotes of a shell. */
    String explanation() {
        return switch (this) {
            case MAJORITY -> "It waits until the other controllers show a majority without it.";
            case NONE ->
                "It cannot ask other controllers. If they have a leader and have caught up, create $gate/join in this container.";
        };
    }

    String script(ClusterTopology topology, TopologyNode node, String config) {
        Listener listener = topology.controllerListener().orElseThrow();
        return switch (this) {
            case MAJORITY ->
                clientSettings(topology, node, listener, config)
                        + HIGH_WATERMARK.formatted(addresses(topology, topology.controllers(), listener))
                        + lastLeaderScript(topology, node, config);
            case NONE -> "";
        };
    }

    private static String lastLeaderScript(ClusterTopology topology, TopologyNode node, String config) {
        if (!node.isBroker() || topology.brokers().size() == 1) {
            return "";
        }
        // Where the combined nodes suffice, an added broker does not change the command of their containers.
        List<TopologyNode> asked = topology.controllers().stream().allMatch(TopologyNode::isBroker)
                ? topology.controllers()
                : topology.brokers();
        Listener listener = topology.interBrokerListener();
        return LAST_LEADER.formatted(
                clientSettings(topology, node, listener, config).indent(2),
                Shell.path(config),
                addresses(topology, asked, listener));
    }

    /** The probe connects as the node does, but gets no other settings, because a client would load plugins such as metric reporters. */
    private static String clientSettings(
            ClusterTopology topology, TopologyNode node, Listener listener, String config) {
        String prefix = "listener.name." + listener.name() + ".";
        String login = "";
        if (listener.usesSasl()) {
            String mechanism = topology.nodeProperties(node.nodeId())
                    .getOrDefault("sasl.mechanism.inter.broker.protocol", "GSSAPI");
            login = "  sed -n " + withoutPrefix(prefix + mechanism + ".", "sasl.") + " " + Shell.path(config) + "\n"
                    + "  echo " + Shell.word("sasl.mechanism=" + mechanism) + "\n";
        }
        return CLIENT_SETTINGS.formatted(
                Shell.path(config), withoutPrefix(prefix, "ssl."), login, listener.protocol().name);
    }

    /** Returns the program for sed that prints a group of keys without the prefix. */
    private static String withoutPrefix(String prefix, String group) {
        return Shell.word("s/^" + (prefix.toLowerCase(Locale.ROOT) + group).replace(".", "\\.") + "/" + group + "/p");
    }

    private static String addresses(ClusterTopology topology, List<TopologyNode> nodes, Listener listener) {
        return Shell.word(nodes.stream()
                .map(node -> topology.endpoint(node, listener).toString())
                .collect(Collectors.joining(",")));
    }
}
