// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.Observed;
import io.quorate.internal.MinIsrReplay;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.secret.Secrets;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.CommandLifecycle;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds in a broker's log why it ended, whatever the layout: an error, and the exception below it. */
public final class ServerLog {
    /** Written by every release at its start; what stands above it is about an earlier process. */
    private static final String START = "Log4jControllerRegistration";

    private static final Pattern LEVEL = Pattern.compile("\\b(?:TRACE|DEBUG|INFO|WARN|(ERROR|FATAL))\\b[\\s:]*");
    /** What the JVM says when it does not get as far as to Kafka's log, or is at its end. */
    private static final Pattern JVM = Pattern.compile("(?:Error|Exception in thread|Terminating due to).*");

    private static final Pattern EXCEPTION =
            Pattern.compile("\\s*(?:Caused by: )?((?:[a-z]\\w*\\.)+)([A-Z][\\w$]*)((?:: .*)?)");
    /** The logger, after the message as in Kafka's own layout, or before it as in others. */
    private static final Pattern LOGGER = Pattern.compile(" \\([\\w.$]+\\)$|^(?:\\[[^]]*] )?[\\w.$]+ - ");

    private static final int LONGEST = 500;
    private static final int JOURNAL_LINES = 10;

    /** The node script's prefixes for lines of the unit's journal, and for its own findings. */
    private static final String JOURNAL = "journal: ";

    private static final String FINDING = "quorate-node: ";

    private ServerLog() {}

    private record Failure(boolean isFatal, String message, List<String> exceptions, Optional<String> ofKafka) {
        String describe() {
            if (exceptions.isEmpty()) {
                return shortened(message);
            }
            String root = exceptions.get(exceptions.size() - 1);
            String said = ofKafka.orElse(root);
            String rootMessage = root.substring(root.indexOf(':') + 1).strip();
            return shortened(message) + ": " + shortened(said)
                    + (said.contains(rootMessage) ? "" : ", caused by " + shortened(root));
        }

        private static String shortened(String text) {
            return text.length() <= LONGEST ? text : text.substring(0, LONGEST) + "...";
        }
    }

    /** Reports what is wrong with a node that has rejoined, or beside it on its host. */
    static void warnOfErrors(RunContext context, int nodeId) {
        List<String> errors = context.lifecycle().loggedErrors(nodeId).orElse(List.of());
        errors.stream()
                .filter(line -> line.contains("Invalid version") || line.contains("SchemaException"))
                .findFirst()
                .ifPresent(line -> context.tracker().warn("Node " + nodeId + " logged: " + line));
        after(FINDING, errors)
                .forEach(line -> context.tracker().warn("On the host of node " + nodeId + ", " + line + "."));
    }

    private static List<String> after(String prefix, List<String> lines) {
        return lines.stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .toList();
    }

    /** A shell or a JVM reports in no fixed format. Long lines are left out, because a secret that was cut would not be recognized. */
    private static String quote(List<String> journal) {
        List<String> lines = journal.stream()
                .map(String::strip)
                .filter(line -> !line.startsWith("at ") && line.length() <= LONGEST)
                .distinct()
                .toList();
        return String.join(" | ", lines.subList(Math.max(0, lines.size() - JOURNAL_LINES), lines.size()));
    }

    /** A sentence on what the log of a node says, or on why nobody knows. */
    static String explain(BrokerLifecycle lifecycle, int nodeId) {
        String hint = lifecycle instanceof CommandLifecycle ? " With systemd, also see journalctl for its unit." : "";
        Observed<List<String>> log = lifecycle.serverLog(nodeId);
        Observed<List<String>> errors = log.value().isPresent() ? log : lifecycle.loggedErrors(nodeId);
        if (errors.value().isEmpty()) {
            return "Check its log for the cause; Quorate could not read it: "
                    + log.gaps().get(0).describe() + "." + hint;
        }
        List<String> journal = after(JOURNAL, errors.value().get()).stream()
                .map(Secrets::hideAssigned)
                .toList();
        if (!journal.isEmpty() && lastStart(journal) == 0) {
            return "Its unit's journal (journalctl) says: \"" + quote(journal) + "\".";
        }
        List<String> lines = journal.isEmpty() ? errors.value().get() : journal;
        boolean failsInReplay =
                lines.stream().skip(lastStart(lines)).anyMatch(line -> line.contains("maybeReplayClearElrRecord"));
        return cause(lines)
                        .map(cause -> "Its log says: " + cause + (cause.endsWith(".") ? "" : "."))
                        .orElse("Its log contains no error." + hint)
                + (failsInReplay ? " To repair it, " + MinIsrReplay.REPAIR + "." : "");
    }

    /**
     * The first fatal error of the last start, as those behind it follow from it. Where no start is seen, the log may be one of
     * several, and the last counts. Without a fatal one it is the last error of all.
     */
    static Optional<String> cause(List<String> lines) {
        int start = lastStart(lines);
        List<Failure> failures = failures(lines.subList(start, lines.size()));
        List<Failure> fatal = failures.stream().filter(Failure::isFatal).toList();
        List<Failure> from = fatal.isEmpty() ? failures : fatal;
        if (from.isEmpty()) {
            return Optional.empty();
        }
        boolean first = start > 0 && !fatal.isEmpty();
        return Optional.of(from.get(first ? 0 : from.size() - 1).describe());
    }

    /** The last error of the node's current process whose message has a match of the pattern. */
    public static Optional<String> lastError(BrokerLifecycle lifecycle, int nodeId, Pattern message) {
        List<String> log = lifecycle.serverLog(nodeId).orElse(List.of());
        List<String> journal = after(JOURNAL, log);
        List<String> lines = journal.isEmpty() ? log : journal;
        return failures(lines.subList(lastStart(lines), lines.size())).stream()
                .filter(failure -> message.matcher(failure.message()).find())
                .reduce((earlier, later) -> later)
                .map(failure -> Secrets.hideAssigned(failure.describe()));
    }

    private static int lastStart(List<String> lines) {
        for (int i = lines.size() - 1; i >= 0; i--) {
            if (lines.get(i).contains(START)) {
                return i + 1;
            }
        }
        return 0;
    }

    private static List<Failure> failures(List<String> lines) {
        List<Failure> failures = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            Optional<String> message = message(lines.get(i));
            if (message.isPresent()) {
                boolean isFatal = lines.get(i).toLowerCase(Locale.ROOT).contains("fatal")
                        || JVM.matcher(lines.get(i)).matches();
                failures.add(failure(isFatal, message.get(), lines.subList(i + 1, lines.size())));
            }
        }
        return failures;
    }

    private static Optional<String> message(String line) {
        if (JVM.matcher(line).matches()) {
            return Optional.of(line);
        }
        Matcher level = LEVEL.matcher(line);
        return level.find()
                        && level.group(1) != null
                        && !EXCEPTION.matcher(line).matches()
                ? Optional.of(LOGGER.matcher(line.substring(level.end()))
                        .replaceAll("")
                        .strip())
                : Optional.empty();
    }

    /** The exception begins right below its error, and its causes stand between the lines of its stack. */
    private static Failure failure(boolean isFatal, String message, List<String> below) {
        List<String> exceptions = new ArrayList<>();
        Optional<String> ofKafka = Optional.empty();
        for (String line : below) {
            Matcher exception = EXCEPTION.matcher(line);
            if (exception.matches()) {
                String text = exception.group(2) + exception.group(3);
                exceptions.add(text);
                ofKafka = exception.group(1).contains("kafka.") ? Optional.of(text) : ofKafka;
            } else if (exceptions.isEmpty() || LEVEL.matcher(line).find()) {
                break;
            }
        }
        return new Failure(isFatal, message, exceptions, ofKafka);
    }
}
