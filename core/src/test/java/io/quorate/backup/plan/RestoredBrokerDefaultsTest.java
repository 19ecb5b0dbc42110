// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.backup.ConfigScope;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Observed;
import io.quorate.topic.Risk;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Cluster defaults that make a broker delete records when it next starts. */
class RestoredBrokerDefaultsTest {
    private static final String INTERVAL = "log.index.interval.bytes";

    @Test
    void aPinForABrokerThatIsDownNeedsConsentAndOtherDefaultsAreRestored() {
        Map<String, String> defaults = Map.of(INTERVAL, "8192", "log.cleaner.backoff.ms", "9000");
        BrokerDefaultsBackup outage = BrokerDefaultsBackup.create(defaults, Map.of(1, "336"));
        RestoreItem item =
                new RestoreItem.OfConfigs(ConfigScope.BROKER, ConfigScope.EVERY_BROKER, Optional.of(INTERVAL));

        RestorePlan refused = outage.plan(RestoreOptions.defaults());
        assertThat(refused.describe()).contains("start broker 2", "DATA_LOSS");
        assertThat(written(refused)).containsOnlyKeys("log.cleaner.backoff.ms");
        assertThat(written(outage.plan(RestoreOptions.builder()
                        .consent(item.subject().text(), Risk.DATA_LOSS)
                        .build())))
                .isEqualTo(defaults);
        assertThat(written(BrokerDefaultsBackup.create(defaults, Map.of(1, "336", 2, "2160"))
                        .plan(RestoreOptions.defaults())))
                .isEqualTo(defaults);
    }

    @ParameterizedTest
    @CsvSource({"DYNAMIC_BROKER, true", "STATIC_BROKER, false"})
    void aSecondLogChangeOnKafka24NeedsConsent(ConfigValue.Source earlier, boolean needsConsent) {
        Map<String, String> defaults = Map.of(INTERVAL, "8192");
        BrokerDefaultsBackup saved = BrokerDefaultsBackup.create(defaults, Map.of());
        ConfigSet broker = new ConfigSet(Map.of(
                "inter.broker.protocol.version", new ConfigValue("2.4-IV1", ConfigValue.Source.DEFAULT),
                "log.retention.ms", new ConfigValue("86400000", earlier)));
        ConfigSet unlimited =
                new ConfigSet(Map.of("retention.ms", new ConfigValue("-1", ConfigValue.Source.DYNAMIC_TOPIC)));
        ClusterState state = saved.target().state().toBuilder()
                .brokerConfigs(Observed.present(Map.of(1, broker, 2, broker)))
                .topicConfigs(Observed.present(Map.of("orders", unlimited)))
                .build();
        BrokerDefaultsBackup old = new BrokerDefaultsBackup(
                saved.backup(), new RestoreTarget(state, saved.target().cluster(), Map.of(), Map.of()));
        RestoreItem item =
                new RestoreItem.OfConfigs(ConfigScope.BROKER, ConfigScope.EVERY_BROKER, Optional.of(INTERVAL));

        assertThat(old.plan(RestoreOptions.defaults()).writes().isEmpty()).isEqualTo(needsConsent);
        assertThat(written(old.plan(RestoreOptions.builder()
                        .consent(item.subject().text(), Risk.DATA_LOSS)
                        .build())))
                .isEqualTo(defaults);
    }

    @Test
    void aRetentionThatIsRefusedDoesNotHideThePinOfAnotherDefault() {
        RestorePlan plan = BrokerDefaultsBackup.create(
                        Map.of(INTERVAL, "8192", "log.retention.ms", "1000"), Map.of(1, "336"))
                .plan(RestoreOptions.defaults());

        assertThat(plan.writes()).as(plan.describe()).isEmpty();
    }

    @Test
    void aTicketForAPinCoversOnlyTheUnreadBrokersThatItShowed() {
        Map<String, String> defaults = Map.of(INTERVAL, "8192");
        RestoreItem item =
                new RestoreItem.OfConfigs(ConfigScope.BROKER, ConfigScope.EVERY_BROKER, Optional.of(INTERVAL));
        RestoreOptions consent = RestoreOptions.builder()
                .consent(item.subject().text(), Risk.DATA_LOSS)
                .build();
        BrokerDefaultsBackup outage = BrokerDefaultsBackup.create(defaults, Map.of(1, "2160"));

        for (RestoreOptions whenFiled : List.of(consent, RestoreOptions.defaults())) {
            String ticket = outage.plan(whenFiled).toJson();

            outage.plan(consent).requireSameAs(ticket);
            BrokerDefaultsBackup.create(defaults, Map.of(1, "2160", 2, "336"))
                    .plan(consent)
                    .requireSameAs(ticket);
            assertThatThrownBy(() -> BrokerDefaultsBackup.create(defaults, Map.of(2, "336"))
                            .plan(consent)
                            .requireSameAs(ticket))
                    .hasMessageContaining("retention pin on broker 1");
        }
    }

    @ParameterizedTest
    @CsvSource({"24, 2592000000, false", "16, 2592000000, true", "24, 604800000, true"})
    void aCountThatCostsABrokerItsLongerRetentionIsNotRestored(String count, String retention, boolean isRestored) {
        RestorePlan plan = BrokerDefaultsBackup.create(
                        Map.of("num.io.threads", count, "log.retention.ms", retention), Map.of(1, "168", 2, "168"))
                .plan(RestoreOptions.defaults());

        assertThat(written(plan)).containsKey("log.retention.ms");
        assertThat(written(plan).containsKey("num.io.threads")).isEqualTo(isRestored);
    }

    private static Map<String, String> written(RestorePlan plan) {
        assertThat(plan.writes()).as(plan.describe()).hasSize(1);
        return ((RestoreStep.SetConfigs) plan.writes().getFirst()).values();
    }
}
