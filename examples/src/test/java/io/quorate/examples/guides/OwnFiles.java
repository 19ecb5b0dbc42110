// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.guides;

import io.quorate.upgrade.lifecycle.ConfigChange;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Writes the files of a user who has no topology, from Kafka's sample and what the guide prints. */
record OwnFiles(Hosts hosts, Guide guide) {
    static final String CLUSTER_ID = "q1Sh-9_ISia_zwGINzRvyQ";

    /** Few partitions, and a retention that acts at once. */
    static final Map<String, String> QUICK = Map.of(
            "offsets.topic.num.partitions", "3",
            "transaction.state.log.num.partitions", "3",
            "log.retention.check.interval.ms", "500",
            "log.initial.task.delay.ms", "100");

    void firstWithKRaft(String quorumBeforeAddress, String formatFlag) throws IOException {
        first(quorumBeforeAddress + controller(1) + """

                controller.listener.names=CONTROLLER
                listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL
                """, kraft(1));
        hosts.write(1, "format.sh", format().replace("--no-initial-controllers", formatFlag));
    }

    void firstWithZooKeeper() throws IOException {
        first("zookeeper.connect=" + hosts.startZooKeeper() + "\n", identity("broker.id", 1, ""));
        hosts.write(1, "format.sh", "");
    }

    private void first(String metadata, Map<String, String> identity) throws IOException {
        hosts.write(1, "server.properties", metadata + """
                num.io.threads=8
                offsets.topic.replication.factor=1
                transaction.state.log.replication.factor=1
                transaction.state.log.min.isr=1
                log.retention.hours=720
                """);
        identity.putAll(QUICK);
        hosts.copySettings(1, 1, ConfigChange.of(identity, Set.of()));
    }

    /** As in a StatefulSet, node 1 shares the edited template. */
    void editManifest(int... nodes) throws IOException {
        for (int id : nodes) {
            String quorum = guide.block("properties", "bootstrap.servers");
            for (int voter = 1; voter <= 3; voter++) {
                quorum = quorum.replace("kafka-" + voter + ":9093", controller(voter));
            }
            Map<String, String> settings = kraft(id);
            settings.putAll(Hosts.parse(quorum));
            settings.putAll(replicationDefaults());
            hosts.copySettings(1, id, ConfigChange.of(settings, Set.of("controller.quorum.voters")));
            hosts.write(id, "format.sh", format());
        }
    }

    void copyWithZooKeeper(int... nodes) throws IOException {
        for (int id : nodes) {
            Map<String, String> settings = identity("broker.id", id, "");
            settings.putAll(replicationDefaultsBeforeKafka4());
            hosts.copySettings(1, id, ConfigChange.of(settings, Set.of()));
            hosts.write(id, "format.sh", "");
        }
    }

    Map<String, String> replicationDefaultsBeforeKafka4() throws IOException {
        Map<String, String> defaults = new HashMap<>(replicationDefaults());
        defaults.keySet().removeIf(key -> key.startsWith("share."));
        return defaults;
    }

    private Map<String, String> replicationDefaults() throws IOException {
        return Hosts.parse(guide.block("properties", "replication.factor"));
    }

    private Map<String, String> kraft(int id) {
        boolean votes = id <= 3;
        Map<String, String> settings = identity("node.id", id, votes ? ",CONTROLLER://" + controller(id) : "");
        settings.put("process.roles", votes ? "broker,controller" : "broker");
        return settings;
    }

    private Map<String, String> identity(String idKey, int id, String moreListeners) {
        String listeners = "PLAINTEXT://" + hosts.address(id) + moreListeners;
        return new HashMap<>(Map.of(
                idKey,
                String.valueOf(id),
                "listeners",
                listeners,
                "advertised.listeners",
                listeners,
                "log.dirs",
                hosts.home(id).resolve("data").toString()));
    }

    private String controller(int id) {
        return "127.0.0.1:" + hosts.port(id, "CONTROLLER");
    }

    private String format() {
        return guide.block("sh", "kafka-storage.sh").replace("$CLUSTER_ID", CLUSTER_ID);
    }
}
