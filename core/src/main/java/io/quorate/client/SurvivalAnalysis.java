// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Topic;
import io.quorate.internal.config.EffectiveConfigs;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Builds the {@link Survival} of an audit report: the failures that the client tolerates, and those that it does not. It runs after the
 * rules, because their findings show whether the client starts at all.
 */
final class SurvivalAnalysis {
    private static final String IF_DURABLE = ", if topics have 3 replicas and min.insync.replicas=2";

    private final List<String> survives = new ArrayList<>();
    private final List<String> suffers = new ArrayList<>();

    private SurvivalAnalysis() {}

    static Survival of(AuditContext context, FileOmissions omissions) {
        SurvivalAnalysis analysis = new SurvivalAnalysis();
        EffectiveConfig config = context.config();
        // No constructor of Kafka checks the settings of Streams here, so its refusals also come from other rules.
        boolean starts = context.findings().stream()
                .filter(finding -> finding.severity() == Severity.ERROR)
                .noneMatch(finding -> finding.rule().startsWith("R")
                        || (config.role() == ClientRole.STREAMS && StreamsRules.preventsStart(finding, config)));
        if (!starts) {
            return new Survival(List.of(), List.of("any use: the client fails to start with these settings"));
        }
        switch (config.role()) {
            case PRODUCER -> analysis.assessProducer(context, config, limit(config, isTransactional(config)));
            case CONSUMER -> analysis.assessConsumer(config);
            case ADMIN -> analysis.assessAdmin(config);
            case STREAMS -> analysis.assessStreams(context, config);
        }
        List<String> sources = omissions.sourcesOfAnySetting();
        if (!sources.isEmpty()) {
            analysis.survives.clear();
            analysis.suffers.addFirst("any failure: what the client survives depends on " + Text.list(sources)
                    + ", which the audit did not read");
        }
        return new Survival(analysis.survives, analysis.suffers);
    }

    private void assessProducer(AuditContext context, EffectiveConfig config, OutageLimit limit) {
        if (config.isUnread(ProducerRules.ACKS)) {
            suffers.add(dependsOn("the loss of a leader: whether acknowledged records survive", ProducerRules.ACKS));
        } else if (ProducerRules.hasAcksAll(config)) {
            assessLeaderLoss(context);
            assessOutage(config, limit);
        } else {
            suffers.add("the loss of a leader: with acks=" + config.text(ProducerRules.ACKS)
                    + " acknowledged records may be lost");
        }
        Optional<String> unread = Stream.of(ProducerRules.ACKS, ProducerRules.IDEMPOTENCE, ProducerRules.RETRIES)
                .filter(config::isUnread)
                .findFirst();
        if (unread.isPresent()) {
            suffers.add(dependsOn("lost acknowledgements: whether a retry writes a record twice", unread.get()));
        } else if (ProducerRules.isIdempotent(config)) {
            survives.add("lost acknowledgements: retries neither duplicate nor reorder records");
        } else if (config.number(ProducerRules.RETRIES) == 0) {
            suffers.add("lost acknowledgements: a record is reported as failed although it was written");
        } else {
            suffers.add("lost acknowledgements: a retry may write a record twice");
        }
        assessHungBroker(config);
        if (!isTransactional(config) && !context.isEmbedded()) {
            suffers.add(
                    "a crash of the producer: buffered records are lost, and records that are sent again are duplicated");
        }
    }

    private static boolean isTransactional(EffectiveConfig config) {
        return config.isUnresolved(ProducerRules.TRANSACTIONAL_ID)
                || !config.text(ProducerRules.TRANSACTIONAL_ID).isEmpty();
    }

    private static OutageLimit limit(EffectiveConfig config, boolean transactional) {
        return transactional ? OutageLimit.ofTransactions(config) : OutageLimit.of(config);
    }

    private void assessOutage(EffectiveConfig config, OutageLimit limit) {
        Optional<String> unknown = OutageLimit.unknownSetting(config);
        if (unknown.isPresent()) {
            suffers.add(dependsOn("an outage: how long records wait", unknown.get()));
            return;
        }
        String setting = limit.key() + "=" + config.number(limit.key());
        if (limit.millis() == 0) {
            suffers.add("any outage: with " + setting + " records can fail immediately, with an error to the callback");
            return;
        }
        survives.add("an outage of up to " + duration(limit.millis()) + " (limited by " + setting
                + (limit.key().equals(ProducerRules.TRANSACTION) ? ", less the age of the open transaction" : "")
                + "): records are buffered and sent afterwards; in a longer outage they can fail, with an error to"
                + " the callback");
        suffers.add("an outage that fills buffer.memory=" + config.shown("buffer.memory")
                + ", or prevents fetching metadata for a new topic: send() blocks, and fails after max.block.ms="
                + seconds(config, OutageLimit.MAX_BLOCK));
    }

    private void assessHungBroker(EffectiveConfig config) {
        suffers.add("a hung broker: its partitions stall for about request.timeout.ms="
                + seconds(config, ProducerRules.REQUEST) + ", and at least until they have a new leader");
    }

    /** With acks=all the topics decide what the loss of a leader costs. */
    private void assessLeaderLoss(AuditContext context) {
        String kept = "the loss of a leader: acknowledged records are on every in-sync replica";
        ClusterState cluster = context.audit()
                .cluster()
                .filter(state -> state.topics().value().isPresent())
                .orElse(null);
        if (cluster == null) {
            survives.add(kept + IF_DURABLE);
            return;
        }
        boolean named = context.audit().topics().isPresent();
        Set<String> topics = context.audit().topics().orElseGet(() -> ServerRules.userTopics(cluster));
        Optional<String> fragile =
                topics.stream().filter(topic -> canLoseRecords(cluster, topic)).min(String::compareTo);
        int tolerableLosses = topics.stream()
                .mapToInt(topic -> tolerableBrokerLosses(cluster, topic))
                .min()
                .orElse(-1);
        // A negative number of tolerable losses means unknown. The claim is then conditional, as it is if topics may be
        // hidden.
        if (fragile.isPresent()) {
            suffers.add(
                    "the loss of a leader: topic " + fragile.get() + " can lose acknowledged records, because it has"
                            + " one replica, min.insync.replicas=1 or unclean leader election");
        } else if (tolerableLosses < 0
                || (!named && ClientTopicRules.visibilityGap(cluster).isPresent())) {
            survives.add(kept + IF_DURABLE);
        } else if (tolerableLosses == 0) {
            survives.add(kept);
            suffers.add("the loss of a broker: writes stop, because min.insync.replicas requires every replica");
        } else {
            survives.add(kept + "; its topics stay writable after losing " + Text.count(tolerableLosses, "broker"));
        }
    }

    private static boolean canLoseRecords(ClusterState cluster, String name) {
        Topic topic = cluster.topic(name).orElse(null);
        if (topic == null || topic.replicaGap().isPresent()) {
            return false;
        }
        return ClientTopicRules.smallestReplicationFactor(topic) == 1
                || cluster.minInSyncReplicas(name).orElse(2) < 2
                || EffectiveConfigs.of(cluster, name).allowsUncleanElection();
    }

    /** Returns how many brokers the topic can lose and still accept writes with {@code acks=all}; -1 if that is unknown. */
    private static int tolerableBrokerLosses(ClusterState cluster, String name) {
        OptionalInt minIsr = cluster.minInSyncReplicas(name);
        Optional<Topic> topic = cluster.topic(name);
        if (minIsr.isEmpty() || topic.isEmpty() || topic.get().replicaGap().isPresent()) {
            return -1;
        }
        int replicas = ClientTopicRules.smallestReplicationFactor(topic.get());
        return Math.max(0, replicas - Math.min(minIsr.getAsInt(), replicas));
    }

    private void assessConsumer(EffectiveConfig config) {
        survives.add(
                ConsumerRules.hasGroup(config)
                        ? "the loss of a leader or of the group coordinator: it resumes from its position, if the"
                                + " topics and __consumer_offsets have other in-sync replicas"
                        : "the loss of a leader: it resumes from its position, if the topics have other in-sync replicas");
        if (ConsumerRules.autoCommits(config)) {
            suffers.add("a crash of the consumer: records that were polled and handed to other threads may be"
                    + " skipped, and others are redelivered");
        } else if (ConsumerRules.hasGroup(config)) {
            survives.add("a crash of the consumer: no record is skipped if it commits after processing; records since"
                    + " the last commit are redelivered");
        }
        if (config.text("auto.offset.reset").equalsIgnoreCase("latest")) {
            suffers.add(
                    "a crash before the first commit, or the loss of its committed offsets (offsets.retention.minutes, a"
                            + " deleted group): it starts at the end and skips earlier records");
        }
        String silence = ConsumerRules.isClassic(config)
                ? "session.timeout.ms=" + seconds(config, "session.timeout.ms")
                : "the brokers' group.consumer.session.timeout.ms (45 s by default)";
        suffers.add("a dead group member: its partitions stall for " + silence);
        assessHungBroker(config);
    }

    private void assessAdmin(EffectiveConfig config) {
        survives.add("the loss of a broker: calls go to other brokers, each for at most default.api.timeout.ms="
                + seconds(config, "default.api.timeout.ms"));
        if (config.areKnown(ProducerRules.REQUEST, "default.api.timeout.ms")
                && config.number(ProducerRules.REQUEST) >= config.number("default.api.timeout.ms")) {
            suffers.add("a hung broker: a call to it fails, because request.timeout.ms leaves no time for a retry");
        }
        suffers.add(
                config.list("bootstrap.controllers").isEmpty()
                        ? "the loss of all brokers: it cannot reach the controllers without bootstrap.controllers"
                        : "the loss of the quorum's majority: nothing can be changed");
    }

    private void assessStreams(AuditContext context, EffectiveConfig config) {
        AuditContext producer = context.forEmbeddedClient(StreamsClients.producer(config), "producer.");
        assessProducer(producer, producer.config(), limit(producer.config(), StreamsClients.isExactlyOnce(config)));
        if (StreamsRules.hasStandbys(context)) {
            survives.add("the loss of an instance: a standby has its state, if another instance is running");
        } else if (StreamsRules.brokersAssignStandbys(config)) {
            suffers.add(
                    "the loss of an instance, unless the group's config enables standbys: another instance must first"
                            + " restore its state from the changelog");
        } else {
            suffers.add("the loss of an instance: another instance must first restore its state from the changelog");
        }
        if (!StreamsClients.isExactlyOnce(config)) {
            suffers.add("a crash of an instance: records since the last commit are processed again");
        } else if (StreamsClients.consumer(config)
                .text(StreamsClients.ISOLATION)
                .equals("read_committed")) {
            survives.add("any crash of an instance: read_committed consumers see each result exactly once");
        } else {
            suffers.add("a crash of an instance: unless main.consumer.isolation.level is read_committed, records of"
                    + " aborted transactions are processed too");
        }
    }

    private static String seconds(EffectiveConfig config, String key) {
        return config.areKnown(key) ? duration(config.number(key)) : config.shown(key);
    }

    private static String dependsOn(String question, String key) {
        return question + " depends on " + key + ", which is resolved at run time";
    }

    /** Rounds down, so that the report never overstates the outage that a client survives. */
    private static String duration(long millis) {
        return millis < 1_000 ? millis + " ms" : millis / 1_000 + " s";
    }
}
