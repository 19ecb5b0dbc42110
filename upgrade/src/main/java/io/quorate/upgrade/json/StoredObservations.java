// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.json;

import io.quorate.cluster.Gap;
import io.quorate.internal.gap.StoredSubjects;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.upgrade.plan.Observation;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.internal.Observations;
import io.quorate.upgrade.plan.internal.TopicRiskFindings;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.TopicAuthorizationException;

/**
 * Reads the lines of a stored finding, which has only their words. Every line comes back word for word, whatever is recognized in it. The
 * kind of a failed read follows from the name of Kafka's exception, or else from the category of the gap.
 */
final class StoredObservations {
    private static final Pattern GAP = Pattern.compile(
            "could not read (.+?): (?:(DENIED|UNREACHABLE|UNSUPPORTED|VANISHED|FAILED|NOT_ASKED) \\(|not found)");

    private static final Pattern KAFKA_ERROR = Pattern.compile("\\b([A-Z]\\w+Exception): ");
    private static final Pattern OF_TOPIC = Pattern.compile("([^ ]+) (has .*)", Pattern.DOTALL);
    private static final Pattern UNKNOWN_STATUS = Pattern.compile("the (status of node \\d+) is unknown");

    private static final Subject HIDDEN_TOPICS = new Subject.Other("topics that this principal may not describe");

    private StoredObservations() {}

    static Observation parse(PreflightCheck check, String line) {
        Observation observation = parseWords(check, line);
        return findReadFailure(check, line).map(observation::causedBy).orElse(observation);
    }

    private static Observation parseWords(PreflightCheck check, String line) {
        // Findings of CLIENT_BREAK occur only in stored plans.
        if (check == PreflightCheck.DATA_LOSS || check == PreflightCheck.CLIENT_BREAK) {
            int end = line.lastIndexOf(Observations.TOPICS_LABEL);
            return end < 0
                    ? Observations.loss(line, "")
                    : Observations.loss(line.substring(0, end), "")
                            .affecting(List.of(line.substring(end + Observations.TOPICS_LABEL.length())
                                    .split(", ", -1)));
        }
        List<Observation.Type> labeledTypes = check == PreflightCheck.CONFIGS
                ? List.of(
                        Observation.Type.MUST_CHANGE,
                        Observation.Type.SHOULD_CHECK,
                        Observation.Type.AFTER_RUN,
                        Observation.Type.UNREAD)
                : List.of(Observation.Type.UNREAD);
        for (Observation.Type type : labeledTypes) {
            if (line.startsWith(type.label())) {
                return Observations.of(type, line.substring(type.label().length()));
            }
        }
        Matcher ofTopic = OF_TOPIC.matcher(line);
        return TopicRiskFindings.namesTopicsAtRisk(check) && ofTopic.matches()
                ? Observations.ofTopic(ofTopic.group(1), ofTopic.group(2))
                : Observations.plain(line);
    }

    private static Optional<Problem> findReadFailure(PreflightCheck check, String line) {
        Matcher gap = GAP.matcher(line);
        if (gap.find()) {
            Gap.Category category = gap.group(2) == null ? Gap.Category.VANISHED : Gap.Category.valueOf(gap.group(2));
            return Optional.of(readFailure(StoredSubjects.parse(gap.group(1)), category, line));
        }
        Matcher status = UNKNOWN_STATUS.matcher(line);
        if (check == PreflightCheck.HOSTS && status.lookingAt()) {
            return Optional.of(Reason.of(Problem.Kind.UNREACHABLE, new Subject.Other(status.group(1)), line));
        }
        if (check == PreflightCheck.AVAILABILITY && line.startsWith("the topic list is partial")) {
            return Optional.of(Reason.of(TopicAuthorizationException.class, HIDDEN_TOPICS, line));
        }
        if (check == PreflightCheck.AVAILABILITY && line.startsWith("cannot verify that the topic list is complete")) {
            return Optional.of(readFailure(HIDDEN_TOPICS, Gap.Category.FAILED, line));
        }
        return check == PreflightCheck.NEXT_START && line.contains(" not checked for pending edits")
                ? Optional.of(readFailure(new Subject.Cluster(), Gap.Category.UNSUPPORTED, line))
                : Optional.empty();
    }

    private static Problem readFailure(Subject subject, Gap.Category category, String line) {
        return KAFKA_ERROR
                .matcher(line)
                .results()
                .flatMap(name -> findKafkaError(name.group(1)).stream())
                .findFirst()
                .<Problem>map(type -> Reason.of(type, subject, line))
                .orElseGet(() -> new Gap(subject, category, line));
    }

    /** Looks only among Kafka's API errors, and does not initialize the class. */
    private static Optional<Class<? extends Throwable>> findKafkaError(String simpleName) {
        try {
            Class<?> type = Class.forName(
                    ApiException.class.getPackageName() + "." + simpleName, false, ApiException.class.getClassLoader());
            return ApiException.class.isAssignableFrom(type)
                    ? Optional.of(type.asSubclass(ApiException.class))
                    : Optional.empty();
        } catch (ClassNotFoundException _) {
            return Optional.empty();
        }
    }
}
