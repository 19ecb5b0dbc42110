// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

/**
 * How often a monitor has read the cluster, and how often it got no answer.
 *
 * @param looks how often it looked at the cluster, also where nobody answered
 * @param unanswered how many of them nobody answered
 * @param skipped how often it only tested the bootstrap servers, because the cluster had not answered several times in a row
 * @param newClients how often it made a new client after the first
 * @param listenerFailures how many exceptions listeners have thrown
 */
public record MonitorCounters(long looks, long unanswered, long skipped, long newClients, long listenerFailures) {}
