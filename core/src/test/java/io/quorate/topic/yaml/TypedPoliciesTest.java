// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A value as people type it gives what Kafka accepts, or a message with the line and the value. */
class TypedPoliciesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            cleanupPolicy: Compact                           | cleanup.policy         | compact
            cleanupPolicy: COMPACT,Delete                    | cleanup.policy         | compact,delete
            compression: ZSTD                                | compression.type       | zstd
            configs: {compression.type: LZ4}                 | compression.type       | lz4
            configs: {message.timestamp.type: logappendtime} | message.timestamp.type | LogAppendTime
            configs: {vendor.mode: Compact}                  | vendor.mode            | Compact
            compression: brotli                              | compression.type       | brotli
            retention: Forever                               | retention.ms           | -1
            retention: 7 days                                | retention.ms           | 604800000
            retention: 1 Day                                 | retention.ms           | 86400000
            retention: 12 HOURS                              | retention.ms           | 43200000
            retention: 6 Minutes                             | retention.ms           | 360000
            configs: {segment.ms: 90 seconds}                | segment.ms             | 90000
            configs: {flush.ms: 5 milliseconds}              | flush.ms               | 5
            """)
    void aValueIsReadAsKafkaSpellsIt(String line, String key, String value) {
        assertThat(TopicPolicyFile.parse(file(line), "f").policies())
                .singleElement()
                .satisfies(policy -> assertThat(policy.configs()).containsEntry(key, value));
    }

    @ParameterizedTest
    @ValueSource(strings = {"6 months", "1 year", "1.5 days", "6M", "days"})
    void anUnclearTimeIsRefusedWithItsLineAndValue(String time) {
        assertThatThrownBy(() -> TopicPolicyFile.parse(file("retention: " + time), "f"))
                .hasMessageContainingAll("f:3:", "'" + time + "'");
    }

    @ParameterizedTest
    @CsvSource({"compression, zstd.", "compression, ｚｓｔｄ", "cleanupPolicy, compacted", "cleanupPolicy, compact delete"})
    void aSlipOfAWordIsRefusedWithItsLineAndValue(String key, String word) {
        assertThatThrownBy(() -> TopicPolicyFile.parse(file(key + ": " + word), "f"))
                .hasMessageContainingAll("f:3:", "'" + word + "'");
    }

    private static String file(String line) {
        return "topics:\n  orders:\n    " + line + "\n";
    }
}
