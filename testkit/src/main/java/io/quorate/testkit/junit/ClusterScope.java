// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.junit;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Decides which cluster a test uses, for {@link KafkaTestExtension}. The closest {@link KafkaTest} around the test gives the settings. The
 * JUnit context of the annotated method or class owns the cluster, and keeps it in its store. In a Spring test with an annotated class, the
 * application context owns the cluster instead.
 */
final class ClusterScope {
    static final Namespace NAMESPACE = Namespace.create(KafkaTestExtension.class);

    private final ExtensionContext test;
    private final ExtensionContext owner;
    private final ClusterSettings settings;
    private final boolean needsOwnCluster;

    private ClusterScope(
            ExtensionContext test, ExtensionContext owner, KafkaTest annotation, @Nullable String version) {
        this.test = test;
        this.owner = owner;
        this.settings = ClusterSettings.of(annotation, version);
        this.needsOwnCluster = version != null || owner.getTestMethod().isPresent();
    }

    /**
     * Finds the scope by searching from the given context outwards. Without any {@link KafkaTest}, the default settings apply, and the
     * owner is the closest class with {@code KafkaVersions}, or else the given context.
     *
     * @param version the release of the current {@code KafkaVersions} run, which overrides the annotation's; null outside such a run
     */
    static ClusterScope around(ExtensionContext context, @Nullable String version) {
        ExtensionContext defaultOwner = context;
        Optional<ExtensionContext> current = Optional.of(context);
        while (current.isPresent()) {
            ExtensionContext owner = current.get();
            Optional<KafkaTest> annotation = annotationOn(owner);
            if (annotation.isPresent()) {
                return new ClusterScope(context, owner, annotation.get(), version);
            }
            // Remember the closest class with KafkaVersions, in case no KafkaTest is found further out.
            if (defaultOwner.equals(context)
                    && owner.getTestMethod().isEmpty()
                    && ReleaseRuns.hasKafkaVersions(owner)) {
                defaultOwner = owner;
            }
            current = owner.getParent();
        }
        return new ClusterScope(context, defaultOwner, Defaults.ANNOTATION, version);
    }

    private static Optional<KafkaTest> annotationOn(ExtensionContext context) {
        return AnnotationSupport.findAnnotation(context.getElement(), KafkaTest.class);
    }

    /** Returns the cluster. The first caller starts it, and concurrent callers wait for that start. */
    SharedCluster cluster() {
        if (!usesSpringApplicationCluster()) {
            return store().getOrComputeIfAbsent(key(), key -> new SharedCluster(settings), SharedCluster.class);
        }
        if (needsOwnCluster) {
            throw new ExtensionConfigurationException(
                    ("%s needs its own cluster, but the Spring application of %s already uses the cluster of the class. Move the test"
                                    + " to another class with its own @KafkaTest. For a cluster that the application does not use, call"
                                    + " TestCluster.builder().")
                            .formatted(
                                    test.getDisplayName(),
                                    test.getRequiredTestClass().getSimpleName()));
        }
        return SpringTests.cluster(test);
    }

    /** Returns the cluster if it was started successfully. Never starts one. */
    Optional<SharedCluster> clusterIfStarted() {
        try {
            return usesSpringApplicationCluster()
                    ? SpringTests.clusterIfAsked(test)
                    : Optional.ofNullable(store().get(key(), SharedCluster.class));
        } catch (RuntimeException e) {
            // The store rethrows the exception of a failed start, which has already failed the test that asked first.
            return Optional.empty();
        }
    }

    private boolean usesSpringApplicationCluster() {
        return SpringPresence.isSpringTest(test) && isInAnnotatedClass(test);
    }

    private static boolean isInAnnotatedClass(ExtensionContext context) {
        return (context.getTestMethod().isEmpty() && annotationOn(context).isPresent())
                || context.getParent().filter(ClusterScope::isInAnnotatedClass).isPresent();
    }

    /**
     * Returns the cluster's key in the store. A lookup also searches the stores of enclosing classes, so the key of an annotated method
     * includes the method's id. Otherwise the method would get its class's cluster if their settings are equal.
     */
    private Object key() {
        return owner.getTestMethod().isPresent() ? List.of(owner.getUniqueId(), settings) : settings;
    }

    private Store store() {
        return owner.getStore(NAMESPACE);
    }

    /** Provides an annotation with the default values, for tests that have no {@link KafkaTest}. */
    @KafkaTest
    private static final class Defaults {
        private static final KafkaTest ANNOTATION = Defaults.class.getAnnotation(KafkaTest.class);
    }
}
