// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.ConfigValue.Source;
import io.quorate.cluster.Gap;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import io.quorate.cluster.OldestRecord;
import io.quorate.cluster.TopicVisibility;
import io.quorate.result.PlanChangedException;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.PreflightReport;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.Sketch;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.plan.internal.Observations;
import io.quorate.upgrade.plan.internal.UpgradeSurveyBuilder;
import io.quorate.upgrade.version.Era;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a plan says of the settings in its request. Each objection stands beside the nearest change that has none. */
class SettingRisksTest {
    private static final RestartPolicy UNCHECKED =
            new RestartPolicy(SafetyLevel.NONE, 0, RestartPolicy.QuorumRule.MAJORITY, Set.of());

    private final Sketch sketch = Sketch.ofBrokers(3)
            .voters(101, 102, 103)
            .topic("orders", 1)
            .partition("orders", 1, 2, 3)
            .topic("empty", 1)
            .partition("empty", 1, 2, 3);
    private final Map<String, List<ConfigValue>> settings = new HashMap<>(Map.of(
            "log.retention.hours", List.of(new ConfigValue("168", Source.DEFAULT)),
            "log.retention.bytes", List.of(new ConfigValue("-1", Source.DEFAULT)),
            "log.cleanup.policy", List.of(new ConfigValue("delete", Source.DEFAULT)),
            "message.max.bytes", List.of(new ConfigValue("1048588", Source.DEFAULT)),
            "min.insync.replicas", List.of(new ConfigValue("1", Source.DEFAULT)),
            "log.dirs", List.of(new ConfigValue("/a,/b", Source.STATIC_BROKER))));
    private Map<String, Instant> oldest = Map.of("orders", Sketch.NOW.minus(Duration.ofDays(3)));
    private String release = "4.3.1";
    private UnaryOperator<ClusterState.Builder> state = builder -> builder;
    private UnaryOperator<UpgradeSurveyBuilder> read = builder -> builder;

    private UpgradePlan plan(UpgradeRequest.Builder request) {
        List<LogDir> dirs = List.of(
                new LogDir("/a", Optional.empty(), Optional.empty(), Map.of(new TopicPartition("orders", 0), 5000L)),
                new LogDir("/b", Optional.empty(), Optional.empty(), Map.of()));
        ClusterState cluster = state.apply(
                        sketch.builder().logDirs(Observed.present(Map.of(1, dirs, 2, dirs, 3, dirs))))
                .build();
        Map<String, OldestRecord> oldestByTopic = new HashMap<>();
        cluster.topics().orElse(Map.of()).keySet().forEach(topic -> oldestByTopic.put(topic, new OldestRecord.Empty()));
        oldest.forEach((topic, time) -> oldestByTopic.put(topic, new OldestRecord.At(time)));
        UpgradeSurvey survey = new UpgradeSurveyBuilder(cluster, Era.KRAFT)
                .versions(sketch.survey(Era.KRAFT, release).build().versions())
                .brokerSettings(Map.of(1, settings, 2, settings, 3, settings))
                .oldestRecords(Observed.present(oldestByTopic))
                .build();
        return UpgradePlanner.targeting(request.build())
                .plan(read.apply(UpgradeSurveyBuilder.copyOf(survey)).build());
    }

    private static UpgradeRequest.Builder setting(String key, String value) {
        return UpgradeRequest.restart().change(ConfigChange.setting(key, value));
    }

    private static List<PreflightCheck> blocking(UpgradePlan plan) {
        return plan.preflight().blocking().stream().map(PreflightFinding::check).toList();
    }

    @ParameterizedTest
    @CsvSource({
        "log.retention.hours, 71, 73, DATA_LOSS",
        "log.retention.minutes, 60, 5000, DATA_LOSS",
        "log.retention.bytes, 4999, 5000, DATA_LOSS",
        "log.dirs, /b, '/c, /a/', DATA_LOSS"
    })
    void onlyAChangeWithAVictimNeedsConsent(String key, String harmful, String harmless, PreflightCheck check) {
        UpgradePlan refused = plan(setting(key, harmful));

        assertThat(blocking(refused)).containsExactly(check);
        assertThat(refused.preflight().blocking().getFirst().describe())
                .contains("Topics: orders.", "override(PreflightCheck." + check);
        assertThat(blocking(plan(setting(key, harmful).override(PreflightCheck.CONFIGS, "another reason"))))
                .containsExactly(check);
        assertThat(blocking(plan(setting(key, harmful).override(check, "agreed"))))
                .isEmpty();
        assertThat(blocking(plan(setting(key, harmless)))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "3.8.0, DYNAMIC_CLUSTER_DEFAULT, true",
        "3.7.1, DYNAMIC_BROKER, true",
        "3.8.0, STATIC_BROKER, false",
        "3.7.2, DYNAMIC_BROKER, false",
        "3.8.1, DYNAMIC_CLUSTER_DEFAULT, false"
    })
    void aRetentionInHoursIsAtRiskOnlyWhereKafkaResetsIt(String running, Source minIsr, boolean resets) {
        release = running;
        oldest = Map.of("orders", Sketch.NOW.minus(Duration.ofDays(10)));
        settings.put("min.insync.replicas", List.of(new ConfigValue("1", minIsr)));
        UpgradePlan raise = plan(setting("log.retention.hours", "720"));
        assertThat(blocking(raise)).isEmpty();
        assertThat(raise.describe().contains("Set log.retention.ms=2592000000")).isEqualTo(resets);

        settings.put("log.retention.hours", List.of(new ConfigValue("720", Source.STATIC_BROKER)));
        assertThat(blocking(plan(setting("log.retention.hours", "800")))).isEmpty();
        assertThat(plan(setting("log.retention.ms", "2592000000")).describe()).doesNotContain("seven days");

        settings.put("log.retention.ms", List.of(new ConfigValue("2592000000", Source.STATIC_BROKER)));
        assertThat(blocking(plan(UpgradeRequest.restart().change(ConfigChange.unsetting("log.retention.ms")))))
                .isEqualTo(resets ? List.of(PreflightCheck.DATA_LOSS) : List.of());
    }

    @Test
    void remoteRecordsNeedConsentToASizeLimitAndToTheEndOfTiering() {
        String key = "remote.log.storage.system.enable";
        settings.put(key, List.of(new ConfigValue("true", Source.STATIC_BROKER)));
        var harmful = List.of(
                setting("log.retention.bytes", "5000"),
                setting(key, "false"),
                UpgradeRequest.restart().change(ConfigChange.of(Map.of(), Set.of(key))));
        harmful.forEach(request -> assertThat(blocking(plan(request))).isEmpty());

        state = builder -> builder.topicConfigs(Observed.present(Map.of()));
        harmful.forEach(request -> assertThat(blocking(plan(request))).contains(PreflightCheck.DATA_LOSS));

        var tiered = new ConfigSet(Map.of(
                "remote.storage.enable",
                new ConfigValue("true", ConfigValue.Source.DYNAMIC_TOPIC),
                "min.insync.replicas",
                new ConfigValue("1", ConfigValue.Source.DYNAMIC_TOPIC)));
        state = builder -> builder.topicConfigs(Observed.present(Map.of("orders", tiered, "empty", tiered)));
        for (UpgradeRequest.Builder request : harmful) {
            assertThat(blocking(plan(request))).containsExactly(PreflightCheck.DATA_LOSS);
            assertThat(blocking(plan(request.override(PreflightCheck.DATA_LOSS, "agreed"))))
                    .isEmpty();
        }
        assertThat(blocking(plan(setting("log.local.retention.bytes", "1")))).isEmpty();
        assertThat(blocking(plan(setting("log.local.retention.ms", "1")))).isEmpty();
        assertThat(blocking(plan(setting(key, "TRUE")))).isEmpty();
    }

    @Test
    void turningTieringOnWarnsOfItsRollback() {
        assertThat(plan(setting("remote.log.storage.system.enable", "true")).describe())
                .contains("Preflight: passed", "a rollback turns tiered storage off");
    }

    @Test
    void aShorterRetentionWithoutOldRecordsIsAWarning() {
        assertThat(plan(setting("log.retention.hours", "73")).describe())
                .contains(
                        "configs WARNING",
                        "no record is affected today (topics empty and orders)",
                        "every step of this plan can be rolled back");
        assertThat(plan(setting("log.retention.hours", "1")).pointOfNoReturn().description())
                .contains("does not bring back the records");
    }

    @Test
    void theRollbackOfALongerRetentionIsAWarningForTopicsWithRecords() {
        assertThat(plan(setting("log.retention.hours", "200")).describe())
                .contains(
                        "configs WARNING",
                        "a rollback returns to retention.ms=604800000",
                        "with consent (topic orders)");
        assertThat(plan(setting("log.retention.hours", "100")).describe()).doesNotContain("a rollback returns");

        oldest = Map.of();
        assertThat(plan(setting("log.retention.hours", "200")).describe()).contains("configs PASSED");
    }

    @ParameterizedTest
    @CsvSource({
        "message.max.bytes, 1048576, 2000000",
        "compression.type, snappy, producer",
        "compression.type, lz4, gzip"
    })
    void rejectedClientsAreAWarningWhoseOverrideChangesNothing(String key, String risky, String harmless) {
        settings.put("compression.type", List.of(new ConfigValue("producer", Source.DEFAULT)));
        UpgradePlan plain = plan(setting(key, risky));
        UpgradePlan overridden = plan(setting(key, risky).override(PreflightCheck.CLIENT_BREAK, "agreed"));

        assertThat(List.of(plain, overridden)).allMatch(UpgradePlan::isExecutable);
        assertThat(plain.describe()).contains("configs WARNING", "(topics empty and orders)");
        overridden.requireSameAs(plain.toJson());
        plain.requireSameAs(overridden.toJson());
        assertThat(plan(setting(key, harmless)).describe()).doesNotContain("rejected");
    }

    @ParameterizedTest
    @ValueSource(strings = {"log.cleaner.delete.retention.ms", "log.cleaner.min.compaction.lag.ms"})
    void earlierCompactionNeedsConsentOnlyForTheTopicsOfApplications(String key) {
        sketch.topic("__consumer_offsets", 1).partition("__consumer_offsets", 1, 2, 3);
        settings.put("log.cleanup.policy", List.of(new ConfigValue("compact", Source.STATIC_BROKER)));
        settings.put(key, List.of(new ConfigValue("86400000", Source.STATIC_BROKER)));
        assertThat(blocking(plan(setting(key, "3600000")))).containsExactly(PreflightCheck.DATA_LOSS);

        oldest = Map.of("__consumer_offsets", Instant.EPOCH);

        assertThat(blocking(plan(setting(key, "3600000")))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 | 101@a:1,102@b:1,103@c:1,104@d:1 | true
            0 | 101@${env:HOST}:1               | true
            0 | ''                              | true
            0 | 103@c:2, 101@a:2, 102@b:2       | false
            0 | ${env:VOTERS}                   | false
            1 | ''                              | false
            """)
    void otherVotersAreAWarningInAStaticQuorum(int kraftVersion, String voters, boolean warns) {
        sketch.level("kraft.version", kraftVersion);
        String key = "controller.quorum.voters";

        UpgradePlan plan = plan(UpgradeRequest.restart()
                .change(voters.isEmpty() ? ConfigChange.unsetting(key) : ConfigChange.setting(key, voters)));

        assertThat(blocking(plan)).isEmpty();
        assertThat(plan.describe().contains("static quorum cannot change")).isEqualTo(warns);
    }

    @Test
    void removingALongerRetentionUncoversTheDefault() {
        settings.put(
                "log.retention.hours",
                List.of(new ConfigValue("-1", Source.STATIC_BROKER), new ConfigValue("168", Source.DEFAULT)));
        oldest = Map.of("orders", Sketch.NOW.minus(Duration.ofDays(8)));

        assertThat(blocking(plan(UpgradeRequest.restart().change(ConfigChange.unsetting("log.retention.hours")))))
                .containsExactly(PreflightCheck.DATA_LOSS);
    }

    @Test
    void anotherTopicAtRiskVoidsATicket() {
        UpgradeRequest.Builder request =
                setting("log.retention.hours", "1").override(PreflightCheck.DATA_LOSS, "agreed");
        String ticket = plan(request).toJson();
        oldest = Map.of("orders", Instant.EPOCH);
        plan(request).requireSameAs(ticket);

        oldest = Map.of("orders", Instant.EPOCH, "empty", Instant.EPOCH);

        assertThatExceptionOfType(PlanChangedException.class)
                .isThrownBy(() -> plan(request).requireSameAs(ticket))
                .withMessageContaining("topics at risk of DATA_LOSS");
    }

    @Test
    void aSettingThatASynonymOverridesIsNamedAndHasNoRisk() {
        settings.put("log.retention.ms", List.of(new ConfigValue("720000000", Source.DYNAMIC_CLUSTER_DEFAULT)));

        UpgradePlan plan = plan(setting("log.retention.hours", "1"));

        assertThat(blocking(plan)).isEmpty();
        assertThat(plan.describe())
                .contains("log.retention.ms=720000000 (8d 8h), which overrides the log.retention.hours");
        assertThat(plan(setting("log.retention.hours", "200")).describe()).contains("configs PASSED");
    }

    @Test
    void equalValuesAreEqual() {
        String key = "log.cleaner.min.cleanable.ratio";
        settings.put(key, List.of(new ConfigValue("0.3", Source.DYNAMIC_CLUSTER_DEFAULT)));

        assertThat(plan(setting(key, "0.30")).describe()).contains("configs PASSED");
        assertThat(blocking(plan(setting(key, "0.31")))).containsExactly(PreflightCheck.CONFIGS);
    }

    @ParameterizedTest
    @CsvSource({
        "message.max.bytes, 10MB, 10000000",
        "auto.create.topics.enable, no, FALSE",
        "log.segment.bytes, 2147483648, 2147483647",
        "log.cleaner.min.cleanable.ratio, half, ${env:RATIO}",
        "listener.name.internal.max.connections, many, 20000"
    })
    void aValueThatKafkaCannotParseIsRefused(String key, String bad, String good) {
        assertThat(blocking(plan(setting(key, bad)))).containsExactly(PreflightCheck.CONFIGS);
        assertThat(blocking(plan(setting(key, good)))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "offsets.retention.minutes, 1, 20000, committed offsets",
        "offsets.topic.replication.factor, 2, 3, '__consumer_offsets exists, and keeps its 3'",
        "default.replication.factor, 4, 3, on 3 brokers",
        "metadata.log.dir, /new, /old, does not move its metadata log"
    })
    void otherSurprisesAreWarnings(String key, String surprising, String ordinary, String warning) {
        sketch.topic("__consumer_offsets", 1).partition("__consumer_offsets", 1, 2, 3);
        settings.put("offsets.retention.minutes", List.of(new ConfigValue("10080", Source.DEFAULT)));
        settings.put("metadata.log.dir", List.of(new ConfigValue("/old", Source.STATIC_BROKER)));

        assertThat(plan(setting(key, surprising).onlyNodes(Set.of(1))).describe())
                .contains("configs WARNING", warning);
        assertThat(plan(setting(key, ordinary).onlyNodes(Set.of(1))).describe()).doesNotContain(warning);
    }

    @ParameterizedTest
    @CsvSource({"log.retention.hours, 100", "log.retention.bytes, 1000000"})
    void hiddenTopicsAreAssumedToLoseRecords(String key, String value) {
        state = builder -> builder.topicVisibility(
                TopicVisibility.unknown(new Gap("topics", Gap.Category.UNREACHABLE, "no answer")));

        assertThat(plan(setting(key, value)).describe()).contains("data-loss FAILED", "Topics: (hidden)");
    }

    @ParameterizedTest
    @CsvSource({"NOT_ASKED, configs WARNING", "UNREACHABLE, data-loss FAILED"})
    void recordsThatCouldNotBeReadCountAsOldAndThoseThatNobodyAskedForAreLeftToTheRun(
            Gap.Category kind, String verdict) {
        read = builder -> builder.oldestRecords(Observed.unavailable(new Gap("records", kind, "unknown")));

        assertThat(plan(setting("log.retention.hours", "100")).describe())
                .contains(verdict)
                .doesNotContain("affected today");
    }

    @Test
    void withoutTheBrokersSettingsOnlyAProvenLossNeedsConsent() {
        settings.clear();

        assertThat(blocking(plan(setting("log.retention.hours", "1")))).containsExactly(PreflightCheck.DATA_LOSS);
        for (UpgradeRequest.Builder request : List.of(
                setting("log.retention.hours", "100"),
                setting("message.max.bytes", "2000000"),
                UpgradeRequest.restart().change(ConfigChange.unsetting("log.retention.hours")),
                UpgradeRequest.restart().change(ConfigChange.unsetting("log.retention.bytes")))) {
            assertThat(blocking(plan(request))).isEmpty();
        }
    }

    @Test
    void compactionNeedsConsentAndWarnsOfRecordsWithoutAKey() {
        assertThat(blocking(plan(setting("log.cleanup.policy", "compact")))).containsExactly(PreflightCheck.DATA_LOSS);
        assertThat(plan(setting("log.cleanup.policy", "compact")).describe()).contains("without a key are rejected");
        assertThat(plan(setting("log.cleanup.policy", "")).describe())
                .contains("configs WARNING", "can fill the disks");
    }

    @Test
    void logDirsAreComparedAsKafkaReadsThem() {
        assertThat(blocking(plan(setting("log.dirs", "./a")))).isEmpty();
        assertThat(blocking(plan(setting("log.dirs", "b")))).containsExactly(PreflightCheck.DATA_LOSS);
        assertThat(plan(setting("log.dirs", "${env:DIRS}")).describe()).contains("could not be compared");
        assertThat(plan(setting("log.dir", "/c")).describe()).contains("configs WARNING", "log.dirs overrides it");

        settings.remove("log.dirs");
        assertThat(blocking(plan(setting("log.dir", "/c")))).containsExactly(PreflightCheck.DATA_LOSS);

        state = builder -> builder.logDirs(Observed.present(Map.of()));
        assertThat(plan(setting("log.dir", "/c")).describe()).contains("could not be compared");
    }

    @Test
    void aSynonymInTheFileAndAHiddenDynamicValueAreWarnings() {
        settings.put("log.retention.minutes", List.of(new ConfigValue("9000", Source.STATIC_BROKER)));
        settings.put("ssl.key.password", List.of(ConfigValue.hidden(Source.DYNAMIC_BROKER)));

        assertThat(plan(setting("log.retention.hours", "1")).describe())
                .contains("configs WARNING", "Set or remove log.retention.minutes");
        assertThat(plan(setting("ssl.key.password", "made-up")).describe())
                .contains("configs WARNING", "dynamic value ssl.key.password=[hidden]");
    }

    @Test
    void anAuthorizerOnDedicatedControllersIsAWarningWhereTheirPrincipalsAreUnknown() {
        String warning = "cannot ask a dedicated controller";
        assertThat(plan(authorizer("User:kafka")).describe()).contains("configs WARNING", warning);

        settings.put("controller.listener.names", List.of(new ConfigValue("QUORUM", Source.STATIC_BROKER)));
        settings.put("listener.security.protocol.map", List.of(new ConfigValue("QUORUM:SSL", Source.STATIC_BROKER)));
        assertThat(plan(authorizer("User:kafka")).describe()).contains("configs WARNING", warning);

        settings.put("authorizer.class.name", List.of(new ConfigValue("a.Authorizer", Source.STATIC_BROKER)));
        assertThat(plan(authorizer("User:kafka")).describe()).contains("configs PASSED");
    }

    @Test
    void aSettingOfControllersIsNamedIfOnlyBrokersGetIt() {
        ConfigChange change = ConfigChange.setting("delete.topic.enable", "false");

        assertThat(plan(UpgradeRequest.restart().change(NodeRole.BROKER, change))
                        .describe())
                .contains("delete.topic.enable, but the active controller applies its own value");
        assertThat(plan(UpgradeRequest.restart().change(change)).describe()).contains("configs PASSED");
    }

    @Test
    void aChangeForBrokersLeavesDedicatedControllersRunning() {
        UpgradeRequest.Builder request =
                UpgradeRequest.restart().change(NodeRole.BROKER, ConfigChange.setting("num.io.threads", "9"));

        assertThat(plan(request).rolls().getFirst().steps())
                .map(NodeStep::nodeId)
                .containsExactly(1, 2, 3);
        assertThat(plan(request.onlyNodes(Set.of(1, 102))).rolls().getFirst().steps())
                .map(NodeStep::nodeId)
                .containsExactly(102, 1);
    }

    @Test
    void aRaisedMinIsrIsJudgedBeforeItStopsTheRun() {
        sketch.topicWithInheritedMinIsr("metrics").partition("metrics", 1, 2);
        UpgradeRequest.Builder request = setting("min.insync.replicas", "2");

        assertThat(plan(request).preflight().blocking())
                .singleElement()
                .satisfies(finding -> assertThat(finding.describe())
                        .contains("metrics has 2 replicas and would get min.insync.replicas=2"));
        assertThat(blocking(plan(request.policy(new RestartPolicy(
                        RestartPolicy.DEFAULT.level(), 0, RestartPolicy.QuorumRule.MAJORITY, Set.of("metrics"))))))
                .isEmpty();
    }

    @Test
    void aMinIsrAboveTheReplicasBreaksProducersOnlyWhereKafkaDoesNotCapIt() {
        sketch.topicWithInheritedMinIsr("metrics").partition("metrics", 1, 2);
        UpgradeRequest.Builder request = setting("min.insync.replicas", "3").policy(UNCHECKED);
        assertThat(plan(request).describe()).contains("Preflight: passed").doesNotContain("rejects every write");

        release = "3.6.2";

        assertThat(plan(request).describe())
                .contains("Preflight: passed", "rejects every write with acks=all (topic metrics)");
    }

    @Test
    void aPartitionIsAnObstacleOnlyIfTheRunWouldWaitForIt() {
        sketch.topic("single", 1).partition("single", 2).topic("sick", 2).partition("sick", List.of(2, 3), List.of(2));

        assertThat(blocking(plan(UpgradeRequest.restart().onlyNodes(Set.of(2)))))
                .containsExactly(PreflightCheck.AVAILABILITY, PreflightCheck.REDUNDANCY, PreflightCheck.REPLICATION);
        for (UpgradePlan plan : List.of(
                plan(UpgradeRequest.restart().onlyNodes(Set.of(1))),
                plan(UpgradeRequest.restart().policy(UNCHECKED)))) {
            assertThat(blocking(plan)).isEmpty();
            assertThat(plan.describe()).contains("availability WARNING: sick-0");
        }
    }

    @Test
    void theOverrideOfAFailedCheckMayFollowTheTicketAndItsVictimsMayGo() {
        UpgradeRequest.Builder request = setting("log.retention.hours", "1");
        oldest = Map.of("orders", Instant.EPOCH, "empty", Instant.EPOCH);
        String ticket = plan(request).toJson();
        oldest = Map.of("orders", Instant.EPOCH);

        plan(request.override(PreflightCheck.DATA_LOSS, "agreed")).requireSameAs(ticket);
        assertThatThrownBy(() -> plan(request.override(PreflightCheck.REPLICATION, "unseen"))
                        .requireSameAs(ticket))
                .hasMessageContaining("check REPLICATION");
    }

    @Test
    void anAuthorizerThatWouldEndTheQuorumIsRefused() {
        settings.put("controller.listener.names", List.of(new ConfigValue("QUORUM", Source.STATIC_BROKER)));
        settings.put(
                "listener.security.protocol.map", List.of(new ConfigValue("QUORUM:PLAINTEXT", Source.STATIC_BROKER)));

        assertThat(plan(authorizer("User:admin")).describe()).contains("configs FAILED", "User:ANONYMOUS");
        assertThat(plan(authorizer("User:admin;User:ANONYMOUS")).describe())
                .contains("configs WARNING", "every client without an ACL is denied");
        // Kafka splits the list at semicolons only, and compares whole names.
        assertThat(plan(authorizer("User:admin,User:ANONYMOUS")).describe()).contains("configs FAILED");
        assertThat(plan(authorizer("User:ANONYMOUS2")).describe()).contains("configs FAILED");
        assertThat(plan(authorizer("User:admin ; User:ANONYMOUS ")).describe()).contains("configs WARNING");

        Map.of("quorum : plaintext", "FAILED", "OLD_QUORUM:PLAINTEXT,QUORUM:SSL", "WARNING")
                .forEach((map, severity) -> {
                    settings.put("listener.security.protocol.map", List.of(new ConfigValue(map, Source.STATIC_BROKER)));
                    assertThat(plan(authorizer("User:admin")).describe()).contains("configs " + severity);
                });
    }

    private static UpgradeRequest.Builder authorizer(String superUsers) {
        return UpgradeRequest.restart()
                .change(ConfigChange.of(
                        Map.of("authorizer.class.name", "a.Authorizer", "super.users", superUsers), Set.of()));
    }

    @Test
    void onlyTheTextShortensTheListOfTopics() {
        List<String> topics = IntStream.range(0, 2000).mapToObj(i -> "t" + i).toList();
        var finding = new PreflightFinding(
                PreflightCheck.DATA_LOSS,
                PreflightFinding.Severity.FAILED,
                List.of(Observations.loss("records are deleted", "").affecting(topics)),
                "Keep the old value.",
                Optional.empty());

        assertThat(finding.describe()).contains("Topics: t0, t1").endsWith("t99 and 1900 more. Keep the old value.");
        assertThat(SettingRisks.topicsNamedIn(finding)).hasSize(2000);
        assertThat(new PreflightReport(List.of(finding)).toJson()).contains("t1999");
    }

    @Test
    void aPasswordThatRefersToAMissingProviderIsRefused() {
        String key = "listener.name.apps.plain.sasl.jaas.config";
        String login = "Plain required user_app=\"${vault:/secrets:app}\";";
        Map<String, String> change = new HashMap<>(Map.of(key, login, "config.providers.vault.class", "a.Provider"));

        assertThat(plan(setting(key, login)).describe())
                .contains("configs FAILED", "lacks the config provider")
                .doesNotContain("vault");
        assertThat(blocking(plan(setting(key, login).override(PreflightCheck.CONFIGS, "it is in the file"))))
                .isEmpty();
        assertThat(blocking(plan(setting(key, "Plain required user_app=\"${PASSWORD:-none}\";"))))
                .isEmpty();
        assertThat(blocking(plan(UpgradeRequest.restart().change(ConfigChange.of(change, Set.of())))))
                .as("the provider is not listed")
                .containsExactly(PreflightCheck.CONFIGS);
        change.put("config.providers", "vault");
        assertThat(blocking(plan(UpgradeRequest.restart().change(ConfigChange.of(change, Set.of())))))
                .isEmpty();
    }

    @Test
    void aProviderIsDroppedOnlyTogetherWithItsClass() {
        settings.put("config.providers.own.class", List.of(ConfigValue.hidden(Source.STATIC_BROKER)));
        for (ConfigValue listed :
                List.of(ConfigValue.hidden(Source.STATIC_BROKER), new ConfigValue("own", Source.STATIC_BROKER))) {
            settings.put("config.providers", List.of(listed));

            assertThat(List.of(
                            setting("config.providers", "secrets"),
                            setting("config.providers", "secrets, own"),
                            UpgradeRequest.restart().change(ConfigChange.of(Map.of(), Set.of("config.providers")))))
                    .allSatisfy(request -> assertThat(plan(request).describe())
                            .contains("configs FAILED", "would lose the config provider own"));
            assertThat(List.of(
                            UpgradeRequest.restart(),
                            setting("config.providers", "secrets,own"),
                            setting("ssl.key.password", "${own:/secrets:key}"),
                            UpgradeRequest.restart()
                                    .change(ConfigChange.of(
                                            Map.of(), Set.of("config.providers", "config.providers.own.class")))))
                    .allSatisfy(request -> assertThat(blocking(plan(request))).isEmpty());
        }
    }

    @Test
    void theTextShowsEveryDifferentLoss() {
        List<String> saw = IntStream.range(0, 60)
                .mapToObj(i -> "topics inherit retention.ms=" + i + ". Topics: t" + i)
                .toList();
        var finding = new PreflightFinding(
                PreflightCheck.DATA_LOSS,
                PreflightFinding.Severity.FAILED,
                IntStream.range(0, 60)
                        .mapToObj(i -> Observations.loss("topics inherit retention.ms=" + i, "")
                                .affecting(List.of("t" + i)))
                        .toList(),
                "",
                Optional.empty());

        assertThat(finding.describe()).contains(saw);
    }
}
