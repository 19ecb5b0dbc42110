// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load.internal.history;

import io.quorate.testkit.load.LatencyPercentiles;

/** How the cluster served its clients. */
public record Service(
        Gaps acknowledgements,
        Gaps deliveries,
        Activity activity,
        LatencyPercentiles ackLatency,
        LatencyPercentiles endToEndLatency) {}
