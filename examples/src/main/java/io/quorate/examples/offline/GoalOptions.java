// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.offline;

import io.quorate.reassignment.json.ReassignmentJson;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReplicaMap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** What to plan for: exactly one of these. */
final class GoalOptions {
    private static final Pattern PAIR = Pattern.compile("(\\d{1,9}):(\\d{1,9})");

    @Option(names = "--rebalance", required = true, description = "give every broker its share")
    private boolean rebalance;

    @Option(names = "--add", required = true, paramLabel = "IDS", description = "give these new brokers their share")
    private @Nullable String add;

    @Option(
            names = "--remove",
            required = true,
            paramLabel = "IDS",
            description = "move all replicas off these brokers")
    private @Nullable String remove;

    @Option(names = "--replace", required = true, paramLabel = "A:B", description = "replace broker A with broker B")
    private @Nullable String replace;

    @Option(
            names = "--replication-factor",
            required = true,
            paramLabel = "N",
            description = "change the replication factor to N")
    private @Nullable Integer replicationFactor;

    @Option(names = "--repair-racks", required = true, description = "repair partitions that are not spread over racks")
    private boolean repairRacks;

    @Option(
            names = "--balance-leaders",
            required = true,
            description = "balance preferred leaders, without copying data")
    private boolean balanceLeaders;

    @Option(
            names = "--broker-list",
            required = true,
            paramLabel = "IDS",
            description = "put the topics of --topics-to-move-json-file on exactly these brokers")
    private @Nullable String brokerList;

    GoalOptions() {}

    ReassignmentGoal goal(ReplicaMap cluster, @Nullable Path topicsToMove) throws IOException {
        if (brokerList != null && topicsToMove != null) {
            return new ReassignmentGoal.MoveTopics(
                    ClusterFiles.parse("--topics-to-move-json-file", topicsToMove, ReassignmentJson::readTopicsToMove),
                    parseKnownBrokers("--broker-list", brokerList, cluster));
        }
        if (brokerList != null || topicsToMove != null) {
            throw new BadInput("--broker-list and --topics-to-move-json-file must be given together");
        }
        if (add != null) {
            return new ReassignmentGoal.AddBrokers(parseKnownBrokers("--add", add, cluster));
        }
        if (remove != null) {
            return new ReassignmentGoal.Decommission(parseKnownBrokers("--remove", remove, cluster));
        }
        if (replace != null) {
            return replacement(replace, cluster);
        }
        if (replicationFactor != null) {
            if (replicationFactor < 1) {
                throw new BadInput("--replication-factor " + replicationFactor + ": must be 1 or more");
            }
            return new ReassignmentGoal.ChangeReplicationFactor(replicationFactor, Map.of());
        }
        if (repairRacks) {
            return new ReassignmentGoal.RepairRacks();
        }
        if (balanceLeaders) {
            return new ReassignmentGoal.BalanceLeaders();
        }
        if (rebalance) {
            return new ReassignmentGoal.Rebalance();
        }
        throw new BadInput("Missing goal: specify one of --rebalance, --add, --remove, --replace,"
                + " --replication-factor, --repair-racks, --balance-leaders, --broker-list");
    }

    private static ReassignmentGoal replacement(String text, ReplicaMap cluster) {
        Matcher matcher = PAIR.matcher(text.trim());
        if (!matcher.matches()) {
            throw new BadInput("--replace " + text + ": expected two broker ids as OLD:NEW, such as 3:7");
        }
        parseKnownBrokers("--replace", matcher.group(1), cluster);
        parseKnownBrokers("--replace", matcher.group(2), cluster);
        int oldBroker = Integer.parseInt(matcher.group(1));
        int newBroker = Integer.parseInt(matcher.group(2));
        if (oldBroker == newBroker) {
            throw new BadInput("--replace " + text + ": a broker cannot replace itself");
        }
        return new ReassignmentGoal.ReplaceBroker(oldBroker, newBroker);
    }

    private static Set<Integer> parseKnownBrokers(String option, String text, ReplicaMap cluster) {
        Set<Integer> ids = NodeIds.parse(option, text);
        for (int id : ids) {
            if (cluster.brokerIndex(id) < 0) {
                throw new BadInput(
                        option + " " + text + ": neither the racks file nor the assignment lists broker " + id);
            }
        }
        return ids;
    }
}
