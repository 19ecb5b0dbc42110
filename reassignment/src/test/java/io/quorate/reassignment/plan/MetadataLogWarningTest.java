// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.reassignment.plan.internal.targeted.MetadataLogWarning;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MetadataLogWarningTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "log.dirs=/a,/b | holds the",
                "log.dirs=//a/, /b | holds the",
                "log.dir=/a,/b | holds the",
                "log.dirs=/b,/a;metadata.log.dir=/a/ | holds the",
                "log.dirs=/b,/a | no warning",
                "log.dirs=/a,/b;metadata.log.dir=/metadata | no warning",
                "log.dirs=/a,/b;zookeeper.connect=zk | no warning",
                "log.dirs=/a,/b;zookeeper.connect=zk;process.roles=broker | holds the",
                "log.dirs=a,b | may hold",
                "log.dirs=/a,/b;metadata.log.dir=a | may hold",
                "node.id=1 | may hold"
            })
    void warnsUnlessTheConfigsShowThatTheMetadataLogIsNotInTheLogDir(String configs, String expected) {
        ConfigSet values = new ConfigSet(Arrays.stream(configs.split(";"))
                .map(line -> line.split("=", 2))
                .collect(Collectors.toMap(
                        pair -> pair[0], pair -> new ConfigValue(pair[1], ConfigValue.Source.STATIC_BROKER))));

        assertThat(MetadataLogWarning.describe(
                                ReassignmentGoal.emptyLogDir(1, "/a"), Map.of(1, BrokerSettings.of(values)))
                        .orElse("no warning"))
                .contains(expected);
    }
}
