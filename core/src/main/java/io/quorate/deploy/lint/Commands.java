// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Extracts settings and other facts from a container's command line for the readers and rules, with regular expressions instead of a shell
 * parser.
 */
final class Commands {
    private static final Pattern CLUSTER_ID = Pattern.compile("(?:--cluster-id|-t)[ =]+[\"']?([^\\s\"';&]+)");
    private static final Pattern ORDINAL = Pattern.compile(
            "(KAFKA_NODE_ID|KAFKA_CFG_NODE_ID|node\\.id|KAFKA_BROKER_ID|KAFKA_CFG_BROKER_ID|broker\\.id)"
                    + "=\"?(?:\\$\\(\\()?\\s*\\$\\{HOSTNAME##\\*-\\}\\s*(?:\\+\\s*(\\d{1,6})\\s*\\)\\))?");
    private static final Pattern OVERRIDE = Pattern.compile("--override\\s+([\\w.-]+)=(\"[^\"]*\"|'[^']*'|\\S*)");
    private static final Pattern EXPORT =
            Pattern.compile("(?:export\\s+|&&\\s*|;\\s*|^)(KAFKA_[A-Z0-9_]+|CLUSTER_ID)=(\"[^\"]*\"|'[^']*'|\\S*)");
    private static final Pattern ENTRY_POINT = Pattern.compile(
            "docker/run\\b|start-kafka\\.sh|kafka/run\\.sh|kafka/entrypoint\\.sh|docker-entrypoint\\.sh|^start$");
    private static final Pattern SAMPLE =
            Pattern.compile("kafka-server-start\\S*\\s+\\S*config/(kraft/)?server\\.properties");
    private static final Pattern VARIABLE =
            Pattern.compile("\\$(?:\\{([A-Za-z_][A-Za-z0-9_]*)\\}|([A-Za-z_][A-Za-z0-9_]*))");
    private static final Pattern SHELL = Pattern.compile("(^|[\\s/])(ba)?sh\\s");
    private static final Pattern EDIT = Pattern.compile(
            "\\bsed\\s+-\\w?i|>\\s?[^\\s>]{1,200}\\.properties|(?:^|[;&\\n]|-c)[ \\t]{0,40}(?:source|\\.) ");
    private static final Pattern COMPUTED_ASSIGNMENT =
            Pattern.compile("\\b(?:eval|envsubst|xargs|source)\\b|\\b(?:export|env|declare)\\s[^=;&\\n]{0,80}[$`]");

    private Commands() {}

    /** Whether it names the variable, or may assign variables whose names it computes. */
    static boolean mayAssign(String command, String variable) {
        return command.contains(variable)
                || COMPUTED_ASSIGNMENT.matcher(command).find();
    }

    /** Whether it edits a file or sources another script, either of which can set any property. */
    static boolean editsSettings(String command) {
        return EDIT.matcher(command).find();
    }

    /** The text, unless a shell substitutes a variable or a command in it. */
    static Optional<String> literal(String text) {
        return text.contains("$") || text.contains("`") ? Optional.empty() : Optional.of(text);
    }

    static Optional<String> clusterId(String command) {
        Matcher matcher = CLUSTER_ID.matcher(command);
        return matcher.find() ? Optional.of(matcher.group(1)) : Optional.empty();
    }

    static boolean makesClusterId(String command) {
        return command.contains("random-uuid");
    }

    static boolean startsKafka(String command) {
        return command.contains("kafka-server-start");
    }

    /**
     * Returns the folder of the sample file that Kafka is started with, relative to {@code config/}: {@code "kraft/"} or {@code ""}. The
     * Optional is empty if the command names no sample file.
     */
    static Optional<String> sampleConfigFolder(String command) {
        Matcher matcher = SAMPLE.matcher(command);
        return matcher.find() ? Optional.of(matcher.group(1) == null ? "" : matcher.group(1)) : Optional.empty();
    }

    /** Substitutes {@code $NAME} and <code>${NAME}</code>. Empty if a variable is unknown, or if another substitution remains. */
    static Optional<String> expanded(String text, Map<String, LintedSetting> variables) {
        Matcher matcher = VARIABLE.matcher(text);
        StringBuilder out = new StringBuilder();
        while (matcher.find()) {
            LintedSetting variable = variables.get(matcher.group(1) == null ? matcher.group(2) : matcher.group(1));
            if (variable == null || variable.value().isEmpty()) {
                return Optional.empty();
            }
            matcher.appendReplacement(
                    out, Matcher.quoteReplacement(variable.value().get()));
        }
        matcher.appendTail(out);
        return literal(out.toString());
    }

    /** Whether the image's own start script is called by name. */
    static boolean runsEntryPoint(String command) {
        return ENTRY_POINT.matcher(command).find();
    }

    /** Returns the properties that the command passes with {@code --override}. */
    static Map<String, String> overrides(String command) {
        Map<String, String> found = new LinkedHashMap<>();
        Matcher matcher = OVERRIDE.matcher(command);
        while (matcher.find()) {
            found.put(matcher.group(1), matcher.group(2).replaceAll("^[\"']|[\"']$", ""));
        }
        return found;
    }

    /** Returns the {@code KAFKA_*} variables and the {@code CLUSTER_ID} that the command assigns. */
    static Map<String, String> exported(String command) {
        Map<String, String> found = new LinkedHashMap<>();
        Matcher matcher = EXPORT.matcher(command);
        while (matcher.find()) {
            found.put(matcher.group(1), matcher.group(2).replaceAll("^[\"']|[\"']$", ""));
        }
        return found;
    }

    /** If the command derives the node's id from the pod's ordinal, returns the id's key and the number added to the ordinal. */
    static Optional<Map.Entry<String, Integer>> ordinalOffset(String command) {
        Matcher matcher = ORDINAL.matcher(command);
        if (!matcher.find()) {
            return Optional.empty();
        }
        String key = matcher.group(1).toLowerCase(java.util.Locale.ROOT).contains("broker") ? "broker.id" : "node.id";
        String added = matcher.group(2);
        return Optional.of(Map.entry(key, added == null ? 0 : Integer.parseInt(added)));
    }

    /** Whether a shell starts Kafka without {@code exec}. Such a shell does not forward signals to Kafka. */
    static boolean wrapsWithoutExec(String command) {
        int start = command.indexOf("kafka-server-start");
        if (start < 0) {
            start = command.indexOf("/etc/kafka/docker/run");
        }
        return start >= 0
                && SHELL.matcher(command).find()
                && !command.substring(0, start).matches("(?s).*\\bexec\\s+\\S*");
    }
}
