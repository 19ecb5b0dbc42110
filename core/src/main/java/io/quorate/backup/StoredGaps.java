// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorate.cluster.Gap;
import io.quorate.internal.document.JsonTree;
import io.quorate.internal.gap.StoredSubjects;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Writes and reads the gaps of a backup file. Every release has stored {@code subject}, {@code kind} and {@code cause}, from which the
 * reader derives a whole gap. The other keys are written only where a gap differs from what would be derived.
 */
final class StoredGaps {
    private static final String DIAGNOSIS_LABEL = " Diagnosis: ";
    private static final String REMEDY_LABEL = " Remedy: ";
    private static final String OLD_CLIENT_PREFIX = "needs kafka-clients ";
    private static final Pattern KAFKA_ERROR = Pattern.compile("org\\.apache\\.kafka\\.common\\.errors\\.\\w+");

    /** The stored form of {@link Gap#needsNewerClient()}. */
    private enum Client {
        TOO_OLD,
        SUFFICIENT
    }

    private StoredGaps() {}

    static void write(Gap gap, JsonGenerator json) throws IOException {
        Gap derived = derive(gap.subject().text(), gap.category(), gap.cause());
        json.writeStartObject();
        json.writeStringField("subject", gap.subject().text());
        json.writeStringField("kind", gap.category().name());
        json.writeStringField("cause", gap.cause());
        if (!gap.subject().equals(derived.subject())) {
            writeWords("typedSubject", SubjectWords.of(gap.subject()), json);
        }
        if (gap.kind() != derived.kind()) {
            json.writeStringField("problemKind", gap.kind().name());
        }
        if (!gap.errorType().equals(derived.errorType())) {
            json.writeStringField(
                    "errorType", gap.errorType().map(Class::getName).orElse(""));
        }
        if (!gap.diagnosis().equals(derived.diagnosis())) {
            writeWords(
                    "diagnosis",
                    gap.diagnosis()
                            .map(found -> List.of(found.summary(), found.remedy()))
                            .orElse(List.of()),
                    json);
        }
        if (gap.needsNewerClient() != derived.needsNewerClient()) {
            json.writeStringField("client", (gap.needsNewerClient() ? Client.TOO_OLD : Client.SUFFICIENT).name());
        }
        json.writeEndObject();
    }

    private static void writeWords(String key, List<String> words, JsonGenerator json) throws IOException {
        json.writeArrayFieldStart(key);
        for (String word : words) {
            json.writeString(word);
        }
        json.writeEndArray();
    }

    static Gap read(JsonTree json) {
        String cause = json.get("cause").text();
        Gap derived =
                derive(json.get("subject").text(), json.get("kind").parse(Gap.Category::valueOf, "a gap kind"), cause);
        Optional<Gap.Diagnosis> diagnosis = json.optional("diagnosis", field -> field.list(JsonTree::text))
                .map(words -> words.size() == 2
                        ? Optional.of(new Gap.Diagnosis(words.getFirst(), words.getLast()))
                        : Optional.<Gap.Diagnosis>empty())
                .orElse(derived.diagnosis());
        Reason reason = new Reason(
                json.optional("problemKind", field -> field.enumConstant(Problem.Kind.class))
                        .orElse(derived.kind()),
                json.optional("typedSubject", field -> SubjectWords.toSubject(field.list(JsonTree::text)))
                        .orElse(derived.subject()),
                withoutDiagnosis(cause, diagnosis),
                json.optional("errorType", JsonTree::text)
                        .map(StoredGaps::findErrorType)
                        .orElse(derived.errorType()));
        boolean needsNewerClient = json.optional("client", field -> field.enumConstant(Client.class) == Client.TOO_OLD)
                .orElse(derived.needsNewerClient());
        return new Gap(derived.category(), reason, diagnosis, needsNewerClient);
    }

    /** These rules are part of the file format: a change would alter the gaps of existing files. */
    private static Gap derive(String subjectText, Gap.Category category, String cause) {
        Subject subject = StoredSubjects.parse(subjectText);
        Optional<Gap.Diagnosis> diagnosis = findDiagnosis(cause);
        String message = withoutDiagnosis(cause, diagnosis);
        Reason reason = switch (category) {
            case DENIED -> Reason.of(AuthorizationException.class, subject, message);
            case UNREACHABLE -> Reason.of(TimeoutException.class, subject, message);
            case UNSUPPORTED -> Reason.of(Problem.Kind.UNSUPPORTED, subject, message);
            case VANISHED -> Reason.of(Problem.Kind.NOT_FOUND, subject, message);
            case FAILED, NOT_ASKED -> Reason.of(Problem.Kind.FAILED, subject, message);
        };
        return new Gap(category, reason, diagnosis, cause.startsWith(OLD_CLIENT_PREFIX));
    }

    private static Optional<Gap.Diagnosis> findDiagnosis(String cause) {
        int label = cause.indexOf(DIAGNOSIS_LABEL);
        int summary = label + DIAGNOSIS_LABEL.length();
        int remedyLabel = cause.lastIndexOf(REMEDY_LABEL);
        return label < 0 || remedyLabel < summary
                ? Optional.empty()
                : Optional.of(new Gap.Diagnosis(
                        cause.substring(summary, remedyLabel), cause.substring(remedyLabel + REMEDY_LABEL.length())));
    }

    private static String withoutDiagnosis(String cause, Optional<Gap.Diagnosis> diagnosis) {
        return diagnosis
                .map(found -> DIAGNOSIS_LABEL + found.summary() + REMEDY_LABEL + found.remedy())
                .filter(cause::endsWith)
                .map(ending -> cause.substring(0, cause.length() - ending.length()))
                .orElse(cause);
    }

    /** The type is later instantiated as a cause, so a file can name only an error of Kafka's API. */
    private static Optional<Class<? extends Throwable>> findErrorType(String name) {
        if (!KAFKA_ERROR.matcher(name).matches()) {
            return Optional.empty();
        }
        try {
            Class<?> type = Class.forName(name, false, ApiException.class.getClassLoader());
            return ApiException.class.isAssignableFrom(type)
                    ? Optional.of(type.asSubclass(ApiException.class))
                    : Optional.empty();
        } catch (ClassNotFoundException _) {
            // The backup was made with a newer kafka-clients.
            return Optional.empty();
        }
    }
}
