// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.clients;

import io.quorate.Quorate;
import io.quorate.examples.connection.Connection;
import io.quorate.examples.console.Terminal;
import io.quorate.result.OperationResult;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Deletes groups. */
@Command(
        name = "delete",
        description = "Deletes groups and their committed offsets, with --yes.",
        mixinStandardHelpOptions = true)
final class DeleteGroups implements Callable<Integer> {
    @Mixin
    private Connection connection = new Connection();

    @Parameters(paramLabel = "GROUP", arity = "1..*", description = "the groups")
    private Set<String> ids = new HashSet<>();

    @Option(names = "--yes", description = "delete the groups")
    private boolean yes;

    @Override
    public Integer call() throws Exception {
        if (!yes) {
            System.out.println(
                    Terminal.printable("Would delete " + ids + ". Nothing was changed. Add --yes to delete them."));
            return 0;
        }
        try (Quorate quorate = connection.connect()) {
            OperationResult result = quorate.groupChanges().delete(ids);
            System.out.println(result.isSuccess() ? "Groups deleted: " + ids.size() : result.describe());
            return result.isSuccess() ? 0 : 1;
        }
    }
}
