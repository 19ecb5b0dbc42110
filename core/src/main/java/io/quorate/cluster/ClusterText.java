// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/** Formats {@link ClusterState#describe()}: a line for each requested section, followed by that section's gaps. */
final class ClusterText {

    private final ClusterState state;
    private final List<String> lines = new ArrayList<>();

    private ClusterText(ClusterState state) {
        this.state = state;
    }

    static String of(ClusterState state) {
        ClusterText text = new ClusterText(state);
        text.lines.add("Cluster " + state.clusterId() + " at " + state.observedAt());
        text.addSection("brokers", state.brokers(), text::brokers);
        text.addSection("controllers", state.quorum(), ClusterText::quorum);
        text.addSection("features", state.features(), ClusterText::features);
        text.addSection("topics", state.topics(), text::topics);
        state.topicVisibility()
                .gap()
                .filter(gap -> gap.category() != Gap.Category.NOT_ASKED)
                .ifPresent(gap -> text.lines.add("    " + gap.cause()));
        text.addSection("topic configs", state.topicConfigs(), configs -> "for " + Text.count(configs.size(), "topic"));
        text.addSection(
                "broker configs",
                state.brokerConfigs(),
                configs -> "for " + Text.count(configs.size(), "broker") + " " + parenthesizedList(configs.keySet()));
        text.addSection(
                "cluster-wide defaults",
                state.clusterDefaults(),
                defaults -> defaults.values().size() + " set");
        text.addSection("reassignments", state.reassignments(), ClusterText::reassignments);
        text.addSection("log dirs", state.logDirs(), ClusterText::logDirs);
        if (state.usesClaims()) {
            text.addSection("claims", state.claims(), all -> all.isEmpty() ? "none" : Text.clauses(all, 5));
        }
        return Lines.join(text.lines);
    }

    private <T> void addSection(String name, Observed<T> section, Function<T, String> words) {
        List<Gap> gaps = section.gaps().stream()
                .filter(gap -> gap.category() != Gap.Category.NOT_ASKED)
                .toList();
        if (section.value().isPresent() || !gaps.isEmpty()) {
            lines.add("  " + name + ": " + section.value().map(words).orElse("unknown"));
        }
        lines.addAll(Text.lines(
                gaps.stream().map(gap -> "could not read " + gap.describe()).toList(), 5, "    "));
    }

    private String brokers(List<Broker> brokers) {
        Set<Integer> online = state.onlineBrokers();
        Set<Integer> fenced = new TreeSet<>();
        Set<String> racks = new TreeSet<>();
        for (Broker broker : brokers) {
            if (broker.fenced()) {
                fenced.add(broker.nodeId());
            }
            racks.add(broker.rack() == null ? "none" : broker.rack());
        }
        return online.size() + " online " + parenthesizedList(online)
                + (fenced.isEmpty() ? "" : ", fenced " + parenthesizedList(fenced)) + ", racks "
                + parenthesizedList(racks);
    }

    private static String quorum(MetadataQuorum quorum) {
        return Text.count(quorum.voters().size(), "voter") + " "
                + parenthesizedList(quorum.voters().stream()
                        .map(QuorumReplica::nodeId)
                        .sorted()
                        .toList())
                + (quorum.leadership().leaderId() < 0
                        ? ", no leader"
                        : ", leader " + quorum.leadership().leaderId())
                + quorum.replacedVoters().stream()
                        .map(voter -> "; " + voter.describe())
                        .collect(Collectors.joining());
    }

    private static String features(ClusterFeatures features) {
        return features.finalized().entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(Object::toString)
                .collect(Collectors.joining(", "));
    }

    private String topics(Map<String, Topic> topics) {
        long replicas = 0;
        int partitions = 0;
        List<TopicPartition> offline = new ArrayList<>();
        List<TopicPartition> underMinIsr = new ArrayList<>();
        List<TopicPartition> underReplicated = new ArrayList<>();
        for (Topic topic : topics.values()) {
            partitions += topic.partitionCount();
            for (int index = 0; index < topic.partitionCount(); index++) {
                int factor = topic.replicationFactor(index);
                int inSync = topic.inSyncCount(index);
                int leader = topic.leader(index);
                replicas += factor;
                if (leader == Partition.NO_LEADER) {
                    offline.add(topic.topicPartition(index));
                } else if (inSync
                        < state.minIsr()
                                .required(
                                        topic,
                                        index,
                                        state.minIsr().of(topic.name(), leader).orElse(0))) {
                    underMinIsr.add(topic.topicPartition(index));
                } else if (inSync < topic.targetReplicationFactor(index)) {
                    underReplicated.add(topic.topicPartition(index));
                }
            }
        }

        return Text.count(topics.size(), "topic") + ", " + Text.count(partitions, "partition") + ", "
                + (state.replicaGap().isPresent() ? "replicas not reported" : Text.count(replicas, "replica"))
                + problemClause("without a leader", offline)
                + problemClause("under min.insync.replicas", underMinIsr)
                + problemClause("under-replicated", underReplicated);
    }

    private static String problemClause(String what, List<TopicPartition> partitions) {
        return partitions.isEmpty() ? "" : "; " + partitions.size() + " " + what + " " + parenthesizedList(partitions);
    }

    private static String reassignments(List<OngoingReassignment> ongoing) {
        return ongoing.size() + " in progress"
                + (ongoing.isEmpty()
                        ? ""
                        : " "
                                + parenthesizedList(ongoing.stream()
                                        .map(OngoingReassignment::partition)
                                        .toList()));
    }

    private static String logDirs(Map<Integer, List<LogDir>> byBroker) {
        List<LogDir> all = byBroker.values().stream().flatMap(List::stream).toList();
        long bytes = all.stream()
                .flatMap(dir -> dir.sizes().values().stream())
                .mapToLong(Long::longValue)
                .sum();
        long failed = all.stream().filter(dir -> dir.problem().isPresent()).count();
        long cordoned = all.stream().filter(LogDir::cordoned).count();
        return all.size() + " on " + Text.count(byBroker.size(), "broker") + " with " + Text.bytesWithOneDecimal(bytes)
                + (failed == 0 ? "" : ", " + failed + " failed")
                + (cordoned == 0 ? "" : ", " + cordoned + " cordoned");
    }

    private static String parenthesizedList(Collection<?> all) {
        return "(" + Text.list(all) + ")";
    }
}
