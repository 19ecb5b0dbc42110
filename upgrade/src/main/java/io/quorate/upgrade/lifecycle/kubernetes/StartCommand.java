// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What the {@code command} and {@code args} of a container, joined by spaces, say about how Kafka gets its settings. */
record StartCommand(String text) {
    private static final Pattern SHELL = Pattern.compile("^(\\S*/)?(ba|da|a)?sh\\s+((-\\w+|pipefail|--)\\s+)*");
    private static final Pattern RUN = Pattern.compile(
            "(exec\\s+)?(\\w+=\\S*\\s+)*(\\S*bash\\s+|/__cacert_entrypoint\\.sh\\s+)?/etc/(kafka|confluent)/docker/run");
    private static final Pattern SERVER =
            Pattern.compile("(exec\\s+)?(\\S*/)?kafka-server-start(\\.sh)?\\s+(?<arguments>.+)");

    /** Statements that write no settings to a file, and set only the variables that they name. */
    private static final Pattern HARMLESS = Pattern.compile(
            "((if|then|elif|else|until|while|do)\\s+)?(!\\s+)?((export\\s+)?\\w+=.*|(export|unset)[\\w\\s]+"
                    + "|(set|echo|mkdir|rm|rmdir|chown|chmod|sleep|ulimit|test|\\[+|nc\\s+-\\w*z\\w*)\\s[^>|]*"
                    + "|then|else|fi|do|done|true)");

    /** Statements that may set any variable: they run other code in this shell, or compute the variable's name. */
    private static final Pattern IMPORT =
            Pattern.compile("((then|else|do)\\s+)?((source|\\.|eval)\\s|(export|unset)\\s+\\w*[$`]).*");

    /** Whether the image starts as it does by default. */
    boolean isDefault() {
        return text.isEmpty() || text.equals("/etc/kafka/docker/run");
    }

    /** Whether the image's start script runs, which turns variables into settings. */
    boolean runsImageScript() {
        return isDefault() || RUN.matcher(lastStatement()).matches();
    }

    boolean maySet(String variable) {
        Pattern name = Pattern.compile("(?<![\\w${])" + Pattern.quote(variable) + "\\b");
        return statements().stream()
                .anyMatch(one -> name.matcher(one).find() || IMPORT.matcher(one).matches());
    }

    boolean mayWriteFiles() {
        return !statements().stream()
                .allMatch(one ->
                        HARMLESS.matcher(one).matches() || RUN.matcher(one).matches());
    }

    /** The file and the options of {@code kafka-server-start}; empty unless the command ends in its only call. */
    List<String> serverArguments() {
        Matcher start = SERVER.matcher(lastStatement());
        return start.matches()
                        && statements().stream()
                                        .filter(one -> one.contains("kafka-server-start"))
                                        .count()
                                == 1
                ? List.of(start.group("arguments")
                        .replace("--override=", "--override ")
                        .split("\\s+", -1))
                : List.of();
    }

    private String lastStatement() {
        return statements().stream().reduce("", (first, second) -> second);
    }

    /** Splits the script roughly into statements, without a leading {@code sh -c}, comments, line continuations and quotes. */
    private List<String> statements() {
        String script = SHELL.matcher(text)
                .replaceFirst("")
                .replaceAll("(?m)(^|\\s)#.*", "")
                .replaceAll("\\\\\n|[\"']", "");
        return Stream.of(script.split("[\n;]|&&|\\|\\|", -1))
                .map(String::strip)
                .filter(one -> !one.isEmpty())
                .toList();
    }
}
