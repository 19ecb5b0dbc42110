// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment;

import io.quorate.Quorate;
import io.quorate.reassignment.execute.ReassignmentExecution;
import io.quorate.reassignment.journal.FileJournal;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.throttle.DataRate;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Scanner;

/** The tool that docs/reassignment.md shows. */
// docs begin
public final class AddBrokerTool {
    public static void main(String[] args) {
        Scanner answers = new Scanner(System.in, "UTF-8");
        try (Quorate quorate = Quorate.connect(args[0])) {
            Reassignments moves = Reassignments.of(quorate)
                    .throttle(DataRate.ofMegabytesPerSecond(50))
                    .journal(FileJournal.in(Path.of("reassignment-journal")))
                    .listener(event -> System.out.println(event.describe()));
            ReassignmentPlan plan = moves.plan(ReassignmentGoal.addBrokers(Integer.parseInt(args[1])));
            System.out.println(plan.describe() + "\nApply this plan? [yes]");
            if (!answers.nextLine().equals("yes")) {
                return;
            }

            try (ReassignmentExecution run = moves.start(plan)) {
                Thread cancel = new Thread(() -> {
                    answers.nextLine();
                    run.cancel();
                });
                cancel.setDaemon(true);
                cancel.start();
                System.out.println("Press Enter to cancel and roll back");
                run.await(Duration.ofDays(3)).requireSuccess(); // also throws if you cancelled
            }
        }
    }
}
// docs end
