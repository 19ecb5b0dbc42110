// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Gap;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.ConfigProblem;
import io.quorate.upgrade.plan.HostFacts;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.PreflightFinding.Severity;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.RestartPolicy.QuorumRule;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.Sketch;
import io.quorate.upgrade.plan.Traffic;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.internal.UpgradeSurveyBuilder;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.ReleaseLine;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class PreflightTest {
    private static final KafkaVersion TARGET = KafkaVersion.of("4.3.1");

    private static Sketch healthy() {
        return Sketch.ofBrokers(3)
                .voters(1, 2, 3)
                .topic("t", 2)
                .partition("t", 1, 2, 3)
                .level("metadata.version", 21);
    }

    private static PreflightFinding finding(
            UpgradeSurveyBuilder survey, UpgradeRequest.Builder request, PreflightCheck check) {
        return UpgradePlanner.targeting(request.build()).plan(survey.build()).preflight().findings().stream()
                .filter(found -> found.check() == check)
                .findFirst()
                .orElseThrow();
    }

    private static PreflightFinding finding(Sketch sketch, PreflightCheck check) {
        return finding(sketch.survey(Era.KRAFT, "3.9.2"), UpgradeRequest.to(TARGET), check);
    }

    private static <T> Observed<T> hidden(Gap.Category kind) {
        return Observed.unavailable(new Gap("it", kind, "no answer"));
    }

    private static HostFacts host(int java, List<ConfigProblem> problems, double deprecated) {
        return new HostFacts(Observed.present(java), Observed.present(problems), Observed.present(deprecated));
    }

    private static Map<Integer, HostFacts> hosts(HostFacts facts) {
        return Map.of(1, facts, 2, facts, 3, facts);
    }

    @Test
    void passesAHealthyCluster() {
        UpgradePlan plan = UpgradePlanner.targeting(UpgradeRequest.to(TARGET).build())
                .plan(healthy().survey(Era.KRAFT, "3.9.2").build());

        assertThat(plan.preflight().isPassed()).isTrue();
        assertThat(plan.preflight().blocking()).isEmpty();
        assertThat(plan.preflight().findings().stream().map(PreflightFinding::check))
                .as("each check is made, once; a consent is asked for only if it is needed")
                .containsExactlyElementsOf(EnumSet.complementOf(EnumSet.of(
                        PreflightCheck.DATA_LOSS,
                        PreflightCheck.CLIENT_BREAK,
                        PreflightCheck.NEXT_START,
                        PreflightCheck.ANONYMOUS_ACCESS,
                        PreflightCheck.CIDR_ACLS)));
    }

    @Test
    void namesStaleRegistrations() {
        PreflightFinding found = finding(healthy().fenced(3), PreflightCheck.NODES);

        assertThat(found.blocks()).isTrue();
        assertThat(found.describe())
                .contains("nodes FAILED: broker 3 is registered but fenced")
                .contains("unregister");
    }

    @Test
    void passesWhereFencedBrokersAreNotListed() {
        Sketch sketch = healthy();
        Gap gap = new Gap("fenced brokers", Gap.Category.UNSUPPORTED, "before 4.0");
        UpgradeSurveyBuilder survey = new UpgradeSurveyBuilder(
                sketch.builder()
                        .brokers(Observed.of(sketch.state().brokers().orElse(List.of()), List.of(gap)))
                        .build(),
                Era.KRAFT);

        assertThat(finding(survey, UpgradeRequest.to(TARGET), PreflightCheck.NODES)
                        .severity())
                .isEqualTo(Severity.PASSED);
    }

    @Test
    void wantsEveryReleaseToBeKnownAndTheSame() {
        Map<Integer, DetectedVersion> versions =
                new HashMap<>(healthy().survey(Era.KRAFT, "3.9.2").build().versions());
        versions.put(2, DetectedVersion.unknown(2, "a stranger"));
        PreflightFinding unknown = finding(
                healthy().survey(Era.KRAFT, "3.9.2").versions(versions),
                UpgradeRequest.to(TARGET),
                PreflightCheck.VERSIONS);
        versions.put(2, DetectedVersion.ofLine(2, ReleaseLine.of("4.3"), ""));
        PreflightFinding mixed = finding(
                healthy().survey(Era.KRAFT, "3.9.2").versions(versions),
                UpgradeRequest.to(TARGET),
                PreflightCheck.VERSIONS);
        PreflightFinding overridden = finding(
                healthy().survey(Era.KRAFT, "3.9.2").versions(versions),
                UpgradeRequest.to(TARGET).override(PreflightCheck.VERSIONS, "the run is resumed"),
                PreflightCheck.VERSIONS);

        assertThat(unknown.saw()).containsExactly("node 2 runs an unknown release: a stranger");
        assertThat(mixed.saw()).contains("node 1 runs 3.9.2", "node 2 runs 4.3.x");
        assertThat(mixed.blocks()).isTrue();
        assertThat(overridden.blocks()).isFalse();
        assertThat(overridden.describe()).contains("(overridden: the run is resumed)");
        assertThat(finding(
                                healthy().survey(Era.KRAFT, "3.9.2").versions(versions),
                                UpgradeRequest.restart(),
                                PreflightCheck.VERSIONS)
                        .severity())
                .isEqualTo(Severity.PASSED);
    }

    @Test
    void cannotOverrideWhatCannotWork() {
        UpgradePlan plan = UpgradePlanner.targeting(UpgradeRequest.to(TARGET)
                        .override(PreflightCheck.PATH, "because I want to")
                        .build())
                .plan(healthy()
                        .level("metadata.version", 4)
                        .survey(Era.KRAFT, "3.9.2")
                        .build());

        assertThat(plan.preflight().blocking())
                .singleElement()
                .extracting(PreflightFinding::severity)
                .isEqualTo(Severity.IMPOSSIBLE);
        assertThat(plan.preflight().overridden()).isEmpty();
    }

    @Test
    void warnsOfBadReleases() {
        assertThat(finding(
                                healthy().level("metadata.version", 7).survey(Era.KRAFT, "3.3.2"),
                                UpgradeRequest.to(KafkaVersion.of("3.5.0")),
                                PreflightCheck.KNOWN_ISSUES)
                        .describe())
                .contains("KAFKA-15353")
                .contains("3.5.2");
        assertThat(finding(
                                healthy().survey(Era.KRAFT, "3.9.2"),
                                UpgradeRequest.to(KafkaVersion.of("4.1.0")),
                                PreflightCheck.KNOWN_ISSUES)
                        .severity())
                .isEqualTo(Severity.WARNING);
    }

    @Test
    void knowsIssuesOfTheWayToARelease() {
        UpgradeRequest.Builder toBadOne = UpgradeRequest.to(KafkaVersion.of("4.2.0"));
        assertThat(finding(healthy().survey(Era.KRAFT, "4.1.2"), toBadOne, PreflightCheck.KNOWN_ISSUES)
                        .describe())
                .contains("FAILED", "KAFKA-20322", "4.2.1");
        assertThat(finding(
                                healthy().survey(Era.KRAFT, "4.1.2"),
                                UpgradeRequest.to(KafkaVersion.of("4.2.1")),
                                PreflightCheck.KNOWN_ISSUES)
                        .severity())
                .isEqualTo(Severity.PASSED);
        UpgradeRequest.Builder toOlderOne = UpgradeRequest.to(KafkaVersion.of("3.7.0"));
        assertThat(finding(healthy().survey(Era.ZOOKEEPER, "3.5.2"), toOlderOne, PreflightCheck.KNOWN_ISSUES)
                        .describe())
                .contains("KAFKA-16692");
        assertThat(finding(healthy().survey(Era.ZOOKEEPER, "3.6.2"), toOlderOne, PreflightCheck.KNOWN_ISSUES)
                        .severity())
                .isEqualTo(Severity.PASSED);
    }

    @Test
    void listsPartitionsThatAreNotAvailableOrNotRedundant() {
        Sketch sketch = healthy()
                .topic("offline", 1)
                .partition("offline", List.of(1, 2), List.of())
                .topic("under", 2)
                .partition("under", List.of(1, 2, 3), List.of(1))
                .topic("one", 1)
                .partition("one", 2)
                .topic("tight", 2)
                .partition("tight", 2, 3);

        assertThat(finding(sketch, PreflightCheck.AVAILABILITY).saw())
                .containsExactly("offline-0 has no leader", "under-0 has 1 in-sync replica and min.insync.replicas=2");
        assertThat(finding(sketch, PreflightCheck.REPLICATION).saw())
                .containsExactly("offline-0 has 0 of 2 replicas in sync", "under-0 has 1 of 3 replicas in sync");
        assertThat(finding(sketch, PreflightCheck.REDUNDANCY).saw()).hasSize(2);
        UpgradeRequest.Builder tolerant = UpgradeRequest.to(TARGET)
                .policy(new RestartPolicy(
                        SafetyLevel.ALL_PARTITIONS_STAY_HEALTHY, 0, QuorumRule.MAJORITY, Set.of("one", "tight")));
        assertThat(finding(sketch.survey(Era.KRAFT, "3.9.2"), tolerant, PreflightCheck.REDUNDANCY)
                        .severity())
                .isEqualTo(Severity.PASSED);
        UpgradeRequest.Builder careful = UpgradeRequest.to(TARGET)
                .policy(new RestartPolicy(SafetyLevel.ALL_PARTITIONS_STAY_HEALTHY, 1, QuorumRule.MAJORITY, Set.of()));
        assertThat(finding(healthy().survey(Era.KRAFT, "3.9.2"), careful, PreflightCheck.REDUNDANCY)
                        .describe())
                .contains("with a margin of 1");
    }

    @Test
    void failsOnWhatItCannotSee() {
        Sketch sketch = healthy();
        UpgradeSurveyBuilder blind = new UpgradeSurveyBuilder(
                sketch.builder()
                        .topics(hidden(Gap.Category.UNREACHABLE))
                        .topicConfigs(hidden(Gap.Category.DENIED))
                        .quorum(hidden(Gap.Category.UNREACHABLE))
                        .reassignments(hidden(Gap.Category.UNREACHABLE))
                        .brokerConfigs(hidden(Gap.Category.DENIED))
                        .build(),
                Era.KRAFT);
        for (PreflightCheck check : List.of(
                PreflightCheck.AVAILABILITY,
                PreflightCheck.REDUNDANCY,
                PreflightCheck.QUORUM,
                PreflightCheck.REASSIGNMENTS)) {
            assertThat(finding(blind, UpgradeRequest.to(TARGET), check).severity())
                    .as(check.id())
                    .isEqualTo(Severity.FAILED);
        }
        assertThat(finding(blind, UpgradeRequest.to(TARGET), PreflightCheck.CONFIGS)
                        .severity())
                .isEqualTo(Severity.WARNING);
    }

    @Test
    void warnsOfAThrottleOnlyIfItTakesEffect() {
        for (String side : List.of("leader", "follower")) {
            Sketch sketch = healthy()
                    .topicWithInheritedMinIsr("u")
                    .partition("u", 1, 2, 3)
                    .topicConfig("u", "leader.replication.throttled.replicas", "*")
                    .brokerConfig(1, side + ".replication.throttled.rate", "1024");

            assertThat(finding(
                                    new UpgradeSurveyBuilder(sketch.state(), Era.KRAFT),
                                    UpgradeRequest.to(TARGET),
                                    PreflightCheck.REASSIGNMENTS)
                            .severity())
                    .isEqualTo(side.equals("leader") ? Severity.WARNING : Severity.PASSED);
        }
    }

    @Test
    void waitsForReassignments() {
        Sketch sketch = healthy();
        OngoingReassignment ongoing =
                new OngoingReassignment(new TopicPartition("t", 0), List.of(1, 2, 3), List.of(3), List.of(1));
        UpgradeSurveyBuilder survey = new UpgradeSurveyBuilder(
                sketch.builder()
                        .reassignments(Observed.present(List.of(ongoing)))
                        .build(),
                Era.KRAFT);
        UpgradeSurveyBuilder old = new UpgradeSurveyBuilder(
                sketch.builder().reassignments(hidden(Gap.Category.UNSUPPORTED)).build(), Era.KRAFT);

        assertThat(finding(survey, UpgradeRequest.to(TARGET), PreflightCheck.REASSIGNMENTS)
                        .saw())
                .containsExactly("t-0 is being reassigned to [2, 3]");
        assertThat(finding(old, UpgradeRequest.to(TARGET), PreflightCheck.REASSIGNMENTS)
                        .severity())
                .isEqualTo(Severity.WARNING);
    }

    @Test
    void looksAtTheQuorum() {
        assertThat(finding(healthy().behind(2, Duration.ofMinutes(1)), PreflightCheck.QUORUM)
                        .saw())
                .containsExactly("controller 2 has not caught up");
        assertThat(finding(healthy().leader(-1), PreflightCheck.QUORUM).describe())
                .contains("has no leader");
        Sketch one = Sketch.ofBrokers(3).voters(1).level("metadata.version", 21);
        assertThat(finding(one, PreflightCheck.QUORUM).describe())
                .contains("a quorum of 1 voter cannot tolerate a failure");
        UpgradeRequest.Builder accepted = UpgradeRequest.to(TARGET)
                .policy(new RestartPolicy(
                        SafetyLevel.ALL_PARTITIONS_STAY_HEALTHY, 0, QuorumRule.MAY_BE_LOST, Set.of()));
        assertThat(finding(one.survey(Era.KRAFT, "3.9.2"), accepted, PreflightCheck.QUORUM)
                        .severity())
                .isEqualTo(Severity.PASSED);
        assertThat(finding(Sketch.ofBrokers(4).voters(1, 2, 3, 4).level("metadata.version", 21), PreflightCheck.QUORUM)
                        .describe())
                .contains("4 voters tolerate no more failures than 3");
    }

    @Test
    void knowsConfigsThatTheTargetDoesNotStartWith() {
        Sketch sketch = healthy()
                .brokerConfig(1, "log.segment.bytes", "524288")
                .brokerConfig(2, "num.replica.fetchers", "0")
                .brokerConfig(2, "log.segment.bytes", "1048576");
        assertThat(finding(sketch, PreflightCheck.CONFIGS).saw())
                .filteredOn(found -> found.contains(" requires "))
                .hasSize(2);
        UpgradeRequest.Builder repaired = UpgradeRequest.to(TARGET)
                .change(ConfigChange.of(
                        Map.of(
                                "log.segment.bytes",
                                "1048576",
                                "num.replica.fetchers",
                                "1",
                                "log.message.timestamp.after.max.ms",
                                "9223372036854775807"),
                        Set.of()));
        assertThat(finding(sketch.survey(Era.KRAFT, "3.9.2"), repaired, PreflightCheck.CONFIGS)
                        .describe())
                .startsWith("configs PASSED");
        UpgradeSurveyBuilder told = healthy()
                .survey(Era.KRAFT, "3.9.2")
                .hosts(hosts(host(17, List.of(new ConfigProblem("log.dirs", "", "empty")), 0)));
        assertThat(finding(told, UpgradeRequest.to(TARGET), PreflightCheck.CONFIGS)
                        .describe())
                .contains("node 1: log.dirs=: empty");
        assertThat(finding(healthy().brokerConfig(1, "inter.broker.protocol.version", "3.9"), PreflightCheck.CONFIGS)
                        .describe())
                .contains("WARNING")
                .contains("which 4.3 ignores");
        assertThat(finding(healthy().brokerConfig(1, "log.segment.bytes", "many"), PreflightCheck.CONFIGS)
                        .severity())
                .isNotEqualTo(Severity.FAILED);
    }

    @Test
    void looksAtDisks() {
        LogDir full = new LogDir("/full", Optional.empty(), Optional.of(new LogDir.Space(1000, 10)), Map.of());
        LogDir broken = new LogDir("/broken", Optional.of("KafkaStorageException"), Optional.empty(), Map.of());
        LogDir good = new LogDir("/good", Optional.empty(), Optional.of(new LogDir.Space(1000, 900)), Map.of());
        Sketch sketch = healthy();

        assertThat(finding(disks(sketch, full), UpgradeRequest.to(TARGET), PreflightCheck.DISK)
                        .describe())
                .contains("WARNING: broker 1, /full: 10 B of 1000 B free");
        assertThat(finding(disks(sketch, broken), UpgradeRequest.to(TARGET), PreflightCheck.DISK)
                        .severity())
                .isEqualTo(Severity.FAILED);
        assertThat(finding(disks(sketch, good), UpgradeRequest.to(TARGET), PreflightCheck.DISK)
                        .severity())
                .isEqualTo(Severity.PASSED);
    }

    private static UpgradeSurveyBuilder disks(Sketch sketch, LogDir dir) {
        return new UpgradeSurveyBuilder(
                sketch.builder()
                        .logDirs(Observed.present(Map.of(1, List.of(dir))))
                        .build(),
                Era.KRAFT);
    }

    @Test
    void listsHangingTransactionsAndBusyMoments() {
        Traffic busy = new Traffic(200, 100, Duration.ofMinutes(5), Duration.ofMinutes(55));
        Traffic quiet = new Traffic(100, 100, Duration.ofMinutes(5), Duration.ofMinutes(55));
        UpgradeSurveyBuilder survey = healthy()
                .survey(Era.KRAFT, "3.9.2")
                .groups(Observed.present(Set.of("g")))
                .hangingTransactions(Observed.present(List.of("transaction x is open")))
                .traffic(Observed.present(busy));

        assertThat(finding(survey, UpgradeRequest.to(TARGET), PreflightCheck.GROUPS)
                        .saw())
                .containsExactly("transaction x is open");
        assertThat(finding(survey, UpgradeRequest.to(TARGET), PreflightCheck.TRAFFIC)
                        .describe())
                .contains("200 records/s over the last 5 min, 100 records/s over the 55 min before");
        survey.hangingTransactions(Observed.present(List.of())).traffic(Observed.present(quiet));
        assertThat(finding(survey, UpgradeRequest.to(TARGET), PreflightCheck.GROUPS)
                        .saw())
                .containsExactly("1 consumer group, no hanging transactions");
        assertThat(finding(survey, UpgradeRequest.to(TARGET), PreflightCheck.TRAFFIC)
                        .severity())
                .isEqualTo(Severity.PASSED);
    }

    @Test
    void keepsNoMoreThanAPersonCanUse() {
        Sketch sketch = healthy().topic("many", 1);
        for (int i = 0; i < 300; i++) {
            sketch.partition("many", List.of(1, 2), List.of(1));
        }

        assertThat(finding(sketch, PreflightCheck.REPLICATION).saw())
                .hasSize(201)
                .last()
                .isEqualTo("and 100 more");
        assertThat(finding(sketch, PreflightCheck.REPLICATION).describe()).contains("and 191 more");
    }
}
