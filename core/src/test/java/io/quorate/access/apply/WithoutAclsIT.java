// SPDX-License-Identifier: Apache-2.0
package io.quorate.access.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.access.AccessChanges;
import io.quorate.access.AccessConsent;
import io.quorate.access.AccessDrift;
import io.quorate.access.AccessGrant;
import io.quorate.access.AccessPolicy;
import io.quorate.access.AccessRole;
import io.quorate.backup.AccessBackup;
import io.quorate.backup.ClusterBackup;
import io.quorate.backup.plan.RestoreOptions;
import io.quorate.cluster.Observed;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.security.Security;
import io.quorate.topic.Mode;
import io.quorate.topic.Ownership;
import io.quorate.topic.Risk;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Brokers with {@code allow.everyone.if.no.acl.found=true}. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Tag("full")
class WithoutAclsIT {
    @Test
    void theFirstAclLocksOthersOutAndThatIsToldBefore() throws Exception {
        AccessPolicy policy = AccessPolicy.builder()
                .grant(AccessGrant.toUser("shop")
                        .role(AccessRole.WRITE_TOPICS, "orders")
                        .build())
                .build();
        try (TestCluster cluster = TestCluster.builder()
                        .nodes(1)
                        .security(Security.saslScram().withAuthorizer())
                        .property("allow.everyone.if.no.acl.found", "true")
                        .start();
                Producer<String, String> guest = producer(cluster, "guest")) {
            cluster.admin()
                    .createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                    .all()
                    .get();
            AccessReconciler access = AccessReconciler.using(cluster.admin());
            send(guest);

            AccessChanges careful = access.plan(policy, Mode.CREATE_MISSING, Set.of());
            assertThat(careful.steps()).isEmpty();
            assertThat(access.observe(policy).violations())
                    .singleElement()
                    .satisfies(drift -> assertThat(drift.kind()).isEqualTo(AccessDrift.Kind.FIRST_ACL))
                    .extracting(AccessDrift::remedy)
                    .asString()
                    .contains(
                            "the first ACL on literal topic orders",
                            "which may lock out all other principals (allow.everyone.if.no.acl.found)");

            String warning = "the first ACL on literal topic orders may lock out all other principals";
            AccessChanges consented =
                    access.plan(policy, Mode.RECONCILE, Set.of(new AccessConsent("User:shop", Risk.AVAILABILITY)));
            assertThat(consented.describe()).contains(warning);
            assertThat(access.plan(policy, Mode.RECONCILE, Set.of()).toJson()).contains(warning);
            Quorate quorate = Quorate.using(cluster.admin());
            ClusterBackup withAcls = quorate.backup().toBuilder()
                    .access(new AccessBackup(
                            Observed.present(
                                    List.copyOf(policy.grants().getFirst().acls())),
                            Observed.present(List.of()),
                            Observed.present(Map.of())))
                    .build();
            assertThat(quorate.restore()
                            .plan(withAcls, RestoreOptions.defaults())
                            .describe())
                    .contains(warning);
            var restore = quorate.restore();
            assertThat(restore.apply(restore.plan(withAcls, RestoreOptions.defaults()))
                            .isSuccess())
                    .isFalse();
            send(guest);

            AccessResult result =
                    access.apply(policy, Mode.RECONCILE, Set.of(new AccessConsent("User:shop", Risk.AVAILABILITY)));
            assertThat(result.isAsDeclared()).as(result.describe()).isTrue();
            try (Producer<String, String> shop = producer(cluster, "shop")) {
                send(shop);
            }
            assertThatThrownBy(() -> send(guest)).hasCauseInstanceOf(TopicAuthorizationException.class);
            assertThat(quorate.restore()
                            .plan(withAcls, RestoreOptions.defaults())
                            .describe())
                    .doesNotContain("first ACL");

            // A name without an ACL is allowed here, so describing an unused name does not reveal the hidden topic.
            try (Admin admin = Admin.create(cluster.principal("guest"))) {
                ClusterBackup backup = Quorate.using(admin).backup();
                assertThat(backup.isComplete()).isFalse();
                assertThat(backup.topics().gaps()).singleElement().asString().contains("hidden topics (orders)");
            }

            AccessPolicy nobody =
                    AccessPolicy.builder().owned(Ownership.of("orders")).build();
            assertThat(access.observe(nobody).describe())
                    .contains("it is the last ACL on literal topic orders, which may then be open to all principals");
        }
    }

    private static Producer<String, String> producer(TestCluster cluster, String user) {
        return new KafkaProducer<>(cluster.principal(user), new StringSerializer(), new StringSerializer());
    }

    private static void send(Producer<String, String> producer) throws Exception {
        producer.send(new ProducerRecord<>("orders", "a", "1")).get(60, TimeUnit.SECONDS);
    }
}
