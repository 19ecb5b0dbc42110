// SPDX-License-Identifier: Apache-2.0
package io.quorate.conditions;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.backup.plan.OffsetRestore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/** What can happen between a plan and the end of its run. */
final class PlanColumns {
    private PlanColumns() {}

    static List<Condition> all() {
        return List.of(
                new Condition(
                                "recreated",
                                "The topic is deleted and created again between plan and apply. Remedy: plan again.")
                        .only(row -> row.is(Operation.Trait.PLANNED))
                        .notApplicable("apply-access", "broker-config", "add-acls", "remove-acls")
                        .each(cell -> applyAfter(cell, f -> {
                            f.oracle.delete(Set.of(f.names.topic()));
                            f.createTopic();
                        }))
                        .refuses(
                                "shop-orders",
                                "restore",
                                "reset-offsets",
                                "expand-topic",
                                "sweep-throttles",
                                "throttled-move",
                                "durability")
                        .fails("shop-orders", "apply-topics")
                        .refuses("recreated", "abort-transaction", "purge-topic", "delete-records", "delete-topic"),
                new Condition(
                                "stale",
                                "Another client makes a conflicting change between plan and apply. Remedy: plan again.")
                        .only(row -> row.conflict.isPresent())
                        .each(cell -> applyAfter(cell, cell.operation().conflict.orElseThrow()))
                        .refuses("shop-", "restore", "reset-offsets", "sweep-throttles")
                        .fails("shop-orders", "apply-topics")
                        .refuses("shop-billing.*plan again", "delete-records", "delete-topic")
                        .refuses("stale.*999999999", "broker-config", "cluster-config")
                        .refuses("list them again", "cancel-move")
                        .fails("application-", "apply-access")
                        .fails("FAILED.*shop-returns.*plan again", "durability"),
                new Condition(
                                "other-cluster",
                                "The plan is applied to another cluster with the same topic, records and group. Remedy: apply it to its own.")
                        .only(row -> row.is(Operation.Trait.PLANNED))
                        .refuses("cluster", "reset-offsets", "abort-transaction")
                        .refuses(
                                "cluster", "delete-records", "delete-topic", "broker-config", "add-acls", "remove-acls")
                        .each(PlanColumns::applyElsewhere)
                        .refuses(
                                "cluster",
                                "restore",
                                "apply-topics",
                                "apply-access",
                                "throttled-move",
                                "decommission",
                                "durability",
                                "rolling-restart")
                        .refuses("reported", "sweep-throttles"),
                new Condition(
                                "concurrent",
                                "A second run starts and ends while the first is about to send its first write. One of them must succeed; the other may say that the work is done or the journal locked.")
                        .only(row -> row.is(Operation.Trait.WRITES))
                        .notCovered(StartUpRows.SPRING)
                        .notCovered("rolling-restart")
                        .each(PlanColumns::overtake),
                new Condition(
                                "killed",
                                "A child JVM gets SIGKILL after its first write, and the same program runs again once no replica is being copied.")
                        .only(row -> row.is(Operation.Trait.JOB))
                        .each(KilledProgram::killAndRestart));
    }

    private static void applyAfter(Cell cell, Action<Fixture> change) throws Exception {
        User user = cell.fixture().user();
        Operation.Call apply = cell.operation().planner.plan(user);
        change.run(cell.fixture());
        cell.fixture().environment.brokers.awaitMetadata();
        cell.check(() -> apply.run(user));
        // A restore's remedy for offsets of a recreated topic.
        user.offsets = OffsetRestore.BY_TIMESTAMP;
        cell.remedy(() -> user);
    }

    private static void applyElsewhere(Cell cell) throws Exception {
        User user = cell.fixture().user();
        Operation.Call apply = cell.operation().planner.plan(user);
        Fixture twin = cell.fixture().twin();
        new Cell(cell.operation(), cell.expected(), twin).check(() -> {
            try {
                return apply.run(twin.user());
            } catch (IllegalArgumentException documented) {
                return Result.of(false, documented.getMessage());
            }
        });
        cell.remedy(() -> user);
    }

    /** The worst interleaving, made deterministic: all that the first run has checked is outdated when it writes. */
    private static void overtake(Cell cell) throws Exception {
        Fixture f = cell.fixture();
        List<Result> second = Collections.synchronizedList(new ArrayList<>());
        User rival = f.user();
        User user = AdminCall.intercept(f.user(), call -> {
            if (call.writes() && second.isEmpty()) {
                second.add(cell.operation().run(rival));
                f.environment.brokers.awaitMetadata();
            }
            return call.send();
        });
        cell.check(() -> {
            Result first = cell.operation().run(user);
            assertThat(second).hasSize(1);
            for (Result result : List.of(first, second.getFirst())) {
                if (result.status() != Result.Status.OK) {
                    assertThat(result.text())
                            .containsPattern(
                                    "already (has|exists)|it exists|UnknownTopicId|GroupIdNotFound|UnknownMemberId|journal");
                }
            }
            return first.status() == Result.Status.OK ? first : second.getFirst();
        });
    }
}
