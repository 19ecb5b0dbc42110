// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import org.jspecify.annotations.Nullable;

/**
 * The load of a broker.
 *
 * @param broker its node id
 * @param rack its rack, or {@code null} if it has none
 * @param replicas how many replicas it holds
 * @param leaders the number of partitions for which it is the preferred leader
 * @param bytes the total size of its replicas in bytes, counting only the sizes that are known
 */
public record BrokerLoad(int broker, @Nullable String rack, int replicas, int leaders, long bytes) {}
