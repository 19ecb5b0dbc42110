// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.junit;

import java.util.Optional;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Looks for {@link KafkaVersions} around a test. It stands apart from {@link KafkaVersionsProvider}, which JUnit 5.12 cannot
 * load, so that {@link KafkaTest} needs nothing newer.
 */
final class ReleaseRuns {
    private ReleaseRuns() {}

    /** Whether the context runs once per release, because its own method or class, or an enclosing class, has {@link KafkaVersions}. */
    static boolean isWithinKafkaVersions(ExtensionContext context) {
        return hasKafkaVersions(context) || isWithinKafkaVersions(context.getParent());
    }

    static boolean isWithinKafkaVersions(Optional<ExtensionContext> context) {
        return context.filter(ReleaseRuns::isWithinKafkaVersions).isPresent();
    }

    static boolean hasKafkaVersions(ExtensionContext context) {
        return AnnotationSupport.isAnnotated(context.getElement(), KafkaVersions.class);
    }
}
