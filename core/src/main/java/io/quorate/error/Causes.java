// SPDX-License-Identifier: Apache-2.0
package io.quorate.error;

import io.quorate.problem.Problem;
import org.apache.kafka.common.errors.ApiException;
import org.jspecify.annotations.Nullable;

/** Makes the cause of a {@link KafkaOperationException} from its decisive problem. */
final class Causes {
    private Causes() {}

    /** The cause repeats the start of the message that is thrown, so it cannot show what was redacted from that. */
    static @Nullable Throwable of(Problem problem, String message) {
        String headline = headline(message);
        return switch (problem.kind()) {
            case NEEDS_CONSENT -> new ConsentRequiredException(problem.withMessage(headline));
            case OUTDATED ->
                problem.errorType()
                        .map(type -> create(type, headline))
                        .orElseGet(() -> new OutdatedPlanException(problem.withMessage(headline)));
            default -> problem.errorType().map(type -> create(type, headline)).orElse(null);
        };
    }

    /** A first line that ends in a colon says nothing without the next. */
    private static String headline(String message) {
        return message.replaceFirst("\\A(.*:)\\R\\s*", "$1 ")
                .lines()
                .findFirst()
                .orElse("");
    }

    private static Throwable create(Class<? extends Throwable> type, String message) {
        try {
            return type.getConstructor(String.class).newInstance(message);
        } catch (ReflectiveOperationException _) {
            return new ApiException(message);
        }
    }
}
