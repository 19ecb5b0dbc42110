// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunJournal.Action;
import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.state.MigrationPhase;
import io.quorate.upgrade.plan.Roll;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/** Decides whether a part of a migration may begin now, by what is written about the runs before it. */
final class MigrationOpening {
    private final MigrationPlan plan;
    private final RunJournal journal;

    MigrationOpening(MigrationPlan plan, RunJournal journal) {
        this.plan = plan;
        this.journal = journal;
    }

    void open(Mode mode) {
        String what =
                switch (mode) {
                    case ROLL -> "start the migration";
                    case FINALIZE -> "finalize the migration";
                    case ROLL_BACK -> "go back to ZooKeeper";
                };
        if (journal.isSettled()) {
            refuseUnfit(what, mode);
            begin();
        } else {
            refuseOther(what);
            refuseTurn(what, mode);
            refuseUnseen(what);
        }
        journal.enter(mode);
    }

    private void refuseUnfit(String what, Mode mode) {
        if (mode == Mode.ROLL && !plan.isExecutable()) {
            List<String> reasons = new ArrayList<>();
            plan.preflight().blocking().forEach(finding -> reasons.add(finding.describe()));
            plan.survey()
                    .signs()
                    .phase()
                    .filter(phase -> !phase.leadsBack())
                    .ifPresent(phase -> reasons.add("The cluster is there: " + phase.describe() + "."));
            throw new UpgradeRefusedException(what, reasons);
        }
        Optional<String> obstacle = plan.survey().obstacle();
        if (obstacle.isPresent()) {
            throw new UpgradeRefusedException(what, List.of(obstacle.get()));
        }
        if (mode == Mode.ROLL_BACK && plan.survey().signs().phase().equals(Optional.of(MigrationPhase.FINALIZED))) {
            throw new UpgradeRefusedException(what, List.of("The migration is finalized, and nothing leads back."));
        }
    }

    private void refuseOther(String what) {
        if (!journal.begun("plan").equals(key())) {
            throw new UpgradeRefusedException(
                    what,
                    List.of("Run " + journal.runId() + " of another plan is not finished: " + journal.begun("plan")
                            + ". Finish it or take it back first. This plan: " + key() + "."));
        }
    }

    /** From the way back nothing turns round, and from the end only as long as no controller was touched. */
    private void refuseTurn(String what, Mode mode) {
        Mode now = journal.mode().orElse(Mode.ROLL);
        boolean hasBegun = plan.request().controllers().keySet().stream()
                .map(node -> RunJournal.restartKey(Roll.Purpose.WITHOUT_ZOOKEEPER.name(), node))
                .anyMatch(turn -> journal.isIntended(Action.STOP, turn));
        boolean turns = mode != now && (now == Mode.ROLL_BACK || (now == Mode.FINALIZE && hasBegun));
        if (turns) {
            throw new UpgradeRefusedException(
                    what,
                    List.of("Run " + journal.runId() + " is at " + now + ". Call the matching method to continue it."));
        }
    }

    /** A broker without replicas that an earlier coordinator stopped is nowhere to be seen but here. */
    private void refuseUnseen(String what) {
        Set<Integer> unseen = journal.touched();
        unseen.removeAll(plan.brokerIds());
        unseen.removeAll(plan.request().controllers().keySet());
        if (!unseen.isEmpty()) {
            throw new UpgradeRefusedException(
                    what,
                    List.of("Brokers " + unseen
                            + " were begun with, and the plan does not have them: they are down. Start"
                            + " them as they are, and plan again."));
        }
    }

    private void begin() {
        Map<String, String> values = new TreeMap<>();
        values.put("runId", UUID.randomUUID().toString());
        values.put("plan", key());
        values.put("clusterId", plan.clusterId());
        journal.begin(values);
        new TreeMap<>(plan.request().overrides()).forEach((check, reason) -> journal.override(check.id(), reason));
    }

    private String key() {
        return plan.clusterId() + " from ZooKeeper to KRaft, controllers "
                + plan.request().voters();
    }
}
