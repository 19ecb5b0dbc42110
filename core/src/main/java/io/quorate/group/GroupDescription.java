// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.cluster.Observed;
import io.quorate.internal.document.JsonParts;
import io.quorate.internal.json.JsonWriter;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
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
