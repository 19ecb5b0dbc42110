// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import io.quorate.cluster.Observed;
import io.quorate.group.ConsumerGroup;
import io.quorate.health.group.internal.LogEvidence;
import java.util.Map;

/** One read of the consumer groups, which a {@link ClusterSource} hands to {@link GroupWatch}. */
record GroupRead(Observed<Map<String, ConsumerGroup>> groups, LogEvidence evidence) {}
