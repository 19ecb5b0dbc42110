// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.availability.RestartSafety;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Clusters;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What cannot be seen never counts as well. */
class SightHealthTest {
    private static final HealthPolicy BLIND = HealthPolicy.builder()
            .ignoring(HealthSection.QUORUM, HealthSection.LOG_DIRS, HealthSection.TOPIC_CONFIGS)
            .build();

    @Test
    void aStateOfWhichNothingWasSeenIsUnknown() {
        ClusterHealth health = Seen.check(ClusterState.builder("cluster", Clusters.NOW));

        assertThat(health.status()).isEqualTo(HealthStatus.UNKNOWN);
        assertThat(health.findingIds()).containsExactlyInAnyOrder("quorum-unreadable", "not-observed");
    }

    @Test
    void onePartOfASectionThatIsMissingIsUnknown() {
        ClusterState seen = Seen.healthy();

        ClusterHealth health = Seen.check(seen.toBuilder()
                .logDirs(Observed.of(seen.logDirs().orElse(Map.of()), List.of(Clusters.gap("log dirs of broker 3")))));

        assertThat(health.status()).isEqualTo(HealthStatus.UNKNOWN);
        assertThat(health.findingIds()).containsExactly("not-observed");
        assertThat(health.describe()).contains("log dirs of broker 3: UNREACHABLE");
    }

    @Test
    void aTopicThatVanishedWhileWeLookedDegrades() {
        ClusterState seen = Seen.healthy();
        Gap gone = new Gap(Gap.topicSubject("gone"), Gap.Category.VANISHED, "UnknownTopicOrPartitionException");

        ClusterHealth health =
                Seen.check(seen.toBuilder().topics(Observed.of(seen.topics().orElse(Map.of()), List.of(gone))));

        assertThat(health.status()).isEqualTo(HealthStatus.DEGRADED);
    }

    @Test
    void aTopicWithoutConfigsIsFoundAlsoWhereTheSectionClaimsToBeComplete() {
        ClusterHealth health = Seen.check(Seen.healthy().toBuilder().topicConfigs(Observed.present(Map.of())));

        assertThat(health.status()).isEqualTo(HealthStatus.DEGRADED);
        assertThat(health.describe()).contains("configs of topic orders: not found");
    }

    @Test
    void aTopicWithoutConfigsIsToldOnceWhereTheSectionIsPartial() {
        ClusterHealth health = Seen.check(Seen.healthy().toBuilder()
                .topicConfigs(Observed.of(Map.of(), List.of(Clusters.gap("configs of topic orders")))));

        assertThat(health.finding(SightFinding.NotObserved.class).orElseThrow().gaps())
                .hasSize(1);
    }

    @Test
    void anOldReleaseThatDoesNotTellOfItsQuorumIsDegradedAtBest() {
        ClusterState old =
                Seen.healthy().toBuilder().quorum(unsupported("quorum")).build();

        ClusterHealth health = Seen.check(old);

        assertThat(health.status()).isEqualTo(HealthStatus.DEGRADED);
        assertThat(health.isStale()).isFalse();
        assertThat(health.findingIds()).containsExactly("not-visible");
        assertThat(health.describe()).contains("quorum (UNSUPPORTED)").contains("ignoring");
        assertThat(HealthCheck.with(BLIND).check(old).status()).isEqualTo(HealthStatus.HEALTHY);
        assertThat(HealthCheck.with(BLIND).check(old).findingIds()).containsExactly("not-visible");
    }

    @Test
    void anOldReleaseThatDoesNotTellOfLessIsHealthy() {
        ClusterState seen = Seen.healthy();
        Gap noFenced = new Gap("fenced brokers", Gap.Category.UNSUPPORTED, "UnsupportedVersionException");

        ClusterHealth health = Seen.check(seen.toBuilder()
                .brokers(Observed.of(seen.brokers().orElse(List.of()), List.of(noFenced)))
                .features(unsupported("features"))
                .reassignments(unsupported("reassignments")));

        assertThat(health.status()).isEqualTo(HealthStatus.HEALTHY);
        assertThat(health.finding(SightFinding.NotVisible.class).orElseThrow().gaps())
                .hasSize(3);
    }

    @Test
    void whatIsMeantNotToBeSeenIsExcusedByChoiceAndNotByFailure() {
        ClusterState denied = Seen.healthy().toBuilder()
                .logDirs(Observed.unavailable(new Gap("log dirs", Gap.Category.DENIED, "ClusterAuthorization")))
                .quorum(Observed.unavailable(new Gap("quorum", Gap.Category.NOT_ASKED, "nobody asked")))
                .build();
        ClusterState failed = Seen.healthy().toBuilder()
                .logDirs(Observed.unavailable(Clusters.gap("log dirs")))
                .build();

        assertThat(Seen.check(denied).status()).isEqualTo(HealthStatus.UNKNOWN);
        assertThat(HealthCheck.with(BLIND).check(denied).status()).isEqualTo(HealthStatus.HEALTHY);
        assertThat(HealthCheck.with(BLIND).check(denied).isStale()).isFalse();
        assertThat(HealthCheck.with(BLIND).check(failed).status()).isEqualTo(HealthStatus.UNKNOWN);
    }

    @Test
    void aQuorumThatFailsToAnswerIsNeverExcused() {
        ClusterState failed = Seen.healthy().toBuilder()
                .quorum(Observed.unavailable(Clusters.gap("quorum")))
                .build();

        assertThat(HealthCheck.with(BLIND).check(failed).status()).isEqualTo(HealthStatus.CRITICAL);
        assertThat(HealthCheck.with(BLIND).check(failed).isStale()).isTrue();
    }

    @Test
    void whatKafkaSaidIsCutWhereItIsLong() {
        Gap talkative = new Gap("log dirs", Gap.Category.FAILED, "x".repeat(10_000));

        assertThat(Seen.check(Seen.healthy().toBuilder().logDirs(Observed.unavailable(talkative)))
                        .describe())
                .hasSizeLessThan(1500);
    }

    @Test
    void aPolicyThatMakesNoSenseIsRefusedWithWhatWasSet() {
        HealthPolicy.Builder policy = HealthPolicy.builder();

        assertThatThrownBy(() -> policy.ignoring(HealthSection.TOPICS)).hasMessageContaining("[TOPICS]");
        assertThatThrownBy(() -> policy.ignoring(HealthSection.BROKERS)).hasMessageContaining("[BROKERS]");
        assertThatThrownBy(() -> policy.toleratedBrokers(-1))
                .hasMessageContaining("toleratedBrokers")
                .hasMessageContaining("-1");
        assertThatThrownBy(() -> policy.toleratedVoters(-1)).hasMessageContaining("toleratedVoters");
        assertThatThrownBy(() -> policy.quorumTolerance(Duration.ZERO)).hasMessageContaining("PT0S");
        assertThatThrownBy(() -> policy.staleRegistrationAfter(Duration.ofSeconds(-1)))
                .hasMessageContaining("PT-1S");
        assertThatThrownBy(() -> policy.usable(0.1, 0.2)).hasMessageContaining("critical=0.2");
        assertThatThrownBy(() -> policy.usable(1.1, 0.2)).hasMessageContaining("warning=1.1");
        assertThatThrownBy(() -> policy.usable(0.1, -0.2)).hasMessageContaining("critical=-0.2");
        assertThatThrownBy(() -> policy.leaderImbalance(1.5)).hasMessageContaining("1.5");
        assertThatThrownBy(() -> policy.leaderImbalance(-1)).hasMessageContaining("-1");
        assertThat(HealthCheck.with(policy.quorumTolerance(Duration.ofSeconds(9))
                                .staleRegistrationAfter(Duration.ofHours(1))
                                .usable(0.6, 0.1)
                                .build())
                        .check(Seen.healthy())
                        .findingIds())
                .containsExactly("log-dirs-filling");
    }

    private static <T> Observed<T> unsupported(String section) {
        return Observed.unavailable(new Gap(section, Gap.Category.UNSUPPORTED, "UnsupportedVersionException"));
    }

    @Test
    void hiddenTopicsAreUnknownUnlessTheVerdictIsLimitedToVisibleOnes() {
        ClusterState state =
                Seen.healthy().toBuilder().topicVisibility(Clusters.hidden()).build();
        assertThat(HealthCheck.with(BLIND).check(state).describe())
                .startsWith("UNKNOWN")
                .contains("ledger", "visibleTopicsOnly");
        assertThat(HealthCheck.with(HealthPolicy.builder().visibleTopicsOnly().build())
                        .check(state)
                        .describe())
                .startsWith("HEALTHY")
                .contains("partial");
    }

    @Test
    void anUnverifiedTopicListIsReportedIfTheCheckWasRequested() {
        ClusterState.Builder state = Seen.healthy().toBuilder();
        assertThat(Seen.check(state.topicVisibility(Clusters.unverified(Gap.Category.NOT_ASKED)))
                        .findings())
                .isEmpty();
        assertThat(Seen.check(state.topicVisibility(Clusters.unverified(Gap.Category.UNSUPPORTED)))
                        .describe())
                .startsWith("HEALTHY")
                .contains("unverified");
        assertThat(Seen.check(state.topicVisibility(Clusters.unverified(Gap.Category.DENIED)))
                        .status())
                .isEqualTo(HealthStatus.UNKNOWN);
        assertThat(HealthCheck.with(BLIND).check(state.build()).describe())
                .startsWith("HEALTHY")
                .contains("unverified");
    }

    @Test
    void unreportedReplicasAndMinIsrCanBeExcluded() {
        ClusterState state = Seen.with(Clusters.withoutReplicas("orders")).toBuilder()
                .topicConfigs(Observed.present(Map.of("orders", new ConfigSet(Map.of()))))
                .build();
        assertThat(Seen.check(state).describe())
                .startsWith("DEGRADED")
                .contains("replica lists", "min.insync.replicas");
        assertThat(HealthCheck.with(BLIND).check(state).status()).isEqualTo(HealthStatus.HEALTHY);
    }

    @Test
    void aBrokerThatMayHostHiddenReplicasIsNeverAStaleRegistration() {
        HealthCheck check = HealthCheck.with(HealthPolicy.defaults());
        ClusterHealth before = check.check(
                Seen.healthy().toBuilder().brokers(Seen.fenced(4, 4)).build());
        ClusterState.Builder later = ClusterState.builder("cluster", Clusters.NOW.plus(Duration.ofDays(2)))
                .brokers(Seen.fenced(4, 4))
                .topics(Seen.healthy().topics());
        assertThat(check.check(later.build(), before).finding(BrokerFinding.StaleRegistrations.class))
                .isPresent();
        assertThat(check.check(later.topicVisibility(Clusters.hidden()).build(), before)
                        .finding(BrokerFinding.StaleRegistrations.class))
                .isEmpty();
    }

    @Test
    void aDeniedMinIsrMattersOnceAReplicaIsOutOfSync() {
        assertThat(withoutConfigs(Gap.Category.DENIED, 1, 2, 3).describe())
                .startsWith("HEALTHY")
                .contains("configs of topic orders", "DESCRIBE_CONFIGS")
                .doesNotContain("ignoring");
        assertThat(withoutConfigs(Gap.Category.DENIED, 1, 2).status()).isEqualTo(HealthStatus.UNKNOWN);
        assertThat(withoutConfigs(Gap.Category.UNREACHABLE, 1, 2, 3).status()).isEqualTo(HealthStatus.UNKNOWN);
    }

    private static ClusterHealth withoutConfigs(Gap.Category kind, Integer... isr) {
        List<Gap> gaps = List.of(new Gap(Gap.topicConfigsSubject("orders"), kind, "error"));
        ClusterHealth health = Seen.check(
                Seen.with(Clusters.topic("orders", Clusters.partition(0, List.of(1, 2, 3), List.of(isr)))).toBuilder()
                        .topicConfigs(Observed.of(Map.of(), gaps)));
        // The reader of tiered storage repeats the gaps of topic configs.
        return HealthCheck.with(HealthPolicy.defaults())
                .extend(health, Observed.present(List.of()), Observed.of(List.of(), gaps));
    }

    @Test
    void aZooKeeperClusterNeedsNoQuorum() {
        ClusterState state = withoutQuorum(Gap.Category.UNSUPPORTED, "process.roles", "");

        assertThat(Seen.check(state).describe())
                .startsWith("HEALTHY")
                .contains("ZooKeeper itself is not checked", "Monitor ZooKeeper separately")
                .doesNotContain("ignoring", "upgrade");
        assertThat(RestartSafety.check(state, Set.of(2)).describe()).isEqualTo("Safe.");

        ClusterState behind = state.toBuilder()
                .topics(Clusters.topics(
                        Clusters.topic("orders", Clusters.partition(0, List.of(1, 2, 3), List.of(1, 2)))))
                .build();
        assertThat(Seen.check(behind).status()).isEqualTo(HealthStatus.DEGRADED);
        assertThat(RestartSafety.check(behind, Set.of(2)).isSafe()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "DENIED, process.roles, ''",
        "UNREACHABLE, process.roles, ''",
        "UNSUPPORTED, process.roles, broker",
        "UNSUPPORTED, zookeeper.connect, ''",
        "UNSUPPORTED, zookeeper.metadata.migration.enable, true"
    })
    void aQuorumThatMayExistRemainsAGap(Gap.Category kind, String key, String value) {
        ClusterState state = withoutQuorum(kind, key, value);

        assertThat(Seen.check(state).status()).isNotEqualTo(HealthStatus.HEALTHY);
        assertThat(RestartSafety.check(state, Set.of(2)).isSafe()).isFalse();
    }

    private static ClusterState withoutQuorum(Gap.Category kind, String key, String value) {
        Map<String, ConfigValue> file = new HashMap<>();
        file.put("zookeeper.connect", new ConfigValue("localhost:2181", ConfigValue.Source.STATIC_BROKER));
        file.put(key, new ConfigValue(value, ConfigValue.Source.STATIC_BROKER));
        return Seen.healthy().toBuilder()
                .quorum(Observed.unavailable(new Gap("quorum", kind, "error")))
                .brokerConfigs(Observed.present(Map.of(1, new ConfigSet(file))))
                .build();
    }
}
