// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.poll.Poller;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.time.Time;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.internal.run.ControllerProbe;
import io.quorate.upgrade.internal.run.KafkaCanary;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.journal.UpgradeJournal;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import io.quorate.upgrade.version.KafkaVersion;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.UpdateFeaturesResult;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the simulations cannot show: the calls below the gateway, on one real node with an authorizer. */
@Tag("full")
class AdminFaultsIT {
    private static final Duration ENOUGH = Duration.ofMinutes(3);
    private static final RestartPolicy ONE_NODE =
            new RestartPolicy(SafetyLevel.READY_FOR_REQUESTS, 0, RestartPolicy.QuorumRule.MAY_BE_LOST, Set.of());
    private static final UpgradeRequest REQUEST = Simulation.careless(UpgradeRequest.to(KafkaVersion.of("4.4.0")))
            .policy(ONE_NODE)
            .build();

    private final UpgradeJournal journal = new MemoryUpgradeJournal();

    @Test
    void upgradesDespiteTimeoutsButNotWithHiddenTopics() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                .nodes(1)
                .version("4.3.1")
                .timeouts(Timeouts.KAFKA_DEFAULTS)
                .startTimeout(ENOUGH)
                .property("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
                .property("allow.everyone.if.no.acl.found", "true")
                .start()) {
            Admin admin = cluster.admin();
            BrokerLifecycle nodes = new TestClusterLifecycle(cluster);
            createsItsOwnTopicsDespiteLostResponses(admin);
            UpgradePlan plan = upgrades(admin, nodes).plan(REQUEST);
            refusesHiddenTopics(admin, nodes, plan);
            rollsOnlyWithTheAcknowledgement(admin, nodes, plan);

            // The dry run's request is lost, and then the response to the update itself.
            AtomicInteger updates = new AtomicInteger();
            Admin lossy = intercept(admin, Set.of("updateFeatures"), call -> {
                int number = updates.incrementAndGet();
                if (number == 3) {
                    ((UpdateFeaturesResult) call.call()).all().get();
                }
                if (number == 1 || number == 3) {
                    throw new TimeoutException("lost");
                }
                return call.call();
            });
            upgrades(lossy, nodes).finalizeUpgrade(plan).await(ENOUGH).requireSuccess();

            assertThat(updates).hasValueGreaterThanOrEqualTo(3);
            assertThat(admin.describeFeatures().featureMetadata().get().finalizedFeatures())
                    .hasEntrySatisfying(
                            "metadata.version",
                            level -> assertThat((int) level.maxVersionLevel()).isGreaterThan(30));
        }
    }

    private static void createsItsOwnTopicsDespiteLostResponses(Admin admin) {
        AtomicInteger writes = new AtomicInteger();
        AdminCalls lossy = new AdminCalls(
                intercept(admin, Set.of("createTopics", "deleteTopics"), call -> {
                    writes.incrementAndGet();
                    Set<String> before = topics(admin);
                    call.call();
                    await(() -> !topics(admin).equals(before));
                    throw new TimeoutException("lost");
                }),
                ENOUGH);
        try (KafkaCanary canary = new KafkaCanary("payroll", Map.of())) {
            assertThatThrownBy(() -> canary.describeOrCreateTopic(lossy)).isInstanceOf(TimeoutException.class);
            assertThat(canary.describeOrCreateTopic(lossy)).isEqualTo(1);
        }
        ControllerProbe rollCall = new ControllerProbe(lossy);
        assertThatThrownBy(() -> rollCall.createTopicAndListBrokersWithoutIt(Set.of(1)))
                .isInstanceOf(TimeoutException.class);
        await(() -> rollCall.createTopicAndListBrokersWithoutIt(Set.of(1)).isEmpty());
        rollCall.deleteTopic();

        assertThat(topics(admin)).containsExactly("payroll");
        assertThat(writes).hasValue(3);
    }

    private void refusesHiddenTopics(Admin admin, BrokerLifecycle nodes, UpgradePlan saved) throws Exception {
        NodeStatus before = nodes.status(1);
        AclBinding acl = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "payroll", PatternType.LITERAL),
                new AccessControlEntry("User:other", "*", AclOperation.ALL, AclPermissionType.ALLOW));
        admin.createAcls(List.of(acl)).all().get();
        await(() -> topics(admin).isEmpty());
        Upgrades upgrades =
                Upgrades.of(Quorate.connector().assumeAllTopicsVisible().using(admin), nodes, journal);

        assertThat(upgrades.plan(REQUEST).preflight().blocking()).asString().contains("hidden topics (payroll)");
        assertThat(upgrades.start(saved).await(ENOUGH).describe()).contains("BLOCKED", "hidden topics (payroll)");
        assertThat(nodes.status(1)).isEqualTo(before);
        RestartPolicy unchecked = new RestartPolicy(SafetyLevel.NONE, 0, ONE_NODE.quorumRule(), Set.of());
        assertThat(upgrades.plan(UpgradeRequest.restart().policy(unchecked).build())
                        .isExecutable())
                .isTrue();

        admin.deleteAcls(List.of(acl.toFilter())).all().get();
        await(() -> !topics(admin).isEmpty());
    }

    private void rollsOnlyWithTheAcknowledgement(Admin admin, BrokerLifecycle nodes, UpgradePlan saved) {
        Admin managed = intercept(admin, Set.of("describeAcls", "describeLogDirs"), call -> {
            throw new UnsupportedVersionException("not offered");
        });
        assertThat(upgrades(managed, nodes).plan(REQUEST).preflight().blocking())
                .asString()
                .contains("assumeAllTopicsVisible()");
        assertThat(upgrades(managed, nodes).start(saved).await(ENOUGH).describe())
                .contains("BLOCKED", "assumeAllTopicsVisible()");

        Upgrades acknowledged =
                Upgrades.of(Quorate.connector().assumeAllTopicsVisible().using(managed), nodes, journal);
        assertThat(acknowledged.plan(REQUEST).isExecutable()).isTrue();
        acknowledged.start(saved).await(ENOUGH).requireSuccess();
        assertThat(nodes.status(1).version()).isEqualTo(REQUEST.target());
    }

    private Upgrades upgrades(Admin admin, BrokerLifecycle nodes) {
        return Upgrades.of(Quorate.using(admin), nodes, journal);
    }

    private static Set<String> topics(Admin admin) {
        return admin.listTopics()
                .names()
                .toCompletionStage()
                .toCompletableFuture()
                .join();
    }

    private static void await(Supplier<Boolean> condition) {
        assertThat(Poller.every(Duration.ofMillis(50), Time.system())
                        .timeout(ENOUGH)
                        .until("the broker", condition, met -> met)
                        .isMet())
                .isTrue();
    }

    private interface Interceptor {
        Object around(Callable<Object> call) throws Exception;
    }

    private static Admin intercept(Admin real, Set<String> methods, Interceptor interceptor) {
        return (Admin) Proxy.newProxyInstance(
                Admin.class.getClassLoader(),
                new Class<?>[] {Admin.class},
                (self, method, arguments) -> methods.contains(method.getName())
                        ? interceptor.around(() -> method.invoke(real, arguments))
                        : method.invoke(real, arguments));
    }
}
