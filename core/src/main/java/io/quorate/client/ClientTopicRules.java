// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Topic;
import io.quorate.internal.config.EffectiveConfigs;
import io.quorate.internal.text.Text;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Rules for the client's topics: whether they are as durable as {@code acks=all} implies (P10), and whether the producer's buffer holds a
 * batch for each partition (P09).
 */
final class ClientTopicRules {

    private static final String OFFSETS = "__consumer_offsets";
    private static final String TRANSACTIONS = "__transaction_state";

    /** What can be wrong with a topic, in the order of harm. */
    private enum Flaw {
        MISSING("not found", "Create what is missing, or correct the name"),
        REPLICATION(
                "fewer than 3 replicas, so losing one broker can lose data or stop writes",
                "Raise the replication factor to 3 with a reassignment"),
        MIN_ISR(
                "min.insync.replicas is below 2, so acks=all is acknowledged by the leader alone",
                "Set min.insync.replicas=2 only once a topic has 3 in-sync replicas; with fewer, that can stop writes"),
        ALL_NEEDED(
                "min.insync.replicas is at or above the replication factor, so losing one broker stops writes",
                "With at least 3 replicas, set min.insync.replicas one below their number; otherwise add replicas first"),
        UNCLEAN(
                "unclean leader election is enabled, which can discard acknowledged records",
                "Set unclean.leader.election.enable=false"),
        TOO_SMALL(
                "records as large as max.request.size are rejected, because max.message.bytes is lower",
                "Lower max.request.size, or raise max.message.bytes"),
        HIDDEN(
                "could not be checked: not listed, and possibly hidden from this principal",
                "Grant the observing principal DESCRIBE; if it already has that, create what is missing"),
        UNREPORTED(
                "could not be checked for durability: the cluster does not report replicas or min.insync.replicas",
                "Check what the service guarantees"),
        UNREAD(
                "could not be checked: the topic configs were not read",
                "Grant the observing principal DESCRIBE_CONFIGS, or check manually");

        private final String reason;
        private final String fix;

        Flaw(String reason, String fix) {
            this.reason = reason;
            this.fix = fix;
        }
    }

    private ClientTopicRules() {}

    static void check(AuditContext context, ClusterState cluster) {
        if (cluster.topics().value().isEmpty()) {
            ServerRules.reportUnchecked(
                    context, "topics", cluster.topics().gaps().getFirst().describe());
            return;
        }
        boolean writes = context.config().role() == ClientRole.PRODUCER
                || context.config().role() == ClientRole.STREAMS;
        boolean named = context.audit().topics().isPresent();
        Set<String> topics = context.audit().topics().orElseGet(() -> ServerRules.userTopics(cluster));
        Map<Flaw, Set<String>> flaws = new EnumMap<>(Flaw.class);
        if (writes && !named) {
            visibilityGap(cluster)
                    .ifPresent(gap ->
                            ServerRules.reportUnchecked(context, gap.subject().text(), gap.cause()));
        }
        if (writes || named) {
            topics.forEach(topic -> addTopicFlaws(context, cluster, topic, flaws));
        }
        usedInternalTopics(context).forEach(topic -> {
            if (cluster.topic(topic).isPresent()) {
                addTopicFlaws(context, cluster, topic, flaws);
            }
        });
        boolean severe = named || context.goal().forbidsLoss();
        flaws.forEach((flaw, names) -> context.reportObservation(
                "P10",
                severity(flaw, severe, writes),
                Text.plural(names.size(), "topic ", "topics ") + Text.list(names),
                flaw.reason,
                flaw.fix));
        for (Flaw unchecked : List.of(Flaw.HIDDEN, Flaw.UNREPORTED, Flaw.UNREAD)) {
            flaws.getOrDefault(unchecked, Set.of()).forEach(topic -> context.addUnread("topic " + topic));
        }
        if (named && context.config().role() == ClientRole.PRODUCER) {
            checkBufferMemory(context, cluster, topics);
        }
    }

    private static List<String> usedInternalTopics(AuditContext context) {
        EffectiveConfig config = context.config();
        return switch (config.role()) {
            case PRODUCER -> config.text(ProducerRules.TRANSACTIONAL_ID).isEmpty() ? List.of() : List.of(TRANSACTIONS);
            case CONSUMER -> ConsumerRules.hasGroup(config) ? List.of(OFFSETS) : List.of();
            case STREAMS -> StreamsClients.isExactlyOnce(config) ? List.of(OFFSETS, TRANSACTIONS) : List.of(OFFSETS);
            case ADMIN -> List.of();
        };
    }

    private static Severity severity(Flaw flaw, boolean severe, boolean writes) {
        if (flaw == Flaw.UNREPORTED) {
            return Severity.INFO;
        }
        // A flaw is only a warning if it could not be verified, or if no topics were named and the goal allows loss.
        // For a client that does not write, only a missing topic can be an error.
        return flaw == Flaw.UNREAD || flaw == Flaw.HIDDEN || !severe || (!writes && flaw != Flaw.MISSING)
                ? Severity.WARNING
                : Severity.ERROR;
    }

    private static void addTopicFlaws(
            AuditContext context, ClusterState cluster, String name, Map<Flaw, Set<String>> flaws) {
        Topic topic = cluster.topic(name).orElse(null);
        if (topic == null) {
            // The topic may be missing, hidden from this principal, or in a part of the listing that was not read.
            add(flaws, flawOfUnlistedTopic(cluster, name), name);
            return;
        }
        int replication = smallestReplicationFactor(topic);
        if (topic.replicaGap().isPresent()) {
            add(flaws, Flaw.UNREPORTED, name);
        } else if (replication < 3) {
            add(flaws, Flaw.REPLICATION, name);
        }
        ConfigSet configs = ServerRules.configs(cluster, name);
        OptionalInt minIsr = configs.intValue("min.insync.replicas");
        if (minIsr.isEmpty()) {
            add(flaws, isMinIsrUnreported(cluster, name) ? Flaw.UNREPORTED : Flaw.UNREAD, name);
        }
        // Kafka writes its internal topics with acks=all too. Of those, only __consumer_offsets is exempt from this
        // check.
        if (minIsr.isPresent() && minIsr.getAsInt() < 2 && !name.equals(OFFSETS)) {
            add(flaws, Flaw.MIN_ISR, name);
        }
        if (replication > 0 && minIsr.orElse(0) > 1 && minIsr.getAsInt() >= replication) {
            add(flaws, Flaw.ALL_NEEDED, name);
        }
        if (EffectiveConfigs.of(configs).allowsUncleanElection()) {
            add(flaws, Flaw.UNCLEAN, name);
        }
        OptionalInt largest = configs.intValue("max.message.bytes");
        if (context.config().role() == ClientRole.PRODUCER
                && largest.isPresent()
                && context.config().areKnown("max.request.size")
                && context.config().number("max.request.size") > largest.getAsInt()
                && !topic.isInternal()) {
            add(flaws, Flaw.TOO_SMALL, name);
        }
    }

    private static void add(Map<Flaw, Set<String>> flaws, Flaw flaw, String topic) {
        flaws.computeIfAbsent(flaw, _ -> new TreeSet<>()).add(topic);
    }

    private static void checkBufferMemory(AuditContext context, ClusterState cluster, Set<String> topics) {
        long partitions = topics.stream()
                .mapToLong(
                        name -> cluster.topic(name).map(Topic::partitionCount).orElse(0))
                .sum();
        long batch = context.config().number("batch.size");
        if (context.config().areKnown("batch.size")
                && batch * partitions > context.config().number("buffer.memory")) {
            context.report(
                    "P09",
                    Severity.WARNING,
                    "buffer.memory",
                    "a batch of batch.size=" + batch + " for each of " + Text.count(partitions, "partition")
                            + " does not fit, so send() blocks while others wait",
                    "Use at least " + batch * partitions);
        }
    }

    private static Flaw flawOfUnlistedTopic(ClusterState cluster, String name) {
        Set<String> hidden = cluster.topicVisibility().hiddenTopics();
        // If the hidden topics are known by name, that list decides. Otherwise any doubt about the listing counts.
        if (hidden.isEmpty() ? visibilityGap(cluster).isPresent() : hidden.contains(name)) {
            return Flaw.HIDDEN;
        }
        return cluster.topics().isComplete() ? Flaw.MISSING : Flaw.UNREAD;
    }

    static int smallestReplicationFactor(Topic topic) {
        return IntStream.range(0, topic.partitionCount())
                .map(topic::replicationFactor)
                .min()
                .orElse(0);
    }

    /** Returns why the listing may hide topics. A visibility check that was not requested ({@code NOT_ASKED}) does not count. */
    static Optional<Gap> visibilityGap(ClusterState cluster) {
        return cluster.topicVisibility().gap().filter(gap -> gap.category() != Gap.Category.NOT_ASKED);
    }

    private static boolean isMinIsrUnreported(ClusterState cluster, String name) {
        return cluster.minIsr().unreported(name).isPresent()
                || cluster.topicConfigs().gaps().stream().anyMatch(gap -> gap.category() == Gap.Category.UNSUPPORTED);
    }
}
