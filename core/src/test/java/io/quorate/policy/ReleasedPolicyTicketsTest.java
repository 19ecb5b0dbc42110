// SPDX-License-Identifier: Apache-2.0
package io.quorate.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.access.AccessChanges;
import io.quorate.access.AccessGrant;
import io.quorate.access.AccessPolicy;
import io.quorate.access.AccessRole;
import io.quorate.access.AccessState;
import io.quorate.access.AccessStep;
import io.quorate.access.Caller;
import io.quorate.backup.AccessBackup;
import io.quorate.backup.QuotaBackup;
import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Clusters;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.result.Consent;
import io.quorate.result.ReleasedTicket;
import io.quorate.topic.Mode;
import io.quorate.topic.Ownership;
import io.quorate.topic.TopicChanges;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import io.quorate.topic.TopicStep;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** Released tickets of topics, of access and of both, with every type of step. Each was filed with its consents, and before them. */
class ReleasedPolicyTicketsTest {
    private static final Set<Consent> NO_CONSENTS = Set.of();
    private static final Set<Consent> CONSENTS = Set.of(
            Consent.parse("shop.orders=ORDERING"),
            Consent.parse("shop.events=DATA_LOSS"),
            Consent.parse("shop.events=UNKNOWN_OWNER"),
            Consent.parse("shop.audit=DURABILITY"),
            Consent.parse("User:legacy=UNKNOWN_OWNER"),
            Consent.parse("quota of user shop=AVAILABILITY"),
            Consent.parse("quota of client-id <default>, user shop=AVAILABILITY"));

    @Test
    void aTicketOfTopicsCoversOnlyItsPlan() throws IOException {
        ReleasedTicket ticket = ReleasedTicket.named("topics");
        TopicChanges plan = topics(3, CONSENTS);

        assertThat(plan.steps().stream().<Class<?>>map(TopicStep::getClass))
                .contains(TopicStep.class.getPermittedSubclasses());
        assertThat(plan.leftOut()).isEmpty();
        ticket.assertIsOf(plan);
        ticket.assertRefuses(topics(4, CONSENTS), "partitions of topic shop.orders");
    }

    @Test
    void aTicketOfAccessCoversOnlyItsPlan() throws IOException {
        ReleasedTicket ticket = ReleasedTicket.named("access");
        AccessChanges plan = access(1024, CONSENTS);

        assertThat(plan.steps().stream().<Class<?>>map(AccessStep::getClass))
                .contains(AccessStep.class.getPermittedSubclasses());
        assertThat(plan.leftOut()).isEmpty();
        ticket.assertIsOf(plan);
        ticket.assertRefuses(access(512, CONSENTS), "producer_byte_rate");
    }

    @Test
    void aTicketOfAPolicyCoversOnlyItsPlan() throws IOException {
        ReleasedTicket ticket = ReleasedTicket.named("policy");

        ticket.assertIsOf(policy(3, 1024, CONSENTS));
        ticket.assertRefuses(policy(4, 1024, CONSENTS), "partitions of topic shop.orders");
        ticket.assertRefuses(policy(3, 512, CONSENTS), "producer_byte_rate");
    }

    @Test
    void aTicketOfTopicsCoversWhatWaitedForConsent() throws IOException {
        ReleasedTicket ticket = ReleasedTicket.named("topics-before-consent");

        ticket.assertIsOf(topics(3, NO_CONSENTS));
        topics(3, CONSENTS).requireSameAs(ticket.json());
        ticket.assertRefuses(topics(4, CONSENTS), "partitions of topic shop.orders");
    }

    @Test
    void aTicketOfAccessCoversWhatWaitedForConsent() throws IOException {
        ReleasedTicket ticket = ReleasedTicket.named("access-before-consent");

        ticket.assertIsOf(access(1024, NO_CONSENTS));
        access(1024, CONSENTS).requireSameAs(ticket.json());
        ticket.assertRefuses(access(512, CONSENTS), "producer_byte_rate");
    }

    @Test
    void aTicketOfAPolicyCoversWhatWaitedForConsent() throws IOException {
        ReleasedTicket ticket = ReleasedTicket.named("policy-before-consent");

        ticket.assertIsOf(policy(3, 1024, NO_CONSENTS));
        policy(3, 1024, CONSENTS).requireSameAs(ticket.json());
        ticket.assertRefuses(policy(4, 1024, CONSENTS), "partitions of topic shop.orders");
    }

    private static PolicyChanges policy(int partitionsOfOrders, double producerByteRate, Set<Consent> consents) {
        return PolicyChanges.of(topics(partitionsOfOrders, consents), access(producerByteRate, consents));
    }

    private static TopicChanges topics(int partitionsOfOrders, Set<Consent> consents) {
        return TopicPolicies.builder()
                .topic(TopicPolicy.named("shop.orders")
                        .partitions(partitionsOfOrders)
                        .build())
                .topic(TopicPolicy.named("shop.events")
                        .partitions(1)
                        .retention(Duration.ofDays(1))
                        .exact()
                        .build())
                .topic(TopicPolicy.named("shop.audit")
                        .partitions(1)
                        .replicationFactor(2)
                        .build())
                .topic(TopicPolicy.named("shop.prices")
                        .partitions(6)
                        .replicationFactor(3)
                        .compacted()
                        .build())
                .topic(TopicPolicy.named("shop.refunds")
                        .partitions(2)
                        .defaultReplicationFactor()
                        .build())
                .topic(TopicPolicy.named("shop.returns").partitions(2).build())
                .build()
                .validate(cluster())
                .plan(Mode.REASSIGN, consents);
    }

    private static ClusterState cluster() {
        Map<String, ConfigValue> defaults = Map.of(
                "cleanup.policy", new ConfigValue("delete", ConfigValue.Source.DEFAULT),
                "compression.type", new ConfigValue("producer", ConfigValue.Source.DEFAULT),
                "min.insync.replicas", new ConfigValue("1", ConfigValue.Source.DEFAULT),
                "retention.ms", new ConfigValue("604800000", ConfigValue.Source.DEFAULT));
        Map<String, ConfigValue> compressed = new HashMap<>(defaults);
        compressed.put("compression.type", new ConfigValue("gzip", ConfigValue.Source.DYNAMIC_TOPIC));
        ConfigSet broker =
                new ConfigSet(Map.of("compression.type", new ConfigValue("producer", ConfigValue.Source.DEFAULT)));
        return Clusters.healthy(3, 1, topic("shop.orders", 1), topic("shop.events", 2), topic("shop.audit", 3))
                .toBuilder()
                .topicConfigs(Observed.present(Map.of(
                        "shop.orders", new ConfigSet(defaults),
                        "shop.events", new ConfigSet(compressed),
                        "shop.audit", new ConfigSet(defaults))))
                .brokerConfigs(Observed.present(Map.of(1, broker, 2, broker, 3, broker)))
                .build();
    }

    private static Topic topic(String name, int id) {
        List<Integer> replicas = List.of(1, 2, 3);
        return Topic.builder(name)
                .id(new Uuid(7, id))
                .partition(Clusters.partition(0, replicas, replicas))
                .build();
    }

    private static AccessChanges access(double producerByteRate, Set<Consent> consents) {
        Map<String, Optional<String>> shop = Map.of("user", Optional.of("shop"));
        Map<String, Optional<String>> clientsOfShop =
                Map.of("user", Optional.of("shop"), "client-id", Optional.empty());
        AccessBackup existing = new AccessBackup(
                Observed.present(List.copyOf(AccessGrant.toUser("legacy")
                        .role(AccessRole.READ_TOPICS, "shop.orders")
                        .build()
                        .acls())),
                Observed.present(
                        List.of(new QuotaBackup(shop, Map.of("producer_byte_rate", 2e7, "consumer_byte_rate", 4e7)))),
                Observed.present(Map.of()));
        return AccessPolicy.builder()
                .owned(Ownership.of("shop.*"))
                .grant(AccessGrant.toUser("shop")
                        .role(AccessRole.WRITE_TOPICS, "shop.*")
                        .role(AccessRole.GROUPS, "shop.billing")
                        .build())
                .quota(new QuotaBackup(shop, Map.of("producer_byte_rate", producerByteRate)))
                .quota(new QuotaBackup(clientsOfShop, Map.of("request_percentage", 12.5)))
                .build()
                .validate(
                        new AccessState("cluster", existing, AccessState.WithoutAcls.DENIED),
                        Observed.present(new ClusterFeatures(Map.of())))
                .plan(Mode.RECONCILE, consents, Caller.superUser());
    }
}
