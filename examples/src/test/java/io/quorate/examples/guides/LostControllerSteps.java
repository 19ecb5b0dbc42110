// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.guides;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.election.ElectionPlan;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicConsent;
import io.quorate.topology.QuorumKind;
import io.quorate.upgrade.lifecycle.ConfigChange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Does what "Controller disks are lost" in the on-call guide tells a person to do, with the page's own commands. */
final class LostControllerSteps {
    static final Comparator<Copy> BY_EPOCH_THEN_OFFSET =
            Comparator.comparingLong(Copy::epoch).thenComparingLong(Copy::lastOffset);
    private static final long MISSING = -1;

    /** The last batch of a survivor's metadata log. */
    record Copy(int node, long epoch, long lastOffset, long createTime) {}

    private final OrdersCluster cluster;
    private final OrdersCluster.Layout layout;
    private final Hosts hosts;
    private final List<Integer> lost;
    private final List<Copy> copies = new ArrayList<>();

    LostControllerSteps(OrdersCluster cluster, List<Integer> lost) {
        this.cluster = cluster;
        this.lost = lost;
        layout = cluster.layout;
        hosts = cluster.hosts;
    }

    /** Follows the steps when no empty controller has started. */
    void follow() throws Exception {
        follow(Long.MAX_VALUE);
    }

    /** Follows the steps, given the first start of an empty controller in epoch milliseconds. */
    void follow(long firstEmptyStart) throws Exception {
        // Step 1.
        layout.controllers().stream()
                .filter(id -> lost.contains(id) || !layout.brokers().contains(id))
                .forEach(hosts::stop);

        // Step 2.
        for (int id : without(layout.nodes(), lost)) {
            String batch = run(id, sample("mkdir \"$BACKUP\""), Map.of("BACKUP", backup(id)));
            copies.add(new Copy(
                    id, field(batch, "partitionLeaderEpoch"), field(batch, "lastOffset"), field(batch, "CreateTime")));
        }
        List<Integer> spoiled = copies.stream()
                .filter(copy -> copy.createTime() == MISSING || copy.createTime() > firstEmptyStart)
                .map(Copy::node)
                .toList();
        int chosen = copies.stream()
                .filter(copy -> !spoiled.contains(copy.node()))
                .max(BY_EPOCH_THEN_OFFSET)
                .orElseThrow(() -> new AssertionError("Every copy is spoiled: " + copies))
                .node();

        // Steps 3 to 6.
        for (int id : spoiled) {
            removeSpoiledCopy(id);
        }
        formatWithCopyOf(chosen);
        if (layout.quorum() == QuorumKind.DYNAMIC) {
            restoreVotesFrom(chosen);
        }
        List<Integer> combined =
                lost.stream().filter(layout.brokers()::contains).toList();
        for (int id : combined) {
            removeBrokerRole(id);
        }

        // Step 7.
        List<Integer> survivors = without(layout.brokers(), lost);
        layout.controllers().forEach(hosts::start);
        without(survivors, spoiled).forEach(hosts::start);
        cluster.awaitBrokers(without(survivors, spoiled));
        spoiled.forEach(hosts::start);

        // Step 8.
        if (!combined.isEmpty()) {
            elect(survivors);
            restoreBrokerRoles(combined);
        }
    }

    /** Returns what step 2 printed. */
    List<Copy> copies() {
        return List.copyOf(copies);
    }

    private void removeSpoiledCopy(int id) throws Exception {
        hosts.kill(id);
        Files.move(
                hosts.data(id).resolve("__cluster_metadata-0"), hosts.home(id).resolve("removed"));
        for (Path stray : cluster.strays(id)) {
            Files.move(stray, Path.of(stray.toString().replaceFirst("\\.\\w+-stray$", "")));
        }
    }

    private void formatWithCopyOf(int chosen) throws Exception {
        String clusterId = Objects.requireNonNull(
                Hosts.parse(Files.readString(hosts.data(chosen).resolve("meta.properties")))
                        .get("cluster.id"));
        String command = sample("cp -R \"$CHOSEN\"");
        if (layout.quorum() == QuorumKind.DYNAMIC) {
            command = command.replace(" format ", " format --no-initial-controllers ");
        }
        for (int id : lost) {
            run(id, command, Map.of("CLUSTER_ID", clusterId, "CHOSEN", backup(chosen)));
        }
    }

    private void restoreVotesFrom(int chosen) throws Exception {
        String voters = run(chosen, sample("voterDirectoryId"), Map.of("CHOSEN", backup(chosen)));
        for (int id : lost) {
            Matcher voter = Pattern.compile("\"voterId\":" + id + ",\"voterDirectoryId\":\"([^\"]+)")
                    .matcher(voters);
            assertThat(voter.find()).as(voters).isTrue();
            hosts.setDirectoryId(id, voter.group(1));
        }
    }

    private void removeBrokerRole(int id) throws IOException {
        String original = Files.readString(hosts.home(id).resolve("server.properties"));
        hosts.write(id, "original.properties", original);
        Map<String, String> set = new HashMap<>(Map.of("process.roles", "controller"));
        Set<String> unset = new HashSet<>();
        for (String key : List.of("listeners", "advertised.listeners")) {
            Matcher entry = Pattern.compile("CONTROLLER://[^,]+")
                    .matcher(Hosts.parse(original).getOrDefault(key, ""));
            if (entry.find()) {
                set.put(key, entry.group());
            } else {
                unset.add(key);
            }
        }
        hosts.copySettings(id, id, ConfigChange.of(set, unset));
    }

    private void elect(List<Integer> survivors) throws Exception {
        try (Quorate quorate = Quorate.connect(cluster.servers())) {
            ElectionPlan plan = quorate.elections().planUnclean();
            Set<TopicConsent> consents = plan.choices().stream()
                    .map(choice -> new TopicConsent(choice.partition().topic(), Risk.DATA_LOSS))
                    .collect(Collectors.toSet());
            quorate.elections().apply(plan, consents).requireSuccess();
        }
        Await.until(() -> assertThat(cluster.partitions())
                .isNotEmpty()
                .allMatch(partition -> partition.leader() != null
                        && survivors.contains(partition.leader().id())));
    }

    private void restoreBrokerRoles(List<Integer> nodes) throws Exception {
        List<Integer> online = new ArrayList<>(without(layout.brokers(), nodes));
        for (int id : nodes) {
            hosts.stop(id);
            hosts.write(id, "server.properties", Files.readString(hosts.home(id).resolve("original.properties")));
            hosts.start(id);
            online.add(id);
            cluster.awaitBrokers(online);
        }
    }

    private String run(int id, String command, Map<String, Object> variables) throws InterruptedException {
        StringBuilder script =
                new StringBuilder("cd '" + hosts.home(id) + "' || exit\nLOG_DIR='" + hosts.data(id) + "'\n");
        variables.forEach((name, value) -> script.append(name + "='" + value + "'\n"));

        return hosts.run(script + command);
    }

    private Path backup(int id) {
        return hosts.home(id).resolve("metadata backup");
    }

    private static String sample(String words) throws IOException {
        return Guide.of("on-call").block("sh", words);
    }

    private static long field(String batch, String name) {
        Matcher value = Pattern.compile(name + ": (\\d+)").matcher(batch);
        return value.find() ? Long.parseLong(value.group(1)) : MISSING;
    }

    private static List<Integer> without(List<Integer> nodes, List<Integer> others) {
        return nodes.stream().filter(id -> !others.contains(id)).toList();
    }
}
