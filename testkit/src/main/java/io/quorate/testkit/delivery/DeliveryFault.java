// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

/**
 * The built-in faults of a {@link DeliveryCheck}. Later releases may add constants.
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
     * Makes the cluster reject writes with {@code acks=all}. The check kills a broker. For each topic that is receiving writes, it also
     * raises {@code min.insync.replicas} to the replication factor. If an affected partition has several replicas, its ISR must then shrink
     * below {@code min.insync.replicas}, or the check fails. An affected partition with only one replica goes offline instead. The check
     * restores {@code min.insync.replicas} afterwards.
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
     * <p>The following two restrictions apply by default. Neither applies if you select this fault with {@link DeliveryCheck#faults}.
     * First, if the test uses a {@linkplain io.quorate.testkit.cluster.TestCluster#isOwn shared or existing cluster}, the check skips the
     * fault. The fault could otherwise rewind the groups of other applications.
     *
     * <p>Second, the check skips any group that commits its offsets in a transaction that also writes records. If you use
     * {@code restartWith}, the group is skipped regardless of which topics the transaction writes to. If you use {@code application}, the
     * group is skipped only if the transaction writes to the output topic, to a changelog topic, or to a topic that another group reads.
     */
    LOST_COMMIT,
    /**
     * Aborts half of the items. The check writes each of these items in its own transaction, and then aborts that transaction. The aborted
     * items must not reach the output. Needs {@link DeliveryCheck#inputTopic}. This fault runs only if you select it with
     * {@link DeliveryCheck#faults}, because it matters only for topics with transactional producers.
     */
    ABORTED_TRANSACTIONS,
    /**
     * Makes the brokers reject the application's writes to every topic, with an error that producers do not retry. To cause the error, the
     * check temporarily lowers the timestamp limits of each topic that the application writes to. Records younger than 1 ms are still
     * accepted. If the producer is transactional, the check lowers {@code max.message.bytes} instead, and batches of up to 78 bytes are
     * still accepted. If the application exits or stalls, the check restarts it.
     *
     * <p>If the check has no {@link DeliveryCheck#application}, this fault does not run by default. To run it, pass it to
     * {@link DeliveryCheck#faults} and leave out {@link #CRASH_DURING_OUTAGE}. If you select both faults without {@code application}, for
     * example with {@code values()}, the check runs neither fault.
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
