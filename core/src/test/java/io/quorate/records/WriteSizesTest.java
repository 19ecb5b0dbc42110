// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class WriteSizesTest {
    private static final int KB = 1024;
    private static final long MB = 1 << 20;

    @Test
    void batchesFitEachTargetAndTheHeap() {
        assertThat(sizes(Map.of(), 1024, 6).batch()).isEqualTo(512 * KB);
        assertThat(sizes(Map.of(), 64, 100).batch()).isEqualTo(32 * KB);
        assertThat(sizes(Map.of(), 64, 5000).batch()).isEqualTo(16 * KB);

        WriteSizes sizes = sizes(Map.of(), 1024, 6);
        sizes.addTarget(1, 5000);
        sizes.addTarget(1, MB);
        assertThat(sizes.batch()).isEqualTo(4 * KB);
    }

    @Test
    void statedSettingsAreRespected() {
        assertThat(sizes(Map.of("batch.size", "100000"), 64, 5000).batch()).isEqualTo(100_000);
        assertThat(sizes(Map.of("buffer.memory", MB), 1024, 6).batch()).isEqualTo(64 * KB);
        assertThat(sizes(Map.of("max.request.size", 50_000), 1024, 6).batch()).isEqualTo(32 * KB);
        assertThat(sizes(Map.of("buffer.memory", "${env:BUFFER}"), 1024, 6).batch())
                .isEqualTo(16 * KB);
    }

    @Test
    void theWindowGrowsOnlyWithAFastLinkLargeBatchesAndEnoughHeap() {
        assertThat(settled(sizes(Map.of(), 1024, 6), 100)).isEqualTo(16 * MB);
        assertThat(settled(sizes(Map.of(), 1024, 6), 5000)).isEqualTo(MB / 4);
        assertThat(settled(sizes(Map.of(), 1024, 5000), 100)).isEqualTo(MB);
        assertThat(settled(sizes(Map.of(), 64, 6), 100)).isEqualTo(MB);
    }

    @Test
    void aQuotaShrinksTheWindowAtOnce() {
        WriteSizes sizes = sizes(Map.of(), 1024, 6);
        assertThat(settled(sizes, 100)).isGreaterThan(MB);
        sizes.adaptWindow(100, true);
        assertThat(sizes.window()).isEqualTo(MB);
    }

    private static long settled(WriteSizes sizes, long millis) {
        for (int flush = 0; flush < 10; flush++) {
            sizes.adaptWindow(millis, false);
        }
        return sizes.window();
    }

    private static WriteSizes sizes(Map<String, Object> stated, int heapMb, int partitions) {
        Map<String, Object> settings = new HashMap<>(Map.of(
                "request.timeout.ms",
                10_000,
                "buffer.memory",
                Integer.MAX_VALUE,
                "max.request.size",
                Integer.MAX_VALUE));
        settings.putAll(stated);
        WriteSizes sizes = new WriteSizes(settings, heapMb * MB);
        sizes.addTarget(partitions, MB);
        return sizes;
    }
}
