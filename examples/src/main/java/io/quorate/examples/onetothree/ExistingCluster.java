// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.onetothree;

import io.quorate.Quorate;
import io.quorate.examples.console.Checklist;
import io.quorate.reassignment.durability.DurabilityPlan;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Runs {@code one-to-three} on a running cluster: shows the plan, asks for confirmation, backs up, applies the plan and checks the result.
 */
final class ExistingCluster {
    private static final Duration JOB_TIMEOUT = Duration.ofDays(7);

    private final PrintStream out;
    private final Quorate quorate;
    private final @Nullable Path backup;

    ExistingCluster(PrintStream out, Quorate quorate, @Nullable Path backup) {
        this.out = out;
        this.quorate = quorate;
        this.backup = backup;
    }

    /** Returns whether the cluster meets the policy at the end. */
    boolean run(boolean withoutAsking) throws IOException {
        DurabilityJob job = new DurabilityJob(out, quorate);
        DurabilityPlan plan = job.plan();
        out.println(plan.describe());
        if (!plan.problems().isEmpty()) {
            return false;
        }
        if (!plan.isEmpty()) {
            if (!withoutAsking && !isConfirmed()) {
                out.println("Nothing was changed.");
                return false;
            }
            job.backUp(backup);
            job.run(plan, JOB_TIMEOUT);
        }
        Checklist list = new Checklist();
        job.check(list);
        return list.print(out);
    }

    private boolean isConfirmed() throws IOException {
        out.print("Apply this plan? [y/N] ");
        out.flush();
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, Charset.defaultCharset()));
        String answer = in.readLine();
        return answer != null && answer.strip().toLowerCase(Locale.ROOT).matches("y|yes");
    }
}
