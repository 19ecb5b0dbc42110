// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.fault.Faults;
import io.quorate.testkit.fault.Target;
import io.quorate.testkit.load.Workload;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.kafka.KafkaConnectionDetails;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.kafka.test.context.EmbeddedKafka;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.ContextHierarchy;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.junit.jupiter.SpringExtension;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/** Tests of an application that Spring starts: it and they have one cluster, however they are written. */
@Timeout(150)
class SpringIT {
    @Test
    void equalAnnotationsShareAnApplicationAndItsClusterUntilSpringClosesIt() throws Exception {
        LaunchedTests run = LaunchedTests.run(
                Map.of(), Plain.class, OtherWayRound.class, Inheriting.class, OfATeam.class, Misused.class);

        assertThat(run.passed())
                .containsExactlyInAnyOrder(
                        "plain(TestCluster, String)",
                        "nested(TestCluster)",
                        "autowired(TestCluster)",
                        "inherited(TestCluster)",
                        "ofATeam(TestCluster)");
        assertThat(run.failure("wantsAnother(TestCluster)"))
                .hasMessageContaining("application of Misused already uses the cluster of the class")
                .hasMessageContaining("TestCluster.builder()");
        assertThat(run.failure("Kafka 3.9.2")).hasMessageContaining("already uses the cluster of the class");
        assertThat(Shop.STARTED).hasSize(1);
        assertThat(Shop.SEEN).hasSizeGreaterThanOrEqualTo(5).containsOnly(Shop.STARTED.element());

        Throwable failure = LaunchedTests.run(Map.of(), Closing.class).failure("fails(TestCluster, Faults, Workload)");
        assertThat(failure).hasMessage("on purpose");
        assertThat(failure.getSuppressed())
                .singleElement()
                .satisfies(note -> assertThat(note.getMessage()).contains("kept in " + Closing.directory));
        assertThat(Closing.directory.resolve("node-1/node.log")).isNotEmptyFile();
        KafkaTestIT.delete(Closing.directory);
        assertThat(Shop.SAID_GOODBYE_TO).containsExactlyElementsOf(Shop.STARTED);
        assertThat(Closing.pids)
                .isNotEmpty()
                .allSatisfy(pid -> assertThat(ProcessHandle.of(pid)).isEmpty());
    }

    @Test
    @Tag("full")
    void anApplicationEndsWithTheClusterOfAnExtensionAndTheNextClassGetsAnother() {
        LaunchedTests run = LaunchedTests.run(Map.of(), First.class, Second.class);

        assertThat(run.passed()).containsExactlyInAnyOrder("first()", "second()");
        assertThat(Shop.SEEN).hasSize(2).doesNotHaveDuplicates().containsExactlyElementsOf(Shop.STARTED);
        assertThat(Shop.SAID_GOODBYE_TO).containsExactlyElementsOf(Shop.STARTED);
    }

    @Test
    @Tag("full")
    void aHierarchyOfContextsIsOneApplication() {
        assertThat(LaunchedTests.run(Map.of(), OfTwoContexts.class).passed()).hasSize(1);
        assertThat(Shop.SEEN).hasSize(1).containsExactlyElementsOf(Shop.STARTED);
        assertThat(Shop.TOPICS)
                .as("topics when the application started")
                .containsExactlyInAnyOrder("orders", "invoices");
    }

    @Test
    void anApplicationIsNotStartedIfOnlyAMethodHasACluster() {
        assertThat(LaunchedTests.run(Map.of(), OnlyOnAMethod.class).failure("SpringIT$OnlyOnAMethod"))
                .hasStackTraceContaining("would connect to the configured cluster, not to the one started for own()");
        assertThatThrownBy(() -> new ApplicationClusterFactory().createContextCustomizer(OnlyVersions.class, List.of()))
                .hasMessageContaining("not to the one started for @KafkaVersions");
    }

    @Test
    void twoKindsOfBrokersForOneApplicationAreRefused() {
        assertThatThrownBy(() -> new ApplicationClusterFactory().createContextCustomizer(Embedded.class, List.of()))
                .hasMessageContaining("both @KafkaTest and @EmbeddedKafka")
                .hasMessageContaining("Remove one of them");
    }

    @BeforeEach
    void forget() {
        Stream.of(Shop.STARTED, Shop.SEEN, Shop.SAID_GOODBYE_TO, Shop.TOPICS).forEach(Queue::clear);
    }

    /** The application: it knows nothing of the testkit, and asks its brokers when it starts and before it ends. */
    static final class Shop implements DisposableBean {
        static final Queue<String> STARTED = new ConcurrentLinkedQueue<>();
        static final Queue<String> SAID_GOODBYE_TO = new ConcurrentLinkedQueue<>();
        static final Queue<String> TOPICS = new ConcurrentLinkedQueue<>();
        static final Queue<String> SEEN = new ConcurrentLinkedQueue<>();

        private final Admin admin;

        Shop(@Value("${spring.kafka.bootstrap-servers}") String servers, Optional<KafkaConnectionDetails> details)
                throws Exception {
            details.ifPresent(told ->
                    assertThat(String.join(",", told.getBootstrapServers())).isEqualTo(servers));
            this.admin = Admin.create(Map.of("bootstrap.servers", servers));
            STARTED.add(clusterId());
            TOPICS.addAll(admin.listTopics().names().get(30, TimeUnit.SECONDS));
        }

        private String clusterId() throws Exception {
            return admin.describeCluster().clusterId().get(30, TimeUnit.SECONDS);
        }

        @Override
        public void destroy() throws Exception {
            try (admin) {
                SAID_GOODBYE_TO.add(clusterId());
            }
        }
    }

    /** What an application may bring to reach the brokers that it has otherwise. */
    @Configuration(proxyBeanMethods = false)
    static class Elsewhere {
        @Bean
        @Primary
        KafkaConnectionDetails nobody() {
            return () -> List.of("127.0.0.1:1");
        }
    }

    @SpringJUnitConfig({Shop.class, Elsewhere.class})
    @KafkaTest(nodes = 1)
    static class Plain {
        @Test
        void plain(TestCluster cluster, @KafkaTopic String topic) throws Exception {
            Shop.SEEN.add(cluster.clusterId());
            assertThat(cluster.admin().listTopics().names().get()).contains(topic);
        }

        @Nested
        class Inner {
            @Test
            void nested(TestCluster cluster) {
                Shop.SEEN.add(cluster.clusterId());
            }
        }
    }

    @KafkaTest(nodes = 1)
    @SpringJUnitConfig({Shop.class, Elsewhere.class})
    static class OtherWayRound {
        @Test
        void autowired(@Autowired TestCluster cluster) {
            Shop.SEEN.add(cluster.clusterId());
        }
    }

    static class Inheriting extends Plain {
        @BeforeAll
        static void before(TestCluster cluster) {
            assertThat(Shop.STARTED).contains(cluster.clusterId());
        }

        @Test
        void inherited(TestCluster cluster) {
            Shop.SEEN.add(cluster.clusterId());
        }
    }

    @Inherited
    @Retention(RetentionPolicy.RUNTIME)
    @SpringJUnitConfig({Shop.class, Elsewhere.class})
    @KafkaTest(nodes = 1)
    @interface ShopTest {}

    @ShopTest
    static class OfATeam {
        @Test
        void ofATeam(TestCluster cluster) {
            Shop.SEEN.add(cluster.clusterId());
        }
    }

    @ShopTest
    static class Misused {
        @Test
        @KafkaTest(nodes = 2)
        void wantsAnother(TestCluster cluster) {
            throw new AssertionError("started: " + cluster);
        }

        @KafkaVersions("3.9.2")
        void wantsAnotherRelease(TestCluster cluster) {
            throw new AssertionError("started: " + cluster);
        }
    }

    /** Spring closes the application before JUnit ends what the test was given, and before we hear that it failed. */
    @KafkaTest(nodes = 1)
    @SpringJUnitConfig({Shop.class, Elsewhere.class})
    static class Closing {
        static List<Long> pids = List.of();
        static Path directory = Path.of("none");

        @Test
        @DirtiesContext
        void fails(TestCluster cluster, Faults faults, Workload workload) {
            pids = cluster.nodes().stream()
                    .map(node -> node.pid().orElseThrow())
                    .toList();
            directory = cluster.directory();
            faults.pause(Target.node(1));
            throw new AssertionError("on purpose");
        }
    }

    @ExtendWith(SpringExtension.class)
    @ContextHierarchy({@ContextConfiguration(classes = Shop.class), @ContextConfiguration(classes = Elsewhere.class)})
    @TestPropertySource(properties = "shop.topic=invoices")
    @KafkaTest(
            nodes = 1,
            topics = {"orders", "${shop.topic}"})
    static class OfTwoContexts {
        @Test
        void ofTwoContexts(TestCluster cluster, @Value("${spring.kafka.bootstrap-servers}") String servers) {
            Shop.SEEN.add(cluster.clusterId());
            assertThat(servers).isEqualTo(cluster.bootstrapServers());
        }
    }

    /** As tests were written before an annotation was enough. */
    @SpringJUnitConfig(Shop.class)
    abstract static class Base {
        @RegisterExtension
        static final TestClusterExtension KAFKA =
                TestClusterExtension.of(TestCluster.builder().nodes(1));

        @DynamicPropertySource
        static void kafka(DynamicPropertyRegistry registry) {
            registry.add("spring.kafka.bootstrap-servers", () -> KAFKA.cluster().bootstrapServers());
        }
    }

    static class First extends Base {
        @Test
        void first() {
            Shop.SEEN.add(KAFKA.cluster().clusterId());
        }
    }

    static class Second extends Base {
        @Test
        void second() {
            Shop.SEEN.add(KAFKA.cluster().clusterId());
        }
    }

    @SpringJUnitConfig(Elsewhere.class)
    static class OnlyOnAMethod {
        @Test
        @KafkaTest(nodes = 1)
        void own() {}
    }

    @KafkaVersions("3.9.2")
    static class OnlyVersions {}

    @KafkaTest
    @EmbeddedKafka
    static class Embedded {}
}
