// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

/**
 * The built-in faults of a {@link DeliveryCheck}.
 *
 * <p>A delivery check submits {@linkplain Item items} (units of test input, such as orders) to an application, injects these faults, and
 * looks for the items in the application's output.
 */
public enum DeliveryFault {
    /**
     * For each topic that is receiving writes, kills the leader of one partition. The followers are first frozen for a second, so that the
     * leader is likely to die with records that they have not replicated. If the check does not see another broker become the leader, the
     * check notes that in its result.
     */
    KILL_LEADER,
    /** Kills the coordinator of each active consumer group. */
    KILL_GROUP_COORDINATOR,
    /** Kills the coordinator of each active transactional producer. */
    KILL_TRANSACTION_COORDINATOR,
    /** Freezes a broker that leads a partition. The broker's connections stay open, but it does not respond to requests. */
    FREEZE_BROKER,
    /**
     * Makes the cluster reject writes with {@code acks=all}. The check kills a broker that hosts partitions that are receiving writes, and
     * temporarily raises {@code min.insync.replicas} of their topics to the replication factor. The check fails if the ISRs of those
     * partitions do not shrink below that minimum. If a topic has only one replica, its config is not changed, and its partitions on the
     * killed broker go offline instead. Needs Kafka 2.3 or later.
     */
    BELOW_MIN_ISR,
    /** Restarts all nodes, one at a time. */
    ROLLING_RESTART,
    /**
     * Stops the application right after an offset commit, and starts it again once a backlog has built up. While the application is
     * catching up, the check restarts it twice more. Needs {@link DeliveryCheck#application} or {@link DeliveryCheck#restartWith}. With
     * {@code application}, the check stops the process with SIGKILL.
     */
    RESTART_APPLICATION,
    /**
     * Stops the application, reverts the last offset commits of all its groups, and starts it again. This simulates a crash between
     * processing and commit. Needs {@link DeliveryCheck#application} or {@link DeliveryCheck#restartWith}.
     *
     * <p>By default, the fault is skipped on a {@linkplain io.quorate.testkit.cluster.TestCluster#isOwn shared or existing cluster}, where
     * it could rewind the groups of other applications. Also by default, the fault does not rewind a group that commits its offsets in the
     * same transaction as its output, because a crash cannot lose that commit and keep the output. To lift both restrictions, select the
     * fault with {@link DeliveryCheck#faults}. By default, with {@code restartWith}, a group is not rewound if its offsets are committed in
     * a transaction that writes to any topic. With {@code application}, the group is spared only if that transaction writes to the output
     * topic, a changelog topic, or a topic that another group reads.
     */
    LOST_COMMIT,
    /**
     * Writes every second item in its own transaction, and then aborts that transaction. The aborted items must not reach the output. Needs
     * {@link DeliveryCheck#inputTopic}. This fault runs only if you select it with {@link DeliveryCheck#faults}, because it matters only
     * for topics with transactional producers.
     */
    ABORTED_TRANSACTIONS,
    /**
     * Makes the brokers reject the application's writes, with an error that producers do not retry. The check temporarily reconfigures each
     * topic that the application writes to, except input topics. It sets the {@code message.timestamp.*.max.ms} configs to 0, so that only
     * records younger than 1 ms are accepted. If a topic has a transactional producer, the check instead lowers {@code max.message.bytes}
     * to 78 bytes, which still admits transaction markers. If the application exits or stalls, the check restarts it. The fault is skipped
     * before Kafka 2.3, and on a shared or existing cluster.
     *
     * <p>Without {@link DeliveryCheck#application}, this fault runs only if you pass it to {@link DeliveryCheck#faults} and do not also
     * pass {@link #CRASH_DURING_OUTAGE}. If you pass both, as {@code faults(values())} does, the check assumes that you did not ask for
     * this fault specifically, and skips it. {@code CRASH_DURING_OUTAGE} is skipped too, because it needs {@code application}.
     */
    FAILED_SENDS,
    /**
     * Kills the application while it cannot write its output. The check first makes the brokers reject writes to the output topic. If that
     * is not possible, the check stops the services that were registered with {@link DeliveryCheck#dependency}. The check then gives the
     * application time to commit offsets, and sends it SIGKILL. This fault is skipped without {@link DeliveryCheck#application}.
     */
    CRASH_DURING_OUTAGE,
    /**
     * Blocks the network threads of the application's producers, so that sends neither succeed nor fail. The check then gives the
     * application up to 6 seconds to commit offsets, and sends it SIGKILL. This fault needs {@link DeliveryCheck#application} and an
     * application that has a producer. Otherwise it is skipped, even if you select it.
     */
    CRASH_WHILE_SENDS_HANG,
    /**
     * Submits a burst of items, and sends SIGTERM while the application processes those items. The check then starts the application again.
     * A process that is still running 30 seconds after SIGTERM gets SIGKILL. With {@link DeliveryCheck#allowSecondInstance}, the new
     * instance starts before the old instance is stopped. This fault needs {@link DeliveryCheck#application} and an operating system that
     * has SIGTERM. Otherwise it is skipped, even if you select it.
     */
    REDEPLOY_APPLICATION
}
