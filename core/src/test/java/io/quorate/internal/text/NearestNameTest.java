// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NearestNameTest {
    @ParameterizedTest
    @CsvSource({
        "'', '', 0",
        "'', abc, 3",
        "abc, abd, 1",
        "kitten, sitting, 3",
        "ab, ba, 1",
        "abcdef, badcfe, 3",
        "ca, abc, 3"
    })
    void distanceCountsEdits(String one, String other, int edits) {
        assertThat(NearestName.editDistance(one, other)).isEqualTo(edits);
        assertThat(NearestName.editDistance(other, one)).isEqualTo(edits);
    }

    @Test
    void swappedLettersAreFoundInAShortName() {
        assertThat(NearestName.find("lgos", List.of("logs", "jobs"))).contains("logs");
        assertThat(NearestName.find("audit", List.of("logs", "jobs"))).isEmpty();
    }
}
