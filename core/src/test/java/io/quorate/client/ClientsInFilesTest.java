// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files as applications keep them, and what the audit says about the clients in them. */
class ClientsInFilesTest {
    private static final String SERVERS = "bootstrap.servers=k1:9092,k2:9092,k3:9092\n";

    @TempDir
    private Path directory = Path.of("");

    @ParameterizedTest
    @ValueSource(strings = {"", "server.port: 8080\n---\n"})
    void aFileWhoseClientsAreAllUnderAProfileNamesIt(String common) throws IOException {
        Path file = Files.writeString(
                directory.resolve("application.yml"),
                common + "spring.config.activate.on-profile: prod\nspring.kafka.consumer.group-id: orders\n");

        assertThatThrownBy(() -> ClientConfigFile.read(file)).hasMessageContaining("inactive Spring profile prod.");
        assertThatThrownBy(() -> ClientConfigFile.read(file, List.of("dev"))).hasMessageContaining("profile prod.");
        assertThat(ClientConfigFile.read(file, List.of("prod")).roles()).containsExactly(ClientRole.CONSUMER);
    }

    @Test
    void theDefaultsOfSpringBootCount() throws IOException {
        AuditReport report = only(read("application.properties", """
                spring.application.name=orders
                spring.kafka.consumer.group-id=orders
                """));

        assertThat(report.role()).isEqualTo(ClientRole.CONSUMER);
        assertThat(rules(report)).contains("C02").doesNotContain("C01", "G02", "R03");
    }

    @Test
    void aClassThatCannotBeLoadedIsNamedAsItStandsInTheFile() throws IOException {
        ClientConfigFile file = read("application.properties", """
                spring.kafka.bootstrap-servers=k1:9092,k2:9092,k3:9092
                spring.kafka.producer.value-serializer=org.acme.JsonSerializer
                """);

        assertThat(audit(file.clients(ClientRole.PRODUCER).getFirst()).describe())
                .contains("value.serializer=org.acme.JsonSerializer: it cannot be loaded here")
                .doesNotContain("ByteArraySerializer");
    }

    @Test
    void namesThatSpringBootDoesNotHaveHaveNoEffectAndTheRightOneIsNamed() throws IOException {
        ClientConfigFile file = read("application.yml", """
                spring:
                  kafka:
                    producer:
                      linger-ms: 20
                      batchSize: 64KB
                      compresion-type: zstd
                      own-thing: 1
                """);
        AuditReport report = only(file);

        assertThat(file.config(ClientRole.PRODUCER))
                .containsEntry("batch.size", "65536")
                .doesNotContainKeys("linger.ms", "compression.type");
        assertThat(report.describe())
                .contains("F01 spring.kafka.producer.linger-ms: it has no effect")
                .contains("Use spring.kafka.producer.properties.linger.ms")
                .contains("Did you mean spring.kafka.producer.compression-type?")
                .contains("INFO    F01 spring.kafka.producer.own-thing");
        assertThat(rules(report)).filteredOn("F01"::equals).hasSize(3);
    }

    @Test
    void whatSpringBootCannotConvertKeepsTheApplicationFromStarting() throws IOException {
        AuditReport report =
                only(read("application.yml", "spring.kafka.producer: {batch-size: 64 kilo, retries: many}"));

        assertThat(report.errors()).extracting(AuditFinding::rule).contains("F02", "F02");
    }

    @Test
    void documentsOfOtherProfilesAreNamedAndReadIfTheProfileIsGiven() throws IOException {
        String text = """
                spring.kafka.producer.acks: all
                ---
                spring.config.activate.on-profile: prod
                spring.kafka.producer.acks: 0
                """;
        assertThat(only(read("application.yml", text)).describe()).contains("F03 profiles prod");

        ClientConfigFile prod = ClientConfigFile.read(directory.resolve("application.yml"), List.of("prod"));
        assertThat(rules(only(prod))).contains("P01").doesNotContain("F03");
    }

    @Test
    void variablesOfAnEnvironmentAreSettingsOfSpringBoot() throws IOException {
        ClientConfigFile file = read("client.env", """
                # of the deployment
                SPRING_KAFKA_BOOTSTRAP_SERVERS="k1:9092"
                export SPRING_KAFKA_PRODUCER_ACKS=0
                SPRING_KAFKA_CONSUMER_GROUP_ID=orders # the old one
                """);

        assertThat(file.roles()).containsExactly(ClientRole.PRODUCER, ClientRole.CONSUMER);
        assertThat(file.config(ClientRole.CONSUMER))
                .containsEntry("group.id", "orders")
                .containsEntry("bootstrap.servers", "k1:9092");
        assertThat(rules(audit(file.clients().getFirst()))).contains("P01");
        assertThat(ClientConfigFile.readVariables(directory.resolve("client.env")))
                .containsEntry("SPRING_KAFKA_PRODUCER_ACKS", "0");
    }

    @Test
    void channelsOfQuarkusAreClients() throws IOException {
        ClientConfigFile file = read("application.properties", """
                quarkus.http.port=8080
                kafka.bootstrap.servers=k1:9092,k2:9092,k3:9092
                %dev.kafka.bootstrap.servers=localhost:9092
                %prod.kafka.linger.ms=7
                mp.messaging.connector.smallrye-kafka.retries=9
                mp.messaging.incoming.orders.connector=smallrye-kafka
                mp.messaging.incoming.orders.topic=orders
                mp.messaging.incoming.orders.group.id=billing
                mp.messaging.incoming.orders.auto.offset.reset=earliest
                mp.messaging.outgoing.bills.connector=smallrye-kafka
                mp.messaging.outgoing.bills.acks=all
                mp.messaging.outgoing."other.bills".topic=bills
                mp.messaging.outgoing.mails.connector=smallrye-amqp
                """);

        assertThat(file.clients())
                .extracting(ConfiguredClient::name)
                .containsExactly(
                        "mp.messaging.outgoing.bills",
                        "mp.messaging.outgoing.other.bills",
                        "mp.messaging.incoming.orders");
        assertThat(file.clients().get(0).config())
                .containsEntry("acks", "all")
                .containsEntry("linger.ms", "7")
                .containsEntry("retries", "9")
                .containsEntry("bootstrap.servers", "k1:9092,k2:9092,k3:9092")
                .doesNotContainKeys("connector", "topic");
        assertThat(rules(audit(file.clients().get(0)))).doesNotContain("P01", "C04");
        assertThat(audit(file.clients().get(1)).describe())
                .as("SmallRye's own default")
                .contains("P01 acks=1");
        assertThat(rules(audit(file.clients().get(2)))).doesNotContain("C01", "C04", "G01", "G02", "R03");
    }

    @Test
    void anApplicationMayKeepKafkasNamesBelowOneOfItsOwn() throws IOException {
        ClientConfigFile own = read("application.yml", """
                server.port: 8080
                kafka.properties: {bootstrap.servers: "k1:1,k2:1,k3:1", acks: 0, key.serializer: a, value.serializer: b}
                """);
        ClientConfigFile streams = read("application.properties", """
                quarkus.kafka-streams.bootstrap-servers=k1:1,k2:1,k3:1
                quarkus.kafka-streams.application-id=prices
                quarkus.kafka-streams.topics=orders
                kafka-streams.processing.guarantee=exactly_once
                """);

        assertThat(own.roles()).containsExactly(ClientRole.PRODUCER);
        assertThat(own.clients(ClientRole.PRODUCER))
                .extracting(ConfiguredClient::name)
                .containsExactly("kafka.properties");
        assertThat(own.config(ClientRole.PRODUCER)).containsEntry("acks", "0");
        assertThat(streams.roles()).containsExactly(ClientRole.STREAMS);
        assertThat(streams.config(ClientRole.STREAMS))
                .containsEntry("application.id", "prices")
                .containsEntry("processing.guarantee", "exactly_once");
    }

    @Test
    void aWorkerOfConnectHasClientsForItsConnectorsAndTopicsOfItsOwn() throws IOException {
        String worker = SERVERS + """
                group.id=connect
                key.converter=org.apache.kafka.connect.json.JsonConverter
                value.converter=org.apache.kafka.connect.json.JsonConverter
                offset.storage.topic=connect-offsets
                offset.storage.replication.factor=1
                config.storage.topic=connect-configs
                config.storage.replication.factor=1
                status.storage.topic=connect-status
                plugin.path=/opt/plugins
                """;
        ClientConfigFile file = read("worker.properties", worker + "producer.acks=1\n");
        AuditReport producer = audit(file.clients(ClientRole.PRODUCER).getFirst());

        assertThat(producer.describe())
                .contains(
                        "P01 acks=1",
                        "W02 offset.storage.replication.factor=1",
                        "W02 config.storage.replication.factor=1")
                .doesNotContain("status.storage", "C04", "plugin.path");
        assertThat(rules(only(read("w.properties", worker), ClientRole.CONSUMER)))
                .doesNotContain("C04", "G01", "G02");
        assertThat(rules(only(read("w.properties", worker), ClientRole.PRODUCER)))
                .doesNotContain("P01", "P02", "P06");
    }

    @Test
    void securityOfAWorkerIsNotThatOfItsConnectors() throws IOException {
        String worker = SERVERS + "offset.storage.topic=o\nsecurity.protocol=SSL\nproducer.security.protocol=SSL\n";
        ClientConfigFile file = read("worker.properties", worker);

        assertThat(rules(only(file, ClientRole.PRODUCER))).doesNotContain("W01");
        assertThat(only(file, ClientRole.CONSUMER).describe())
                .contains("ERROR   W01 consumer.security.protocol is not set");
    }

    @Test
    void aConnectorHasItsOverridesWhereItHasSuchAClient() throws IOException {
        String sink = """
                {"name": "orders-sink", "config": {"connector.class": "org.apache.kafka.connect.file.FileStreamSinkConnector",
                 "topics": "orders", "tasks.max": 2, "producer.override.acks": "1"%s}}
                """;
        ClientConfigFile without = read("sink.json", sink.formatted(""));
        ClientConfigFile with = read("sink.json", sink.formatted(", \"errors.deadletterqueue.topic.name\": \"dead\""));
        ClientConfigFile source = read("source.properties", """
                name=orders-source
                connector.class=org.apache.kafka.connect.file.FileStreamSourceConnector
                producer.override.acks=0
                producer.override.sasl.jaas.config=${file:/etc/secret:jaas}
                """);

        assertThat(without.roles()).containsExactly(ClientRole.CONSUMER);
        assertThat(only(without).describe()).contains("F01 producer.override.acks: it has no effect: a sink");
        assertThat(rules(only(with, ClientRole.PRODUCER))).contains("P01").doesNotContain("F01", "C01");
        assertThat(source.roles()).containsExactly(ClientRole.PRODUCER);
        assertThat(only(source).errors()).extracting(AuditFinding::rule).containsExactly("P01");
    }

    @Test
    void toolsOfKafkaTakeTheAddressesFromTheirCommandLine() throws IOException {
        ClientConfigFile file = read("command.properties", """
                security.protocol=SASL_SSL
                sasl.mechanism=SCRAM-SHA-512
                sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="a" password="b";
                ssl.truststore.location=/etc/trust.p12
                """);

        assertThat(file.roles()).containsExactly(ClientRole.ADMIN);
        assertThat(only(file).errors()).as(only(file).describe()).isEmpty();
        assertThat(only(file).describe()).contains("INFO    C01 bootstrap.servers: it is not in the file");
    }

    @Test
    void whatTemplatesFillInIsANote() throws IOException {
        AuditReport report = only(read("client.properties", "bootstrap.servers={{ brokers }}\nacks=all\nretries=0\n"));

        assertThat(report.errors()).extracting(AuditFinding::rule).containsExactly("P03");
        assertThat(report.describe()).contains("C08 bootstrap.servers={{ brokers }}");
    }

    @Test
    void aLogInMayComeFromAFileOfTheJvm() throws IOException {
        String text = "security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\n";

        assertThat(only(read("tool.properties", text)).errors()).isEmpty();
        assertThat(only(read("application.yml", """
                spring.kafka:
                  jaas.enabled: true
                  producer.properties: {security.protocol: SASL_SSL, sasl.mechanism: PLAIN}
                """)).describe()).doesNotContain("C09");
    }

    @Test
    void keysOfTheApplicationAreANoteAndNearMissesASuggestion() throws IOException {
        AuditReport report = only(read("streams.properties", "application.id=totals\n" + SERVERS + """
                replication.factor=3
                num.standby.replicas=1
                input.topic.name=orders
                output.topic.name=totals
                schema.registry.url=http://registry
                num.standby.replica=1
                """));

        assertThat(report.findings())
                .filteredOn(finding -> finding.rule().equals("C04") && finding.severity() == Severity.INFO)
                .extracting(AuditFinding::key)
                .containsExactly("input.topic.name", "output.topic.name", "schema.registry.url");
        assertThat(report.describe())
                .contains("Did you mean num.standby.replicas?")
                .doesNotContain("Remove it");
    }

    @ParameterizedTest
    @CsvSource({
        "retrys,retries",
        "ack,acks",
        "linger,linger.ms",
        "bootstrap.server,bootstrap.servers",
        "batchsize,batch.size"
    })
    void aNearMissIsASuggestion(String key, String meant) {
        assertThat(KnownKeys.near(ClientRole.PRODUCER, key)).contains(meant);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "topic",
                "topic.name",
                "orders.topic",
                "input.topic.name",
                "partitions",
                "threads",
                "batch",
                "timeout",
                "app.name",
                "environment",
                "log.level",
                "schema.registry.url",
                "key",
                "records"
            })
    void anOwnKeyIsNoNearMiss(String key) {
        for (ClientRole role : ClientRole.values()) {
            assertThat(KnownKeys.near(role, key)).as(role.toString()).isEmpty();
        }
    }

    @Test
    void propertiesAreReadAsTheyAreSaved() throws IOException {
        String text = "# Einstellungen für die Zähler\n" + SERVERS + "acks=1\nenable.idempotence=FALSE\n";
        for (var charset : List.of(StandardCharsets.ISO_8859_1, StandardCharsets.UTF_8)) {
            Path file = Files.write(directory.resolve("latin-1.properties"), text.getBytes(charset));
            assertThat(ClientConfigFile.read(file).config(ClientRole.PRODUCER))
                    .isEqualTo(Map.of(
                            "acks",
                            "1",
                            "enable.idempotence",
                            "FALSE",
                            "bootstrap.servers",
                            "k1:9092,k2:9092,k3:9092"));
        }
    }

    @Test
    void whatJavaWouldReadOtherwiseIsTold() throws IOException {
        ClientConfigFile marked = read("marked.properties", "\uFEFF" + SERVERS + "acks=all\n");
        ClientConfigFile quoted =
                read("quoted.properties", "bootstrap.servers=\"k1:1,k2:1\"\nacks='all'\nclient.id=a\"b\"\n");

        assertThat(marked.config(ClientRole.PRODUCER)).doesNotContainKey("bootstrap.servers");
        assertThat(rules(only(marked))).contains("F04");
        assertThat(only(quoted).errors())
                .extracting(finding -> finding.rule() + " " + finding.key())
                .containsExactly("C11 acks", "C11 bootstrap.servers");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "Producer.java | Properties p = new Properties(); | it is Java source",
                "Producer | Properties p = new Properties();\\np.put(\"acks\", 0); | code, markup or other text",
                "pom.xml | <project/> | it is XML",
                "client.properties | <beans><bean id=\"a\"/></beans> | code, markup or other text",
                "server.properties | process.roles=broker\\nlog.dirs=/d | it configures a broker",
                "application.yml | spring.cloud.stream.kafka.binder.brokers: k1 | Spring Cloud Stream",
                "application.yml | micronaut.application.name: a\\nkafka.bootstrap.servers: k | Micronaut",
                "application.yml | server.port: 80 | none for a Kafka client",
                "kafka.yaml | apiVersion: kafka.strimzi.io/v1\\nkind: Kafka | it is a Kubernetes resource",
                "compose.yml | services: {kafka: {image: apache/kafka}} | it is a Compose file",
                "python.config | bootstrap.servers=k1:1\\nsasl.username=a | it configures librdkafka",
                "application.properties | mp.messaging.incoming.a.queue.name=b | its channels specify no connector",
                "application.properties | mp.messaging.incoming.a.connector=smallrye-amqp | its channels specify no connector",
                "empty.properties | # nothing | it has no settings",
                "own.properties | colour=red | none for a Kafka client",
                "connector.json | {\"name\": | invalid JSON in line 1",
                "some.env | what is this | line 1 is not of the form NAME=value"
            })
    void whatIsNotReadIsRefusedWithTheReason(String name, String text, String reason) {
        assertThatThrownBy(() -> read(name, text.replace("\\n", "\n")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("Could not read " + directory.resolve(name) + ": ")
                .hasMessageContaining(reason);
    }

    private ClientConfigFile read(String name, String text) throws IOException {
        return ClientConfigFile.read(Files.writeString(directory.resolve(name), text));
    }

    private static AuditReport only(ClientConfigFile file) {
        assertThat(file.clients()).hasSize(1);
        return audit(file.clients().getFirst());
    }

    private static AuditReport only(ClientConfigFile file, ClientRole role) {
        assertThat(file.clients(role)).hasSize(1);
        return audit(file.clients(role).getFirst());
    }

    private static AuditReport audit(ConfiguredClient client) {
        return ClientAudit.builder(client.role()).onAnotherClassPath().build().audit(client);
    }

    private static List<String> rules(AuditReport report) {
        return report.findings().stream().map(AuditFinding::rule).toList();
    }
}
