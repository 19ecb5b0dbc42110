// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.phase;

import io.quorate.cluster.Observed;
import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.LoginWait;
import io.quorate.internal.text.Reasons;
import io.quorate.internal.text.Text;
import io.quorate.observe.ClusterObservationException;
import io.quorate.upgrade.internal.roll.Verifier;
import io.quorate.upgrade.internal.run.Canary;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.internal.run.RunLogins;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.journal.JournalException;
import io.quorate.upgrade.journal.JournalOwnershipException;
import io.quorate.upgrade.journal.JournalSession;
import io.quorate.upgrade.lifecycle.FencedException;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.state.RunPhase;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.KafkaException;

/** One call of a run (start, finalize or roll back): the baseline, the work, the verification and the result. */
public final class UpgradeRun {
    private static final String LOST_TOKEN = "If no other coordinator is running, the nodes hold a higher fencing"
            + " token than this journal. Use the journal of the earlier runs, or"
            + " write the higher number into the file 'token' of this journal.";

    private final RunContext context;
    private final Canary canary;
    private final Verifier verifier;
    private final Work work;

    /** What a call does once the baseline is known. */
    public interface Work {
        Outcome apply(Verifier verifier);

        /** Restores nodes that keep the run from reading the cluster. */
        default void unlock(Verifier verifier) {}
    }

    public UpgradeRun(RunContext context, Canary canary, Work work) {
        this.context = context;
        this.canary = canary;
        this.verifier = new Verifier(context, canary);
        this.work = work;
    }

    /** Whether a roll belongs to the part of an upgrade that can be rolled back. */
    static boolean isReversible(Roll roll) {
        return roll.purpose() != Roll.Purpose.PROTOCOL && roll.purpose() != Roll.Purpose.MESSAGE_FORMAT;
    }

    public static boolean hasMore(UpgradePlan plan) {
        return !plan.finalization().isEmpty() || !plan.rolls().stream().allMatch(UpgradeRun::isReversible);
    }

    /** Runs to the end, gives up the journal, and hands over the result. */
    public void complete(JournalSession session, CompletableFuture<UpgradeResult> completion) {
        UpgradeResult result = null;
        Throwable failure = null;
        try {
            result = run();
        } catch (RuntimeException | Error e) {
            failure = e;
            context.journal().interrupted().forEach(node -> context.tracker()
                    .warn("The run failed during the restart of node " + node
                            + ", which may be down. Repeat the call."));
        }
        try {
            session.close();
        } catch (RuntimeException e) {
            failure = failure == null ? e : failure;
        }
        // Whoever waits for the end may open the journal at once.
        if (failure == null) {
            completion.complete(result);
        } else {
            completion.completeExceptionally(failure);
        }
    }

    private UpgradeResult run() {
        Instant began = context.time().now();
        Outcome outcome;
        List<String> reasons = List.of();
        new RunLogins(context).allowWaits();
        try (canary) {
            outcome = act();
        } catch (RunStoppedException halt) {
            outcome = halt.outcome();
            reasons = halt.reasons();
        } catch (FencedException e) {
            outcome = Outcome.FENCED;
            reasons = List.of(String.valueOf(e.getMessage()), LOST_TOKEN);
        } catch (JournalOwnershipException e) {
            outcome = Outcome.FENCED;
            reasons = List.of(String.valueOf(e.getMessage()));
        } catch (OperationInterruptedException e) {
            outcome = Outcome.DETACHED;
            reasons = List.of(String.valueOf(e.getMessage()));
        } catch (JournalException | KafkaException | ClusterObservationException e) {
            outcome = Outcome.BLOCKED;
            reasons = List.of(
                    AdminErrors.reason(e),
                    AdminErrors.classify(e) == AdminErrors.Kind.DENIED
                                    || LoginWait.failureIn(e).isPresent()
                            ? RunStoppedException.remedy(AdminErrors.reason(e))
                            : "Repeat the call to continue.");
        }
        if (outcome == Outcome.BLOCKED && context.signals().logins().givenUp().isPresent()) {
            outcome = context.signals().withoutLogin();
        }
        context.signals().logins().end();
        reasons = new ArrayList<>(reasons);
        if (outcome != Outcome.FENCED && outcome != Outcome.DETACHED) {
            List<String> down = warnOfStoppedNodes();
            if (!reasons.isEmpty()) {
                reasons.addAll(down);
            }
        }
        if (outcome == Outcome.BLOCKED || outcome == Outcome.ABORTED || outcome == Outcome.DETACHED) {
            warnOfChangesInEffect(outcome);
        }
        reasons.replaceAll(reason -> Reasons.from(context.tracker().redact(reason), reason));
        end(outcome, reasons);
        return new UpgradeResult(
                outcome,
                context.journal().runId(),
                began,
                context.time().now(),
                reasons,
                context.tracker().warnings(),
                context.tracker().timings());
    }

    private void warnOfChangesInEffect(Outcome outcome) {
        if (context.journal().mode().equals(Optional.of(Mode.FINALIZE))) {
            return;
        }
        List<Integer> updated = context.plan().nodeIds().stream()
                .filter(node -> context.journal().isUpdated(node)
                        && !context.plan().change(node).isEmpty())
                .toList();
        if (!updated.isEmpty()) {
            Set<String> keys = new TreeSet<>();
            updated.forEach(node -> keys.addAll(Changes.keys(context.plan().change(node))));
            boolean isCertain = Collections.disjoint(updated, context.journal().interrupted());
            context.tracker()
                    .warn("The run " + (isCertain ? "leaves" : "may have left") + " its change of " + Text.and(keys)
                            + " on " + Text.named("node", updated) + ".");
        }
        // close() waits for a detached run, so that one does not ask the brokers.
        new PinUpdates(context)
                .warnOfEarlyEnd(() -> outcome == Outcome.DETACHED
                        ? Observed.present(Map.of())
                        : context.gateway().brokerSettings());
    }

    private List<String> warnOfStoppedNodes() {
        List<String> down = context.stoppedNodes().stream()
                .map(node -> "Node " + node + " is down.")
                .toList();
        down.forEach(context.tracker()::warn);
        return down;
    }

    private void end(Outcome outcome, List<String> reasons) {
        try {
            // A fenced run no longer owns the journal, and a detached one ends like a killed one.
            if (outcome != Outcome.FENCED && outcome != Outcome.DETACHED) {
                context.journal().ended(outcome, reasons);
            }
        } catch (JournalException | JournalOwnershipException e) {
            context.tracker().warn(String.valueOf(e.getMessage()));
        }
        context.tracker().phase(RunPhase.ENDED, outcome + (reasons.isEmpty() ? "" : ": " + reasons.get(0)));
    }

    private Outcome act() {
        context.tracker().phase(RunPhase.PREPARING, "");
        new Downgrade(context, verifier).restoreLockedNodes();
        work.unlock(verifier);
        verifier.prepare();
        Outcome outcome = work.apply(verifier);
        verifier.verify();
        return outcome;
    }

    /** The work of an upgrade or a restart. A migration has its own. */
    public static Outcome work(RunContext planned, Mode mode, Verifier verifier) {
        RunContext context = new Membership(planned).adjust(mode);
        return switch (mode) {
            case ROLL -> {
                new ForwardRolls(context, verifier).run();
                yield hasMore(context.plan()) ? Outcome.ROLLED : Outcome.FINISHED;
            }
            case FINALIZE -> {
                new ForwardRolls(context, verifier).requireSettingsKept();
                new FeatureFinalizer(context, verifier).run();
                yield Outcome.FINISHED;
            }
            case ROLL_BACK -> {
                new Downgrade(context, verifier).run();
                yield Outcome.ROLLED_BACK;
            }
        };
    }
}
