// SPDX-License-Identifier: Apache-2.0
package io.quorate.conditions;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/** Records the calls of an undisturbed run, then repeats the run with a timeout at each of them. */
final class TimeoutColumn {
    private TimeoutColumn() {}

    private record Position(String method, boolean write) {}

    static Condition column() {
        return new Condition(
                        "timeout",
                        "Each `Admin` call of a run times out in turn: a write once with its request lost, and once with its response lost. In moves and other writing operations with many reads, all reads time out in one run.")
                .eachRun(TimeoutColumn::enumerate)
                .notCovered("monitor", "probe", "rolling-restart")
                .notCovered(StartUpRows.SPRING);
    }

    private static void enumerate(Environment environment, Operation row) throws Exception {
        List<Position> calls = Collections.synchronizedList(new ArrayList<>());
        Cell.with(environment, row, Condition.Expected.SUCCESS, cell -> {
            cell.run(AdminCall.intercept(cell.fixture().user(), call -> {
                calls.add(new Position(call.name(), call.writes()));
                return call.send();
            }));
            assertThat(calls).isNotEmpty();
            for (int index = 0; index < calls.size() && !row.is(Operation.Trait.WRITES); index++) {
                timeOut(calls.subList(0, index + 1), call -> {}).run(cell);
            }
        });
        // A real timeout takes seconds, by which time the brokers know of the change.
        Action<AdminCall> loseResponse = call -> {
            call.complete();
            environment.brokers.awaitMetadata();
        };
        boolean readsInOneRun = row.is(Operation.Trait.SLOW) || row.is(Operation.Trait.MANY_READS);
        List<Action<Cell>> runs = new ArrayList<>();
        for (int index = 0; index < calls.size() && row.is(Operation.Trait.WRITES); index++) {
            if (calls.get(index).write()) {
                runs.add(timeOut(calls.subList(0, index + 1), loseResponse));
            }
            if (calls.get(index).write() || !readsInOneRun) {
                runs.add(timeOut(calls.subList(0, index + 1), call -> {}));
            }
        }
        if (readsInOneRun) {
            runs.add(TimeoutColumn::timeOutEveryRead);
        }
        for (Action<Cell> run : runs) {
            Cell.with(environment, row, Condition.Expected.SUCCESS, run);
        }
    }

    /** Times out the last of these calls. Calls are counted by method, because the number of polls varies. */
    private static Action<Cell> timeOut(List<Position> calls, Action<AdminCall> delivery) {
        Position target = calls.getLast();
        AtomicInteger left = new AtomicInteger(Collections.frequency(calls, target));
        return cell -> cell.run(AdminCall.intercept(cell.fixture().user(), call -> {
            if (!new Position(call.name(), call.writes()).equals(target) || left.decrementAndGet() != 0) {
                return call.send();
            }
            Matrix.log("  timeout at call " + calls.size() + ", " + call.name());
            delivery.run(call);
            return call.timeOut();
        }));
    }

    /** Each distinct read times out once between two writes. */
    private static void timeOutEveryRead(Cell cell) throws Exception {
        Set<String> failed = Collections.synchronizedSet(new HashSet<>());
        cell.run(AdminCall.intercept(cell.fixture().user(), call -> {
            if (call.writes()) {
                failed.clear();
                return call.send();
            }
            return failed.add(call.signature()) ? call.timeOut() : call.send();
        }));
    }
}
