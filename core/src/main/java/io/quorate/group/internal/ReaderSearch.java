// SPDX-License-Identifier: Apache-2.0
package io.quorate.group.internal;

import io.quorate.internal.admin.GroupCalls;
import io.quorate.internal.admin.LeaderCalls;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Narrows a reading of all groups to what a plan needs to know about the readers of its topics, and lets the plan use what that reading has
 * learnt anyway. The groups then have no partitions of other topics, and no gaps about them.
 *
 * @param topics the topics, which the plan has described, so that ACLs hide no commits in them
 * @param leaders makes the reading's calls to leaders, and keeps its descriptions of topics
 * @param traitsListener gets the traits of classic and consumer groups, on any thread; none if the brokers do not list types (before 3.8)
 */
public record ReaderSearch(
        Set<String> topics, LeaderCalls leaders, BiConsumer<String, GroupCalls.Traits> traitsListener) {}
