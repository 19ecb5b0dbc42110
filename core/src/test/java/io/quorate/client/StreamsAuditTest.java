// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Cases in which the audit once disagreed with Kafka Streams. No client is created, so nothing connects to the addresses. */
class StreamsAuditTest {
    private static final String EXACTLY_ONCE = "processing.guarantee=exactly_once_v2;";

    @Test
    void theClientsHaveTheirOwnDefaultRequestTimeout() {
        AuditReport report = audit("delivery.timeout.ms=35000");

        assertThat(report.errors()).isEmpty();
        assertThat(report.survival().suffers()).anyMatch(line -> line.contains("request.timeout.ms=30 s"));
        assertThat(audit("delivery.timeout.ms=30000").errors())
                .extracting(AuditFinding::rule)
                .containsExactly("P04");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                EXACTLY_ONCE + "producer.enable.idempotence=false",
                EXACTLY_ONCE + "producer.enable.idempotence=false;producer.transactional.id=mine",
                EXACTLY_ONCE + "transactional.id=",
                EXACTLY_ONCE + "producer.transactional.id=run-1234567890123",
                "consumer.group.protocol=consumer;session.timeout.ms=30000",
                "main.consumer.group.protocol=consumer;session.timeout.ms=30000",
                "partition.assignment.strategy=org.apache.kafka.clients.consumer.RangeAssignor",
                "value.serializer=no.such.Class;consumer.key.deserializer=no.such.Class",
                "group.instance.id=",
                "group.protocol=streams;heartbeat.interval.ms=50000"
            })
    void whatStreamsOverridesIsNotHeldAgainstIt(String settings) {
        assertThat(audit(settings).findings()).extracting(AuditFinding::rule).containsOnly("S01");
    }

    @Test
    void withoutExactlyOnceTheUserChoosesIdempotenceAndIsolation() {
        EffectiveConfig streams = EffectiveConfig.of(
                ClientRole.STREAMS, application("isolation.level=read_committed;producer.enable.idempotence=false"));

        assertThat(StreamsClients.consumer(streams).text("isolation.level")).isEqualTo("read_committed");
        assertThat(StreamsClients.producer(streams).isTrue("enable.idempotence"))
                .isFalse();
        assertThat(audit("isolation.level=committed").hasErrors()).isTrue();
    }

    @Test
    void onlyThePrefixOfTheMainConsumerDefeatsTheIsolationOfExactlyOnce() {
        assertThat(audit(EXACTLY_ONCE + "consumer.isolation.level=read_uncommitted")
                        .describe())
                .contains("each result exactly once");
        assertThat(audit(EXACTLY_ONCE + "main.consumer.isolation.level=read_uncommitted")
                        .describe())
                .contains("aborted transactions")
                .doesNotContain("each result exactly once");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "processing.guarantee=EXACTLY_ONCE_V2",
                "processing.guarantee=exactly_once",
                "group.protocol=consumer",
                "commit.interval.ms=-1",
                "max.warmup.replicas=0",
                "num.standby.replicas=3000000000",
                EXACTLY_ONCE + "delivery.timeout.ms=30000"
            })
    void anApplicationThatDoesNotStartIsPromisedNothing(String settings) {
        AuditReport report = audit(settings);

        assertThat(report.errors()).hasSize(1);
        assertThat(report.survival().survives()).isEmpty();
    }

    @Test
    void valuesAreReadAsStreamsReadsThem() {
        Map<String, Object> config = application("commit.interval.ms=9223372036854775807;num.stream.threads=+2");
        assertThat(ClientAudit.of(ClientRole.STREAMS).audit(config).errors()).isEmpty();

        config.remove("commit.interval.ms");
        config.put("processing.guarantee", "exactly_once_v2 ");
        assertThat(ClientAudit.of(ClientRole.STREAMS).audit(config).describe()).contains("each result exactly once");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "commit.interval.ms=10001",
                "commit.interval.ms=30000;transaction.timeout.ms=60000",
                "producer.transaction.timeout.ms=99"
            })
    void exactlyOnceDoesNotStartWithACommitIntervalAboveThePrefixedTransactionTimeout(String settings) {
        AuditReport report = audit(EXACTLY_ONCE + settings);

        assertThat(report.errors()).extracting(AuditFinding::key).containsExactly("commit.interval.ms");
        assertThat(report.survival().survives()).isEmpty();
        assertThat(audit(settings).errors()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "commit.interval.ms=10000",
                "commit.interval.ms=30000;producer.transaction.timeout.ms=60000",
                "producer.transaction.timeout.ms=100",
                "transaction.timeout.ms=99"
            })
    void exactlyOnceStartsWithACommitIntervalUpToThePrefixedTransactionTimeout(String settings) {
        assertThat(audit(EXACTLY_ONCE + settings).errors()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "default.api.timeout.ms=10000",
                "admin.request.timeout.ms=soon",
                "restore.consumer.max.poll.records=0",
                "consumer.max.poll.records=0"
            })
    void aRefusalOfTheAdminClientOrOfAConsumerIsReportedOnce(String settings) {
        assertThat(audit(settings).errors()).hasSize(1);
    }

    @Test
    void anAdminClientRaisesItsDefaultApiTimeoutToTheRequestTimeout() {
        Map<String, Object> config = application("request.timeout.ms=70000");

        assertThat(ClientAudit.of(ClientRole.STREAMS).audit(config).errors()).isEmpty();
        assertThat(ClientAudit.of(ClientRole.ADMIN).audit(config).errors()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                EXACTLY_ONCE + "commit.interval.ms=30000;producer.transaction.timeout.ms=${env:VALUE}",
                EXACTLY_ONCE + "commit.interval.ms=${env:VALUE};producer.transaction.timeout.ms=50",
                "processing.guarantee=${env:VALUE};commit.interval.ms=30000",
                "processing.guarantee=${env:VALUE};enable.idempotence=false;transactional.id=mine",
                "group.protocol=${env:VALUE};max.warmup.replicas=${env:VALUE}",
                "request.timeout.ms=${env:VALUE};delivery.timeout.ms=20000",
                "request.timeout.ms=${env:VALUE};default.api.timeout.ms=20000",
                "request.timeout.ms=${env:VALUE};fetch.max.wait.ms=35000",
                "linger.ms=${env:VALUE};delivery.timeout.ms=30000",
                "session.timeout.ms=${env:VALUE};heartbeat.interval.ms=50000"
            })
    void aValueThatIsFilledInLaterCausesNoError(String settings) {
        Map<String, Object> withPlaceholders = application(settings);
        withPlaceholders.replaceAll((key, value) -> value.equals("${env:VALUE}") ? new Placeholder("${VALUE}") : value);

        assertThat(ClientAudit.of(ClientRole.STREAMS).audit(withPlaceholders).errors())
                .isEmpty();
        assertThat(audit("config.providers=env;" + settings).errors()).isEmpty();
    }

    private static AuditReport audit(String settings) {
        return ClientAudit.of(ClientRole.STREAMS).audit(application(settings));
    }

    private static Map<String, Object> application(String settings) {
        return new HashMap<>(ClientAuditTest.map("bootstrap.servers=k1:9092,k2:9092;application.id=shop;" + settings));
    }
}
