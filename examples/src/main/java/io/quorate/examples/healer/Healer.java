// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.healer;

import io.quorate.Quorate;
import io.quorate.claim.HeldClaim;
import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.error.KafkaOperationException;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.execute.ReassignmentExecution;
import io.quorate.reassignment.journal.TopicJournal;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Replaces brokers that stay down. Arguments: bootstrap servers, seconds of grace, throttle in MB/s. */
public final class Healer {
    private final Map<Integer, Instant> downSince = new TreeMap<>();
    private final Duration grace;
    private boolean resumes = true;

    Healer(Duration grace) {
        this.grace = grace;
    }

    /** A claimed broker is down on purpose, and any broker may be if claims are unreadable. */
    List<Integer> dead(ClusterState now) {
        List<Integer> down = now.brokers().orElse(List.of()).stream()
                .filter(broker -> broker.fenced() && now.claims().isComplete())
                .map(Broker::nodeId)
                .filter(id -> now.claims().orElse(List.of()).stream().noneMatch(claim -> claim.covers(id)))
                .toList();
        resumes = downSince.keySet().retainAll(down); // a broker that is back may still be throttled
        Instant limit = now.observedAt().minus(grace);
        return down.stream()
                .filter(id ->
                        downSince.computeIfAbsent(id, any -> now.observedAt()).isBefore(limit))
                .toList();
    }

    public static void main(String[] args) throws InterruptedException {
        Map<String, Object> settings = Map.of("bootstrap.servers", args[0]);
        Duration grace = Duration.ofSeconds(Long.parseLong(args[1]));
        DataRate throttle = DataRate.ofMegabytesPerSecond(Integer.parseInt(args[2]));
        try (Quorate quorate = Quorate.connect(settings)) {
            for (; ; Time.system().sleep(Duration.ofSeconds(2))) {
                try (HeldClaim lead = quorate.claims().takeRole("healer", "replacing dead brokers")) {
                    System.out.println("Leading");
                    Reassignments moves = Reassignments.of(quorate.under(lead))
                            .journal(TopicJournal.builder(settings).build())
                            .throttle(throttle);
                    Healer healer = new Healer(grace);
                    for (; lead.isHeld(); Time.system().sleep(Duration.ofSeconds(2))) {
                        if (healer.resumes) {
                            moves.resume().ifPresent(Healer::finish); // what an earlier run left
                        }
                        for (int broker : healer.dead(quorate.observe())) {
                            finish(moves.start(moves.plan(ReassignmentGoal.decommission(broker))));
                            moves.unregister(broker);
                            System.out.println("Replaced broker " + broker);
                        }
                    }
                } catch (KafkaOperationException e) { // another instance leads, or it cannot be done now
                    System.out.println(e.getMessage());
                }
            }
        }
    }

    private static void finish(ReassignmentExecution run) {
        System.out.println("Running " + run.runId());
        // Not requireSuccess(): a throttle left on the dead broker must not prevent unregistering it.
        run.completion().toCompletableFuture().join().throwIfFailed();
    }
}
