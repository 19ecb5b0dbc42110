// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.error.StillRunningException;
import io.quorate.testkit.load.PhaseReport;
import io.quorate.testkit.load.WorkloadReport;
import io.quorate.time.Time;
import io.quorate.upgrade.execute.UpgradeExecution;
import io.quorate.upgrade.execute.ZooKeeperMigration;
import io.quorate.upgrade.migration.state.MigrationPhase;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.NewTopic;
import org.jspecify.annotations.Nullable;

/**
 * A migration from ZooKeeper to KRaft under load, with the steps that are named: {@code plan}, {@code start}, {@code back},
 * {@code finalize}, {@code upgrade:4.4.0}, {@code topic:NAME}, {@code lonely:SECONDS} (one controller votes alone, so that the
 * epoch of the quorum grows), {@code restart:BROKER}; {@code until:PHASE} and {@code interrupted:SECONDS} (the coordinator lets go of it again and again, wherever
 * it is); {@code killing:controllers}, {@code killing:zookeeper} and {@code killing:none} while the next steps go on. With {@code -Dcontrollers=1} there is one controller instead of three.
 *
 * <p>{@code .ci/bench upgrade io.quorate.upgrade.proof.ProvenMigration start back} runs the given steps under load, on three brokers with
 * two log dirs, TLS, SCRAM users, ACLs, quotas and encoded passwords. It checks that the metadata is unchanged, and that no acknowledged
 * record is lost, duplicated or reordered. Its steps cover finalization, rollbacks from phases 3, 4 and 5, a broker that fails to start
 * in KRaft mode, and kills of ZooKeeper, controllers and the coordinator.
 */
public final class ProvenMigration {
    private static @Nullable DyingNodes dying;

    private ProvenMigration() {}

    /**
     * Runs the steps.
     *
     * @param steps in order
     * @throws Exception if one fails, or a record was lost
     */
    public static void main(String[] steps) throws Exception {
        try (MigrationProof migration = MigrationProof.start(Integer.getInteger("controllers", 3))) {
            long begun = System.nanoTime();
            Set<String> kept = migration.secured().kept();
            for (String step : steps) {
                long since = System.nanoTime();
                migration.proof().load().mark("step " + step + ", at " + (since - begun) / 1_000_000_000 + " s");
                take(migration, step.split(":", 2));
                System.out.printf(
                        "%6.1f s: %s took %.1f s%n",
                        (System.nanoTime() - begun) / 1e9, step, (System.nanoTime() - since) / 1e9);
            }
            migration.secured().assertKeeps(kept);
            WorkloadReport report = migration.proof().load().stop(Duration.ofMinutes(2));
            report.phases().stream()
                    .sorted(java.util.Comparator.comparing(PhaseReport::longestTimeWithoutAck)
                            .reversed())
                    .limit(12)
                    .forEach(phase ->
                            System.out.println(phase.longestTimeWithoutAck() + " without ack: " + phase.name()));
            System.out.println(report.summary());
            report.throwIfNotClean();
        }
        System.exit(0);
    }

    private static void take(MigrationProof migration, String[] step) throws Exception {
        switch (step[0]) {
            case "plan" -> System.out.println(migration.migration().plan().describe());
            case "start" -> migration.end(ZooKeeperMigration::start, Outcome.ROLLED);
            case "unfit" -> unfit(migration, Integer.parseInt(step[1]));
            case "until" -> until(migration, MigrationPhase.valueOf(step[1]));
            case "interrupted" -> interrupted(migration, Duration.ofSeconds(Integer.parseInt(step[1])));
            case "killing" -> {
                if (dying != null) {
                    dying.close();
                }
                dying = step[1].equals("none") ? null : DyingNodes.of(migration.cluster(), step[1]);
            }
            case "back" -> migration.end(ZooKeeperMigration::rollBack, Outcome.ROLLED_BACK);
            case "finalize" -> migration.end(ZooKeeperMigration::finalizeMigration, Outcome.FINISHED);
            case "upgrade" -> {
                UpgradePlan plan = migration.proof().planTo(step[1]);
                migration.proof().end(migration.proof().coordinator().build().start(plan), Outcome.ROLLED);
                migration.proof().end(migration.proof().coordinator().build().finalizeUpgrade(plan), Outcome.FINISHED);
            }
            case "topic" ->
                migration
                        .cluster()
                        .admin()
                        .createTopics(List.of(
                                new NewTopic(step[1], 3, (short) 3).configs(Map.of("min.insync.replicas", "2"))))
                        .all()
                        .get(1, TimeUnit.MINUTES);
            case "lonely" -> {
                migration.cluster().stop(101, 102);
                Time.system().sleep(Duration.ofSeconds(Integer.parseInt(step[1])));
                migration.cluster().start(101, 102);
            }
            case "restart" -> {
                migration.cluster().stop(Integer.parseInt(step[1]));
                migration.cluster().start(Integer.parseInt(step[1]));
                while (!migration.migration().plan().isExecutable()) {
                    Time.system().sleep(Duration.ofMillis(500));
                }
            }
            default -> throw new IllegalArgumentException("No such step: " + step[0]);
        }
        System.out.println(
                "phase by Admin alone: " + migration.migration().phaseByAdmin().describe());
    }

    /** A broker that does not start in KRaft mode, for a listener that only controllers may have there, runs as before in the end. */
    private static void unfit(MigrationProof migration, int node) throws IOException {
        String listeners =
                Objects.requireNonNull(migration.cluster().properties(node).get("listeners"));
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            migration
                    .cluster()
                    .configure(
                            node,
                            Map.of("listeners", listeners + ",CONTROLLER://127.0.0.1:" + free.getLocalPort()),
                            Set.of());
        }
        System.out.println(
                migration.end(ZooKeeperMigration::start, Outcome.BLOCKED).describe());
        migration.cluster().configure(node, Map.of("listeners", listeners), Set.of());
    }

    /** Begins, and ends it in this phase. */
    private static void until(MigrationProof migration, MigrationPhase phase) throws InterruptedException {
        UpgradeExecution execution = migration.begin();
        while (!isIn(migration, phase)) {
            Time.system().sleep(Duration.ofMillis(200));
        }
        execution.abort();
        System.out.println(execution.await(Duration.ofMinutes(5)).describe());
    }

    private static boolean isIn(MigrationProof migration, MigrationPhase phase) {
        try {
            return migration.migration().phaseByAdmin().compareTo(phase) >= 0;
        } catch (IllegalStateException _) {
            return false; // a node that restarts does not tell
        }
    }

    /** As if the coordinator died after so long, and somebody started another one. */
    private static void interrupted(MigrationProof migration, Duration after) {
        for (int times = 0; times < 40; times++) {
            UpgradeExecution execution = migration.begin();
            try {
                UpgradeResult result = execution.await(after);
                assertThat(result.outcome()).as(result.describe()).isEqualTo(Outcome.ROLLED);
                System.out.println("coordinators: " + (times + 1));
                return;
            } catch (StillRunningException _) {
                execution.close();
                System.out.println(
                        "let go of: " + execution.await(Duration.ofMinutes(1)).describe());
            }
        }
        throw new AssertionError("It did not come to an end");
    }
}
