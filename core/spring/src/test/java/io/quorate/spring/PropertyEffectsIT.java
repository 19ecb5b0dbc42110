// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import static io.quorate.spring.Application.await;
import static io.quorate.spring.Application.health;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.architecture.Await;
import io.quorate.architecture.Child;
import io.quorate.health.monitor.HealthMonitor;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.TestClusterExtension;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import javax.management.ObjectName;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.actuate.health.HealthEndpoint;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.kafka.core.ProducerFactory;

/** What each property does. An application has a bean of its own only where the property is about such beans. */
@ExtendWith(OutputCaptureExtension.class)
class PropertyEffectsIT {
    @RegisterExtension
    static final TestClusterExtension KAFKA =
            TestClusterExtension.of(TestCluster.builder().nodes(1).property("auto.create.topics.enable", "false"));

    private static final String CREATE = "quorate.startup.mode: create-missing";

    private final Admin admin = KAFKA.cluster().admin();

    @Test
    void theCheckWaitsForAHostNameUntilItsTimeout(@TempDir Path directory) throws Exception {
        try (Child child = Child.start(
                directory, LateHost.class, directory.toString(), KAFKA.cluster().bootstrapServers())) {
            child.awaitSuccess();
        }
        Await.until(() -> assertThat(admin.listTopics().names().get()).contains("late-host"));
    }

    @Test
    @EffectOf({"enabled", "startup.enabled", "topics.*.owner"})
    void aMissingTopicStopsTheStartUnlessTheCheckOrEverythingIsOff() {
        Application missing = app("quorate.topics.missing.owner: team-orders");

        assertThat(missing.refusal()).contains("missing", "does not exist; its owner is team-orders");
        missing.with("quorate.startup.enabled: false")
                .run(context -> await(() -> health(context).startsWith("DOWN")));
        missing.with("quorate.enabled: false").run(PropertyEffectsIT::hasNoHealthAndNoMetrics);
    }

    @Test
    @EffectOf({
        "topics",
        "topics.*.name",
        "topics.*.partitions",
        "topics.*.min-in-sync-replicas",
        "topics.*.retention",
        "topics.*.retention-bytes",
        "topics.*.cleanup-policy",
        "topics.*.compression",
        "topics.*.configs",
        "topics.*.co-partitioned-with"
    })
    void topicsAreCreatedAsDeclared() throws Exception {
        app(CREATE, """
                quorate.topics:
                  invoices:
                    name: invoices.v1
                    partitions: 3
                    min-in-sync-replicas: 1
                    retention: 2d
                    retention-bytes: 1 GiB
                    cleanup-policy: compact,delete
                    compression: lz4
                    configs.segment.bytes: 104857600
                  reminders:
                    co-partitioned-with: [invoices.v1]
                """).starts();

        assertThat(partitions("invoices.v1")).isEqualTo(3);
        assertThat(partitions("reminders")).isEqualTo(3);
        assertThat(overrides("invoices.v1"))
                .containsAllEntriesOf(Map.of(
                        "min.insync.replicas", "1",
                        "retention.ms", "172800000",
                        "retention.bytes", "1073741824",
                        "cleanup.policy", "compact,delete",
                        "compression.type", "lz4",
                        "segment.bytes", "104857600"));
    }

    @Test
    @EffectOf({
        "topics.*.replication-factor",
        "topics.*.id",
        "topics.*.exact",
        "topics.*.pin-defaults",
        "topics.*.matching"
    })
    void topicsAreComparedWithTheirDeclarations() throws Exception {
        for (String topic : List.of("thin", "recreated", "tuned", "unpinned", "logs-1")) {
            create(topic, Map.of("segment.ms", "3600000"));
        }
        Application lenient = app("quorate.topics: {thin: {}, recreated: {}, tuned: {partitions: 1},"
                + " unpinned: {cleanup-policy: delete}}");
        lenient.starts();

        String id = Uuid.randomUuid().toString();
        assertThat(app("""
                quorate.topics:
                  thin: {replication-factor: 2}
                  recreated: {id: '%s'}
                  tuned: {partitions: 1, exact: true}
                  unpinned: {cleanup-policy: delete, pin-defaults: true}
                  logs: {matching: 'logs-.*', partitions: 7}
                """.formatted(id)).refusal())
                .contains("replication factor 2", id, "segment.ms", "cleanup.policy")
                .contains("logs-1", "expected 7 partitions, found 1");
    }

    @Test
    @EffectOf({"topics-file", "cluster-id"})
    void theTopicsOfAFileAreCreatedOnlyOnTheExpectedCluster() throws Exception {
        Application file = app(CREATE, "quorate.topics-file: classpath:topics.yml");

        assertThat(file.with("quorate.cluster-id: another").refusal())
                .contains(KAFKA.cluster().clusterId());
        assertThat(admin.listTopics().names().get()).doesNotContain("orders");
        file.with("quorate.cluster-id: '" + KAFKA.cluster().clusterId() + "'").starts();
        assertThat(partitions("orders")).isEqualTo(12);
    }

    @Test
    @EffectOf({
        "owns",
        "rules",
        "rules.min-replication-factor",
        "rules.min-in-sync-replicas",
        "rules.unclean-leader-election",
        "rules.name-pattern",
        "rules.partitions"
    })
    void anUndeclaredTopicThatBreaksARuleStopsOnlyItsOwnerOrAStrictStart(CapturedOutput output) throws Exception {
        create("Unruly", Map.of("unclean.leader.election.enable", "true"));

        Application rules = app("quorate.rules: highly-available");

        rules.starts();
        assertThat(output.getAll()).doesNotContain("warning: the rules");
        assertThat(rules.with("quorate.owns: Unr*").refusal()).contains("Unruly", "at least 3, found 1");
        Application owner = rules.with("quorate.owns: [mine.*, ours]");
        owner.with("quorate.startup.on-drift: fail").starts();
        assertThat(owner.with("quorate.topics.declared.name: Unruly").refusal()).contains("at least 3, found 1");
        assertThat(rules.with("quorate.owns: 'a*b'").refusal()).contains("quorate.owns");
        assertThat(rules.with("quorate.startup.on-drift: fail").refusal())
                .contains("Unruly", "replication factor of at least 3, found 1");
        assertThat(app("""
                quorate.startup.on-drift: fail
                quorate.rules:
                  min-replication-factor: 5
                  min-in-sync-replicas: 4
                  unclean-leader-election: false
                  name-pattern: '[a-z].*'
                  partitions: 2..100
                """).refusal())
                .contains("replication factor of at least 5", "min.insync.replicas to be at least 4")
                .contains("unclean.leader.election.enable=false, found true", "pattern /[a-z].*/")
                .containsPattern("require .*100 partitions, found 1");
    }

    @Test
    @EffectOf({"startup.mode", "startup.consents", "topics.*.keyed"})
    void modesAndConsentsDecideWhatIsChanged() throws Exception {
        create("growing", Map.of("retention.ms", "3600000"));
        Application longer = app("quorate.topics.growing.retention: 2h");
        Application wider = app("quorate.topics.growing.partitions: 2", "quorate.startup.mode: reconcile");
        Application consenting = wider.with("quorate.startup.consents.growing: ordering");

        assertThat(longer.with(CREATE).refusal()).contains("retention.ms");
        longer.with("quorate.startup.mode: reconcile-safe").starts();
        assertThat(overrides("growing")).containsEntry("retention.ms", "7200000");

        assertThat(wider.refusal()).contains("ORDERING");
        assertThat(consenting.with("quorate.topics.growing.keyed: true").refusal())
                .contains("DATA_LOSS");
        assertThat(partitions("growing")).isEqualTo(1);
        consenting.starts();
        assertThat(partitions("growing")).isEqualTo(2);
    }

    @Test
    @EffectOf("startup.on-drift")
    void onDriftDecidesWhichDifferencesStopTheStart() throws Exception {
        create("drifted", Map.of("retention.ms", "7200000"));
        Application harmless = app("quorate.topics.drifted.retention: 1h");
        Application harmful = app("quorate.topics.drifted.retention: 3h");

        harmless.starts();
        assertThat(harmless.with("quorate.startup.on-drift: fail").refusal()).contains("retention.ms");
        assertThat(harmful.refusal()).contains("retention.ms", "on-drift=fail-if-unsafe");
        Application lenient = harmful.with("quorate.startup.on-drift: fail-if-unsafe");
        lenient.run(context -> await(() -> health(context).startsWith("UP")));
        assertThat(lenient.with("quorate.topics.drifted.replication-factor: 2").refusal())
                .contains("replication factor 2")
                .doesNotContain("fail-if-unsafe");
        harmful.with("quorate.startup.on-drift: warn").starts();
    }

    @Test
    @EffectOf({"startup.timeout", "startup.on-unreachable"})
    void aClusterThatDoesNotRespondStopsTheStartOrIsCheckedLater() throws Exception {
        Application late = app(CREATE, "quorate.topics.late.partitions: 2", "quorate.startup.timeout: 1s");

        KAFKA.cluster().pause(1);
        try {
            assertThat(late.refusal()).contains("timeout of 1000 ms");
            late.with("quorate.startup.on-unreachable: background", "quorate.health.interval: 500ms")
                    .run(context -> {
                        assertThat(health(context)).doesNotStartWith("UP");
                        KAFKA.cluster().resume(1);
                        await(() -> health(context).startsWith("UP"));
                    });
        } finally {
            KAFKA.cluster().resume(1);
        }
        assertThat(partitions("late")).isEqualTo(2);
    }

    static class Listener {
        @KafkaListener(topics = "${topic}", groupId = "shop")
        void receive(String record) {}
    }

    @Test
    @EffectOf("startup.inspect")
    void aListenersMissingTopicIsLoggedUnlessInspectionIsOff(CapturedOutput log) {
        app("topic: overlooked", "quorate.startup.inspect: false")
                .with(Listener.class)
                .starts();
        app("topic: misspelled")
                .with(Listener.class)
                .run(context -> await(() -> log.getAll()
                        .lines()
                        .anyMatch(line -> line.contains("UsedTopics") && line.contains("misspelled"))));

        assertThat(log.getAll().lines()).noneMatch(line -> line.contains("UsedTopics") && line.contains("overlooked"));
    }

    static class TopicBean {
        @Bean
        NewTopic topic() {
            return new NewTopic("of-a-bean", 1, (short) 1).configs(Map.of("retention.ms", "7200000"));
        }
    }

    @Test
    @EffectOf("startup.new-topics")
    void aNewTopicBeanIsCheckedUnlessItIsLeftToSpring() throws Exception {
        create("of-a-bean", Map.of("retention.ms", "3600000"));

        assertThat(app().with(TopicBean.class).refusal()).contains("of-a-bean", "retention.ms");
        app("quorate.startup.new-topics: false").with(TopicBean.class).starts();
    }

    @Test
    @EffectOf("topics.*.kafka-admin")
    void aTopicIsCreatedThroughTheKafkaAdminThatItNames() throws Exception {
        Application elsewhere = app(CREATE, "quorate.topics.elsewhere.partitions: 2");

        assertThat(elsewhere.with("quorate.topics.elsewhere.kafka-admin: other").refusal())
                .contains("no KafkaAdmin bean of that name", "Use one of kafkaAdmin");
        elsewhere.with("quorate.topics.elsewhere.kafka-admin: kafkaAdmin").starts();
        assertThat(partitions("elsewhere")).isEqualTo(2);
    }

    @Test
    @EffectOf({"clients.producer", "clients.consumer"})
    void presetsReachTheFactoriesOfSpringBoot() {
        app("quorate.clients: {producer: low-latency, consumer: exactly-once}").run(context -> {
            ProducerFactory<?, ?> producers = context.getBean(ProducerFactory.class);
            ConsumerFactory<?, ?> consumers = context.getBean(ConsumerFactory.class);
            assertThat(producers.getConfigurationProperties()).containsEntry("delivery.timeout.ms", 30_000);
            assertThat(consumers.getConfigurationProperties()).containsEntry("isolation.level", "read_committed");
        });
    }

    @Test
    @EffectOf("clients.audit")
    void wrongClientSettingsAreLoggedUnlessTheAuditIsOff(CapturedOutput log) {
        Application lossy = app("quorate.clients.producer: zero-loss", "spring.kafka.producer.acks: 0");

        lossy.with("quorate.clients.audit: false").starts();
        assertThat(log).doesNotContain("Kafka producer settings");
        lossy.starts();
        assertThat(log).containsPattern("Kafka producer settings .*acks");
    }

    @Test
    @EffectOf({"health.enabled", "health.metrics", "health.interval"})
    void healthAndMetricsAreOnByDefaultAndFollowTheTopics() {
        Application watched = app(CREATE, "quorate.topics.watched.partitions: 1");

        watched.run(context -> {
            await(() -> health(context).startsWith("UP"));
            await(() -> meters(context).contains("kafka.health.status"));
        });
        watched.with("quorate.health.enabled: false").run(PropertyEffectsIT::hasNoHealthAndNoMetrics);
        watched.with("quorate.health: {metrics: false, interval: 200ms}").run(context -> {
            await(() -> health(context).startsWith("UP"));
            // At the default interval, these polls would outlast the wait.
            await(() -> context.getBean(HealthMonitor.class).counters().looks() >= 5);
            assertThat(meters(context)).isEmpty();
            admin.deleteTopics(List.of("watched"));
            await(() -> health(context).startsWith("DOWN"));
        });
    }

    @Test
    @Tag("full")
    void aStatedRequestTimeoutLetsTheCheckAndTheMonitorOutlastASlowLogin() throws Exception {
        int port = KAFKA.cluster().node(1).clientEndpoint().orElseThrow().port();
        try (SlowBootstrap slow = new SlowBootstrap(port, Duration.ofSeconds(10))) {
            Application.at(slow.address(), CREATE, "quorate.topics.patient.partitions: 1")
                    .with("spring.kafka.properties.request.timeout.ms: 30000", "quorate.startup.timeout: 60s")
                    .run(context -> await(() -> health(context).startsWith("UP")));
        }
    }

    @Test
    void theApplicationKeepsItsClientIdAndItsMBeans() throws Exception {
        ObjectName own = new ObjectName("kafka.admin.client:type=app-info,id=shop");
        Map<String, Object> settings =
                Map.of("bootstrap.servers", KAFKA.cluster().bootstrapServers(), "client.id", "shop");
        try (Admin application = Admin.create(settings)) {
            application.describeCluster().clusterId().get();
            app(CREATE, "quorate.topics.named.partitions: 1", "spring.kafka.client-id: shop")
                    .run(context -> {
                        assertThat(context.getBean(KafkaAdmin.class).getConfigurationProperties())
                                .containsEntry("client.id", "shop");
                        await(() -> health(context).startsWith("UP"));
                    });

            assertThat(ManagementFactory.getPlatformMBeanServer().isRegistered(own))
                    .isTrue();
        }
    }

    private static Application app(String... lines) {
        return Application.on(KAFKA.cluster(), lines);
    }

    private static void hasNoHealthAndNoMetrics(ApplicationContext context) {
        assertThat(context.getBean(HealthEndpoint.class).healthForPath("quorate"))
                .isNull();
        assertThat(context.getBeanNamesForType(HealthMonitor.class)).isEmpty();
        assertThat(meters(context)).isEmpty();
    }

    private static Set<String> meters(ApplicationContext context) {
        return context.getBean(MeterRegistry.class).getMeters().stream()
                .map(meter -> meter.getId().getName())
                .filter(name -> name.startsWith("kafka."))
                .collect(Collectors.toSet());
    }

    private void create(String topic, Map<String, String> configs) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(configs)))
                .all()
                .get();
        await(() -> admin.listTopics()
                .names()
                .toCompletionStage()
                .toCompletableFuture()
                .join()
                .contains(topic));
    }

    private int partitions(String topic) throws Exception {
        return requireNonNull(admin.describeTopics(List.of(topic))
                        .allTopicNames()
                        .get()
                        .get(topic))
                .partitions()
                .size();
    }

    private Map<String, String> overrides(String topic) throws Exception {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return requireNonNull(
                        admin.describeConfigs(List.of(resource)).all().get().get(resource))
                .entries()
                .stream()
                .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
                .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
    }
}
