// SPDX-License-Identifier: Apache-2.0
package startup;

import java.util.List;
import java.util.Map;
import java.util.HashMap;
import org.junit.jupiter.api.Test;
import org.springframework.kafka.config.KafkaStreamsConfiguration;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.annotation.RetryableTopic;
import static org.assertj.core.api.Assertions.assertThat;
import static startup.Kafka.topic;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.io.ByteArrayResource;
import java.nio.charset.StandardCharsets;

/** Applications that declare nothing. */
abstract class UsageCases {
    private final Kafka kafka = StartUpTest.kafka;

    static class Listeners {
        @KafkaListener(topics = "invoises", groupId = "typo")
        public void misspelt(String record) {}

        @KafkaListener(topics = "invoices.v1", groupId = "plain")
        public void plain(String record) {}

        @RetryableTopic(attempts = "2", retryTopicSuffix = "-again", kafkaTemplate = "kafkaTemplate")
        @KafkaListener(topics = "refunds", groupId = "retrying")
        public void retrying(String record) {}
    }

    @Test
    void theLogNamesMistakesAndPrintsADeclarationThatWorks() throws Exception {
        kafka.create(topic("invoices", 1, 3), topic("refunds", 1, 3), topic("invoices.v1.DLT", 1, 3),
                topic("invoices.v1", 2, 3).configs(Map.of("min.insync.replicas", "2")));

        String log = kafka.app("spring.kafka.consumer.properties.allow.auto.create.topics=false").bean("scheduler", TaskScheduler.class, new SimpleAsyncTaskScheduler()).with(Listeners.class)
                .starts(context -> App.eventually(() -> assertThat(App.log()).contains("quorate:")));

        assertThat(log).contains(
                "Topic invoises is consumed, but does not exist. Did you mean invoices?",
                "Topic refunds-again is less durable than its main topic refunds (replication factor 1 instead of 3)",
                "Topic refunds-dlt is less durable",
                "Topic invoices.v1.DLT is less durable than its main topic invoices.v1 (min.insync.replicas 1 instead of 2)");
        String yaml = log.substring(log.indexOf("quorate:\n")).split("\n\n", -1)[0];
        var source = new YamlPropertySourceLoader().load("pasted", new ByteArrayResource(yaml.getBytes(StandardCharsets.UTF_8))).get(0);
        App pasted = new App(kafka.app("quorate.startup.mode=create-missing", "quorate.startup.on-drift=fail").runner()
                .withInitializer(context -> context.getEnvironment().getPropertySources().addLast(source)));
        assertThat(pasted.starts()).contains("are as declared (6 checked)");
    }

    @Test
    void streamsSettingsThatGiveInternalTopicsOneReplicaAreNamed() {
        for (int factor : List.of(-1, 1)) {
            Map<String, Object> streams = new HashMap<>(kafka.cluster().clientConfig());
            streams.putAll(Map.of("application.id", "counter", "replication.factor", factor));

            kafka.app().bean("streams", KafkaStreamsConfiguration.class, new KafkaStreamsConfiguration(streams))
                    .starts(context -> App.eventually(() -> assertThat(App.log())
                            .contains("Streams application counter gives its internal topics one replica", "replication.factor=3")));
        }
    }
}
