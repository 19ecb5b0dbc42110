// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import org.apache.kafka.common.GroupState;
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
public record ListedGroup(String groupId, GroupType type, String protocol, GroupPhase phase) {
    /**
     * Creates an instance from Kafka's {@code GroupState}.
     *
     * @param groupId the group id
     * @param type its type
     * @param protocol the protocol type of a classic group
     * @param state its state
     * @deprecated use the constructor with a {@link GroupPhase}, which works with every version of kafka-clients
     */
    @Deprecated
    public ListedGroup(String groupId, GroupType type, String protocol, GroupState state) {
        this(groupId, type, protocol, GroupPhase.parse(state.toString()));
    }

    /**
     * Returns the state as Kafka's {@code GroupState}.
     *
     * @return the state
     * @deprecated use {@link #phase()}: this method fails with kafka-clients before 4.0, which lacks that type
     */
    @Deprecated
    public GroupState state() {
        return GroupState.parse(phase.toString());
    }
}
