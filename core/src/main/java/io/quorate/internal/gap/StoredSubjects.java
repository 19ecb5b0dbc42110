// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.gap;

import io.quorate.problem.Subject;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;

/** Reads the subject of a gap that a backup or a ticket has stored as text. The subject always has the text that was read. */
public final class StoredSubjects {
    private static final String TOPIC_NAME = "([a-zA-Z0-9._-]+)";
    private static final String NUMBER = "(0|[1-9]\\d{0,8})";

    private record Form(Pattern pattern, Function<Matcher, Subject> toSubject) {
        Form(String pattern, Function<Matcher, Subject> toSubject) {
            this(Pattern.compile(pattern, Pattern.DOTALL), toSubject);
        }
    }

    /** The first form that matches counts. A group's id can be any text, so the forms with one come first. */
    private static final List<Form> FORMS = List.of(
            new Form("group (.*)", match -> new Subject.Group(match.group(1))),
            new Form("(.+?) (of|of share) (group .*)", StoredSubjects::toPart),
            new Form("topic (\\S+)", match -> new Subject.Topic(match.group(1))),
            new Form("broker " + NUMBER, match -> new Subject.Broker(Integer.parseInt(match.group(1)))),
            new Form(
                    TOPIC_NAME + "-" + NUMBER,
                    match -> new Subject.Partition(
                            new TopicPartition(match.group(1), Integer.parseInt(match.group(2))))),
            new Form("(check for transaction markers) (at) (.+)", StoredSubjects::toPart),
            new Form("(.+) (of) (topic \\S+|broker \\d+)", StoredSubjects::toPart),
            new Form("(.+) (\\S+) (\\S+-\\d+)", StoredSubjects::toPart));

    private StoredSubjects() {}

    public static Subject parse(String text) {
        for (Form form : FORMS) {
            Matcher match = form.pattern().matcher(text);
            if (match.matches()) {
                return form.toSubject().apply(match);
            }
        }
        return new Subject.Other(text);
    }

    private static Subject toPart(Matcher match) {
        return new Subject.Part(match.group(1), match.group(2), parse(match.group(3)));
    }
}
