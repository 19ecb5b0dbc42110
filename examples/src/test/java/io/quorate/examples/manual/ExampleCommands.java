// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.manual;

import io.quorate.examples.Main;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** Lists the commands of {@code examples.jar} for {@link ReleasedManualTest}. */
final class ExampleCommands {
    private ExampleCommands() {}

    /** Returns lines of the forms {@code COMMAND}, {@code COMMAND FLAG} and {@code COMMAND FLAG accepts VALUE}. */
    static List<String> namesAndValues() {
        List<String> lines = new ArrayList<>();
        addSubcommands("", new CommandLine(Main.class), lines);
        return lines;
    }

    private static void addSubcommands(String prefix, CommandLine parent, List<String> lines) {
        parent.getSubcommands().forEach((name, command) -> {
            lines.add(prefix + name);
            command.getCommandSpec().options().forEach(option -> addOption(prefix + name + " ", option, lines));
            addSubcommands(prefix + name + " ", command, lines);
        });
    }

    private static void addOption(String prefix, OptionSpec option, List<String> lines) {
        for (String flag : option.names()) {
            lines.add(prefix + flag);
            if (option.completionCandidates() != null) {
                option.completionCandidates().forEach(value -> lines.add(prefix + flag + " accepts " + value));
            }
        }
    }
}
