// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.mock.env.MockEnvironment;

/** Boot's binder tells what an application would read. No client is created. */
class ApplicationRedirectTest {
    private static final String OURS = "test-1:1,test-2:2";
    private static final String STREAM = "spring.cloud.stream.";
    private static final Map<String, Object> PLAINTEXT =
            Map.of("bootstrap.servers", OURS, "security.protocol", "PLAINTEXT");

    private final MockEnvironment environment = new MockEnvironment();
    private final ApplicationRedirect redirect = new ApplicationRedirect(environment, PLAINTEXT);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "spring.kafka.consumer.bootstrapServers",
                "spring.kafka.producer.bootstrap-servers[0]",
                "spring.kafka.admin.properties.bootstrap.servers",
                "spring.kafka.streams.properties[main.consumer.bootstrap.servers]",
                "spring.cloud.stream.kafka.binder.brokers",
                "spring.cloud.stream.kafka.binder.consumerProperties.bootstrap.servers",
                "spring.cloud.stream.kafka.binder.producer-properties[bootstrap.servers]",
                "spring.cloud.stream.kafka.binder.transaction.producer.configuration.bootstrap.servers",
                "spring.cloud.stream.kafka.bindings.orders-in-0.consumer.configuration.bootstrap.servers",
                "spring.cloud.stream.kafka.default.producer.configuration.bootstrap.servers",
                "spring.cloud.stream.kafka.streams.binder.brokers[0]",
                "spring.cloud.stream.kafka.streams.binder.functions.count.configuration.bootstrap.servers",
                "spring.cloud.stream.binders.euWest.environment.spring.cloud.stream.kafka.binder.brokers",
                "spring.cloud.stream.binders.eu.environment[spring.cloud.stream.kafka.streams.binder.brokers]",
                "spring.cloud.stream.binders[eu.west].environment.spring.kafka.bootstrap-servers[1]",
                "SPRING_KAFKA_STREAMS_PROPERTIES_RESTORE_CONSUMER_BOOTSTRAP_SERVERS",
                "SPRING_CLOUD_STREAM_BINDERS_EU_ENVIRONMENT_SPRING_CLOUD_STREAM_KAFKA_BINDER_BROKERS",
                "SPRING_CLOUD_STREAM_BINDERS_EU_ENVIRONMENT_SPRING_KAFKA_BOOTSTRAPSERVERS_0_"
            })
    void noConfiguredAddressIsLeft(String name) {
        if (name.contains(".")) {
            environment.setProperty(name, "production:9092");
        } else {
            variable(name, "production:9092");
        }
        assertThat(bound("spring").values()).contains("production:9092");

        redirect.apply();

        assertThat(bound("spring").values()).contains(OURS).doesNotContain("production:9092");
    }

    @Test
    void aNamedBinderWithoutAnAddressDoesNotFallBackToLocalhost() {
        environment.setProperty(STREAM + "binders.euWest.environment.anything", "1");

        redirect.apply();

        assertThat(bound(STREAM + "binders.eu-west.environment"))
                .containsEntry(STREAM + "kafka.binder.brokers", OURS)
                .containsEntry(STREAM + "kafka.streams.binder.brokers", OURS)
                .containsEntry(STREAM + "kafka.binder.configuration.security.protocol", "PLAINTEXT")
                .containsEntry("anything", "1");
    }

    @ParameterizedTest
    @CsvSource({
        "binder.consumer-properties.security.protocol, SASL_SSL",
        "binder.producerProperties.sasl.jaas.config, our login",
        "bindings.out.producer.configuration.ssl.truststore.location, our store",
        "binder.configuration.schema.registry.ssl.truststore.location, theirs",
        "binder.configuration.max.poll.records, theirs"
    })
    void securityIsOverriddenAndNothingElse(String name, String expected) {
        environment.setProperty(STREAM + "kafka." + name, "theirs");
        Map<String, Object> secured = new HashMap<>(PLAINTEXT);
        secured.putAll(Map.of(
                "security.protocol",
                "SASL_SSL",
                "sasl.jaas.config",
                "our login",
                "ssl.truststore.location",
                "our store"));

        new ApplicationRedirect(environment, secured).apply();

        assertThat(environment.getProperty(STREAM + "kafka." + name)).isEqualTo(expected);
    }

    @Test
    void propertiesThatAreAddedLaterAreOverriddenBeforeTheNextBean() {
        redirect.apply();
        environment
                .getPropertySources()
                .addFirst(new MapPropertySource("late", Map.of("spring.kafka.bootstrap-servers", "production:9092")));

        redirect.postProcessBeforeInitialization(new Object(), "next");

        assertThat(bound("spring.kafka")).containsEntry("bootstrap-servers", OURS);
    }

    @Test
    void whatABinderReadsBeforeOurPropertiesIsRefused() {
        variable("SPRING_CLOUD_STREAM_KAFKA_BINDER_BROKERS", "production:9092");
        environment
                .getPropertySources()
                .addFirst(new MapPropertySource(
                        "systemProperties", Map.of(STREAM + "kafka.binder.configuration.security.protocol", "SSL")));

        assertThatThrownBy(redirect::failIfBindersBypassIt)
                .hasMessageContaining("environment variable SPRING_CLOUD_STREAM_KAFKA_BINDER_BROKERS")
                .hasMessageContaining("system property " + STREAM + "kafka.binder.configuration.security.protocol");
    }

    @ParameterizedTest
    @CsvSource({
        "SPRING_KAFKA_BOOTSTRAP_SERVERS, production:9092",
        "SPRING_CLOUD_STREAM_KAFKA_BINDER_CONFIGURATION_SECURITY_PROTOCOL, PLAINTEXT",
        "SPRING_CLOUD_STREAM_KAFKA_BINDER_REQUIREDACKS, all"
    })
    void harmlessVariablesAreNotRefused(String name, String value) {
        variable(name, value);

        redirect.failIfBindersBypassIt();
    }

    private void variable(String name, String value) {
        environment
                .getPropertySources()
                .addFirst(new SystemEnvironmentPropertySource("systemEnvironment", Map.of(name, value)));
    }

    private Map<String, String> bound(String prefix) {
        return Binder.get(environment)
                .bind(prefix, Bindable.mapOf(String.class, String.class))
                .get();
    }
}
