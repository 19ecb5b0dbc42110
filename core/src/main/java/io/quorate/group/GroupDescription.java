// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.cluster.Observed;
import io.quorate.internal.document.JsonParts;
import io.quorate.internal.json.JsonWriter;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;

/**
 * A group of any type, with its members.
 *
 * @param groupId the group id
 * @param type classic, consumer, share or streams
 * @param phase the group state
 * @param coordinator the node that coordinates it
 * @param members its members, sorted by member id
 */
public record GroupDescription(
        String groupId, GroupType type, GroupPhase phase, int coordinator, List<GroupMember> members) {
    /** Copies and sorts the members. */
    public GroupDescription {
        members = members.stream()
                .sorted(Comparator.comparing(GroupMember::memberId))
                .toList();
    }

    /**
     * Creates an instance from Kafka's {@code GroupState}.
     *
     * @param groupId the group id
     * @param type its type
     * @param state its state
     * @param coordinator the node that coordinates it
     * @param members its members
     * @deprecated use the constructor with a {@link GroupPhase}, which works with every version of kafka-clients
     */
    @Deprecated
    public GroupDescription(
            String groupId, GroupType type, GroupState state, int coordinator, List<GroupMember> members) {
        this(groupId, type, GroupPhase.parse(state.toString()), coordinator, members);
    }

    /**
     * {@return the state as Kafka's {@code GroupState}}
     *
     * @deprecated use {@link #phase()}: this method fails with kafka-clients before 4.0, which has no {@code GroupState}
     */
    @Deprecated
    public GroupState state() {
        return GroupState.parse(phase.toString());
    }

    /**
     * {@return the group as a JSON object with {@code groupId}, {@code type}, {@code state}, {@code coordinator} and
     * {@code members}} See {@code docs/json.md}.
     */
    public String toJson() {
        return JsonWriter.lines(GroupJson.description(this));
    }

    /**
     * Returns groups with their members as a JSON object with the keys {@code complete}, {@code gaps} and {@code value}. The {@code value}
     * holds the groups by id, and {@code gaps} describes what could not be read.
     *
     * @param groups the result of {@link ConsumerGroups#observeMembers()}
     * @return the JSON
     */
    public static String toJson(Observed<Map<String, Observed<GroupDescription>>> groups) {
        return GroupJson.all(groups, group -> JsonParts.observed(group, GroupJson::description));
    }
}
