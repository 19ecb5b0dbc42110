// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.error.RefusedException;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.plan.HostFacts;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.internal.UpgradeSurveyBuilder;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.ReleaseTable;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** An override that follows the ticket either holds through the finalization or is refused in the plan. Each fault lasts until the run repairs it. */
class OverridesTest {
    private static final String MIN_ISR = "min.insync.replicas";

    private enum Verdict {
        HOLDS,
        REFUSED
    }

    record Case(PreflightCheck check, String name, Verdict verdict, Consumer<Simulation> fault) {
        @Override
        public String toString() {
            return check.id() + ", " + name + ": " + verdict;
        }
    }

    private static Stream<Case> cases() {
        return Stream.of(
                holds(
                        PreflightCheck.NODES,
                        "the run starts the broker",
                        it -> stop(it.cluster().node(2))),
                refused(PreflightCheck.NODES, "two brokers are down", it -> {
                    stop(it.addBroker(Simulation.OLD));
                    stop(it.addBroker(Simulation.OLD));
                }),
                holds(PreflightCheck.VERSIONS, "mixed", it -> it.addBroker(KafkaVersion.of("4.0.1"))),
                holds(PreflightCheck.VERSIONS, "unknown", surveyed(survey -> {
                    var versions = new TreeMap<>(survey.build().versions());
                    versions.put(2, DetectedVersion.unknown(2, "no answer"));
                    return survey.versions(versions);
                })),
                refused(
                        PreflightCheck.PATH,
                        "old level",
                        it -> it.cluster().features.put("metadata.version", 6)),
                holds(
                        PreflightCheck.MIGRATION,
                        "controllers not reached",
                        surveyed(survey -> survey.migratingControllers(
                                Observed.unavailable(new Gap("c", Gap.Category.UNREACHABLE, "no route"))))),
                refused(
                        PreflightCheck.MIGRATION,
                        "in progress",
                        surveyed(survey -> survey.migratingControllers(Observed.present(Set.of(1))))),
                holds(PreflightCheck.KNOWN_ISSUES, "target 4.2.0", it -> {}),
                refused(PreflightCheck.AVAILABILITY, "under min ISR", it -> lag(it, List.of(1, 2, 3), 2, 3)),
                refused(
                        PreflightCheck.REDUNDANCY,
                        "one replica",
                        it -> it.cluster().addPartition(List.of(1))),
                refused(PreflightCheck.REPLICATION, "no replica to spare", it -> lag(it, List.of(1, 2, 3), 3)),
                holds(PreflightCheck.REPLICATION, "a replica to spare", it -> {
                    it.addBroker(Simulation.OLD);
                    lag(it, List.of(1, 2, 3, 4), 4);
                }),
                holds(
                        PreflightCheck.REASSIGNMENTS,
                        "never ends",
                        it -> it.cluster().details = state ->
                                state.reassignments(Observed.present(List.of(new OngoingReassignment(
                                        new TopicPartition("t0", 0), List.of(1, 2, 3), List.of(), List.of(3)))))),
                holds(PreflightCheck.QUORUM, "the run starts the voter", it -> stop(controller(it))),
                refused(PreflightCheck.QUORUM, "two voters are down", it -> {
                    stop(controller(it));
                    stop(controller(it));
                }),
                holds(PreflightCheck.ELR, "brokers agree", brokers(MIN_ISR, "2", "2", "2")),
                refused(PreflightCheck.ELR, "brokers disagree", brokers(MIN_ISR, "2", "2", "1")),
                holds(PreflightCheck.CONFIGS, "small segments", brokers("log.segment.bytes", "1024")),
                refused(PreflightCheck.JAVA, "too old", host(11, 0)),
                holds(
                        PreflightCheck.DISK,
                        "failed",
                        it -> it.cluster().details = state -> state.logDirs(Observed.present(Map.of(
                                1, List.of(new LogDir("/d", Optional.of("failed"), Optional.empty(), Map.of())))))),
                holds(PreflightCheck.CLIENTS, "old requests", host(17, 1)),
                holds(PreflightCheck.SHUTDOWN, "uncontrolled", brokers("controlled.shutdown.enable", "false")),
                holds(
                        PreflightCheck.HOSTS,
                        "release arrives later",
                        surveyed(survey -> survey.statuses(
                                        Map.of(1, NodeStatus.running(1, "1#1", Optional.of(Simulation.OLD))))
                                .installObstacles(Map.of(1, Observed.present(Optional.of("missing")))))),
                refused(
                        PreflightCheck.HOSTS,
                        "unreachable",
                        surveyed(survey -> survey.statuses(Map.of(1, NodeStatus.unknown(1, "no route"))))));
    }

    @ParameterizedTest
    @MethodSource("cases")
    @Tag("sweep")
    void holdsThroughTheFinalizationOrIsRefusedInThePlan(Case one) {
        Simulation simulation = Simulation.small();
        SimulatedCluster cluster = simulation.cluster();
        one.fault().accept(simulation);
        cluster.sleep(Duration.ofSeconds(10));
        KafkaVersion target = one.check() == PreflightCheck.KNOWN_ISSUES ? KafkaVersion.of("4.2.0") : Simulation.NEW;
        UpgradeRequest.Builder request = UpgradeRequest.to(target);
        if (one.check() == PreflightCheck.ELR) {
            request.alsoFinalize(ReleaseTable.ELR_VERSION);
        }
        UpgradePlan filed = plan(simulation, request);
        List<PreflightCheck> failed = blocking(filed);
        assertThat(failed).contains(one.check());
        failed.forEach(check -> request.override(check, "accepted"));

        UpgradePlan plan = plan(simulation, request);

        if (one.verdict() == Verdict.REFUSED) {
            assertThat(blocking(plan)).as(plan.describe()).contains(one.check());
            assertThatExceptionOfType(RefusedException.class).isThrownBy(() -> simulation.start(plan));
            assertThat(cluster.rounds).isEmpty();
            return;
        }
        plan.requireSameAs(filed.toJson());
        simulation.start(plan).requireSuccess();
        simulation.run(coordinator -> coordinator.finalizeUpgrade(plan)).requireSuccess();
        assertThat(cluster.nodes.values()).allMatch(node -> node.running && node.runs.equals(target));
        assertThat(plan.finalization())
                .isNotEmpty()
                .allSatisfy(step -> assertThat(cluster.features).containsEntry(step.feature(), step.toLevel()));
        assertThat(cluster.violations).isEmpty();
    }

    @Test
    void coversEveryCheckThatCanBlock() {
        Set<PreflightCheck> checks = EnumSet.of(
                PreflightCheck.GROUPS,
                PreflightCheck.UNCLEAN_ELECTION,
                PreflightCheck.TRAFFIC,
                PreflightCheck.ASSUMPTIONS);
        // They depend on the request's settings: SettingRisksTest and RestartSettingsIT override them.
        checks.addAll(List.of(PreflightCheck.DATA_LOSS, PreflightCheck.CLIENT_BREAK));
        // It has no override, as PendingEditsTest shows.
        checks.add(PreflightCheck.NEXT_START);
        // Only a migration has it: AnonymousAccessCheckTest overrides it.
        checks.add(PreflightCheck.ANONYMOUS_ACCESS);
        // Only a plan that crosses Kafka 4.4 has it: CidrAclsIT overrides it.
        checks.add(PreflightCheck.CIDR_ACLS);
        cases().forEach(one -> checks.add(one.check()));
        assertThat(checks).containsExactlyInAnyOrder(PreflightCheck.values());
    }

    private static Case holds(PreflightCheck check, String name, Consumer<Simulation> fault) {
        return new Case(check, name, Verdict.HOLDS, fault);
    }

    private static Case refused(PreflightCheck check, String name, Consumer<Simulation> fault) {
        return new Case(check, name, Verdict.REFUSED, fault);
    }

    private static UpgradePlan plan(Simulation simulation, UpgradeRequest.Builder request) {
        return UpgradePlanner.targeting(request.build()).plan(simulation.survey());
    }

    private static List<PreflightCheck> blocking(UpgradePlan plan) {
        return plan.preflight().blocking().stream().map(PreflightFinding::check).toList();
    }

    private static void stop(SimulatedNode node) {
        node.running = false;
    }

    private static SimulatedNode controller(Simulation simulation) {
        return simulation.cluster().add(NodeRole.CONTROLLER, Optional.empty(), Simulation.OLD);
    }

    private static void lag(Simulation simulation, List<Integer> replicas, int... lagging) {
        List<SimulatedPartition> partitions = simulation.cluster().partitions;
        simulation.cluster().addPartition(replicas);
        for (int node : lagging) {
            partitions.getLast().lagging.put(node, Long.MAX_VALUE);
        }
    }

    private static Consumer<Simulation> surveyed(UnaryOperator<UpgradeSurveyBuilder> fault) {
        return simulation -> simulation.cluster().surroundings = fault;
    }

    private static Consumer<Simulation> host(int java, double oldRequests) {
        return surveyed(survey -> survey.hosts(Map.of(
                1, new HostFacts(Observed.present(java), Observed.present(List.of()), Observed.present(oldRequests)))));
    }

    private static Consumer<Simulation> brokers(String key, String... values) {
        return simulation -> {
            Map<Integer, ConfigSet> configs = new TreeMap<>();
            for (int i = 0; i < values.length; i++) {
                configs.put(
                        i + 1,
                        new ConfigSet(Map.of(key, new ConfigValue(values[i], ConfigValue.Source.STATIC_BROKER))));
                if (key.equals(MIN_ISR)) {
                    simulation.cluster().minIsrDefaults.put(i + 1, Integer.valueOf(values[i]));
                }
            }
            simulation.cluster().details = state -> state.brokerConfigs(Observed.present(configs))
                    .clusterDefaults(Observed.present(new ConfigSet(Map.of())));
        };
    }
}
