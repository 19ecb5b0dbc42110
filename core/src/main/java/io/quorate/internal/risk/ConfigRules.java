// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.risk;

import static io.quorate.internal.config.EffectiveConfigs.CLEANUP_POLICY;
import static io.quorate.internal.config.EffectiveConfigs.REMOTE_STORAGE;
import static io.quorate.internal.config.EffectiveConfigs.SEGMENT_BYTES;
import static io.quorate.internal.config.EffectiveConfigs.SEGMENT_MS;
import static io.quorate.internal.config.EffectiveConfigs.TIMESTAMP_TYPE;

import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.config.ConfigType;
import io.quorate.internal.config.EffectiveConfigs;
import io.quorate.internal.text.Text;
import io.quorate.topic.Risk;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The risks of going from one effective configuration of a topic to another, config by config. An unknown value counts as the worst.
 * {@link ConfigRisk} is the entry.
 *
 * <p>A limit has a risk only if it applies both before and after. If it only begins to apply, the risk belongs to the config that
 * enables it. A change without a likely victim is safe, at most with a warning.
 */
public record ConfigRules(Topic topic, EffectiveConfigs before, EffectiveConfigs after) {
    public static final String NO_CLEANUP = "an empty cleanup.policy turns off compaction and, without tiered storage,"
            + " retention, so the topic can fill the disks";

    static final String LEAVES_COMPACT =
            "an application that requires cleanup.policy=compact, as Kafka Connect does for"
                    + " its internal topics, fails at its next start";

    private static final String GROWS_TO_SIZE_LIMIT = "the log may grow to retention.bytes, which"
            + " then deletes the oldest records, even the latest record of a key";

    private static final String DROPS_COMPACTION = "without compaction, " + GROWS_TO_SIZE_LIMIT;

    public static final String UNKNOWN = "Quorate does not know this config, so it assumes the worst";

    private static final Set<String> HARMLESS = Set.of(
            "compression.gzip.level",
            "compression.lz4.level",
            "compression.zstd.level",
            "file.delete.delay.ms",
            "flush.messages",
            "flush.ms",
            "index.interval.bytes",
            "message.downconversion.enable",
            "preallocate",
            "remote.copy.lag.bytes",
            "remote.copy.lag.ms",
            "segment.jitter.ms",
            "leader.replication.throttled.replicas",
            "follower.replication.throttled.replicas");

    /** A higher value of these lets compaction run later. */
    private static final Set<String> DELAY_COMPACTION =
            Set.of("min.compaction.lag.ms", "max.compaction.lag.ms", "min.cleanable.dirty.ratio");

    /** Below 12 bytes the time index holds no entry, and writes fail. A little more makes a segment, with its open files, of every few batches. */
    private static final long MIN_INDEX_BYTES = 1024;

    /** Returns either one {@link Risk#SAFE} entry, or the risks, gravest first. */
    List<ConfigRisk> of(String key) {
        if (after.value(key).filter(value -> before.is(key, value)).isPresent()) {
            return safe("the effective value stays the same");
        }
        List<ConfigRisk> risks = ofChangedValue(key);
        boolean isSafe = risks.stream().allMatch(risk -> risk.risk() == Risk.SAFE);
        return isSafe ? sizeRetentionWarning(key).map(ConfigRules::warning).orElse(risks) : risks;
    }

    /** Returns the warning about a tuning change that may make a known retention.bytes delete records sooner. */
    private Optional<String> sizeRetentionWarning(String key) {
        if (!after.expiresBySize()) {
            return Optional.empty();
        }
        boolean isBelowSegmentSize = after.limit("retention.bytes").orElse(0)
                < before.limit(SEGMENT_BYTES).orElse(Integer.MAX_VALUE);
        boolean closesEarlier = key.equals("segment.index.bytes")
                ? mayBeLower(key)
                : key.equals("segment.jitter.ms") && mayBeHigher(key);
        if (closesEarlier && isBelowSegmentSize) {
            return Optional.of(
                    "segments may close earlier, and retention.bytes, which is smaller than they are, then takes effect sooner");
        }
        return after.compacts() && DELAY_COMPACTION.contains(key) && mayBeHigher(key)
                ? Optional.of("if compaction runs later, " + GROWS_TO_SIZE_LIMIT)
                : Optional.empty();
    }

    private List<ConfigRisk> ofChangedValue(String key) {
        if (HARMLESS.contains(key)) {
            return safe("it affects only new segments and requests");
        }
        return switch (key) {
            case "retention.ms", "retention.bytes" ->
                before.mayExpire() && after.mayExpire()
                        ? retention(key, "records beyond the new limit are deleted at the next retention check")
                        : safe("it has no effect unless cleanup.policy includes delete");
            case "local.retention.ms", "local.retention.bytes" ->
                safe("it applies only to local copies of segments that the remote tier has");
            case "delete.retention.ms" -> compaction(key, "tombstones are deleted before slow consumers read them");
            case "min.compaction.lag.ms" -> compaction(key, "compaction removes records that are currently retained");
            case "max.compaction.lag.ms" -> lagMayCloseSegmentsEarlier(key) ? segments(key) : compactionSchedule();
            case "min.cleanable.dirty.ratio" -> compactionSchedule();
            case "max.message.bytes", "max.decompressed.message.bytes" -> acceptance(key);
            case "errors.deadletterqueue.group.enable" ->
                after.is(key, "true")
                        ? safe("it only lets share groups write to the topic")
                        : risk(Risk.PRODUCER_BREAK, "share groups can no longer write undeliverable records to it");
            case "compression.type" -> compression(key);
            case SEGMENT_BYTES, SEGMENT_MS -> segments(key);
            case "segment.index.bytes" ->
                mayBeLower(key) && after.limit(key).orElse(0) < MIN_INDEX_BYTES
                        ? risk(
                                Risk.PRODUCER_BREAK,
                                "with an index below " + MIN_INDEX_BYTES
                                        + " bytes, segments roll constantly or writes fail")
                        : safe("it affects only new segments");
            case "message.timestamp.difference.max.ms",
                    "message.timestamp.before.max.ms",
                    "message.timestamp.after.max.ms" ->
                before.mayBe(TIMESTAMP_TYPE, "CreateTime") && after.mayBe(TIMESTAMP_TYPE, "CreateTime")
                        ? acceptance(key)
                        : safe("it has no effect with LogAppendTime");
            case TIMESTAMP_TYPE -> timestampType();
            case CLEANUP_POLICY -> cleanupPolicy();
            case "min.insync.replicas" -> minInSyncReplicas(key);
            case "unclean.leader.election.enable" -> uncleanElection(key);
            case REMOTE_STORAGE -> remoteStorage();
            case "remote.log.copy.disable" ->
                after.mayBeTiered() && after.mayBe(key, "true")
                        ? warning("new segments stay on the brokers' disks for the whole retention")
                        : safe("no currently retained record is deleted");
            case "remote.log.delete.on.disable" ->
                after.mayBe(key, "true") && before.mayBeTiered() && !after.isTiered()
                        ? risk(Risk.DATA_LOSS, "the remote tier's data is deleted when tiered storage is turned off")
                        : safe("it deletes nothing unless it is true when tiered storage is turned off");
            default -> List.of(new ConfigRisk(Risk.DATA_LOSS, ConfigRisk.Certainty.ASSUMED, UNKNOWN));
        };
    }

    private List<ConfigRisk> retention(String key, String loss) {
        return mayBeLower(key)
                ? risk(Risk.DATA_LOSS, loss)
                : safe("records are retained longer and use more disk space");
    }

    private List<ConfigRisk> compaction(String key, String loss) {
        return before.mayCompact() && after.mayCompact()
                ? retention(key, loss)
                : safe("it has no effect unless cleanup.policy includes compact");
    }

    private static List<ConfigRisk> compactionSchedule() {
        return safe("it only changes when compaction runs; the latest record of each key is kept");
    }

    /** Kafka closes a segment of a compacted topic after the lower of segment.ms and max.compaction.lag.ms. */
    private boolean lagMayCloseSegmentsEarlier(String key) {
        return before.mayCompact()
                && after.mayCompact()
                && mayExpireBy("retention.bytes")
                && mayBeLower(key)
                && after.limit(key).orElse(0) < before.limit(SEGMENT_MS).orElse(EffectiveConfigs.UNLIMITED);
    }

    /** Judges a limit on the size or the timestamp of the records that brokers accept. */
    private List<ConfigRisk> acceptance(String key) {
        long retentionMillis = after.mayExpire() ? after.limit("retention.ms").orElse(0) : EffectiveConfigs.UNLIMITED;
        boolean limitsRecordAge = key.endsWith("before.max.ms") || key.endsWith("difference.max.ms");
        // The limit on the age of records was within the retention, and now exceeds it.
        if (limitsRecordAge
                && before.limit(key).orElse(Long.MAX_VALUE) <= retentionMillis
                && after.limit(key).orElse(0) > retentionMillis) {
            return warning("records older than retention.ms are no longer rejected, and may expire at once");
        }
        return mayBeLower(key)
                ? risk(Risk.PRODUCER_BREAK, "records that are currently accepted would be rejected")
                : safe("it only relaxes a limit on records");
    }

    /**
     * Retention by size deletes whole segments, so a retention.bytes below the segment size has had little effect: consumers are used
     * to a longer log than it promises. Few topics are like that, so an unknown retention.bytes is only a warning.
     */
    private List<ConfigRisk> segments(String key) {
        List<ConfigRisk> risks = new ArrayList<>();
        boolean mayShrinkLog = mayBeLower(key) && mayExpireBy("retention.bytes");
        OptionalLong retained = after.limit("retention.bytes");
        if (mayShrinkLog
                && retained.isPresent()
                && retained.getAsLong() < before.limit(SEGMENT_BYTES).orElse(Integer.MAX_VALUE)) {
            risks.add(
                    new ConfigRisk(
                            Risk.DATA_LOSS,
                            "retention.bytes is smaller than the current segments, and deletes their records once they close early"));
        }
        if (key.equals(SEGMENT_BYTES)
                && mayBeLower(key)
                && after.limit(key).orElse(0)
                        < after.limit(EffectiveConfigs.MAX_MESSAGE_BYTES).orElse(EffectiveConfigs.UNLIMITED)) {
            risks.add(new ConfigRisk(
                    Risk.PRODUCER_BREAK,
                    "a batch that is larger than a segment is rejected, even if max.message.bytes allows it"));
        }
        if (!risks.isEmpty()) {
            return risks;
        }
        return mayShrinkLog && retained.isEmpty()
                ? warning(
                        "retention.bytes is unknown; if it is smaller than the current segments, it takes effect sooner")
                : safe("it only changes when segments are closed");
    }

    private boolean mayExpireBy(String key) {
        return Stream.of(before, after)
                .allMatch(configs -> configs.mayExpire() && configs.limit(key).orElse(0) != EffectiveConfigs.UNLIMITED);
    }

    private List<ConfigRisk> timestampType() {
        boolean expires = after.mayBe(TIMESTAMP_TYPE, "CreateTime") && mayExpireBy("retention.ms");
        return risk(
                Risk.PRODUCER_BREAK,
                "the meaning of timestamps changes, for retention and for consumers"
                        + (expires ? "; new records with old timestamps may expire at once" : ""));
    }

    /** Brokers check max.message.bytes again after recompressing. Only gzip needs no extra library in any common client. */
    private List<ConfigRisk> compression(String key) {
        if (after.is(key, "producer")) {
            return safe("batches are stored as producers send them");
        }
        if (after.is(key, "gzip")) {
            return safe("brokers recompress batches; only one that exceeds max.message.bytes uncompressed may not fit");
        }
        String growth = "batches may grow on the broker, and are rejected if they exceed max.message.bytes";
        String codec = "a consumer that lacks the library of the new batches' codec stops at the first one";
        boolean weaker = (before.mayBe(key, "gzip") || before.mayBe(key, "zstd"))
                && (after.mayBe(key, "lz4") || after.mayBe(key, "snappy"));
        return risk(
                Risk.PRODUCER_BREAK, after.is(key, "uncompressed") ? growth : codec + (weaker ? "; " + growth : ""));
    }

    private List<ConfigRisk> cleanupPolicy() {
        if (after.mayCompact() && !before.compacts()) {
            return List.of(
                    new ConfigRisk(Risk.DATA_LOSS, "compaction keeps only the latest record of each key"),
                    new ConfigRisk(Risk.PRODUCER_BREAK, "records without a key are rejected"));
        }
        if (beginsToExpire()) {
            return expiry();
        }
        if (before.compacts() && !after.compacts() && after.mayExpireBySize()) {
            // Compaction may be all that keeps the log below its size limit.
            return risk(
                    Risk.DATA_LOSS,
                    after.expiresBySize()
                            ? DROPS_COMPACTION
                            : "a config is unknown, so retention by size may apply; " + DROPS_COMPACTION);
        }
        if (before.is(CLEANUP_POLICY, "compact")) {
            return warning((after.is(CLEANUP_POLICY, "") ? NO_CLEANUP + "; " : "") + LEAVES_COMPACT);
        }
        if (after.is(CLEANUP_POLICY, "") && !before.is(CLEANUP_POLICY, "")) {
            return warning(NO_CLEANUP);
        }
        return safe("no currently retained record is deleted");
    }

    /** Returns the warning about a change of cleanup.policy, as far as the known values show one. */
    public static Optional<String> cleanupPolicyWarning(EffectiveConfigs before, EffectiveConfigs after) {
        if (before.is(CLEANUP_POLICY, "compact") && !after.mayBe(CLEANUP_POLICY, "compact")) {
            return Optional.of(LEAVES_COMPACT);
        }
        return before.compacts() && !after.compacts() && after.expiresBySize()
                ? Optional.of(DROPS_COMPACTION)
                : Optional.empty();
    }

    private boolean beginsToExpire() {
        return after.mayExpire() && !before.expires() && !after.retainsForever();
    }

    private static List<ConfigRisk> expiry() {
        return risk(Risk.DATA_LOSS, "retention.ms and retention.bytes begin to apply, so old records are deleted");
    }

    private List<ConfigRisk> remoteStorage() {
        if (!after.isTiered()) {
            return risk(Risk.DATA_LOSS, "data that exists only in the remote tier becomes unreadable or is deleted");
        }
        return after.is(CLEANUP_POLICY, "") && beginsToExpire()
                ? expiry()
                : safe("closed segments are copied to the remote tier");
    }

    /**
     * Enabling unclean election is also a DATA_LOSS risk if a partition has no leader now. The controller checks for such partitions every
     * five minutes, so the config change alone causes the election that loses their records.
     */
    private List<ConfigRisk> uncleanElection(String key) {
        if (before.is(key, "true") || after.is(key, "false")) {
            return safe("only in-sync replicas become leader");
        }
        List<ConfigRisk> risks = new ArrayList<>();
        topic.partitions().stream()
                .filter(Partition::isOffline)
                .findFirst()
                .ifPresent(waiting -> risks.add(new ConfigRisk(Risk.DATA_LOSS, lossByElection(waiting))));
        risks.add(new ConfigRisk(
                Risk.DURABILITY, "an out-of-sync replica may become leader and lose acknowledged records"));
        return risks;
    }

    static String lossByElection(Partition offline) {
        return "partition " + offline.index() + " has no leader: an out-of-sync replica would be elected, losing the"
                + " records that it lacks; if the brokers of the last ISR can be restarted, do that instead";
    }

    private List<ConfigRisk> minInSyncReplicas(String key) {
        ConfigRisk fewer = new ConfigRisk(Risk.DURABILITY, "records are acknowledged by fewer replicas than before");
        if (after.limit(key).isEmpty()) {
            ConfigRisk more = new ConfigRisk(Risk.AVAILABILITY, "a higher value may stop writes");
            return before.is(key, "1") ? List.of(more) : List.of(fewer, more);
        }
        return mayBeLower(key)
                ? List.of(fewer)
                : risksOfHigherMinIsr(after.limit(key).getAsLong());
    }

    private List<ConfigRisk> risksOfHigherMinIsr(long wanted) {
        if (topic.replicaGap().isPresent()) {
            return risk(Risk.AVAILABILITY, "the cluster does not report replica lists, so writes may stop");
        }
        for (Partition partition : topic.partitions()) {
            if (wanted >= partition.targetReplicationFactor()) {
                return risk(
                        Risk.AVAILABILITY,
                        "partition " + partition.index() + " has "
                                + Text.count(
                                        partition.targetReplicationFactor(),
                                        partition.isReassigning() ? "target replica" : "replica")
                                + ": the loss of one would stop writes; raise the replication factor first");
            }
            // Not isUnderReplicated(): the ISR may count replicas that a reassignment is about to remove.
            if (!partition.isFullyInSync()) {
                return risk(
                        Risk.AVAILABILITY,
                        "partition " + partition.index() + " has ISR " + partition.isr()
                                + ": writes would stop immediately or at the next broker"
                                + " failure; wait until all replicas are in sync, or reassign those of a lost broker");
            }
        }
        return safe("all replicas are in sync, and at least one is spare");
    }

    private boolean mayBeLower(String key) {
        if (ConfigType.of(key) == ConfigType.DECIMAL) {
            return after.ratio(key).orElse(0.0) < before.ratio(key).orElse(1.0);
        }
        return after.limit(key).orElse(0) < before.limit(key).orElse(EffectiveConfigs.UNLIMITED);
    }

    private boolean mayBeHigher(String key) {
        return new ConfigRules(topic, /* before= */ after, /* after= */ before).mayBeLower(key);
    }

    private static List<ConfigRisk> safe(String reason) {
        return risk(Risk.SAFE, reason);
    }

    static List<ConfigRisk> warning(String reason) {
        return List.of(new ConfigRisk(Risk.SAFE, ConfigRisk.Certainty.WARNING, reason));
    }

    private static List<ConfigRisk> risk(Risk risk, String reason) {
        return List.of(new ConfigRisk(risk, reason));
    }
}
