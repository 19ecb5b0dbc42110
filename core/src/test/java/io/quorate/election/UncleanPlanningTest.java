// SPDX-License-Identifier: Apache-2.0
package io.quorate.election;

import static io.quorate.cluster.GoldenJson.assertGolden;
import static io.quorate.cluster.GoldenJson.parse;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Clusters;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.election.ElectionPlan.Choice;
import io.quorate.internal.gap.StoredSubjects;
import io.quorate.problem.Finding;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicConsent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UncleanPlanningTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final Partition OFFLINE =
            Partition.builder(0).replicas(List.of(4, 2, 3)).elr(List.of(4)).build();
    private static final Gap DENIED = new Gap(
            StoredSubjects.parse("log dirs of broker 3"), Gap.Category.DENIED, "Missing ACL: DESCRIBE on the cluster");
    private static final Observed<Map<String, Map<TopicPartition, Long>>> COMMITS =
            Observed.of(Map.of("billing", Map.of(ORDERS, 100L)), List.of(Clusters.gap("offsets of group audit")));

    @Test
    void theLargestLogOfATopicThatKeepsEverythingIsChosenAndPutFirst() throws IOException {
        UncleanPlanning planning = planning(state(OFFLINE, Map.of(2, 171L, 3, 1268L)));
        ElectionPlan plan = plan(planning, ORDERS);

        assertThat(planning.order(plan.choices().getFirst())).containsExactly(3, 4, 2);
        assertGolden("election-plan", plan.toJson());
        assertGolden(
                "election-result",
                new ElectionResult(
                                ElectionType.UNCLEAN,
                                Map.of(ORDERS, 3),
                                Set.of(),
                                List.of(),
                                Map.of(ORDERS, 90L),
                                COMMITS)
                        .toJson());
    }

    @Test
    void anEligibleLeaderThatIsNoReplicaIsNotNamedAndDoesNotBlockTheElection() {
        Partition down =
                Partition.builder(0).replicas(List.of(4)).elr(List.of(1, 4)).build();
        Partition back = Partition.builder(0)
                .replicas(List.of(3))
                .elr(List.of(1))
                .lastKnownElr(List.of(3))
                .build();

        assertThat(leftOut(planning(state(down, Map.of()))))
                .contains("brokers [4]", "planUnclean(Map)", "restarts empty");
        assertThat(plan(planning(state(back, Map.of(3, 0L))), ORDERS).describe())
                .contains("Elect broker 3")
                .doesNotContain("First try");
    }

    @Test
    void onlyAnUncleanElectionOfACoordinatorWarnsOfCommits() {
        Map<TopicPartition, Integer> elected = Map.of(new TopicPartition("__consumer_offsets", 1), 2);

        assertThat(new ElectionResult(ElectionType.UNCLEAN, elected, Set.of(), List.of(), Map.of(), COMMITS).describe())
                .contains("below min.insync.replicas", "cannot commit offsets");
        assertThat(ElectionResult.of(elected, Set.of(), List.of()).describe()).doesNotContain("commit");
    }

    @Test
    void theOrderStaysWhereKafkaWouldTakeTheChosenReplica() {
        UncleanPlanning planning = planning(state(OFFLINE, Map.of(2, 500L, 3, 500L)));

        assertThat(plan(planning, ORDERS).choices())
                .singleElement()
                .matches(choice -> choice.leader() == 2 && !planning.needsReordering(choice));
    }

    @Test
    void withoutAllSizesKafkasChoiceStaysUnlessTheCallerNamesABroker() {
        ClusterState state = state(OFFLINE, Map.of(2, 171L)).toBuilder()
                .logDirs(Observed.of(Map.of(2, dirs(Map.of(ORDERS, 171L))), List.of(DENIED)))
                .build();

        assertThat(plan(planning(state), ORDERS).describe()).contains("Elect broker 2", "no evidence");
        assertThat(plan(named(state, 3), ORDERS).choices()).map(Choice::leader).containsExactly(3);
        assertThat(leftOut(named(state, 4))).contains("broker 4 is offline");
        assertThat(plan(named(state, 1), ORDERS).describe()).contains("Refused", "not one of its replicas");
    }

    @Test
    void sizeIsNoEvidenceWhereRecordsAreRemoved() {
        Gap denied = new Gap(
                StoredSubjects.parse("producer state of broker 3"),
                Gap.Category.DENIED,
                "Missing ACL: READ on topic orders");
        for (var configs : List.of(
                configs("cleanup.policy", "compact"),
                configs("retention.ms", "1000"),
                configs("retention.bytes", "1000"),
                configs("remote.storage.enable", "true"),
                Observed.<Map<String, ConfigSet>>unavailable(DENIED))) {
            ClusterState state = state(OFFLINE, Map.of(2, 1L, 3, 900L)).toBuilder()
                    .topicConfigs(configs)
                    .build();
            var planning = new UncleanPlanning(state, Map.of(), Map.of(ORDERS, Observed.unavailable(denied)));

            assertThat(plan(planning, ORDERS).describe())
                    .contains("Elect broker 2", "Kafka's own choice", "no evidence", "READ on topic orders");
        }
    }

    @Test
    void producerStateShowsTheNewerLog() {
        ProducerState first = producer(1, 0, 189, 50);

        assertThat(chosen(List.of(first), List.of(producer(1, 0, 529, 50)))).isEqualTo(3);
        assertThat(chosen(List.of(first), List.of(producer(1, 1, 0, 50)))).isEqualTo(3);
        assertThat(chosen(List.of(first), List.of(first, producer(2, 0, 0, 60))))
                .isEqualTo(3);
        assertThat(chosen(List.of(producer(1, 0, Integer.MAX_VALUE, 40)), List.of(first)))
                .as("the sequence has wrapped around")
                .isEqualTo(3);
        assertThat(chosen(List.of(first), List.of(first, producer(2, 0, 0, 10))))
                .as("the other producer may have expired on broker 2")
                .isEqualTo(2);
        assertThat(chosen(
                        List.of(first, producer(2, 0, 7, 50)), List.of(producer(1, 0, 190, 50), producer(2, 0, 6, 50))))
                .as("the logs have diverged")
                .isEqualTo(2);
    }

    @Test
    void aProducerThatMayHaveExpiredOnTheOtherReplicaIsIgnored() {
        ProducerState stuck =
                inTransaction(producer(1, 0, 9, -Duration.ofDays(3).toMillis()));

        assertThat(chosen(List.of(), List.of(stuck))).isEqualTo(2);
        assertThat(chosen(
                        List.of(),
                        List.of(producer(1, 0, 9, -Duration.ofMinutes(1430).toMillis()))))
                .isEqualTo(2);
        assertThat(chosen(List.of(), List.of(inTransaction(producer(1, 0, 9, 0)))))
                .as("producers may expire sooner than by default")
                .isEqualTo(2);
        assertThat(chosen(List.of(stuck), List.of(producer(2, 0, 0, 0)))).isEqualTo(3);
        assertThat(chosen(List.of(), List.of(producer(2, 0, 0, 0)))).isEqualTo(3);
    }

    @Test
    void contradictingProducerStateIsNoEvidence() {
        assertThat(chosen(List.of(producer(1, 0, (1 << 30) + 100, 90)), List.of(producer(1, 0, 5, 10))))
                .as("broker 3 lags by more than half of all sequence numbers")
                .isEqualTo(2);
        assertThat(chosen(
                        List.of(producer(1, 0, 5, 10), producer(2, 0, 0, 90)),
                        List.of(producer(1, 0, 6, 20), producer(3, 0, 0, 20))))
                .as("broker 3 has an uncommitted tail, and broker 2 a later producer")
                .isEqualTo(2);
    }

    @Test
    void aTopicWithAnEmptyCleanupPolicyKeepsEverything() {
        ConfigSet uncleaned = Objects.requireNonNull(
                configs("cleanup.policy", "").orElse(Map.of()).get("orders"));

        assertThat(Recency.keepsEverything("orders", uncleaned)).isTrue();
    }

    @Test
    void streamsPurgesItsRepartitionTopics() {
        ConfigSet forever = Objects.requireNonNull(
                configs("cleanup.policy", "delete").orElse(Map.of()).get("orders"));

        assertThat(List.of(
                        "app-counts-repartition",
                        "app-join-subscription-response-topic",
                        "app-KTABLE-FK-JOIN-SUBSCRIPTION-REGISTRATION-0000000006-topic",
                        "repartition-requests"))
                .filteredOn(topic -> Recency.keepsEverything(topic, forever))
                .containsExactly("repartition-requests");
    }

    @Test
    void anEmptyLogLeadsOnlyIfItIsNamedOrAhead() {
        ClusterState state = state(OFFLINE, Map.of(2, 0L, 3, 900L)).toBuilder()
                .topicConfigs(Observed.unavailable(DENIED))
                .build();

        UncleanPlanning purged = new UncleanPlanning(
                state,
                Map.of(),
                Map.of(
                        ORDERS,
                        Observed.present(
                                Map.of(2, List.of(producer(7, 0, 299, 2)), 3, List.of(producer(7, 0, 99, 1))))));

        assertThat(leftOut(planning(state))).contains("broker 2 is empty", "planUnclean(Map)");
        assertThat(plan(purged, ORDERS).choices()).map(Choice::leader).containsExactly(2);
        assertThat(plan(named(state, 2), ORDERS).describe())
                .contains("Elect broker 2", "broker 2 has 0 B", "broker 3 has 900 B", "the chosen log is empty");
        assertThat(plan(named(state, 3), ORDERS).describe()).doesNotContain("Warning");
        assertThat(plan(planning(state(OFFLINE, Map.of(2, 0L, 3, 0L))), ORDERS).describe())
                .doesNotContain("Warning");
    }

    @Test
    void aBrokerThatHasLostTheLogIsNoCandidate() {
        ClusterState state = state(OFFLINE, Map.of()).toBuilder()
                .logDirs(Observed.present(Map.of(2, dirs(Map.of()), 3, dirs(Map.of(ORDERS, 0L)))))
                .build();

        assertThat(plan(planning(state), ORDERS).choices()).map(Choice::leader).containsExactly(3);
    }

    @Test
    void whatCannotBeElectedSafelyIsLeftOut() {
        ClusterState state = state(OFFLINE, Map.of(2, 1L, 3, 2L));

        assertThat(leftOut(
                        planning(state.toBuilder().brokers(Clusters.brokers(1)).build())))
                .contains("no replica is online", "[4]");
        assertThat(leftOut(planning(state.toBuilder()
                        .reassignments(Observed.unavailable(DENIED))
                        .build())))
                .contains("cannot be listed", "name broker 2");
        assertThat(leftOut(planning(state(OFFLINE.toBuilder().elr(List.of(2)).build(), Map.of(2, 1L, 3, 2L)))))
                .contains("broker 2 is online and eligible");
    }

    @Test
    void aCordonBlocksOnlyAnElectionThatReordersItsBroker() {
        ClusterState state = state(OFFLINE, Map.of(2, 1L, 3, 2L));

        assertThat(planning(state).brokersInNewOrders(List.of(ORDERS))).containsExactlyInAnyOrder(2, 3, 4);
        assertThat(named(state, 2).brokersInNewOrders(List.of(ORDERS))).isEmpty();
        assertThat(leftOut(cordoned(planning(state), 4)))
                .contains("broker 4, which is cordoned", "unregister it", "removes its replica", "name broker 2");
        assertThat(leftOut(cordoned(planning(state), 2)))
                .contains("Remove cordoned.log.dirs")
                .doesNotContain("unregister");
        assertThat(plan(cordoned(named(state, 2), 4), ORDERS).choices())
                .map(Choice::leader)
                .containsExactly(2);
        assertThat(plan(cordoned(planning(state), 1), ORDERS).choices())
                .map(Choice::leader)
                .containsExactly(3);
    }

    @Test
    void aCordonThatTheControllerDoesNotDiscloseIsUnverified() {
        ElectionPlan plan = plan(
                new UncleanPlanning(
                        state(OFFLINE, Map.of(2, 1L, 3, 2L)),
                        Map.of(),
                        Map.of(),
                        new CordonedReplicas(Set.of(), Set.of(4))),
                ORDERS);

        assertThat(plan.choices()).hasSize(1);
        assertThat(plan.unverified()).map(gap -> gap.subject().text()).contains("cordon of broker 4");
        assertThat(plan.describe()).contains("Could not read cordon of broker 4");
    }

    @Test
    void aPartitionDoesNotRestartEmptyOnOrBesideACordonedBroker() {
        ClusterState lost = state(Partition.builder(0).replicas(List.of(7, 8)).build(), Map.of()).toBuilder()
                .logDirs(Observed.present(Map.of(
                        2,
                        List.of(new LogDir("/data", Optional.empty(), Optional.empty(), true, Map.of())),
                        3,
                        dirs(Map.of()))))
                .build();

        assertThat(leftOut(named(lost, 2))).contains("takes no new replica", "name another broker");
        assertThat(leftOut(cordoned(named(lost, 3), 8)))
                .contains("unregister it")
                .doesNotContain("Kafka's own choice");
        assertThat(plan(cordoned(named(lost, 3), 7), ORDERS).choices())
                .as("broker 7 is replaced")
                .hasSize(1);
    }

    @Test
    void aTypoOrAMissingConsentRefusesTheWholePlan() {
        UncleanPlanning planning = planning(state(OFFLINE, Map.of(2, 1L, 3, 2L)));
        Set<TopicConsent> consent = Set.of(new TopicConsent("orders", Risk.DATA_LOSS));

        assertThat(plan(planning, ORDERS).refusals(consent)).isEmpty();
        assertThat(plan(planning, ORDERS).refusals(Set.of(new TopicConsent("orders", Risk.DURABILITY))))
                .hasSize(1);
        assertThat(plan(planning, ORDERS, new TopicPartition("orders", -1), new TopicPartition("oders", 0))
                        .refusals(consent))
                .hasSize(2);
    }

    @Test
    void aPlanIsStaleOnlyIfTheChoiceWouldBeAnother() {
        UncleanPlanning before = planning(state(OFFLINE, Map.of(2, 10L, 3, 90L)));
        Choice choice = plan(before, ORDERS).choices().getFirst();

        assertThat(planning(state(OFFLINE, Map.of(2, 10L, 3, 80L))).changeSince(before, choice))
                .isEmpty();
        assertThat(planning(state(OFFLINE, Map.of(2, 10L, 3, 0L))).changeSince(before, choice))
                .contains("broker 2 would now be chosen, not broker 3");
        assertThat(named(state(OFFLINE, Map.of(2, 10L, 3, 0L)), 3).changeSince(before, choice))
                .contains("the log of broker 3 is now empty");
    }

    @Test
    void aBrokerWithoutAReplicaCanBeNamedOnlyWhileNoReplicaIsOnline() {
        ClusterState lost = state(Partition.builder(0).replicas(List.of(7, 8)).build(), Map.of());
        ClusterState survivor =
                state(Partition.builder(0).replicas(List.of(7, 3)).build(), Map.of(3, 10L));
        ElectionPlan plan = plan(named(lost, 2), ORDERS);

        assertThat(leftOut(planning(lost))).contains("planUnclean(Map)");
        assertThat(plan.describe()).contains("[DATA_LOSS]", "restarts EMPTY", "replicas [2, 8]");
        assertThat(plan(named(lost, 9), ORDERS).choices()).isEmpty();
        assertThat(plan(named(survivor, 2), ORDERS).choices()).isEmpty();
        assertThat(named(survivor, 2).choose(ORDERS, new ArrayList<>())).isEmpty();
    }

    @Test
    void theScriptsFileIsReadAndWritten(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("partitions.json");
        Elections.writePartitions(Set.of(ORDERS), file);

        assertThat(parse(Files.readString(file)))
                .isEqualTo(Map.of("partitions", List.of(Map.of("topic", "orders", "partition", 0))));
        assertThat(Elections.readPartitions(file)).containsExactly(ORDERS);
        assertThat(Elections.readPartitions(Files.writeString(file, "{\"partitions\":[]}")))
                .isEmpty();
        for (String wrong : List.of(
                "",
                "{}",
                "[]",
                "{'partitions':[",
                "{'partitions':[{'topic':'a'}]}",
                "{'partitions':[null]}",
                "{'partitions':[{'topic':'','partition':0}]}",
                "{'partitions':[{'topic':'a','partition':-1}]}",
                "{'partitions':[{'topic':'a','partition':0},{'topic':'a','partition':0}]}")) {
            Files.writeString(file, wrong.replace('\'', '"'));
            assertThatIllegalArgumentException()
                    .as(wrong)
                    .isThrownBy(() -> Elections.readPartitions(file))
                    .withMessageContaining("partitions.json");
        }
    }

    private static ClusterState state(Partition partition, Map<Integer, Long> sizes) {
        Map<Integer, List<LogDir>> dirs = new HashMap<>();
        sizes.forEach((broker, bytes) -> dirs.put(broker, dirs(Map.of(ORDERS, bytes))));
        return Clusters.healthy(3, 1, Clusters.topic("orders", partition)).toBuilder()
                .reassignments(Observed.present(List.of()))
                .logDirs(Observed.present(dirs))
                .topicConfigs(configs("cleanup.policy", "delete"))
                .build();
    }

    private static List<LogDir> dirs(Map<TopicPartition, Long> sizes) {
        return List.of(new LogDir("/data", Optional.empty(), Optional.empty(), sizes));
    }

    private static UncleanPlanning planning(ClusterState state) {
        return new UncleanPlanning(state, Map.of(), Map.of());
    }

    private static UncleanPlanning named(ClusterState state, int leader) {
        return new UncleanPlanning(state, Map.of(ORDERS, leader), Map.of());
    }

    private static UncleanPlanning cordoned(UncleanPlanning planning, int broker) {
        return new UncleanPlanning(
                planning.state(),
                planning.wanted(),
                planning.producers(),
                new CordonedReplicas(Set.of(broker), Set.of()));
    }

    /** Those of a topic that keeps everything, with one change. */
    private static Observed<Map<String, ConfigSet>> configs(String key, String value) {
        Map<String, String> all =
                new HashMap<>(Map.of("cleanup.policy", "delete", "retention.ms", "-1", "retention.bytes", "-1"));
        all.put(key, value);
        Map<String, ConfigValue> values = new HashMap<>();
        all.forEach((name, text) -> values.put(name, new ConfigValue(text, ConfigValue.Source.DYNAMIC_TOPIC)));
        return Observed.present(Map.of("orders", new ConfigSet(values)));
    }

    /** The time is in milliseconds since a minute before the observation. */
    private static ProducerState producer(long id, int epoch, int sequence, long time) {
        long timestamp = state(OFFLINE, Map.of()).observedAt().minusSeconds(60).toEpochMilli() + time;
        return new ProducerState(id, epoch, sequence, timestamp, OptionalInt.empty(), OptionalLong.empty());
    }

    private static ProducerState inTransaction(ProducerState state) {
        return new ProducerState(
                state.producerId(),
                0,
                state.lastSequence(),
                state.lastTimestamp(),
                OptionalInt.empty(),
                OptionalLong.of(0));
    }

    /** The choice between brokers 2 and 3, whose logs have the same size. */
    private static int chosen(List<ProducerState> onTwo, List<ProducerState> onThree) {
        UncleanPlanning planning = new UncleanPlanning(
                state(OFFLINE, Map.of(2, 9L, 3, 9L)),
                Map.of(),
                Map.of(ORDERS, Observed.present(Map.of(2, onTwo, 3, onThree))));
        return plan(planning, ORDERS).choices().getFirst().leader();
    }

    private static ElectionPlan plan(UncleanPlanning planning, TopicPartition... partitions) {
        return planning.plan(List.of(partitions), List.of(), chosen -> COMMITS);
    }

    private static String leftOut(UncleanPlanning planning) {
        ElectionPlan plan = plan(planning, ORDERS);
        assertThat(plan.choices()).isEmpty();
        assertThat(plan.isExecutable()).isTrue();
        assertThat(plan.problems()).singleElement().satisfies(problem -> {
            assertThat(problem.kind()).isEqualTo(plan.leftOut().getFirst().kind());
            assertThat(problem.level()).isEqualTo(Finding.Level.WARNING);
        });
        return plan.leftOut().getFirst().cause();
    }
}
