// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.bugs;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.internal.config.BrokerSettings;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IgnoredOwnValuesTest {
    @ParameterizedTest
    @CsvSource({
        "log.retention.ms, 2592000000, '', true",
        "num.io.threads, 8, 2, true",
        "num.io.threads, 08, 8, false",
        "log.cleanup.policy, 'compact, delete', 'compact,delete', false",
        "ssl.keystore.location, ${env:STORE}, /etc/store, false"
    })
    void anOwnValueIsIgnoredIfTheBrokerUsesAnother(String key, String configured, String inUse, boolean ignored) {
        assertThat(IgnoredDefaults.ignoredDefaultAndOwnKeys(
                        new ConfigSet(Map.of()), own(key, inUse), BrokerSettings.of(own(key, configured))))
                .isEqualTo(ignored ? List.of(key) : List.of());
    }

    private static ConfigSet own(String key, String value) {
        return new ConfigSet(
                value.isEmpty() ? Map.of() : Map.of(key, new ConfigValue(value, ConfigValue.Source.DYNAMIC_BROKER)));
    }
}
