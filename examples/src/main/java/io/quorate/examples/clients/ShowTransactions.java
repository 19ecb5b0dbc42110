// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.clients;

import io.quorate.Quorate;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.examples.connection.Connection;
import io.quorate.group.transaction.OpenTransaction;
import io.quorate.group.transaction.OpenTransactions;
import io.quorate.group.transaction.TransactionChanges;
import io.quorate.group.transaction.TransactionPlan;
import io.quorate.group.transaction.TransactionResult;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows the open transactions that block {@code read_committed} consumers, and aborts the hanging ones with {@code --yes}. */
@Command(
        name = "transactions",
        description = "Shows transactions that block consumer groups, and aborts hanging ones with --yes.",
        mixinStandardHelpOptions = true)
final class ShowTransactions implements Callable<Integer> {
    @Mixin
    private Connection connection = new Connection();

    @Option(
            names = "--open-for",
            description = "show transactions open for at least this many minutes (default: ${DEFAULT-VALUE})")
    private int minutes = (int) OpenTransactions.LONGER_THAN_ALLOWED.toMinutes();

    @Option(names = "--yes", description = "abort hanging transactions")
    private boolean yes;

    @Override
    public Integer call() throws Exception {
        try (Quorate quorate = connection.connect()) {
            Observed<List<OpenTransaction>> seen = OpenTransactions.builder(quorate.admin())
                    .openFor(Duration.ofMinutes(Math.max(1, minutes)))
                    .build()
                    .observe();
            seen.gaps().stream().map(Gap::describe).forEach(gap -> System.out.println("Could not read " + gap));
            List<OpenTransaction> open = seen.orElse(List.of());
            open.forEach(one -> System.out.println(one.describe(Time.system().now())));
            List<OpenTransaction> hanging = open.stream()
                    .filter(one -> one.standing() == OpenTransaction.Standing.HANGING)
                    .toList();
            if (hanging.isEmpty()) {
                System.out.println(
                        "No hanging transactions" + (seen.isComplete() ? "." : " found, but the check is incomplete."));
                return seen.isComplete() ? 0 : 1;
            }
            TransactionChanges changes = quorate.transactionChanges();
            TransactionPlan plan = changes.plan(hanging);
            System.out.print(plan.describe());
            if (!yes) {
                System.out.println("Nothing was changed. Add --yes to apply this plan.");
                return 1;
            }
            TransactionResult result = changes.apply(plan);
            result.left().forEach(gap -> System.out.println("Not ended: " + gap.describe()));
            System.out.println("Transactions ended: " + result.ended().size());
            return result.isComplete() ? 0 : 1;
        }
    }
}
