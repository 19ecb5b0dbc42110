// SPDX-License-Identifier: Apache-2.0
package io.quorate.availability;

import io.quorate.cluster.Claim;
import io.quorate.cluster.Gap;
import io.quorate.internal.LostBroker;
import io.quorate.internal.text.Text;
import io.quorate.result.Finding;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/** A reason why nodes may not be stopped now. */
public sealed interface UnsafeReason extends Finding {
    /**
     * A reason in words.
     *
     * @param subject what it is about: a partition like {@code orders-7}, a node like {@code node 3}, or what was not seen
     * @param saw what would happen or is not known, with values; follows the subject
     * @param remedy what to do about it, a sentence
     */
    record Explanation(String subject, String saw, String remedy) {}

    /**
     * Returns the reason in words.
     *
     * @return the parts of its text
     */
    Explanation explain();

    /** {@return {@code ERROR}, because every reason makes the verdict unsafe} */
    @Override
    default Level level() {
        return Level.ERROR;
    }

    /** {@return the same as {@link #describe()}} */
    @Override
    default String message() {
        return describe();
    }

    /** {@return what would happen, or what is not known; a sentence with values} */
    default String describe() {
        return explain().subject() + " " + explain().saw();
    }

    /** {@return what to do about it; a sentence} */
    @Override
    default String remedy() {
        return explain().remedy();
    }

    /**
     * A partition would have no leader.
     *
     * @param partition which
     * @param isr its in-sync replicas now
     */
    record PartitionOffline(TopicPartition partition, List<Integer> isr) implements UnsafeReason {
        @Override
        public Explanation explain() {
            return new Explanation(
                    partition.toString(),
                    "has ISR " + isr + ", so it would go offline.",
                    "Raise its replication factor, or wait until another replica is in the ISR. " + LostBroker.REMOVE);
        }
    }

    /**
     * A partition would refuse {@code acks=all}, or does already.
     *
     * @param partition which
     * @param isr its in-sync replicas now
     * @param minIsr the effective {@code min.insync.replicas}
     */
    record UnderMinIsr(TopicPartition partition, List<Integer> isr, int minIsr) implements UnsafeReason {
        @Override
        public Explanation explain() {
            return new Explanation(
                    partition.toString(),
                    "has ISR " + isr + " and min.insync.replicas=" + minIsr + ", so acks=all producers would stall.",
                    "Wait until another replica has joined the ISR, raise the replication factor, or list the topic in"
                            + " interruptibleTopics to accept the stall. " + LostBroker.REMOVE);
        }
    }

    /**
     * A partition has, or would keep, fewer in-sync replicas than the policy wants beyond {@code min.insync.replicas}.
     *
     * @param partition which
     * @param isr its in-sync replicas now
     * @param wanted how many must be in sync and stay
     */
    record TooFewInSync(TopicPartition partition, List<Integer> isr, int wanted) implements UnsafeReason {
        @Override
        public Explanation explain() {
            return new Explanation(
                    partition.toString(),
                    "has ISR " + isr + ", but the policy requires " + Text.count(wanted, "in-sync replica")
                            + " to remain.",
                    "Wait until every replica has joined the ISR, or raise the replication factor. "
                            + LostBroker.REMOVE);
        }
    }

    /**
     * The controllers could not decide any more, or nobody knows whether they could.
     *
     * @param impact what happens to the quorum
     */
    record QuorumNotKept(QuorumImpact impact) implements UnsafeReason {
        @Override
        public Explanation explain() {
            return new Explanation("quorum", impact.consequence() + ".", QuorumImpact.REMEDY);
        }
    }

    /**
     * The controllers would have a bare majority, although they could have more.
     *
     * @param impact what happens to the quorum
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
     * The active controller would go while another voter is down.
     *
     * @param nodeId its id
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
     * Another node is down.
     *
     * @param nodeId the other node
     */
    record NodeDown(int nodeId) implements UnsafeReason {
        @Override
        public Explanation explain() {
            return new Explanation(
                    "node " + nodeId,
                    "is fenced or not registered.",
                    "Bring it back online first. " + LostBroker.REMOVE);
        }
    }

    /**
     * Another node is taken for alive and does not follow the metadata log any more. It may have died a moment ago, so its
     * place in the ISRs is not counted.
     *
     * @param nodeId the other node
     * @param behind for how long it has not had everything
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
     * A node is not part of the cluster as far as it was seen.
     *
     * @param nodeId its id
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
     * Something that decides could not be seen.
     *
     * @param gap what and why
     */
    record NotObserved(Gap gap) implements UnsafeReason {
        @Override
        public Explanation explain() {
            return new Explanation(
                    gap.subject(),
                    "could not be read: " + gap.kind() + " (" + gap.cause() + ").",
                    "Fix the cause and observe the cluster again; an unknown state is never treated as safe.");
        }
    }

    /**
     * Another tool has claimed nodes or the cluster, so it may stop a node or move replicas at any moment.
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
}
