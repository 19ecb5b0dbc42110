// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.backup.ClusterBackup;
import io.quorate.backup.GroupBackup;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.ReplacedVoter;
import io.quorate.group.CommittedOffset;
import io.quorate.group.ConsumerGroup;
import io.quorate.group.ConsumerGroups;
import io.quorate.group.GroupPartition;
import io.quorate.group.PartitionLag;
import io.quorate.group.ResetPlan;
import io.quorate.group.ResetRequest;
import io.quorate.group.ResetTarget;
import io.quorate.health.HealthCheck;
import io.quorate.health.HealthPolicy;
import io.quorate.health.QuorumFinding;
import io.quorate.health.bench.WireCluster;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.Live;
import io.quorate.observe.Section;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import net.jqwik.api.statistics.Statistics;
import net.jqwik.api.statistics.StatisticsReport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.QuorumInfo.ReplicaState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/** Quorate and plain {@code Admin} calls read the same random cluster over Kafka's protocol, and must agree. */
@Tag("sweep")
class RawAdminProperties implements AutoCloseable {
    private final WireCluster wire;
    private final Admin admin;

    RawAdminProperties() throws IOException {
        wire = new WireCluster(RandomCluster.TOPICS, RandomCluster.PARTITIONS);
        admin = Admin.create(Map.of("bootstrap.servers", wire.bootstrapServers(), "retry.backoff.ms", 0));
    }

    @Override
    public void close() throws IOException {
        admin.close();
        wire.close();
    }

    @Provide
    Arbitrary<RandomCluster> clusters() {
        return Arbitraries.randomValue(RandomCluster::of);
    }

    @StatisticsReport(onFailureOnly = true)
    @Property(tries = 150)
    void groupsLagAndBackupsAreWhatAdminSays(
            @ForAll("clusters") RandomCluster cluster, @ForAll IsolationLevel isolation) {
        wire.answerWith(new RandomAnswers(cluster)::to);

        Observed<Map<String, ConsumerGroup>> seen = ConsumerGroups.builder(admin)
                .readCommitted(id -> isolation == IsolationLevel.READ_COMMITTED)
                .build()
                .everyType()
                .observe();
        Map<String, GroupBackup> saved = ClusterBackup.of(
                        ClusterState.builder("c", Instant.EPOCH).build(), seen)
                .groups()
                .orElse(Map.of());

        List<GroupListing> readers = readers();
        assertThat(seen.value().orElseThrow()).hasSize(readers.size());
        for (GroupListing listed : readers) {
            ConsumerGroup group = Objects.requireNonNull(seen.orElse(Map.of()).get(listed.groupId()));
            GroupBackup backup = Objects.requireNonNull(saved.get(listed.groupId()));
            Optional<RawGroup> raw = RawGroup.read(admin, listed);
            assertThat(listed.type()).contains(group.type()).contains(backup.type());
            assertThat(backup.commits().value().map(RawAdminProperties::offsets))
                    .isEqualTo(raw.map(RawGroup::commits));
            if (raw.isPresent()) {
                assertSame(group, raw.get(), isolation);
            } else {
                assertThat(group.lag()).isEmpty();
                assertThat(seen.gaps()).extracting(Gap::category).contains(Gap.Category.DENIED);
            }
        }
        covers("type", List.of(GroupType.CLASSIC, GroupType.CONSUMER, GroupType.SHARE, GroupType.STREAMS));
        covers("lag", List.of(PartitionLag.class.getPermittedSubclasses()));
    }

    private void assertSame(ConsumerGroup group, RawGroup raw, IsolationLevel isolation) {
        assertThat(group.members()).hasValue(raw.members().size());
        Map<TopicPartition, GroupPartition> partitions =
                group.partitions().value().orElseThrow();
        assertThat(partitions.keySet()).isEqualTo(raw.partitions(admin));
        partitions.forEach((partition, one) -> {
            assertThat(Optional.of(one.lag()).filter(lag -> !(lag instanceof PartitionLag.EndUnknown)))
                    .as("%s in %s", group.groupId(), partition)
                    .isEqualTo(raw.lag(admin, partition, isolation));
            Statistics.label("type").collect(group.type());
            Statistics.label("lag").collect(one.lag().getClass());
        });
    }

    @Property(tries = 50)
    void aResetIsPlannedExactlyWhereAdminShowsThatItCanBeDone(@ForAll("clusters") RandomCluster cluster) {
        wire.answerWith(new RandomAnswers(cluster)::to);
        for (GroupListing listed : readers()) {
            ResetPlan plan = Quorate.using(admin)
                    .groupChanges()
                    .plan(ResetRequest.builder(listed.groupId(), new ResetTarget.Latest())
                            .build());

            IsolationLevel all = IsolationLevel.READ_UNCOMMITTED;
            Optional<RawGroup> possible = RawGroup.read(admin, listed)
                    .filter(raw -> raw.members().isEmpty() && !raw.commits().isEmpty())
                    .filter(raw -> raw.commits().keySet().stream()
                            .allMatch(
                                    partition -> raw.lag(admin, partition, all).isPresent()));
            assertThat(plan.problems().isEmpty()).as(plan.describe()).isEqualTo(possible.isPresent());
            possible.ifPresent(raw -> assertThat(plan.changes())
                    .hasSize(raw.commits().size())
                    .allSatisfy(change -> {
                        assertThat(change.from()).hasValue(raw.reached(admin, change.partition()));
                        assertThat(change.to())
                                .isEqualTo(RawGroup.offset(admin, change.partition(), OffsetSpec.latest(), all));
                    }));
        }
    }

    @StatisticsReport(onFailureOnly = true)
    @Property(tries = 100)
    void aVoterCountsOnlyIfItsOwnDirectoryKeepsUp(@ForAll("clusters") RandomCluster cluster) {
        wire.answerWith(new RandomAnswers(cluster)::to);

        ClusterState state = ClusterObserver.builder(admin)
                .sections(Set.of(Section.QUORUM))
                .build()
                .observe();
        var report = HealthCheck.with(HealthPolicy.defaults()).check(state);
        Optional<QuorumFinding.Degraded> found = report.finding(QuorumFinding.Degraded.class);

        QuorumInfo raw = Live.get(admin.describeMetadataQuorum().quorumInfo());
        List<ReplacedVoter> replaced = new ArrayList<>();
        List<Integer> behind = new ArrayList<>();
        List<Integer> inUseTwice = new ArrayList<>();
        for (ReplicaState voter : raw.voters()) {
            Optional<ReplicaState> newDisk = raw.observers().stream()
                    .filter(other -> other.replicaId() == voter.replicaId() && fetched(other) > fetched(voter))
                    .findFirst();
            if (fetched(raw.voters().getFirst()) - fetched(voter) > 5_000) {
                behind.add(voter.replicaId());
                newDisk.ifPresent(disk -> replaced.add(
                        new ReplacedVoter(voter.replicaId(), voter.replicaDirectoryId(), disk.replicaDirectoryId())));
            } else if (newDisk.isPresent()) {
                // The voter's own directory still fetches, so the other one may belong to a second node.
                inUseTwice.add(voter.replicaId());
            }
            assertThat(state.quorum().value().orElseThrow().isVoter(voter.replicaId()))
                    .isEqualTo(newDisk.isEmpty());
        }
        assertThat(found.map(QuorumFinding.Degraded::behind).orElse(List.of())).isEqualTo(behind);
        assertThat(found.map(QuorumFinding.Degraded::replaced).orElse(List.of()))
                .isEqualTo(replaced);
        assertThat(report.finding(QuorumFinding.SharedId.class)
                        .map(QuorumFinding.SharedId::nodeIds)
                        .orElse(List.of()))
                .isEqualTo(inUseTwice);
        cluster.voters().forEach(voter -> Statistics.label("voter").collect(voter));
        covers("voter", List.of(RandomCluster.Voter.values()));
    }

    private static void covers(String label, List<?> kinds) {
        Statistics.label(label)
                .coverage(checker -> kinds.forEach(kind -> checker.check(kind).count(count -> count > 0)));
    }

    private static long fetched(ReplicaState replica) {
        return replica.lastFetchTimestamp().orElse(0);
    }

    private List<GroupListing> readers() {
        return Live.get(admin.listGroups().all()).stream()
                .filter(group -> !group.protocol().equals("connect"))
                .toList();
    }

    private static Map<TopicPartition, Long> offsets(Map<TopicPartition, CommittedOffset> commits) {
        return commits.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, entry -> entry.getValue().offset()));
    }
}
