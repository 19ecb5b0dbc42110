// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.plan.HostFacts;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.Sketch;
import io.quorate.upgrade.plan.Traffic;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.plan.internal.UpgradeSurveyBuilder;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.ReleaseTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** For each check a cluster that it finds fault with, and one that is as near to that as can be. */
class NearMissTest {
    private static final KafkaVersion TARGET = KafkaVersion.of("4.3.1");

    record Case(PreflightCheck check, UpgradeSurvey hit, UpgradeSurvey miss, KafkaVersion to, KafkaVersion missTo) {
        @Override
        public String toString() {
            return check.id();
        }
    }

    private static Sketch healthy() {
        return Sketch.ofBrokers(3)
                .voters(1, 2, 3)
                .topic("t", 2)
                .partition("t", 1, 2, 3)
                .level("metadata.version", 21)
                .brokerConfig(1, "log.message.timestamp.after.max.ms", "1")
                .brokerConfig(2, "log.message.timestamp.after.max.ms", "1")
                .brokerConfig(3, "log.message.timestamp.after.max.ms", "1");
    }

    private static Case sketches(PreflightCheck check, Function<Sketch, Sketch> hit, Function<Sketch, Sketch> miss) {
        return surveys(check, survey(hit.apply(healthy())), survey(miss.apply(healthy())));
    }

    private static Case surveys(PreflightCheck check, UpgradeSurveyBuilder hit, UpgradeSurveyBuilder miss) {
        return new Case(check, hit.build(), miss.build(), TARGET, TARGET);
    }

    private static UpgradeSurveyBuilder survey(Sketch sketch) {
        return sketch.survey(Era.KRAFT, "3.9.2");
    }

    private static Stream<Case> cases() {
        List<Case> cases = new ArrayList<>();
        cases.add(sketches(PreflightCheck.NODES, sketch -> sketch.fenced(3), sketch -> sketch));
        cases.add(surveys(PreflightCheck.VERSIONS, second("3.8.1"), second("3.9.1")));
        cases.add(sketches(
                PreflightCheck.PATH,
                sketch -> sketch.level("metadata.version", 6),
                sketch -> sketch.level("metadata.version", 7)));
        cases.add(surveys(PreflightCheck.MIGRATION, told().migratingControllers(Observed.present(Set.of(1))), told()));
        cases.add(new Case(
                PreflightCheck.KNOWN_ISSUES,
                survey(healthy()).build(),
                survey(healthy()).build(),
                KafkaVersion.of("4.2.0"),
                KafkaVersion.of("4.3.1")));
        cases.add(sketches(
                PreflightCheck.AVAILABILITY,
                sketch -> sketch.partition("t", List.of(1, 2, 3), List.of(1)),
                sketch -> sketch.partition("t", List.of(1, 2, 3), List.of(1, 2))));
        cases.add(sketches(
                PreflightCheck.REDUNDANCY,
                sketch -> sketch.topic("two", 2).partition("two", 1, 2),
                sketch -> sketch.topic("two", 1).partition("two", 1, 2)));
        cases.add(sketches(
                PreflightCheck.REPLICATION,
                sketch -> sketch.partition("t", List.of(1, 2, 3), List.of(1, 2)),
                sketch -> sketch.partition("t", List.of(1, 2), List.of(1, 2))));
        cases.add(surveys(PreflightCheck.REASSIGNMENTS, reassigning(true), reassigning(false)));
        cases.add(sketches(
                PreflightCheck.QUORUM,
                sketch -> sketch.behind(2, Duration.ofMillis(5_001)),
                sketch -> sketch.behind(2, Duration.ofSeconds(5))));
        cases.add(sketches(
                PreflightCheck.CONFIGS,
                sketch -> sketch.brokerConfig(1, "log.segment.bytes", "1048575"),
                sketch -> sketch.brokerConfig(1, "log.segment.bytes", "1048576")));
        cases.add(sketches(
                PreflightCheck.ELR,
                sketch -> sketch.brokerConfig(1, "min.insync.replicas", "2"),
                sketch -> sketch.clusterDefault("min.insync.replicas", "2")));
        cases.add(surveys(PreflightCheck.JAVA, hosts(16, 0), hosts(17, 0)));
        cases.add(surveys(PreflightCheck.DISK, free(49), free(50)));
        cases.add(surveys(
                PreflightCheck.GROUPS,
                told().hangingTransactions(Observed.present(List.of("transaction x is open"))),
                told()));
        cases.add(surveys(PreflightCheck.CLIENTS, hosts(17, 1), hosts(17, 0)));
        cases.add(surveys(PreflightCheck.UNCLEAN_ELECTION, unclean("true"), unclean("false")));
        cases.add(sketches(
                PreflightCheck.SHUTDOWN,
                sketch -> sketch.brokerConfig(1, "replica.fetch.backoff.ms", "1001"),
                sketch -> sketch.brokerConfig(1, "replica.fetch.backoff.ms", "1000")));
        cases.add(surveys(PreflightCheck.TRAFFIC, traffic(151), traffic(150)));
        cases.add(surveys(PreflightCheck.TRAFFIC, afterSilence(1), afterSilence(0.4)));
        cases.add(surveys(PreflightCheck.HOSTS, installing(Optional.of("missing")), installing(Optional.empty())));
        return cases.stream();
    }

    @ParameterizedTest
    @MethodSource("cases")
    void findsTheOneAndNotTheOther(Case one) {
        assertThat(severity(one.hit(), one.to(), one.check())).isNotEqualTo(PreflightFinding.Severity.PASSED);
        assertThat(severity(one.miss(), one.missTo(), one.check())).isEqualTo(PreflightFinding.Severity.PASSED);
    }

    /** What is assumed is always said; the next test has its near miss. {@link SettingRisksTest} has those of the consents. */
    @Test
    void leavesNoCheckOut() {
        Set<PreflightCheck> checked =
                EnumSet.of(PreflightCheck.ASSUMPTIONS, PreflightCheck.DATA_LOSS, PreflightCheck.CLIENT_BREAK);
        checked.add(PreflightCheck.NEXT_START); // in PendingEditsTest
        checked.add(PreflightCheck.ANONYMOUS_ACCESS); // in AnonymousAccessCheckTest
        checked.add(PreflightCheck.CIDR_ACLS); // in CidrAclCheckTest
        cases().forEach(one -> checked.add(one.check()));
        assertThat(checked).containsExactlyInAnyOrder(PreflightCheck.values());
    }

    @Test
    void speaksOfLoggingOnTheWayToFourAlone() {
        assertThat(assumptions("3.9.2")).contains("log4j.properties");
        assertThat(assumptions("4.2.1")).doesNotContain("log4j");
    }

    private static String assumptions(String from) {
        return UpgradePlanner.targeting(UpgradeRequest.to(TARGET).build())
                .plan(healthy().survey(Era.KRAFT, from).build())
                .preflight()
                .findings()
                .stream()
                .filter(found -> found.check() == PreflightCheck.ASSUMPTIONS)
                .map(PreflightFinding::describe)
                .findFirst()
                .orElseThrow();
    }

    private static PreflightFinding.Severity severity(UpgradeSurvey survey, KafkaVersion to, PreflightCheck check) {
        UpgradeRequest request =
                UpgradeRequest.to(to).alsoFinalize(ReleaseTable.ELR_VERSION).build();
        return UpgradePlanner.targeting(request).plan(survey).preflight().findings().stream()
                .filter(found -> found.check() == check)
                .map(PreflightFinding::severity)
                .findFirst()
                .orElseThrow();
    }

    private static UpgradeSurveyBuilder second(String release) {
        Map<Integer, DetectedVersion> versions =
                new HashMap<>(survey(healthy()).build().versions());
        versions.put(2, DetectedVersion.ofExact(2, KafkaVersion.of(release), ""));
        return survey(healthy()).versions(versions);
    }

    private static UpgradeSurveyBuilder told() {
        return survey(healthy())
                .groups(Observed.present(Set.of("g")))
                .hangingTransactions(Observed.present(List.of()))
                .migratingControllers(Observed.present(Set.of()));
    }

    private static UpgradeSurveyBuilder traffic(double now) {
        return told().traffic(Observed.present(new Traffic(now, 100, Duration.ofMinutes(5), Duration.ofMinutes(55))));
    }

    private static UpgradeSurveyBuilder hosts(int java, double oldRequests) {
        HostFacts facts =
                new HostFacts(Observed.present(java), Observed.present(List.of()), Observed.present(oldRequests));
        return survey(healthy()).hosts(Map.of(1, facts, 2, facts, 3, facts));
    }

    private static UpgradeSurveyBuilder installing(Optional<String> obstacle) {
        Map<Integer, NodeStatus> statuses = new HashMap<>();
        List.of(1, 2, 3).forEach(node -> statuses.put(node, NodeStatus.running(node, "1@1", Optional.empty())));
        Observed<Optional<String>> told = Observed.present(obstacle);
        return survey(healthy()).statuses(statuses).installObstacles(Map.of(1, told, 2, told, 3, told));
    }

    private static UpgradeSurveyBuilder free(long ofThousand) {
        LogDir dir = new LogDir("/d", Optional.empty(), Optional.of(new LogDir.Space(1000, ofThousand)), Map.of());
        return new UpgradeSurveyBuilder(
                healthy()
                        .builder()
                        .logDirs(Observed.present(Map.of(1, List.of(dir))))
                        .build(),
                Era.KRAFT);
    }

    private static UpgradeSurveyBuilder reassigning(boolean isGoingOn) {
        OngoingReassignment ongoing =
                new OngoingReassignment(new TopicPartition("t", 0), List.of(1, 2, 3), List.of(3), List.of(1));
        return new UpgradeSurveyBuilder(
                healthy()
                        .builder()
                        .reassignments(Observed.present(isGoingOn ? List.of(ongoing) : List.of()))
                        .build(),
                Era.KRAFT);
    }

    private static UpgradeSurveyBuilder unclean(String allowed) {
        ConfigSet configs = new ConfigSet(Map.of(
                "min.insync.replicas", new ConfigValue("2", ConfigValue.Source.DYNAMIC_TOPIC),
                "unclean.leader.election.enable", new ConfigValue(allowed, ConfigValue.Source.DYNAMIC_TOPIC)));
        return new UpgradeSurveyBuilder(
                healthy()
                        .builder()
                        .topicConfigs(Observed.present(Map.of("t", configs)))
                        .build(),
                Era.KRAFT);
    }

    private static UpgradeSurveyBuilder afterSilence(double recordsPerSecond) {
        return told().traffic(Observed.present(
                new Traffic(recordsPerSecond, 0, Duration.ofMinutes(5), Duration.ofMinutes(55))));
    }
}
