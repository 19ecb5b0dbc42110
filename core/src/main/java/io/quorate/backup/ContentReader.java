// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup;

import io.quorate.group.CommittedOffset;
import io.quorate.group.GroupPhase;
import io.quorate.internal.document.JsonTree;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** Parses the entries of a backup's sections, such as one topic or one ACL, as {@link ContentWriter} writes them. */
final class ContentReader {
    /** The replicas of a partition. */
    record Replicas(List<Integer> nodes) {}

    /** An element of a group's offsets. */
    record Offset(TopicPartition partition, OffsetBackup offset) {}

    /** The credentials of a SCRAM user. */
    record Iterations(Map<String, Integer> byMechanism) {}

    private ContentReader() {}

    static Replicas replicas(JsonTree replicas) {
        return new Replicas(List.copyOf(replicas.list(JsonTree::integer)));
    }

    static Iterations iterations(JsonTree user) {
        return new Iterations(user.fields(JsonTree::integer));
    }

    static Map<Integer, Optional<String>> racks(JsonTree brokers) {
        return brokers.fields(Integer::valueOf, "a node id", broker -> broker.optional("rack", JsonTree::text));
    }

    static TopicBackup topic(JsonTree topic) {
        Map<String, List<Integer>> byIndex = topic.get("partitions")
                .fields(replicas -> replicas.valueAs(Replicas.class).nodes());
        List<List<Integer>> inOrder = new ArrayList<>();
        for (int index = 0; index < byIndex.size(); index++) {
            List<Integer> replicas = byIndex.get(String.valueOf(index));
            if (replicas == null) {
                throw new IllegalArgumentException(topic.path() + ".partitions has no partition " + index);
            }
            inOrder.add(replicas);
        }
        return new TopicBackup(topic.get("id").parse(Uuid::fromString, "a topic id"), inOrder);
    }

    static ConfigBackup configs(JsonTree configs) {
        Map<String, String> values = new HashMap<>();
        Set<String> redacted = new TreeSet<>();
        configs.fields(Function.identity()).forEach((key, value) -> {
            if (value.isObject()) {
                // An object stands for a sensitive value. This call only checks that it has the expected field.
                value.get(ContentWriter.REDACTED).text();
                redacted.add(key);
            } else {
                values.put(key, value.text());
            }
        });
        return new ConfigBackup(values, redacted);
    }

    static GroupBackup group(JsonTree group) {

        var offsets = BackupReader.section(group.get("offsets"), ContentReader::offsets);
        return new GroupBackup(
                group.get("type").text(), group.get("state").parse(GroupPhase::parse, "a group state"), offsets);
    }

    private static Map<TopicPartition, OffsetBackup> offsets(JsonTree offsets) {
        Map<TopicPartition, OffsetBackup> all = new HashMap<>();
        for (Offset one : offsets.list(element -> element.valueAs(Offset.class))) {
            if (all.put(one.partition(), one.offset()) != null) {
                throw new IllegalArgumentException(
                        offsets.path() + ".[" + all.size() + "] is a duplicate entry for " + one.partition());
            }
        }
        return all;
    }

    static Offset offset(JsonTree one) {
        TopicPartition partition =
                new TopicPartition(one.get("topic").text(), one.get("partition").integer());
        CommittedOffset commit = new CommittedOffset(
                one.get("offset").number(),
                one.optional("leaderEpoch", JsonTree::integer),
                one.get("metadata").text());
        Optional<LogRange> log = one.optional("logStart", JsonTree::number)
                .map(start -> new LogRange(start, one.get("logEnd").number()));
        Optional<Instant> time = one.optional("recordTime", at -> at.parse(Instant::parse, "a timestamp"));
        return new Offset(
                partition,
                new OffsetBackup(
                        commit,
                        time,
                        log,
                        one.optional(ContentWriter.MARKER_CHECK, JsonTree::text).isPresent()));
    }

    static AclBinding acl(JsonTree acl) {
        return new AclBinding(
                new ResourcePattern(
                        acl.get("resourceType").parse(ResourceType::valueOf, "a resource type"),
                        acl.get("resource").text(),
                        acl.get("patternType").parse(PatternType::valueOf, "a pattern type")),
                new AccessControlEntry(
                        acl.get("principal").text(),
                        acl.get("host").text(),
                        acl.get("operation").parse(AclOperation::valueOf, "an operation"),
                        acl.get("permission").parse(AclPermissionType::valueOf, "a permission")));
    }

    static QuotaBackup quota(JsonTree quota) {
        return new QuotaBackup(
                quota.get("entity").fields(name -> name.mapIfPresent(JsonTree::text)),
                quota.get("limits").fields(JsonTree::decimal));
    }
}
