// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.DependsOn;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** The off switches, and environment variables as Spring Boot binds them. These applications have no Kafka client. */
class SwitchesAndVariablesTest {
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(QuorateAutoConfiguration.class, DisabledCheckAutoConfiguration.class));

    static class WaitsForTheCheck {
        @Bean
        @DependsOn("quorateTopics")
        String sender() {
            return "";
        }
    }

    @ParameterizedTest
    @CsvSource({"QUORATE_ENABLED, 0", "QUORATE_STARTUP_ENABLED, 0", "QUORATE_HEALTH_ENABLED, 1"})
    void aBeanThatWaitsForTheCheckStartsWhateverIsTurnedOff(String variable, int checks) {
        with(variable, "false").withUserConfiguration(WaitsForTheCheck.class).run(context -> {
            assertThat(context).hasNotFailed();
            assertThat(context.getBeansOfType(TopicsAtStart.class)).hasSize(checks);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"QUORATE_TOPICS_FILE", "QUORATE_TOPICSFILE"})
    void aVariableNamesTheTopicsFile(String variable) {
        unchecked(variable, "classpath:topics.yml")
                .run(context -> assertThat(new DeclaredTopics(
                                        context.getBean(QuorateProperties.class), context.getEnvironment(), Set.of())
                                .of(Set.of(DeclaredTopics.PRIMARY))
                                .topics())
                        .containsExactly("orders"));
    }

    @Test
    void aBlankTopicsFileDeclaresNothing() {
        with("QUORATE_TOPICS_FILE", "").run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void aTopicMayStillBeNamedFile() {
        unchecked("QUORATE_TOPICS_FILE_PARTITIONS", "2")
                .withPropertyValues("quorate.topics.file=")
                .run(context -> assertThat(
                                context.getBean(QuorateProperties.class).topics())
                        .containsOnlyKeys("file"));
    }

    @ParameterizedTest
    @CsvSource({
        "QUORATE_CLUSTER_ID, here, clusterId=here",
        "QUORATE_STARTUP_ON_DRIFT, warn, onDrift=WARN",
        "QUORATE_STARTUP_ON_UNREACHABLE, background, onUnreachable=BACKGROUND",
        "QUORATE_STARTUP_NEW_TOPICS, false, newTopics=false"
    })
    void anUnderscoreStandsForAHyphen(String variable, String value, String bound) {
        unchecked(variable, value)
                .run(context -> assertThat(
                                context.getBean(QuorateProperties.class).toString())
                        .contains(bound));
    }

    private ApplicationContextRunner unchecked(String variable, String value) {
        return with(variable, value).withPropertyValues("quorate.startup.enabled=false");
    }

    private ApplicationContextRunner with(String variable, String value) {
        return application.withInitializer(context -> context.getEnvironment()
                .getPropertySources()
                .replace(
                        "systemEnvironment",
                        new SystemEnvironmentPropertySource("systemEnvironment", Map.of(variable, value))));
    }
}
