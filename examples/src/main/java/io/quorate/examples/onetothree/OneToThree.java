// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.onetothree;

import io.quorate.Quorate;
import io.quorate.examples.connection.Connection;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code one-to-three} command: parses the options, and runs {@link EmbeddedCluster} or {@link ExistingCluster}. */
@Command(
        name = "one-to-three",
        description = {
            "Grows a cluster from one broker to three, in place and under load, without losing a record.",
            "",
            "Without options: starts an embedded broker with five topics of RF 1 and traffic on them, adds two brokers,"
                    + " raises the replication factor to 3 and min.insync.replicas to 2, kills and restarts a broker, and"
                    + " prints a checklist.",
            "With --bootstrap-servers: applies the same changes to a running cluster, after a dry run and a confirmation.",
            ""
        },
        mixinStandardHelpOptions = true,
        sortOptions = false,
        exitCodeListHeading = "%nExit code:%n",
        exitCodeList = {"0:all checks passed", "1:a check failed, or the plan was refused", "2:bad arguments"})
public final class OneToThree implements Callable<Integer> {
    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private Connection connection = new Connection();

    @Option(names = "--yes", description = "do not ask for confirmation")
    private boolean yes;

    @Option(
            names = "--backup",
            paramLabel = "FILE",
            description = "where to write topics and committed offsets before anything is changed (default:"
                    + " quorate-backup-CLUSTER.json in the temporary directory)")
    private @Nullable Path backup;

    /** Made by picocli. */
    public OneToThree() {}

    @Override
    public Integer call() throws Exception {
        if (!connection.isGiven()) {
            if (yes) {
                throw badArguments("--yes requires --bootstrap-servers");
            }
            return new EmbeddedCluster(System.out, backup).run() ? 0 : 1;
        }
        try (Quorate quorate = connection.connect()) {
            return new ExistingCluster(System.out, quorate, backup).run(yes) ? 0 : 1;
        }
    }

    private ParameterException badArguments(String message) {
        return new ParameterException(Objects.requireNonNull(spec).commandLine(), message);
    }
}
