// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReadableTimesTest {
    /** Braces mark what must be added. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "expected retention.ms=604800000{ (7d)}, found 129600000{ (1d 12h)} (DYNAMIC_TOPIC)",
                "log.retention.ms 604800000{ (7d)} (DEFAULT) -> 1500{ (1s 500ms)} (DYNAMIC_BROKER)",
                "retention.ms -1 -> 60000{ (1m)}, segment.ms = 1000{ (1s)}, segment.bytes = 1048576",
                "remove retention.ms (3600000{ (1h)} -> 60000{ (1m)}), set retention.ms -1 or 2000{ (2s)} -> 3000{ (3s)}",
                "retention.ms applies to 2000 topics",
                "set segment.ms to 3600000{ (1h)} [SAFE]",
                "topics inherit retention.ms=86400000{ (1d)} instead of 3240000000{ (37d 12h)}: records",
                "the dynamic log.roll.ms of broker 1001 from 172800000{ (2d)} to 86400000{ (1d)}.",
                "flush.ms=9223372036854775807{ (unlimited)}",
                "flush.ms=9223372036854775806, flush.ms=99999999999999999999, flush.ms=999999999999999999",
                "retention.ms=-1, retention.ms=-86400000, linger.ms=999, linger.ms=0, linger.ms=0005",
                "plugin.password.ms=[hidden], a.ms=soon, b.ms=5000x, c.ms=5000.5, d.ms=${env:5000}, e.ms=",
                "increase topic events.ms from 1000 to 2000 partitions, events.ms-1000, items=5000",
                "kafka-configs.sh --add-config retention.ms=86400000, or property(\"a.ms=5000\")",
                "retention.ms=604800000 (7d)"
            })
    void onlyTimesGetTheirReadableValue(String marked) {
        assertThat(ReadableTimes.addTo(marked.replaceAll("\\{ [^}]*}", "")))
                .isEqualTo(marked.replaceAll("\\{( [^}]*)}", "$1"));
    }
}
