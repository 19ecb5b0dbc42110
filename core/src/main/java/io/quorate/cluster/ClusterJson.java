// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import static io.quorate.internal.json.JsonWriter.object;

import io.quorate.internal.json.JsonWriter;
import java.util.AbstractList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/** Writes a {@link ClusterState} as {@code docs/json.md} describes it. */
final class ClusterJson {
    private ClusterJson() {}

    static String of(ClusterState state) {
        TopicVisibility visibility = state.topicVisibility();
        Map<String, Object> json = object("clusterId", state.clusterId(), "observedAt", state.observedAt());
        json.put("brokers", section(state.brokers(), all -> each(all, ClusterJson::broker)));
        json.put("quorum", section(state.quorum(), ClusterJson::quorum));
        json.put("features", section(state.features(), ClusterJson::features));
        json.put("topics", section(state.topics(), all -> sorted(all, ClusterJson::topic)));
        json.put(
                "topicVisibility",
                object(
                        "status", visibility.status(),
                        "hiddenTopics", new TreeSet<>(visibility.hiddenTopics()),
                        "gap", visibility.gap().map(ClusterJson::gap)));
        json.put("topicConfigs", section(state.topicConfigs(), all -> sorted(all, ClusterJson::configs)));
        json.put("brokerConfigs", section(state.brokerConfigs(), all -> sorted(all, ClusterJson::configs)));
        json.put("clusterDefaults", section(state.clusterDefaults(), ClusterJson::configs));
        json.put("reassignments", section(state.reassignments(), all -> each(all, ClusterJson::reassignment)));
        json.put("logDirs", section(state.logDirs(), all -> sorted(all, dirs -> each(dirs, ClusterJson::logDir))));
        json.put("claims", section(state.claims(), all -> each(all, ClusterJson::claim)));
        return JsonWriter.lines(json);
    }

    // JsonParts writes sections and gaps in the same way, but depends on this package.
    private static <T> Object section(Observed<T> section, Function<T, Object> value) {
        return object(
                "complete",
                section.isComplete(),
                "gaps",
                each(section.gaps(), ClusterJson::gap),
                "value",
                section.value().map(value));
    }

    private static Object gap(Gap gap) {
        return object("subject", gap.subject().text(), "kind", gap.category(), "cause", gap.cause());
    }

    private static Object claim(Claim claim) {
        return object(
                "id", claim.id(),
                "nodes", claim.nodes(),
                "role", claim.role(),
                "holder", claim.holder(),
                "purpose", claim.purpose(),
                "expires", claim.expires());
    }

    private static Object broker(Broker broker) {
        return object(
                "id", broker.nodeId(),
                "host", broker.endpoint().host(),
                "port", broker.endpoint().port(),
                "rack", Optional.ofNullable(broker.rack()),
                "fenced", broker.fenced());
    }

    private static Object quorum(MetadataQuorum quorum) {
        return object(
                "leader", quorum.leadership().leaderId(),
                "epoch", quorum.leadership().epoch(),
                "highWatermark", quorum.leadership().highWatermark(),
                "voters", each(quorum.voters(), ClusterJson::replica),
                "observers", each(quorum.observers(), ClusterJson::replica),
                "endpoints",
                        sorted(quorum.endpoints(), all -> each(all, one -> one.listener() + "://" + one.endpoint())));
    }

    private static Object replica(QuorumReplica replica) {
        return object(
                "id", replica.nodeId(),
                "directoryId", replica.directoryId(),
                "logEndOffset", replica.progress().logEndOffset(),
                "lastFetchedAt", replica.progress().lastFetchedAt(),
                "lastCaughtUpAt", replica.progress().lastCaughtUpAt());
    }

    private static Object features(ClusterFeatures features) {
        return object(
                "finalized",
                new TreeMap<>(features.finalized()),
                "supported",
                sorted(features.supported(), range -> object("min", range.min(), "max", range.max())));
    }

    private static Object topic(Topic topic) {
        return object(
                "id", topic.id(),
                "internal", topic.isInternal(),
                "gap", topic.replicaGap().map(ClusterJson::gap),
                "partitions", each(topic.partitions(), ClusterJson::partition));
    }

    private static Object partition(Partition partition) {
        return object(
                "partition", partition.index(),
                "leader", partition.leader(),
                "replicas", partition.replicas(),
                "isr", partition.isr(),
                "elr", partition.elr(),
                "lastKnownElr", partition.lastKnownElr());
    }

    private static Object configs(ConfigSet configs) {
        return sorted(
                configs.values(),
                value -> value.isHidden()
                        ? object("hidden", true, "source", value.source())
                        : object("value", value.value(), "source", value.source()));
    }

    private static Object reassignment(OngoingReassignment move) {
        return object(
                "topic", move.partition().topic(),
                "partition", move.partition().partition(),
                "replicas", move.replicas(),
                "adding", move.adding(),
                "removing", move.removing());
    }

    private static Object logDir(LogDir dir) {
        Map<String, Map<Integer, Long>> sizes = new TreeMap<>();
        dir.sizes()
                .forEach((name, bytes) -> sizes.computeIfAbsent(name.topic(), _ -> new TreeMap<>())
                        .put(name.partition(), bytes));
        return object(
                "path", dir.path(),
                "problem", dir.problem(),
                "totalBytes", dir.space().map(LogDir.Space::totalBytes),
                "usableBytes", dir.space().map(LogDir.Space::usableBytes),
                "cordoned", dir.cordoned(),
                "sizes", sizes);
    }

    /** A view: a large cluster's partitions are turned into objects one at a time, while they are written. */
    private static <T> List<Object> each(List<T> elements, Function<T, Object> json) {
        return new AbstractList<>() {
            @Override
            public Object get(int index) {
                return json.apply(elements.get(index));
            }

            @Override
            public int size() {
                return elements.size();
            }
        };
    }

    private static <K extends Comparable<K>, T> Map<K, Object> sorted(Map<K, T> values, Function<T, Object> json) {
        Map<K, Object> sorted = new TreeMap<>();
        values.forEach((key, value) -> sorted.put(key, json.apply(value)));
        return sorted;
    }
}
