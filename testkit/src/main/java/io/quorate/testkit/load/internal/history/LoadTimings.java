// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load.internal.history;

import io.quorate.testkit.load.LatencyPercentiles;

/** The timings that a workload measured: gaps in acknowledgements and deliveries, record counts over time, and latencies. */
public record LoadTimings(
        Gaps acknowledgements,
        Gaps deliveries,
        Activity activity,
        LatencyPercentiles ackLatency,
        LatencyPercentiles endToEndLatency) {}
