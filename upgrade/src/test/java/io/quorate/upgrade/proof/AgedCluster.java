// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Await;
import io.quorate.cluster.Endpoint;
import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.security.Security;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.execute.ZooKeeperMigration;
import io.quorate.upgrade.lifecycle.CommandZooKeeper;
import io.quorate.upgrade.migration.plan.MigrationRequest;
import java.io.File;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Two secured brokers on Kafka 2.8, with old records and with dynamic configs that work only with ZooKeeper. */
final class AgedCluster {
    static final List<Integer> BROKERS = List.of(1, 1001);
    private static final int CONTROLLER = 101;
    private static final String LOGIN = "listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config";
    private static final String PROTOCOLS = "listener.security.protocol.map";

    private final TestCluster cluster;
    private final Map<String, Object> outsideClient;
    private final Map<Integer, Map<String, String>> listeners = new HashMap<>();

    AgedCluster(TestCluster cluster, Map<String, Object> client) {
        this.cluster = cluster;
        this.outsideClient = new HashMap<>(client);
    }

    /** From their next start, the brokers know nothing of controllers, and broker 1001 has its id only in its storage. */
    static TestCluster start() {
        TestCluster cluster = TestCluster.builder()
                .node(NodeSpec.broker(1))
                .node(NodeSpec.broker(1001))
                .layout(Layout.ZOOKEEPER)
                .version("2.8.2")
                .security(Security.saslScram().overTls().withAuthorizer())
                .property("password.encoder.secret", "of-a-test")
                .property("log.retention.check.interval.ms", "1000")
                .startTimeout(Duration.ofMinutes(4))
                .timeouts(Timeouts.KAFKA_DEFAULTS)
                .start();
        BROKERS.forEach(node ->
                cluster.configure(node, Map.of(PROTOCOLS, "SASL_SSL:SASL_SSL"), keys(cluster, node, ".*controller.*")));
        cluster.configure(1001, Map.of(), keys(cluster, 1001, "broker\\.id.*"));
        return cluster;
    }

    private static Set<String> keys(TestCluster cluster, int node, String pattern) {
        return cluster.properties(node).keySet().stream()
                .filter(key -> key.matches(pattern))
                .collect(Collectors.toSet());
    }

    /** Ten-day-old records that only a dynamic retention keeps, and thread counts that were doubled twice. */
    void addOldRecordsAndThreads() throws Exception {
        set("", Map.of("log.retention.ms", "2592000000", "min.insync.replicas", "1", "num.replica.fetchers", "2"));
        set("", Map.of("num.replica.fetchers", "4"));
        set("1", Map.of("log.retention.ms", "3456000000", "num.io.threads", "8"));
        set("1", Map.of("num.io.threads", "16"));
        cluster.admin()
                .createTopics(List.of(new NewTopic("audit", 2, (short) 2)))
                .all()
                .get();
        long then = System.currentTimeMillis() - Duration.ofDays(10).toMillis();
        try (var producer =
                new KafkaProducer<>(cluster.clientConfig(), new StringSerializer(), new StringSerializer())) {
            for (int index = 0; index < 20; index++) {
                producer.send(new ProducerRecord<>("audit", index % 2, then, "key", "entry " + index))
                        .get();
            }
        }
    }

    void addOutsideListener() throws Exception {
        for (int node : BROKERS) {
            String address;
            try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                address = cluster.node(node).clientEndpoint().orElseThrow().host() + ":" + free.getLocalPort();
            }
            String both = property(node, "listeners") + ",OUTSIDE://" + address;
            listeners.put(
                    node,
                    Map.of(
                            "listeners",
                            both,
                            "advertised.listeners",
                            both,
                            PROTOCOLS,
                            "SASL_SSL:SASL_SSL,OUTSIDE:SASL_SSL",
                            "listener.name.outside.sasl.enabled.mechanisms",
                            "SCRAM-SHA-256",
                            "listener.name.outside.scram-sha-256.sasl.jaas.config",
                            property(node, LOGIN)));
            alter(String.valueOf(node), listener(node), OpType.SET);
            outsideClient.put("bootstrap.servers", address);
        }
    }

    /** The dynamic configs of a broker's outside listener. */
    Map<String, String> listener(int node) {
        return Objects.requireNonNull(listeners.get(node));
    }

    void deleteDynamicListener(int node) throws Exception {
        alter(String.valueOf(node), listener(node), OpType.DELETE);
        Await.until(() -> assertThat(config(node, "listeners").source())
                .isEqualTo(ConfigEntry.ConfigSource.STATIC_BROKER_CONFIG));
    }

    /** Reads through the outside listener of each broker. */
    List<String> oldRecords() {
        List<TopicPartition> partitions = List.of(new TopicPartition("audit", 0), new TopicPartition("audit", 1));
        List<String> records = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(outsideClient, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            for (int poll = 0; poll < 60 && records.size() < 20; poll++) {
                consumer.poll(Duration.ofSeconds(1))
                        .forEach(record -> records.add(record.partition() + " " + record.offset() + " "
                                + record.timestamp() + " " + record.value()));
            }
        }
        return records.stream().sorted().toList();
    }

    /** Places a controller like a new host: it keeps only the testkit's keys that every migration overwrites. */
    MigrationRequest.Builder requestOfTheGuide() {
        var at = cluster.placeNode(NodeSpec.controller(CONTROLLER).withVersion("3.9.2"))
                .controllerEndpoint()
                .orElseThrow();
        String logDir = property(CONTROLLER, "log.dirs");
        cluster.configure(
                CONTROLLER,
                Map.of(),
                keys(cluster, CONTROLLER, "(?!process\\.roles|node\\.id|zookeeper\\.(connect$|metadata)).*"));
        return new SecuredRequest(
                        property(1, "ssl.keystore.location"),
                        property(1, "ssl.truststore.location"),
                        property(1, "ssl.keystore.password"),
                        property(1, LOGIN).replaceFirst(".*username=\"(\\w+).*", "$1"),
                        property(1, LOGIN).replaceFirst(".*password=\"(\\w+).*", "$1"),
                        property(1, "password.encoder.secret"))
                .to(Map.of(CONTROLLER, new Endpoint(at.host(), at.port())), logDir);
    }

    ZooKeeperMigration migration(Upgrades upgrades, MigrationRequest request) {
        Map<String, Object> client = new HashMap<>(cluster.clientConfig());
        client.remove("bootstrap.servers");
        client.put("bootstrap.controllers", String.valueOf(request.controllers().get(CONTROLLER)));
        client.put("sasl.mechanism", "PLAIN");
        client.put("sasl.jaas.config", property(1, LOGIN).replace("scram.Scram", "plain.Plain"));
        String jars = KafkaDistribution.of("3.9.2").jars().stream()
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
        return upgrades.migration(
                request,
                () -> Admin.create(client),
                CommandZooKeeper.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        jars,
                        "org.apache.zookeeper.ZooKeeperMain",
                        "-server",
                        cluster.zooKeeper().orElseThrow().address()));
    }

    private String property(int node, String key) {
        return Objects.requireNonNull(cluster.properties(node).get(key));
    }

    /** Waits for the brokers, because they check each step of a thread count against the one in use. */
    private void set(String broker, Map<String, String> values) throws Exception {
        alter(broker, values, OpType.SET);
        for (int node : broker.isEmpty() ? BROKERS : List.of(Integer.valueOf(broker))) {
            for (String key : values.keySet()) {
                Await.until(() -> assertThat(config(node, key).value()).isEqualTo(values.get(key)));
            }
        }
    }

    private void alter(String broker, Map<String, String> values, OpType type) throws Exception {
        List<AlterConfigOp> changes = new ArrayList<>();
        values.forEach((key, value) -> changes.add(new AlterConfigOp(new ConfigEntry(key, value), type)));
        cluster.admin()
                .incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, broker), changes))
                .all()
                .get();
    }

    private ConfigEntry config(int node, String key) throws Exception {
        ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, String.valueOf(node));
        return Objects.requireNonNull(cluster.admin()
                        .describeConfigs(List.of(broker))
                        .all()
                        .get()
                        .get(broker))
                .get(key);
    }
}
