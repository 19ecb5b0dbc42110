// SPDX-License-Identifier: Apache-2.0
package startup;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AclOperation;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import io.quorate.testkit.cluster.TestCluster;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.config.TopicBuilder;
import java.net.ServerSocket;
import java.net.InetAddress;
import static org.assertj.core.api.Assertions.assertThat;
import static startup.Kafka.topic;

/** Contexts that are valid with plain spring-kafka. */
abstract class BeanCases {
    private final Kafka kafka = StartUpTest.kafka;

    @Test
    void aBeanGrowsItsTopicAsWithPlainSpringAndTheOldVersionStillStarts() throws Exception {
        App old = kafka.app().with(topic("versions", 3, 1));
        App next = kafka.app().with(topic("versions", 6, 1));
        old.starts();

        assertThat(next.with("quorate.topics.versions.keyed=true").fails()).contains("DATA_LOSS");
        assertThat(next.with("quorate.startup.on-drift=fail").fails()).contains("versions");
        assertThat(kafka.shape("versions")).startsWith("3/");
        assertThat(next.starts()).contains("KafkaAdmin will add partitions");
        assertThat(kafka.shape("versions")).startsWith("6/");
        old.starts();
    }

    @Test
    void equalBeansAreOneTopicAndBeansThatMakeNoPolicyAreLeftToSpring() throws Exception {
        String log = kafka.app()
                .with(topic("twice", 1, 1)).with(topic("twice", 1, 1))
                .with(topic("no-spare", 1, 2).configs(Map.of("min.insync.replicas", "2")))
                .with(TopicBuilder.name("placed").assignReplicas(0, List.of(2, 1)).build())
                .with(TopicBuilder.name("by-default").build())
                .starts();

        assertThat(log).contains("Not checked", "no-spare");
        assertThat(kafka.topics()).contains("twice", "no-spare", "by-default");
        assertThat(kafka.describe("placed").partitions().get(0).replicas()).extracting(node -> node.id()).containsExactly(2, 1);
    }

    static class AdminFromProducer {
        @Bean
        KafkaAdmin admin(ProducerFactory<?, ?> producers) {
            return new KafkaAdmin(producers.getConfigurationProperties());
        }
    }

    /** Sends while it is created, before there is a {@code KafkaAdmin}. */
    static class Impatient {
        Impatient(KafkaTemplate<String, String> template) throws Exception {
            template.send("first", 3, "key", "value").get();
        }
    }

    @Test
    void aKafkaAdminMayDependOnAFactoryAndStillComesBeforeTheFirstRecord() throws Exception {
        kafka.app().with(AdminFromProducer.class).starts();
        kafka.app("quorate.startup.mode=create-missing", "quorate.topics.first.partitions=4").with(Impatient.class).with(AdminFromProducer.class).starts();

        assertThat(kafka.shape("first")).isEqualTo("4/3/2");
    }

    /** Changes Boot's own bean after a template exists. */
    static class FiltersLate {
        FiltersLate(KafkaTemplate<?, ?> template, KafkaAdmin admin) {
            admin.setCreateOrModifyTopic(topic -> !topic.name().startsWith("remote-"));
        }
    }

    @Test
    void theSettingsOfKafkaAdminHold() throws Exception {
        kafka.app().with(FiltersLate.class).with(topic("remote-audit", 1, 1)).with(topic("local-audit", 1, 1)).starts();
        kafka.app("spring.kafka.admin.auto-create=false").with(topic("by-hand", 1, 1)).starts(context -> {
            assertThat(kafka.topics()).contains("local-audit").doesNotContain("remote-audit", "by-hand");
            context.getBean(KafkaAdmin.class).initialize();
        });
        assertThat(kafka.topics()).contains("by-hand");

        App longer = kafka.app().with(topic("by-hand", 1, 1).configs(Map.of("retention.ms", "999999999")));
        assertThat(longer.fails()).contains("retention.ms");
        longer.with("spring.kafka.admin.modify-topic-configs=true").starts();
        assertThat(kafka.config("by-hand", "retention.ms")).isEqualTo("999999999");
    }

    static class CreatesAtOnce {
        CreatesAtOnce(KafkaAdmin admin) {
            admin.createOrModifyTopics(topic("misplaced", 1, 1));
        }
    }

    @Test
    void nothingIsCreatedOnAnotherCluster() throws Exception {
        App app = kafka.app("quorate.cluster-id=" + Uuid.randomUuid());
        App withBean = app.with(topic("misplaced", 1, 1));

        for (App wrong : List.of(app, withBean, app.with(CreatesAtOnce.class), withBean.with("quorate.startup.new-topics=false"),
                withBean.with("quorate.startup.on-drift=warn", "quorate.startup.on-unreachable=background"))) {
            assertThat(wrong.fails()).contains(kafka.cluster().clusterId());
        }
        assertThat(kafka.topics()).doesNotContain("misplaced");
        withBean.with("quorate.cluster-id=" + kafka.cluster().clusterId()).starts();
    }

    @Test
    void eachClusterGetsItsOwnTopicsAndOneMayStartLate() throws Exception {
        try (TestCluster second = TestCluster.builder().nodes(1).start()) {
            Kafka remote = new Kafka(second);
            Supplier<App> app = () -> kafka.app("quorate.startup.mode=create-missing",
                            "quorate.topics.far-declared.partitions=1", "quorate.topics.far-declared.kafka-admin=far")
                    .bean("near", KafkaAdmin.class, admin(kafka, "near-"))
                    .bean("far", KafkaAdmin.class, admin(remote, "far-"))
                    .with(topic("near-bean", 1, 3))
                    .with(TopicBuilder.name("far-bean").build())
                    .withHealth();
            second.stop(1);
            assertThat(app.get().with("quorate.startup.timeout=2s").fails()).contains("could not be reached", "on-unreachable=background");

            app.get().with("quorate.startup.timeout=2s", "quorate.startup.on-unreachable=background").starts(context -> {
                assertThat(App.health(context)).doesNotStartWith("UP");
                second.start(1);
                App.eventually(() -> assertThat(App.health(context)).startsWith("UP"));
                assertThat(remote.topics()).containsExactlyInAnyOrder("far-bean", "far-declared");
                assertThat(kafka.topics()).contains("near-bean").doesNotContain("far-bean", "far-declared");

                second.admin().deleteTopics(List.of("far-bean")).all().get();
                App.eventually(() -> assertThat(App.health(context)).startsWith("DOWN").contains("far-bean"));
            });

            // What is declared for one cluster overrules no bean of another.
            app.get().with("quorate.topics.near-twin.partitions=1", "quorate.topics.near-twin.replication-factor=1", "quorate.topics.near-twin.kafka-admin=far")
                    .with(topic("near-twin", 1, 3))
                    .starts();
            assertThat(kafka.shape("near-twin")).startsWith("1/3/");
            assertThat(remote.shape("near-twin")).startsWith("1/1/");
        }
    }

    private static KafkaAdmin admin(Kafka cluster, String prefix) {
        KafkaAdmin admin = new KafkaAdmin(cluster.cluster().clientConfig());
        admin.setCreateOrModifyTopic(topic -> topic.name().startsWith(prefix));
        return admin;
    }

    @Test
    void withOnlyBeansItStartsWithoutAClusterUnlessKafkaAdminFailsFast() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            App app = App.of(Map.of("bootstrap.servers", "127.0.0.1:" + silent.getLocalPort()),
                    "quorate.startup.timeout=1s", "spring.kafka.admin.operation-timeout=1s", "spring.kafka.admin.close-timeout=0s")
                    .with(topic("orders", 1, 1));
            App failFast = app.with("spring.kafka.admin.fail-fast=true");

            assertThat(app.starts()).contains("continues in the background");
            assertThat(failFast.fails()).contains("could not be reached", "1000 ms");
            assertThat(failFast.with("quorate.startup.timeout=200ms").fails()).as("KafkaAdmin waits longer").contains("Could not configure topics");
        }
    }

    @Test
    void aKafkaAdminThatMakesItsOwnClientKeepsItsBeans() throws Exception {
        KafkaAdmin own = new KafkaAdmin(Map.of()) {
            @Override
            protected Admin createAdmin() {
                return Admin.create(kafka.cluster().clientConfig());
            }
        };

        assertThat(kafka.app().bean("own", KafkaAdmin.class, own).with(topic("own-client", 4, 3)).starts()).contains("NewTopic beans are left to");
        assertThat(kafka.shape("own-client")).startsWith("4/3/");
    }

    static class SendsAndDeclares {
        SendsAndDeclares(KafkaTemplate<String, String> template) throws Exception {
            template.send("in-time", 3, "key", "value").get();
        }

        @Bean
        static NewTopic inTime() {
            return topic("in-time", 4, 3);
        }

        @Bean
        NewTopic afterwards() {
            return topic("afterwards", 1, 3);
        }
    }

    @Test
    void aClassThatSendsWhileItIsCreatedGetsItsStaticBeansFirst() throws Exception {
        assertThat(kafka.app().with(SendsAndDeclares.class).starts()).contains("bean afterwards", "static");

        assertThat(kafka.shape("in-time")).isEqualTo("4/3/2");
        assertThat(kafka.shape("afterwards")).isEqualTo("1/3/2");
    }

    @Test
    void aRefusalNamesWhatKafkaAdminOrTheClientLacks() throws Exception {
        kafka.create(topic("reader-few", 1, 1));

        assertThat(App.of(kafka.principal("reader", AclOperation.READ)).with(topic("reader-few", 2, 1)).fails()).contains("needs the ACL ALTER");
        assertThat(App.of(Map.of("bootstrap.servers", kafka.cluster().bootstrapServers(), "security.protocol", "SASL_PLAINTEXT"), "quorate.topics.any=").fails())
                .containsPattern("could not be checked[^\n]*JAAS");
    }
}
