// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.SwapOrder;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.MigrationRequest;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.internal.UpgradeSurveyBuilder;
import io.quorate.upgrade.progress.RunProblem;
import io.quorate.upgrade.progress.UpgradeResult;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The part of {@link RollMatrixTest} in which a rollback meets what the owner has done since the run. Each refusal has both ways on. */
@Tag("sweep")
class RollbackMatrixTest {
    private static final String HOURS = "log.retention.hours";

    /** Like a password, it is not reported, so its rollback needs the saved file. It spares the slow digest of a secret. */
    private static final String PLUGIN = "plugin.mode";

    private static final String USERS = "super.users";
    private static final String OPEN = "allow.everyone.if.no.acl.found";
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Map<String, String> BEFORE =
            Map.of(HOURS, "168", PLUGIN, "old", USERS, "User:a;User:b", OPEN, "true", "log.dirs", "data");

    enum Kind {
        PLUGIN,
        PLUGIN_BY_KEY,
        PLUGIN_AND_USERS_BY_KEY,
        SHARED_PLUGIN,
        PLUGIN_AND_USERS,
        RETENTION,
        DISK,
        MIGRATION
    }

    enum Condition {
        NONE,
        TEMPLATE,
        CLOSED,
        SUPER_USER_REMOVED,
        AUTHORIZER_ADDED,
        LONGER,
        LONGER_IN_TEMPLATE,
        LONGER_IN_TEMPLATE_WITH_NEW_RECORDS,
        ONLY_COPY_ON_DISK,
        REPLICA_ON_DISK
    }

    private final SimulatedMigration migration = new SimulatedMigration();
    private Simulation simulation = Simulation.small();

    static Stream<Arguments> cells() {
        return Stream.of(Kind.values())
                .flatMap(kind -> Stream.of(Condition.values())
                        .filter(condition ->
                                kind == Kind.DISK || !condition.name().endsWith("DISK"))
                        .flatMap(condition -> Stream.of(false, true)
                                .limit(refusal(kind, condition).isPresent() ? 2 : 1)
                                .map(overrides -> Arguments.of(kind, condition, overrides))));
    }

    private static boolean restoresKeys(Kind kind) {
        return kind == Kind.PLUGIN_BY_KEY || kind == Kind.PLUGIN_AND_USERS_BY_KEY;
    }

    private static Optional<PreflightCheck> refusal(Kind kind, Condition condition) {
        boolean restoresFile = kind != Kind.RETENTION && kind != Kind.DISK && !restoresKeys(kind);
        return switch (condition) {
            case SUPER_USER_REMOVED ->
                Optional.of(PreflightCheck.NEXT_START)
                        .filter(_ -> restoresFile || kind == Kind.PLUGIN_AND_USERS_BY_KEY);
            case CLOSED, AUTHORIZER_ADDED ->
                Optional.of(PreflightCheck.NEXT_START).filter(_ -> restoresFile);
            case LONGER_IN_TEMPLATE -> Optional.of(PreflightCheck.DATA_LOSS).filter(_ -> restoresFile);
            case ONLY_COPY_ON_DISK -> Optional.of(PreflightCheck.DATA_LOSS);
            case NONE, TEMPLATE, LONGER, LONGER_IN_TEMPLATE_WITH_NEW_RECORDS, REPLICA_ON_DISK -> Optional.empty();
        };
    }

    @ParameterizedTest
    @MethodSource("cells")
    void onlyAHarmfulRollbackIsRefused(Kind kind, Condition condition, boolean overrides) {
        if (kind == Kind.MIGRATION) {
            simulation = migration.simulation;
        } else if (kind == Kind.SHARED_PLUGIN) {
            simulation = simulation.with(SwapOrder.INSTALL_STOP_START);
            simulation.lifecycle().sharesSettings = true;
        }
        simulation.lifecycle().restoresKeys = restoresKeys(kind) || kind == Kind.MIGRATION;
        simulation.lifecycle().hasTemplates = condition.name().contains("TEMPLATE");
        runWith(BEFORE);
        Function<Mode, UpgradeResult> call = plan(kind, Map.of());
        call.apply(Mode.ROLL).requireSuccess();
        Map<String, String> edits = impose(condition);
        List<String> processes = brokers().map(SimulatedNode::startId).toList();

        UpgradeResult result = call.apply(Mode.ROLL_BACK);

        PreflightCheck check = refusal(kind, condition).orElse(null);
        if (check != null) {
            assertThat(result.describe())
                    .contains(
                            "BLOCKED",
                            "PreflightCheck." + check.name(),
                            kind == Kind.MIGRATION ? "both saved" : "abandon");
            assertThat(RunProblem.sentencesOf(call.apply(Mode.ROLL_BACK).problems()))
                    .isEqualTo(RunProblem.sentencesOf(result.problems()));
            assertThat(brokers().map(SimulatedNode::startId)).containsExactlyElementsOf(processes);
            simulation.cluster().losses.areExpected = overrides;
            result = overrides ? plan(kind, Map.of(check, "agreed")).apply(Mode.ROLL_BACK) : keep(edits, kind, check);
        }
        result.requireSuccess();
        assertThat(brokers()).allSatisfy(node -> {
            assertThat(node.running).isTrue();
            assertThat(node.loaded).containsEntry(PLUGIN, "old");
            if (!overrides && condition != Condition.LONGER_IN_TEMPLATE_WITH_NEW_RECORDS) {
                assertThat(node.loaded).containsAllEntriesOf(edits);
            }
        });
    }

    @Test
    void recordsThatAgedUnderTheRunsOwnValueHoldUpNoRollback() {
        runWith(BEFORE);
        Function<Mode, UpgradeResult> call = plan(Kind.RETENTION, Map.of());
        call.apply(Mode.ROLL).requireSuccess();
        age(190);

        assertThat(call.apply(Mode.ROLL_BACK).isSuccess()).isTrue();
    }

    @Test
    void consentToTheRunsOwnLossDoesNotCoverItsRollback() {
        runWith(Map.of(HOURS, "300", PLUGIN, "old"));
        age(250);
        simulation.cluster().losses.areExpected = true;
        simulation.lifecycle().hasTemplates = true;
        simulation.lifecycle().restoresKeys = false;
        Map<String, String> change = Map.of(HOURS, "200", PLUGIN, "new");
        UpgradePlan plan = restart(change, Map.of(PreflightCheck.DATA_LOSS, "archived"));
        simulation.start(plan).requireSuccess();
        runWith(Map.of("log.retention.minutes", "43200"));
        age(500);

        assertThat(simulation.rollBack(plan).describe()).contains("BLOCKED", "a new reason");
        simulation
                .rollBack(restart(change, Map.of(PreflightCheck.DATA_LOSS, "archived again")))
                .requireSuccess();
    }

    private UpgradeResult keep(Map<String, String> edits, Kind kind, PreflightCheck check) {
        if (kind == Kind.MIGRATION) {
            simulation.lifecycle().editSavedCopies(edits);
            return plan(kind, Map.of(check, "the copies have the edit")).apply(Mode.ROLL_BACK);
        }
        assertThat(simulation.coordinator().build().abandon("edited since")).isPresent();
        return simulation.start(restart(Map.of(PLUGIN, "old"), Map.of()));
    }

    private Map<String, String> impose(Condition condition) {
        age(condition == Condition.LONGER || condition == Condition.LONGER_IN_TEMPLATE ? 250 : 1);
        if (condition.name().endsWith("DISK")) {
            Map<Integer, List<LogDir>> dirs = new HashMap<>();
            for (int node = 1; node <= 3; node++) {
                simulation
                        .cluster()
                        .partitions
                        .add(new SimulatedPartition(
                                "new" + node,
                                condition == Condition.REPLICA_ON_DISK ? List.of(1, 2, 3) : List.of(node)));
                dirs.put(
                        node,
                        List.of(new LogDir(
                                "/kafka/second",
                                Optional.empty(),
                                Optional.empty(),
                                Map.of(new TopicPartition("new" + node, 0), 100L))));
            }
            simulation.cluster().details = state -> state.logDirs(Observed.present(dirs));
        }
        Map<String, String> edits = switch (condition) {
            case CLOSED -> Map.of(OPEN, "false");
            case SUPER_USER_REMOVED -> Map.of(USERS, "User:a");
            case AUTHORIZER_ADDED -> Map.of("authorizer.class.name", "a.Authorizer");
            case LONGER, LONGER_IN_TEMPLATE, LONGER_IN_TEMPLATE_WITH_NEW_RECORDS -> Map.of(HOURS, "720");
            case NONE, TEMPLATE, ONLY_COPY_ON_DISK, REPLICA_ON_DISK -> Map.of();
        };
        runWith(edits);
        return edits;
    }

    private Function<Mode, UpgradeResult> plan(Kind kind, Map<PreflightCheck, String> overrides) {
        if (kind == Kind.MIGRATION) {
            MigrationRequest.Builder request =
                    migration.request().controllerSetting(USERS, "User:a").controllerSetting(OPEN, "true");
            overrides.forEach(request::override);
            MigrationPlan plan = migration.plan(request);
            return mode -> ZooKeeperMigration.begin(simulation.coordinator().build(), plan, mode, migration.access())
                    .await(PATIENCE);
        }
        UpgradePlan plan = restart(
                switch (kind) {
                    case RETENTION -> Map.of(HOURS, "200");
                    case DISK -> Map.of("log.dirs", "data,second");
                    case PLUGIN_AND_USERS, PLUGIN_AND_USERS_BY_KEY ->
                        Map.of(PLUGIN, "new", USERS, "User:a;User:b;User:c");
                    default -> Map.of(PLUGIN, "new");
                },
                overrides);
        return mode -> mode == Mode.ROLL ? simulation.start(plan) : simulation.rollBack(plan);
    }

    private UpgradePlan restart(Map<String, String> settings, Map<PreflightCheck, String> overrides) {
        UpgradeRequest.Builder request = Simulation.careless(UpgradeRequest.restart())
                .change(ConfigChange.of(settings, Set.of()))
                .policy(new RestartPolicy(SafetyLevel.NONE, 0, RestartPolicy.QuorumRule.MAJORITY, Set.of()));
        overrides.forEach(request::override);
        Map<Integer, Map<String, List<ConfigValue>>> reported = new HashMap<>();
        simulation
                .cluster()
                .brokerSettings()
                .orElseThrow()
                .forEach((node, broker) -> reported.put(node, broker.values()));
        return UpgradePlanner.targeting(request.build())
                .plan(UpgradeSurveyBuilder.copyOf(simulation.survey())
                        .brokerSettings(reported)
                        .oldestRecords(simulation.cluster().observeOldestRecords())
                        .build());
    }

    private void age(int hours) {
        simulation.cluster().oldestRecords.put("t0", simulation.cluster().now().minus(Duration.ofHours(hours)));
    }

    private void runWith(Map<String, String> values) {
        brokers().forEach(node -> List.of(node.files, node.loaded).forEach(file -> file.putAll(values)));
    }

    private Stream<SimulatedNode> brokers() {
        return simulation.cluster().nodes.values().stream().filter(node -> node.role.isBroker());
    }
}
