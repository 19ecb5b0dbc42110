// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import static io.quorate.architecture.Golden.assertGolden;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Claim;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Clusters;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.TieredPartition;
import io.quorate.group.transaction.OpenTransaction;
import io.quorate.health.InternalTopicsUncreatable.InternalTopic;
import io.quorate.health.LogDirFinding.Place;
import io.quorate.internal.gap.StoredSubjects;
import io.quorate.problem.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** Every kind of finding is in the table of docs/health.md, under the id that it has, and nothing else is. */
class FindingsDocumentedTest {
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `([a-z-]+)` \\|");

    private static final List<TopicPartition> ORDERS = List.of(new TopicPartition("orders", 0));
    private static final ClusterState DEAD = Seen.with(Seen.three("orders", List.of(1, 2))).toBuilder()
            .brokers(Seen.fenced(3, 3))
            .build();

    /** One of each kind. */
    private static final List<HealthFinding> ALL = List.of(
            new SightFinding.Unreachable(Clusters.gap("cluster")),
            new SightFinding.NotObserved(List.of(Clusters.gap("log dirs of broker 3")), HealthStatus.UNKNOWN),
            new SightFinding.NotVisible(
                    List.of(new Gap("log dirs", Gap.Category.UNSUPPORTED, "too old")), HealthSeverity.INFO),
            new QuorumFinding.Unreadable(Clusters.gap("quorum")),
            new QuorumFinding.WithoutLeader(1, List.of(1, 2, 3)),
            new QuorumFinding.Degraded(List.of(3), 3, 0, List.of()),
            new QuorumFinding.SharedAddress(List.of(List.of(1, 2)), 0),
            new QuorumFinding.SharedId(List.of(2)),
            new QuorumFinding.WithoutSpare(1),
            new BrokerFinding.BrokersMissing(
                    Seen.check(DEAD)
                            .finding(BrokerFinding.BrokersMissing.class)
                            .orElseThrow()
                            .brokers(),
                    1),
            new BrokerFinding.BrokersSilent(List.of(2), Duration.ofSeconds(7)),
            new BrokerFinding.StaleRegistrations(List.of(4, 5), Duration.ofHours(1)),
            new PartitionFinding.Offline(ORDERS, List.of(new StartFirst(2, 1, StartFirst.Recovery.LAST_KNOWN, false))),
            new PartitionFinding.UnderMinIsr(ORDERS),
            new PartitionFinding.AtMinIsr(ORDERS),
            new PartitionFinding.UnderReplicated(
                    ORDERS, List.of(new BehindBroker(3, 1, Duration.ZERO, 0, Set.of(BehindBroker.Cause.UNEXPLAINED)))),
            new RacksMissing(List.of("east"), List.of(3)),
            new PlacementFinding.RackUnsafe(ORDERS, 2),
            new PlacementFinding.SingleReplica(ORDERS, 0),
            new PlacementFinding.MinIsrWithoutSpare(List.of(new PlacementFinding.TopicSetting("orders", 3, 3))),
            new PlacementFinding.LeadersImbalanced(1, 2),
            new LogDirFinding.Failed(List.of(new Place(1, "/data")), "broken"),
            new LogDirFinding.Filling(
                    List.of(new LogDirFinding.Fill(new Place(1, "/data"), 0.14, 14 * Seen.GIB)),
                    HealthSeverity.WARNING,
                    Optional.empty()),
            new LogDirFinding.Cordoned(List.of(new Place(1, "/data"))),
            new SettingFinding.ThrottlesLeftBehind(List.of(), List.of()),
            new SettingFinding.StaticQuorum(),
            new SettingFinding.Claimed(
                    Observed.present(List.of(Claim.on(Set.of(2), "upgrader", "rolling restart", Instant.EPOCH)
                            .withId("k3")))),
            new RetentionAtRisk(Map.of(Map.of("log.retention.ms", 2_592_000_000L), List.of(1, 2, 3)), true, false),
            new RetentionOverridden(Map.of(
                    new RetentionOverridden.Times(
                            259_200_000L, 2_592_000_000L, RetentionOverridden.Kind.CLUSTER_BELOW_FILE),
                    List.of(1, 2))),
            new RetentionOnlyDynamic(Map.of("its retention falls from 720 h to 168 h", List.of(1, 2))),
            new RetentionDiffers(new TreeMap<>(Map.of(604_800_000L, List.of(1), 2_592_000_000L, List.of(2, 3)))),
            new DefaultsIgnored(Map.of(2, List.of("log.retention.ms", "num.replica.fetchers"))),
            new BrokerConfigsIgnored(Map.of(2, List.of("cordoned.log.dirs", "log.retention.ms"))),
            new InternalTopicsUncreatable(
                    new TreeMap<>(Map.of(InternalTopic.OFFSETS, 3, InternalTopic.TRANSACTIONS, 3)), 1),
            new ExpiringCertificates(
                    Map.of(1, Clusters.NOW.plusSeconds(3600), 2, Clusters.NOW.minusSeconds(60)), Clusters.NOW),
            new UnreadCertificates(List.of(new Gap(
                    StoredSubjects.parse("certificate of broker 3"),
                    Gap.Category.FAILED,
                    "no TLS handshake with kafka-3:9093"))),
            new SettingFinding.UpgradeUnfinished(1, 2),
            new TieredStorageFinding.UploadsBehind(List.of(new TieredPartition(
                    ORDERS.getFirst(),
                    new TieredPartition.Offsets(0, 0, 0, 90),
                    Optional.of(new TieredPartition.Backlog(900, 0, 100))))),
            new TransactionFinding.Hanging(
                    List.of(new OpenTransaction(
                            ORDERS.getFirst(),
                            new OpenTransaction.Writer(8, 0, 0, Optional.empty()),
                            OpenTransaction.Standing.HANGING,
                            5,
                            Clusters.NOW.minusSeconds(3600),
                            Set.of("billing"))),
                    Clusters.NOW));

    @Test
    void theReportsAreThoseOfTheGoldenFiles() throws IOException {
        String report = Seen.check(DEAD).describe();

        assertGolden(
                "health-findings", ALL.stream().map(HealthFinding::describe).collect(Collectors.joining("\n")));
        assertGolden(
                "health-report", report + "\n\n" + Seen.check(Seen.healthy()).describe());
        assertThat(Files.readString(Path.of("../docs/health.md")))
                .contains(report.replace("cluster cluster", "cluster CLUSTER_ID"));
    }

    @Test
    void aFindingIsAnErrorIfItMakesTheClusterCriticalOrUnknown() {
        assertThat(ALL).allSatisfy(finding -> {
            assertThat(finding.level() == Finding.Level.ERROR)
                    .isEqualTo(
                            Set.of(HealthStatus.CRITICAL, HealthStatus.UNKNOWN).contains(finding.status()));
            assertThat(finding.level() == Finding.Level.INFO).isEqualTo(finding.status() == HealthStatus.HEALTHY);
            assertThat(finding.message()).isEqualTo(finding.message());
        });
    }

    @Test
    void theSamplesAreOneOfEachKind() {
        assertThat(ALL.stream().map(HealthFinding::getClass).collect(Collectors.toSet()))
                .hasSameSizeAs(ALL)
                .isEqualTo(kinds(HealthFinding.class).collect(Collectors.toSet()));
    }

    @Test
    void everyKindIsInTheTableUnderItsOwnId() throws IOException {
        Set<String> documented = ROW.matcher(Files.readString(Path.of("../docs/health.md")))
                .results()
                .map(MatchResult::group)
                .map(row -> row.substring(3, row.lastIndexOf('`')))
                .collect(Collectors.toSet());

        assertThat(ALL.stream().map(HealthFinding::id).toList())
                .doesNotHaveDuplicates()
                .containsExactlyInAnyOrderElementsOf(documented);
    }

    @Test
    void everyKindSaysWhatItIsAndWhatItMeansInSentences() {
        assertThat(ALL)
                .flatMap(finding -> List.of(finding.message(), finding.producerImpact(), finding.consumerImpact()))
                .allMatch(FindingsDocumentedTest::isSentence);
        assertThat(ALL)
                .allSatisfy(finding -> assertThat(finding.describe())
                        .startsWith(finding.severity() + " " + finding.id() + ": ")
                        .contains("producers: ")
                        .contains("consumers: ")
                        .contains("remedy: ")
                        .doesNotContain("null"));
    }

    private static boolean isSentence(String text) {
        boolean begins = Character.isUpperCase(text.charAt(0)) || Character.isDigit(text.charAt(0));
        return begins && text.endsWith(".");
    }

    private static Stream<Class<?>> kinds(Class<?> type) {
        return type.isSealed()
                ? Arrays.stream(type.getPermittedSubclasses()).flatMap(FindingsDocumentedTest::kinds)
                : Stream.of(type);
    }
}
