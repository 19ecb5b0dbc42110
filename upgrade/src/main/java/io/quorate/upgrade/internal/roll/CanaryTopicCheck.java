// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import io.quorate.upgrade.internal.run.Canary;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunProblems;
import io.quorate.upgrade.internal.run.RunStoppedException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;

/**
 * Writes and reads the {@link Canary} topic for the {@link BaselineVerifier}, and decides whether a failure ends the run. An instance
 * serves one call.
 *
 * <p>A failure ends a start or a finalization. A rollback goes on until the topic has worked once in this call, because the change that it
 * undoes may be the cause. No call succeeds unless the topic works at its end.
 */
final class CanaryTopicCheck {
    private final RunContext context;
    private final Canary canary;
    private boolean isReady;
    private boolean hasWorked;
    private boolean hasWarned;

    CanaryTopicCheck(RunContext context, Canary canary) {
        this.context = context;
        this.canary = canary;
    }

    /** The check before the first wave and after each one. */
    void requireWorkingUnlessBeingRepaired() {
        if (!mayBeBrokenByUndoneChange()) {
            requireWorking();
            return;
        }
        List<Problem> problems = tryOnce();
        hasWorked = problems.isEmpty();
        if (!hasWorked && !hasWarned) {
            hasWarned = true;
            context.tracker()
                    .warnOfUnverified(
                            RunProblems.decisive(problems),
                            "The rollback went on although the canary topic failed, because the run's change may be the"
                                    + " cause. " + String.join(" ", RunProblems.messages(problems)));
        }
    }

    /** Ends the run if the topic does not work. */
    void requireWorking() {
        List<Problem> problems = awaitTopicAndCheck();
        if (!problems.isEmpty()) {
            List<String> reasons = new ArrayList<>(RunProblems.messages(problems));
            reasons.add("Find the cause, then repeat the call to continue.");
            throw RunStoppedException.blockedBy(RunProblems.decisive(problems), reasons)
                    .asFailedRead();
        }
    }

    /** Writes records and ignores problems. Returns false if there is no canary topic, or it could not be opened. */
    boolean write() {
        if (canary.equals(Canary.NONE)) {
            return false;
        } else if (mayBeBrokenByUndoneChange()) {
            tryOnce();
        } else {
            awaitTopicAndCheck();
        }
        return isReady;
    }

    private boolean mayBeBrokenByUndoneChange() {
        return !hasWorked && context.isRollingBack();
    }

    /** Writes and reads the topic, which it creates on first use. Returns the problems. */
    private List<Problem> awaitTopicAndCheck() {
        if (!isReady) {
            context.awaitResolved("the canary topic", context.settings().gateTimeout(), canary::tryCreateTopic);
            canary.openClients();
            isReady = true;
        }
        return context.signals().loginWait().repeatWhileLoginFails(canary::writeAndReadBack, problems -> problems);
    }

    /** Waits neither for the topic nor for a login, because either may need the rollback. */
    private List<Problem> tryOnce() {
        try {
            if (!isReady) {
                List<Problem> problems = canary.tryCreateTopic();
                if (!problems.isEmpty()) {
                    return problems;
                }
                canary.openClients();
                isReady = true;
            }
            return canary.writeAndReadBack();
        } catch (InterruptException | OperationInterruptedException e) {
            throw e;
        } catch (KafkaException e) {
            return List.of(AdminErrors.problem(new Subject.Other("the canary topic"), e));
        }
    }
}
