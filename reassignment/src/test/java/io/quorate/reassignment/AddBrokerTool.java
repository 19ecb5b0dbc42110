// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment;

import io.quorate.Quorate;
import io.quorate.reassignment.execute.ReassignmentExecution;
import io.quorate.reassignment.journal.FileJournal;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.throttle.DataRate;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Scanner;

/** The tool that docs/reassignment.md shows. {@link AddBrokerToolIT} runs it. */
// docs begin
public final class AddBrokerTool {
    public static void main(String[] args) {
        int exitCode;
        try (Quorate quorate = Quorate.connect(args[0])) {
            Reassignments moves = Reassignments.of(quorate)
                    .throttle(DataRate.parse(args[1]))
                    .journal(FileJournal.in(Path.of("reassignment-journal")))
                    .listener(event -> System.out.println(event.describe()));
            Optional<ReassignmentExecution> run =
                    args[2].equals("resume") ? moves.resume() : startIfApproved(moves, Integer.parseInt(args[2]));
            if (run.isEmpty()) {
                System.out.println("No run was started or resumed.");
            }
            exitCode = run.map(AddBrokerTool::awaitExitCode).orElse(2);
        }
        System.exit(exitCode);
    }

    private static Optional<ReassignmentExecution> startIfApproved(Reassignments moves, int broker) {
        ReassignmentPlan plan = moves.plan(ReassignmentGoal.addBrokers(broker));
        System.out.println(plan.describe()); // nothing has been changed yet
        if (!plan.isExecutable()) {
            return Optional.empty();
        }
        System.out.println("Type yes to apply this plan:");
        Scanner answers = new Scanner(System.in, StandardCharsets.UTF_8);
        boolean approved = answers.hasNextLine() && answers.nextLine().equals("yes");
        return approved ? Optional.of(moves.start(plan)) : Optional.empty();
    }

    private static int awaitExitCode(ReassignmentExecution run) {
        // The hook prints the result at every exit. After Ctrl-C, close() first detaches from the run.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            run.close();
            System.out.println(run.await(Duration.ofSeconds(1)).describe());
        }));
        try (run) {
            return run.await(Duration.ofDays(3)).isSuccess() ? 0 : 1;
        }
    }
}
// docs end
