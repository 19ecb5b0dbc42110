// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BrokerKeysTest {
    @ParameterizedTest
    @CsvSource({
        "zookeeper.connect, 3, 9, true",
        "zookeeper.connect, 4, 0, false",
        "zookeeper.connect, 2, 1, true",
        "share.coordinator.state.topic.replication.factor, 3, 3, false",
        "share.coordinator.state.topic.replication.factor, 4, 1, true",
        "share.coordinator.state.topic.replication.factor, 9, 0, true",
        "listener.name.client.ssl.client.auth, 4, 3, true",
        "no.such.key, 4, 3, false"
    })
    void keysBelongToReleases(String key, int major, int minor, boolean known) {
        assertThat(BrokerKeys.isKnown(key, major, minor)).isEqualTo(known);
    }

    @Test
    void withoutAReleaseTheNewestKeysAreKnownToo() {
        assertThat(BrokerKeys.isKnown("group.streams.assignors", 4, 3)).isFalse();
        assertThat(BrokerKeys.isKnownToAnyRelease("group.streams.assignors")).isTrue();
    }

    @Test
    void theNearestKeyIsSuggestedIfItIsNear() {
        assertThat(BrokerKeys.suggestNearestKey("num.partition")).contains("num.partitions");
        assertThat(BrokerKeys.suggestNearestKey("LOG_DIRS")).contains("log.dirs");
        assertThat(BrokerKeys.suggestNearestKey("something.quite.different")).isEmpty();
    }

    @Test
    void valuesMustBeOfTheirType() {
        assertThat(BrokerKeys.expectedIfInvalid("num.partitions", "three")).contains("an integer");
        assertThat(BrokerKeys.expectedIfInvalid("num.partitions", " 3 ")).isEmpty();
        assertThat(BrokerKeys.expectedIfInvalid("auto.create.topics.enable", "yes"))
                .contains("true or false");
        assertThat(BrokerKeys.expectedIfInvalid("auto.create.topics.enable", "FALSE"))
                .isEmpty();
        assertThat(BrokerKeys.expectedIfInvalid("num.partitions", "${secrets:/x:y}"))
                .isEmpty();
        assertThat(BrokerKeys.expectedIfInvalid("num.partitions", "2147483648")).isPresent();
        assertThat(BrokerKeys.expectedIfInvalid("num.partitions", "-2147483648"))
                .isEmpty();
        assertThat(BrokerKeys.expectedIfInvalid("log.dirs", "/a")).isEmpty();
        assertThat(BrokerKeys.expectedIfInvalid("plugin.key", "x")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "num.partitions, 0, at least 1",
        "num.partitions, 1,",
        "num.partitions, three,",
        "compression.lz4.level, 17,",
        "compression.lz4.level, 18, at most 17",
        "log.retention.ms, -1,",
        "log.segment.bytes, 1024,",
        "plugin.key, -1,"
    })
    void aNumberIsOutOfRangeOnlyIfEveryReleaseRefusesIt(String key, String value, @Nullable String expected) {
        assertThat(BrokerKeys.expectedIfOutOfRange(key, value)).isEqualTo(Optional.ofNullable(expected));
    }
}
