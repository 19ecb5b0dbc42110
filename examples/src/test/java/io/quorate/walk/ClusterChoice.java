// SPDX-License-Identifier: Apache-2.0
package io.quorate.walk;

import io.quorate.fixture.SmallDisks;
import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterBuilder;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.distribution.KafkaRelease;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * The cluster that a seed chooses.
 *
 * @param retentionHours in the file of {@link #LATE_BROKER}; the other brokers have 720
 * @param upgradeAt the step, counted from 1, at which an upgrade is first due
 * @param tiered whether it has tiered storage, and a topic with records that are only remote
 */
record ClusterChoice(
        KafkaRelease release, int retentionHours, boolean smallDisks, boolean claims, int upgradeAt, boolean tiered) {
    /** It has no old records at first, as if it had been added later. */
    static final int LATE_BROKER = 4;

    private static final List<String> RELEASES =
            List.of("2.6.3", "3.5.2", "3.8.0", "3.9.2", "4.0.1", "4.1.2", KafkaDistribution.CURRENT);

    static ClusterChoice of(long seed) {
        SplittableRandom random = new SplittableRandom(seed).split();
        KafkaRelease release = KafkaRelease.of(RELEASES.get(Math.floorMod(seed, RELEASES.size())));
        return new ClusterChoice(
                release,
                // Kafka's default of 168 hours deletes the old records.
                List.of(720, 720, 720, 900, 168, 168).get(random.nextInt(6)),
                seed % 3 == 0 && SmallDisks.canMount(),
                seed % 2 == 0,
                random.nextInt(10, 36),
                seed % 5 == 0 && release.isAtLeast(3, 9));
    }

    /** Turns tiered storage off, which that release may lack. */
    ClusterChoice withRelease(String other) {
        return new ClusterChoice(KafkaRelease.of(other), retentionHours, smallDisks, claims, upgradeAt, false);
    }

    ClusterChoice withTiering() {
        if (!release.isAtLeast(3, 9)) {
            throw new IllegalArgumentException("Tiered storage needs Kafka 3.9, found " + release);
        }
        return new ClusterChoice(release, retentionHours, smallDisks, claims, upgradeAt, true);
    }

    /** Earlier releases of KRaft do not support several log dirs in production. */
    boolean zooKeeper() {
        return !release.isAtLeast(3, 8);
    }

    /** The target of an upgrade. 3.8.0 is none, because it fails the check of known issues, and 3.9 and later go to the current release. */
    static Optional<KafkaRelease> after(KafkaRelease current) {
        return RELEASES.stream()
                .filter(release -> !List.of("3.8.0", "4.0.1", "4.1.2").contains(release))
                .map(KafkaRelease::of)
                .filter(release -> !current.isAtLeast(release.major(), release.minor()))
                .findFirst();
    }

    TestClusterBuilder builder() {
        TestClusterBuilder builder = TestCluster.builder()
                .version(release.toString())
                .logDirs(2)
                .links()
                .timeouts(Timeouts.KAFKA_DEFAULTS)
                .startTimeout(Duration.ofMinutes(4))
                .property("auto.leader.rebalance.enable", "false")
                // Small fetches and short quota windows let a throttle slow down a copy of 1 MB.
                .property("replica.fetch.max.bytes", "100000")
                .property("replica.fetch.response.max.bytes", "200000")
                .property("replica.fetch.backoff.ms", "200")
                .property("replication.quota.window.num", "2")
                .property("alter.log.dirs.replication.quota.window.num", "2");
        if (zooKeeper()) {
            builder.layout(Layout.ZOOKEEPER).property("zookeeper.session.timeout.ms", "6000");
        } else {
            builder.property("broker.session.timeout.ms", "5000").property("broker.heartbeat.interval.ms", "500");
        }
        if (release.major() == 4 && release.minor() == 1) {
            // Plans advise a restart only after the next snapshot (KAFKA-19497), which takes an hour by default.
            builder.property("metadata.log.max.snapshot.interval.ms", "2000");
        }
        if (smallDisks) {
            // Moved replicas soon free their space, and a checkpoint soon notices a failed disk.
            builder.property("log.segment.delete.delay.ms", "2000")
                    .property("replica.high.watermark.checkpoint.interval.ms", "1000");
        }
        for (int id : World.BROKERS) {
            NodeSpec node =
                    (zooKeeper() || id > 3 ? NodeSpec.broker(id) : NodeSpec.combined(id)).withRack("rack" + id % 3);
            builder.node(
                    id == LATE_BROKER
                            ? node.withProperty("log.retention.hours", String.valueOf(retentionHours))
                            : node);
        }
        return builder;
    }

    @Override
    public String toString() {
        return "Kafka " + release + (zooKeeper() ? " with ZooKeeper" : " with KRaft")
                + (smallDisks ? ", small disks" : "")
                + (tiered ? ", tiered storage" : "") + (claims ? ", claims" : "")
                + (retentionHours == 720 ? "" : ", log.retention.hours=" + retentionHours + " on broker " + LATE_BROKER)
                + after(release)
                        .map(next -> ", upgrade to " + next + " at step " + upgradeAt)
                        .orElse("");
    }
}
