// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.bugs;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ConfigValue;
import io.quorate.internal.config.BrokerSettings;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StaleCordonTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "log.dirs | /a | /b | true",
                "log.dirs | /a, /b | /b | false",
                "log.dirs | /a,/b/ | /b | true",
                "log.dir | /b | /b | false",
                "node.id | 1 | /b | true",
                "log.dirs | /a | * | false",
                "log.dirs | /a | '' | false",
                "log.dirs | ${env:DIRS} | /b | false",
                "log.dirs | /a | ${env:DIRS} | false"
            })
    void aCordonIsStaleIfTheLogDirsLackItsExactText(String key, String logDirs, String cordon, boolean isStale) {
        BrokerSettings broker = new BrokerSettings(Map.of(
                key,
                List.of(new ConfigValue(logDirs, ConfigValue.Source.STATIC_BROKER)),
                StaleCordon.KEY,
                List.of(new ConfigValue(cordon, ConfigValue.Source.DYNAMIC_BROKER))));

        assertThat(StaleCordon.missingDirs(broker)).isEqualTo(isStale ? List.of(cordon) : List.of());
    }
}
