// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.admission;

import io.quorate.cluster.OngoingReassignment;
import io.quorate.cluster.Partition;
import io.quorate.internal.remedy.LostNodeRemedies;
import io.quorate.internal.text.Text;
import io.quorate.reassignment.internal.admission.Admission.Candidate;
import io.quorate.reassignment.internal.admission.Admission.Urgency;
import io.quorate.reassignment.internal.moves.MoveTable;
import io.quorate.reassignment.internal.moves.ObservedMove;
import io.quorate.reassignment.internal.moves.Ongoing;
import io.quorate.reassignment.internal.moves.ProgressMeter;
import io.quorate.reassignment.internal.moves.Route;
import io.quorate.reassignment.internal.moves.Route.Pace;
import io.quorate.reassignment.plan.internal.retention.Handover;
import io.quorate.reassignment.progress.MoveState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Decides at a poll which pending moves take their next step, and why others do not. It changes nothing in the cluster. If a receiver is
 * lost or full, it redirects the move to another broker in the table. Each step passes {@link StepCheck}. {@code MoveLoop} calls it.
 *
 * @param rollbackPatience present only in a rollback, which never redirects a move: how long it waits for an offline original broker
 */
public record StartDecision(
        MoveTable table,
        MoveOrder order,
        BrokerWatch brokers,
        DiskWatch disks,
        ReplacementBrokers replacements,
        StepCheck.Receivers receivers,
        Optional<Duration> rollbackPatience,
        Pace pace) {
    /** A large single replica is copied only from a broker that has been online for this long. */
    private static final Duration STEADY = Duration.ofSeconds(15);

    private static final int MOST_REASONS = 5;

    /**
     * What was decided.
     *
     * @param start the steps to take now
     * @param redirected the moves that go elsewhere from now on, and where they went before
     * @param impossible the moves that can never be made, and why
     * @param reasons why moves are waiting; only the first few reasons
     * @param onlySingleReplicas whether large partitions with a single replica are all that is left
     */
    public record Decision(
            List<Candidate> start,
            Map<Integer, Route> redirected,
            Map<Integer, String> impossible,
            Set<String> reasons,
            boolean onlySingleReplicas) {}

    /**
     * Decides about the {@code idle} moves, which have no reassignment in flight. At most {@code maxMoves} of them start. Large
     * partitions with a single replica wait until no other move is left.
     */
    public Decision decide(List<ObservedMove> idle, PolledCluster view, Slots slots, LargeCopies large, int maxMoves) {
        boolean onlySingleReplicas = onlySingleReplicasAreLeft();
        Slots limits = onlySingleReplicas ? slots.forSingleReplicas() : slots;
        Traffic traffic = traffic(view.ongoing(), limits);
        Decision found = new Decision(
                new ArrayList<>(),
                new LinkedHashMap<>(),
                new LinkedHashMap<>(),
                new LinkedHashSet<>(),
                onlySingleReplicas);
        DiskLedger ledger = disks.ledgerWithout(idle);
        if (rollbackPatience.isPresent()) {
            // Asking about all moves together reads in a few requests what would take one for each partition below.
            receivers.confirmedRefusals(
                    view.state(),
                    idle.stream()
                            .flatMap(move ->
                                    StepCheck.leadHandovers(move, move.route().to(), table.bytes(move.number())))
                            .toList());
        }
        for (ObservedMove move : idle) {
            if (onlySingleReplicas || !isLargeSingleReplica(move.number())) {
                addNextStep(move, view, ledger, found);
            }
        }
        found.start().sort(Comparator.comparingInt(candidate -> order.rank(candidate.move())));
        large.countRunning();
        // The order says which candidates may compete, and Admission picks among them by urgency and free slots. It
        // calls reserve last, and starts every step that reserve accepts, so nothing is reserved in vain.
        Predicate<Candidate> reserve = step -> tryReserve(step, large, ledger, found);
        List<Candidate> chosen =
                order.choose(found.start(), steps -> Admission.choose(steps, traffic, maxMoves, reserve));
        large.describeBlockedSteps(found.start(), limits, table).ifPresent(found.reasons()::add);
        return new Decision(chosen, found.redirected(), found.impossible(), found.reasons(), onlySingleReplicas);
    }

    /** Counts all reassignments in flight, because those of other clients take slots on the brokers too. */
    private Traffic traffic(Ongoing ongoing, Slots slots) {
        Traffic traffic = new Traffic(slots);
        for (OngoingReassignment found : ongoing.all()) {
            int move = table.find(found.partition());
            // A reassignment does not name its leader, so the first of the replicas that are not being added stands in.
            List<Integer> sources = Route.without(found.replicas(), found.adding());
            traffic.add(
                    sources.isEmpty() ? found.replicas().getFirst() : sources.getFirst(),
                    found.adding(),
                    move < 0 ? MoveTable.UNKNOWN_SIZE : table.bytes(move));
        }
        return traffic;
    }

    private boolean onlySingleReplicasAreLeft() {
        boolean left = false;
        for (int move = 0; move < table.size(); move++) {
            if (table.state(move) == MoveState.PENDING || table.state(move) == MoveState.IN_FLIGHT) {
                if (!isLargeSingleReplica(move)) {
                    return false;
                }
                left = true;
            }
        }
        return left;
    }

    /** Such a partition is offline if its broker dies during the copy. Small ones are left out, because their copy ends at once. */
    private boolean isLargeSingleReplica(int move) {
        return table.isSingleReplica(move) && !isSmall(table.bytes(move));
    }

    private static boolean isSmall(long bytes) {
        return bytes >= 0 && bytes <= Slots.ONE_FETCH;
    }

    /** Works out the next step of a move, after any reroute, and adds it to the decision: as a candidate, as impossible, or as waiting. */
    private void addNextStep(ObservedMove observed, PolledCluster view, DiskLedger ledger, Decision found) {
        int move = observed.number();
        TopicPartition name = table.partition(move);
        Partition partition = observed.partition();

        long bytes = Math.max(table.bytes(move), ProgressMeter.replicaSize(view.logDirs(), partition.leader(), name));
        Route route = reroute(observed, Math.max(0, bytes), view, ledger, found);
        List<Integer> failed = brokers.failedDisks().lostReplicas(name, partition);
        Set<Integer> usable = failed.isEmpty() ? brokers.usable() : Set.copyOf(Route.without(brokers.usable(), failed));
        List<Integer> target = route.nextStep(
                partition.replicas(),
                route.withoutLaggingLeaver(usable, partition),
                isSmall(bytes) ? Pace.ALL_AT_ONCE : pace,
                replacements::countRacks,
                step -> receivers.acceptsAll(
                        view.state(),
                        StepCheck.leadHandovers(observed, step, bytes).toList()));
        List<Integer> adding = Route.without(target, partition.replicas());
        Optional<String> impossible = (adding.isEmpty()
                        ? Optional.<String>empty()
                        : reasonImpossible(observed, adding, failed).or(() -> disks.reasonToGiveUp(name, adding)))
                .or(() -> reasonToSkipRollback(observed, target, bytes, view));
        if (impossible.isPresent()) {
            found.impossible().put(move, impossible.get());
            return;
        }
        Optional<String> refusal = (adding.isEmpty() ? Optional.<String>empty() : reasonToWait(observed, adding))
                .or(() -> target.stream()
                        .filter(brokers::awaitsUncordon)
                        .findFirst()
                        .map(node -> name + " is waiting until the cordon of broker " + node + " can be lifted"))
                .or(() -> StepCheck.reasonToAwaitIsr(observed, target, view))
                .or(() -> receivers.reasonToDelay(name).filter(_ -> rollbackPatience.isEmpty()));
        if (refusal.isEmpty()) {
            Urgency urgency = urgency(partition, failed, view.minIsr().applyAsInt(name.topic()));
            found.start()
                    .add(new Candidate(move, partition.replicas(), target, partition.leader(), adding, bytes, urgency));
        } else {
            addReason(found, refusal.get());
        }
    }

    /**
     * A rollback leaves a partition where it is if its next or its last step would hand the lead to a broker that deletes records. A
     * forward run halts instead, when {@code MoveLoop} is about to start such a step.
     */
    private Optional<String> reasonToSkipRollback(
            ObservedMove observed, List<Integer> step, long bytes, PolledCluster view) {
        if (rollbackPatience.isEmpty()) {
            return Optional.empty();
        }
        List<Integer> original = observed.route().to();
        List<Handover> handovers = Stream.of(step, original)
                .flatMap(target -> StepCheck.leadHandovers(observed, target, bytes))
                .distinct()
                .toList();
        return receivers.confirmedRefusals(view.state(), handovers).stream()
                .findFirst()
                .map(refusal ->
                        "not rolled back to " + original + ", because that would change its leader. " + refusal);
    }

    /**
     * Reserves a step's share of the throttle and its disk space: both, or neither. Returns whether it did. A lack of space is added to the
     * decision's reasons.
     */
    private boolean tryReserve(Candidate step, LargeCopies large, DiskLedger ledger, Decision found) {
        if (!large.admits(step)) {
            return false;
        }
        TopicPartition name = table.partition(step.move());
        var copies = step.adding().stream()
                .map(node -> disks.copy(ledger, name, step.leader(), node))
                .toList();
        Optional<String> refusal =
                copies.stream().flatMap(copy -> ledger.refusal(copy).stream()).findFirst();
        if (refusal.isPresent()) {
            addReason(found, name + " is waiting: " + refusal.get());
            return false;
        }
        copies.forEach(copy -> disks.reserve(ledger, name, copy));
        large.countStarting(step);
        return true;
    }

    private static void addReason(Decision found, String reason) {
        if (found.reasons().size() < MOST_REASONS) {
            found.reasons().add(reason);
        }
    }

    private Optional<String> reasonImpossible(ObservedMove observed, List<Integer> adding, List<Integer> failed) {
        Partition partition = observed.partition();
        // A rollback cannot choose another receiver, so a failed disk or a broker that stays away makes its move
        // impossible. Any move is impossible if every replica is in a failed log dir or was offline at planning.
        List<Integer> lostCopies = brokers.failedDisks().lostCopies(observed.name(), adding);
        if (rollbackPatience.isPresent() && !lostCopies.isEmpty()) {
            return Optional.of(FailedDisks.describe(observed.name(), lostCopies));
        }
        if (partition.isOffline()
                && !failed.isEmpty()
                && brokers.wereGoneBefore(Route.without(partition.replicas(), failed))) {
            return Optional.of("no replica to copy from: " + FailedDisks.describe(observed.name(), failed));
        }
        Set<Integer> lost =
                rollbackPatience.map(time -> brokers.awayFor(time, adding)).orElse(Set.of());
        if (!lost.isEmpty()) {
            return Optional.of("the target needs offline " + Text.named("broker", lost));
        }
        return partition.isOffline() && brokers.wereGoneBefore(partition.replicas())
                ? Optional.of("no replica to copy from: all are on offline "
                        + Text.named("broker", partition.replicas()) + ". " + LostNodeRemedies.ELECT_UNCLEANLY)
                : Optional.empty();
    }

    private Optional<String> reasonToWait(ObservedMove observed, List<Integer> adding) {
        TopicPartition name = observed.name();
        Partition partition = observed.partition();
        for (int node : adding) {
            if (brokers.failedDisks().lostCopy(name, node)) {
                return Optional.of(
                        FailedDisks.describe(name, List.of(node)) + ", and the plan allows no other receiver");
            }
            if (!brokers.online().contains(node)) {
                boolean irreplaceable = rollbackPatience.isEmpty()
                        && !brokers.lost(Set.of(node)).isEmpty();
                return Optional.of(name + " is waiting for broker " + node + ", which is offline"
                        + (irreplaceable
                                ? ", and the plan's goal, racks and limits allow no other that keeps its records"
                                : ""));
            }
        }
        if (partition.isOffline()) {
            return Optional.of(
                    name + " has no leader to copy from; start its brokers. " + LostNodeRemedies.ELECT_UNCLEANLY);
        }
        return isLargeSingleReplica(observed.number()) && !brokers.isSteady(partition.leader(), STEADY)
                ? Optional.of(
                        name + " has one replica, and its broker " + partition.leader() + " has only just come online")
                : Optional.empty();
    }

    private Urgency urgency(Partition partition, List<Integer> failed, int minIsr) {
        boolean gone = !failed.isEmpty() || !brokers.online().containsAll(partition.replicas());
        if (gone && partition.isr().size() <= minIsr) {
            return Urgency.REPAIR;
        }
        return partition.isUnderReplicated() && !gone ? Urgency.UNDER_REPLICATED : Urgency.USUAL;
    }

    /**
     * Replaces receivers that are lost or full, if the plan's request allows it, and records that in the table and the decision. Returns
     * the route that applies from now on.
     */
    private Route reroute(ObservedMove observed, long bytes, PolledCluster view, DiskLedger ledger, Decision found) {
        Route route = observed.route();
        List<Integer> missing = Route.without(route.to(), observed.partition().replicas());
        Set<Integer> toReplace = brokers.lost(missing);
        toReplace.addAll(brokers.failedDisks().lostCopies(observed.name(), missing));
        missing.stream().filter(node -> disks.isFull(ledger, observed, node)).forEach(toReplace::add);
        Optional<List<Integer>> other = toReplace.isEmpty() || rollbackPatience.isPresent()
                ? Optional.empty()
                : replacements.reroute(
                        observed,
                        toReplace,
                        bytes,
                        view.state(),
                        node -> brokers.usable().contains(node)
                                && !brokers.failedDisks().lostCopy(observed.name(), node)
                                && ledger.refusal(disks.copy(
                                                ledger,
                                                observed.name(),
                                                observed.partition().leader(),
                                                node))
                                        .isEmpty());
        if (other.isEmpty()) {
            return route;
        }

        table.redirect(observed.number(), other.get());
        found.redirected().put(observed.number(), route);
        return table.route(observed.number());
    }
}
