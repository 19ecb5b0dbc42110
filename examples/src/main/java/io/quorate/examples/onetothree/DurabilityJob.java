// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.onetothree;

import io.quorate.Quorate;
import io.quorate.cluster.ClusterState;
import io.quorate.examples.connection.Looks;
import io.quorate.examples.console.Checklist;
import io.quorate.examples.console.ProgressBar;
import io.quorate.observe.ClusterObserver;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.durability.DurabilityChecklist;
import io.quorate.reassignment.durability.DurabilityPlan;
import io.quorate.reassignment.durability.DurabilityPlanner;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.execute.DurabilityExecution;
import io.quorate.reassignment.execute.DurabilityResult;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;

/** The steps that {@link EmbeddedCluster} and {@link ExistingCluster} share to make a cluster durable: back up, plan, run and check. */
final class DurabilityJob {
    private static final DurabilityPolicy POLICY = DurabilityPolicy.builder().build();

    private static final int MOST_TRIES = 5;

    private final PrintStream out;
    private final Admin admin;
    private final Quorate quorate;

    DurabilityJob(PrintStream out, Quorate quorate) {
        this.out = out;
        this.quorate = quorate;
        this.admin = quorate.admin();
    }

    void backUp(@Nullable Path chosen) throws IOException {
        ClusterState state = quorate.observe();
        Path file = chosen != null
                ? chosen
                : Path.of(System.getProperty("java.io.tmpdir"), "quorate-backup-" + state.clusterId() + ".json");
        quorate.backup().writeTo(file);
        out.println("Backup without records (topics, configs, offsets, ACLs, quotas): " + file);
    }

    DurabilityPlan plan() {
        return plan(quorate.observe());
    }

    static DurabilityPlan plan(ClusterState state) {
        return DurabilityPlanner.targeting(POLICY).plan(state);
    }

    DurabilityResult run(DurabilityPlan plan, Duration timeout) {
        Reassignments moves = Reassignments.of(quorate).durabilityListener(new ProgressBar(out));
        try (DurabilityExecution run = moves.start(plan)) {
            DurabilityResult result = run.await(timeout);
            // Not requireSuccess(): a briefly fenced broker fails the run's checklist, which callers poll again.
            if (result.failure().isPresent()) {
                throw result.failure().get();
            }
            return result;
        }
    }

    /**
     * Plans and runs until nothing is left to do, and returns the cluster as it was seen then. On a busy machine a broker may be
     * fenced for a moment at any time, and lose its leaderships.
     */
    ClusterState settle(Duration timeout) {
        for (int tries = 0; ; tries++) {
            ClusterState state = Looks.until(
                    ClusterObserver.builder(admin).build(),
                    seen -> plan(seen).problems().isEmpty());
            DurabilityPlan plan = plan(state);
            if (plan.isEmpty() || tries == MOST_TRIES) {
                return state;
            }
            if (plan.problems().isEmpty()) {
                run(plan, timeout);
            }
        }
    }

    void check(Checklist list) {
        check(
                list,
                Looks.until(
                        ClusterObserver.builder(admin).build(),
                        seen -> DurabilityChecklist.of(POLICY, seen).isMet()));
    }

    static void check(Checklist list, ClusterState state) {
        DurabilityChecklist.of(POLICY, state)
                .lines()
                .forEach(line -> list.add(line.question(), line.met(), line.seen()));
    }
}
