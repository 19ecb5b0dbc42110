// SPDX-License-Identifier: Apache-2.0
/**
 * Rules and helpers that the planner shares with runs, reports and JSON. Not API.
 *
 * <ul>
 *   <li>What a request changes on each node: {@code Changes}.
 *   <li>Which secrets a host will not write: {@code SecretWrites}.
 *   <li>What else a start changes: {@code PendingEdits} with {@code FileValues}, {@code MetadataSupport} and {@code StartHazards}.
 *   <li>The values that users read but do not make: {@code UpgradeSurveyBuilder}, {@code UpgradePlanBuilder} and {@code Observations}.
 *   <li>Dynamic retention and roll times that must change with the files: {@code PinRules} and {@code PinChange}.
 *   <li>What an approver sees and approves: {@code SafetyFacts} and {@code TopicRiskFindings}.
 *   <li>The changes that a lifecycle would refuse: {@code ChangeObstacles}.
 *   <li>What a broker's listeners are used for: {@code BrokerListeners}.
 * </ul>
 */
@NullMarked
package io.quorate.upgrade.plan.internal;

import org.jspecify.annotations.NullMarked;
