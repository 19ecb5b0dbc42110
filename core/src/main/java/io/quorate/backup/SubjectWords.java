// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup;

import io.quorate.problem.Subject;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * The form in which {@link StoredGaps} stores a subject that its text does not identify: the type, and then the components, as in
 * {@code ["part", "configs", "of", "topic", "orders"]}.
 */
final class SubjectWords {
    private SubjectWords() {}

    static List<String> of(Subject subject) {
        return switch (subject) {
            case Subject.Cluster _ -> List.of("cluster");
            case Subject.Broker(int nodeId) -> List.of("broker", String.valueOf(nodeId));
            case Subject.Topic(String name) -> List.of("topic", name);
            case Subject.Partition(TopicPartition name) ->
                List.of("partition", name.topic(), String.valueOf(name.partition()));
            case Subject.Part(String name, String preposition, Subject whole) ->
                followedBy(whole, "part", name, preposition);
            case Subject.Group(String groupId) -> List.of("group", groupId);
            case Subject.GroupOffset(String groupId, TopicPartition partition) ->
                List.of("groupOffset", groupId, partition.topic(), String.valueOf(partition.partition()));
            case Subject.Config(Subject owner, String key) -> followedBy(owner, "config", key);
            case Subject.Principal(String name) -> List.of("principal", name);
            case Subject.Quota(String entity) -> List.of("quota", entity);
            case Subject.Acl(String rule) -> List.of("acl", rule);
            case Subject.AclResource(String pattern) -> List.of("aclResource", pattern);
            case Subject.Other(String text) -> List.of("other", text);
        };
    }

    private static List<String> followedBy(Subject last, String... words) {
        return Stream.concat(Stream.of(words), of(last).stream()).toList();
    }

    static Subject toSubject(List<String> words) {
        try {
            return next(words.iterator());
        } catch (NoSuchElementException e) {
            throw new IllegalArgumentException("the typedSubject " + words + " of a gap is incomplete", e);
        }
    }

    private static Subject next(Iterator<String> words) {
        String type = words.next();
        return switch (type) {
            case "cluster" -> new Subject.Cluster();
            case "broker" -> new Subject.Broker(Integer.parseInt(words.next()));
            case "topic" -> new Subject.Topic(words.next());
            case "partition" -> new Subject.Partition(nextPartition(words));
            case "part" -> new Subject.Part(words.next(), words.next(), next(words));
            case "group" -> new Subject.Group(words.next());
            case "groupOffset" -> new Subject.GroupOffset(words.next(), nextPartition(words));
            case "config" -> {
                String key = words.next();
                yield new Subject.Config(next(words), key);
            }
            case "principal" -> new Subject.Principal(words.next());
            case "quota" -> new Subject.Quota(words.next());
            case "acl" -> new Subject.Acl(words.next());
            case "aclResource" -> new Subject.AclResource(words.next());
            case "other" -> new Subject.Other(words.next());
            default -> throw new IllegalArgumentException("the typedSubject of a gap has the unknown type " + type);
        };
    }

    private static TopicPartition nextPartition(Iterator<String> words) {
        return new TopicPartition(words.next(), Integer.parseInt(words.next()));
    }
}
