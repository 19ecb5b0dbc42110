/**
 * Exposes health monitor snapshots as Micrometer meters, under names familiar to operators:
 * {@link io.quorate.health.metrics.ClusterMetrics}. A scrape reads the last snapshot and never queries the cluster. Needs
 * {@code io.micrometer:micrometer-core}, which is an optional dependency.
 */
@NullMarked
package io.quorate.health.metrics;

import org.jspecify.annotations.NullMarked;
