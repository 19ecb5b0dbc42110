// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.Quorate;
import io.quorate.error.KafkaOperationException;
import io.quorate.error.RefusedException;
import io.quorate.group.ResetRequest;
import io.quorate.group.ResetTarget;
import io.quorate.problem.HasProblems;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.result.ChangeResult;
import io.quorate.result.Consent;
import io.quorate.result.Execution;
import io.quorate.result.OperationResult;
import io.quorate.result.Plan;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.security.Security;
import io.quorate.topic.Mode;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicChanges;
import io.quorate.topic.TopicConsent;
import io.quorate.topic.yaml.TopicPolicyFile;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/**
 * Runs a self-service desk, which files a ticket for each change and applies it later, and maps every outcome to an HTTP status with the
 * one method that {@code docs/services.md} shows. The last test kills the broker.
 */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class OutcomesIT {
    private static TestCluster cluster;
    private static Admin admin;
    private static Quorate root;
    private static Quorate viewer;
    private static Quorate stranger;

    /** A change as the desk knows it: how to plan it, and how to apply its ticket with the approver's consents. */
    private record Change(Function<Quorate, Plan> plan, TicketUse apply) {}

    private interface TicketUse {
        OperationResult apply(Quorate quorate, String ticket, Consent[] consents);
    }

    @BeforeAll
    static void start() throws Exception {
        cluster = TestCluster.builder()
                .nodes(1)
                .security(Security.saslPlain().withAuthorizer())
                .start();
        admin = cluster.admin();
        root = Quorate.connect(cluster.clientConfig());
        viewer = Quorate.connect(cluster.principal("viewer"));
        stranger = Quorate.connect(cluster.principal("stranger"));
        admin.createAcls(List.of(
                        allowViewer(ResourceType.TOPIC, AclOperation.DESCRIBE),
                        allowViewer(ResourceType.TOPIC, AclOperation.DESCRIBE_CONFIGS),
                        allowViewer(ResourceType.GROUP, AclOperation.DESCRIBE)))
                .all()
                .get();
        List<String> names = List.of("a", "b", "c", "d", "e", "f", "g", "h");
        admin.createTopics(names.stream()
                        .map(name -> new NewTopic(name, 2, (short) 1))
                        .toList())
                .all()
                .get();
        admin.createTopics(
                        List.of(new NewTopic("compacted", 1, (short) 1).configs(Map.of("cleanup.policy", "compact"))))
                .all()
                .get();
        try (var producer =
                new KafkaProducer<>(cluster.clientConfig(), new StringSerializer(), new StringSerializer())) {
            for (String name : names) {
                for (int index = 0; index < 20; index++) {
                    var _ = producer.send(new ProducerRecord<>(name, index % 2, "key", "value"));
                }
            }
        }
        commit("readers-of-a", "a", 8);
        commit("readers-of-b", "b", 8);
    }

    @AfterAll
    static void stop() {
        root.close();
        viewer.close();
        stranger.close();
        cluster.close();
    }

    @Test
    void changesOfTopics() throws Exception {
        assertStatus(200, root, topics("{name: fresh, partitions: 1}"));
        assertStatus(400, root, topics("{name: x, partitons: 1}"));
        assertStatus(428, root, topics("{name: a, partitions: 3}"));
        assertStatus(422, root, topics("{name: a, partitions: 1}"));
        assertStatus(422, root, topics("{name: big, partitions: 1, replicationFactor: 5}"));
        assertStatus(422, root, topics("{name: a, configs: {segment.bytes: 20}}"));
        assertStatus(403, viewer, topics("{name: a, retention: 30d}"));
        assertStatus(403, viewer, topics("{name: other, partitions: 1}"));
        assertStatus(403, stranger, topics("{name: a, retention: 30d}"));
        assertStatus(207, root, topics("{name: half, partitions: 1}, {name: d, partitions: 3}"));
        assertThat(admin.listTopics().names().get()).contains("half");
        for (Change change : List.of(
                topics("{name: g, partitions: 4, retention: 1h, configs: {max.message.bytes: 1000}}"),
                topics("{name: h, partitions: 4, cleanupPolicy: compact}"))) {
            assertThat(statusOfTicket(root, change, change.plan().apply(root))).isEqualTo(200);
        }

        Change growth = topics("{name: e, partitions: 6}");
        Plan filed = growth.plan().apply(root);
        root.topics()
                .applyPlan(root.topicOperations().planPartitions("e", 3, Risk.ORDERING))
                .requireSuccess();
        assertThat(statusOfTicket(root, growth, filed)).isEqualTo(412);
    }

    @Test
    void aPlanSaysThatItsAuthorMayNotApplyIt() {
        Plan plan = topics("{name: a, retention: 30d}").plan().apply(viewer);

        assertThat(plan.isExecutable()).isTrue();
        assertThat(plan.problems()).isEmpty();
        assertThat(plan.unverified()).extracting(Problem::kind).containsExactly(Problem.Kind.DENIED);
    }

    @Test
    void resets() throws Exception {
        assertStatus(200, root, reset("readers-of-a", 5));
        assertStatus(404, root, reset("none", 5));
        assertStatus(422, root, reset("readers-of-a", 500));
        assertStatus(403, viewer, reset("readers-of-a", 2));
        assertStatus(403, stranger, reset("readers-of-a", 2));

        Change rewind = reset("readers-of-b", 2);
        Plan filed = rewind.plan().apply(root);
        commit("readers-of-b", "b", 9);
        assertThat(statusOfTicket(root, rewind, filed)).isEqualTo(412);

        Map<String, Object> settings = new HashMap<>(cluster.clientConfig());
        settings.putAll(Map.of("group.id", "readers-of-b", "enable.auto.commit", "false"));
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("b"));
            assertThat(consumer.poll(Duration.ofMinutes(1))).isNotEmpty();
            assertStatus(409, root, rewind);
        }
    }

    @Test
    void purges() throws Exception {
        Consent loss = new TopicConsent("c", Risk.DATA_LOSS);
        assertStatus(428, root, purge("c"));
        assertStatus(403, viewer, purge("c"), loss);
        assertStatus(403, stranger, purge("c"), loss);
        assertStatus(404, root, purge("none"));
        assertStatus(422, root, purge("compacted"));

        Plan filed = purge("f").plan().apply(root);
        commit("late", "f", 1);
        assertThat(statusOfTicket(root, purge("f"), filed)).isEqualTo(412);

        assertStatus(200, root, purge("c"), loss);
    }

    @Test
    void restartsAndMoves() {
        assertRefusedRun(422, () -> restartPlan(root), plan -> upgrades(root).start(plan));
        assertRefusedRun(
                403, () -> restartPlan(stranger), plan -> upgrades(stranger).start(plan));
        assertRefusedRun(
                422,
                () -> Reassignments.of(root).plan(ReassignmentGoal.decommission(1)),
                plan -> Reassignments.of(root).start(plan));
        assertRefusedRun(
                403,
                () -> Reassignments.of(stranger).plan(ReassignmentGoal.decommission(1)),
                plan -> Reassignments.of(stranger).start(plan));
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void anOutage() throws Exception {
        List<Change> changes = List.of(topics("{name: a, retention: 30d}"), reset("readers-of-a", 1), purge("d"));
        List<Plan> filed =
                changes.stream().map(change -> change.plan().apply(root)).toList();
        Quorate impatient =
                Quorate.connector().callTimeout(Duration.ofMillis(500)).using(admin);
        cluster.kill(1);

        List<Callable<Integer>> calls = new ArrayList<>();
        for (int index = 0; index < changes.size(); index++) {
            Change change = changes.get(index);
            Plan plan = filed.get(index);
            calls.add(() -> statusOfCall(() -> change.plan().apply(impatient)));
            calls.add(() -> statusOfTicket(impatient, change, plan));
        }
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            assertThat(threads.invokeAll(calls))
                    .extracting(Future::resultNow)
                    .containsExactly(503, 503, 503, 503, 503, 503);
        }
    }

    /** Files the change and, unless its plan rules that out, applies the ticket with these consents. */
    private static void assertStatus(int expected, Quorate team, Change change, Consent... consents) {
        List<HasProblems> seen = new ArrayList<>();
        int status = statusOfCall(() -> {
            Plan plan = change.plan().apply(team);
            boolean canBeFiled = Set.of(200, 409, 428).contains(status(plan));
            seen.add(canBeFiled ? change.apply().apply(team, plan.toJson(), consents) : plan);
            return seen.getFirst();
        });
        assertThat(status).as("%s", seen).isEqualTo(expected);
    }

    /** Applies the ticket with the consents that its plan named. */
    private static int statusOfTicket(Quorate team, Change change, Plan filed) {
        return statusOfCall(() -> change.apply()
                .apply(team, filed.toJson(), filed.requiredConsents().toArray(Consent[]::new)));
    }

    /** The plan alone must give the status that its start gives. */
    private static <P extends Plan> void assertRefusedRun(
            int expected, Supplier<P> planning, Function<P, Execution<?>> start) {
        P plan = planning.get();
        assertThat(status(plan)).as("%s", plan).isEqualTo(expected);
        assertThat(status(catchThrowableOfType(
                        RefusedException.class, () -> start.apply(plan).close())))
                .isEqualTo(expected);
    }

    /** Also checks that a result keeps its status when it is copied or combined, and that its JSON and its exception have its kind. */
    private static int statusOfCall(Supplier<HasProblems> call) {
        HasProblems outcome;
        try {
            outcome = call.get();
        } catch (KafkaOperationException failure) {
            return status(failure);
        }
        if (outcome instanceof OperationResult result) {
            List<Problem> copies = result.problems().stream()
                    .<Problem>map(problem -> problem.withMessage(new String(problem.message())))
                    .toList();
            OperationResult copy =
                    new ChangeResult(new Subject.Cluster(), result.changed(), result.describe(), copies, List.of());
            OperationResult combined = OperationResult.allOf(List.of(OperationResult.allOf(List.of()), result));
            assertThat(List.of(status(copy), status(combined))).containsOnly(status(result));
            assertThat(result.toJson().replaceAll("\\s", "")).contains("\"changed\":\"" + result.changed() + "\"");
            result.decisiveProblem().ifPresent(problem -> {
                assertThat(result.toJson().replaceAll("\\s", "")).contains("\"kind\":\"" + problem.kind() + "\"");
                assertThat(catchThrowableOfType(KafkaOperationException.class, result::requireSuccess)
                                .decisiveProblem()
                                .map(Problem::kind))
                        .contains(problem.kind());
            });
        }
        return status(outcome);
    }

    private static Change topics(String yaml) {
        BiFunction<Quorate, Consent[], TopicChanges> plan = (quorate, consents) -> quorate.topics()
                .plan(TopicPolicyFile.parse("topics: [" + yaml + "]", "request"), Mode.RECONCILE, consents);
        return new Change(quorate -> plan.apply(quorate, new Consent[0]), (quorate, ticket, consents) -> {
            TopicChanges again = plan.apply(quorate, consents);
            again.requireSameAs(ticket);
            return quorate.topics().applyPlan(again);
        });
    }

    private static Change reset(String group, long offset) {
        return new Change(
                quorate -> quorate.groupChanges()
                        .plan(ResetRequest.builder(group, new ResetTarget.Offset(offset))
                                .build()),
                (quorate, ticket, _) ->
                        quorate.groupChanges().apply(quorate.groupChanges().restorePlan(ticket)));
    }

    private static Change purge(String topic) {
        return new Change(
                quorate -> quorate.recordDeletion().planPurge(topic),
                (quorate, ticket, consents) ->
                        quorate.recordDeletion().apply(quorate.recordDeletion().restorePlan(ticket), consents));
    }

    private static Upgrades upgrades(Quorate team) {
        return Upgrades.of(team, new TestClusterLifecycle(cluster), new MemoryUpgradeJournal());
    }

    private static UpgradePlan restartPlan(Quorate team) {
        return upgrades(team)
                .plan(UpgradeRequest.restart()
                        .change(ConfigChange.of(Map.of("num.io.threads", "6"), Set.of()))
                        .build());
    }

    private static AclBinding allowViewer(ResourceType type, AclOperation operation) {
        return new AclBinding(
                new ResourcePattern(type, "*", PatternType.LITERAL),
                new AccessControlEntry("User:viewer", "*", operation, AclPermissionType.ALLOW));
    }

    private static void commit(String group, String topic, long offset) throws Exception {
        admin.alterConsumerGroupOffsets(
                        group,
                        Map.of(
                                new TopicPartition(topic, 0),
                                new OffsetAndMetadata(offset),
                                new TopicPartition(topic, 1),
                                new OffsetAndMetadata(offset)))
                .all()
                .get();
    }

    static int status(HasProblems outcome) {
        if (outcome instanceof OperationResult result
                && !result.isSuccess()
                && result.changed() != OperationResult.Changed.NOTHING) {
            return result.changed() == OperationResult.Changed.UNKNOWN ? 504 : 207;
        }
        if (outcome.problems().isEmpty()) {
            return 200;
        }
        Problem problem = outcome.decisiveProblem().orElseThrow();
        return switch (problem.kind()) {
            case DENIED -> 403;
            case NOT_FOUND -> 404;
            case CONFLICT -> 409;
            case OUTDATED -> 412;
            case INVALID -> problem.errorType().isPresent() ? 422 : 400; // Kafka would reject it, or it is malformed
            case UNSAFE, UNSUPPORTED -> 422;
            case NEEDS_CONSENT -> 428;
            case FAILED -> 500;
            case LOGIN_FAILED -> 502;
            case UNREACHABLE -> 503;
            case OUTCOME_UNKNOWN -> 504;
        };
    }
}
