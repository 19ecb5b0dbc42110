// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import static io.quorate.health.TopicReadiness.Status.DOWN;
import static io.quorate.health.TopicReadiness.Status.UNKNOWN;
import static io.quorate.health.TopicReadiness.Status.UP;
import static io.quorate.observe.Live.get;
import static io.quorate.observe.Live.minIsr;
import static io.quorate.observe.Live.until;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.health.HealthStatus;
import io.quorate.health.TopicReadiness;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.security.Security;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Each verdict is compared with what happens to a producer of the same principal. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
class TopicReadinessIT {
    private static final String WRITTEN = "written";

    private final TestCluster cluster = TestCluster.builder()
            .node(NodeSpec.combined(1))
            .node(NodeSpec.broker(2))
            .property("auto.create.topics.enable", "false")
            .security(Security.saslScram().withAuthorizer())
            .start();
    private final Map<String, Object> shop = cluster.principal("shop");

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    void aStoppedBrokerCountsOnlyWhereWritesFail() {
        create("lenient", List.of(1, 2), 1);
        create("strict", List.of(1, 2), 2);
        create("opaque", List.of(1, 2), 2);
        create("single", List.of(2), 1);
        Stream.of("lenient", "strict", "single").forEach(topic -> grant(topic, WRITE, DESCRIBE_CONFIGS));
        grant("opaque", WRITE);
        try (App lenient = new App("lenient");
                App strict = new App("strict");
                App opaque = new App("opaque");
                App single = new App("single")) {
            List<App> all = List.of(lenient, strict, opaque, single);
            Stream.of(lenient, strict, single)
                    .forEach(app -> app.expect(UP, "all replicas are in sync; the principal has WRITE", WRITTEN));
            opaque.expect(UP, "all replicas are in sync; min.insync.replicas of 1 topic is unknown", WRITTEN);
            opaque.await(HealthStatus.HEALTHY);

            cluster.stop(2);
            try {
                lenient.expect(UP, "min.insync.replicas is met", WRITTEN);
                strict.expect(DOWN, "below min.insync.replicas=2", "NotEnoughReplicasException");
                opaque.expect(UNKNOWN, "DESCRIBE_CONFIGS on topic opaque", "NotEnoughReplicasException");
                opaque.await(HealthStatus.UNKNOWN);
                single.expect(DOWN, "single-0 has no leader", "TimeoutException");
            } finally {
                cluster.start(2);
            }

            all.forEach(app -> app.expect(UP, "all replicas are in sync", WRITTEN));
        }
    }

    @Test
    void revokedPermissionsCountUntilTheyAreGrantedAgain() {
        create("orders", List.of(1), 1);
        grant("orders", DESCRIBE);
        try (App app = new App("orders")) {
            app.expect(UNKNOWN, "neither READ nor WRITE", "TopicAuthorizationException");
            grant("orders", READ, WRITE);
            app.expect(UP, "has READ and WRITE", WRITTEN);
            revoke("orders", WRITE);
            app.expect(UNKNOWN, "lost WRITE on topic orders", "TopicAuthorizationException");
            revoke("orders", READ);
            app.expect(DOWN, "lost READ and WRITE", "TopicAuthorizationException");
            revoke("orders", DESCRIBE);
            app.expect(DOWN, "Missing ACL: DESCRIBE on topic orders", "TopicAuthorizationException");
            grant("orders", READ, WRITE);
            app.expect(UP, "has READ and WRITE", WRITTEN);
        }
    }

    @Test
    void aTopicIsNoticedSoonAfterTheStartAndMissedWhenItIsDeleted() {
        grant("late", WRITE);
        try (App app = new App("late");
                App seldom = new App("late", Duration.ofHours(1))) {
            seldom.await(DOWN, "topic late was not found");
            create("late", List.of(1), 1);
            seldom.expect(UP, "1 topic exists", WRITTEN);
            app.await(UP, "1 topic exists");

            get(cluster.admin().deleteTopics(List.of("late")).all());

            app.expect(DOWN, "topic late was not found", "TimeoutException");
            assertThat(app.monitor.readiness().ok()).isFalse();
        }
    }

    private void create(String topic, List<Integer> replicas, int minIsr) {
        get(cluster.admin()
                .createTopics(List.of(new NewTopic(topic, Map.of(0, replicas)).configs(minIsr(minIsr))))
                .all());
    }

    private void grant(String topic, AclOperation... operations) {
        get(cluster.admin()
                .createAcls(Stream.of(operations).map(one -> acl(topic, one)).toList())
                .all());
    }

    private void revoke(String topic, AclOperation operation) {
        get(cluster.admin()
                .deleteAcls(List.of(acl(topic, operation).toFilter()))
                .all());
    }

    private static AclBinding acl(String topic, AclOperation operation) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry("User:shop", "*", operation, AclPermissionType.ALLOW));
    }

    private final class App implements AutoCloseable {
        private final String topic;
        private final HealthMonitor monitor;

        App(String topic) {
            this(topic, Duration.ofSeconds(1));
        }

        App(String topic, Duration interval) {
            this.topic = topic;
            this.monitor = HealthMonitor.builder(shop)
                    .topics(Set.of(topic))
                    .pollInterval(interval)
                    .withoutGroups()
                    .readyWhile(health -> true)
                    .start();
        }

        void await(HealthStatus status) {
            until(() -> monitor.latest().orElseThrow().health(), health -> health.status() == status);
        }

        void await(TopicReadiness.Status status, String reason) {
            until(
                    () -> monitor.topicReadiness().orElseThrow(),
                    readiness ->
                            readiness.status() == status && readiness.reason().contains(reason));
        }

        /** The producer's broker may learn of a change later than the monitor's. */
        void expect(TopicReadiness.Status status, String reason, String outcome) {
            await(status, reason);
            until(this::send, outcome::equals);
        }

        private String send() {
            Map<String, Object> config = new HashMap<>(shop);
            config.putAll(Map.of("acks", "all", "retries", 0, "enable.idempotence", false, "linger.ms", 0));
            config.putAll(Map.of("max.block.ms", 2000, "request.timeout.ms", 2000, "delivery.timeout.ms", 2000));
            try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
                producer.send(new ProducerRecord<>(topic, "x")).get();
                return WRITTEN;
            } catch (ExecutionException e) {
                return String.valueOf(e.getCause()).replaceAll("(?s)^[\\w.]*\\.(\\w+).*", "$1");
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public void close() {
            monitor.close();
        }
    }
}
