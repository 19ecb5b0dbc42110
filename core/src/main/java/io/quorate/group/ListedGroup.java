// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import org.apache.kafka.common.GroupType;

/**
 * A group of any type, as listed by its group coordinator.
 *
 * @param groupId the group id
 * @param type classic, consumer (KIP-848), share (KIP-932) or streams (KIP-1071); unknown if the brokers do not report it (before Kafka
 *     3.8)
 * @param protocol the protocol type of a classic group, for example {@code consumer} or {@code connect}; empty for a group that only
 *     commits offsets
 * @param phase the group state
 */
public record ListedGroup(String groupId, GroupType type, String protocol, GroupPhase phase) {}
