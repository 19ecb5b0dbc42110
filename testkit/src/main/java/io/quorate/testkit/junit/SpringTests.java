// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.junit;

import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.platform.commons.support.AnnotationSupport;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.junit.jupiter.SpringExtension;

/**
 * Gives the JUnit extensions access to a Spring test's application and its cluster. Call it only after {@link SpringPresence} has found
 * Spring on the class path.
 */
final class SpringTests {
    private SpringTests() {}

    /** Whether the test, or a class around it, is run with Spring's extension. */
    static boolean usesSpringExtension(ExtensionContext context) {
        return AnnotationSupport.findRepeatableAnnotations(context.getElement(), ExtendWith.class).stream()
                        .flatMap(extended -> Arrays.stream(extended.value()))
                        .anyMatch(SpringExtension.class::isAssignableFrom)
                || context.getParent().filter(SpringTests::usesSpringExtension).isPresent();
    }

    /** Returns the cluster of the test's application. Spring starts the application, and thereby the cluster, if it is not running. */
    static SharedCluster cluster(ExtensionContext context) {
        SharedCluster cluster = SpringExtension.getApplicationContext(context)
                .getBeanProvider(SharedCluster.class)
                .getIfAvailable();
        if (cluster == null) {
            throw new ExtensionConfigurationException(
                    ("The application of %s does not use the cluster of @KafkaTest, because this class does not inherit the Spring"
                                    + " configuration of the annotated class. Add @KafkaTest to this class too.")
                            .formatted(context.getRequiredTestClass().getName()));
        }
        context.getStore(ClusterScope.NAMESPACE).put(Asked.class, new Asked(cluster));
        return cluster;
    }

    /** Returns the cluster that {@link #cluster} last returned for this test. Never starts an application. */
    static Optional<SharedCluster> clusterIfAsked(ExtensionContext context) {
        return Optional.ofNullable(context.getStore(ClusterScope.NAMESPACE).get(Asked.class, Asked.class))
                .map(Asked::cluster);
    }

    static boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return new SpringExtension().supportsParameter(parameter, context);
    }

    /** Closes the application context of a test class, if there is one, and removes it from Spring's cache. */
    static void closeApplication(Class<?> testClass) {
        TestContext test = new TestContextManager(testClass).getTestContext();
        if (test.hasApplicationContext()) {
            test.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
        }
    }

    /** Wraps the cluster so that JUnit's store does not close it. The application context owns the cluster. */
    private record Asked(SharedCluster cluster) {}
}
