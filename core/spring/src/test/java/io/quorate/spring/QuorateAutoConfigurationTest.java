// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.health.metrics.ClusterMetrics;
import io.quorate.health.monitor.HealthMonitor;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.kafka.KafkaAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.kafka.core.KafkaAdmin;

/** What needs no broker: these applications look for one at a socket that never responds. */
class QuorateAutoConfigurationTest {
    /** Without the twins for Spring Boot 4: here both lines stand side by side, as nowhere else. */
    private static final String[] OURS = {
        "QuorateAutoConfiguration",
        "MonitorAutoConfiguration",
        "ClusterMetricsAutoConfiguration",
        "Boot3HealthAutoConfiguration",
        "ClientPresetsAutoConfiguration"
    };

    private static ServerSocket silent;

    private final ApplicationContextRunner withoutKafka =
            new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(ours()));
    private final ApplicationContextRunner application = withoutKafka
            .withConfiguration(AutoConfigurations.of(KafkaAutoConfiguration.class))
            .withPropertyValues("spring.kafka.bootstrap-servers=" + address(), "quorate.startup.timeout=200ms");

    @BeforeAll
    static void bind() throws IOException {
        silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    }

    @AfterAll
    static void close() throws IOException {
        silent.close();
    }

    private static String address() {
        return "localhost:" + silent.getLocalPort();
    }

    private static Class<?>[] ours() {
        return Stream.of(OURS)
                .map(name -> {
                    try {
                        return Class.forName("io.quorate.spring." + name);
                    } catch (ClassNotFoundException e) {
                        throw new AssertionError(e);
                    }
                })
                .toArray(Class<?>[]::new);
    }

    @Test
    void anApplicationThatDeclaresNothingStartsWithoutABroker() {
        application.run(context -> assertThat(context).hasNotFailed().hasSingleBean(TopicsAtStart.class));
    }

    /** Its name sorts after those of the starter, and it states no order. */
    @AutoConfiguration
    static class OfALibrary {
        @Bean
        HealthMonitor monitor(KafkaAdmin kafka) {
            return HealthMonitor.builder(kafka.getConfigurationProperties()).start();
        }

        @Bean
        SimpleMeterRegistry registry() {
            return new SimpleMeterRegistry();
        }
    }

    @Test
    void theMonitorAndTheRegistryOfAnotherAutoConfigurationAreUsed() {
        application
                .withConfiguration(AutoConfigurations.of(OfALibrary.class))
                .run(context ->
                        assertThat(context).hasSingleBean(HealthMonitor.class).hasSingleBean(ClusterMetrics.class));
    }

    static class LazyAdmin {
        @Bean
        @Lazy
        KafkaAdmin lazyAdmin() {
            return new KafkaAdmin(Map.of("bootstrap.servers", address()));
        }

        @Bean
        SimpleMeterRegistry registry() {
            return new SimpleMeterRegistry();
        }
    }

    record Dashboard(HealthMonitor monitor) {}

    @Test
    void anApplicationWithALazyKafkaAdminCanInjectTheMonitor() {
        application
                .withUserConfiguration(LazyAdmin.class)
                .withBean(Dashboard.class)
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    assertThat(context.getBeanProvider(ClusterMetrics.class).getIfAvailable())
                            .isNotNull();
                });
    }

    @Test
    void healthAndMetricsLeaveALazyKafkaAdminAloneAndTheMonitorAvailable() {
        application.withUserConfiguration(LazyAdmin.class).run(context -> {
            assertThat(context.getBean(TopicMonitors.class).health().reason()).isEqualTo("no topics are declared");
            assertThat(context.getBeanFactory().containsSingleton("lazyAdmin")).isFalse();

            assertThat(context.getBeanProvider(HealthMonitor.class).getIfAvailable())
                    .isNotNull();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aConsumersSecuritySettingsAreBorrowedWhetherCodeOrAPropertyMakesAllBeansLazy(boolean byCode) {
        try (ConfigurableApplicationContext context = new SpringApplicationBuilder(
                        KafkaAutoConfiguration.class, QuorateAutoConfiguration.class)
                .registerShutdownHook(false)
                .lazyInitialization(byCode)
                .properties(byCode ? Map.of() : Map.of("spring.main.lazy-initialization", true))
                .properties(
                        "spring.main.banner-mode=off",
                        "spring.kafka.bootstrap-servers=" + address(),
                        "spring.kafka.consumer.security.protocol=SSL")
                .run()) {
            ClientSource chosen = context.getBean(ClientSources.class).choose(context.getBean(KafkaAdmin.class));

            assertThat(chosen.bean()).isEqualTo("kafkaConsumerFactory");
        }
    }

    @Test
    void oneSwitchLeavesNothingOfQuorate() {
        application
                .withPropertyValues("quorate.enabled=false", "quorate.topics.orders.partitions=3", "quorate.no=such")
                .run(context -> assertThat(beansOfQuorate(context)).isEmpty());
    }

    @Test
    void withoutSpringKafkaNothingIsThereWhateverIsDeclared() {
        withoutKafka
                .withClassLoader(new FilteredClassLoader("org.springframework.kafka"))
                .withPropertyValues("quorate.topics.orders.partitions=3")
                .run(context -> assertThat(beansOfQuorate(context)).isEmpty());
    }

    @Test
    void withoutTheCheckNobodyIsAsked() {
        application
                .withPropertyValues("quorate.startup.enabled=false", "quorate.topics.orders.partitions=3")
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(TopicsAtStart.class));
    }

    @Test
    void declaredTopicsWithoutAnAdminAreRefusedAndNameWhatIsMissing() {
        withoutKafka
                .withPropertyValues("quorate.topics.orders.partitions=3")
                .run(context -> assertThat(refusal(context))
                        .contains(
                                "there is no KafkaAdmin bean",
                                "KafkaAutoConfiguration",
                                "quorate.startup.enabled=false"));
    }

    @Test
    void aClusterThatDoesNotAnswerIsToldWithItsAddressAndTheSwitchForTests() {
        application
                .withPropertyValues("quorate.topics.orders.partitions=3")
                .run(context -> assertThat(refusal(context))
                        .contains(address(), "spring.kafka.bootstrap-servers", "quorate.startup.enabled=false"));
    }

    @Test
    void everythingThatAPolicyFileSaysCanBeSaidWithTheSameWords() {
        application
                .withPropertyValues(
                        "quorate.startup.enabled=false",
                        "quorate.cluster-id=here",
                        "quorate.rules.min-replication-factor=3",
                        "quorate.rules.min-in-sync-replicas=2",
                        "quorate.rules.unclean-leader-election=false",
                        "quorate.rules.racks-spanned=true",
                        "quorate.rules.name-pattern=[a-z.0-9]+",
                        "quorate.rules.partitions=1..100",
                        "quorate.topics.orders.name=orders.v1",
                        "quorate.topics.orders.partitions=12..24",
                        "quorate.topics.orders.replicationFactor=3",
                        "quorate.topics.orders.min-in-sync-replicas=2",
                        "quorate.topics.orders.retention=7d",
                        "quorate.topics.orders.retention-bytes=1000",
                        "quorate.topics.orders.cleanup-policy=delete",
                        "quorate.topics.orders.compression=lz4",
                        "quorate.topics.orders.keyed=true",
                        "quorate.topics.orders.exact=true",
                        "quorate.topics.orders.pin-defaults=true",
                        "quorate.topics.orders.id=AAAAAAAAAAAAAAAAAAAAAg",
                        "quorate.topics.orders.owner=team-orders",
                        "quorate.topics.orders.configs.segment.bytes=104857600",
                        "quorate.topics.temporary.matching=tmp.*",
                        "quorate.topics.payments=")
                .run(context -> {
                    TopicPolicies declared = declared(context);
                    TopicPolicy orders = declared.policies().getFirst();
                    assertThat(declared.clusterId()).contains("here");
                    assertThat(declared.rules().minReplicationFactor()).hasValue(3);
                    assertThat(declared.rules().forbidsUncleanLeaderElection()).isTrue();
                    assertThat(declared.policies())
                            .extracting(TopicPolicy::subject)
                            .containsExactlyInAnyOrder("orders.v1", "/tmp.*/", "payments");
                    assertThat(orders.configs())
                            .containsEntry("retention.ms", "604800000")
                            .containsEntry("segment.bytes", "104857600")
                            .containsEntry("min.insync.replicas", "2")
                            .hasSize(6);
                    assertThat(orders.isKeyed() && orders.isExact() && orders.pinsDefaults())
                            .isTrue();
                    assertThat(orders.id()).isPresent();
                });
    }

    @Test
    void rulesOfHighAvailabilityHaveAName() {
        application
                .withPropertyValues("quorate.startup.enabled=false", "quorate.rules=highly-available")
                .run(context -> assertThat(declared(context).rules().minReplicationFactor())
                        .hasValue(3));
    }

    @Test
    void aFileCanBeNamedInstead() {
        application
                .withPropertyValues("quorate.startup.enabled=false", "quorate.topics-file=classpath:topics.yml")
                .run(context -> assertThat(declared(context).topics()).containsExactly("orders"));
    }

    @Test
    void everyMistakeIsToldAtOnceWithItsPlace() {
        application
                .withPropertyValues(
                        "quorate.topics.orders.partitions=many",
                        "quorate.topics.orders.replicationFactor=three",
                        "quorate.topics.orders.configs.segment.ms=soon",
                        "quorate.rules=strict")
                .run(context -> assertThat(refusal(context))
                        .contains(
                                "quorate.topics.orders.partitions",
                                "partitions must be a number like 12 or a range like 12..24 or 12.., not 'many'",
                                "quorate.topics.orders.replication-factor",
                                "replicationFactor must be an integer, not 'three'",
                                "quorate.topics.orders.configs.segment.ms",
                                "quorate.rules",
                                "rules must be a mapping, or highly-available, not 'strict'"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "quorate.topics.orders.partitons=3",
                "quorate.startup.moed=validate",
                "quorate.topcs.orders.partitions=3"
            })
    void aMisspeltPropertyIsAnErrorAndNotLeftOut(String property) {
        application
                .withPropertyValues(property)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContaining(
                                property.substring(property.lastIndexOf('.') + 1, property.indexOf('='))));
    }

    @Test
    void aTopicThatIsNoMappingIsRefused() {
        application
                .withPropertyValues("quorate.topics.orders=3")
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContaining("a topic must be a mapping of keys to values, such as partitions: 12"));
    }

    @Test
    void twoPlacesForTopicsAreRefused() {
        application
                .withPropertyValues("quorate.topics.orders.partitions=3", "quorate.topics-file=classpath:topics.yml")
                .run(context -> assertThat(refusal(context)).contains("declared twice", "topics.yml"));
    }

    private static TopicPolicies declared(AssertableApplicationContext context) {
        return ClusterTopics.of(context.getBean(QuorateProperties.class), context)
                .getFirst()
                .policies();
    }

    private static String refusal(AssertableApplicationContext context) {
        Throwable failure = context.getStartupFailure();
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .filter(StartRefusedException.class::isInstance)
                .map(Throwable::getMessage)
                .findFirst()
                .orElseThrow(() -> new AssertionError("not refused by us", failure));
    }

    private static Stream<String> beansOfQuorate(AssertableApplicationContext context) {
        assertThat(context).hasNotFailed();
        return Stream.of(context.getBeanDefinitionNames()).filter(name -> name.contains("uorate"));
    }
}
