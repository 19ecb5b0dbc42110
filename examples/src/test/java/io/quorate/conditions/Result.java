// SPDX-License-Identifier: Apache-2.0
package io.quorate.conditions;

import io.quorate.cluster.Gap;
import io.quorate.error.KafkaOperationException;
import io.quorate.error.StillRunningException;
import io.quorate.result.OperationResult;
import java.util.List;
import java.util.concurrent.Callable;

/** What an operation told its caller. For a read, {@code claim} compares the answer with the cluster. */
record Result(Status status, String text, Action<Fixture> claim) {
    enum Status {
        OK,
        PARTIAL,
        REFUSED
    }

    static Result of(boolean success, String text) {
        return new Result(success ? Status.OK : Status.REFUSED, text, fixture -> {});
    }

    static Result of(OperationResult result) {
        return of(result.isSuccess(), result.describe());
    }

    static Result unless(List<Gap> failures) {
        return of(failures.isEmpty(), failures.toString());
    }

    static Result done(Runnable call) {
        call.run();
        return of(true, "");
    }

    static Result answer(List<?> gaps, Action<Fixture> claim) {
        return new Result(gaps.isEmpty() ? Status.OK : Status.PARTIAL, gaps.toString(), claim);
    }

    /** Only Quorate's documented exceptions are refusals. Any other fails the cell. */
    static Result catching(Callable<Result> call) throws Exception {
        try {
            return call.call();
        } catch (StillRunningException e) {
            throw new AssertionError("The run did not end: " + e.getMessage(), e);
        } catch (KafkaOperationException e) {
            return of(false, e.getMessage());
        }
    }

    Result implying(Action<Fixture> check) {
        return status == Status.OK ? new Result(status, text, check) : this;
    }
}
