// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.junit;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The JUnit extension behind {@link KafkaTest}: starts the cluster, injects parameters, and keeps the nodes' files if a test fails.
 *
 * <p>Two instances can be registered for one test. {@link KafkaTest} registers one without a version, and {@link KafkaVersionsProvider}
 * adds one with a version for each run on a release. Only the instance with a version acts in those runs.
 */
final class KafkaTestExtension
        implements BeforeEachCallback,
                AfterTestExecutionCallback,
                AfterEachCallback,
                AfterAllCallback,
                ParameterResolver {
    private static final Logger LOGGER = LoggerFactory.getLogger(KafkaTest.class);

    private final @Nullable String version;

    KafkaTestExtension() {
        this(null);
    }

    KafkaTestExtension(@Nullable String version) {
        this.version = version;
    }

    /** Gives constructor parameters the test's context, so that injected objects are closed after the test, not after its class. */
    @Override
    public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext root) {
        return ExtensionContextScope.TEST_METHOD;
    }

    /** Starts the cluster before the test's parameters are resolved, so that a failed start is not reported as a parameter error. */
    @Override
    public void beforeEach(ExtensionContext context) {
        if (isResponsible(context)) {
            ClusterScope.around(context, version).cluster();
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return (isResponsible(context) || isOutsideReleaseRunsOfClass(context))
                && Injection.of(parameter).isPresent()
                && !SpringPresence.isResolvedBySpring(parameter, context);
    }

    /**
     * Whether this is a class-level call, such as {@code @BeforeAll} or {@code @AfterAll}, of a class with {@link KafkaVersions}. JUnit
     * makes such calls once, outside the runs on the releases, so there is no cluster. The extension still accepts the parameter, in order
     * to fail with an explanation.
     */
    private boolean isOutsideReleaseRunsOfClass(ExtensionContext context) {
        return version == null && context.getTestMethod().isEmpty() && ReleaseRuns.hasKafkaVersions(context);
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        if (isOutsideReleaseRunsOfClass(context)) {
            throw new ParameterResolutionException(
                    ("Cannot inject %s into %s: with @KafkaVersions on the class, this method runs only once, when no cluster is"
                                    + " running. Use @BeforeEach or @AfterEach.")
                            .formatted(parameter.getParameter(), parameter.getDeclaringExecutable()));
        }
        SharedCluster cluster = ClusterScope.around(context, version).cluster();
        return Injection.of(parameter).orElseThrow().inject(new InjectionPoint(parameter, context, cluster));
    }

    /** Keeps the files early, because Spring may close the application, and with it the cluster, before {@link #afterEach} is called. */
    @Override
    public void afterTestExecution(ExtensionContext context) {
        keepFilesIfFailed(context);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        keepFilesIfFailed(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        keepFilesIfFailed(context);
    }

    /** Whether this instance handles the context: one with a version inside {@link KafkaVersions} runs, one without outside them. */
    private boolean isResponsible(ExtensionContext context) {
        return ReleaseRuns.isWithinKafkaVersions(context) == (version != null);
    }

    private void keepFilesIfFailed(ExtensionContext context) {
        if (!isResponsible(context) || context.getExecutionException().isEmpty()) {
            return;
        }
        Throwable failure = context.getExecutionException().get();
        if (Stream.of(failure.getSuppressed()).anyMatch(KeptFiles.class::isInstance)) {
            return;
        }
        ClusterScope.around(context, version).clusterIfStarted().ifPresent(shared -> {
            shared.cluster().keepFiles();
            // Add the note as a suppressed exception instead of wrapping the failure, because tools inspect the
            // failure's type and values.
            failure.addSuppressed(new KeptFiles(shared.cluster()));
            LOGGER.warn(
                    "A test failed; keeping the logs and data of its brokers (test: {}, files: {})",
                    context.getDisplayName(),
                    shared.cluster().directory());
        });
    }
}
