// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.Observed;
import io.quorate.internal.bugs.MinIsrReplay;
import io.quorate.upgrade.internal.run.ProgressTracker;
import io.quorate.upgrade.internal.run.RunEffects;
import io.quorate.upgrade.internal.secret.Secrets;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.CommandLifecycle;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Extracts from a node's log why it failed: the error and the exception below it, whatever the log's layout.
 *
 * <p>A run quotes that in its messages when a node does not start, exits, or is slow to rejoin, so that the operator need not search the
 * host. It also passes on some errors as warnings after a restart. The only decision that rests on this class is a migration's, which looks
 * for certain errors of its controllers with {@link #lastError}.
 */
public final class ServerLog {
    /** Every release logs this at its start. The lines above it are about an earlier process. */
    private static final String START_MARKER = "Log4jControllerRegistration";

    /** Matches any log level. Group 1 is set only for ERROR and FATAL. */
    private static final Pattern LOG_LEVEL = Pattern.compile("\\b(?:TRACE|DEBUG|INFO|WARN|(ERROR|FATAL))\\b[\\s:]*");

    /** What the JVM itself prints when it fails before Kafka can log, or when it terminates. */
    private static final Pattern JVM_ERROR = Pattern.compile("(?:Error|Exception in thread|Terminating due to).*");

    /** The first line of an exception or of one of its causes. The groups are its package, its simple name, and its message with the colon. */
    private static final Pattern EXCEPTION_LINE =
            Pattern.compile("\\s*(?:Caused by: )?((?:[a-z]\\w*\\.)+)([A-Z][\\w$]*)((?:: .*)?)");

    /** The logger's name, after the message as in Kafka's own layout, or before it as in others. */
    private static final Pattern LOGGER_NAME = Pattern.compile(" \\([\\w.$]+\\)$|^(?:\\[[^]]*] )?[\\w.$]+ - ");

    private static final int MAX_TEXT_LENGTH = 500;
    private static final int MAX_JOURNAL_LINES = 10;

    /** The node script puts this before lines from the systemd unit's journal, which has nothing to do with the run's journal. */
    private static final String JOURNAL_PREFIX = "journal: ";

    /** The node script puts this before its own findings, such as another unit that stayed down after Kafka's stop. */
    private static final String FINDING_PREFIX = "quorate-node: ";

    private ServerLog() {}

    /** A logged error, with the exceptions below it from the outermost to the root cause. */
    private record Failure(
            boolean isFatal, String message, List<String> exceptions, Optional<String> deepestKafkaException) {
        /** The message, the deepest of Kafka's own exceptions (or else the root cause), and the root cause if it adds anything. */
        String describe() {
            if (exceptions.isEmpty()) {
                return shortened(message);
            }
            String rootCause = exceptions.getLast();
            String mainException = deepestKafkaException.orElse(rootCause);
            String rootMessage = rootCause.substring(rootCause.indexOf(':') + 1).strip();
            return shortened(message) + ": " + shortened(mainException)
                    + (mainException.contains(rootMessage) ? "" : ", caused by " + shortened(rootCause));
        }

        private static String shortened(String text) {
            return text.length() <= MAX_TEXT_LENGTH ? text : text.substring(0, MAX_TEXT_LENGTH) + "...";
        }
    }

    /** Warns of two things about a node that has rejoined: a logged version or schema error, and the node script's findings on its host. */
    static void warnOfErrors(BrokerLifecycle lifecycle, ProgressTracker tracker, int nodeId) {
        List<String> errors = lifecycle.loggedErrors(nodeId).orElse(List.of());
        errors.stream()
                .filter(line -> line.contains("Invalid version") || line.contains("SchemaException"))
                .findFirst()
                .ifPresent(line -> tracker.warn("Node " + nodeId + " logged: " + line));
        linesWithPrefixRemoved(FINDING_PREFIX, errors)
                .forEach(line -> tracker.warn("On the host of node " + nodeId + ", " + line + "."));
    }

    private static List<String> linesWithPrefixRemoved(String prefix, List<String> lines) {
        return lines.stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .toList();
    }

    /**
     * Joins the last distinct lines of a unit's journal, without stack frames. They are not parsed, because a shell or a JVM reports in no
     * fixed format. Long lines are left out rather than cut, because a secret that was cut would not be recognized.
     */
    private static String quoteJournal(List<String> journal) {
        List<String> lines = journal.stream()
                .map(String::strip)
                .filter(line -> !line.startsWith("at ") && line.length() <= MAX_TEXT_LENGTH)
                .distinct()
                .toList();
        return String.join(" | ", lines.subList(Math.max(0, lines.size() - MAX_JOURNAL_LINES), lines.size()));
    }

    /** Returns a sentence for the operator on what the node's log says about its failure, or on why the log could not be read. */
    public static String explainFailure(BrokerLifecycle lifecycle, int nodeId) {
        String hint = RunEffects.unwatched(lifecycle) instanceof CommandLifecycle
                ? " With systemd, also see journalctl for its unit."
                : "";
        Observed<List<String>> log = lifecycle.serverLog(nodeId);
        Observed<List<String>> logOrErrors = log.value().isPresent() ? log : lifecycle.loggedErrors(nodeId);
        if (logOrErrors.value().isEmpty()) {
            return "Check its log for the cause; Quorate could not read it: "
                    + log.gaps().getFirst().describe() + "." + hint;
        }
        List<String> journal = linesWithPrefixRemoved(
                        JOURNAL_PREFIX, logOrErrors.value().get())
                .stream()
                .map(Secrets::hideAssignedSecrets)
                .toList();
        // The unit's journal does not show Kafka starting, so quote it instead of parsing it as Kafka's log.
        if (!journal.isEmpty() && indexAfterLastStart(journal) == 0) {
            return "Its unit's journal (journalctl) says: \"" + quoteJournal(journal) + "\".";
        }
        List<String> lines = journal.isEmpty() ? logOrErrors.value().get() : journal;
        boolean hasMinIsrReplayBug = lines.stream()
                .skip(indexAfterLastStart(lines))
                .anyMatch(line -> line.contains("maybeReplayClearElrRecord"));
        return findCause(lines)
                        .map(cause -> "Its log says: " + cause + (cause.endsWith(".") ? "" : "."))
                        .orElse("Its log contains no error." + hint)
                + (hasMinIsrReplayBug ? " To repair it, " + MinIsrReplay.REPAIR + "." : "");
    }

    /**
     * Describes the error that best explains a failure. That is the first fatal error after the last start, because later ones follow from
     * it. If the lines show no start, they may span several processes, so the last fatal error counts. Without a fatal error, the last
     * error counts.
     */
    static Optional<String> findCause(List<String> lines) {
        int start = indexAfterLastStart(lines);
        List<Failure> failures = parseFailures(lines.subList(start, lines.size()));
        List<Failure> fatal = failures.stream().filter(Failure::isFatal).toList();
        List<Failure> candidates = fatal.isEmpty() ? failures : fatal;
        if (candidates.isEmpty()) {
            return Optional.empty();
        }
        boolean takesFirst = start > 0 && !fatal.isEmpty();
        return Optional.of(
                candidates.get(takesFirst ? 0 : candidates.size() - 1).describe());
    }

    /** The last error of the node's current process whose message has a match of the pattern. */
    public static Optional<String> lastError(BrokerLifecycle lifecycle, int nodeId, Pattern messagePattern) {
        List<String> log = lifecycle.serverLog(nodeId).orElse(List.of());
        List<String> journal = linesWithPrefixRemoved(JOURNAL_PREFIX, log);
        List<String> lines = journal.isEmpty() ? log : journal;
        return parseFailures(lines.subList(indexAfterLastStart(lines), lines.size())).stream()
                .filter(failure -> messagePattern.matcher(failure.message()).find())
                .reduce((earlier, later) -> later)
                .map(failure -> Secrets.hideAssignedSecrets(failure.describe()));
    }

    /** Returns 0 if the lines show no start. */
    private static int indexAfterLastStart(List<String> lines) {
        for (int i = lines.size() - 1; i >= 0; i--) {
            if (lines.get(i).contains(START_MARKER)) {
                return i + 1;
            }
        }
        return 0;
    }

    private static List<Failure> parseFailures(List<String> lines) {
        List<Failure> failures = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            Optional<String> message = errorMessageOf(lines.get(i));
            if (message.isPresent()) {
                boolean isFatal = lines.get(i).toLowerCase(Locale.ROOT).contains("fatal")
                        || JVM_ERROR.matcher(lines.get(i)).matches();
                failures.add(parseFailure(isFatal, message.get(), lines.subList(i + 1, lines.size())));
            }
        }
        return failures;
    }

    /** Returns the line's message without level and logger, if the line is an ERROR, a FATAL or an error of the JVM. */
    private static Optional<String> errorMessageOf(String line) {
        if (JVM_ERROR.matcher(line).matches()) {
            return Optional.of(line);
        }
        Matcher level = LOG_LEVEL.matcher(line);
        return level.find()
                        && level.group(1) != null
                        && !EXCEPTION_LINE.matcher(line).matches()
                ? Optional.of(LOGGER_NAME
                        .matcher(line.substring(level.end()))
                        .replaceAll("")
                        .strip())
                : Optional.empty();
    }

    /**
     * Collects an error's exceptions. The first must be right below the error; its causes follow between stack frames, up to the next log
     * entry.
     */
    private static Failure parseFailure(boolean isFatal, String message, List<String> linesBelow) {
        List<String> exceptions = new ArrayList<>();
        Optional<String> deepestKafkaException = Optional.empty();
        for (String line : linesBelow) {
            Matcher exception = EXCEPTION_LINE.matcher(line);
            if (exception.matches()) {
                String text = exception.group(2) + exception.group(3);
                exceptions.add(text);
                deepestKafkaException =
                        exception.group(1).contains("kafka.") ? Optional.of(text) : deepestKafkaException;
            } else if (exceptions.isEmpty() || LOG_LEVEL.matcher(line).find()) {
                break;
            }
        }
        return new Failure(isFatal, message, exceptions, deepestKafkaException);
    }
}
