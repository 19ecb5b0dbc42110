// SPDX-License-Identifier: Apache-2.0
package io.quorate.access.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.access.AccessChanges;
import io.quorate.access.AccessConsent;
import io.quorate.access.AccessDrift;
import io.quorate.access.AccessGrant;
import io.quorate.access.AccessPlans;
import io.quorate.access.AccessPolicy;
import io.quorate.access.AccessReport;
import io.quorate.access.AccessRole;
import io.quorate.access.AccessState;
import io.quorate.access.AccessStep;
import io.quorate.access.AccessStep.CreateAcl;
import io.quorate.access.AccessStep.RemoveAcl;
import io.quorate.access.Caller;
import io.quorate.access.ExistingAccess;
import io.quorate.backup.QuotaBackup;
import io.quorate.internal.acl.AclText;
import io.quorate.internal.poll.Poller;
import io.quorate.observe.ClusterObserver;
import io.quorate.policy.ClusterPolicy;
import io.quorate.policy.PolicyConsents;
import io.quorate.policy.apply.PoliciesOnBrokers;
import io.quorate.policy.apply.PolicyReconciler;
import io.quorate.policy.apply.PolicyResult;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.security.Security;
import io.quorate.time.Time;
import io.quorate.topic.ExistingTopics;
import io.quorate.topic.Mode;
import io.quorate.topic.Ownership;
import io.quorate.topic.Risk;
import io.quorate.topic.yaml.ClusterPolicyFile;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/** One cluster with an authorizer: a super user, a deployer who may do what is declared for it, and a shop that may do little. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("smoke")
class AccessReconcilerIT {
    private static final AccessPolicy POLICY = AccessPolicy.builder()
            .grant(AccessGrant.toUser("deployer")
                    .role(AccessRole.OPERATE, "*")
                    .role(AccessRole.MONITOR, "*")
                    .build())
            .grant(AccessGrant.toUser("shop")
                    .role(AccessRole.READ_TOPICS, "shop.*")
                    .role(AccessRole.WRITE_TOPICS, "shop.*")
                    .role(AccessRole.GROUPS, "shop")
                    .role(AccessRole.TRANSACTIONS, "shop-*")
                    .build())
            .quota(new QuotaBackup(
                    Map.of("user", Optional.of("shop")),
                    Map.of("producer_byte_rate", 10_000_000.0, "consumer_byte_rate", 20_000_000.0)))
            .user("shop")
            .owned(Ownership.of("shop*"))
            .build();

    private TestCluster cluster;
    private Map<String, Object> shop;
    private Admin deployer;

    @BeforeAll
    void start() throws Exception {
        cluster = TestCluster.builder()
                .nodes(1)
                .security(Security.saslScram().overTls().withAuthorizer())
                .start();
        shop = cluster.principal("shop");
        deployer = Admin.create(cluster.principal("deployer"));
        cluster.admin()
                .createTopics(List.of(new NewTopic("shop.orders", 1, (short) 1)))
                .all()
                .get();
    }

    @AfterAll
    void stop() {
        deployer.close();
        cluster.close();
    }

    @Test
    @Order(1)
    void whoMayNotSeeAccessIsToldSoAndChangesNothing() {
        AccessReconciler access = AccessReconciler.using(deployer);

        AccessReport report = access.observe(POLICY);

        assertThat(report.violations()).extracting(AccessDrift::kind).containsOnly(AccessDrift.Kind.NOT_READABLE);
        assertThat(report.describe()).contains("DENIED");
        assertThat(access.plan(POLICY, Mode.RECONCILE, Set.of()).steps()).isEmpty();

        AccessChanges bySomebodyElse =
                AccessReconciler.using(cluster.admin()).plan(POLICY, Mode.CREATE_MISSING, Set.of());
        assertThat(outcomes(access, bySomebodyElse)).containsOnly("DENIED");
    }

    @Test
    @Order(2)
    void theRolesAreEnoughForKafkasOwnClients() throws Exception {
        AccessReconciler superUser = AccessReconciler.using(cluster.admin());
        assertThat(superUser.observe().withoutAcls()).isEqualTo(AccessState.WithoutAcls.DENIED);

        AccessChanges changes = superUser.plan(
                POLICY, Mode.RECONCILE, Set.of(new AccessConsent("quota of user shop", Risk.AVAILABILITY)));
        superUser.applyPlan(changes).requireSuccess();
        assertThat(superUser.observe(POLICY).isAsDeclared()).isTrue();

        sendInTransaction();
        assertThat(readAsGroup()).isEqualTo(1);
    }

    @Test
    @Order(3)
    void whatIsOwnedAndNotDeclaredIsRemovedByWhomTheFileLetsDoIt() {
        AccessReconciler access = AccessReconciler.using(deployer).as(Caller.of("User:deployer"));
        AccessPolicy less = AccessPolicy.builder()
                .grant(AccessGrant.toUser("shop")
                        .role(AccessRole.READ_TOPICS, "shop.*")
                        .role(AccessRole.GROUPS, "shop")
                        .build())
                .user("shop")
                .owned(Ownership.of("*"))
                .build();
        Set<AccessConsent> consents = Set.of(
                new AccessConsent("User:shop", Risk.UNKNOWN_OWNER),
                new AccessConsent("User:deployer", Risk.UNKNOWN_OWNER),
                new AccessConsent("quota of user shop", Risk.UNKNOWN_OWNER));

        AccessChanges changes = access.plan(less, Mode.RECONCILE, consents);

        assertThat(changes.describe()).contains("it would lock the caller User:deployer out of the cluster");
        List<AccessStep> ofShop = changes.steps().stream()
                .filter(step -> !(step instanceof RemoveAcl acl)
                        || acl.acl().entry().principal().equals("User:shop"))
                .toList();
        assertThat(ofShop).hasSize(4);
        AccessChanges removal = AccessPlans.of(changes.clusterId(), ofShop, List.of());
        assertThat(outcomes(access, removal)).containsOnly("DONE");
        assertThat(outcomes(access, removal)).containsOnly("DONE_BY_ANOTHER");
    }

    @Test
    @Order(20)
    void aPlanLeavesOutWhatBrokersWouldReject() {
        new PoliciesOnBrokers(cluster).aPlanLeavesOutWhatBrokersWouldReject();
        new PoliciesOnBrokers(cluster).brokersValidateQuotas();
    }

    @Test
    @Order(21)
    void anOverrideIsJudgedByTheDefaultThatFollowsIt() {
        new PoliciesOnBrokers(cluster).anOverrideIsJudgedByTheDefaultThatFollowsIt();
    }

    @Test
    @Order(22)
    void exportApplyAndPlanEndWithAnEmptyPlan() {
        new PoliciesOnBrokers(cluster).exportApplyAndPlanEndWithAnEmptyPlan(20_261_226);
    }

    @Test
    @Order(4)
    void whatIsWrittenDownFromTheClusterChangesNothingThere() {
        ClusterPolicy written = new ClusterPolicy(
                ExistingTopics.of(
                                ClusterObserver.builder(cluster.admin()).build().observe())
                        .policies(),
                ExistingAccess.of(AccessReconciler.using(cluster.admin())
                                .observe()
                                .access())
                        .policy());
        ClusterPolicy read = ClusterPolicyFile.parse(ClusterPolicyFile.format(written), "cluster.yaml");

        PolicyReconciler policy = Quorate.using(cluster.admin()).policy().as(Caller.superUser());
        PolicyResult result = policy.apply(read, Mode.RECONCILE, PolicyConsents.none());

        assertThat(read.access().users()).containsKeys("shop", "deployer");
        assertThat(result.explain().exitCode()).as(result.describe()).isZero();
        assertThat(result.access().after().drifts()).isEmpty();
        assertThat(policy.observe(read).isAsDeclared()).isTrue();
    }

    @Test
    @Order(5)
    void anAllowIsNotCreatedAfterTheWriteOfItsDenyHasFailed() throws Exception {
        AclBinding wide = acl(AclPermissionType.ALLOW, "failed.*");
        AclBinding other = acl(AclPermissionType.ALLOW, "unrelated");
        // Brokers reject a principal without a type. Planning would not produce one, so the plan is put together here.
        AclBinding rejected = new AclBinding(
                AclText.pattern(ResourceType.TOPIC, "failed.audit"),
                new AccessControlEntry("untyped", "*", AclOperation.WRITE, AclPermissionType.DENY));
        AccessReconciler access = AccessReconciler.using(cluster.admin()).as(Caller.superUser());
        List<AccessStep> steps = List.of(new CreateAcl(wide), new CreateAcl(rejected), new CreateAcl(other));

        assertThat(outcomes(access, AccessPlans.of(access.observe().clusterId(), steps, List.of())))
                .containsExactly("REFUSED_STALE", "REFUSED_BY_BROKER", "DONE");

        awaitAcls(acls -> acls.contains(other));
        assertThat(acls()).doesNotContain(wide);
    }

    @Test
    @Order(6)
    void aSavedPlanDoesNotCreateAnAllowWhoseDenyWasDeletedSince() throws Exception {
        AclBinding wide = acl(AclPermissionType.ALLOW, "saved.*");
        AclBinding exception = acl(AclPermissionType.DENY, "saved.audit");
        AccessPolicy policy = AccessPolicy.builder()
                .grant(AccessGrant.to("User:*")
                        .acl(wide.pattern(), wide.entry())
                        .acl(exception.pattern(), exception.entry())
                        .build())
                .build();
        AccessReconciler access = AccessReconciler.using(cluster.admin()).as(Caller.superUser());
        cluster.admin().createAcls(List.of(exception)).all().get();
        awaitAcls(acls -> acls.contains(exception));
        AccessChanges saved = access.plan(policy, Mode.CREATE_MISSING, Set.of());
        cluster.admin().deleteAcls(List.of(exception.toFilter())).all().get();
        awaitAcls(acls -> !acls.contains(exception));

        assertThat(access.applyPlan(saved).describe()).contains("REFUSED_STALE", "it waits for the DENY ACL");
        assertThat(acls()).doesNotContain(wide);

        var _ = access.apply(policy, Mode.RECONCILE, Set.of(new AccessConsent("User:*", Risk.AVAILABILITY)));
        awaitAcls(acls -> acls.containsAll(List.of(wide, exception)));
    }

    @Test
    @Order(7)
    void aRangeIsPlannedWhereBrokersSupportIt() {
        AclBinding range = new AclBinding(
                AclText.pattern(ResourceType.TOPIC, "range"),
                new AccessControlEntry("User:*", "127.0.0.0/8", AclOperation.WRITE, AclPermissionType.DENY));
        AccessPolicy policy = AccessPolicy.builder()
                .grant(AccessGrant.to("User:*")
                        .acl(range.pattern(), range.entry())
                        .build())
                .build();

        assertThat(AccessReconciler.using(cluster.admin()).observe(policy).violations())
                .extracting(AccessDrift::kind)
                .containsExactly(AccessDrift.Kind.MISSING_DENIAL);
    }

    private static AclBinding acl(AclPermissionType permission, String topic) {
        return new AclBinding(
                AclText.pattern(ResourceType.TOPIC, topic),
                new AccessControlEntry("User:*", "*", AclOperation.WRITE, permission));
    }

    private Collection<AclBinding> acls() {
        return cluster.admin()
                .describeAcls(AclBindingFilter.ANY)
                .values()
                .toCompletionStage()
                .toCompletableFuture()
                .join();
    }

    private void awaitAcls(Predicate<Collection<AclBinding>> condition) {
        Poller.every(Duration.ofMillis(50), Time.system())
                .timeout(Duration.ofMinutes(1))
                .until("the ACLs", this::acls, condition);
        assertThat(acls()).matches(acls -> condition.test(List.copyOf(acls)));
    }

    private void sendInTransaction() throws Exception {
        Map<String, Object> config = new java.util.HashMap<>(shop);
        config.put("transactional.id", "shop-1");
        try (Producer<String, String> producer =
                new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("shop.orders", "a", "1")).get(30, TimeUnit.SECONDS);
            producer.commitTransaction();
        }
    }

    private int readAsGroup() {
        Map<String, Object> config = new java.util.HashMap<>(shop);
        config.putAll(Map.of("group.id", "shop", "auto.offset.reset", "earliest"));
        try (Consumer<String, String> consumer =
                new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("shop.orders"));
            ConsumerRecords<String, String> records = ConsumerRecords.empty();
            for (int polls = 0; records.isEmpty() && polls < 60; polls++) {
                records = consumer.poll(Duration.ofSeconds(1));
            }
            consumer.commitSync();
            return records.count();
        }
    }

    /** Applies a plan, and returns the outcome of each step. */
    private static List<String> outcomes(AccessReconciler access, AccessChanges changes) {
        return access.applyPlan(changes)
                .describe()
                .lines()
                .limit(changes.steps().size())
                .map(line -> line.substring(0, line.indexOf(':')))
                .toList();
    }
}
