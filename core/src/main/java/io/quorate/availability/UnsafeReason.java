// SPDX-License-Identifier: Apache-2.0
package io.quorate.availability;

import io.quorate.cluster.Claim;
import io.quorate.cluster.Gap;
import io.quorate.internal.remedy.LostNodeRemedies;
import io.quorate.internal.text.Text;
import io.quorate.problem.Finding;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/** A reason why it is not safe to stop a set of nodes now. */
public sealed interface UnsafeReason extends Finding {
    /**
     * The human-readable parts of a reason.
     *
     * @param subject a partition such as {@code orders-7}, a node such as {@code node 3}, or the state that could not be read
     * @param saw what the stop would cause or what information is missing, with the observed values. The subject followed by this text
     *     forms a sentence
     * @param remedy the remedy, as a sentence
     */
    record Explanation(String subject, String saw, String remedy) {}

    /** {@return the human-readable parts of this reason} */
    Explanation explain();

    /** {@return {@code ERROR}, because every reason makes the stop unsafe} */
    @Override
    default Level level() {
        return Level.ERROR;
    }

    /** {@return the same as {@link #describe()}} */
    @Override
    default String message() {
        return describe();
    }

    /** {@return a sentence that states what the stop would cause or what information is missing, with the observed values} */
    default String describe() {
        return Text.printable(explain().subject() + " " + explain().saw());
    }

    /** {@return the remedy, as a sentence} */
    @Override
    default String remedy() {
        return explain().remedy();
    }

    /**
     * A partition would have no leader.
     *
     * @param partition the partition
     * @param isr its current ISR
     */
    record PartitionOffline(TopicPartition partition, List<Integer> isr) implements UnsafeReason {
        @Override
        public Explanation explain() {
            return new Explanation(
                    partition.toString(),
                    "has ISR " + isr + ", so it would go offline.",
                    "Raise its replication factor, or wait until another replica is in the ISR. "
                            + LostNodeRemedies.REMOVE_BROKER);
        }
    }

    /**
     * A partition would reject writes with {@code acks=all}, or already rejects them.
     *
     * @param partition the partition
     * @param isr its current ISR
     * @param minIsr the effective {@code min.insync.replicas}
     */
    record UnderMinIsr(TopicPartition partition, List<Integer> isr, int minIsr) implements UnsafeReason {
        @Override
        public Explanation explain() {
            return new Explanation(
                    partition.toString(),
                    "has ISR " + isr + " and min.insync.replicas=" + minIsr + ", so acks=all producers would stall.",
                    "Wait until another replica has joined the ISR, raise the replication factor, or list the topic in"
                            + " interruptibleTopics to accept the stall. " + LostNodeRemedies.REMOVE_BROKER);
        }
    }

    /**
     * A partition has, or would keep, fewer in-sync replicas than the {@link AvailabilityPolicy} requires. A policy can require more than
     * {@code min.insync.replicas}.
     *
     * @param partition the partition
     * @param isr its current ISR
     * @param wanted the number of replicas that must remain in sync
     */
    record TooFewInSync(TopicPartition partition, List<Integer> isr, int wanted) implements UnsafeReason {
        @Override
        public Explanation explain() {
            return new Explanation(
                    partition.toString(),
                    "has ISR " + isr + ", but the policy requires " + Text.count(wanted, "in-sync replica")
                            + " to remain.",
                    "Wait until every replica has joined the ISR, or raise the replication factor. "
                            + LostNodeRemedies.REMOVE_BROKER);
        }
    }

    /**
     * The metadata quorum would lose its majority, or its state is unknown.
     *
     * @param impact the impact on the quorum
     */
    record QuorumNotKept(QuorumImpact impact) implements UnsafeReason {
        @Override
        public Explanation explain() {
            return new Explanation("quorum", impact.consequence() + ".", QuorumImpact.REMEDY);
        }
    }

    /**
     * The quorum would be left with a bare majority, although it is large enough to keep a spare voter.
     *
     * @param impact the impact on the quorum
     */
    record NoVoterToSpare(QuorumImpact impact) implements UnsafeReason {
        @Override
        public Explanation explain() {
            return new Explanation(
                    "quorum",
                    impact.consequence() + ": one more failure would lose the majority.",
                    QuorumImpact.REMEDY);
        }
    }

    /**
     * The active controller would stop while another voter is down.
     *
     * @param nodeId the node id
     */
    record ActiveController(int nodeId) implements UnsafeReason {
        @Override
        public Explanation explain() {
            return new Explanation(
                    "node " + nodeId,
                    "is the active controller, and another voter would be down at the same time.",
                    "Stop it alone, after the others.");
        }
    }

    /**
     * A node is down, and is not one of the nodes that you want to stop.
     *
     * @param nodeId the other node
     */
    record NodeDown(int nodeId) implements UnsafeReason {
        @Override
        public Explanation explain() {
            return new Explanation(
                    "node " + nodeId,
                    "is fenced or not registered.",
                    "Bring it back online first. " + LostNodeRemedies.REMOVE_BROKER);
        }
    }

    /**
     * A node is unfenced but has stopped keeping up with the metadata log. It is not one of the nodes that you want to stop. The node may
     * have just crashed, so it is not counted as an ISR member.
     *
     * @param nodeId the other node
     * @param behind the time since the node was last caught up
     */
    record SilentNode(int nodeId, Duration behind) implements UnsafeReason {
        @Override
        public Explanation explain() {
            return new Explanation(
                    "node " + nodeId,
                    "has not kept up with the metadata log for " + Text.elapsed(behind)
                            + "; it may be dead, although it is still in ISRs.",
                    "Wait until it has caught up, or restart it.");
        }
    }

    /**
     * A node is neither a registered broker nor a quorum member in the observed state.
     *
     * @param nodeId the node id
     */
    record UnknownNode(int nodeId) implements UnsafeReason {
        @Override
        public Explanation explain() {
            return new Explanation(
                    "node " + nodeId,
                    "is neither a registered broker nor a member of the controller quorum.",
                    "Check the node id.");
        }
    }

    /**
     * A required part of the cluster state could not be read.
     *
     * @param gap the missing state and the cause
     */
    record NotObserved(Gap gap) implements UnsafeReason {
        @Override
        public Explanation explain() {
            return new Explanation(
                    gap.subject().text(),
                    "could not be read: " + gap.category() + " (" + gap.cause() + ").",
                    "Fix the cause and observe the cluster again; an unknown state is never treated as safe.");
        }
    }

    /**
     * Another tool has locked nodes or the cluster with a {@link Claim}. That tool may stop a node or move replicas at any moment.
     *
     * @param claim its claim
     */
    record Claimed(Claim claim) implements UnsafeReason {
        @Override
        public Explanation explain() {
            return new Explanation(
                    "another tool",
                    "is at work: " + claim.describe() + ".",
                    "Wait for it, or break the claim (Claims.breakClaim). If it is yours, observe with quorate.under(claim).");
        }
    }

    /**
     * Several voters advertise the same address, so they count as one. This accompanies {@link QuorumNotKept} or {@link NoVoterToSpare}.
     *
     * @param nodeIds the node ids of these voters
     */
    record VotersAtOneAddress(List<Integer> nodeIds) implements UnsafeReason {
        /** Copies the ids. */
        public VotersAtOneAddress {
            nodeIds = List.copyOf(nodeIds);
        }

        @Override
        public Explanation explain() {
            return new Explanation(
                    "voters " + nodeIds,
                    "advertise the same address, so only one of them can be reached in an election.",
                    LostNodeRemedies.CORRECT_SHARED_ADDRESS);
        }
    }
}
