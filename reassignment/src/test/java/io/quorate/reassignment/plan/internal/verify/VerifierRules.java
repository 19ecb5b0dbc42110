// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.verify;

import io.quorate.internal.text.Text;
import io.quorate.reassignment.plan.BrokerLoad;
import io.quorate.reassignment.plan.MovementPolicy;
import io.quorate.reassignment.plan.RackRule;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.placement.GoalRules;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks that a plan obeys the placement rules: first those of each partition, then the limits of each broker that receives replicas.
 * {@link PlanVerifier} calls it for every goal except the two that move replicas between log dirs. Each violation becomes a finding.
 *
 * <p>A broker that is above a limit but receives nothing is no violation. Brokers are identified by node id, not by index.
 */
final class VerifierRules {
    private final ReplicaMap before;
    private final ReplicaMap after;
    private final ReassignmentRequest request;
    private final ReassignmentGoal goal;
    private final VerifierNotes findings;
    private final VerifierBrokers brokers;
    private final boolean isExecutable;

    /** Whether the goal repairs no racks: it only reorders replicas, places them where the caller says, or relieves. */
    private final boolean isExemptFromRackRule;

    private final Map<Integer, Long> incomingBytesByNode = new HashMap<>();
    private final Map<Integer, Integer> newReplicasByNode = new HashMap<>();

    VerifierRules(ReassignmentPlan plan, VerifierNotes findings) {
        this.before = plan.before();
        this.after = plan.after();
        this.request = plan.request();
        this.goal = request.goal();
        this.isExemptFromRackRule = VerifierBrokers.forcesNoReplicaOff(goal);
        this.findings = findings;
        this.isExecutable = plan.problems().isEmpty();
        this.brokers = new VerifierBrokers(before, request);
    }

    void check() {
        for (ReplicaMap.Topic topic : before.topics()) {
            Map<Integer, Integer> topicReplicasByNode = new HashMap<>();
            Set<Integer> receivers = new HashSet<>();
            for (int number = 0; number < topic.partitionCount(); number++) {
                int partition = topic.firstPartition() + number;
                List<Integer> from = before.replicas(partition);
                List<Integer> to = after.replicas(partition);
                checkPartition(topic, number, from, to);
                to.forEach(node -> topicReplicasByNode.merge(node, 1, Integer::sum));
                for (int node : to) {
                    if (!from.contains(node)) {
                        receivers.add(node);
                        newReplicasByNode.merge(node, 1, Integer::sum);
                        incomingBytesByNode.merge(node, Math.max(0, before.size(partition)), Long::sum);
                    }
                }
            }
            // An explicit target may exceed this limit, with a warning.
            if (!(goal instanceof ReassignmentGoal.ExplicitTarget)) {
                checkTopicLimit(topic, topicReplicasByNode, receivers);
            }
        }
        checkBrokerLimits();
    }

    /**
     * Checks one partition. A changed partition must obey all rules. An unchanged one is checked only for whether it should have changed,
     * and not at all if it is pinned or out of scope, or if the plan has problems and therefore moves nothing.
     */
    private void checkPartition(ReplicaMap.Topic topic, int number, List<Integer> from, List<Integer> to) {
        String name = topic.name() + "-" + number;
        boolean isFixed = !request.inScope(topic.name()) || request.isPinned(topic.name(), number);
        int firstSlot = before.firstSlot(topic.firstPartition() + number);
        List<Integer> inFailedLogDir = from.stream()
                .filter(node -> before.isInFailedLogDir(firstSlot + from.indexOf(node)))
                .toList();
        if (from.equals(to)) {
            if (!isFixed && isExecutable) {
                checkFinalReplicas(
                        name,
                        to,
                        inFailedLogDir,
                        goal instanceof ReassignmentGoal.ChangeReplicationFactor
                                || goal instanceof ReassignmentGoal.RepairLogDirs);
            }
            return;
        }
        if (isFixed) {
            findings.add(name + " is out of scope or pinned, but changes from " + from + " to " + to + ".");
        }
        if (new HashSet<>(to).size() < to.size() || to.isEmpty()) {
            findings.add(name + " would have replicas " + to + ": expected at least one broker and no duplicates.");
        }
        List<Integer> adding = without(to, from);
        adding.stream()
                .filter(node -> !brokers.mayReceive(node))
                .forEach(node -> findings.add(name + " would get a replica on broker " + node
                        + ", which cannot receive replicas: " + from + " -> " + to));
        checkFinalReplicas(name, to, inFailedLogDir, false);
        if (request.racks() == RackRule.STRICT && brokers.pairsInOneRack(to) > brokers.pairsInOneRack(from)) {
            findings.add(name + " gets two replicas in one rack: " + to + " is " + brokers.racksOf(to));
        }
        checkReplicationFactor(topic, name, from, to, firstSlot);
        // RepairLogDirs has to remove the replicas in failed log dirs, so they do not count as needless moves.
        checkMovementPolicy(
                name, goal instanceof ReassignmentGoal.RepairLogDirs ? without(from, inFailedLogDir) : from, to);
    }

    /**
     * Checks the replicas that a partition ends with: none is on a leaving broker, an evacuated broker is the preferred leader only if no
     * other replica could be, and with {@code RackRule.STRICT} they are spread over racks.
     *
     * @param skipsRackCheck true for a partition that {@code ChangeReplicationFactor} or {@code RepairLogDirs} leaves unchanged
     */
    private void checkFinalReplicas(
            String name, List<Integer> to, List<Integer> inFailedLogDir, boolean skipsRackCheck) {
        if (to.stream().anyMatch(brokers::isLeaving)) {
            findings.add(name + " still has a replica on a broker that is being removed: " + to);
        }
        if (goal instanceof ReassignmentGoal.EvacuateLeadership evacuate
                && evacuate.brokers().contains(to.getFirst())
                && without(to, inFailedLogDir).stream()
                        .anyMatch(node ->
                                brokers.mayReceive(node) && !evacuate.brokers().contains(node))) {
            findings.add(name + " is still led by broker " + to.getFirst() + ": " + to);
        }
        if (request.racks() == RackRule.STRICT
                && !isExemptFromRackRule
                && !skipsRackCheck
                && brokers.rackExcess(to) > 0) {
            findings.add(name + " is not spread over racks: " + to + " is " + brokers.racksOf(to));
        }
    }

    /**
     * Checks that a changed partition keeps its replication factor, or gets the requested one. A requested factor may not be below
     * {@code min.insync.replicas}, and changing the factor may not replace a preferred leader that is available and has a working log dir.
     */
    private void checkReplicationFactor(
            ReplicaMap.Topic topic, String name, List<Integer> from, List<Integer> to, int firstSlot) {
        if (goal instanceof ReassignmentGoal.ExplicitTarget) {
            return;
        }
        int expectedFactor = from.size();
        if (goal instanceof ReassignmentGoal.ChangeReplicationFactor change && change.factorOf(topic.name()) > 0) {
            expectedFactor = change.factorOf(topic.name());
            if (to.size() < topic.minInSyncReplicas()) {
                findings.add(name + " would have " + Text.count(to.size(), "replica")
                        + ", below its min.insync.replicas of " + topic.minInSyncReplicas() + ".");
            }
            // An offline partition keeps its complete replicas even in place of a live preferred leader.
            boolean keepsOnlyOfflineReplicas = !before.isInSync(firstSlot)
                    && to.stream()
                            .allMatch(node -> !brokers.isLive(node)
                                    || (from.contains(node)
                                            && before.isInFailedLogDir(firstSlot + from.indexOf(node))));
            if (expectedFactor != from.size()
                    && brokers.isAvailable(from.getFirst())
                    && !before.isInFailedLogDir(firstSlot)
                    && !to.getFirst().equals(from.getFirst())
                    && !keepsOnlyOfflineReplicas) {
                findings.add(name + " loses its live preferred leader: " + from + " -> " + to);
            }
        }
        if (to.size() != expectedFactor) {
            findings.add(name + ": expected " + Text.count(expectedFactor, "replica") + ", found " + to);
        }
    }

    /**
     * Checks that a goal about leaders only reorders replicas, and that a {@code FORCED_ONLY} plan makes no needless move. Apart from the
     * replicas whose brokers must give them up, it may remove as many as a lower replication factor or an even spread over racks requires.
     * This second check is skipped for an explicit target, for goals that relieve, and if there is a limit per topic and broker.
     */
    private void checkMovementPolicy(String name, List<Integer> from, List<Integer> to) {
        List<Integer> adding = without(to, from);
        List<Integer> removing = without(from, to);
        if ((goal instanceof ReassignmentGoal.BalanceLeaders || goal instanceof ReassignmentGoal.EvacuateLeadership)
                && !(adding.isEmpty() && removing.isEmpty())) {
            findings.add(name + " should only be reordered: " + from + " -> " + to);
        }
        if (goal instanceof ReassignmentGoal.ExplicitTarget
                || GoalRules.relieves(goal)
                || request.movement() != MovementPolicy.FORCED_ONLY
                || request.limits().replicasPerTopicAndBroker().isPresent()) {
            return;
        }
        List<Integer> kept = new ArrayList<>(from);
        kept.removeIf(brokers::mustGiveUpReplicas);
        long surplusReplicas = Math.max(0, kept.size() - to.size());
        long removedByChoice = removing.stream()
                .filter(node -> !brokers.mustGiveUpReplicas(node))
                .count();
        if (removedByChoice > Math.max(surplusReplicas, brokers.rackExcess(kept, to.size()))) {
            findings.add(name + " loses replicas that need not move: " + from + " -> " + to);
        }
    }

    private void checkTopicLimit(
            ReplicaMap.Topic topic, Map<Integer, Integer> topicReplicasByNode, Set<Integer> receivers) {
        int limit = request.limits().replicasPerTopicAndBroker().orElse(Integer.MAX_VALUE);
        for (int node : receivers) {
            if (topicReplicasByNode.getOrDefault(node, 0) > limit) {
                int count = topicReplicasByNode.getOrDefault(node, 0);
                findings.add("Broker " + node + " would host " + Text.count(count, "replica") + " of " + topic.name()
                        + "; the request allows " + limit + ".");
            }
        }
    }

    private void checkBrokerLimits() {
        int limit = request.limits().replicasPerBroker().orElse(Integer.MAX_VALUE);
        for (BrokerLoad load : after.loads()) {
            if (newReplicasByNode.containsKey(load.broker()) && load.replicas() > limit) {
                findings.add("Broker " + load.broker() + " would host " + Text.count(load.replicas(), "replica")
                        + "; the request allows " + limit + ".");
            }
        }
        incomingBytesByNode.forEach((node, bytes) -> {
            long room = brokers.usableBytes(node);
            if (bytes > room) {
                findings.add("Broker " + node + " would receive " + bytes + " bytes, but has room for " + room + ".");
            }
        });
    }

    private static List<Integer> without(List<Integer> some, List<Integer> others) {
        List<Integer> remaining = new ArrayList<>(some);
        remaining.removeAll(others);
        return remaining;
    }
}
