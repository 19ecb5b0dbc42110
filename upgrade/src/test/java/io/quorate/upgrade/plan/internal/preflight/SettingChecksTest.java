// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Observed;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.PreflightFinding.Severity;
import io.quorate.upgrade.plan.Sketch;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.internal.UpgradeSurveyBuilder;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvSource;

/** For each kind of setting, a value that the preflight objects to and the nearest one that it accepts. */
class SettingChecksTest {
    private static final String TIMESTAMPS = "log.message.timestamp.after.max.ms";

    private static Sketch defaults() {
        return Sketch.ofBrokers(3).voters(1, 2, 3).level("metadata.version", 21).brokerConfig(1, "node.id", "1");
    }

    private static Sketch prepared() {
        return defaults().brokerConfig(1, TIMESTAMPS, "1");
    }

    private static UpgradeRequest.Builder to(String release) {
        return UpgradeRequest.to(KafkaVersion.of(release));
    }

    private static PreflightFinding check(Sketch sketch, UpgradeRequest.Builder request) {
        return check(sketch.survey(Era.KRAFT, "3.9.2"), request);
    }

    private static PreflightFinding check(UpgradeSurveyBuilder survey, UpgradeRequest.Builder request) {
        return UpgradePlanner.targeting(request.build()).plan(survey.build()).preflight().findings().stream()
                .filter(finding -> finding.check() == PreflightCheck.CONFIGS)
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({
        "log.segment.bytes, 1048575, 1048576, 4.0.2, 3.9.2, FAILED",
        "metadata.log.segment.bytes, 8388607, 8388608, 4.1.2, 4.0.2, FAILED",
        "remote.log.manager.copier.thread.pool.size, -1, 1, 4.0.2, 3.9.2, FAILED",
        "remote.log.manager.expiration.thread.pool.size, -1, 1, 4.0.2, 3.9.2, FAILED",
        "share.coordinator.snapshot.update.records.per.snapshot, 501, 500, 4.3.1, 4.2.1, FAILED",
        "advertised.listeners, '', A://:1, 4.2.1, 4.1.2, FAILED",
        "metric.reporters, a.B, 'a.B,org.apache.kafka.common.metrics.JmxReporter', 4.0.2, 3.9.2, WARNING",
        "metric.reporters, '', org.apache.kafka.common.metrics.JmxReporter, 4.0.2, 3.9.2, WARNING"
    })
    void namesABrokerSettingUnlessTheRollRepairsIt(ArgumentsAccessor row) {
        String key = row.getString(0);
        Sketch bad = prepared().brokerConfig(1, key, row.getString(1));
        String good = row.getString(2);
        String strict = row.getString(3);

        assertThat(check(bad, to(strict)).describe())
                .contains(row.getString(5), "before you start: broker 1 has " + key);
        assertThat(List.of(
                        check(bad, to(row.getString(4))),
                        check(prepared().brokerConfig(1, key, good), to(strict)),
                        check(bad, to(strict).change(ConfigChange.unsetting(key)))))
                .extracting(PreflightFinding::severity)
                .containsOnly(Severity.PASSED);
        assertThat(check(bad, to(strict).change(ConfigChange.setting(key, good)))
                        .severity())
                .as("other listeners are a risk of their own")
                .isEqualTo(key.endsWith("listeners") ? Severity.WARNING : Severity.PASSED);
    }

    @ParameterizedTest
    @CsvSource({
        "segment.bytes, 1048575, FAILED, Set it to 1048576 or more",
        "segment.bytes, 1048576, PASSED, new defaults",
        "message.format.version, 2.8, WARNING, 'topic t has message.format.version, which 4.4 ignores'",
        "message.timestamp.difference.max.ms, 5, WARNING, replace it"
    })
    void namesTopicSettings(String key, String value, String severity, String text) {
        assertThat(check(prepared().topicConfig("t", key, value), to("4.4.0")).describe())
                .contains(severity, text);
    }

    @ParameterizedTest
    @CsvSource({"',0:1', true", "'0:1,,0:2', true", "'*,0:1', true", "'0:1,0:2,', false", "*, false", "'', false"})
    void aMalformedThrottleListMattersOnlyWithZooKeeper(String list, boolean malformed) {
        Sketch sketch = prepared().topicConfig("t", "leader.replication.throttled.replicas", list);

        assertThat(check(sketch.survey(Era.ZOOKEEPER, "3.5.2"), to("3.9.2"))
                        .describe()
                        .contains("malformed"))
                .isEqualTo(malformed);
        assertThat(check(sketch, to("4.4.0")).describe()).doesNotContain("malformed");
    }

    @Test
    void blocksAnUpgradeThatSwitchesDelegationTokensOff() {
        Sketch sketch = prepared().brokerConfig(1, "delegation.token.master.key", "[hidden]");
        assertThat(check(sketch, to("4.4.0")).describe()).contains("FAILED", "delegation tokens are disabled");

        sketch.brokerConfig(1, "delegation.token.secret.key", "[hidden]");
        assertThat(check(sketch, to("4.4.0")).describe())
                .contains("WARNING", "after the run: broker 1 has delegation.token.master.key");
    }

    @Test
    void blocksOnlyForRecordsThatWillBeRefused() {
        Function<Sketch, String> ahead = sketch -> check(
                        sketch.survey(Era.KRAFT, "3.9.2").topicsAheadOfTheClock(Observed.present(Set.of("t"))),
                        to("4.4.0"))
                .describe();

        assertThat(ahead.apply(defaults())).contains("FAILED", "topic t has records");
        assertThat(ahead.apply(defaults().topicConfig("t", "message.timestamp.after.max.ms", "86400000")))
                .contains("WARNING");
        assertThat(ahead.apply(prepared())).contains("PASSED");
    }

    @Test
    void warnsOfTimestampsOnlyOnTheWayToFour() {
        assertThat(check(defaults().survey(Era.KRAFT, "3.3.2"), to("4.4.0")).describe())
                .contains("WARNING", "more than an hour ahead");
        assertThat(check(defaults().survey(Era.KRAFT, "3.3.2"), to("3.9.2")).describe())
                .doesNotContain(TIMESTAMPS);
    }

    @ParameterizedTest
    @CsvSource({
        "num.io.threads, 9, FAILED, dynamic value num.io.threads=12",
        "num.io.threads, 12, PASSED, configs",
        "num.network.thread, 4, FAILED, The closest known setting is num.network.threads",
        "num.network.threads, 0, FAILED, would get num.network.threads=0",
        "num.network.threads, 1, PASSED, configs",
        "advertised.host.name, a, FAILED, would have no effect",
        "com.example.reporter.topic, a, WARNING, unless a plugin reads it"
    })
    void refusesAChangeThatWouldNotTakeEffect(String key, String value, String severity, String text) {
        Sketch sketch = prepared()
                .brokerConfig(1, "num.io.threads", new ConfigValue("12", ConfigValue.Source.DYNAMIC_CLUSTER_DEFAULT));

        assertThat(check(sketch, UpgradeRequest.restart().change(ConfigChange.setting(key, value)))
                        .describe())
                .contains(severity, text);
    }

    @Test
    void theKeysOfPluginsShareOneRemark() {
        ConfigChange change =
                new ConfigChange(new TreeMap<>(Map.of("acme.first", "1", "acme.second", "2")), new TreeSet<>());

        assertThat(check(prepared(), UpgradeRequest.restart().change(change)).describe())
                .contains("WARNING", "acme.first and acme.second")
                .containsOnlyOnce("does not recognize");
    }

    @Test
    void doesNotAdviseDeletingTheClusterDefaultThatElrRequires() {
        String key = "min.insync.replicas";
        Sketch sketch =
                prepared().brokerConfig(1, key, new ConfigValue("1", ConfigValue.Source.DYNAMIC_CLUSTER_DEFAULT));

        assertThat(check(sketch, UpgradeRequest.restart().change(ConfigChange.setting(key, "2")))
                        .describe())
                .contains("FAILED", "set the cluster default")
                .doesNotContain("or delete it");
    }

    @Test
    void listsEverythingToDoAndNamesEqualBrokersTogether() {
        Sketch sketch =
                prepared().brokerConfig(1, "log.segment.bytes", "99").brokerConfig(2, "log.segment.bytes", "99");
        IntStream.range(10, 30).forEach(topic -> sketch.topicConfig("t" + topic, "segment.bytes", "99"));

        assertThat(check(sketch, to("4.4.0")).describe())
                .containsSubsequence(
                        "fix before you start: each of the brokers [1, 2] has log.segment.bytes=99",
                        "topic t29",
                        "after the run: brokers get new defaults",
                        "num.recovery.threads.per.data.dir (1 -> 2)",
                        "producer",
                        "linger.ms (0 -> 5)");
    }

    @Test
    void saysThatItCannotSeeTheSettingsOfDedicatedControllers() {
        assertThat(check(prepared().voters(7, 8), to("4.4.0")).describe())
                .contains("WARNING", "controllers [7, 8] cannot be read");
    }
}
