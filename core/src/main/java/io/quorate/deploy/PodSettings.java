// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import java.util.Optional;
import java.util.OptionalInt;

/** The settings that {@link KubernetesManifests} applies to every pod. */
record PodSettings(
        String namespace,
        String image,
        String storage,
        Optional<String> storageClass,
        int memoryMebibytes,
        int milliCpus,
        OptionalInt milliCpuLimit) {
    private static final int MOST_HEAP = 6144;

    /** A quarter of the memory, at most 6 GiB. The rest is left for the page cache, from which brokers serve reads. */
    int heapMebibytes() {
        return Math.min(MOST_HEAP, memoryMebibytes / 4);
    }
}
