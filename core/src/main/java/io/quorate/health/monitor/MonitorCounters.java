// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

/**
 * Counts the polls and failures of a {@link HealthMonitor}, which checks the health of a cluster continuously.
 *
 * @param looks the number of polls, including those without a response
 * @param unanswered the number of polls to which no broker responded
 * @param skipped the number of polls that only tested the bootstrap servers, because several consecutive earlier polls got no response
 * @param newClients the number of times that the client was recreated
 * @param listenerFailures how many exceptions listeners have thrown
 */
public record MonitorCounters(long looks, long unanswered, long skipped, long newClients, long listenerFailures) {}
