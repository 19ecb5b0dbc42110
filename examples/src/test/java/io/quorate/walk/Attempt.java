// SPDX-License-Identifier: Apache-2.0
package io.quorate.walk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.quorate.architecture.Await;
import io.quorate.error.KafkaOperationException;
import io.quorate.fixture.OldRecords;
import io.quorate.reassignment.execute.DurabilityResult;
import io.quorate.result.OperationResult;
import io.quorate.result.Plan;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.walk.Operation.Run;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;

/** A user who carries out one operation. A refusal or failure is noted for the rules; any other exception breaks the walk. */
final class Attempt<P> {
    final Operation<P> operation;
    final boolean withTicket;
    private final Step step;
    private final Tool tool;

    private Optional<P> plan = Optional.empty();
    private Optional<Run> run = Optional.empty();

    Optional<OperationResult> result = Optional.empty();
    /** Whether the start was refused, or never tried. */
    boolean refused = true;
    /** All that the user was told in plans, results and exceptions. */
    String told = "";

    Attempt(Step step, Tool tool, Operation<P> operation) {
        this.step = step;
        this.tool = tool;
        this.operation = operation;
        withTicket = step.random.nextInt(3) == 0;
    }

    void plan() throws Exception {
        if (!withTicket) {
            operation.approval.check();
        }
        plan = trying(() -> Optional.of(told((withTicket ? operation.filed : operation.plan).get())));
    }

    void start() throws Exception {
        if (withTicket) {
            operation.approval.check();
            plan = trying(
                    () -> plan.flatMap(filed -> filed instanceof Plan ticket ? readBack(ticket) : Optional.of(filed)));
        }
        run = trying(() -> plan.map(operation.start));
        refused = run.isEmpty() || (plan.orElseThrow() instanceof Plan tried && !tried.isExecutable());
    }

    /** {@code restorePlan} refuses a plan that was not executable with an {@code IllegalArgumentException}. */
    private Optional<P> readBack(Plan ticket) {
        try {
            return Optional.of(operation.fromTicket.apply(ticket.toJson()));
        } catch (IllegalArgumentException e) {
            if (ticket.isExecutable() || !e.toString().contains("had problems")) {
                throw e;
            }
            tell(operation.name + ": " + e);
            return Optional.empty();
        }
    }

    void cancel() {
        run.ifPresent(running -> running.cancel().run());
    }

    void handOver() throws Exception {
        int detachedBefore = tool.progress.detachedMoves();
        run.ifPresent(running -> running.detach().run());
        await();
        tool.replace();
        run = trying(operation.resume);
        // A durability run is in the journal only while it moves replicas. Otherwise the guide says to plan again.
        if (run.isEmpty()
                && result.orElse(null) instanceof DurabilityResult durable
                && durable.outcome() == DurabilityResult.Outcome.DETACHED
                && tool.progress.detachedMoves() == detachedBefore) {
            run = trying(() -> Optional.of(operation.start.apply(told(operation.plan.get()))));
        }
    }

    /** Follows the listener's remedy for a stall from a known bug of Kafka, once. Any other stall breaks the walk. */
    void await() throws Exception {
        Set<Integer> stalled = new TreeSet<>();
        await(() -> {
            if (stalled.addAll(tool.progress.brokersToRestart().stream()
                    .filter(this::hasKnownStall)
                    .toList())) {
                cancel();
            }
        });
        if (stalled.isEmpty()) {
            return;
        }
        for (int broker : stalled) {
            step.restart(broker, Set.of());
        }
        step.world.settle();
        run = Optional.of(operation.start.apply(told(operation.plan.get())));
        await(() -> {});
    }

    private void await(Runnable meanwhile) throws Exception {
        if (run.isPresent()) {
            tool.progress.advanced();
            result = Optional.of(run.get().await(() -> {
                Rules.noBrokerDies(step);
                Rules.aStalledRunSaysWhy(tool.progress);
                meanwhile.run();
            }));
            tool.progress.reset();
            tell(operation.name + ": " + result.get().describe());
        }
    }

    private boolean hasKnownStall(int broker) {
        return step.world.release.isAtLeast(3, 5)
                ? step.world.release.isAtLeast(3, 8) && !step.world.release.isAtLeast(3, 9)
                : contentOf(step.world.cluster.node(broker).logFile().toFile())
                        .contains("Offset mismatch for the future replica");
    }

    boolean succeeded() {
        return result.filter(OperationResult::isSuccess).isPresent();
    }

    /** The remedy of all guides, once the cluster is whole: resume what the journal has, and plan again. */
    void remedy() throws Exception {
        step.tell("remedy for " + operation.name);
        run = operation.resume.get();
        await();
        if (succeeded() && result.orElseThrow() instanceof UpgradeResult) {
            return; // another start would restart the node again
        }
        if (run.isPresent()) {
            step.world.settle();
        }
        P again = told(operation.plan.get());
        if (again instanceof Plan refusal && isForRetention(refusal)) {
            step.tell("correcting the retention");
            // The refusal asks for the file, which a starting broker applies first. The dynamic value saves a restart.
            step.world.cluster.configure(ClusterChoice.LATE_BROKER, Map.of("log.retention.hours", "720"), Set.of());
            step.world.alterBroker(
                    ClusterChoice.LATE_BROKER,
                    OpType.SET,
                    "log.retention.ms",
                    String.valueOf(Duration.ofDays(30).toMillis()));
            Await.until(() -> assertThat(step.world.lateBrokerDeletes(step.world.configs()))
                    .isFalse());
            again = told(operation.plan.get());
        }
        if (!operation.nothingToDo.orElse(_ -> false).test(again)) {
            run = Optional.of(operation.start.apply(again));
            await();
            result.orElseThrow().requireSuccess();
        }
    }

    /** Whether a plan is refused because the late broker would delete old records. */
    private boolean isForRetention(Plan refusal) {
        return step.lateBrokerDeletes && !refusal.isExecutable() && namesRetention(refusal.describe());
    }

    boolean wasRefusedForRetention() {
        return step.lateBrokerDeletes && refused && namesRetention(told);
    }

    private static boolean namesRetention(String text) {
        return text.contains("Broker " + ClusterChoice.LATE_BROKER + ": with log.retention.")
                && text.contains("would delete records of topic " + OldRecords.TOPIC);
    }

    boolean findsNothingToDo() {
        return operation
                .nothingToDo
                .map(empty -> empty.test(told(operation.plan.get())))
                .orElse(true);
    }

    private P told(P planned) {
        if (planned instanceof Plan shown) {
            tell("plan: " + shown.describe());
        }
        return planned;
    }

    private void tell(String text) {
        told += text + "\n";
        step.tell(text);
    }

    private <T> Optional<T> trying(Supplier<Optional<T>> call) {
        try {
            return call.get();
        } catch (KafkaOperationException e) {
            tell(operation.name + ": " + e);
            return Optional.empty();
        }
    }

    @Override
    public String toString() {
        return operation.name + (withTicket ? " (ticket)" : "");
    }
}
