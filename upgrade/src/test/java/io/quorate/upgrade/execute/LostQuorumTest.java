// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static io.quorate.upgrade.progress.SuccessfulRuns.successful;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.architecture.Sweeps;
import io.quorate.cluster.ControllerEndpoint;
import io.quorate.cluster.Endpoint;
import io.quorate.cluster.Gap;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Observed;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import io.quorate.upgrade.internal.run.ClusterGateway;
import io.quorate.upgrade.internal.run.ListenerCertificate;
import io.quorate.upgrade.journal.UpgradeJournalSession;
import io.quorate.upgrade.journal.UpgradeRecord;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.SwapOrder;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Controllers that can call the others, and that nobody can call. An election needs a majority of sound ones. */
@Tag("sweep")
class LostQuorumTest {
    private static final String KEYSTORE = "ssl.keystore.location";
    private static final String HOURS = "log.retention.hours";
    private static final Set<String> REJECTED = Set.of("untrusted", "wrong-name", "expired");

    @ParameterizedTest
    @CsvSource({
        "CONTROLLER,3,STOP_INSTALL_START",
        "CONTROLLER,5,STOP_INSTALL_START",
        "COMBINED,3,STOP_INSTALL_START",
        "CONTROLLER,3,INSTALL_STOP_START"
    })
    void theRunRestoresAQuorumThatItBroke(NodeRole role, int voters, SwapOrder order) {
        Scene scene = new Scene(role, voters);
        scene.simulation = scene.simulation.with(order);
        scene.reachesControllers = false;

        assertThat(scene.start("untrusted").describe()).contains("BLOCKED", "no active controller");

        scene.assertRestored();
        assertThat(Duration.ofNanos(scene.cluster.nanos())).isLessThan(Duration.ofMinutes(8));
        assertThat(scene.start("renewed").outcome()).isEqualTo(Outcome.FINISHED);
    }

    @ParameterizedTest
    @CsvSource({
        "CONTROLLER,3,untrusted,1",
        "CONTROLLER,5,untrusted,2",
        "COMBINED,3,untrusted,1",
        "CONTROLLER,5,wrong-name,1",
        "COMBINED,3,expired,1"
    })
    void aFaultOfReachableControllersStaysInTheMinority(NodeRole role, int voters, String keystore, int affected) {
        Scene scene = new Scene(role, voters);

        assertThat(scene.start(keystore).describe()).contains("BLOCKED").doesNotContain("without the checks");

        assertThat(scene.everRejected).hasSize(affected);
        scene.assertRestored();
    }

    /** The run has only found the voter down, so the other tool may have stopped it on purpose. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theRepairOfAQuorumStartsAStoppedVoterOnlyIfNobodyHasClaimedIt(boolean isClaimed) {
        Scene scene = new Scene(NodeRole.CONTROLLER, 5);
        UpgradePlan plan = scene.simulation.restart(KEYSTORE, "same-authority");
        List<Integer> order =
                plan.rolls().getFirst().steps().stream().map(NodeStep::nodeId).toList();
        scene.startAndKillAfter(plan, UpgradeRecord.Kind.RESULT, "TURN");
        SimulatedNode voter = scene.cluster.node(order.get(1));
        voter.running = false;
        scene.cluster.sleep(Duration.ofMinutes(1));
        scene.startAndKillAfter(plan, UpgradeRecord.Kind.INTENT, "STOP");
        if (isClaimed) {
            scene.cluster.claims.nodesOfOtherTool.add(voter.nodeId);
        }
        scene.outage = "no quorum";

        UpgradeResult result = scene.run(coordinator -> coordinator.rollBack(plan));

        assertThat(voter.running).as(result.describe()).isEqualTo(!isClaimed);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTrustedNewAuthorityCostsNoRestartAndNoWarning(boolean reachesControllers) {
        Scene scene = new Scene(NodeRole.COMBINED, 3);
        scene.reachesControllers = reachesControllers;

        UpgradeResult result = scene.start("renewed");

        assertThat(result.outcome()).isEqualTo(Outcome.FINISHED);
        assertThat(result.warnings())
                .isEqualTo(
                        new Scene(NodeRole.COMBINED, 3).start("same-authority").warnings());
        assertThat(scene.cluster.nodes.values()).allMatch(node -> node.starts == 2);
        assertThat(scene.handshakes).isLessThanOrEqualTo(reachesControllers ? 6 : 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void afterASuccessfulElectionOnlyANewRejectionInTheLogCounts(boolean isNew) {
        Scene scene = new Scene(NodeRole.CONTROLLER, 3);
        String error =
                " ERROR [RaftManager id=3] Connection to node 2 (/127.0.0.1:9093) failed authentication due to: SSL handshake failed";
        scene.simulation.lifecycle().errors =
                Optional.of(node -> List.of((isNew && !scene.cluster.node(1).running ? "12:00" : "09:00") + error));

        assertThat(scene.start("renewed").describe())
                .contains(isNew ? "controller 3 rejects the new certificate of controller 2" : "FINISHED");
        assertThat(scene.cluster.nodes.values()).allMatch(node -> node.loaded.containsKey(KEYSTORE) != isNew);
        assertThat(scene.cluster.violations).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"CONTROLLER", "COMBINED"})
    void withoutAQuorumNoConsentStopsAControllerThatWouldReturnEmpty(NodeRole role) {
        Scene scene = new Scene(role, 3);
        scene.simulation.lifecycle().ephemeral.add("/tmp");
        scene.simulation.lifecycle().misfortune = node -> scene.outage = node == 1 ? "no quorum" : "";
        UpgradePlan plan = UpgradePlanner.targeting(Simulation.careless(UpgradeRequest.restart())
                        .override(PreflightCheck.DATA_LOSS, "scratch data")
                        .change(ConfigChange.setting(KEYSTORE, "same-authority"))
                        .build())
                .plan(scene.simulation.survey());

        assertThat(scene.run(coordinator -> coordinator.start(plan)).describe()).contains("without a quorum");
        assertThat(scene.run(coordinator -> coordinator.rollBack(plan)).describe())
                .contains("without a quorum");
        assertThat(scene.cluster.rounds).hasSize(3);

        scene.outage = "";
        scene.simulation.lifecycle().misfortune = node -> {};
        scene.run(coordinator -> coordinator.rollBack(plan)).requireSuccess();
        scene.assertRestored();
    }

    /** The start of a crashed pod deletes its {@code emptyDir}. */
    @Test
    void withoutAQuorumACrashedControllerThatWouldReturnEmptyIsNotStarted() {
        Scene scene = new Scene(NodeRole.CONTROLLER, 3);
        scene.simulation.lifecycle().ephemeral.add("/tmp");
        scene.simulation.lifecycle().misfortune = node -> scene.outage = node == 1 ? "no quorum" : "";
        UpgradePlan plan = scene.simulation.restart(KEYSTORE, "same-authority");
        assertThat(scene.run(coordinator -> coordinator.start(plan)).describe()).contains("without a quorum");
        scene.cluster.node(2).running = false;

        assertThat(scene.run(coordinator -> coordinator.rollBack(plan)).outcome())
                .isEqualTo(Outcome.BLOCKED);
        assertThat(scene.cluster.node(2).running).isFalse();
        assertThat(scene.run(coordinator -> coordinator.rollBack(plan)).outcome())
                .isEqualTo(Outcome.BLOCKED);
        assertThat(scene.cluster.node(2).running).isFalse();
    }

    /** The run was killed before the stop, so the crashed pod is still the one with the metadata. */
    @ParameterizedTest
    @CsvSource({"CONTROLLER,false", "CONTROLLER,true", "COMBINED,false", "COMBINED,true"})
    void withoutAQuorumAnInterruptedControllerKeepsItsMetadata(NodeRole role, boolean rollsBack) {
        Scene scene = new Scene(role, 3);
        UpgradePlan plan = scene.interruptBeforeStopOfEphemeralNode2();
        Function<RollingUpgradeCoordinator, UpgradeExecution> call =
                coordinator -> rollsBack ? coordinator.rollBack(plan) : coordinator.start(plan);
        scene.crash(2);
        scene.crash(3);
        scene.outage = "no quorum";

        UpgradeResult result = scene.run(call);

        assertThat(scene.cluster.violations).isEmpty();
        assertThat(scene.cluster.node(2).running).isFalse();
        assertThat(result.describe()).contains("BLOCKED", "Node 2 was not restarted", "metadata");

        scene.cluster.node(2).start(scene.cluster.nanos());
        scene.cluster.node(3).start(scene.cluster.nanos());
        scene.outage = "";
        scene.run(call).requireSuccess();
        assertThat(scene.cluster.violations).isEmpty();
    }

    /** The replacement may have been a voter for long, and the journal cannot tell. */
    @Test
    void withoutAQuorumAControllerThatCrashedAfterItsRestartKeepsItsMetadata() {
        Scene scene = new Scene(NodeRole.CONTROLLER, 3);
        scene.simulation.lifecycle().ephemeral.add("/tmp");
        UpgradePlan plan = scene.simulation.restart("num.io.threads", "9");
        scene.startAndKillAfter(plan, UpgradeRecord.Kind.RESULT, "START");
        scene.cluster.sleep(Duration.ofHours(1));
        scene.crash(2);
        scene.crash(3);
        scene.outage = "no quorum";

        assertThat(scene.run(coordinator -> coordinator.start(plan)).describe()).contains("Node 2 was not restarted");

        assertThat(scene.cluster.node(2).running).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void aControllerThatTheRunBrokeIsRestoredWithoutAKnownLeaderIfTheOthersRun(int voters) {
        Scene scene = new Scene(NodeRole.CONTROLLER, voters);
        scene.simulation.lifecycle().ephemeral.add("/tmp");
        UpgradePlan plan = UpgradePlanner.targeting(Simulation.careless(UpgradeRequest.restart())
                        .policy(new RestartPolicy(SafetyLevel.NONE, 0, RestartPolicy.QuorumRule.MAY_BE_LOST, Set.of()))
                        .change(ConfigChange.setting("plugin.mode", SimulatedLifecycle.FATAL))
                        .build())
                .plan(scene.simulation.survey());
        scene.startAndKillAfter(plan, UpgradeRecord.Kind.RESULT, "START");
        assertThat(scene.cluster.node(2).running).isFalse();
        scene.outage = "no description";

        UpgradeResult result = scene.run(coordinator -> coordinator.rollBack(plan));

        assertThat(scene.cluster.node(2).running).as(result.describe()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRollbackWithoutAQuorumUndoesNoLaterEditThatHoldsRecords(boolean isNodeDown) {
        Scene scene = new Scene(NodeRole.COMBINED, 3);
        scene.simulation.lifecycle().hasTemplates = true;
        scene.simulation.lifecycle().restoresKeys = false;
        Map.of(HOURS, "168", KEYSTORE, "old", "plugin.mode", "old").forEach(scene::set);
        UpgradePlan plan = UpgradePlanner.targeting(Simulation.careless(UpgradeRequest.restart())
                        .change(ConfigChange.of(Map.of(KEYSTORE, "same-authority", "plugin.mode", "new"), Set.of()))
                        .build())
                .plan(scene.simulation.survey());
        if (isNodeDown) {
            scene.startAndKillAfter(plan, UpgradeRecord.Kind.RESULT, "START");
            scene.cluster.sleep(Duration.ofMinutes(1));
            scene.voters.forEach(node -> node.running = node.starts == 1);
        } else {
            scene.run(coordinator -> coordinator.start(plan)).requireSuccess();
        }
        scene.set(HOURS, "720");
        scene.cluster.oldestRecords.put("t0", scene.cluster.now().minus(Duration.ofDays(10)));
        scene.outage = "no quorum";

        UpgradeResult result = scene.run(coordinator -> coordinator.rollBack(plan));

        assertThat(result.describe()).contains("BLOCKED", "would lose records", "DATA_LOSS");
        assertThat(scene.voters).allMatch(node -> "720".equals(node.files.get(HOURS)));
    }

    @ParameterizedTest
    @CsvSource({"CONTROLLER, false", "CONTROLLER, true", "COMBINED, false", "COMBINED, true"})
    void aPlanThatIsMadeAgainWithoutAQuorumKeepsTheMetadataToo(NodeRole role, boolean rollsBack) {
        Scene scene = new Scene(role, 3);
        scene.simulation = scene.simulation.with(SwapOrder.INSTALL_STOP_START);
        UpgradePlan first = scene.interruptBeforeStopOfEphemeralNode2();
        scene.crash(2);
        scene.crash(3);
        scene.outage = "no quorum";
        UpgradePlan again = scene.planAgain(UpgradeRequest.restart(), first);

        UpgradeResult result =
                scene.run(coordinator -> rollsBack ? coordinator.rollBack(again) : coordinator.start(again));

        assertThat(result.describe()).contains("BLOCKED", "Node 2", "metadata");
        assertThat(scene.cluster.node(2).starts).isEqualTo(1);
        assertThat(scene.cluster.violations).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"CONTROLLER, 10, false", "COMBINED, 10, false", "CONTROLLER, 9, true", "COMBINED, 9, true"})
    void correctedSettingsOrOneNamedControllerDoNotEndangerTheMetadata(
            NodeRole role, String threads, boolean namesController) {
        Scene scene = new Scene(role, 3);
        assertThat(scene.interruptBeforeStopOfEphemeralNode2().roles()).containsEntry(2, role);
        scene.crash(2);
        scene.crash(3);
        scene.outage = "no quorum";
        UpgradeRequest.Builder request =
                Simulation.careless(UpgradeRequest.restart()).change(ConfigChange.setting("num.io.threads", threads));
        UpgradePlan again = UpgradePlanner.targeting((namesController ? request.controller(1) : request).build())
                .plan(scene.simulation.survey());

        UpgradeResult result = scene.run(coordinator -> coordinator.start(again));

        assertThat(result.describe()).contains("BLOCKED", "Node 2", "metadata");
        assertThat(scene.cluster.node(2).starts).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"CONTROLLER", "COMBINED"})
    void correctedSettingsAfterARevertedCanaryKeepTheMetadataAndReachEveryNode(NodeRole role) {
        Scene scene = new Scene(role, 3);
        scene.simulation.lifecycle().ephemeral.add("/tmp");
        scene.set("plugin.mode", "old");
        UpgradePlan fatal = scene.simulation.restart("plugin.mode", SimulatedLifecycle.FATAL);
        assertThat(scene.run(coordinator -> coordinator.start(fatal)).outcome()).isEqualTo(Outcome.BLOCKED);
        scene.cluster.sleep(Duration.ofHours(1));
        scene.crash(2);
        scene.crash(3);
        scene.outage = "no quorum";
        UpgradePlan corrected = scene.simulation.restart("plugin.mode", "new");

        assertThat(scene.run(coordinator -> coordinator.start(corrected)).describe())
                .contains("BLOCKED", "Node 2", "metadata");

        List.of(2, 3).forEach(node -> scene.cluster.node(node).start(scene.cluster.nanos()));
        scene.outage = "";
        scene.cluster.sleep(Duration.ofMinutes(5));
        scene.run(coordinator -> coordinator.resume(Map.of()).orElseThrow()).requireSuccess();
        assertThat(scene.cluster.nodes.values()).allMatch(node -> "new".equals(node.loaded.get("plugin.mode")));
        assertThat(scene.cluster.violations).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"false, ''", "true, ''", "false, no description", "true, no description"})
    void namingTheRemainingControllersDoesNotBringARemovedOneBack(boolean rollsBack, String outageAtPlanning) {
        Scene scene = new Scene(NodeRole.CONTROLLER, 5);
        scene.set("num.io.threads", "8");
        scene.startAndKillAfter(scene.simulation.restart("num.io.threads", "9"), UpgradeRecord.Kind.RESULT, "START");
        scene.cluster.sleep(Duration.ofMinutes(5));
        SimulatedNode removed = scene.cluster.node(5);
        removed.running = false;
        scene.voters.remove(removed);
        UpgradeRequest.Builder request =
                Simulation.careless(UpgradeRequest.restart()).change(ConfigChange.setting("num.io.threads", "9"));
        scene.voters.forEach(node -> request.controller(node.nodeId));
        scene.outage = outageAtPlanning;
        UpgradePlan again = UpgradePlanner.targeting(request.build()).plan(scene.simulation.survey());
        scene.outage = "";

        UpgradeResult result =
                scene.run(coordinator -> rollsBack ? coordinator.rollBack(again) : coordinator.start(again));

        assertThat(result.outcome())
                .as(result.describe())
                .isEqualTo(rollsBack ? Outcome.ROLLED_BACK : Outcome.FINISHED);
        assertThat(removed.running).isFalse();
    }

    @Test
    void aPlanThatReplacesARevertedRunGetsNoneOfItsControllers() {
        Scene scene = new Scene(NodeRole.CONTROLLER, 3);
        scene.set("plugin.mode", "old");
        UpgradePlan fatal = scene.simulation.restart("plugin.mode", SimulatedLifecycle.FATAL);
        assertThat(scene.run(coordinator -> coordinator.start(fatal)).outcome()).isEqualTo(Outcome.BLOCKED);
        scene.cluster.sleep(Duration.ofDays(3));
        List<Integer> starts = scene.voters.stream().map(node -> node.starts).toList();
        scene.outage = "no description";
        UpgradePlan forBrokers = UpgradePlanner.targeting(Simulation.careless(UpgradeRequest.restart()
                                .policy(new RestartPolicy(
                                        SafetyLevel.NONE, 0, RestartPolicy.QuorumRule.MAY_BE_LOST, Set.of())))
                        .change(NodeRole.BROKER, ConfigChange.setting("num.io.threads", "9"))
                        .build())
                .plan(scene.simulation.survey());

        scene.run(coordinator -> coordinator.start(forBrokers)).requireSuccess();

        assertThat(scene.voters.stream().map(node -> node.starts)).containsExactlyElementsOf(starts);
    }

    @Test
    void theOverrideThatARollbackAsksForWorksWithoutAQuorum() {
        Scene scene = new Scene(NodeRole.COMBINED, 3);
        scene.simulation.lifecycle().hasTemplates = true;
        scene.simulation.lifecycle().restoresKeys = false;
        Map.of(HOURS, "168", KEYSTORE, "old", "plugin.mode", "old").forEach(scene::set);
        UpgradePlan plan = UpgradePlanner.targeting(Simulation.careless(UpgradeRequest.restart())
                        .change(ConfigChange.of(Map.of(KEYSTORE, "same-authority", "plugin.mode", "new"), Set.of()))
                        .build())
                .plan(scene.simulation.survey());
        scene.run(coordinator -> coordinator.start(plan)).requireSuccess();
        scene.set(HOURS, "720");
        scene.cluster.oldestRecords.put("t0", scene.cluster.now().minus(Duration.ofDays(10)));
        scene.outage = "no quorum";
        assertThat(scene.run(coordinator -> coordinator.rollBack(plan)).describe())
                .contains("BLOCKED", "DATA_LOSS");
        UpgradePlan accepted =
                scene.planAgain(UpgradeRequest.restart().override(PreflightCheck.DATA_LOSS, "not needed"), plan);
        scene.cluster.losses.areExpected = true;
        scene.simulation.lifecycle().misfortune = node -> scene.outage = "";

        UpgradeResult result = scene.run(coordinator -> coordinator.rollBack(accepted));

        assertThat(result.outcome()).as(result.describe()).isEqualTo(Outcome.ROLLED_BACK);
        assertThat(scene.voters).allMatch(node -> node.running && "old".equals(node.loaded.get(KEYSTORE)));
    }

    @ParameterizedTest
    @CsvSource({"CONTROLLER, 9", "CONTROLLER, 10", "COMBINED, 9", "COMBINED, 10"})
    void aPlanFromAnOutageGivesItsSettingsToEveryNodeOnceTheQuorumIsBack(NodeRole role, String threads) {
        Scene scene = new Scene(role, 3);
        UpgradePlan first = scene.simulation.restart("num.io.threads", "9");
        scene.startAndKillAfter(first, UpgradeRecord.Kind.RESULT, "SWAP");
        scene.outage = "no quorum";
        UpgradePlan again = scene.simulation.restart("num.io.threads", threads);
        assertThat(again.roles().values()).noneMatch(NodeRole::isController);
        scene.outage = "";

        scene.run(coordinator -> coordinator.start(again)).requireSuccess();

        assertThat(scene.cluster.nodes.values())
                .allMatch(node -> node.running && threads.equals(node.loaded.get("num.io.threads")));
        assertThat(scene.cluster.violations).isEmpty();
    }

    /** Unless the other brokers had 720 hours from the start, the operator sets that value everywhere after the canary has failed. */
    @ParameterizedTest
    @CsvSource({"168, 720, ROLLED_BACK", "720, 168, ROLLED_BACK", "168, 200, BLOCKED"})
    void onlyALaterEditThatTheSavedFileLacksKeepsADifferingBrokerDown(
            String ownHours, String othersHours, Outcome expected) {
        Scene scene = new Scene(NodeRole.COMBINED, 3);
        scene.simulation.lifecycle().hasTemplates = true;
        scene.simulation.lifecycle().restoresKeys = false;
        Map.of(HOURS, othersHours, "plugin.mode", "old").forEach(scene::set);
        SimulatedNode canary = scene.cluster.node(2);
        canary.files.put(HOURS, ownHours);
        canary.loaded.put(HOURS, ownHours);
        UpgradePlan plan = scene.simulation.restart("plugin.mode", SimulatedLifecycle.FATAL);
        scene.startAndKillAfter(plan, UpgradeRecord.Kind.RESULT, "START");
        if (!othersHours.equals("720")) {
            scene.set(HOURS, "720");
        }
        scene.cluster.oldestRecords.put("t0", scene.cluster.now().minus(Duration.ofDays(10)));

        UpgradeResult result = scene.run(coordinator -> coordinator.rollBack(plan));

        assertThat(result.outcome()).as(result.describe()).isEqualTo(expected);
        assertThat(canary.running).isEqualTo(expected == Outcome.ROLLED_BACK);
        assertThat(canary.files).containsEntry(HOURS, expected == Outcome.BLOCKED ? "720" : ownHours);
    }

    /** After the canary has failed, the operator gives every broker a retention of 720 hours, and removes the milliseconds. */
    @ParameterizedTest
    @CsvSource({
        // The canary's milliseconds and hours, and those of the others.
        "2592000000,    ,           , 168, ROLLED_BACK",
        " 604800000, 720,           , 168, BLOCKED",
        "          , 168,  604800000, 720, BLOCKED",
        "          , 168, 2592000000, 168, BLOCKED"
    })
    void theKeysOfTheRetentionTimeAreJudgedAsOneSetting(
            @Nullable String ownMillis,
            @Nullable String ownHours,
            @Nullable String othersMillis,
            String othersHours,
            Outcome expected) {
        Scene scene = new Scene(NodeRole.COMBINED, 3);
        scene.simulation.lifecycle().hasTemplates = true;
        scene.simulation.lifecycle().restoresKeys = false;
        scene.set("plugin.mode", "old");
        SimulatedNode canary = scene.cluster.node(2);
        scene.voters.forEach(node -> setRetention(node, othersMillis, othersHours));
        setRetention(canary, ownMillis, ownHours);
        UpgradePlan plan = scene.simulation.restart("plugin.mode", SimulatedLifecycle.FATAL);
        scene.startAndKillAfter(plan, UpgradeRecord.Kind.RESULT, "START");
        scene.voters.forEach(node -> setRetention(node, null, "720"));
        scene.cluster.oldestRecords.put("t0", scene.cluster.now().minus(Duration.ofDays(10)));

        UpgradeResult result = scene.run(coordinator -> coordinator.rollBack(plan));

        assertThat(result.outcome()).as(result.describe()).isEqualTo(expected);
        assertThat(canary.running).isEqualTo(expected == Outcome.ROLLED_BACK);
    }

    @Test
    void anEditOfHoursThatMillisecondsOverrideKeepsNoBrokerDown() {
        Scene scene = new Scene(NodeRole.COMBINED, 3);
        scene.simulation.lifecycle().hasTemplates = true;
        scene.simulation.lifecycle().restoresKeys = false;
        scene.set("plugin.mode", "old");
        scene.voters.forEach(node -> setRetention(node, node.nodeId == 2 ? "604800000" : "2592000000", "168"));
        UpgradePlan plan = scene.simulation.restart("plugin.mode", SimulatedLifecycle.FATAL);
        scene.startAndKillAfter(plan, UpgradeRecord.Kind.RESULT, "START");
        scene.set(HOURS, "24");
        scene.cluster.oldestRecords.put("t0", scene.cluster.now().minus(Duration.ofDays(10)));

        UpgradeResult result = scene.run(coordinator -> coordinator.rollBack(plan));

        assertThat(result.outcome()).as(result.describe()).isEqualTo(Outcome.ROLLED_BACK);
    }

    /** A key whose value is null is removed. */
    private static void setRetention(SimulatedNode node, @Nullable String millis, @Nullable String hours) {
        for (Map<String, String> settings : List.of(node.files, node.loaded)) {
            settings.compute("log.retention.ms", (_, _) -> millis);
            settings.compute(HOURS, (_, _) -> hours);
        }
    }

    @Test
    void withAQuorumAnInterruptedControllerIsReplaced() {
        Scene scene = new Scene(NodeRole.CONTROLLER, 3);
        UpgradePlan plan = scene.interruptBeforeStopOfEphemeralNode2();
        scene.crash(2);

        scene.run(coordinator -> coordinator.start(plan)).requireSuccess();

        assertThat(scene.cluster.violations).isEmpty();
    }

    @Test
    void aNameThatNoNodeChecksIsNoFault() {
        Scene scene = new Scene(NodeRole.CONTROLLER, 3);
        scene.set("ssl.endpoint.identification.algorithm", "");

        assertThat(scene.start("unchecked-name").outcome()).isEqualTo(Outcome.FINISHED);
    }

    @Test
    void anExpiredCertificateIsNamedAlthoughNoNodeChecksNames() {
        Scene scene = new Scene(NodeRole.CONTROLLER, 3);
        scene.set("ssl.endpoint.identification.algorithm", "");

        assertThat(scene.start("expired").warnings()).anyMatch(warning -> warning.contains("controller 2 expired at"));
    }

    @ParameterizedTest
    @CsvSource({"SSL, 1", "PLAINTEXT, 0"})
    void aQuorumWithoutEndpointsGetsOneWarningIfItUsesTls(String protocol, int count) {
        Scene scene = new Scene(NodeRole.CONTROLLER, 3);
        scene.set("listener.security.protocol.map", "CONTROLLER:" + protocol);
        scene.reportsEndpoints = false;

        UpgradeResult result = successful(scene.start("renewed"));

        assertThat(result.warnings())
                .filteredOn(warning -> warning.contains("were not checked"))
                .hasSize(count);
        assertThat(result.unverified())
                .filteredOn(problem -> problem.subject().equals(new Subject.Other("certificates of the controllers")))
                .hasSize(count)
                .allMatch(problem -> problem.kind() == Problem.Kind.UNSUPPORTED);
    }

    @Test
    void aPlaintextListenerGetsNoHandshake() {
        Scene scene = new Scene(NodeRole.CONTROLLER, 3);
        scene.set("listener.security.protocol.map", "CONTROLLER:PLAINTEXT,CLIENT:SSL");

        assertThat(scene.start("renewed").outcome()).isEqualTo(Outcome.FINISHED);
        assertThat(scene.handshakes).isZero();
    }

    @Test
    void aCertificateThatWasReplacedInPlaceBlocksUntilItsRemedyIsFollowed() {
        Scene scene = new Scene(NodeRole.CONTROLLER, 3);
        UpgradePlan plan = UpgradePlanner.targeting(
                        Simulation.careless(UpgradeRequest.restart()).build())
                .plan(scene.simulation.survey());
        scene.cluster.node(2).files.put(KEYSTORE, "expired");

        assertThat(scene.run(coordinator -> coordinator.start(plan)).describe())
                .contains("controller 2", "expired at", "stop that node");
        assertThat(scene.run(coordinator -> coordinator.start(plan)).outcome()).isEqualTo(Outcome.BLOCKED);

        scene.cluster.node(2).files.remove(KEYSTORE);
        scene.cluster.node(2).running = false;
        assertThat(scene.run(coordinator -> coordinator.start(plan)).outcome()).isEqualTo(Outcome.FINISHED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"cut off", "partitioned", "denied", "dead voter", "unrelated key", "no description"})
    void nothingIsStoppedWithoutEvidence(String cause) {
        Scene scene = new Scene(cause.equals("unrelated key") ? NodeRole.COMBINED : NodeRole.CONTROLLER, 3);
        scene.simulation.lifecycle().misfortune = node -> {
            if (node == 1) {
                scene.outage = cause;
                scene.cluster.node(3).running = !cause.equals("dead voter");
            }
        };
        UpgradePlan plan = scene.simulation.restart(cause.equals("unrelated key") ? "num.io.threads" : KEYSTORE, "9");

        assertThat(scene.run(coordinator -> coordinator.start(plan)).outcome()).isEqualTo(Outcome.BLOCKED);
        assertThat(scene.run(coordinator -> coordinator.rollBack(plan)).outcome())
                .isEqualTo(Outcome.BLOCKED);
        assertThat(scene.cluster.node(2).starts).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void withoutAQuorumTheOnlyInSyncReplicaIsStoppedLast(int onlyReplica) {
        Scene scene = new Scene(NodeRole.COMBINED, 3);
        UpgradePlan plan = scene.simulation.restart(KEYSTORE, "same-authority");
        scene.run(coordinator -> coordinator.start(plan)).requireSuccess();
        SimulatedPartition partition = scene.cluster.partitions.getFirst();
        partition.leader = onlyReplica;
        partition.isr.retainAll(Set.of(onlyReplica));
        partition.replicas.stream()
                .filter(node -> node != onlyReplica)
                .forEach(node -> partition.lagging.put(node, Long.MAX_VALUE));
        scene.outage = "no quorum";
        scene.cluster.rounds.clear();
        scene.simulation.lifecycle().misfortune = node -> {
            scene.outage = "";
            partition.lagging.clear();
        };

        scene.run(coordinator -> coordinator.rollBack(plan)).requireSuccess();

        assertThat(scene.cluster.rounds.getFirst()).doesNotContain(onlyReplica);
    }

    @ParameterizedTest
    @CsvSource({"CONTROLLER,true", "COMBINED,true", "CONTROLLER,false"})
    void aRunThatIsKilledAtAnyRecordIsRolledBackOrRepeated(NodeRole role, boolean rollsBack) {
        for (int record = 3 + Sweeps.OFFSET; record < 200; record += Sweeps.STRIDE) {
            Scene scene = new Scene(role, 3);
            scene.reachesControllers = false;
            Simulation whole = scene.simulation;
            UpgradePlan plan = whole.restart(KEYSTORE, "untrusted");
            KillingJournal journal = new KillingJournal(whole.journal(), record, KillingJournal.Moment.BEFORE);
            scene.simulation = whole.with(journal);
            if (catchThrowable(() -> assertThat(scene.run(coordinator -> coordinator.start(plan)))
                            .isNotNull())
                    == null) {
                return;
            }
            assertThat(journal.hasSurvived()).isFalse();
            scene.simulation = whole;

            assertThat(scene.run(coordinator -> rollsBack ? coordinator.rollBack(plan) : coordinator.start(plan))
                            .describe())
                    .as("record %d", record)
                    .contains(rollsBack ? "ROLLED_BACK" : "BLOCKED");
            scene.assertRestored();
        }
    }

    private static final class Scene {
        final SimulatedCluster cluster = new SimulatedCluster(now -> elect());
        final Set<Integer> everRejected = new TreeSet<>();
        final List<SimulatedNode> voters = new ArrayList<>();
        Simulation simulation = Simulation.of(cluster);
        boolean reachesControllers = true;
        boolean reportsEndpoints = true;
        String outage = "";
        int handshakes;
        int leader = 1;

        Scene(NodeRole role, int count) {
            for (int i = 0; i < count; i++) {
                voters.add(cluster.add(role, Optional.empty(), Simulation.OLD));
            }
            for (int i = 0; i < 3 && !role.isBroker(); i++) {
                simulation.addBroker(Simulation.OLD);
            }
            int last = cluster.nodes.size();
            cluster.addPartition(List.of(last, last - 1, last - 2));
            set("controller.listener.names", "CONTROLLER");
            set("listener.security.protocol.map", "CONTROLLER:SSL");
            cluster.details = state -> {
                Observed<MetadataQuorum> quorum =
                        quorum(state.build().quorum().value().orElseThrow());
                if (!outage.equals("no description")) {
                    // Only the active controller lists the reassignments.
                    quorum.gaps().forEach(gap -> state.reassignments(Observed.unavailable(gap)));
                }
                return state.quorum(quorum);
            };
        }

        void set(String key, String value) {
            cluster.nodes.values().forEach(node -> {
                node.files.put(key, value);
                node.loaded.put(key, value);
            });
        }

        private void elect() {
            List<Integer> sound = new ArrayList<>();
            for (SimulatedNode node : voters) {
                if (REJECTED.contains(node.loaded.getOrDefault(KEYSTORE, ""))) {
                    everRejected.add(node.nodeId);
                } else if (node.isCaughtUp(cluster.nanos())) {
                    sound.add(node.nodeId);
                }
            }
            if (!sound.contains(leader)) {
                leader = sound.size() > voters.size() / 2 ? sound.getFirst() : -1;
            }
        }

        private Observed<MetadataQuorum> quorum(MetadataQuorum plain) {
            elect();
            if (leader < 0 || !outage.isEmpty()) {
                return Observed.unavailable(new Gap(
                        "quorum",
                        outage.equals("denied") ? Gap.Category.DENIED : Gap.Category.UNREACHABLE,
                        "simulated"));
            }
            Map<Integer, List<ControllerEndpoint>> endpoints = new TreeMap<>();
            voters.forEach(node -> endpoints.put(
                    node.nodeId,
                    List.of(new ControllerEndpoint("CONTROLLER", new Endpoint("simulated", node.nodeId)))));
            return Observed.present(new MetadataQuorum(
                    new MetadataQuorum.Leadership(leader, 1, cluster.logEnd),
                    plain.voters().stream()
                            .filter(voter -> voters.contains(cluster.node(voter.nodeId())))
                            .toList(),
                    List.of(),
                    reportsEndpoints ? endpoints : Map.of()));
        }

        private Optional<ListenerCertificate> certificate(Endpoint endpoint) {
            handshakes++;
            String keystore = cluster.node(endpoint.port()).loaded.getOrDefault(KEYSTORE, "");
            return Optional.of(new ListenerCertificate(
                            keystore.matches("untrusted|renewed|9") ? "new" : "old",
                            keystore.equals("expired") ? Instant.EPOCH : Instant.MAX,
                            !keystore.endsWith("name")))
                    .filter(shown -> reachesControllers);
        }

        UpgradePlan interruptBeforeStopOfEphemeralNode2() {
            simulation.lifecycle().ephemeral.add("/tmp");
            UpgradePlan plan = simulation.restart("num.io.threads", "9");
            startAndKillAfter(plan, UpgradeRecord.Kind.INTENT, "STOP");
            assertThat(cluster.nodes.values()).allMatch(node -> node.running && node.starts == 1);
            return plan;
        }

        /** Plans the same change during the outage, in which the planner sees no controller. */
        UpgradePlan planAgain(UpgradeRequest.Builder request, UpgradePlan first) {
            UpgradePlan again = UpgradePlanner.targeting(Simulation.careless(request)
                            .change(first.request().change())
                            .build())
                    .plan(simulation.survey());
            assertThat(again.roles().values()).noneMatch(NodeRole::isController);
            return again;
        }

        void startAndKillAfter(UpgradePlan plan, UpgradeRecord.Kind kind, String action) {
            Simulation whole = simulation;
            simulation = whole.with(new FaultyJournal(whole.journal()) {
                @Override
                void append(UpgradeJournalSession session, UpgradeRecord record) {
                    session.append(record);
                    if (record.kind() == kind && record.value("action").equals(action)) {
                        throw new KillingJournal.Killed();
                    }
                }
            });
            assertThat(catchThrowable(() -> assertThat(run(coordinator -> coordinator.start(plan)))
                            .isNotNull()))
                    .isNotNull();
            simulation = whole;
        }

        /** The pod keeps its data, and its container is not restarted for a day. */
        void crash(int nodeId) {
            cluster.node(nodeId).running = false;
            cluster.node(nodeId).lostUntil =
                    Optional.of(cluster.nanos() + Duration.ofDays(1).toNanos());
        }

        UpgradeResult start(String keystore) {
            return run(coordinator -> coordinator.start(simulation.restart(KEYSTORE, keystore)));
        }

        UpgradeResult run(Function<RollingUpgradeCoordinator, UpgradeExecution> call) {
            ClusterGateway gateway = (ClusterGateway) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {ClusterGateway.class}, (self, method, arguments) -> {
                        String name = method.getName();
                        if ((outage.equals("cut off") && name.startsWith("observe"))
                                || (outage.equals("partitioned") && name.equals("answers") && arguments[0].equals(5))) {
                            return new FaultyCalls(cluster).failure(name, arguments);
                        }
                        try {
                            return name.equals("certificate")
                                    ? certificate((Endpoint) arguments[0])
                                    : method.invoke(cluster, arguments);
                        } catch (InvocationTargetException e) {
                            throw e.getCause();
                        }
                    });
            return call.apply(RollingUpgradeCoordinator.builder(gateway, simulation.lifecycle(), simulation.journal())
                            .time(cluster)
                            .runner(tasks -> tasks.forEach(Runnable::run))
                            .build())
                    .await(Duration.ofMinutes(1));
        }

        void assertRestored() {
            assertThat(leader).isPositive();
            assertThat(cluster.nodes.values()).allMatch(node -> node.running && !node.loaded.containsKey(KEYSTORE));
            assertThat(cluster.violations).isEmpty();
        }
    }
}
