// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.metrics;

import java.util.List;

/** The meters, with one set of tag keys for each name: Prometheus refuses a name that comes with two. */
enum Family {
    BROKERS("kafka.cluster.brokers", "Brokers that are registered and not fenced", ""),
    BROKERS_EXPECTED("kafka.cluster.brokers.expected", "Brokers that are expected to be online", ""),
    BROKERS_FENCED("kafka.cluster.brokers.fenced", "Brokers that are registered and fenced", ""),
    TOPICS("kafka.cluster.topics", "Topics, including internal ones", ""),
    PARTITIONS("kafka.cluster.partitions", "Partitions of all topics", ""),
    BROKER_ONLINE("kafka.broker.online", "1 if the broker is registered and not fenced, else 0", "broker_id,host,port"),
    UNDER_REPLICATED("kafka.under.replicated.partitions", "Partitions with a replica that is not in the ISR", "topic"),
    OFFLINE("kafka.offline.partitions", "Partitions without a leader", "topic"),
    UNDER_MIN_ISR("kafka.under.min.isr.partitions", "Partitions that reject writes with acks=all", "topic"),
    AT_MIN_ISR(
            "kafka.at.min.isr.partitions",
            "Partitions that will reject writes with acks=all if one more replica is lost",
            "topic"),
    REASSIGNING("kafka.reassigning.partitions", "Partitions that are being reassigned", "topic"),
    QUORUM_AVAILABLE("kafka.quorum.available", "1 if the quorum was read and has a leader, else 0", ""),
    QUORUM_LEADER("kafka.quorum.leader.id", "Node id of the active controller", ""),
    QUORUM_VOTERS("kafka.quorum.voters", "Quorum voters by replication state", "state"),
    QUORUM_LAG("kafka.quorum.replica.lag", "Lag of the node in the metadata log, in records", "node_id,role"),
    QUORUM_FETCH_AGE(
            "kafka.quorum.fetch.age.seconds", "Time since the node last fetched the metadata log", "node_id,role"),
    GROUPS("kafka.groups", "Groups by status, including those without their own series", "status"),
    GROUP_LAG("kafka.group.lag", "Total lag of the group, in offsets", "group"),
    GROUP_LAG_MAX("kafka.group.lag.max", "Largest lag of the group in one partition, in offsets", "group"),
    GROUP_LAG_SECONDS("kafka.group.lag.seconds", "Estimated lag of the group, in seconds", "group"),
    GROUP_LOSING("kafka.group.losing.records", "1 if the group recently lost unread records, else 0", "group"),
    GROUP_MEMBERS("kafka.group.members", "Members of the group", "group"),
    GROUP_STATUS("kafka.group.status", "1 for the current status of the group", "group,status"),
    HANGING_TRANSACTIONS("kafka.transactions.hanging", "Partitions with a hanging transaction", "topic"),
    TIERED_PENDING("kafka.tiered.pending.offsets", "Offsets that are not in remote storage yet", "topic"),
    TIERED_BEHIND("kafka.tiered.behind.partitions", "Partitions with more than two segments to upload", "topic"),
    TIERED_OVERDUE(
            "kafka.tiered.overdue.bytes",
            "Bytes kept past local retention because they have not been uploaded",
            "topic"),
    LOG_DIR_USABLE("kafka.log.dir.usable.ratio", "Usable space as a fraction of the volume size", "broker_id,dir"),
    LOG_DIR_ONLINE("kafka.log.dir.online", "1 if the log dir is healthy, 0 if it failed", "broker_id,dir"),
    FINDINGS("kafka.health.findings", "Findings of the last check", "finding,severity"),
    COLLECTION_SECONDS("kafka.health.collection.seconds", "Time taken to collect the last snapshot", ""),
    SECTION_AGE("kafka.health.section.age.seconds", "Age of each section when the last snapshot was taken", "section"),
    LEFT_OUT("kafka.health.series.left.out", "Series omitted because of a cardinality limit", "metric");

    /** The value of the tag topic that stands for all of them. */
    static final String TOTAL = "__total__";

    private final String meter;
    private final String help;
    private final String keys;

    Family(String meter, String help, String keys) {
        this.meter = meter;
        this.help = help;
        this.keys = keys;
    }

    String meter() {
        return meter;
    }

    String help() {
        return help;
    }

    List<String> tagKeys() {
        return keys.isEmpty() ? List.of() : List.of(keys.split(",", -1));
    }

    /** Its name in a scrape. */
    String prometheusName() {
        return meter.replace('.', '_');
    }
}
