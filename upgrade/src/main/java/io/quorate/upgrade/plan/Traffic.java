// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import java.time.Duration;

/**
 * The load on a cluster, measured as the rate of records appended to its partitions.
 *
 * @param recordsPerSecondNow the rate in the recent window, which covers the last few minutes
 * @param recordsPerSecondBefore the rate in the preceding window
 * @param now the length of the recent window
 * @param before the length of the preceding window
 */
public record Traffic(double recordsPerSecondNow, double recordsPerSecondBefore, Duration now, Duration before) {}
