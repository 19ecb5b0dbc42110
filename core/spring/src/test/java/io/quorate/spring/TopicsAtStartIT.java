// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Await;
import io.quorate.health.monitor.HealthMonitor;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.TestClusterExtension;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.kafka.KafkaAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.annotation.RetryableTopic;
import org.springframework.kafka.config.TopicBuilder;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;

/** Applications on three brokers. */
@Tag("smoke")
class TopicsAtStartIT {
    @RegisterExtension
    static final TestClusterExtension KAFKA =
            TestClusterExtension.of(TestCluster.builder().nodes(3).racks("a", "a", "b"));

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    KafkaAutoConfiguration.class,
                    QuorateAutoConfiguration.class,
                    MonitorAutoConfiguration.class,
                    Boot3HealthAutoConfiguration.class))
            .withPropertyValues(
                    "spring.kafka.bootstrap-servers=" + KAFKA.cluster().bootstrapServers());

    /** Sends while it is made, before anything else of the application works. */
    @Configuration(proxyBeanMethods = false)
    static class Impatient {
        private final int partitions;

        Impatient(KafkaTemplate<Object, Object> template) throws ExecutionException, InterruptedException {
            template.send("orders.v1", "first").get();
            partitions = template.partitionsFor("orders.v1").size();
        }
    }

    @Test
    void aTopicIsThereBeforeAnybodyCanSendToItWithAsManyReplicasAsTheClusterHasRoomFor() {
        application
                .withUserConfiguration(Impatient.class)
                .withPropertyValues(
                        "quorate.startup.mode=create-missing",
                        "quorate.topics.orders.name=orders.v1",
                        "quorate.topics.orders.partitions=6")
                .run(context -> {
                    assertThat(context.getBean(Impatient.class).partitions).isEqualTo(6);
                    assertThat(context.getBean(KafkaAdmin.class)
                                    .describeTopics("orders.v1")
                                    .values())
                            .flatExtracting(TopicDescription::partitions)
                            .hasSize(6)
                            .allSatisfy(partition ->
                                    assertThat(partition.replicas()).hasSize(3));
                });
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void addedPartitionsAreLoggedWithTheStreamsApplicationThatTheyStop(CapturedOutput log) throws Exception {
        for (String topic : List.of("views", "taps", "unread", "stats-counts-changelog")) {
            create(new NewTopic(topic, 1, (short) 3));
        }
        OffsetAndMetadata start = new OffsetAndMetadata(0);
        // The coordinator may learn of a new topic later than its leader.
        Await.until(() -> KAFKA.cluster()
                .admin()
                .alterConsumerGroupOffsets(
                        "stats", Map.of(new TopicPartition("views", 0), start, new TopicPartition("taps", 0), start))
                .all()
                .get());

        application
                .withBean("views", NewTopic.class, () -> new NewTopic("views", 2, (short) 3))
                .withBean("unread", NewTopic.class, () -> new NewTopic("unread", 2, (short) 3))
                .withPropertyValues(
                        "quorate.startup.mode=reconcile",
                        "quorate.topics.taps.partitions=2",
                        "quorate.startup.consents.taps=ordering")
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(log.getAll())
                .containsOnlyOnce("topic views: Kafka Streams application stats")
                .containsOnlyOnce("topic taps: Kafka Streams application stats")
                .doesNotContain("topic unread: Kafka Streams");
        assertThat(KAFKA.cluster()
                        .admin()
                        .listConsumerGroupOffsets("stats")
                        .partitionsToOffsetAndMetadata()
                        .get())
                .as("the stopped group, in the partitions that KafkaAdmin and the check have added")
                .containsEntry(new TopicPartition("views", 1), start)
                .containsEntry(new TopicPartition("taps", 1), start)
                .doesNotContainKey(new TopicPartition("unread", 1));
    }

    @Test
    void aTopicThatHasDriftedEndsTheStartUnlessTheApplicationSaysOtherwise() {
        create(new NewTopic("payments", 6, (short) 3));
        ApplicationContextRunner drifted = application.withPropertyValues(
                "quorate.topics.payments.partitions=12", "quorate.topics.payments.keyed=true");

        drifted.run(context -> assertThat(refusal(context.getStartupFailure()))
                .hasMessageContainingAll(
                        "payments",
                        "expected 12 partitions, found 6",
                        "copy the data to a new topic",
                        "quorate.startup.enabled=false"));
        drifted.withPropertyValues("quorate.startup.on-drift=warn")
                .run(context -> assertThat(context).hasNotFailed());
        drifted.withPropertyValues("quorate.startup.mode=reconcile", "quorate.startup.consents.payments=data-loss")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void aMissingTopicIsToldAtOnceIfNothingMayBeCreated() {
        application
                .withPropertyValues("quorate.topics.nowhere.partitions=3")
                .run(context -> assertThat(refusal(context.getStartupFailure()))
                        .hasRootCauseInstanceOf(UnknownTopicOrPartitionException.class)
                        .hasMessageContainingAll("nowhere", "does not exist", "mode create-missing"));
        application
                .withPropertyValues(
                        "quorate.topics.nowhere.partitions=3", "quorate.topics.nowhere.replication-factor=5")
                .run(
                        context -> assertThat(refusal(context.getStartupFailure()))
                                .hasRootCauseInstanceOf(UnknownTopicOrPartitionException.class)
                                .hasMessageContaining(
                                        "replication factor 5 requires 5 brokers, found 3 online; start more brokers, or declare replication factor 3"));
    }

    /** As many applications are: beans and fields of Kafka's in one class. */
    @Configuration(proxyBeanMethods = false)
    static class AllInOne {
        @Autowired
        KafkaTemplate<Object, Object> template;

        @Bean
        NewTopic beside() {
            return TopicBuilder.name("beside-a-template").partitions(2).build();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Topics {
        @Bean
        KafkaAdmin.NewTopics several() {
            return new KafkaAdmin.NewTopics(
                    TopicBuilder.name("one").partitions(2).build(),
                    TopicBuilder.name("placed").assignReplicas(0, List.of(1, 2)).build(),
                    TopicBuilder.name("by-default").build());
        }
    }

    @Test
    void newTopicBeansAreDeclarationsAndAreCreatedAsEver() {
        application.withUserConfiguration(AllInOne.class, Topics.class).run(context -> {
            assertThat(context).hasNotFailed();
            assertThat(context.getBean(KafkaAdmin.class)
                            .describeTopics("beside-a-template", "one", "placed", "by-default"))
                    .hasSize(4);
        });
        application
                .withUserConfiguration(AllInOne.class)
                .withPropertyValues("quorate.topics.one.partitions=3")
                .run(context -> assertThat(refusal(context.getStartupFailure()))
                        .hasMessageContaining("expected 3 partitions, found 2"));
    }

    @Test
    void aBeanThatContradictsThePropertiesBringsOnlyTheAllowedChanges() throws Exception {
        Map<String, String> month = Map.of("retention.ms", "2592000000");
        Map<String, String> day = Map.of("retention.ms", "86400000");
        Map<String, String> segments = Map.of("segment.ms", "3600000");
        for (String topic : List.of("kept", "capped", "by-key", "in-range", "disputed", "agreed")) {
            create(new NewTopic(topic, 1, (short) 3).configs(month));
        }
        KafkaAdmin.NewTopics beans = new KafkaAdmin.NewTopics(
                new NewTopic("kept", 2, (short) 3).configs(day),
                new NewTopic("capped", 4, (short) 3),
                new NewTopic("by-key", 2, (short) 3).configs(segments),
                new NewTopic("in-range", 2, (short) 3).configs(segments),
                new NewTopic("disputed", 1, (short) 3).configs(day),
                new NewTopic("disputed", 2, (short) 3).configs(day),
                new NewTopic("agreed", 2, (short) 3).configs(day),
                TopicBuilder.name("new-placed")
                        .assignReplicas(0, List.of(2, 1))
                        .configs(day)
                        .build(),
                TopicBuilder.name("new-unsized").build());

        application
                .withBean(KafkaAdmin.NewTopics.class, () -> beans)
                .withPropertyValues(
                        "spring.kafka.admin.modify-topic-configs=true",
                        "quorate.startup.on-drift=fail-if-unsafe",
                        "quorate.topics.kept.retention=30d",
                        "quorate.topics.capped.partitions=2",
                        "quorate.topics.by-key.keyed=true",
                        "quorate.topics.in-range.keyed=true",
                        "quorate.topics.in-range.partitions=1..4",
                        "quorate.topics.disputed.retention=30d",
                        "quorate.topics.agreed.retention=1d",
                        "quorate.topics.new-placed.retention=30d",
                        "quorate.topics.new-unsized.retention=30d")
                .run(context -> assertThat(context.getBean(KafkaAdmin.class).initialize())
                        .isTrue());

        awaitTopic("agreed", 2, day);
        awaitTopic("kept", 2, month);
        awaitTopic("capped", 2, month);
        awaitTopic("by-key", 1, segments);
        awaitTopic("in-range", 1, segments);
        awaitTopic("disputed", 1, month);
        awaitTopic("new-placed", 1, month);
        awaitTopic("new-unsized", 1, month);
    }

    static class Retries {
        @RetryableTopic(numPartitions = "3", attempts = "2", kafkaTemplate = "kafkaTemplate")
        @KafkaListener(topics = "#{'${retried}'.split(',')}", groupId = "retries", autoStartup = "false")
        void take(String record) {}
    }

    @Test
    void aRetryableListenerGrowsOnlyTheTopicsThatMayGrow() throws Exception {
        for (String topic : List.of("r-keyed", "r-sized", "r-range", "r-partner", "r-with", "r-free", "r-strict")) {
            create(new NewTopic(topic, 1, (short) 3));
        }
        create(new NewTopic("r-compacted", 1, (short) 3).configs(Map.of("cleanup.policy", "compact")));
        ApplicationContextRunner retrying = application
                .withBean(TaskScheduler.class, SimpleAsyncTaskScheduler::new)
                .withUserConfiguration(Retries.class);

        retrying.withPropertyValues("retried=r-strict", "quorate.startup.on-drift=fail")
                .run(context -> context.getBean(KafkaAdmin.class).initialize());
        retrying.withPropertyValues(
                        "retried=r-keyed,r-sized,r-range,r-partner,r-compacted,r-free",
                        "quorate.topics.keyed.matching=r-keyed.*",
                        "quorate.topics.keyed.keyed=true",
                        "quorate.topics.sized.matching=r-sized",
                        "quorate.topics.sized.partitions=2",
                        "quorate.topics.range.matching=r-range",
                        "quorate.topics.range.partitions=1..4",
                        "quorate.topics.r-with.co-partitioned-with=r-partner")
                .run(context -> assertThat(context.getBean(KafkaAdmin.class).initialize())
                        .isTrue());

        for (String topic : List.of("r-free", "r-range", "r-keyed-dlt", "r-strict-dlt")) {
            awaitTopic(topic, 3, Map.of());
        }
        awaitTopic("r-sized", 2, Map.of());
        for (String topic : List.of("r-keyed", "r-partner", "r-compacted", "r-strict")) {
            awaitTopic(topic, 1, Map.of());
        }
    }

    @ParameterizedTest
    @CsvSource({"same, primary, true", "other, primary, true", "other, second, true", "same, primary, false"})
    void theDeclarationsHoldForEveryKafkaAdminOfTheCluster(String address, String declaring, boolean autoCreate)
            throws Exception {
        String prefix = address + "-" + declaring + "-" + autoCreate + "-";
        List<NewTopic> beans = new ArrayList<>();
        for (String topic : List.of("named", "matched", "free")) {
            create(new NewTopic(prefix + topic, 1, (short) 3));
            beans.add(new NewTopic(prefix + topic, 2, (short) 3));
        }
        String[] brokers = KAFKA.cluster().bootstrapServers().split(",", -1);
        Map<String, KafkaAdmin> admins = Map.of(
                "primary", new KafkaAdmin(Map.of("bootstrap.servers", brokers[0])),
                "second", new KafkaAdmin(Map.of("bootstrap.servers", brokers[address.equals("same") ? 0 : 1])));
        admins.forEach((name, admin) -> admin.setAutoCreate(autoCreate && !name.equals(declaring)));

        application
                .withBean("primary", KafkaAdmin.class, () -> admins.get("primary"), bean -> bean.setPrimary(true))
                .withBean("second", KafkaAdmin.class, () -> admins.get("second"))
                .withBean(KafkaAdmin.NewTopics.class, () -> new KafkaAdmin.NewTopics(beans.toArray(NewTopic[]::new)))
                .withPropertyValues(
                        "quorate.startup.on-drift=fail-if-unsafe",
                        "quorate.topics.named.name=" + prefix + "named",
                        "quorate.topics.named.partitions=1",
                        "quorate.topics.named.keyed=true",
                        "quorate.topics.named.kafka-admin=" + declaring,
                        "quorate.topics.matched.matching=" + prefix + "match.*",
                        "quorate.topics.matched.keyed=true",
                        "quorate.topics.matched.kafka-admin=" + declaring)
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    admins.values().forEach(KafkaAdmin::initialize);
                });

        awaitTopic(prefix + "free", 2, Map.of());
        awaitTopic(prefix + "named", 1, Map.of());
        awaitTopic(prefix + "matched", 1, Map.of());
    }

    private static void awaitTopic(String topic, int partitions, Map<String, String> configs) throws Exception {
        Admin admin = KAFKA.cluster().admin();
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        Await.until(() -> {
            assertThat(admin.describeTopics(List.of(topic))
                            .allTopicNames()
                            .get()
                            .values())
                    .flatExtracting(TopicDescription::partitions)
                    .as(topic)
                    .hasSize(partitions);
            assertThat(admin.describeConfigs(List.of(resource)).all().get().values())
                    .allSatisfy(found -> configs.forEach((key, value) ->
                            assertThat(found.get(key).value()).as(topic).isEqualTo(value)));
        });
    }

    @Test
    void healthIsThatOfTheTopicsOfTheApplication() {
        create(new NewTopic("mine", 1, (short) 3));
        application.withPropertyValues("quorate.topics.mine.partitions=1").run(context -> {
            HealthMonitor monitor = FirstLook.of(context);
            assertThat(monitor.readiness().ok())
                    .as(monitor.readiness().reason())
                    .isTrue();
            assertThat(monitor.latest()
                            .orElseThrow()
                            .state()
                            .orElseThrow()
                            .topics()
                            .orElse(Map.of()))
                    .containsOnlyKeys("mine");
        });
    }

    @Test
    @EffectOf("rules.racks-spanned")
    void replicasInOneRackBreakTheRule() {
        create(new NewTopic("in-one-rack", Map.of(0, List.of(1, 2))));

        Application crowded = Application.on(
                KAFKA.cluster(), "quorate.rules.racks-spanned: true", "quorate.topics.in-one-rack.partitions: 1");

        crowded.starts();
        assertThat(crowded.with("quorate.startup.on-drift: fail").refusal())
                .contains("in-one-rack", "span as many racks as possible");
    }

    private static void create(NewTopic topic) {
        KafkaAdmin admin = new KafkaAdmin(Map.copyOf(KAFKA.cluster().clientConfig()));
        admin.createOrModifyTopics(topic);
    }

    private static Throwable refusal(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .filter(StartRefusedException.class::isInstance)
                .findFirst()
                .orElseThrow();
    }
}
