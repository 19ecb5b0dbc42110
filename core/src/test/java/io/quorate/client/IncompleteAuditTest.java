// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import static io.quorate.client.ClientAuditTest.map;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Clusters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The audit passes no guarantee on a setting that it has not read, and bases no finding on a value that nobody set. */
class IncompleteAuditTest {
    private static final String THREE = "bootstrap.servers=k1:9092,k2:9092,k3:9092;";
    private static final String SPRING = "spring.kafka.bootstrap-servers=k1:9092,k2:9092,k3:9092\n";
    private static final String STREAMS = "application.id=a;replication.factor=3;";

    @TempDir
    private Path directory = Path.of("");

    @ParameterizedTest
    @CsvSource({"0, , true", "all, , false", "0, all, false", "all, 0, true"})
    void theDefaultsOfPropertiesCountAsInTheProducer(String byDefault, @Nullable String own, boolean loses) {
        Properties defaults = new Properties();
        defaults.putAll(map(THREE + "acks=" + byDefault));
        defaults.put("key.serializer", StringSerializer.class.getName());
        defaults.put("value.serializer", StringSerializer.class.getName());
        Properties settings = new Properties(new Properties(defaults));
        if (own != null) {
            settings.put("acks", own);
        }

        assertThat(new ProducerConfig(settings).getString("acks").equals("0")).isEqualTo(loses);
        assertThat(ClientAudit.of(ClientRole.PRODUCER).audit(settings).hasErrors())
                .isEqualTo(loses);
    }

    @Test
    void aKeyThatIsNoStringDoesNotHideTheDefaults() {
        Properties defaults = new Properties();
        defaults.putAll(map(THREE + "acks=0"));
        Properties settings = new Properties(defaults);
        settings.put(7, "seven");

        assertThat(errors(ClientAudit.of(ClientRole.PRODUCER).audit(settings))).containsExactly("P01", "R01");
    }

    @Test
    void anIdInSharedDefaultsIsADuplicate() {
        Properties defaults = new Properties();
        defaults.putAll(map(THREE + "transactional.id=tx"));

        assertThat(ClientAudit.of(ClientRole.PRODUCER)
                        .auditTogether(Map.of("one", new Properties(defaults), "two", new Properties(defaults)))
                        .values())
                .allSatisfy(report -> assertThat(report.findings())
                        .extracting(AuditFinding::rule)
                        .contains("G12"));
    }

    @ParameterizedTest
    @CsvSource({
        "PRODUCER, ZERO_LOSS, acks, all",
        "PRODUCER, ZERO_LOSS, enable.idempotence, true",
        "PRODUCER, ZERO_LOSS, retries, 100",
        "CONSUMER, ZERO_LOSS, enable.auto.commit, false",
        "CONSUMER, EXACTLY_ONCE, isolation.level, read_committed",
        "STREAMS, ZERO_LOSS, acks, all",
        "STREAMS, ZERO_LOSS, producer.acks, all",
        "STREAMS, ZERO_LOSS, replication.factor, 3",
        "STREAMS, EXACTLY_ONCE, processing.guarantee, exactly_once_v2",
        "STREAMS, EXACTLY_ONCE, main.consumer.isolation.level, read_committed"
    })
    void anUnresolvedValueIsAnErrorIfTheGoalDependsOnIt(ClientRole role, ClientGoal goal, String key, String safe)
            throws IOException {
        String text = streamsDefaults() + "spring.kafka." + role.lowerCase() + ".properties." + key + "=${VALUE}";

        AuditReport unresolved = audit(role, goal, text, Map.of());
        AuditReport withoutGoal = audit(role, ClientGoal.UNSTATED, text, Map.of());
        AuditReport resolved = audit(role, goal, text, Map.of("VALUE", safe));

        assertThat(errors(unresolved)).containsExactly("C12");
        assertThatThrownBy(unresolved::throwIfErrors).isInstanceOf(ClientAuditException.class);
        assertThat(withoutGoal.errors()).isEmpty();
        assertThat(withoutGoal.unread()).containsExactly(key);
        assertThat(withoutGoal.describe()).contains("; incomplete\n");
        assertThat(resolved.errors()).isEmpty();
        assertThat(resolved.isComplete()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "PRODUCER, ZERO_LOSS, linger.ms",
        "PRODUCER, EXACTLY_ONCE, transactional.id",
        "PRODUCER, LOW_LATENCY, acks",
        "CONSUMER, ZERO_LOSS, isolation.level",
        "CONSUMER, ZERO_LOSS, group.id",
        "STREAMS, ZERO_LOSS, processing.guarantee",
        "STREAMS, EXACTLY_ONCE, enable.auto.commit",
        "ADMIN, ZERO_LOSS, retries"
    })
    void anyOtherUnresolvedValueOnlyMakesTheReportIncomplete(ClientRole role, ClientGoal goal, String key)
            throws IOException {
        AuditReport report = audit(
                role,
                goal,
                streamsDefaults() + "spring.kafka." + role.lowerCase() + ".properties." + key + "=${VALUE}",
                Map.of());

        assertThat(report.errors()).isEmpty();
        assertThat(report.isComplete()).isFalse();
    }

    @Test
    void nothingIsPromisedForAcksThatAProviderResolves() {
        ClientAudit audit = ClientAudit.builder(ClientRole.PRODUCER)
                .goal(ClientGoal.ZERO_LOSS)
                .build();

        AuditReport report = audit.audit(map(THREE + "config.providers=env;acks=${env:ACKS}"));

        assertThat(errors(report)).containsExactly("C12");
        assertThat(report.survival().survives()).isEmpty();
        assertThat(audit.audit(map(THREE + "config.providers=env")).isComplete())
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "spring.config.import=optional:more.properties | OTHER | x | true",
                "spring.profiles.active=${STAGE} | OTHER | x | true",
                "spring.config.activate.on-cloud-platform=kubernetes | OTHER | x | true",
                "a=b | SPRING_CONFIG_LOCATION | /etc/shop/ | true",
                "a=b | SPRING_APPLICATION_JSON | {\"spring.kafka.producer.acks\":0} | true",
                "a=b | SPRING_APPLICATION_JSON | {\"spring\":{\"config\":{\"import\":\"a.yml\"}}} | true",
                "a=b | JAVA_TOOL_OPTIONS | -Dspring.profiles.active=prod | true",
                "a=b | SPRING_APPLICATION_JSON | {\"server.port\":80} | false",
                "a=b | JAVA_TOOL_OPTIONS | -Dspring.main.banner-mode=off -Dlogging.config=log.xml | false",
                "spring.kafka.ssl.bundle=shop | OTHER | x | false",
                "'a=b\n#---\nspring.config.activate.on-cloud-platform=kubernetes\nserver.port=80' | OTHER | x | false"
            })
    void anUnreadSourceIsAnErrorIfItMayBreakTheGoal(String line, String variable, String value, boolean mayBreak)
            throws IOException {
        AuditReport report = audit(ClientRole.PRODUCER, ClientGoal.ZERO_LOSS, line, Map.of(variable, value));
        AuditReport withoutGoal = audit(ClientRole.PRODUCER, ClientGoal.UNSTATED, line, Map.of(variable, value));

        assertThat(errors(report)).isEqualTo(mayBreak ? List.of("C12") : List.of());
        assertThat(withoutGoal.errors()).isEmpty();
        assertThat(withoutGoal.isComplete()).isFalse();
        assertThat(withoutGoal.survival().survives().isEmpty()).isEqualTo(mayBreak);
    }

    @ParameterizedTest
    @CsvSource({
        "quarkus.config.locations, false",
        "mp.messaging.outgoing.a.kafka-configuration, false",
        "quarkus.http.port, true"
    })
    void quarkusHasUnreadSourcesToo(String name, boolean isComplete) {
        ClientConfigFile file = ClientConfigFile.parse(
                "mp.messaging.outgoing.a.connector=smallrye-kafka\nmp.messaging.outgoing.a.acks=all\n" + name + "=1");

        AuditReport report = ClientAudit.builder(ClientRole.PRODUCER)
                .goal(ClientGoal.ZERO_LOSS)
                .build()
                .audit(file.clients().getFirst());

        assertThat(report.isComplete()).isEqualTo(isComplete);
        assertThat(errors(report)).isEqualTo(isComplete ? List.of() : List.of("C12"));
    }

    @Test
    void aClusterThatCouldNotBeReadIsIncompleteAndNeedsNoAcl() {
        List<Integer> brokers = List.of(1, 2, 3);
        ClientAudit.Builder audit = ClientAudit.builder(ClientRole.PRODUCER)
                .goal(ClientGoal.ZERO_LOSS)
                .topics(Set.of("orders"));

        AuditReport unread = audit.cluster(
                        ClusterState.builder("c", Clusters.NOW).build())
                .build()
                .audit(map(THREE));
        AuditReport read = audit.cluster(
                        Clusters.healthy(3, 2, Clusters.topic("orders", Clusters.partition(0, brokers, brokers))))
                .build()
                .audit(map(THREE));

        assertThat(unread.unread()).containsExactly("topics");
        assertThat(unread.errors()).isEmpty();
        assertThat(read.unread()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "PRODUCER, ack=all, true",
        "PRODUCER, transactional_id=tx, true",
        "CONSUMER, isolation.levl=read_committed, true",
        "CONSUMER, auto.offset.rest=earliest, true",
        "STREAMS, processing.guarantees=exactly_once_v2, true",
        "STREAMS, producer.ack=all, true",
        "PRODUCER, lingr.ms=5, false",
        "PRODUCER, isolation.level=read_committed, false",
        "CONSUMER, dlq.isolation.level=read_committed, false",
        "STREAMS, producer.acks=all, false"
    })
    void aMisspelledKeyIsAnErrorIfAGuaranteeDependsOnIt(ClientRole role, String setting, boolean isError) {
        String needed = switch (role) {
            case STREAMS -> STREAMS;
            case CONSUMER -> "group.id=g;enable.auto.commit=false;";
            case PRODUCER, ADMIN -> "";
        };
        Map<String, Object> config = map(THREE + needed + setting);

        assertThat(errors(ClientAudit.builder(role)
                        .goal(ClientGoal.ZERO_LOSS)
                        .build()
                        .audit(config)))
                .isEqualTo(isError ? List.of("C13") : List.of());
        assertThat(ClientAudit.of(role).audit(config).errors()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"isolation-levl, true", "auto-ofset-reset, true", "isolation-level, false", "max-pol-records, false"})
    void aMisspelledPropertyOfSpringIsJudgedLikeItsKey(String name, boolean isError) throws IOException {
        AuditReport report = audit(
                ClientRole.CONSUMER,
                ClientGoal.ZERO_LOSS,
                "spring.kafka.consumer." + name + "=read_committed",
                Map.of());

        assertThat(errors(report)).isEqualTo(isError ? List.of("C13") : List.of());
    }

    /** The other settings conflict with the key's default. The text is refused without a provider, and unresolved with one. */
    @ParameterizedTest
    @CsvSource({
        "ADMIN, request.timeout.ms, default.api.timeout.ms=10000",
        "ADMIN, default.api.timeout.ms, request.timeout.ms=90000",
        "ADMIN, retry.backoff.ms, retry.backoff.max.ms=10",
        "PRODUCER, request.timeout.ms, delivery.timeout.ms=20000",
        "PRODUCER, delivery.timeout.ms, transactional.id=tx",
        "PRODUCER, buffer.memory, batch.size=50000000",
        "CONSUMER, request.timeout.ms, fetch.max.wait.ms=40000",
        "CONSUMER, session.timeout.ms, heartbeat.interval.ms=50000;max.poll.interval.ms=40000"
    })
    void noFindingQuotesTheDefaultOfAnUnknownValue(ClientRole role, String key, String others) {
        Object byDefault = Objects.requireNonNull(KnownKeys.definitions(role).get(key)).defaultValue;
        for (String providers : List.of("", "config.providers=env;")) {
            AuditReport report = ClientAudit.of(role).audit(map(THREE + providers + key + "=${env:VALUE};" + others));

            assertThat(errors(report)).isEqualTo(providers.isEmpty() ? List.of("R01") : List.of());
            assertThat(report.describe())
                    .contains("${env:VALUE}")
                    .doesNotContain(key + "=" + byDefault, key + "=" + ((Number) byDefault).longValue() / 1_000 + " s");
        }
    }

    @Test
    void theNameOfASpringApplicationOverridesAnIdInTheMap() {
        String text = "spring.application.name=shop\nspring.kafka.streams.properties.application.id=map\n";

        assertThat(ClientConfigFile.parse(text).config(ClientRole.STREAMS)).containsEntry("application.id", "shop");
        assertThat(ClientConfigFile.parse(text + "spring.kafka.streams.application-id=own")
                        .config(ClientRole.STREAMS))
                .containsEntry("application.id", "map");
    }

    @ParameterizedTest
    @CsvSource({
        "security.protocol=PLAINTEXT, true",
        "security.protocol=SSL, false",
        "producer.security.protocol=PLAINTEXT, false"
    })
    void aSharedProtocolThatMayOverrideTheConsumersIsAWarning(String other, boolean warns) {
        ClientConfigFile file =
                ClientConfigFile.parse("spring.kafka.consumer.security.protocol=SSL\nspring.kafka." + other);

        assertThat(file.clients(ClientRole.CONSUMER).getFirst().findings())
                .extracting(AuditFinding::rule)
                .isEqualTo(warns ? List.of("F01") : List.of());
    }

    private static String streamsDefaults() {
        return """
                spring.kafka.streams.application-id=a
                spring.kafka.streams.replication-factor=3
                spring.kafka.streams.properties.processing.guarantee=exactly_once_v2
                """;
    }

    private AuditReport audit(ClientRole role, ClientGoal goal, String text, Map<String, String> variables)
            throws IOException {
        Path file = Files.writeString(directory.resolve("application.properties"), SPRING + text);
        ConfiguredClient client =
                ClientConfigFile.read(file, List.of(), variables).clients(role).getFirst();
        return ClientAudit.builder(role).goal(goal).build().audit(client);
    }

    private static List<String> errors(AuditReport report) {
        return report.errors().stream().map(AuditFinding::rule).toList();
    }
}
