// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.backup.ConfigScope;
import io.quorate.backup.plan.SimulatedCluster.SimulatedTopic;
import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import io.quorate.cluster.TopicVisibility;
import io.quorate.internal.risk.ElrImpact;
import io.quorate.topic.Risk;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestoredConfigsTest {
    private final SimulatedCluster source = withTopic();
    private final SimulatedCluster target = withTopic();

    @ParameterizedTest
    @CsvSource({
        "log.retention.bytes, -1073741824, 1000, true",
        "log.retention.bytes, 1000, -1073741824, false",
        "log.retention.ms, 1000, 2000, false",
        "log.retention.ms, , 2592000000, true",
        "log.local.retention.ms, -2, 1000, true",
        "log.local.retention.ms, 1000, -2, false",
        "log.flush.interval.messages, 9223372036854775807, 1000, true"
    })
    void aRestoreLowersNoLimitThatIsSetOrUnknown(String key, @Nullable String now, String saved, boolean refused) {
        set(source, ConfigScope.BROKER, ConfigScope.EVERY_BROKER, Map.of(key, saved));
        set(target, ConfigScope.BROKER, ConfigScope.EVERY_BROKER, now == null ? Map.of() : Map.of(key, now));

        assertThat(plan().writes()).hasSize(refused ? 0 : 1);
    }

    @ParameterizedTest
    @CsvSource({
        "max.connections.per.ip, 0, 5000, true",
        "listener.name.outside.max.connections, 0, 50000, true",
        "max.connections.per.ip.overrides, 10.0.0.7:0, 10.0.0.7:100, true",
        "listener.name.outside.ssl.client.auth, required, none, true",
        "listener.name.outside.ssl.truststore.location, /new.p12, /old.p12, true",
        "sasl.enabled.mechanisms, SCRAM-SHA-512, 'SCRAM-SHA-512,PLAIN', true",
        "max.connections.per.ip, 100, 5000, false"
    })
    void aConfigThatLetsLockedOutClientsInNeedsConsent(String key, String now, String saved, boolean needsConsent) {
        set(source, ConfigScope.BROKER, ConfigScope.EVERY_BROKER, Map.of(key, saved));
        set(target, ConfigScope.BROKER, ConfigScope.EVERY_BROKER, Map.of(key, now));
        RestoreOptions consenting =
                RestoreOptions.builder().consent(plan().requiredConsents()).build();

        assertThat(plan().writes()).hasSize(needsConsent ? 0 : 1);
        assertThat(target.plan(source.backup(), consenting).writes()).hasSize(1);
    }

    @Test
    void aDefaultAndATopicConfigThatAreHarmlessAloneAreJudgedTogether() {
        set(target, ConfigScope.BROKER, ConfigScope.EVERY_BROKER, Map.of("log.retention.ms", "-1"));
        set(target, ConfigScope.TOPIC, "orders", Map.of("cleanup.policy", "compact"));
        set(source, ConfigScope.TOPIC, "orders", Map.of("cleanup.policy", "compact,delete"));
        assertThat(plan().steps(RestoreStep.Outcome.REFUSED)).isEmpty();

        set(source, ConfigScope.BROKER, "1", Map.of("log.retention.ms", "1000"));

        assertThat(plan().steps(RestoreStep.Outcome.REFUSED))
                .singleElement()
                .satisfies(step -> assertThat(step.describe()).contains("cleanup.policy", "old records are deleted"));
    }

    @ParameterizedTest
    @CsvSource({
        "max.connections.per.ip, 500, 1",
        "min.insync.replicas, 1, 1",
        "max.connections.per.ip, 0, 0",
        "listeners, PLAINTEXT://:1, 0"
    })
    void anEmptyTargetTakesEveryConfigThatCannotLockTheRestoreOut(String key, String saved, int writes) {
        source.topics.clear();
        set(source, ConfigScope.BROKER, ConfigScope.EVERY_BROKER, Map.of(key, saved));
        set(target, ConfigScope.BROKER, ConfigScope.EVERY_BROKER, Map.of("min.insync.replicas", "2"));
        assertThat(plan().writes()).isEmpty();

        target.topics.clear();
        assertThat(plan().writes()).hasSize(writes);

        var hidden = target.state().toBuilder()
                .topics(Observed.of(Map.of(), List.of(new Gap("topics", Gap.Category.DENIED, "hidden"))))
                .build();
        RestoreTarget blind = new RestoreTarget(hidden, target.backup(), Map.of(), Map.of());
        assertThat(RestorePlanner.plan(source.backup(), blind, RestoreOptions.defaults())
                        .writes())
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"orders, DATA_LOSS, 1", "orders, ORDERING, 0", "audit, DATA_LOSS, 0"})
    void aConsentCoversOnlyItsStepAndItsRisks(String topic, Risk risk, int writes) {
        set(source, ConfigScope.TOPIC, "orders", Map.of("retention.ms", "1000"));
        RestoreOptions options = RestoreOptions.builder()
                .consent("configs of topic " + topic + " retention.ms", risk)
                .build();

        assertThat(target.plan(source.backup(), options).writes()).hasSize(writes);
    }

    @Test
    void consentMayFollowTheTicketButCoversNoNewRisk() {
        set(source, ConfigScope.TOPIC, "orders", Map.of("retention.ms", "1000"));
        set(target, ConfigScope.TOPIC, "orders", Map.of("cleanup.policy", "compact"));
        String harmless = plan().toJson();
        set(target, ConfigScope.TOPIC, "orders", Map.of("cleanup.policy", "delete"));
        RestorePlan allowed = target.plan(
                source.backup(),
                RestoreOptions.builder()
                        .consent("configs of topic orders retention.ms", Risk.DATA_LOSS)
                        .build());

        allowed.requireSameAs(plan().toJson());
        assertThatThrownBy(() -> allowed.requireSameAs(harmless)).hasMessageContaining("risk DATA_LOSS");
    }

    @Test
    void aWarningIsShownButNeedsNoConsentAndIsNoFact() {
        String key = "message.timestamp.before.max.ms";
        set(source, ConfigScope.TOPIC, "orders", Map.of(key, "9000000000"));
        set(target, ConfigScope.TOPIC, "orders", Map.of(key, "1000", "retention.ms", "-1"));
        RestorePlan quiet = plan();
        assertThat(quiet.findings()).isEmpty();

        set(target, ConfigScope.TOPIC, "orders", Map.of(key, "1000"));
        RestorePlan warned = plan();

        assertThat(warned.writes()).hasSize(1);
        assertThat(warned.facts()).isEqualTo(quiet.facts());
        assertThat(List.of(warned.describe(), warned.toJson(), warned.findings().toString()))
                .allSatisfy(text -> assertThat(text).contains(key + ": records older than retention.ms"));
    }

    @ParameterizedTest
    @CsvSource({"720, true", "-1, true", "72, false", "24, false"})
    void anEmptyTargetWarnsOfAShorterRetentionAndOfAnUnsafeRestart(String hours, boolean shorter) {
        source.topics.clear();
        target.topics.clear();
        set(
                source,
                ConfigScope.BROKER,
                ConfigScope.EVERY_BROKER,
                Map.of("log.retention.ms", "259200000", "min.insync.replicas", "1"));
        var file =
                new ConfigSet(Map.of("log.retention.hours", new ConfigValue(hours, ConfigValue.Source.STATIC_BROKER)));
        var state = target.state().toBuilder()
                .brokerConfigs(Observed.present(Map.of(1, file)))
                .features(Observed.present(new ClusterFeatures(Map.of("metadata.version", 27, ElrImpact.FEATURE, 1))))
                .build();

        RestorePlan plan = RestorePlanner.plan(
                source.backup(),
                new RestoreTarget(state, target.backup(), Map.of(), Map.of()),
                RestoreOptions.defaults());

        assertThat(plan.writes()).hasSize(1);
        assertThat(plan.describe().contains("The default retention falls")).isEqualTo(shorter);
        assertThat(plan.describe()).contains("KAFKA-19497");
    }

    @ParameterizedTest
    @CsvSource({"27, true", "29, false"})
    void theClustersMinIsrNeedsConsentWhereItCanKeepANodeFromStarting(int metadataVersion, boolean refused) {
        set(source, ConfigScope.BROKER, ConfigScope.EVERY_BROKER, Map.of("min.insync.replicas", "1"));
        var file = new ConfigSet(Map.of("min.insync.replicas", new ConfigValue("1", ConfigValue.Source.STATIC_BROKER)));
        ClusterState state = target.state().toBuilder()
                .brokerConfigs(Observed.present(Map.of(1, file)))
                .features(Observed.present(
                        new ClusterFeatures(Map.of("metadata.version", metadataVersion, ElrImpact.FEATURE, 1))))
                .build();

        assertThat(plan(state, RestoreOptions.defaults()).writes()).hasSize(refused ? 0 : 1);
        assertThat(plan(
                                state,
                                RestoreOptions.builder()
                                        .minIsrRisks(Set.of(Risk.AVAILABILITY))
                                        .build())
                        .writes())
                .hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "__share_group_state, true, true",
        "__share_group_state, false, true",
        "other, true, false",
        "other, false, false"
    })
    void noConsentLetsAnInternalTopicInheritASizeLimit(String topic, boolean hidden, boolean refused) {
        set(source, ConfigScope.BROKER, ConfigScope.EVERY_BROKER, Map.of("log.retention.bytes", "1000"));
        if (!hidden) {
            target.topics.put(topic, SimulatedTopic.of(List.of(List.of(1))));
        }
        ClusterState state = target.state().toBuilder()
                .topicVisibility(hidden ? TopicVisibility.partial(Set.of(topic)) : TopicVisibility.complete())
                .build();
        String subject = ConfigScope.BROKER.subject(ConfigScope.EVERY_BROKER).text();
        RestoreOptions consent = RestoreOptions.builder()
                .consent(subject + " log.retention.bytes", Risk.DATA_LOSS)
                .build();

        RestorePlan plan = plan(state, consent);

        assertThat(plan.writes()).as(plan.describe()).hasSize(refused ? 0 : 1);
        assertThat(plan.describe().contains("one of Kafka's internal topics")).isEqualTo(refused);
    }

    private RestorePlan plan(ClusterState state, RestoreOptions options) {
        return RestorePlanner.plan(
                source.backup(), new RestoreTarget(state, target.backup(), Map.of(), Map.of()), options);
    }

    private RestorePlan plan() {
        return target.plan(source.backup(), RestoreOptions.defaults());
    }

    private static SimulatedCluster withTopic() {
        SimulatedCluster cluster = new SimulatedCluster("one", 1);
        cluster.topics.put("orders", SimulatedTopic.of(List.of(List.of(1))));
        return cluster;
    }

    private static void set(SimulatedCluster cluster, ConfigScope scope, String name, Map<String, String> values) {
        Objects.requireNonNull(cluster.configs.get(scope)).put(name, new HashMap<>(values));
    }

    @Test
    void aCordonIsNotRestoredButTheBrokersOtherConfigsAre() {
        set(source, ConfigScope.BROKER, "1", Map.of("cordoned.log.dirs", "*", "num.io.threads", "8"));

        assertThat(plan().writes())
                .containsExactly(
                        new RestoreStep.SetConfigs(ConfigScope.BROKER, "1", Map.of("num.io.threads", "8"), Map.of()));
        assertThat(plan().describe()).contains("the backup has the cordon *");

        set(target, ConfigScope.BROKER, "1", Map.of("cordoned.log.dirs", "*", "num.io.threads", "8"));
        assertThat(plan().writes()).isEmpty();
        assertThat(plan().describe()).doesNotContain("cordon");
    }

    @ParameterizedTest
    @CsvSource({
        "1 2 3, BROKERS_CHOOSE, true",
        "2 3, AS_IN_BACKUP, true",
        "2 3, BROKERS_CHOOSE, false",
        "1 2, AS_IN_BACKUP, false"
    })
    void noTopicIsRestoredOntoACordonedBroker(String replicas, Placement placement, boolean refused) {
        SimulatedCluster before = new SimulatedCluster("one", 3);
        before.topics.put(
                "orders",
                SimulatedTopic.of(List.of(
                        Stream.of(replicas.split(" ")).map(Integer::valueOf).toList())));
        RestoreTarget seen = new SimulatedCluster("one", 3).target(before.backup());
        LogDir cordoned = new LogDir("/data", Optional.empty(), Optional.empty(), true, Map.of());
        ClusterState state = seen.state().toBuilder()
                .logDirs(Observed.present(Map.of(3, List.of(cordoned))))
                .build();

        RestorePlan plan = RestorePlanner.plan(
                before.backup(),
                new RestoreTarget(state, seen.cluster(), seen.logs(), seen.byTime()),
                RestoreOptions.builder().placement(placement).build());

        assertThat(plan.writes()).hasSize(refused ? 0 : 1);
        assertThat(plan.describe().contains("broker 3 are cordoned")).isEqualTo(refused);
    }
}
