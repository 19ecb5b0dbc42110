// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.cluster.Endpoint;
import io.quorate.upgrade.migration.plan.MigrationRequest;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.internal.Changes;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A malformed setting whose secret a plan would store is refused wherever a user gives one. */
class MisplacedSecretsTest {
    @ParameterizedTest
    @CsvSource({
        "ssl.key.password=hunter2, ''",
        "ssl.key.password, ${KEY_PASSWORD:-hunter2}",
        "ssl.keystore.location, -----BEGIN PRIVATE KEY-----hunter2-----END PRIVATE KEY-----"
    })
    void everyWayToGiveASettingRefusesIt(String key, String value) {
        MigrationRequest.Builder migration = MigrationRequest.to(Map.of(9, new Endpoint("controller.invalid", 9093)));

        for (ThrowingCallable way : List.<ThrowingCallable>of(
                () -> ConfigChange.setting(key, value).describe(),
                () -> ConfigChange.of(Map.of("num.io.threads", "8", key, value), Set.of())
                        .describe(),
                () -> new ConfigChange(new TreeMap<>(Map.of(key, value)), new TreeSet<>()).describe(),
                () -> migration.brokerSetting(key, value),
                () -> migration.controllerSetting(key, value))) {
            assertThatIllegalArgumentException().isThrownBy(way).withMessageNotContaining("hunter2");
        }
    }

    @Test
    void aKeyToRemoveHoldsNoValue() {
        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> ConfigChange.unsetting("ssl.key.password=hunter2").describe())
                .withMessageNotContaining("hunter2");
    }

    @Test
    void literalsReferencesAndPathsPass() {
        Map<String, String> settings = Map.of(
                "ssl.key.password", "hunter2",
                "ssl.keystore.password", "${file:/etc/kafka/secrets:store}",
                "ssl.keystore.location", "/etc/kafka/broker.p12");

        assertThat(ConfigChange.of(settings, Set.of("ssl.truststore.password")).set())
                .isEqualTo(settings);
    }

    @Test
    void aChangeThatAnEarlierReleaseHasStoredStillMakesARequest() {
        ConfigChange stored = Changes.unchecked(Map.of("ssl.key.password", "${KEY_PASSWORD:-old}"), Set.of());

        assertThat(UpgradeRequest.restart().change(stored).build().change()).isEqualTo(stored);
    }
}
