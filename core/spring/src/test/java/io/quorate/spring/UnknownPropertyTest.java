// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.kafka.KafkaAutoConfiguration;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class UnknownPropertyTest {
    @Test
    void aMisspeltPropertyIsToldWithTheOneThatIsMeant(CapturedOutput output) {
        SpringApplication application =
                new SpringApplication(KafkaAutoConfiguration.class, QuorateAutoConfiguration.class);

        assertThatThrownBy(() -> application.run("--quorate.topics.orders.partitons=3"))
                .isNotNull();

        assertThat(output)
                .contains("APPLICATION FAILED TO START", "There is no property quorate.topics.orders.partitons")
                .contains("Did you mean quorate.topics.orders.partitions?");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "quorate.startup.mod|Did you mean quorate.startup.mode?",
                "quorate.startap.on-drift|Did you mean quorate.startup.on-drift?",
                "quorate.topic.orders.keyed|Did you mean quorate.topics.orders.keyed?",
                "quorate.topics.a.min-in-sync-replica|Did you mean quorate.topics.a.min-in-sync-replicas?",
                "quorate.rules.min-replication-facto|Did you mean quorate.rules.min-replication-factor?",
                "quorate.health.colour|Valid properties under quorate.health: enabled, interval, metrics."
            })
    void theNearestNameIsLookedForWhereTheNameIsWrong(String name, String advice) {
        assertThat(UnknownPropertyAnalyzer.advice(ConfigurationPropertyName.of(name)))
                .isEqualTo(advice);
    }
}
