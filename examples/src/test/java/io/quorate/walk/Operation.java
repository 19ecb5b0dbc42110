// SPDX-License-Identifier: Apache-2.0
package io.quorate.walk;

import io.quorate.architecture.Await;
import io.quorate.reassignment.execute.DurabilityExecution;
import io.quorate.reassignment.execute.ReassignmentExecution;
import io.quorate.result.OperationResult;
import io.quorate.result.Plan;
import io.quorate.upgrade.execute.UpgradeExecution;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** One thing that a user wants: how it is planned, stored, started and resumed, and how Kafka shows that it was done. */
final class Operation<P> {
    /** Work that has begun. A call that blocks has ended when it returns one. */
    record Run(CompletionStage<? extends OperationResult> result, Runnable cancel, Runnable detach) {
        static Run of(OperationResult result) {
            return new Run(CompletableFuture.completedFuture(result), () -> {}, () -> {});
        }

        static Run of(ReassignmentExecution run) {
            return new Run(run.completion(), run::cancel, run::close);
        }

        static Run of(DurabilityExecution run) {
            return new Run(run.completion(), run::cancel, run::close);
        }

        static Run of(UpgradeExecution run) {
            return new Run(run.completion(), run::abort, run::close);
        }

        /** Checks something while it waits. */
        OperationResult await(Await.Assertion meanwhile) throws Exception {
            long start = System.nanoTime();
            while (true) {
                try {
                    return result.toCompletableFuture().get(200, TimeUnit.MILLISECONDS);
                } catch (TimeoutException e) {
                    meanwhile.check();
                    if (System.nanoTime() - start > TimeUnit.MINUTES.toNanos(5)) {
                        throw new AssertionError("The run has not ended in five minutes", e);
                    }
                }
            }
        }
    }

    final String name;
    final Supplier<P> plan;
    final Function<P, Run> start;

    /** The plan of a ticket, which has no consent yet. */
    Supplier<P> filed;
    /** What happens between the filing and the start, such as the stop of consumers. */
    Await.Assertion approval = () -> {};

    Function<String, P> fromTicket;
    Supplier<Optional<Run>> resume = Optional::empty;
    /** Absent if the operation has no plan, or does its work each time it is asked. */
    Optional<Predicate<P>> nothingToDo = Optional.empty();

    Await.Assertion goal = () -> {};
    /** The part of the goal that any later event can undo, such as leaders. */
    Await.Assertion goalAtRest = () -> {};
    /** What the guide tells the user to do after a success. */
    Await.Assertion afterwards = () -> {};
    /** Whether it changes topics, leaders or nodes. Two such operations are an event for each other. */
    boolean disturbs = true;
    /** Whether it would delete records without consent, so that nothing may change. */
    boolean harmful;
    /** What the cluster lacks for it, in the words that its refusal must have. */
    Optional<String> lacking = Optional.empty();
    /** The event that makes a user want it. */
    Optional<Events.Event> cause = Optional.empty();
    /** The goal while that event lasts. */
    Await.Assertion relief = () -> {};

    Operation(String name, Supplier<P> plan, Function<P, Run> start) {
        this.name = name;
        this.plan = plan;
        this.start = start;
        filed = plan;
        fromTicket = ticket -> {
            P again = plan.get();
            ((Plan) again).requireSameAs(ticket);
            return again;
        };
    }

    void needs(World world, int major, int minor) {
        if (!world.release.isAtLeast(major, minor)) {
            lacking = Optional.of("Kafka " + major + "." + minor);
        }
    }
}
