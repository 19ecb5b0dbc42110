// SPDX-License-Identifier: Apache-2.0
package io.quorate.problem;

import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;

/**
 * Reads the text of a subject, for {@link Subject#parse}. A group's id can be any text, so a form may match an id that only looks like it.
 * The subject still has the text that was read, which is what consents are compared by.
 */
final class SubjectParser {
    private static final String TOPIC_NAME = "([a-zA-Z0-9._-]+)";

    /** Has no leading zero and fits an {@code int}, so that it is printed as it was read. */
    private static final String NUMBER = "(0|[1-9]\\d{0,8})";

    private record Form(Pattern pattern, Function<Matcher, Subject> toSubject) {
        Form(String pattern, Function<Matcher, Subject> toSubject) {
            this(Pattern.compile(pattern, Pattern.DOTALL), toSubject);
        }
    }

    /** The first form that matches counts. */
    private static final List<Form> FORMS = List.of(
            new Form("the cluster", _ -> new Subject.Cluster()),
            new Form("broker " + NUMBER, match -> new Subject.Broker(Integer.parseInt(match.group(1)))),
            new Form("(?:topic )?" + TOPIC_NAME, match -> new Subject.Topic(match.group(1))),
            new Form(
                    "group (.*) in " + TOPIC_NAME + "-" + NUMBER,
                    match -> new Subject.GroupOffset(
                            match.group(1), new TopicPartition(match.group(2), Integer.parseInt(match.group(3))))),
            new Form("group (.*)", match -> new Subject.Group(match.group(1))),
            new Form(
                    "cluster-wide defaults (\\S+)", match -> new Subject.Config(new Subject.Cluster(), match.group(1))),
            new Form(
                    "configs of ((?:topic|broker|group|client metrics subscription) .*) (\\S+)",
                    match -> new Subject.Config(parse(match.group(1)), match.group(2))),
            new Form("quota of (.+)", match -> new Subject.Quota(match.group(1))),
            new Form("acl (.+)", match -> new Subject.Acl(match.group(1))),
            new Form("(?:literal|prefixed) .+", match -> new Subject.AclResource(match.group())),
            new Form("[^ :]+:.*", match -> new Subject.Principal(match.group())));

    private SubjectParser() {}

    static Subject parse(String text) {
        if (text.isBlank()) {
            throw new IllegalArgumentException("Expected a subject, such as \"topic orders\", but the text is blank.");
        }
        for (Form form : FORMS) {
            Matcher match = form.pattern().matcher(text);
            if (match.matches()) {
                return form.toSubject().apply(match);
            }
        }
        return new Subject.Other(text);
    }
}
