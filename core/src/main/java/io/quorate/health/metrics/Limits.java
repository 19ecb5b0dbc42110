// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.metrics;

/**
 * The cardinality limits of {@link ClusterMetrics}.
 *
 * @param topics how many topics may have their own series in a meter
 * @param groups how many groups may have their own series
 * @param partitions how many partitions may have their own series in an ISR counter
 */
record Limits(int topics, int groups, int partitions) {}
