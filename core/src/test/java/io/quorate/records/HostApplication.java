// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.health.probe.BrokerAnswer;
import io.quorate.health.probe.BrokerProbe;
import io.quorate.observe.Live;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.management.JMException;
import javax.management.ObjectName;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.metrics.JmxReporter;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.serialization.StringDeserializer;

/** An application that has clients of its own, and gives their settings to Quorate. */
final class HostApplication {
    private HostApplication() {}

    static void assertKeepsItsMetrics(RawKafka kafka) throws JMException {
        kafka.create("host", Map.of(), 1);
        Map<String, Object> settings = settings(kafka, Map.of("client.id", "shop"));
        try (KafkaProducer<String, String> producer = kafka.producer(settings);
                KafkaConsumer<String, String> consumer = consumer(settings)) {
            assertThat(producer.metrics()).isNotEmpty();
            assertThat(consumer.metrics()).isNotEmpty();
            Set<ObjectName> before = beans("shop");
            try (Quorate quorate = Quorate.connect(settings)) {
                quorate.records().send("host", "key", "value").requireSuccess();
                assertThat(quorate.records().last(RecordQuery.text("host"), 1).records())
                        .hasSize(1);
            }
            assertThat(beans("shop")).isNotEmpty().containsAll(before);
        }
    }

    /** The broker keeps a rate for each client id that has a quota. */
    static void assertQuotasApply(RawKafka kafka) throws Exception {
        var quotas = new ClientQuotaAlteration(
                new ClientQuotaEntity(Map.of("client-id", "tool")),
                List.of(
                        new ClientQuotaAlteration.Op("producer_byte_rate", 1e9),
                        new ClientQuotaAlteration.Op("consumer_byte_rate", 1e9)));
        kafka.cluster().admin().alterClientQuotas(List.of(quotas)).all().get();
        kafka.create("limited", Map.of(), 1);
        try (Quorate quorate = Quorate.connect(settings(kafka, Map.of("client.id", "tool")))) {
            quorate.records().send("limited", "key", "value").requireSuccess();
            assertThat(quorate.records().last(RecordQuery.text("limited"), 1).records())
                    .hasSize(1);
        }
        for (String type : List.of("Produce", "Fetch")) {
            assertThat(kafka.cluster().node(1).metrics("kafka.server:type=" + type + ",client-id=tool,*", "byte-rate"))
                    .as(type)
                    .isNotEmpty();
        }
    }

    static void assertProbeLeavesNoClient(RawKafka kafka, Map<String, Object> ofAnApplication) throws JMException {
        Map<String, Object> settings = settings(kafka, ofAnApplication);
        settings.put("client.id", "probed");
        settings.put("metric.reporters", OwnReporter.class.getName());
        try (BrokerProbe probe =
                BrokerProbe.builder(settings).timeout(Duration.ofSeconds(30)).build()) {
            probe.prepareTopic();
            Live.until(probe::run, report -> report.answer(1).orElse(null) instanceof BrokerAnswer.Answered);
            assertThat(beans("probed")).isNotEmpty();
        }
        // Only the consumer refuses this, and the producer is created first.
        settings.put("max.poll.records", "many");
        try (BrokerProbe probe =
                BrokerProbe.builder(settings).timeout(Duration.ofSeconds(30)).build()) {
            assertThat(probe.run().describe()).contains("max.poll.records");
        }
        assertThat(beans("probed")).isEmpty();
    }

    static void assertNamesAreEscaped(RawKafka kafka, Quorate quorate) {
        kafka.create("escaped", Map.of(), 1);
        String group = "be\007ll";
        try (KafkaConsumer<String, String> consumer = consumer(
                settings(kafka, Map.of("group.id", group, "client.id", "a\033[2J\nb", "enable.auto.commit", false)))) {
            consumer.subscribe(List.of("escaped"));
            Live.until(
                    () -> consumer.poll(Duration.ofMillis(100)),
                    _ -> !consumer.assignment().isEmpty());
            assertThat(quorate.groups().describeTable(group))
                    .contains("be\\u0007ll", "a\\u001b[2J\\u000ab")
                    .doesNotContain("\007", "\033");
        }
    }

    /** A reporter of the application, which Quorate passes on. */
    public static final class OwnReporter extends JmxReporter {}

    private static Map<String, Object> settings(RawKafka kafka, Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(kafka.cluster().clientConfig());
        settings.putAll(more);
        return settings;
    }

    private static KafkaConsumer<String, String> consumer(Map<String, Object> settings) {
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    private static Set<ObjectName> beans(String clientId) throws JMException {
        return ManagementFactory.getPlatformMBeanServer()
                .queryNames(new ObjectName("kafka.*:client-id=" + clientId + ",*"), null);
    }
}
