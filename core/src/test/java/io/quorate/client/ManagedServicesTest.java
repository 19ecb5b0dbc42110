// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import static io.quorate.client.ClientAuditTest.map;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.config.types.Password;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Presets and the audit know the documented limits of managed services. No client is created, and no name is resolved. */
class ManagedServicesTest {
    private static final String EVENT_HUBS = "example.servicebus.windows.net:9093";
    private static final String SERVERLESS = "boot-example.c1.kafka-serverless.eu-west-1.amazonaws.com:9098";
    private static final String IAM = "security.protocol=SASL_SSL;sasl.jaas.config=x;sasl.mechanism=AWS_MSK_IAM";
    private static final Path STATE = Path.of("/data/state");

    private static Stream<ClientConfig.Builder> presets(String servers) {
        OffsetReset reset = OffsetReset.earliest();
        return Stream.of(
                ProducerPreset.zeroLoss(servers, "p"),
                ProducerPreset.exactlyOnce(servers, "p", "tx-1"),
                ProducerPreset.lowLatency(servers, "p"),
                ProducerPreset.highThroughput(servers, "p"),
                ConsumerPreset.zeroLoss(servers, "c", "g", reset),
                ConsumerPreset.exactlyOnce(servers, "c", "g", reset),
                ConsumerPreset.lowLatency(servers, "c", "g", reset),
                ConsumerPreset.highThroughput(servers, "c", "g", reset),
                AdminPreset.operations(servers, "a"),
                AdminPreset.monitoring(servers, "a"),
                StreamsPreset.highlyAvailable(servers, "app", "app-1", STATE),
                StreamsPreset.exactlyOnce(servers, "app", "app-1", STATE));
    }

    @Test
    void everyPresetForEventHubsPassesTheAudit() {
        presets(EVENT_HUBS).map(ClientConfig.Builder::build).forEach(ManagedServicesTest::assertClean);
    }

    @Test
    void everyPresetForMskIamBacksOffAndPassesTheAudit() {
        ClientSecurity iam = ClientSecurity.sasl("AWS_MSK_IAM", new Password("Module required;"))
                .clientCallbackHandler(OptionsCallbackHandler.class);

        presets(SERVERLESS).map(preset -> preset.security(iam).build()).forEach(config -> {
            assertThat(config.asMap())
                    .containsEntry("reconnect.backoff.ms", 1_000)
                    .doesNotContainKey("topic.min.insync.replicas");
            assertClean(config);
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                EVENT_HUBS,
                "Example.ServiceBus.ChinaCloudApi.cn:9093",
                "SASL_SSL://example.servicebus.usgovcloudapi.net:9093",
                "example.servicebus.cloudapi.de:9093"
            })
    void aProducerKeepsToTheLimitsOfEventHubsInEveryCloud(String servers) {
        assertThat(ProducerPreset.zeroLoss(servers, "p").build().asMap())
                .containsEntry("request.timeout.ms", 30_000)
                .containsEntry("max.request.size", 1_000_000)
                .containsEntry("compression.type", "none")
                .containsEntry("connections.max.idle.ms", 180_000);
    }

    @Test
    void aSimilarNameIsNoService() {
        assertThat(ProducerPreset.zeroLoss("a.servicebus.windows.net.example.org:9093", "p")
                        .build()
                        .asMap())
                .containsEntry("compression.type", "lz4");
    }

    @Test
    void theCallersSettingsStayAndAreNamed() {
        ClientConfig config = ProducerPreset.zeroLoss(EVENT_HUBS, "p")
                .with("compression.type", "gzip")
                .with("delivery.timeout.ms", 20_000)
                .build();

        assertThat(config.asMap()).containsEntry("compression.type", "gzip");
        assertThat(config.audit().errors()).isEmpty();
        assertThat(keys(config.audit(), "M01")).containsExactly("compression.type", "request.timeout.ms");
        assertThat(StreamsPreset.exactlyOnce(EVENT_HUBS, "app", "app-1", STATE)
                        .with("max.request.size", 500_000)
                        .build()
                        .asMap())
                .doesNotContainKey("producer.max.request.size");
    }

    @ParameterizedTest
    @CsvSource({
        "PRODUCER, client.id=p, max.request.size",
        "PRODUCER, request.timeout.ms=20000, request.timeout.ms",
        "PRODUCER, compression.type=lz4, compression.type",
        "CONSUMER, session.timeout.ms=400000, session.timeout.ms",
        "CONSUMER, request.timeout.ms=10000, request.timeout.ms",
        "CONSUMER, connections.max.idle.ms=-1, connections.max.idle.ms",
        "ADMIN, client.id=a, metadata.max.age.ms",
        "STREAMS, application.id=a;producer.compression.type=zstd, producer.compression.type"
    })
    void theAuditNamesWhatEventHubsDoesNotPermit(ClientRole role, String settings, String key) {
        AuditReport report = audit(role, EVENT_HUBS, settings);

        assertThat(keys(report, "M01")).contains(key);
        assertThat(keys(report, "C01")).isEmpty();
    }

    @Test
    void iamWithoutItsHandlerIsAnError() {
        AuditReport report = audit(ClientRole.CONSUMER, SERVERLESS, IAM);
        String oauth = IAM.replace("AWS_MSK_IAM", "OAUTHBEARER") + ";sasl.client.callback.handler.class="
                + "software.amazon.msk.auth.iam.IAMOAuthBearerLoginCallbackHandler";

        assertThat(report.errors()).extracting(AuditFinding::key).contains("sasl.client.callback.handler.class");
        assertThat(keys(report, "M01")).containsExactly("reconnect.backoff.ms");
        assertThat(keys(audit(ClientRole.PRODUCER, SERVERLESS, oauth), "M02"))
                .containsExactly("sasl.login.callback.handler.class");
    }

    @Test
    void oneBrokerOfProvisionedMskIsStillTooFew() {
        String broker = "b-1.example.c2.kafka.eu-west-1.amazonaws.com:9098";

        assertThat(keys(audit(ClientRole.PRODUCER, broker, IAM), "C01")).isNotEmpty();
    }

    @Test
    void serverlessTakesNoMinIsrForInternalTopics() {
        assertThat(keys(audit(ClientRole.STREAMS, SERVERLESS, "topic.min.insync.replicas=2"), "M01"))
                .containsExactly("topic.min.insync.replicas");
    }

    private static void assertClean(ClientConfig config) {
        assertThat(config.audit().findings())
                .as(config.explain())
                .allMatch(finding -> finding.severity() == Severity.INFO);
    }

    private static AuditReport audit(ClientRole role, String servers, String settings) {
        Map<String, Object> config = map(settings);
        config.put("bootstrap.servers", List.of(servers));
        return ClientAudit.of(role).audit(config);
    }

    private static List<String> keys(AuditReport report, String rule) {
        return report.findings().stream()
                .filter(finding -> finding.rule().equals(rule))
                .map(AuditFinding::key)
                .toList();
    }
}
