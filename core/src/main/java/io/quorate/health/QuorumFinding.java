// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.cluster.Gap;
import io.quorate.cluster.ReplacedVoter;
import io.quorate.internal.gap.FailedLogins;
import io.quorate.internal.remedy.LostNodeRemedies;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Health findings about the metadata quorum. */
public sealed interface QuorumFinding extends HealthFinding {
    /**
     * The metadata quorum could not be read, so treat the other health findings as stale. Without a quorum, brokers keep serving their last
     * metadata, and the cluster can appear healthy.
     *
     * @param gap the cause of the failure
     */
    record Unreadable(Gap gap) implements QuorumFinding {
        @Override
        public String id() {
            return "quorum-unreadable";
        }

        @Override
        public HealthSeverity severity() {
            return isFailure() ? HealthSeverity.CRITICAL : HealthSeverity.WARNING;
        }

        @Override
        public HealthStatus status() {
            return isFailure() ? HealthStatus.CRITICAL : HealthStatus.UNKNOWN;
        }

        private boolean isFailure() {
            return gap.category() != Gap.Category.DENIED && gap.category() != Gap.Category.NOT_ASKED;
        }

        @Override
        public String message() {
            return "The metadata quorum could not be read (" + gap.category() + ": "
                    + FindingPhrases.truncate(gap.cause())
                    + "). What brokers report about topics and each other may be out of date.";
        }

        @Override
        public String producerImpact() {
            return isFailure()
                    ? "If the quorum is lost, blocked " + FindingPhrases.QUORUM_LOST_IMPACT
                    : FindingPhrases.UNKNOWN;
        }

        @Override
        public String consumerImpact() {
            return producerImpact();
        }

        @Override
        public String remedy() {
            return switch (gap.category()) {
                case DENIED ->
                    FailedLogins.isFailedLogin(gap)
                            ? FailedLogins.REMEDY_SENTENCES
                            : "Grant the principal DESCRIBE on the cluster.";
                case NOT_ASKED -> "Include Section.QUORUM in the observation.";
                default ->
                    LostNodeRemedies.NO_MAJORITY
                            + " is running; check their logs and the network between brokers and controllers.";
            };
        }
    }

    /**
     * The metadata quorum has no leader, so there is no active controller.
     *
     * @param epoch the observed epoch
     * @param voters the node ids of the voters
     */
    record WithoutLeader(int epoch, List<Integer> voters) implements QuorumFinding {
        /** Copies the voters. */
        public WithoutLeader {
            voters = List.copyOf(voters);
        }

        @Override
        public String id() {
            return "quorum-without-leader";
        }

        @Override
        public HealthSeverity severity() {
            return HealthSeverity.CRITICAL;
        }

        @Override
        public String message() {
            return "The metadata quorum of " + FindingPhrases.countWithExamples(voters, "voter", "voters")
                    + " has no leader in epoch " + epoch + ".";
        }

        @Override
        public String producerImpact() {
            return "Blocked " + FindingPhrases.QUORUM_LOST_IMPACT;
        }

        @Override
        public String consumerImpact() {
            return producerImpact();
        }

        @Override
        public String remedy() {
            return LostNodeRemedies.NO_MAJORITY + " (" + (voters.size() / 2 + 1)
                    + ") is running; the election then takes a few seconds.";
        }
    }

    /**
     * Some voters are not caught up with the metadata log.
     *
     * @param behind the node ids of the lagging voters
     * @param voters the number of voters
     * @param tolerated how many voters may be down before the finding is critical
     * @param replaced the lagging voters whose metadata directory was replaced. Restarting these voters does not return them to the quorum
     */
    record Degraded(List<Integer> behind, int voters, int tolerated, List<ReplacedVoter> replaced)
            implements QuorumFinding {
        /** Copies the lists. */
        public Degraded {
            behind = List.copyOf(behind);
            replaced = List.copyOf(replaced);
        }

        private int spare() {
            return voters - behind.size() - (voters / 2 + 1);
        }

        @Override
        public String id() {
            return "quorum-degraded";
        }

        @Override
        public HealthSeverity severity() {
            return spare() > 0 || behind.size() <= tolerated ? HealthSeverity.WARNING : HealthSeverity.CRITICAL;
        }

        @Override
        public String message() {
            return behind.size() + " of " + Text.count(voters, "voter") + " (" + Text.list(behind) + ") "
                    + Text.plural(behind.size(), "is", "are") + " not caught up with the metadata log; "
                    + (spare() > 0
                            ? "the quorum tolerates " + Text.count(spare(), "more failure") + "."
                            : "the quorum is lost if one more fails.")
                    + replaced.stream()
                            .map(voter -> " C" + voter.describe().substring(1) + ".")
                            .collect(Collectors.joining());
        }

        @Override
        public String producerImpact() {
            return FindingPhrases.NOT_YET_AFFECTED;
        }

        @Override
        public String consumerImpact() {
            return FindingPhrases.NOT_YET_AFFECTED;
        }

        @Override
        public String remedy() {
            List<Integer> down = new ArrayList<>(behind);
            replaced.forEach(voter -> down.removeIf(node -> node == voter.nodeId()));
            String repair = down.isEmpty()
                    ? ""
                    : "Start or repair " + Text.named("controller", down) + ". " + LostNodeRemedies.REPLACE_VOTER + " ";
            return repair + replaced.stream().map(voter -> voter.remedy() + " ").collect(Collectors.joining())
                    + "Do not restart any other controller until then.";
        }
    }

    /**
     * Several voters advertise the same address. They fetch and look healthy, but an election reaches only the one that listens there.
     *
     * @param groups the node ids of the voters at each shared address
     * @param spare how many more addresses have a caught-up voter than a majority needs; negative if no leader could be elected now
     */
    record SharedAddress(List<List<Integer>> groups, int spare) implements QuorumFinding {
        /** Copies the lists. */
        public SharedAddress {
            groups = groups.stream().map(List::copyOf).toList();
        }

        @Override
        public String id() {
            return "quorum-shared-address";
        }

        @Override
        public HealthSeverity severity() {
            return spare > 0 ? HealthSeverity.WARNING : HealthSeverity.CRITICAL;
        }

        @Override
        public String message() {
            return groups.stream()
                            .map(group -> "Voters " + Text.list(group)
                                    + " advertise the same address, so they count as one. ")
                            .collect(Collectors.joining())
                    + (spare > 0
                            ? "The quorum tolerates " + Text.count(spare, "more failure") + "."
                            : "One failure can end the quorum.");
        }

        @Override
        public String producerImpact() {
            return FindingPhrases.NOT_YET_AFFECTED;
        }

        @Override
        public String consumerImpact() {
            return FindingPhrases.NOT_YET_AFFECTED;
        }

        @Override
        public String remedy() {
            return LostNodeRemedies.CORRECT_SHARED_ADDRESS;
        }
    }

    /**
     * Within the last 5 s, a second metadata directory has fetched with the id of a voter that also fetched.
     *
     * @param nodeIds the node ids of these voters
     */
    record SharedId(List<Integer> nodeIds) implements QuorumFinding {
        /** Copies the ids. */
        public SharedId {
            nodeIds = List.copyOf(nodeIds);
        }

        @Override
        public String id() {
            return "quorum-shared-id";
        }

        @Override
        public HealthSeverity severity() {
            return HealthSeverity.WARNING;
        }

        @Override
        public String message() {
            return "A second node runs with the id of " + Text.named("voter", nodeIds)
                    + ", unless that controller got a new disk seconds ago.";
        }

        @Override
        public String producerImpact() {
            return FindingPhrases.NOT_YET_AFFECTED;
        }

        @Override
        public String consumerImpact() {
            return FindingPhrases.NOT_YET_AFFECTED;
        }

        @Override
        public String remedy() {
            return "Stop the node that was added, and format it with a node.id of its own. Do not remove the voter.";
        }
    }

    /**
     * The quorum is too small to tolerate the loss of a voter.
     *
     * @param voters the number of voters: 1 or 2
     */
    record WithoutSpare(int voters) implements QuorumFinding {
        @Override
        public String id() {
            return "quorum-without-spare";
        }

        @Override
        public HealthSeverity severity() {
            return HealthSeverity.INFO;
        }

        @Override
        public String message() {
            return "The metadata quorum has " + Text.count(voters, "voter") + " and cannot tolerate a failure.";
        }

        @Override
        public String producerImpact() {
            return FindingPhrases.NOT_YET_AFFECTED;
        }

        @Override
        public String consumerImpact() {
            return FindingPhrases.NOT_YET_AFFECTED;
        }

        @Override
        public String remedy() {
            return "Grow to three or five controllers as in docs/one-to-three.md. Never edit the voters of a running quorum.";
        }
    }
}
