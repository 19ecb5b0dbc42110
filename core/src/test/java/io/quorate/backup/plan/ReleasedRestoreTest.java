// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.ReleasedFile;
import io.quorate.backup.ClusterBackup;
import io.quorate.backup.ConfigScope;
import io.quorate.backup.plan.SimulatedCluster.Group;
import io.quorate.backup.plan.SimulatedCluster.Log;
import io.quorate.backup.plan.SimulatedCluster.SimulatedTopic;
import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Clusters;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.group.CommittedOffset;
import io.quorate.group.GroupPhase;
import io.quorate.result.ReleasedTicket;
import io.quorate.topic.Risk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Released tickets of restores, and a released backup with a record time that was not checked for transaction markers. */
class ReleasedRestoreTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final RestoreOptions CONSENTING = RestoreOptions.builder()
            .placement(Placement.AS_IN_BACKUP)
            .consent("topic events", Risk.ORDERING)
            .consent("group billing", Risk.SKIPPED_RECORDS)
            .acceptAccessRisks()
            .consent("configs of topic orders retention.ms", Risk.DATA_LOSS)
            .build();

    private final SimulatedCluster source = new SimulatedCluster("cluster", 2);
    private final SimulatedCluster target = new SimulatedCluster("cluster", 2);

    @Test
    void aTicketWithEveryTypeOfStepCoversOnlyItsPlan() throws IOException {
        ReleasedTicket ticket = ReleasedTicket.named("restore");
        differInEverySection();
        // This group gets the log start of the added partitions, which the released ticket does not know of.
        target.groups.put("reader", stoppedAt(new TopicPartition("events", 0), 3));
        RestorePlan plan = plan(CONSENTING);

        assertThat(plan.steps().stream().<Class<?>>map(RestoreStep::getClass))
                .contains(RestoreStep.class.getPermittedSubclasses());
        ticket.assertIsOf(plan, "riskyAccess");

        target.standing(GroupPhase.EMPTY, 3);
        ticket.assertRefuses(plan(CONSENTING), "offset of group billing in orders-0");
        target.standing(GroupPhase.EMPTY, 2);
        target.topics.put("orders", topic(9, 1));
        ticket.assertRefuses(plan(CONSENTING), "id of topic orders");
    }

    @Test
    void aTicketCoversWhatWaitedForConsentOrForAGroupToStop() throws IOException {
        ReleasedTicket ticket = ReleasedTicket.named("restore-before-consent");
        differInEverySection();
        target.standing(GroupPhase.STABLE, 1);

        ticket.assertIsOf(
                plan(RestoreOptions.builder().placement(Placement.AS_IN_BACKUP).build()), "riskyAccess");

        target.standing(GroupPhase.EMPTY, 2);
        plan(CONSENTING).requireSameAs(ticket.json());
        source.standing(GroupPhase.EMPTY, 7);
        ticket.assertRefuses(plan(CONSENTING), "offset of group billing in orders-0");
    }

    @Test
    void aTicketCoversNoAclThatHasBecomeRisky() throws IOException {
        ReleasedTicket ticket = ReleasedTicket.named("restore-harmless-acl");
        target.topics.put("orders", topic(1, 1));
        source.acls.add(readAcl("User:audit", "orders"));
        target.acls.add(readAcl("User:shop", "*"));

        ticket.assertIsOf(plan(CONSENTING), "riskyAccess");

        target.acls.clear();
        ticket.assertRefuses(plan(CONSENTING), "needs consent now");
    }

    @Test
    void aTicketCoversRunningConsumersOnlyOfTheTopicThatItShowed() throws IOException {
        ReleasedTicket ticket = ReleasedTicket.named("restore-recreated-topic");
        RestoreOptions options = RestoreOptions.builder()
                .sections(Set.of(RestoreSection.TOPICS))
                .consent("topic orders", Risk.DATA_LOSS)
                .consent("topic refunds", Risk.DATA_LOSS)
                .build();
        source.topics.put("orders", topic(1, 1));
        source.topics.put("refunds", topic(2, 1));
        source.standing(GroupPhase.STABLE, 6);
        source.groups.put("audit", stoppedAt(new TopicPartition("refunds", 0), 6));
        target.groups.put("billing", new Group(GroupPhase.STABLE, Map.of()));

        ticket.assertIsOf(plan(options));

        target.groups.put("audit", new Group(GroupPhase.STABLE, Map.of()));
        ticket.assertRefuses(plan(options), "risk DATA_LOSS for topic refunds");
    }

    @Test
    void aTicketCoversARetentionPinOnlyOnTheUnreadBrokerThatItShowed() throws IOException {
        ReleasedTicket ticket = ReleasedTicket.named("restore-retention-pin");
        Map<String, String> defaults = Map.of("log.index.interval.bytes", "8192");
        RestoreItem item = new RestoreItem.OfConfigs(
                ConfigScope.BROKER, ConfigScope.EVERY_BROKER, Optional.of("log.index.interval.bytes"));
        RestoreOptions options = RestoreOptions.builder()
                .consent(item.subject().text(), Risk.DATA_LOSS)
                .build();

        ticket.assertIsOf(
                BrokerDefaultsBackup.create(defaults, Map.of(1, "2160")).plan(options));
        ticket.assertRefuses(
                BrokerDefaultsBackup.create(defaults, Map.of(2, "336")).plan(options), "retention pin on broker 1");
    }

    @Test
    void aTicketForMinIsrCoversOnlyTheOfflineTopicsThatItShowed() throws IOException {
        ReleasedTicket ticket = ReleasedTicket.named("restore-offline-topics");
        target.topics.put("orders", topic(1, 1));
        target.topics.put("scratch", topic(2, 1));
        source.set(ConfigScope.BROKER, ConfigScope.EVERY_BROKER).put("min.insync.replicas", "2");

        ticket.assertIsOf(planWhileOffline("scratch"), "offlineTopics");
        ticket.assertRefuses(planWhileOffline("orders", "scratch"), "topic orders");
    }

    @Test
    void onlyTheUncheckedRecordTimeOfABackupNeedsConsent(@TempDir Path directory) throws IOException {
        ReleasedFile file = ReleasedFile.of("0682cb05/backup-marker-check.json");
        ClusterBackup backup = ClusterBackup.readFrom(file.path());
        target.topics.put("orders", topic(9, 1));
        target.groups.put("checked", stoppedAt(ORDERS, 2));
        target.groups.put("unchecked", stoppedAt(ORDERS, 2));
        RestoreOptions.Builder byTime =
                RestoreOptions.builder().only(Set.of("orders"), Set.of()).offsets(OffsetRestore.BY_TIMESTAMP);

        assertThat(target.plan(backup, byTime.build()).writes())
                .map(restoreStep -> restoreStep.subject().text())
                .containsExactly("group checked");
        assertThat(target.plan(backup, byTime.acceptUncheckedRecordTimes().build())
                        .facts())
                .containsEntry("offset of group checked in orders-0", "2 -> 4")
                .containsEntry("offset of group unchecked in orders-0", "2 -> 6");

        Path again = directory.resolve("again.json");
        backup.writeTo(again);
        ReleasedFile.assertWhole(file.text(), Files.readString(again));
    }

    private void differInEverySection() {
        source.topics.put("orders", topic(1, 1));
        target.topics.put("orders", topic(1, 1));
        source.set(ConfigScope.TOPIC, "orders").put("retention.ms", "86400000");
        target.set(ConfigScope.TOPIC, "orders").put("retention.ms", "1209600000");
        source.topics.put("events", topic(2, 3));
        target.topics.put("events", topic(2, 1));
        source.topics.put("prices", topic(3, 2));
        source.set(ConfigScope.TOPIC, "prices").put("cleanup.policy", "compact");
        source.topics.put("audit", topic(4, 1));
        target.topics.put("audit", topic(4, 1));
        source.set(ConfigScope.TOPIC, "audit").put("retention.bytes", "1000000");
        source.quotas.put(Map.of("user", Optional.of("shop")), Map.of("producer_byte_rate", 1024.0));
        source.acls.add(readAcl("User:audit", "orders"));
        source.users.put("shop", Map.of("SCRAM-SHA-512", 4096));
        source.standing(GroupPhase.EMPTY, 6);
        target.standing(GroupPhase.EMPTY, 2);
    }

    private RestorePlan plan(RestoreOptions options) {
        return target.plan(source.backup(), options);
    }

    private RestorePlan planWhileOffline(String... names) {
        Map<String, Topic> topics = new HashMap<>(target.state().topics().orElseThrow());
        for (String name : names) {
            topics.put(name, Clusters.topic(name, Clusters.partition(0, List.of(1, 2), List.of())));
        }
        ClusterState state = target.state().toBuilder()
                .topics(Observed.present(topics))
                .features(Observed.present(
                        new ClusterFeatures(Map.of("metadata.version", 30, "eligible.leader.replicas.version", 1))))
                .build();
        return RestorePlanner.plan(
                source.backup(),
                new RestoreTarget(state, target.backup(), Map.of(), Map.of()),
                RestoreOptions.builder()
                        .minIsrRisks(Set.of(Risk.DATA_LOSS, Risk.DURABILITY))
                        .build());
    }

    private static SimulatedTopic topic(int id, int partitions) {
        Log log = new Log(0, LongStream.range(95, 105).boxed().toList());
        return new SimulatedTopic(
                new Uuid(7, id), Collections.nCopies(partitions, List.of(1, 2)), Collections.nCopies(partitions, log));
    }

    private static Group stoppedAt(TopicPartition partition, long offset) {
        return new Group(GroupPhase.EMPTY, Map.of(partition, new CommittedOffset(offset, Optional.empty(), "")));
    }

    private static AclBinding readAcl(String principal, String topic) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry(principal, "*", AclOperation.READ, AclPermissionType.ALLOW));
    }
}
