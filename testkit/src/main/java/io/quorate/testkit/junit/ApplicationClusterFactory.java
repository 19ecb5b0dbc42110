// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.junit;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Gives the application of a Spring test with {@link KafkaTest} its cluster. Spring finds this class by
 * {@code META-INF/spring.factories}, and asks it for every test class.
 */
final class ApplicationClusterFactory implements ContextCustomizerFactory {
    private static final String EMBEDDED = "org.springframework.kafka.test.context.EmbeddedKafka";

    /** The annotation is referenced by name, because loading it needs JUnit 5.13. */
    private static final String VERSIONS = "io.quorate.testkit.junit.KafkaVersions";

    @Override
    public @Nullable ContextCustomizer createContextCustomizer(
            Class<?> testClass, List<ContextConfigurationAttributes> configurations) {
        KafkaTest asked = TestContextAnnotationUtils.findMergedAnnotation(testClass, KafkaTest.class);
        if (asked == null) {
            failIfOnlyTestsHaveACluster(testClass);
            return null;
        }
        if (MergedAnnotations.from(testClass, SearchStrategy.TYPE_HIERARCHY).isPresent(EMBEDDED)) {
            throw new IllegalStateException(
                    "%s has both @KafkaTest and @EmbeddedKafka, but its application can use only one cluster. Remove one of them."
                            .formatted(testClass.getName()));
        }
        return new Customizer(ClusterSettings.of(asked, null).forApplication());
    }

    /**
     * Rejects a Spring test class without {@link KafkaTest} that asks for a cluster on a method or through {@code KafkaVersions}. The test
     * would get a cluster, but its application would connect to the one in its own configuration.
     */
    private static void failIfOnlyTestsHaveACluster(Class<?> testClass) {
        List<String> places = Stream.of(ReflectionUtils.getUniqueDeclaredMethods(testClass))
                .filter(method -> startsACluster(MergedAnnotations.from(method)))
                .map(method -> method.getName() + "()")
                .sorted()
                .toList();
        if (!places.isEmpty()
                || startsACluster(MergedAnnotations.from(testClass, SearchStrategy.INHERITED_ANNOTATIONS))) {
            throw new IllegalStateException(
                    ("The Spring test %s has no @KafkaTest on its class, so its application would connect to the configured cluster,"
                                    + " not to the one started for %s. Put @KafkaTest on the class instead; @DirtiesContext gives"
                                    + " a test a new application and cluster. For a cluster that the application does not use,"
                                    + " call TestCluster.builder().")
                            .formatted(
                                    testClass.getName(),
                                    places.isEmpty() ? "@KafkaVersions" : String.join(", ", places)));
        }
    }

    private static boolean startsACluster(MergedAnnotations annotations) {
        return annotations.isPresent(KafkaTest.class) || annotations.isPresent(VERSIONS);
    }

    /** Part of the key of Spring's context cache: test classes can share a context, and its cluster, only if their settings are equal. */
    private record Customizer(ClusterSettings settings) implements ContextCustomizer {
        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration merged) {
            context.addBeanFactoryPostProcessor(new ApplicationCluster(settings, context));
        }
    }
}
