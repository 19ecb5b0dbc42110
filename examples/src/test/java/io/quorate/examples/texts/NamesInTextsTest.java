// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.texts;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Whoever follows a remedy, or any other text of the product, finds the calls and settings that it names. All string literals of
 * all modules are searched, so a new text needs nothing here.
 */
@Tag("sweep")
class NamesInTextsTest {
    private static final Pattern THREE_WORDS = Pattern.compile("\\b[a-z]+,? [a-z]+ [a-z]+\\b");
    private static final Pattern MARKUP_OR_LINES = Pattern.compile("[\\n<{]");

    private static final Pattern MEMBER_OF_TYPE = Pattern.compile("(?<![\\w./$-])([A-Z]\\w+)\\.([A-Za-z_]\\w+)");
    private static final Pattern CALL = Pattern.compile("(?<![\\w$-])([a-z]\\w+)\\(");
    private static final Pattern IN_PARENTHESES = Pattern.compile("\\(([A-Za-z][a-z]+[A-Z]\\w*)\\)");

    /** Packages, loggers and fields of other systems have names of the same kind. */
    private static final Pattern SETTING = Pattern.compile(
            "(?<![\\w./$@-])(?!(?:org|com|io|java|kafka|mp|spec)\\.)([a-z][a-z0-9-]*(?:\\.[a-z0-9-]+)+)(?![\\w/(])");

    private static final Pattern FILE = Pattern.compile(".*\\.(sh|properties|conf|txt|metadata)");

    /** What is in Java, Spring Boot, Kafka Streams, Kafka Connect and the configs of groups, which are not searched. */
    private static final Set<String> ELSEWHERE = Set.of(
            "Set.of",
            "System.currentTimeMillis",
            "KafkaStreams.cleanUp",
            "spring.kafka.admin",
            "spring.kafka.jaas.login-module",
            "spring.kafka.jaas.options",
            "streams.num.standby.replicas",
            "main.consumer.isolation.level",
            "dedicated.mode.enable.internal.rest");

    @Test
    void textsNameCallsAndSettingsThatExist() throws Exception {
        KnownNames known = KnownNames.read();
        Set<String> unknown = new TreeSet<>();
        for (ClassFile type : known.ours()) {
            for (String text : type.literals()) {
                if (isSentence(text)) {
                    String where = " in a text of " + type.name() + ": " + text;
                    collect(
                            MEMBER_OF_TYPE,
                            text,
                            named -> known.isMember(named.group(1), named.group(2)),
                            where,
                            unknown);
                    collect(CALL, text, named -> known.isMember(named.group(1)), where, unknown);
                    collect(
                            IN_PARENTHESES,
                            text,
                            named -> known.isMember(named.group(1)) || known.isType(named.group(1)),
                            where,
                            unknown);
                    collect(
                            SETTING,
                            text,
                            named -> known.isSetting(named.group(1))
                                    || FILE.matcher(named.group(1)).matches(),
                            where,
                            unknown);
                }
            }
        }

        assertThat(known.ours()).as("compiled classes of the modules").hasSizeGreaterThan(1000);
        assertThat(unknown).as("names in texts that nobody finds").isEmpty();
    }

    @Test
    void textsNameOnlyScriptsThatNoCallReplaces() throws Exception {
        Pattern script = Pattern.compile("kafka-[a-z-]+\\.sh");
        Set<String> named = new TreeSet<>();
        for (ClassFile type : KnownNames.read().ours()) {
            for (String text : type.literals()) {
                // The generated gate runs this inside a container, which has no Quorate. It is no advice to a reader.
                String advice = text.replace("timeout 120 /opt/kafka/bin/kafka-topics.sh", "");
                script.matcher(advice).results().forEach(found -> named.add(found.group()));
            }
        }

        // Two run on a node. No call upgrades kraft.version alone, replaces the directory of a voter, or resets a
        // Streams application.
        assertThat(named)
                .isSubsetOf(
                        "kafka-storage.sh",
                        "kafka-server-start.sh",
                        "kafka-features.sh",
                        "kafka-metadata-quorum.sh",
                        "kafka-streams-application-reset.sh");
    }

    private static boolean isSentence(String text) {
        return THREE_WORDS.matcher(text).find()
                && !MARKUP_OR_LINES.matcher(text).find();
    }

    private static void collect(
            Pattern names, String text, Predicate<MatchResult> isKnown, String where, Set<String> unknown) {
        names.matcher(text)
                .results()
                .filter(named -> !ELSEWHERE.contains(named.group()) && !isKnown.test(named))
                .forEach(named -> unknown.add(named.group() + where.replaceAll("\\p{Cntrl}", "…")));
    }
}
