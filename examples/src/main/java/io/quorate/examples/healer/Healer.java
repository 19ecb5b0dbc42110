// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.healer;

import io.quorate.Quorate;
import io.quorate.claim.HeldClaim;
import io.quorate.cluster.ClusterState;
import io.quorate.error.KafkaOperationException;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.execute.ReassignmentExecution;
import io.quorate.reassignment.execute.ReassignmentResult;
import io.quorate.reassignment.journal.TopicJournal;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Moves the replicas off brokers that stay down. Arguments: bootstrap servers, seconds of grace, throttle in MB/s. */
public final class Healer {
    private static final Duration PAUSE = Duration.ofSeconds(2);

    private final Quorate quorate;
    private final Reassignments moves;
    private final HealingRules rules;
    private Set<Integer> onlineAtLastResume = Set.of();

    private Healer(Quorate quorate, Reassignments moves, Duration grace) {
        this.quorate = quorate;
        this.moves = moves;
        this.rules = new HealingRules(grace);
    }

    public static void main(String[] args) throws InterruptedException {
        Map<String, Object> settings = Map.of("bootstrap.servers", args[0]);
        Duration grace = Duration.ofSeconds(Long.parseLong(args[1]));
        DataRate throttle = DataRate.ofMegabytesPerSecond(Integer.parseInt(args[2]));
        try (Quorate quorate = Quorate.connect(settings)) {
            for (; ; Time.system().sleep(PAUSE)) {
                try (HeldClaim lead = quorate.claims().takeRole("healer", "replacing dead brokers")) {
                    System.out.println("Leading");
                    Reassignments moves = Reassignments.of(quorate.under(lead))
                            .journal(TopicJournal.builder(settings).build())
                            .throttle(throttle);
                    Healer healer = new Healer(quorate, moves, grace);
                    for (; lead.isHeld(); Time.system().sleep(PAUSE)) {
                        healer.step();
                    }
                } catch (KafkaOperationException e) { // another instance leads, or the cluster does not answer
                    System.out.println(e.getMessage());
                }
            }
        }
    }

    /** Does at most one thing, because the cluster may have changed when that ends. */
    private void step() {
        ClusterState now = quorate.observe();
        List<Integer> dead = rules.dead(now);
        Optional<String> reasonToWait = HealingRules.reasonToWait(now);
        try {
            if (reasonToWait.isPresent()) {
                System.out.println("Doing nothing, because " + reasonToWait.get());
            } else if (!dead.isEmpty()) {
                empty(dead.getFirst(), now);
            } else if (!now.onlineBrokers().equals(onlineAtLastResume)) {
                // An earlier leader may have left a run, and a broker that is back may still be throttled.
                moves.resume().ifPresent(Healer::finish);
                onlineAtLastResume = now.onlineBrokers();
            }
        } catch (KafkaOperationException e) {
            System.out.println(e.getMessage());
        }
    }

    private void empty(int broker, ClusterState now) {
        rules.postpone(broker);
        ReassignmentPlan plan =
                ReassignmentPlanner.plan(now, ReassignmentRequest.of(ReassignmentGoal.decommission(broker)));
        HealingRules.objection(plan, now)
                .ifPresentOrElse(
                        reason -> System.out.println("Not emptying broker " + broker + ". " + reason),
                        () -> finish(moves.start(plan)));
    }

    private static void finish(ReassignmentExecution run) {
        System.out.println("Running " + run.runId());
        // Not requireSuccess(): a throttle that is left on the dead broker is no failure.
        ReassignmentResult result =
                run.completion().toCompletableFuture().join().throwIfFailed();
        System.out.println(result.describe());
        System.out.println("If the broker will not return, unregister it. Otherwise, start it and plan AddBrokers.");
    }
}
