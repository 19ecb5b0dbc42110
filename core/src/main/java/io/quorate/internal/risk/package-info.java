// SPDX-License-Identifier: Apache-2.0
/**
 * The rules for the risks of config changes, which topic declarations, config plans, restores, moves and restarts share. They do no I/O.
 *
 * <ul>
 *   <li>{@link ConfigRisk} is the entry for one config. {@link ConfigRules} has the rules for topics, {@link BrokerConfigRules} those for
 *       brokers, and {@link UnseenSettingRules} those for values that could not be read.
 *   <li>{@link ReplicaDefaults} judges a topic's change on each broker that has other defaults, and {@link UnreadLeaders} on those whose
 *       defaults are unknown. {@link OfflineTopics} finds the topics without a leader that a write may cost records.
 *   <li>{@link ElrImpact} finds the partitions whose eligible leader replicas a write of {@code min.insync.replicas} would clear.
 *   <li>{@link InheritedChange} finds the risks of a change of broker defaults for the topics that inherit them, and {@link RecordLoss}
 *       decides from {@link LogFacts} whether existing records would be deleted.
 * </ul>
 */
@CheckReturnValue
@NullMarked
package io.quorate.internal.risk;

import com.google.errorprone.annotations.CheckReturnValue;
import org.jspecify.annotations.NullMarked;
