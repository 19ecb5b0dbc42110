// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Asks a host's {@code quorate-node} which references Kafka could not resolve, for {@link CommandLifecycle#unresolvedReferences}. */
record ScriptReferenceCheck(NodeCommands commands, int nodeId) {
    private static final Pattern REFERENCE = Pattern.compile("\\$\\{[^}]*:[^}]*}");

    /** Other parameters of a provider can be secrets, such as the token of a vault. */
    private static final Pattern PROVIDER_SETTING =
            Pattern.compile("config\\.providers(\\..+\\.(class|param\\.allowed\\.paths|param\\.allowlist\\.pattern))?");

    Observed<Map<String, String>> findUnresolved(ConfigChange change) {
        if (!commands.callsScript(CommandKind.NEXT_START)) {
            return Observed.unavailable(gap("the settings", "no next-start command calls quorate-node"));
        }
        Observed<NodeAnswer> answer = commands.read(
                nodeId, CommandKind.NEXT_START, request(change), printed -> new NodeAnswer(printed.lines()));
        return answer.value()
                .map(this::parse)
                .orElseGet(() -> Observed.unavailable(answer.gaps().getFirst()));
    }

    /** Sends only the references in each value, because an older script takes the lines for keys, and passes those as arguments. */
    private static String request(ConfigChange change) {
        StringBuilder lines = new StringBuilder("check:references\n");
        change.set().forEach((key, value) -> {
            String needed = PROVIDER_SETTING.matcher(key).matches()
                    ? value
                    : REFERENCE.matcher(value).results().map(MatchResult::group).collect(Collectors.joining());
            // A key with an equals sign may be a whole entry with its secret. The write refuses it.
            if (!key.isEmpty() && !key.contains("=")) {
                lines.append(line("set " + key + "=" + needed));
            }
        });
        change.unset().forEach(key -> lines.append(line("unset " + key)));
        return lines.toString();
    }

    private static String line(String text) {
        return text.replaceAll("[\r\n]", " ") + "\n";
    }

    private Observed<Map<String, String>> parse(NodeAnswer answer) {
        if (answer.text("references").isEmpty()) {
            return Observed.unavailable(gap(
                    "the settings",
                    answer.text("unreadable.*").orElse("the check needs a quorate-node with script=6 or later")));
        }
        List<Gap> unchecked = answer.section("unchecked.").entrySet().stream()
                .map(entry -> gap(entry.getKey(), entry.getValue()))
                .toList();
        return Observed.of(answer.section("unresolved."), unchecked);
    }

    private Gap gap(String place, String cause) {
        return new Gap("references in " + place + " of node " + nodeId, Gap.Category.UNSUPPORTED, cause);
    }
}
