// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples;

import io.quorate.architecture.ReleasedFile;
import io.quorate.testkit.distribution.KafkaDistribution;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Scripts call the examples, so commands keep their flags, values and defaults, and require no new argument. */
class ReleasedFlagsTest {
    private final List<String> facts = new ArrayList<>();

    @Test
    void releasedCommandLinesStillParse() throws IOException {
        command(new CommandLine(Main.class).getCommandSpec());

        ReleasedFile.assertLinesKept("flags.txt", facts);
    }

    private void command(CommandSpec command) {
        String prefix = command.qualifiedName() + " ";
        facts.add(prefix + "requires "
                + command.args().stream()
                        .filter(argument -> argument.required() && argument.group() == null)
                        .flatMap(ReleasedFlagsTest::names)
                        .sorted()
                        .toList());
        command.args().forEach(argument -> names(argument).forEach(name -> argument(prefix + name, argument)));
        command.subcommands().values().forEach(one -> command(one.getCommandSpec()));
    }

    private void argument(String name, ArgSpec argument) {
        facts.add(name + " takes " + argument.arity() + (argument.isMultiValue() ? ", repeatable" : "")
                + (argument.splitRegex().isEmpty() ? "" : ", split at " + argument.splitRegex()));
        if (argument.completionCandidates() != null) {
            argument.completionCandidates().forEach(value -> facts.add(name + " accepts " + value));
        }
        String value = argument.defaultValueString();
        // The default Kafka version follows Kafka's releases.
        if (!Set.of("null", "false", "[]", "{}", KafkaDistribution.CURRENT).contains(value)) {
            Stream.of(value.replaceAll("^\\[|]$", "").split(", ", -1))
                    .forEach(one -> facts.add(name + " defaults to " + one));
        }
    }

    private static Stream<String> names(ArgSpec argument) {
        return argument instanceof OptionSpec option
                ? Stream.of(option.names())
                : Stream.of("#" + ((PositionalParamSpec) argument).index());
    }
}
