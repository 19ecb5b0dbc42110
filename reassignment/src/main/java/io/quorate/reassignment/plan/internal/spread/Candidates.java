// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.spread;

import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Chooses the brokers that {@link Sweep} tries as receivers of a replica. With few receivers, it offers all of them. With many, it offers a
 * few from each of several shortlists, in rotation, so that visiting a partition takes the same time in a cluster of any size.
 *
 * <p>There is a shortlist of the brokers that are low in each replica load, one of the brokers that lack the current topic, and one of all
 * receivers. A <em>survey</em> rebuilds shortlists, and the lower bounds with which the sweep skips hopeless moves. Surveys are repeated
 * only after several moves, so both may be slightly stale. Whether a candidate may take the replica is decided by {@link MoveRules}.
 */
final class Candidates {
    /** Up to this many receivers, all are offered for every partition. */
    private static final int MAX_RECEIVERS_TO_OFFER_ALL = 16;

    /** With more receivers, this many are offered from each shortlist. */
    private static final int OFFERS_PER_SHORTLIST = 2;

    /** The indexes of the brokers that may receive replicas. */
    final int[] receivers;

    private final Layout layout;
    private final Load[] replicaLoads;

    /** The replica loads and the leader loads, whose lower bounds a survey refreshes. */
    private final Load[] allLoads;

    /**
     * By shortlist: its broker indexes. There is one shortlist for each of {@link #replicaLoads}, then the topic's, and then that of all
     * receivers.
     */
    private final int[][] shortlists;

    /** By shortlist: the number of valid entries. */
    private final int[] shortlistSizes;

    /** By shortlist: the position of the broker that was offered last. */
    private final int[] cursors;

    /** The broker indexes that {@link #selectNext} has selected. With few receivers, it always starts with all of them. */
    private final int[] offered;

    private int movesUntilLoadSurvey;
    private int movesUntilTopicSurvey;

    /** The least that one more replica adds to the current topic's penalty on any receiver; taken as 0 if the topic is not wide. */
    int minTopicReplicaCost;

    /** The same for one more leader. */
    int minTopicLeaderCost;

    Candidates(Layout layout, Objective objective) {
        this.layout = layout;
        this.replicaLoads = objective.replicaLoads;
        this.allLoads = Stream.of(replicaLoads, objective.leaderLoads)
                .flatMap(Arrays::stream)
                .toArray(Load[]::new);
        this.receivers = IntStream.range(0, layout.task.brokerCount())
                .filter(broker -> layout.task.receives[broker])
                .toArray();
        this.shortlists = new int[replicaLoads.length + 2][];
        Arrays.setAll(shortlists, shortlist -> receivers.clone());
        this.shortlistSizes = new int[shortlists.length];
        shortlistSizes[shortlists.length - 1] = receivers.length;
        this.cursors = new int[shortlists.length];
        this.offered = Arrays.copyOf(
                receivers, Math.max(MAX_RECEIVERS_TO_OFFER_ALL, shortlists.length * OFFERS_PER_SHORTLIST));
    }

    /**
     * Refreshes the loads' lower bounds, and lists for each replica load the receivers below their band, or if there are none, below their
     * share.
     */
    void surveyLoads() {
        for (Load load : allLoads) {
            load.recordLowestSlope(receivers);
        }
        for (int shortlist = 0; shortlist < replicaLoads.length; shortlist++) {
            Load load = replicaLoads[shortlist];
            if (!fillShortlist(shortlist, broker -> load.total[broker] < load.low[broker])) {
                fillShortlist(shortlist, broker -> load.total[broker] < load.share[broker]);
            }
        }
        movesUntilLoadSurvey = 1 + receivers.length / 4;
    }

    /**
     * Refreshes the lower bounds for the topic that the layout has counted last, and lists the receivers below their band for it, or if
     * there are none, those where one more replica costs least. The list stays empty for a topic that is not wide, where most brokers have
     * room.
     */
    void surveyTopic() {
        TopicCounts replicas = layout.topicReplicas;
        shortlistSizes[replicaLoads.length] = 0;
        minTopicReplicaCost = minCostToReceive(replicas);
        minTopicLeaderCost = minCostToReceive(layout.topicLeaders);
        if (replicas.isWide()) {
            int limit = minTopicReplicaCost < 0 ? -1 : minTopicReplicaCost;
            fillShortlist(replicaLoads.length, broker -> replicas.marginalCost(broker, false) <= limit);
        }
        movesUntilTopicSurvey = 1 + shortlistSizes[replicaLoads.length] / 2;
    }

    private int minCostToReceive(TopicCounts counts) {
        if (!counts.isWide()) {
            return 0;
        }
        int least = Integer.MAX_VALUE;
        for (int broker : receivers) {
            least = Math.min(least, counts.marginalCost(broker, false));
        }
        return least;
    }

    /** Replaces a shortlist with the receivers that match, and returns whether there are any. */
    private boolean fillShortlist(int shortlist, IntPredicate belongs) {
        int size = 0;
        for (int broker : receivers) {
            if (belongs.test(broker)) {
                shortlists[shortlist][size++] = broker;
            }
        }
        shortlistSizes[shortlist] = size;
        return size > 0;
    }

    /** Counts a move, and repeats each survey after enough moves. */
    void recordMove() {
        if (--movesUntilLoadSurvey <= 0) {
            surveyLoads();
        }
        if (--movesUntilTopicSurvey <= 0) {
            surveyTopic();
        }
    }

    /**
     * Selects the candidates for one partition, and returns their number. Read them with {@link #selectedBroker}. A broker may occur more
     * than once.
     */
    int selectNext() {
        if (receivers.length <= MAX_RECEIVERS_TO_OFFER_ALL) {
            return receivers.length;
        }
        int count = 0;
        for (int shortlist = 0; shortlist < shortlists.length; shortlist++) {
            for (int i = 0; i < Math.min(OFFERS_PER_SHORTLIST, shortlistSizes[shortlist]); i++) {
                cursors[shortlist] = cursors[shortlist] + 1 < shortlistSizes[shortlist] ? cursors[shortlist] + 1 : 0;
                offered[count++] = shortlists[shortlist][cursors[shortlist]];
            }
        }
        return count;
    }

    int selectedBroker(int index) {
        return offered[index];
    }
}
