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
 * The closest {@link KafkaTest} around a test, and the context that it is on, which owns the cluster: a method, a class, or the
 * class around it. If Spring runs the tests, the cluster that a class asks for is that of its application.
 */
final class ClusterScope {
    static final Namespace NAMESPACE = Namespace.create(KafkaTestExtension.class);

    private final ExtensionContext test;
    private final ExtensionContext owner;
    private final ClusterSettings settings;
    private final boolean isOfOneRun;

    private ClusterScope(ExtensionContext test, ExtensionContext owner, KafkaTest asked, @Nullable String version) {
        this.test = test;
        this.owner = owner;
        this.settings = ClusterSettings.of(asked, version);
        this.isOfOneRun = version != null || owner.getTestMethod().isPresent();
    }

    /** Finds the scope of what JUnit runs now; the release, if given, goes before that of the annotation. */
    static ClusterScope around(ExtensionContext context, @Nullable String version) {
        ExtensionContext inDefault = context;
        Optional<ExtensionContext> current = Optional.of(context);
        while (current.isPresent()) {
            ExtensionContext owner = current.get();
            Optional<KafkaTest> asked = askedOn(owner);
            if (asked.isPresent()) {
                return new ClusterScope(context, owner, asked.get(), version);
            }
            if (inDefault.equals(context) && owner.getTestMethod().isEmpty() && ReleaseRuns.areNamedBy(owner)) {
                inDefault = owner;
            }
            current = owner.getParent();
        }
        return new ClusterScope(context, inDefault, Defaults.ANNOTATION, version);
    }

    private static Optional<KafkaTest> askedOn(ExtensionContext context) {
        return AnnotationSupport.findAnnotation(context.getElement(), KafkaTest.class);
    }

    /** Returns the cluster, which is started by whoever asks first, while others wait. */
    SharedCluster cluster() {
        if (!isOfApplication()) {
            return store().getOrComputeIfAbsent(key(), key -> new SharedCluster(settings), SharedCluster.class);
        }
        if (isOfOneRun) {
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

    /** Returns the cluster if it was started, and started well. */
    Optional<SharedCluster> clusterIfStarted() {
        try {
            return isOfApplication()
                    ? SpringTests.clusterIfAsked(test)
                    : Optional.ofNullable(store().get(key(), SharedCluster.class));
        } catch (RuntimeException e) {
            // The store repeats the failure of the start, which has been told to the test that met it.
            return Optional.empty();
        }
    }

    private boolean isOfApplication() {
        return SpringPresence.isAround(test) && isAskedByClass(test);
    }

    private static boolean isAskedByClass(ExtensionContext context) {
        return (context.getTestMethod().isEmpty() && askedOn(context).isPresent())
                || context.getParent().filter(ClusterScope::isAskedByClass).isPresent();
    }

    /** A store also searches those of the enclosing classes, where a method must not find a cluster with equal settings. */
    private Object key() {
        return owner.getTestMethod().isPresent() ? List.of(owner.getUniqueId(), settings) : settings;
    }

    private Store store() {
        return owner.getStore(NAMESPACE);
    }

    /** Where the defaults of the annotation are read from, if there is none. */
    @KafkaTest
    private static final class Defaults {
        private static final KafkaTest ANNOTATION = Defaults.class.getAnnotation(KafkaTest.class);
    }
}
