// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.guides;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.upgrade.lifecycle.ConfigChange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The edits that "From copies of its file" asks of its reader. Add nothing here that the guide does not say. */
record CopySteps(Guide guide, Hosts hosts, OwnBroker broker) {
    static final String VOTERS = "controller.quorum.voters";
    static final String ADVERTISED = "advertised.listeners";

    /** Returns a value from a node's file, or an empty text. */
    String setting(int id, String key) throws IOException {
        return Hosts.parse(Files.readString(hosts.home(id).resolve("server.properties")))
                .getOrDefault(key, "");
    }

    void edit(int id, ConfigChange change) throws IOException {
        hosts.copySettings(id, id, change);
    }

    void replace(int id, String key, String from, String to) throws IOException {
        String value = setting(id, key);
        if (value.contains(from)) {
            edit(id, ConfigChange.setting(key, value.replace(from, to)));
        }
    }

    String controller(int id) {
        return "127.0.0.1:" + hosts.port(id, "CONTROLLER");
    }

    /** Returns the two steps of "If your controller uses SCRAM". */
    List<ConfigChange> scramToPlain() throws IOException {
        return List.of(
                ConfigChange.of(
                        Hosts.parse(scramSection()
                                .block("properties", "SCRAM-SHA-256,PLAIN")
                                .replace("PASSWORD", "admin-made-up")),
                        Set.of()),
                ConfigChange.of(Hosts.parse(scramSection().block("properties", "controller.protocol")), Set.of()));
    }

    private Guide scramSection() throws IOException {
        String page = Guide.of("controller-security").text();
        return new Guide(page.substring(page.indexOf("## If your controller uses SCRAM")));
    }

    /** Follows the three steps of "Protect the controller listener", without TLS. */
    void protectTheControllerListener(int id) throws IOException {
        replace(id, "listener.security.protocol.map", "CONTROLLER:PLAINTEXT", "CONTROLLER:SASL_PLAINTEXT");
        String lines = Guide.of("controller-security").block("properties", "sasl.enabled.mechanisms=PLAIN");
        edit(id, ConfigChange.of(Hosts.parse(lines.replace("PASSWORD", "controller-made-up")), Set.of()));
        replace(id, "super.users", ";User:ANONYMOUS", "");
    }

    /** Follows steps 1 to 5. A host formats at each start. */
    void prepareCopies() throws Exception {
        hosts.write(1, "format.sh", format());
        for (int id : List.of(2, 3)) {
            copyFiles(id);
            giveAnIdentity(id);
            setQuorumAndDefaults(id);
            hosts.write(id, "format.sh", format());
        }
    }

    private void copyFiles(int id) throws Exception {
        for (String name : List.of("server.properties", "jaas.conf", "passwords.properties", "ca.pem", "kafka.env")) {
            Path file = hosts.home(1).resolve(name);
            if (Files.exists(file)) {
                // Real hosts have the same paths.
                hosts.write(id, name, Files.readString(file).replace("/host-1/", "/host-" + id + "/"));
            }
        }
        broker.issueAnyCertificate(id);
    }

    private void giveAnIdentity(int id) throws IOException {
        edit(id, ConfigChange.unsetting(named("broker.id")));
        edit(id, ConfigChange.setting(named(broker.isKRaft() ? "node.id" : "broker.id"), String.valueOf(id)));
        replace(id, named("broker.rack"), "1", String.valueOf(id));
        for (String key : List.of("listeners", ADVERTISED)) {
            for (String port : OwnBroker.PORTS) {
                replace(id, named(key), ":" + hosts.port(1, port), ":" + hosts.port(id, port));
            }
        }
        String advertised = setting(id, ADVERTISED);
        if (broker.isKRaft() && !advertised.contains(controller(id))) {
            edit(
                    id,
                    ConfigChange.setting(
                            ADVERTISED,
                            advertised + "," + setting(id, "controller.listener.names") + "://" + controller(id)));
        }
        broker.forwardAnyPort(id);
    }

    /** Follows step 4. */
    void setQuorumAndDefaults(int id) throws IOException {
        Map<String, String> settings = new HashMap<>(Hosts.parse(guide.block("properties", "replication.factor")));
        if (broker.isKRaft()) {
            String quorum = guide.block("properties", "bootstrap.servers");
            for (int voter = 1; voter <= 3; voter++) {
                quorum = quorum.replace("kafka-" + voter + ":9093", controller(voter));
            }
            assertThat(quorum).doesNotContain("kafka-");
            settings.putAll(Hosts.parse(quorum));
        } else {
            settings.keySet().removeIf(key -> key.startsWith("share."));
        }
        edit(id, ConfigChange.of(settings, Set.of(named(VOTERS), named("controller.quorum.auto.join.enable"))));
    }

    ConfigChange dynamicConfigs() throws Exception {
        String shown = hosts.runAsClient(guide.block("sh", "kafka-configs.sh"));
        return ConfigChange.of(
                Pattern.compile("(?m)^ +([\\w.]+)=(.*) sensitive=false")
                        .matcher(shown)
                        .results()
                        .collect(Collectors.toMap(line -> line.group(1), line -> line.group(2))),
                Set.of());
    }

    private String format() throws IOException {
        Map<String, String> meta = Hosts.parse(Files.readString(hosts.data(1).resolve(named("meta.properties"))));
        return broker.isKRaft()
                ? "CLUSTER_ID=" + meta.get(named("cluster.id")) + "\n" + guide.block("sh", "kafka-storage.sh")
                : "";
    }

    /** Returns a name that the steps must mention. */
    private String named(String name) {
        String text = guide.text();
        assertThat(text.substring(text.indexOf("### From copies"), text.indexOf("### From a topology")))
                .contains("`" + name + "`");
        return name;
    }
}
