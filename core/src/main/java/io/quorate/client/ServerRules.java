// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The rules that need the cluster's state: C01 (racks), P07, G09, G11, S01, and those of {@link ClientTopicRules}. They run only if the
 * audit was given a state. P10 reports a rule that could not be checked.
 */
final class ServerRules {
    private ServerRules() {}

    static void check(AuditContext context, ClusterState cluster) {
        checkBootstrapRacks(context, cluster);
        switch (context.config().role()) {
            case PRODUCER -> {
                if (!context.config().text(ProducerRules.TRANSACTIONAL_ID).isEmpty()) {
                    checkTransactionTimeout(context, cluster);
                }
            }
            case CONSUMER -> {
                checkGroupProtocol(context, cluster);
                checkClientRack(context, cluster);
            }
            case STREAMS -> checkStreams(context, cluster);
            case ADMIN -> {}
        }
        ClientTopicRules.check(context, cluster);
    }

    /** Returns the value of the first broker that reports the setting; empty if none does. */
    static Optional<String> brokerConfig(ClusterState cluster, String key) {
        return cluster.brokerConfigs().orElse(Map.of()).values().stream()
                .map(configs -> configs.value(key))
                .flatMap(Optional::stream)
                .findFirst();
    }

    static OptionalLong brokerNumber(ClusterState cluster, String key) {
        return brokerConfig(cluster, key)
                .filter(text -> text.matches("-?[0-9]{1,18}"))
                .map(text -> OptionalLong.of(Long.parseLong(text)))
                .orElse(OptionalLong.empty());
    }

    private static void checkBootstrapRacks(AuditContext context, ClusterState cluster) {
        Map<String, Broker> byAddress = new HashMap<>();
        List<Broker> brokers = cluster.brokers().orElse(List.of());
        brokers.forEach(broker ->
                byAddress.put(broker.endpoint().host() + ":" + broker.endpoint().port(), broker));
        List<Broker> named = context.config().list("bootstrap.servers").stream()
                .map(byAddress::get)
                .filter(Objects::nonNull)
                .toList();
        Set<String> racks = racks(named);
        if (named.size() > 1 && racks.size() == 1 && racks(brokers).size() > 1) {
            context.report(
                    "C01",
                    Severity.WARNING,
                    "bootstrap.servers",
                    "all listed brokers are in rack " + racks.iterator().next()
                            + "; while it is down, clients cannot bootstrap",
                    "List a broker from each of the racks " + racks(brokers));
        }
    }

    private static Set<String> racks(List<Broker> brokers) {
        return brokers.stream()
                .map(Broker::rack)
                .filter(Objects::nonNull)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static void checkTransactionTimeout(AuditContext context, ClusterState cluster) {
        EffectiveConfig config = context.config();
        OptionalLong most = brokerNumber(cluster, "transaction.max.timeout.ms");
        if (most.isPresent() && config.number("transaction.timeout.ms") > most.getAsLong()) {
            context.report(
                    "P07",
                    Severity.ERROR,
                    "transaction.timeout.ms",
                    "the brokers allow transaction.max.timeout.ms=" + most.getAsLong()
                            + ", so initTransactions() throws",
                    "Lower it, or raise transaction.max.timeout.ms on the brokers");
        }
    }

    private static void checkGroupProtocol(AuditContext context, ClusterState cluster) {
        if (cluster.features().value().isEmpty()) {
            reportUnchecked(
                    context,
                    "finalized features",
                    cluster.features().gaps().getFirst().describe());
            return;
        }
        int version = cluster.features().value().get().level("group.version").orElse(0);
        boolean classic = ConsumerRules.isClassic(context.config());
        if (classic && version >= 1) {
            context.report(
                    "G09",
                    Severity.INFO,
                    ConsumerRules.PROTOCOL,
                    "the brokers have group.version=" + version + ", whose rebalances do not pause the whole group",
                    "Unless you depend on your assignor, use group.protocol=consumer, and remove session.timeout.ms,"
                            + " heartbeat.interval.ms and partition.assignment.strategy, which that protocol rejects");
        } else if (!classic && version < 1) {
            context.report(
                    "G09",
                    Severity.ERROR,
                    ConsumerRules.PROTOCOL,
                    "the brokers have not finalized group.version=1, so the consumer cannot join the group",
                    "Use classic until the cluster has group.version=1");
        }
    }

    private static void checkClientRack(AuditContext context, ClusterState cluster) {
        String rack = context.config().text(ConsumerRules.RACK);
        if (rack.isEmpty()) {
            return;
        }
        Set<String> racks = racks(cluster.brokers().orElse(List.of()));
        if (!racks.contains(rack)) {
            context.report(
                    "G11",
                    Severity.WARNING,
                    ConsumerRules.RACK,
                    "no broker is in that rack, so it has no effect; the racks are " + racks,
                    "Use the same value as the brokers' broker.rack");
        }
        if (cluster.brokerConfigs().orElse(Map.of()).isEmpty()) {
            reportUnchecked(context, "replica.selector.class of the brokers", "their configs were not read");
        } else if (brokerConfig(cluster, "replica.selector.class").orElse("").isEmpty()) {
            context.report(
                    "G11",
                    Severity.WARNING,
                    ConsumerRules.RACK,
                    "the brokers have no replica.selector.class, so consumers always fetch from the leader",
                    "Set replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector on the brokers");
        }
    }

    private static void checkStreams(AuditContext context, ClusterState cluster) {
        EffectiveConfig config = context.config();
        EffectiveConfig producer = StreamsClients.producer(config);
        if (StreamsClients.isExactlyOnce(config) && producer.isSupplied("transaction.timeout.ms")) {
            checkTransactionTimeout(context.forEmbeddedClient(producer, "producer."), cluster);
        }
        boolean usesBrokerDefault =
                !config.isSupplied(StreamsRules.REPLICATION) || config.number(StreamsRules.REPLICATION) == -1;
        OptionalLong byDefault = brokerNumber(cluster, "default.replication.factor");
        if (usesBrokerDefault && byDefault.isEmpty()) {
            reportUnchecked(context, "default.replication.factor of the brokers", "their configs were not read");
        } else if (usesBrokerDefault && byDefault.getAsLong() < 3) {
            context.report(
                    "S01",
                    context.goal().forbidsLoss() ? Severity.ERROR : Severity.WARNING,
                    StreamsRules.REPLICATION,
                    "changelog and repartition topics use the brokers' default.replication.factor="
                            + byDefault.getAsLong(),
                    StreamsRules.MORE_REPLICAS);
        }
    }

    static void reportUnchecked(AuditContext context, String what, String why) {
        context.addUnread(what);
        context.reportObservation(
                "P10",
                Severity.WARNING,
                what,
                "it could not be checked: " + why,
                "Grant the observing principal the required ACLs, or check it manually");
    }

    static Set<String> userTopics(ClusterState cluster) {
        Set<String> names = new HashSet<>();
        cluster.topics().orElse(Map.of()).forEach((name, topic) -> {
            if (!topic.isInternal()) {
                names.add(name);
            }
        });
        return names;
    }

    static ConfigSet configs(ClusterState cluster, String topic) {
        return cluster.topicConfigs().orElse(Map.of()).getOrDefault(topic, new ConfigSet(Map.of()));
    }
}
