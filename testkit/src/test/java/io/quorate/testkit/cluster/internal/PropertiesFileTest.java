// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PropertiesFileTest {
    @ParameterizedTest
    @ValueSource(strings = {"Z\u00fcrich", "a\nnum.partitions=9", " a:b ", "#C:\\data\\"})
    void textIsReadBackAsItWasWritten(String text) throws IOException {
        Properties read = new Properties();
        read.load(new ByteArrayInputStream(PropertiesFile.entry(text, text).getBytes(UTF_8)));

        assertThat(read).isEqualTo(Map.of(text, text));
    }
}
