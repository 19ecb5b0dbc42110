// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.wire;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/** Groups of every type with every kind of commit, and a quorum with every kind of voter. */
record RandomCluster(Map<TopicPartition, Log> logs, Map<String, Group> groups, List<Voter> voters) {
    static final int TOPICS = 3;
    static final int PARTITIONS = 3;

    enum Kind {
        COMMITS_ONLY,
        CLASSIC,
        CONNECT,
        CONSUMER,
        SHARE,
        STREAMS
    }

    enum Voter {
        CAUGHT_UP,
        BEHIND,
        NEVER_SEEN,
        NEW_DISK,
        ID_IN_USE_TWICE,
        OLD_DISK_STILL_LISTED,
        WITHOUT_DIRECTORY_ID
    }

    record Log(long start, long stable, long end, boolean denied) {}

    /** A member for each assigned partition. A commit of -1 is none. */
    record Group(Kind kind, List<TopicPartition> assigned, Map<TopicPartition, Long> commits, boolean denied) {}

    static RandomCluster of(Random random) {
        Map<TopicPartition, Log> logs = new LinkedHashMap<>();
        for (int i = 0; i < TOPICS * PARTITIONS; i++) {
            long start = random.nextInt(4);
            long stable = start + random.nextInt(4);
            logs.put(
                    new TopicPartition("topic-0000" + i / PARTITIONS, i % PARTITIONS),
                    new Log(start, stable, stable + random.nextInt(3), random.nextInt(12) == 0));
        }
        Map<String, Group> groups = new TreeMap<>();
        for (int i = random.nextInt(9); i > 0; i--) {
            groups.put("group-" + i, group(random, logs.keySet()));
        }
        List<Voter> voters = new ArrayList<>(List.of(Voter.CAUGHT_UP));
        for (int i = random.nextInt(5); i > 0; i--) {
            voters.add(Voter.values()[random.nextInt(Voter.values().length)]);
        }
        return new RandomCluster(logs, groups, voters);
    }

    private static Group group(Random random, Set<TopicPartition> partitions) {
        Kind kind = Kind.values()[random.nextInt(Kind.values().length)];
        boolean reads = kind != Kind.COMMITS_ONLY && kind != Kind.CONNECT && random.nextBoolean();
        List<TopicPartition> assigned = new ArrayList<>();
        Map<TopicPartition, Long> commits = new LinkedHashMap<>();
        for (TopicPartition partition : partitions) {
            if (reads && random.nextInt(4) == 0) {
                assigned.add(partition);
            }
            if (kind != Kind.CONNECT && random.nextInt(3) == 0) {
                commits.put(partition, random.nextInt(10) - 1L);
            }
        }
        return new Group(kind, assigned, commits, random.nextInt(10) == 0);
    }

    Group group(String id) {
        return Objects.requireNonNull(groups.get(id));
    }

    Log log(TopicPartition partition) {
        return Objects.requireNonNull(logs.get(partition));
    }
}
