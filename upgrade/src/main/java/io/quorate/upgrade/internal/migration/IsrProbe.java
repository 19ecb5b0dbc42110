// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.cluster.Topic;
import io.quorate.upgrade.internal.run.ControllerProbe;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunContext;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds the brokers that cannot change an ISR after a failback, because their AlterPartition requests do not succeed.
 * {@link PartitionEpochs} runs the probe while it aligns the epochs, and the rollback then restarts these brokers first.
 *
 * <p>A broker has one such request in flight, for all its partitions, without a timeout. In Kafka 3.9.2,
 * {@code NodeToControllerRequestThread} closes its client when the controller changes between ZooKeeper and KRaft, and drops a request
 * whose response it has not read, so the broker never sends another. It also resends a request unchanged while any one partition is
 * answered with NOT_CONTROLLER, which happens to a partition whose epoch is ahead of its znode's version.
 *
 * <p>Without the probe, neither fault shows until a restarted follower fails to rejoin. Each broker leads one partition of the probe topic.
 * The probe takes the follower out of that partition's ISR in ZooKeeper, and the leader must add it again.
 *
 * <p>The probe is not available during the copy of the metadata, because the quorum ignores znodes, so there the run ends as
 * {@code BLOCKED} with the remedy. Only that case is reproduced on real brokers; a stuck broker in a failback is simulated.
 */
final class IsrProbe {
    /**
     * A follower with nothing to fetch rejoins within a second or two. A timeout that is too short only changes the order of the restarts.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final Pattern LEADER = Pattern.compile("\"leader\"\\s*:\\s*(\\d+)");

    private IsrProbe() {}

    /**
     * Returns the JSON of a probe partition's state with only the leader in the ISR. The state of any other partition is returned as it is.
     */
    static String shrinkIsrIfProbePartition(TopicPartition partition, String json) {
        Matcher leader = LEADER.matcher(json);
        return partition.topic().equals(ControllerProbe.TOPIC) && leader.find()
                ? json.replaceFirst("(\"isr\"\\s*:\\s*)\\[[^]]*]", "$1[" + leader.group(1) + "]")
                : json;
    }

    /**
     * Waits until every probe partition has its follower in the ISR again. Returns the leaders of those that still lack it at the timeout.
     */
    static Set<Integer> findStuckLeaders(RunContext context) {
        return context.poller()
                .timeout(TIMEOUT)
                .until("every leader to expand an ISR", () -> leadersOfShrunkIsrs(context), Set::isEmpty)
                .last();
    }

    private static Set<Integer> leadersOfShrunkIsrs(RunContext context) {
        Topic probeTopic = new RequiredReads(context)
                .read("the topics", () -> context.gateway().observeReplicas().topics())
                .get(ControllerProbe.TOPIC);
        Set<Integer> leaders = new TreeSet<>();
        for (int index = 0; probeTopic != null && index < probeTopic.partitionCount(); index++) {
            // Replica 0 of a probe partition is its leader, and replica 1 its follower.
            if (probeTopic.replicationFactor(index) > 1 && !probeTopic.isInSync(index, probeTopic.replica(index, 1))) {
                leaders.add(probeTopic.replica(index, 0));
            }
        }
        return leaders;
    }
}
