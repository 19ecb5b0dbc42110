// SPDX-License-Identifier: Apache-2.0
package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.bugs.RetentionReset;
import io.quorate.internal.config.BrokerKeys;
import io.quorate.internal.config.BrokerRelease;
import io.quorate.topic.Risk;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which values a config plan pins because of KAFKA-17584. */
class RetentionPinsTest {
    private static final String MS = "log.retention.ms";
    private static final ConfigUpdate UPDATE =
            ConfigUpdate.of(Configs.cluster()).set("log.retention.bytes", "-1");

    private final Scene scene = new Scene();

    /** The keys that show the release come from the table that was read from Kafka's jars. */
    private static ConfigEntry[] release(int major, int minor, ConfigEntry... own) {
        Stream<ConfigEntry> defined = BrokerRelease.IDENTIFYING_KEYS.stream()
                .filter(key -> BrokerKeys.isKnown(key, major, minor))
                .map(key -> key.equals(BrokerRelease.PROTOCOL_VERSION_KEY)
                        ? inFile(key, "2.1")
                        : Scene.entry(key, null, ConfigSource.DEFAULT_CONFIG));
        return Stream.concat(defined, Stream.of(own)).toArray(ConfigEntry[]::new);
    }

    private static ConfigEntry inFile(String key, String value) {
        return Scene.entry(key, value, ConfigSource.STATIC_BROKER_CONFIG);
    }

    private static ConfigEntry hours(int hours) {
        return inFile("log.retention.hours", String.valueOf(hours));
    }

    private Map<String, Map<String, String>> pins(ConfigUpdate update) {
        ConfigPlan plan = scene.plan(update);
        Map<String, Map<String, String>> pins = plan.basis().pins().byResource();
        assertThat(plan.problems()).isEmpty();
        assertThat(plan.describe().contains("KAFKA-17584")).isEqualTo(!pins.isEmpty());
        return pins;
    }

    @ParameterizedTest
    @CsvSource({"2, 5, 0", "2, 6, 1", "3, 0, 1", "3, 7, 1", "3, 8, 1", "3, 9, 0", "4, 0, 0", "4, 4, 0"})
    void onlyReleaseLinesWithTheBugGetAPin(int major, int minor, int pins) {
        scene.withBroker(1, release(major, minor, hours(720)));

        assertThat(pins(UPDATE)).hasSize(pins);
        assertThat(RetentionReset.affects(major, minor, 0)).isEqualTo(pins == 1);
    }

    @Test
    void aNewerKeyInTheFileDoesNotHideAnOldRelease() {
        ConfigEntry unknown = new ConfigEntry(
                "group.share.session.timeout.ms",
                null,
                ConfigSource.STATIC_BROKER_CONFIG,
                true,
                true,
                List.of(),
                ConfigEntry.ConfigType.UNKNOWN,
                null);
        scene.withBroker(1, release(3, 8, hours(720), unknown));

        assertThat(pins(UPDATE)).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "log.retention.hours, '720 ', log.retention.ms, 2592000000",
        "log.retention.hours, +24, log.retention.ms, 86400000",
        "log.retention.hours, -1, log.retention.ms, -1",
        "log.retention.hours, 2147483647, log.retention.ms, 7730941129200000",
        "log.retention.minutes, 5, log.retention.ms, 300000",
        "log.roll.hours, 1, log.roll.ms, 3600000"
    })
    void aPinHasTheTimeOfTheFile(String key, String value, String pinned, String millis) {
        scene.withBroker(1, release(3, 8, inFile(key, value)));

        assertThat(pins(UPDATE)).isEqualTo(Map.of("", Map.of(pinned, millis)));
    }

    @Test
    void sevenDaysMillisecondsAndOtherKeysNeedNoPin() {
        scene.withBroker(1, release(3, 8, hours(168))).withBroker(2, release(3, 8, hours(720), inFile(MS, "5000")));
        assertThat(pins(UPDATE)).isEmpty();

        scene.withBroker(1, release(3, 8, hours(720)));
        assertThat(pins(UPDATE.set(MS, "-1"))).isEmpty();
        assertThat(pins(ConfigUpdate.of(Configs.cluster()).set("max.connections", "200")))
                .isEmpty();
        assertThat(pins(ConfigUpdate.of(Configs.cluster()).remove("log.retention.bytes")))
                .isEmpty();
    }

    @Test
    void theClusterGetsTheLongestTimeAndOtherBrokersKeepTheirs() {
        scene.withBroker(1, release(3, 8, hours(1)))
                .withBroker(2, release(3, 8, hours(-1)))
                .withBroker(3, release(3, 9, inFile(MS, "5000")))
                .withBroker(4, release(3, 8, Scene.entry(MS, "9000", ConfigSource.DYNAMIC_BROKER_CONFIG)));

        assertThat(pins(UPDATE))
                .isEqualTo(Map.of("", Map.of(MS, "-1"), "1", Map.of(MS, "3600000"), "3", Map.of(MS, "5000")));
    }

    @Test
    void theClusterGetsAPinForLaterBrokersEvenIfEachBrokerHasItsOwn() {
        scene.withBroker(1, release(3, 8, hours(720), Scene.entry(MS, "9000", ConfigSource.DYNAMIC_BROKER_CONFIG)));

        assertThat(pins(UPDATE)).isEqualTo(Map.of("", Map.of(MS, "2592000000")));
    }

    @ParameterizedTest
    @CsvSource({"3, true, true", "4, true, true", "5, false, true", "6, false, false"})
    void olderBugsAreNamedOnlyOnTheirReleases(int minor, boolean dropsOverrides, boolean ignoresRemoval) {
        scene.withBroker(1, release(2, minor, Scene.entry(MS, "9000", ConfigSource.DYNAMIC_BROKER_CONFIG)));
        ConfigUpdate own = ConfigUpdate.of(Configs.broker(1));

        assertThat(scene.plan(UPDATE).describe().contains("KAFKA-9254")).isEqualTo(dropsOverrides);
        assertThat(scene.plan(own.remove(MS)).describe().contains("KAFKA-10268"))
                .isEqualTo(ignoresRemoval);
        assertThat(scene.plan(own.set(MS, "-1")).describe()).doesNotContain("KAFKA-10268");
        assertThat(scene.plan(own.set("max.connections", "200")).describe()).doesNotContain("KAFKA-");
    }

    @ParameterizedTest
    @CsvSource({
        "4, true, cleanup.policy, compact, 1, true",
        "3, true, retention.ms, -1, 1, true",
        "4, true, retention.ms, 1000, 1, false",
        "4, true, segment.ms, 1000, 1, false",
        "4, true, cleanup.policy, compact, 2, false",
        "4, false, cleanup.policy, compact, 1, false",
        "5, true, cleanup.policy, compact, 1, false"
    })
    void aSecondLogChangeOnAnOldBrokerNeedsConsentIfOneOfItsTopicsKeepsMore(
            int minor, boolean isSecond, String key, String value, int host, boolean needsConsent) {
        ConfigSource earlier =
                isSecond ? ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG : ConfigSource.STATIC_BROKER_CONFIG;
        scene.withBroker(1, release(2, minor, Scene.entry("log.segment.bytes", "2000000", earlier)))
                .withTopic("orders", Map.of(key, value), host);
        ConfigUpdate own = ConfigUpdate.of(Configs.broker(1));
        ConfigPlan plan = scene.plan(own.set("log.segment.bytes", "3000000"));

        assertThat(scene.objection(plan).contains("no consent to [DATA_LOSS]")).isEqualTo(needsConsent);
        assertThat(scene.objection(plan, Risk.DATA_LOSS)).isEmpty();
        assertThat(scene.objection(scene.plan(own.set("max.connections", "200"))))
                .isEmpty();
    }

    @Test
    void aDefaultThatOneBrokerHasNotSeenYetIsNotOverwritten() {
        scene.withBroker(1, release(3, 8, hours(720)))
                .withBroker(2, release(3, 8, Scene.entry(MS, "-1", ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG)));

        assertThat(pins(UPDATE)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"720, false", "2160, true"})
    void aPlanIsStaleOnlyIfABrokerWithAnotherTimeHasGone(int hours, boolean stale) {
        ConfigPlan plan = scene.withBroker(1, release(3, 8, hours(720)))
                .withBroker(2, release(3, 8, hours(hours)))
                .plan(UPDATE);
        scene.brokers.remove(2);

        assertThat(scene.objection(plan).contains("broker 2")).isEqualTo(stale);
    }

    @Test
    void aPinThatReachesAnUnreadBrokerWithReplicasNeedsConsent() {
        scene.withBroker(1, release(3, 8, hours(336))).withTopic("archive", Map.of(), 1, 2);
        ConfigUpdate update = ConfigUpdate.of(Configs.cluster()).set("log.index.interval.bytes", "8192");
        ConfigEntry interval = inFile("log.index.interval.bytes", "4096");
        ConfigPlan withoutPin = scene.withBroker(1, hours(336), interval).plan(update);
        ConfigPlan plan =
                scene.withBroker(1, release(3, 8, hours(336), interval)).plan(update);

        assertThat(scene.objection(plan)).contains("no consent to [DATA_LOSS]", "start broker 2");
        assertThat(scene.objection(plan, Risk.DATA_LOSS)).isEmpty();
        assertThat(plan.fingerprint()).isEqualTo(withoutPin.fingerprint());
        assertThatThrownBy(() -> plan.requireSameAs(withoutPin.toJson())).hasMessageContaining("DATA_LOSS");

        assertThat(scene.plan(update.set(MS, "-1")).risks()).isEmpty();
        assertThat(scene.plan(ConfigUpdate.of(Configs.broker(1)).set("log.index.interval.bytes", "8192"))
                        .risks())
                .isEmpty();
        assertThat(scene.plan(ConfigUpdate.of(Configs.cluster()).set("max.connections", "200"))
                        .risks())
                .isEmpty();
        scene.withBroker(2, release(3, 8, hours(2160), interval));
        assertThat(scene.plan(update).risks()).isEmpty();
    }

    @Test
    void aTicketForAPinCoversOnlyTheUnreadBrokersThatItShowed() {
        ConfigUpdate update = ConfigUpdate.of(Configs.cluster()).set("log.index.interval.bytes", "8192");
        ConfigEntry interval = inFile("log.index.interval.bytes", "4096");
        scene.withBroker(1, release(3, 8, hours(336), interval))
                .withBroker(3, release(3, 8, hours(2160), interval))
                .withTopic("orders", Map.of(), 1, 2)
                .withTopic("archive", Map.of(), 1, 3);
        String ticket = scene.plan(update).toJson();
        scene.plan(update).requireSameAs(ticket);

        scene.brokers.remove(3);
        assertThatThrownBy(() -> scene.plan(update).requireSameAs(ticket))
                .hasMessageContaining("risk DATA_LOSS of log.retention.ms of broker 3");

        scene.withBroker(2, release(3, 8, hours(336), interval)).withBroker(3, release(3, 8, hours(2160), interval));
        scene.plan(update).requireSameAs(ticket);
    }

    @ParameterizedTest
    @CsvSource({"log.retention.hours, 336, 1", "log.retention.hours, -1, 2", "log.roll.hours, 1, 2"})
    void aPinThatCannotShortenTheRetentionOfReplicasNeedsNoConsent(String key, String value, int host) {
        scene.withBroker(1, release(3, 8, inFile(key, value))).withTopic("archive", Map.of(), host);
        scene.brokers.put(2, BrokerValues.unread(scene.described));

        assertThat(pins(UPDATE)).isNotEmpty();
        assertThat(scene.plan(UPDATE).risks()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "leader.replication.throttled.rate",
                "follower.replication.throttled.rate",
                "replica.alter.log.dirs.io.max.bytes.per.second"
            })
    void aThrottleWritesNoPin(String key) {
        assertThat(RetentionReset.isTrigger(key)).isFalse();
    }

    @Test
    void aTicketWithoutPinsStillApplies() {
        ConfigPlan filed = scene.withBroker(1, hours(720)).plan(UPDATE);
        ConfigPlan plan = scene.withBroker(1, release(3, 8, hours(720))).plan(UPDATE);

        plan.requireSameAs(filed.toJson());
        assertThat(plan.fingerprint()).isEqualTo(filed.fingerprint());
    }

    @ParameterizedTest
    @CsvSource({"24, true", "720, false"})
    void restoringAShorterRetentionIsAnnounced(int hours, boolean deletes) {
        ConfigEntry dynamic = Scene.entry("min.insync.replicas", "2", ConfigSource.DYNAMIC_BROKER_CONFIG);
        scene.withBroker(1, release(3, 8, hours(hours), dynamic));

        assertThat(scene.plan(UPDATE).describe().contains("will delete")).isEqualTo(deletes);
    }

    @ParameterizedTest
    @CsvSource({"8, true", "9, false"})
    void aRemovalSaysIfThePinStays(int minor, boolean stays) {
        scene.withBroker(
                1, release(3, minor, hours(1), Scene.entry(MS, "3600000", ConfigSource.DYNAMIC_BROKER_CONFIG)));

        assertThat(scene.plan(ConfigUpdate.of(Configs.broker(1)).remove(MS))
                        .describe()
                        .contains(MS + " is not removed"))
                .isEqualTo(stays);
    }
}
