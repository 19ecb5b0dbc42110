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
 * Finds the brokers whose AlterPartition requests do not succeed after a failback. A broker has one such request in flight, for all its
 * partitions, without a timeout. In Kafka 3.9.2, {@code NodeToControllerRequestThread} closes its client when the controller changes
 * between ZooKeeper and KRaft, and drops a request whose response it has not read, so the broker never sends another. It also resends
 * a request unchanged while any one partition is answered with NOT_CONTROLLER, as one is whose epoch is ahead of its znode.
 *
 * <p>Neither shows until a restarted follower fails to rejoin. So the follower is taken out of the ISR of each probe partition, and
 * the leader must add it again.
 */
final class IsrProbe {
    /** A follower with nothing to fetch rejoins within a second or two. Too short only changes the order of the restarts. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final Pattern LEADER = Pattern.compile("\"leader\"\\s*:\\s*(\\d+)");

    private IsrProbe() {}

    /** The state of a probe partition with only its leader in the ISR. That of any other partition is returned as it is. */
    static String shrink(TopicPartition partition, String json) {
        Matcher leader = LEADER.matcher(json);
        return partition.topic().equals(ControllerProbe.TOPIC) && leader.find()
                ? json.replaceFirst("(\"isr\"\\s*:\\s*)\\[[^]]*]", "$1[" + leader.group(1) + "]")
                : json;
    }

    static Set<Integer> stuckLeaders(RunContext context) {
        return context.poller()
                .timeout(TIMEOUT)
                .until("every leader to expand an ISR", () -> leadersOfShrunkIsrs(context), Set::isEmpty)
                .last();
    }

    private static Set<Integer> leadersOfShrunkIsrs(RunContext context) {
        Topic probe = new RequiredReads(context)
                .read("the topics", () -> context.gateway().observeReplicas().topics())
                .get(ControllerProbe.TOPIC);
        Set<Integer> leaders = new TreeSet<>();
        for (int index = 0; probe != null && index < probe.partitionCount(); index++) {
            if (probe.replicationFactor(index) > 1 && !probe.isInSync(index, probe.replica(index, 1))) {
                leaders.add(probe.replica(index, 0));
            }
        }
        return leaders;
    }
}
