// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.guides;

import static org.apache.kafka.common.acl.AclPermissionType.ALLOW;
import static org.apache.kafka.common.acl.AclPermissionType.DENY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.security.Security;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs the sample of docs/access.md that offboards a user, while that user's producer is connected. */
@Isolated("the sample's output is captured")
@Timeout(180)
@Tag("full")
class OffboardingIT {
    private static final ClientQuotaEntity DEFAULT_USER = user(null);

    @Test
    void theUserIsLockedOutAndOthersAreNot(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                        .nodes(1)
                        .security(Security.saslScram().withAuthorizer())
                        .start();
                Quorate quorate = Quorate.connect(cluster.principal("deployer"));
                Producer<String, String> shop = producer(cluster.principal("shop"));
                Producer<String, String> bank = producer(cluster.principal("bank"))) {
            Map<String, Object> shopLogin = cluster.principal("shop");
            Admin admin = cluster.admin();
            prepare(admin);
            Await.until(() -> {
                write(shop, "orders");
                write(shop, "public");
            });

            offboard(quorate, directory);

            Await.until(() -> assertDenied(shop, "orders"));
            Await.until(() -> assertCannotLogIn(shopLogin));
            Await.until(() -> assertThat(admin.describeClientQuotas(ClientQuotaFilter.all())
                            .entities()
                            .get())
                    .containsOnlyKeys(DEFAULT_USER, user("bank")));
            assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get())
                    .filteredOn(acl -> acl.entry().principal().equals("User:shop"))
                    .containsExactly(writing("shop", DENY, "audit"));
            write(bank, "orders");

            // The open connection outlives the password, until the DENY that the guide recommends.
            write(shop, "public");
            admin.createAcls(List.of(writing("shop", DENY, "public"))).all().get();
            Await.until(() -> assertDenied(shop, "public"));
            write(bank, "public");
        }
    }

    @Test
    void aSessionLifetimeEndsTheConnectionAndANamesakeTopicKeepsItsAcls(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                        .nodes(1)
                        .security(Security.saslScram().withAuthorizer())
                        .property("connections.max.reauth.ms", "5000")
                        .start();
                Quorate quorate = Quorate.connect(cluster.principal("deployer"));
                Producer<String, String> shop = producer(cluster.principal("shop"))) {
            Admin admin = cluster.admin();
            AclBinding ofAnotherUser = writing("bank", ALLOW, "shop");
            admin.createAcls(List.of(ofAnotherUser)).all().get();
            prepare(admin);
            Await.until(() -> write(shop, "public"));

            assertThatThrownBy(() -> offboard(quorate, directory)).cause().hasMessageContaining("User:bank");

            assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get()).contains(ofAnotherUser);
            Await.until(() -> assertThat(admin.describeClientQuotas(ClientQuotaFilter.all())
                            .entities()
                            .get())
                    .containsOnlyKeys(DEFAULT_USER, user("bank")));
            Await.until(() -> assertThatThrownBy(() -> write(shop, "public"))
                    .cause()
                    .isInstanceOfAny(SaslAuthenticationException.class, TimeoutException.class));
        }
    }

    private static void offboard(Quorate quorate, Path directory) throws Exception {
        Guide guide = Guide.of("access");
        String sample = guide.block("java", "deletePassword").replace("\"broker\"", "\"quorate\"");
        guide.run(sample, Map.of("io.quorate.Quorate quorate", quorate), directory);
    }

    private static void prepare(Admin admin) throws Exception {
        admin.createTopics(Stream.of("orders", "public")
                        .map(name -> new NewTopic(name, 1, (short) 1))
                        .toList())
                .all()
                .get();
        admin.alterClientQuotas(List.of(
                        quota(user("shop"), 20_000_000),
                        quota(user("bank"), 20_000_000),
                        quota(DEFAULT_USER, 10_000_000)))
                .all()
                .get();
        admin.createAcls(List.of(
                        operating(AclOperation.ALTER),
                        operating(AclOperation.ALTER_CONFIGS),
                        writing("bank", ALLOW, "orders"),
                        writing("shop", DENY, "audit"),
                        writing("shop", ALLOW, "orders"),
                        writing("*", ALLOW, "public")))
                .all()
                .get();
    }

    private static void assertDenied(Producer<String, String> producer, String topic) {
        assertThatThrownBy(() -> write(producer, topic)).hasCauseInstanceOf(TopicAuthorizationException.class);
    }

    private static void assertCannotLogIn(Map<String, Object> login) {
        try (Admin client = Admin.create(login)) {
            assertThatThrownBy(() -> client.describeCluster().clusterId().get())
                    .hasCauseInstanceOf(SaslAuthenticationException.class);
        }
    }

    private static void write(Producer<String, String> producer, String topic) throws Exception {
        producer.send(new ProducerRecord<>(topic, "value")).get();
    }

    /** Without idempotence, a denied write does not affect the producer's later writes. */
    private static Producer<String, String> producer(Map<String, Object> login) {
        Map<String, Object> settings = new HashMap<>(login);
        settings.put("enable.idempotence", false);
        settings.put("request.timeout.ms", 10_000);
        settings.put("delivery.timeout.ms", 11_000);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private static AclBinding writing(String user, AclPermissionType permission, String topic) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry("User:" + user, "*", AclOperation.WRITE, permission));
    }

    private static AclBinding operating(AclOperation operation) {
        return new AclBinding(
                new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL),
                new AccessControlEntry("User:deployer", "*", operation, ALLOW));
    }

    private static ClientQuotaEntity user(@Nullable String name) {
        Map<String, @Nullable String> entity = new HashMap<>();
        entity.put(ClientQuotaEntity.USER, name);
        return new ClientQuotaEntity(entity);
    }

    private static ClientQuotaAlteration quota(ClientQuotaEntity entity, double bytesPerSecond) {
        return new ClientQuotaAlteration(
                entity, List.of(new ClientQuotaAlteration.Op("producer_byte_rate", bytesPerSecond)));
    }
}
