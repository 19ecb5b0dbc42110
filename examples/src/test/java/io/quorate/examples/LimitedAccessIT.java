// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.access.AccessRole;
import io.quorate.availability.RestartSafety;
import io.quorate.backup.ClusterBackup;
import io.quorate.backup.ConfigBackup;
import io.quorate.backup.ConfigScope;
import io.quorate.backup.TopicBackup;
import io.quorate.backup.execute.ClusterRestore;
import io.quorate.backup.plan.Placement;
import io.quorate.backup.plan.RestoreOptions;
import io.quorate.backup.plan.RestorePlan;
import io.quorate.backup.plan.RestoreSection;
import io.quorate.backup.plan.RestoreStep;
import io.quorate.cluster.Observed;
import io.quorate.cluster.TopicVisibility;
import io.quorate.group.transaction.OpenTransaction;
import io.quorate.group.transaction.OpenTransactions;
import io.quorate.health.HealthCheck;
import io.quorate.health.HealthPolicy;
import io.quorate.health.HealthSection;
import io.quorate.health.SightFinding;
import io.quorate.health.monitor.HealthEvent;
import io.quorate.health.monitor.HealthListener;
import io.quorate.health.monitor.HealthMonitor;
import io.quorate.health.monitor.HealthSnapshot;
import io.quorate.internal.facade.FeatureContexts;
import io.quorate.observe.Section;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.execute.ReassignmentExecutor;
import io.quorate.reassignment.internal.run.AdminGateway;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.TestClusterExtension;
import io.quorate.testkit.security.Security;
import io.quorate.time.Time;
import io.quorate.time.internal.ManualTime;
import io.quorate.topic.ExistingTopics;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import io.quorate.topic.apply.PartitionCondition;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.DescribeConfigsResult;
import org.apache.kafka.clients.admin.DescribeTopicsResult;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Principals that have exactly the documented roles, and imitations of services that report less than Kafka. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
class LimitedAccessIT {
    @RegisterExtension
    static final TestClusterExtension KAFKA = TestClusterExtension.of(TestCluster.builder()
            .node(NodeSpec.combined(1))
            .node(NodeSpec.broker(2))
            .security(Security.saslScram().withAuthorizer()));

    @BeforeAll
    static void grantAndCreate() throws Exception {
        Admin root = KAFKA.cluster().admin();
        root.createAcls(Stream.of(
                                AccessRole.INSPECT.acls("User:backup", "*", "*"),
                                AccessRole.INSPECT.acls("User:health", "*", "*"),
                                AccessRole.READ_TOPICS.acls("User:health", "*", "shop.orders"),
                                AccessRole.READ_TOPICS.acls("User:reader", "*", "*"),
                                AccessRole.REASSIGN.acls("User:mover", "*", "*"),
                                AccessRole.OPERATE.acls("User:ops", "*", "*"),
                                AccessRole.MANAGE_TOPICS.acls("User:ops", "*", "shop.*"),
                                AccessRole.MANAGE_TOPICS.acls("User:topics", "*", "*"))
                        .flatMap(List::stream)
                        .toList())
                .all()
                .get();
        root.createTopics(List.of(
                        new NewTopic("shop.orders", Map.of(0, List.of(1))),
                        new NewTopic("shop.moved", Map.of(0, List.of(1))),
                        new NewTopic("bank.ledger", Map.of(0, List.of(2)))))
                .all()
                .get();

        // A broker that accepts a record has applied the metadata before its topic, which includes the ACLs.
        try (var producer =
                new KafkaProducer<>(KAFKA.cluster().clientConfig(), new StringSerializer(), new StringSerializer())) {
            for (String topic : List.of("shop.orders", "bank.ledger")) {
                producer.send(new ProducerRecord<>(topic, "a")).get();
            }
        }
        root.alterConsumerGroupOffsets(
                        "billing", Map.of(new TopicPartition("shop.orders", 0), new OffsetAndMetadata(0)))
                .all()
                .get();
    }

    @Test
    void inspectTakesACompleteBackup() {
        try (Admin admin = as("backup")) {
            ClusterBackup backup = Quorate.using(admin).backup();
            assertThat(backup.gaps()).isEmpty();
            assertThat(backup.groups().orElse(Map.of())).containsKey("billing");
            assertThat(backup.topics().orElse(Map.of())).containsKeys("shop.orders", "bank.ledger");
        }
    }

    @Test
    void inspectWithReadSeesOpenTransactions() throws Exception {
        Map<String, Object> config = new HashMap<>(KAFKA.cluster().clientConfig());
        config.put("transactional.id", "checkout");
        try (Admin admin = as("health");
                Admin withoutRead = as("backup");
                var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("shop.orders", "b")).get();
            assertThat(Quorate.using(admin).health().findings()).noneMatch(SightFinding.class::isInstance);
            assertThat(OpenTransactions.builder(admin)
                            .openFor(Duration.ofMillis(1))
                            .build()
                            .observe()
                            .orElse(List.of()))
                    .extracting(OpenTransaction::standing)
                    .containsExactly(OpenTransaction.Standing.ONGOING);
            assertThat(Quorate.using(withoutRead).health().findings()).noneMatch(SightFinding.class::isInstance);
            // The same transaction when it is overdue, and when its timestamps are in the future.
            for (int minutes : List.of(17, -60)) {
                var seen = OpenTransactions.builder(withoutRead)
                        .time(ManualTime.startingAt(Time.system().now().plus(Duration.ofMinutes(minutes))))
                        .build()
                        .observe();
                assertThat(HealthCheck.with(HealthPolicy.defaults())
                                .extend(Quorate.using(withoutRead).health(), seen, Observed.present(List.of()))
                                .describe())
                        .contains("WARNING not-observed", "producers of shop.orders-0", "READ");
            }
            producer.commitTransaction();
        }
    }

    @Test
    void reassignCompletesAThrottledMove() throws Exception {
        try (Admin admin = as("mover")) {
            Quorate quorate = Quorate.using(admin);
            var plan = Reassignments.of(quorate)
                    .plan(new ReassignmentGoal.ChangeReplicationFactor(0, Map.of("shop.moved", 2)));
            try (var run = ReassignmentExecutor.builder(quorate)
                    .throttle(DataRate.ofMegabytesPerSecond(50))
                    .build()
                    .start(plan)) {
                var result = run.await(Duration.ofMinutes(2));
                assertThat(result.isSuccess()).as(result.describe()).isTrue();
            }
        }
        assertThat(KAFKA.cluster()
                        .admin()
                        .describeLogDirs(List.of(2))
                        .allDescriptions()
                        .get()
                        .values())
                .flatMap(Map::values)
                .anyMatch(dir -> dir.replicaInfos().containsKey(new TopicPartition("shop.moved", 0)));
    }

    @Test
    void aBrokerWithAHiddenReplicaIsNotSafeToStopEvenIfAcknowledged() {
        try (Admin admin = as("ops")) {
            Quorate quorate = Quorate.connector().assumeAllTopicsVisible().using(admin);
            assertThat(RestartSafety.check(quorate.observe(), Set.of(2)).describe())
                    .contains("Unsafe", "bank.ledger");
            assertThat(quorate.health().describe()).startsWith("UNKNOWN").contains("bank.ledger");
        }
    }

    /** A durability run reads without the log dirs before it raises the default min ISR, and with them at its end. */
    @Test
    void theReadsOfADurabilityRunShowAHiddenTopic() {
        try (Admin limited = as("ops");
                Admin unlimited = as("mover")) {
            for (Set<Section> sections : List.<Set<Section>>of(Set.of(Section.TOPICS), EnumSet.allOf(Section.class))) {
                assertThat(visibilityInARun(limited, sections).hiddenTopics()).contains("bank.ledger");
                assertThat(visibilityInARun(unlimited, sections).gap()).isEmpty();
            }
        }
    }

    private static TopicVisibility visibilityInARun(Admin admin, Set<Section> sections) {
        Quorate quorate = Quorate.using(admin);
        return new AdminGateway(FeatureContexts.of(quorate), quorate.claims())
                .observeWithVisibility(sections)
                .topicVisibility();
    }

    /** Without DESCRIBE on the cluster, nothing shows that this principal sees every topic. */
    @Test
    void topicFeaturesTakeTheAssumptionThatAllTopicsAreVisibleFromTheirQuorate() {
        TopicPolicies everyTopic = TopicPolicies.builder()
                .topic(TopicPolicy.matching(".*")
                        .config("flush.messages", "9223372036854775807")
                        .build())
                .build();
        try (Admin admin = as("reader")) {
            for (boolean isAssumed : List.of(false, true)) {
                Quorate quorate =
                        isAssumed ? Quorate.connector().assumeAllTopicsVisible().using(admin) : Quorate.using(admin);

                assertThat(quorate.topics()
                                .observe(everyTopic)
                                .state()
                                .topicVisibility()
                                .status())
                        .isEqualTo(
                                isAssumed ? TopicVisibility.Status.ASSUMED_COMPLETE : TopicVisibility.Status.UNKNOWN);
                assertThat(quorate.topicOperations()
                                .partitions(PartitionCondition.UNAVAILABLE)
                                .isComplete())
                        .isEqualTo(isAssumed);
            }
        }
    }

    @Test
    void aMonitorReportsHiddenTopicsBetweenItsChecks() throws Exception {
        CompletableFuture<HealthSnapshot> third = new CompletableFuture<>();
        try (HealthMonitor monitor = HealthMonitor.builder(KAFKA.cluster().principal("ops"))
                .pollInterval(Duration.ofMillis(100))
                .withoutGroups()
                .start()) {
            monitor.addListener(new HealthListener() {
                @Override
                public void onEvent(HealthEvent event) {}

                @Override
                public void onSnapshot(HealthSnapshot snapshot) {
                    if (snapshot.number() >= 3) {
                        third.complete(snapshot);
                    }
                }
            });
            assertThat(third.get().health().describe()).startsWith("UNKNOWN").contains("bank.ledger");
        }
    }

    @Test
    void aVisibleTopicIsRestoredBesideAHiddenOne() throws Exception {
        TopicBackup topic = new TopicBackup(Uuid.ZERO_UUID, List.of(List.of(1), List.of(2)));
        ClusterBackup backup = ClusterBackup.builder("other", Instant.EPOCH)
                .topics(Observed.present(Map.of("shop.lost", topic, "bank.ledger", topic)))
                .configs(
                        ConfigScope.TOPIC,
                        Observed.present(Map.of("shop.lost", ConfigBackup.NONE, "bank.ledger", ConfigBackup.NONE)))
                .build();
        try (Admin admin = as("ops");
                var producer = new KafkaProducer<>(
                        KAFKA.cluster().clientConfig(), new StringSerializer(), new StringSerializer())) {
            ClusterRestore restore = Quorate.using(admin).restore();
            RestorePlan plan = restore.plan(
                    backup,
                    RestoreOptions.builder()
                            .sections(Set.of(RestoreSection.TOPICS))
                            .placement(Placement.AS_IN_BACKUP)
                            .build());
            assertThat(plan.steps(RestoreStep.Outcome.REFUSED))
                    .singleElement()
                    .asString()
                    .contains("bank.ledger", "DENIED");
            assertThat(restore.apply(plan).describe()).contains("done: create topic shop.lost");
            for (int partition = 0; partition < 2; partition++) {
                assertThat(producer.send(new ProducerRecord<>("shop.lost", partition, "k", "a"))
                                .get()
                                .offset())
                        .isZero();
            }
        }
    }

    @Test
    void theCommandsTakeTheAcknowledgement(@TempDir Path directory) throws Exception {
        Path config = store(KAFKA.cluster().principal("topics"), directory.resolve("client.properties"));
        for (String command : List.of("backup", "export-topics")) {
            List<String> arguments = new ArrayList<>(List.of(
                    command,
                    "--out=" + directory.resolve(command),
                    "--bootstrap-servers=" + KAFKA.cluster().bootstrapServers(),
                    "--command-config=" + config));
            assertThat(Examples.call(arguments.toArray(String[]::new)).out()).contains("cannot verify");
            if (command.equals("export-topics")) {
                assertThat(directory.resolve(command)).content().startsWith("# PARTIAL EXPORT");
            }
            arguments.add("--assume-all-topics-visible");
            assertThat(Examples.call(arguments.toArray(String[]::new)).out())
                    .contains("(topics: ")
                    .doesNotContain("cannot verify");
        }
    }

    @Test
    void aPartialResultGoesBesideACompleteFile(@TempDir Path directory) throws Exception {
        String all = "--command-config=" + store(KAFKA.cluster().clientConfig(), directory.resolve("all"));
        String some = "--command-config=" + store(KAFKA.cluster().principal("topics"), directory.resolve("some"));
        String servers = "--bootstrap-servers=" + KAFKA.cluster().bootstrapServers();
        for (String command : List.of("backup", "export-topics")) {
            Path file = directory.resolve(command);
            Path beside = directory.resolve(command + ".partial");
            Examples.call(command, "--out=" + file, servers, some);
            Examples.call(command, "--out=" + file, servers, some);
            assertThat(beside).doesNotExist();
            Examples.Ended complete = Examples.call(command, "--out=" + file, servers, all);
            assertThat(complete.exitCode()).as(complete.out()).isZero();
            String saved = Files.readString(file);

            Examples.Ended partial = Examples.call(command, "--out=" + file, servers, some);

            assertThat(partial.exitCode()).isEqualTo(1);
            assertThat(partial.out()).contains(beside.toString());
            assertThat(file).hasContent(saved);
            assertThat(beside).isNotEmptyFile();
        }
    }

    private static Path store(Map<String, Object> config, Path file) throws Exception {
        Properties properties = new Properties();
        config.forEach((key, value) ->
                properties.setProperty(key, value instanceof Password secret ? secret.value() : value.toString()));
        try (var out = Files.newOutputStream(file)) {
            properties.store(out, null);
        }
        return file;
    }

    @Test
    void aServiceWithoutReplicaListsMinIsrAndBrokerConfigsGetsAScopedVerdict(@TempDir Path directory) {
        Quorate quorate = Quorate.using((Admin) Proxy.newProxyInstance(
                Admin.class.getClassLoader(),
                new Class<?>[] {Admin.class},
                (proxy, method, arguments) ->
                        withLess(method.invoke(KAFKA.cluster().admin(), arguments))));
        assertThat(quorate.health().describe()).startsWith("DEGRADED");
        assertThat(quorate.health(HealthPolicy.builder()
                                .ignoring(HealthSection.TOPIC_CONFIGS)
                                .usable(0, 0)
                                .build())
                        .describe())
                .startsWith("HEALTHY");
        assertThat(ExistingTopics.of(quorate.observe()).policies().policies())
                .isNotEmpty()
                .allMatch(policy -> policy.replicationFactor().isEmpty());
        Path file = directory.resolve("backup.json");
        quorate.backup().writeTo(file);
        assertThat(ClusterBackup.readFrom(file).isComplete()).isFalse();
    }

    private static Object withLess(Object response) {
        if (response instanceof DescribeConfigsResult result) {
            var configs = new HashMap<>(result.values());
            configs.replaceAll((resource, future) -> future.thenApply(config -> {
                if (resource.type() == ConfigResource.Type.BROKER) {
                    throw new InvalidRequestException("topics only");
                }
                return new Config(config.entries().stream()
                        .filter(entry -> !entry.name().equals("min.insync.replicas"))
                        .toList());
            }));
            return new DescribeConfigsResult(configs) {};
        }
        if (response instanceof DescribeTopicsResult result) {
            var topics = new HashMap<>(result.topicNameValues());
            topics.replaceAll((name, future) -> future.thenApply(topic -> new TopicDescription(
                    name,
                    topic.isInternal(),
                    topic.partitions().stream()
                            .map(info -> new TopicPartitionInfo(info.partition(), info.leader(), List.of(), List.of()))
                            .toList())));
            return new DescribeTopicsResult(null, topics) {};
        }
        return response;
    }

    private static Admin as(String user) {
        return Admin.create(KAFKA.cluster().principal(user));
    }
}
