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

/** Tests whose application Spring starts, and its cluster. Called only where {@link SpringPresence} has seen Spring. */
final class SpringTests {
    private SpringTests() {}

    /** Whether the test, or a class around it, is run with Spring's extension. */
    static boolean include(ExtensionContext context) {
        return AnnotationSupport.findRepeatableAnnotations(context.getElement(), ExtendWith.class).stream()
                        .flatMap(extended -> Arrays.stream(extended.value()))
                        .anyMatch(SpringExtension.class::isAssignableFrom)
                || context.getParent().filter(SpringTests::include).isPresent();
    }

    /** Returns the cluster of the test's application, which is started if it does not run. */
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

    /** Returns what {@link #cluster} did last for this test, and starts nothing. */
    static Optional<SharedCluster> clusterIfAsked(ExtensionContext context) {
        return Optional.ofNullable(context.getStore(ClusterScope.NAMESPACE).get(Asked.class, Asked.class))
                .map(Asked::cluster);
    }

    static boolean resolve(ParameterContext parameter, ExtensionContext context) {
        return new SpringExtension().supportsParameter(parameter, context);
    }

    /** Closes the application of a test class, if there is one, and has Spring forget it. */
    static void closeApplication(Class<?> testClass) {
        TestContext test = new TestContextManager(testClass).getTestContext();
        if (test.hasApplicationContext()) {
            test.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
        }
    }

    /** Keeps the store from closing what belongs to the application. */
    private record Asked(SharedCluster cluster) {}
}
