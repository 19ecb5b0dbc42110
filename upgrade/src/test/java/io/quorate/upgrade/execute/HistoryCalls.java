// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.error.RefusedException;
import io.quorate.upgrade.execute.HistoryJudge.Invariant;
import io.quorate.upgrade.journal.UpgradeJournalSession;
import io.quorate.upgrade.journal.UpgradeRecord;
import io.quorate.upgrade.progress.RunProblem;
import io.quorate.upgrade.progress.UpgradeResult;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Makes the operator's calls in a {@link GeneratedHistory}, each with a new coordinator, and has their results judged. */
record HistoryCalls(Simulation simulation, HistoryTroubles troubles, HistoryJudge judge, Consumer<String> log) {
    enum Call {
        START,
        ROLL_BACK
    }

    /** Returns empty if the call was refused or killed. */
    Optional<UpgradeResult> make(Call call, Function<RollingUpgradeCoordinator.Builder, UpgradeExecution> launch) {
        log.accept(call.name());
        RollingUpgradeCoordinator.Builder coordinator = simulation
                .with(new FaultyJournal(simulation.journal()) {
                    @Override
                    void append(UpgradeJournalSession session, UpgradeRecord entry) {
                        troubles.noteJournalRecord();
                        session.append(entry);
                    }
                })
                .coordinator()
                .gateTimeout(Duration.ofMinutes(1))
                .nodeTimeout(Duration.ofMinutes(1))
                .polling(Duration.ofSeconds(1), 2);
        try {
            UpgradeResult result = launch.apply(coordinator).await(Duration.ofMinutes(1));
            log.accept("-> " + result.outcome() + " " + RunProblem.sentencesOf(result.problems()) + ", warnings "
                    + result.warnings());
            judge.judgeResult(result);
            return Optional.of(result);
        } catch (RefusedException refused) {
            log.accept("-> refused: " + refused.getMessage());
        } catch (KillingJournal.Killed | RuntimeException e) {
            if (e instanceof KillingJournal.Killed || e.getCause() instanceof KillingJournal.Killed) {
                log.accept("-> killed");
            } else {
                judge.report(Invariant.A_CALL_ENDS_WITH_A_RESULT, e + ", caused by " + e.getCause());
            }
        }
        return Optional.empty();
    }
}
