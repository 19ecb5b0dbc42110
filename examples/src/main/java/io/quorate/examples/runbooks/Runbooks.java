// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.runbooks;

import io.quorate.result.OperationResult;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Groups the runbooks. Each shows its plan, and changes the cluster only with {@code --yes}. */
@Command(
        name = "runbook",
        description = "Runs a runbook: housekeeping, onboarding a user, or on call with a dead-letter replay.",
        mixinStandardHelpOptions = true,
        subcommands = {Housekeeping.class, Onboard.class, OnCall.class})
public final class Runbooks implements Callable<Integer> {
    static final String NOTHING_CHANGED = "Nothing was changed. Add --yes to apply this plan.";

    @Spec
    private @Nullable CommandSpec spec;

    /** Made by picocli. */
    public Runbooks() {}

    @Override
    public Integer call() {
        throw bad(spec, "Missing subcommand: housekeeping, onboard or on-call");
    }

    static ParameterException bad(@Nullable CommandSpec spec, String message) {
        return new ParameterException(Objects.requireNonNull(spec).commandLine(), message);
    }

    /** Prints the result of a step, and returns whether it succeeded. */
    static boolean report(String step, OperationResult result) {
        System.out.println(step + ": " + result.describe().stripTrailing());
        return result.isSuccess();
    }
}
