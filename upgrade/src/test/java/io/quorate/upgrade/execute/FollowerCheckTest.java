// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static io.quorate.upgrade.progress.SuccessfulRuns.successful;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Observed;
import io.quorate.problem.Problem;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.OffsetNotAvailableException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Followers cannot fetch from a leader with the wrong keystore. Its high watermarks stand still, and it drops them after 40 s. */
@Tag("sweep")
class FollowerCheckTest {

    private static final String KEYSTORE = "ssl.keystore.location";

    private final Map<SimulatedPartition, Long> stalledSince = new HashMap<>();
    private final SimulatedCluster cluster = Simulation.combined(this::tick);
    private final Simulation simulation = Simulation.of(cluster);
    private BooleanSupplier isWriting = () -> false;
    private IntPredicate isCutOff =
            node -> "wrong".equals(cluster.node(node).loaded.get(KEYSTORE));
    private long appended;
    private long committed;

    private void tick(SimulatedCluster ticking) {
        for (SimulatedPartition partition : ticking.partitions) {
            if (partition.leader < 0 || !isCutOff.test(partition.leader)) {
                stalledSince.remove(partition);
            } else if (ticking.nanos() - stalledSince.computeIfAbsent(partition, _ -> ticking.nanos())
                    > Duration.ofSeconds(40).toNanos()) {
                partition.replicas.stream()
                        .filter(node -> node != partition.leader)
                        .forEach(node -> partition.lagging.put(node, ticking.nanos() + 1));
            }
        }
        appended += isWriting.getAsBoolean() ? 1 : 0;
        committed = stalledSince.isEmpty() ? appended : committed;
    }

    @BeforeEach
    void count() {
        cluster.logSize = () -> appended;
        cluster.highWatermark = () -> committed;
    }

    private void runWith(String key, String value) {
        cluster.nodes.values().forEach(node -> {
            node.files.put(key, value);
            node.loaded.put(key, value);
        });
    }

    private UpgradePlan plainRestart() {
        return UpgradePlanner.targeting(
                        Simulation.careless(UpgradeRequest.restart()).build())
                .plan(simulation.survey());
    }

    private long seconds(UnaryOperator<RollingUpgradeCoordinator.Builder> settings) {
        UpgradeResult result = successful(settings.apply(simulation.coordinator())
                .build()
                .start(plainRestart())
                .await(Duration.ofMinutes(1)));
        assertThat(result.warnings()).isEmpty();
        return result.duration().toSeconds();
    }

    @ParameterizedTest
    @CsvSource({
        "true, broker.rack, a",
        "false, security.inter.broker.protocol, SSL",
        "false, authorizer.class.name, any"
    })
    void aBrokerThatFollowersCannotReachIsRevertedAndNoOtherIsStopped(boolean hasTraffic, String key, String value) {
        isWriting = () -> hasTraffic;
        runWith(key, value);

        assertThat(simulation.start(simulation.restart(KEYSTORE, "wrong")).describe())
                .contains("BLOCKED", "Followers cannot fetch from broker 2", "Node 2 runs with its previous settings");
        assertThat(cluster.rounds).containsOnly(Set.of(2));
        simulation.start(simulation.restart(KEYSTORE, "right")).requireSuccess();
    }

    @ParameterizedTest
    @CsvSource({"24, false", "300, true"})
    void aBrokerIsRevertedOnlyIfAnEditSinceItsStartDeletesNoRecords(String hours, boolean isReverted) {
        String key = "log.retention.hours";
        runWith(key, "720");
        cluster.oldestRecords.put("t2", cluster.now().minus(Duration.ofDays(10)));
        isWriting = () -> {
            if (!stalledSince.isEmpty()) {
                cluster.node(2).files.put(key, hours);
            }
            return true;
        };
        UpgradePlan plan = simulation.restart(KEYSTORE, "wrong");

        assertThat(simulation.start(plan).describe())
                .contains(
                        isReverted
                                ? "Node 2 runs with its previous settings"
                                : "Node 2 was not restored, because an edit");
        assertThat(cluster.node(2).loaded).containsEntry(key, isReverted ? hours : "720");

        isWriting = () -> true;
        cluster.node(2).files.put(key, "720");
        simulation.rollBack(plan).requireSuccess();
        assertThat(cluster.node(2).loaded).doesNotContainKey(KEYSTORE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void recordsThatOnlyTheLeaderHasHoldBackItsRepair(boolean consents) {
        cluster.hasEligibleReplicas = true;
        isWriting = () -> true;
        UpgradePlan plan = simulation.restart(KEYSTORE, "wrong");
        var surveyBeforeRun = simulation.survey();
        String[] refusal = {"BLOCKED", "Broker 2 was not stopped", "acks=1"};

        assertThat(simulation.start(plan).describe()).contains(refusal);
        isWriting = () -> false;
        assertThat(simulation.start(plan).describe()).contains(refusal);
        assertThat(simulation.rollBack(plan).describe()).contains(refusal);
        assertThat(cluster.rounds).hasSize(1);

        if (consents) {
            plan = UpgradePlanner.targeting(Simulation.careless(UpgradeRequest.restart())
                            .change(ConfigChange.setting(KEYSTORE, "wrong"))
                            .override(PreflightCheck.DATA_LOSS, "only metrics")
                            .build())
                    .plan(surveyBeforeRun);
        } else {
            cluster.hasEligibleReplicas = false;
        }
        simulation.rollBack(plan).requireSuccess();
    }

    @Test
    void writesThatEndWhenTheIsrShrinksDoNotHoldBackTheRevert() {
        cluster.hasEligibleReplicas = true;
        isWriting = () -> cluster.partitions.stream().allMatch(partition -> partition.lagging.isEmpty());

        assertThat(simulation.start(simulation.restart(KEYSTORE, "wrong")).describe())
                .contains("Followers cannot fetch from broker 2", "Node 2 runs with its previous settings");
    }

    @Test
    void commitsThatWaitInAnInternalTopicDoNotHoldBackTheRevert() {
        cluster.hasEligibleReplicas = true;
        cluster.partitions.forEach(partition -> partition.isInternal = true);
        isWriting = () -> true;

        assertThat(simulation.start(simulation.restart(KEYSTORE, "wrong")).describe())
                .contains("Followers cannot fetch from broker 2", "Node 2 runs with its previous settings");
    }

    @Test
    void aLeaderWithUnreplicatedRecordsIsRestoredOnceItIsDown() {
        cluster.hasEligibleReplicas = true;
        isWriting = () -> true;
        UpgradePlan plan = simulation.restart(KEYSTORE, "wrong");
        assertThat(simulation.start(plan).describe()).contains("Broker 2 was not stopped");

        cluster.node(2).running = false;

        simulation.rollBack(plan).requireSuccess();
    }

    @Test
    void aFileThatWasReplacedInPlaceIsNotRevertedAndARepeatedCallRestartsItsBroker() {
        isWriting = () -> true;
        cluster.node(3).files.put(KEYSTORE, "wrong");

        assertThat(simulation.start(plainRestart()).describe()).contains("BLOCKED", "from broker 3");
        assertThat(cluster.rounds).containsExactly(Set.of(2), Set.of(3));

        cluster.node(3).files.put(KEYSTORE, "right");
        simulation.start(plainRestart()).requireSuccess();
        assertThat(cluster.rounds).containsExactly(Set.of(2), Set.of(3), Set.of(3), Set.of(1));
    }

    @Test
    void aRollbackRepairsABrokerWhoseFaultShowedOnlyAfterTheRun() {
        runWith("security.inter.broker.protocol", "SSL");
        UpgradePlan plan = UpgradePlanner.targeting(Simulation.careless(UpgradeRequest.restart())
                        .change(1, ConfigChange.setting(KEYSTORE, "wrong"))
                        .build())
                .plan(simulation.survey());
        simulation.start(plan).requireSuccess();
        cluster.sleep(Duration.ofMinutes(1));

        simulation.rollBack(plan).requireSuccess();
        assertThat(cluster.partitions).allMatch(partition -> partition.isr.size() == 3);
    }

    @Test
    void aRestoredBrokerThatCannotFollowAChangedLeaderDoesNotBlockItsRollback() {
        runWith("security.inter.broker.protocol", "SSL");
        UpgradePlan plan = simulation.restart(KEYSTORE, "expires-soon");
        simulation.start(plan).requireSuccess();
        cluster.node(2).running = false;
        isCutOff = node -> node == 3 && cluster.node(3).loaded.containsKey(KEYSTORE);
        cluster.sleep(Duration.ofMinutes(1));
        cluster.sleep(Duration.ofMinutes(1));

        simulation.rollBack(plan).requireSuccess();
        assertThat(cluster.partitions).allMatch(partition -> partition.isr.size() == 3);
    }

    @Test
    void theLastInSyncReplicaIsNotStoppedWhileAnUncleanElectionCouldReplaceIt() {
        isWriting = () -> true;
        ConfigSet unclean = new ConfigSet(Map.of(
                "min.insync.replicas",
                new ConfigValue("1", ConfigValue.Source.DYNAMIC_TOPIC),
                "unclean.leader.election.enable",
                new ConfigValue("true", ConfigValue.Source.DYNAMIC_TOPIC)));
        cluster.details = state -> state.topicConfigs(Observed.present(
                cluster.partitions.stream().collect(Collectors.toMap(one -> one.topic, one -> unclean))));
        UpgradePlan plan = simulation.restart(KEYSTORE, "wrong");

        assertThat(simulation.start(plan).describe())
                .contains("BLOCKED", "unclean.leader.election.enable", "Could not restore");
        assertThat(cluster.rounds).hasSize(1);

        cluster.details = state -> state;
        simulation.rollBack(plan).requireSuccess();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theRollbackOfARaisedMinIsrStillRespectsUncleanElections(boolean allowsUncleanElection) {
        runWith("security.inter.broker.protocol", "SSL");
        UpgradePlan plan = UpgradePlanner.targeting(Simulation.careless(UpgradeRequest.restart())
                        .change(1, ConfigChange.of(Map.of(KEYSTORE, "wrong", "min.insync.replicas", "3"), Set.of()))
                        .build())
                .plan(simulation.survey());
        simulation.start(plan).requireSuccess();
        cluster.sleep(Duration.ofMinutes(1));
        ConfigSet configs = new ConfigSet(Map.of(
                "min.insync.replicas",
                new ConfigValue("3", ConfigValue.Source.STATIC_BROKER),
                "unclean.leader.election.enable",
                new ConfigValue(String.valueOf(allowsUncleanElection), ConfigValue.Source.DYNAMIC_TOPIC)));
        cluster.details = state -> state.topicConfigs(Observed.present(
                cluster.partitions.stream().collect(Collectors.toMap(one -> one.topic, one -> configs))));
        int starts = cluster.node(1).starts;

        UpgradeResult result = simulation.rollBack(plan);

        assertThat(result.isSuccess()).as(result.describe()).isEqualTo(!allowsUncleanElection);
        assertThat(cluster.node(1).starts).isEqualTo(allowsUncleanElection ? starts : starts + 1);
    }

    @Test
    void aSoundRollWaitsForTheIsrsOnlyOnceAndOnlyIfItIsSecuredAndIdle() {
        long plain = seconds(same -> same);
        runWith("inter.broker.listener.name", "internal");
        runWith("listener.security.protocol.map", "EXTERNAL:SSL, INTERNAL:PLAINTEXT");
        assertThat(seconds(same -> same) - plain).isLessThan(2);

        runWith("listener.security.protocol.map", "INTERNAL:SSL");
        assertThat(seconds(same -> same) - plain).isBetween(45L, 52L);
        assertThat(seconds(builder -> builder.canarySoak(Duration.ZERO)) - plain)
                .isLessThan(2);
        isWriting = () -> true;
        assertThat(seconds(same -> same) - plain).isLessThan(2);
    }

    @Test
    void aHarmlessSettingIsNotRevertedAndABrokerThatHealedIsNotRestarted() {
        isWriting = () -> true;
        isCutOff = node -> node == 2 && cluster.node(2).starts > 1;
        UpgradePlan plan = simulation.restart("num.io.threads", "6");

        assertThat(simulation.start(plan).describe()).contains("BLOCKED", "acks=1", "min.insync.replicas");
        isCutOff = node -> false;
        cluster.sleep(Duration.ofSeconds(5));
        simulation.start(plan).requireSuccess();

        assertThat(cluster.rounds).containsExactly(Set.of(2), Set.of(3), Set.of(1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyANewErrorInAFollowersLogShortensTheWait(boolean isNew) {
        isWriting = () -> true;
        isCutOff = node -> node == 2
                && cluster.node(2).starts == 2
                && cluster.nanos() < Duration.ofSeconds(80).toNanos();
        simulation.lifecycle().errors = Optional.of(node -> List.of((isNew ? cluster.nanos() : 0)
                + " ERROR [ReplicaFetcher leaderId=2, fetcherId=0] failed authentication"));

        assertThat(simulation.start(simulation.restart(KEYSTORE, "new")).describe())
                .contains(isNew ? "Node 2 runs with its previous settings" : "FINISHED");
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void theLastCopyOnEphemeralStorageIsStoppedOnlyByAFurtherCallWithConsent(boolean consents, boolean rollsBack) {
        isWriting = () -> true;
        simulation.lifecycle().ephemeral.add("/tmp");
        UpgradeRequest.Builder request =
                Simulation.careless(UpgradeRequest.restart()).change(ConfigChange.setting(KEYSTORE, "wrong"));
        UpgradePlan plan = UpgradePlanner.targeting(
                        (consents ? request.override(PreflightCheck.DATA_LOSS, "scratch data") : request).build())
                .plan(simulation.survey());
        var surveyBeforeRun = simulation.survey();

        assertThat(simulation.start(plan).describe()).contains("BLOCKED", "Node 2 must not be stopped");
        if (consents) {
            // The plan showed no loss, so the override that the run began with covers none.
            assertThat((rollsBack ? simulation.rollBack(plan) : simulation.start(plan)).describe())
                    .contains("BLOCKED", "a new reason");
            assertThat(cluster.rounds).hasSize(1);
            plan = UpgradePlanner.targeting(request.override(PreflightCheck.DATA_LOSS, "seen, and spared")
                            .build())
                    .plan(surveyBeforeRun);
        }
        cluster.losses.areExpected = consents;
        UpgradeResult next = rollsBack ? simulation.rollBack(plan) : simulation.start(plan);

        assertThat(next.isSuccess()).as(next.describe()).isEqualTo(consents && rollsBack);
        assertThat(cluster.rounds).hasSize(consents ? 2 : 1);
    }

    @Test
    void storageThatThePlanFoundEphemeralIsNotForgottenWhenItsReadFails() {
        simulation.lifecycle().ephemeral.add("/tmp");
        cluster.surroundings =
                survey -> survey.nextStarts(Map.of(2, simulation.lifecycle().nextStart(2, Set.of("log.dirs"))));
        isWriting = () -> true;
        simulation.lifecycle().misfortune = node -> simulation.lifecycle().failingReads = 1000;

        assertThat(simulation.start(simulation.restart(KEYSTORE, "wrong")).describe())
                .contains("could not read whether its storage is persistent");
    }

    @Test
    void anEphemeralBrokerIsStillRevertedIfOthersHaveItsRecords() {
        simulation.lifecycle().ephemeral.add("/tmp");

        assertThat(simulation
                        .start(simulation.restart(KEYSTORE, SimulatedLifecycle.LOCKED))
                        .describe())
                .contains("Node 2 runs with its previous settings");
    }

    @Test
    void aRollbackWaitsForFollowersThatAreInSyncNowhere() {
        runWith("security.inter.broker.protocol", "SSL");
        UpgradePlan plan = simulation.restart(KEYSTORE, "right");
        simulation.start(plan).requireSuccess();
        for (SimulatedPartition partition : cluster.partitions) {
            partition.leader = 1;
            partition.lagging.putAll(Map.of(2, Long.MAX_VALUE, 3, Long.MAX_VALUE));
        }

        assertThat(simulation.rollBack(plan).outcome()).isEqualTo(Outcome.BLOCKED);
        assertThat(cluster.node(1).starts).isEqualTo(2);
    }

    @Test
    void aRollbackWaitsOutAPassingFaultOfAnUnverifiedBroker() {
        runWith("security.inter.broker.protocol", "SSL");
        UpgradePlan plan = simulation.restart(KEYSTORE, "right");
        simulation.start(plan).requireSuccess();
        long until = cluster.nanos() + Duration.ofSeconds(80).toNanos();
        isCutOff = node -> node == 1 && cluster.nanos() < until;
        cluster.sleep(Duration.ofSeconds(50));

        simulation.rollBack(plan).requireSuccess();

        assertThat(cluster.violations).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"false, 3", "true, 0"})
    void followersAreUnverifiedOnlyOnAnIdleCluster(boolean hasTraffic, int count) {
        isWriting = () -> hasTraffic;

        assertThat(successful(simulation.start(plainRestart())).unverified())
                .filteredOn(
                        problem -> problem.message().startsWith("Not verified that followers can fetch from broker"))
                .map(Problem::subject)
                .doesNotHaveDuplicates()
                .hasSize(count);
    }

    @Test
    void anIdleWaitAboveTwoMinutesIsSkipped() {
        long plain = seconds(same -> same);
        runWith("security.inter.broker.protocol", "SSL");
        runWith("replica.lag.time.max.ms", "600000");

        assertThat(seconds(same -> same) - plain).isLessThan(2);
    }

    @Test
    void anAbortEndsTheIdleWaitAndARepeatedCallChecksThatBrokerAgain() {
        runWith("security.inter.broker.protocol", "SSL");
        CompletableFuture<UpgradeExecution> run = new CompletableFuture<>();
        isWriting = () -> {
            if (cluster.nanos() > Duration.ofSeconds(20).toNanos()) {
                run.join().abort();
            }
            return false;
        };
        UpgradePlan plan = simulation.restart(KEYSTORE, "wrong");
        run.complete(simulation
                .coordinator()
                .canarySoak(Duration.ofSeconds(1))
                .build()
                .start(plan));

        UpgradeResult aborted = run.join().await(Duration.ofMinutes(1));

        assertThat(aborted.outcome()).isEqualTo(Outcome.ABORTED);
        assertThat(aborted.duration()).isLessThan(Duration.ofSeconds(25));
        assertThat(simulation.start(plan).describe()).contains("Node 2 runs with its previous settings");
        assertThat(cluster.rounds).containsOnly(Set.of(2));
    }

    @Test
    void rareWritesCostSecondsForEachBroker() {
        long idle = seconds(same -> same);
        isWriting = () -> cluster.nodes.values().stream().anyMatch(node -> !node.isOnline(cluster.nanos()));

        assertThat(seconds(same -> same) - idle).isBetween(8L, 11L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFollowerThatIsFrozenOrBehindEverywhereCausesNoRevert(boolean isFrozen) {
        runWith("security.inter.broker.protocol", "SSL");
        isWriting = () -> {
            if (cluster.node(2).starts > 1
                    && cluster.nanos() > Duration.ofSeconds(20).toNanos()) {
                cluster.partitions.forEach(partition -> partition.lagging.put(3, Long.MAX_VALUE));
                cluster.node(3).loaded.put("state", isFrozen ? SimulatedLifecycle.UNREACHABLE : "slow");
            }
            return false;
        };
        UpgradeResult result = simulation.start(simulation.restart(KEYSTORE, "right"));

        assertThat(result.outcome()).isEqualTo(Outcome.BLOCKED);
        assertThat(result.describe().contains("Followers cannot fetch")).isEqualTo(!isFrozen);
        assertThat(cluster.node(2).starts).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theBrokersPasswordCanBeReplaced(boolean isRequested) {
        isWriting = () -> true;
        runWith("security.inter.broker.protocol", "SASL_PLAINTEXT");
        runWith("sasl.mechanism.inter.broker.protocol", "SCRAM-SHA-512");
        isCutOff = node ->
                cluster.node(node).starts > 1 && cluster.nodes.values().stream().anyMatch(other -> other.starts == 1);

        simulation
                .start(isRequested ? simulation.restart("sasl.jaas.config", "new") : plainRestart())
                .requireSuccess();
        assertThat(cluster.rounds).hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLeaderThatReportsNoHighWatermarksStopsTheRunButNotItsRollback(boolean rollsBack) {
        cluster.highWatermark = () -> {
            if (cluster.node(2).starts > 1) {
                throw new OffsetNotAvailableException("not caught up");
            }
            return committed;
        };
        UpgradePlan plan = simulation.restart(KEYSTORE, "right");

        assertThat(simulation.start(plan).describe()).contains("BLOCKED", "Could not verify that broker 2 works");
        assertThat(simulation.start(plan).outcome()).isEqualTo(Outcome.BLOCKED);
        assertThat(cluster.rounds).containsExactly(Set.of(2));

        if (rollsBack) {
            assertThat(successful(simulation.rollBack(plan)).describe())
                    .contains("Could not verify that broker 2 works");
        } else {
            cluster.highWatermark = () -> committed;
            simulation.start(plan).requireSuccess();
            assertThat(cluster.rounds).hasSize(3);
        }
    }
}
