// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.junit;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContext;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContextProvider;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContextProvider;
import org.junit.platform.commons.support.AnnotationSupport;

/** Makes JUnit run a test or a class once for each release of its {@link KafkaVersions}. */
final class KafkaVersionsProvider
        implements TestTemplateInvocationContextProvider, ClassTemplateInvocationContextProvider {
    @Override
    public boolean supportsTestTemplate(ExtensionContext context) {
        return ReleaseRuns.hasKafkaVersions(context);
    }

    @Override
    public Stream<TestTemplateInvocationContext> provideTestTemplateInvocationContexts(ExtensionContext context) {
        return runs(context).map(run -> run);
    }

    @Override
    public boolean supportsClassTemplate(ExtensionContext context) {
        return ReleaseRuns.hasKafkaVersions(context);
    }

    @Override
    public Stream<ClassTemplateInvocationContext> provideClassTemplateInvocationContexts(ExtensionContext context) {
        return runs(context).map(run -> run);
    }

    private static Stream<Run> runs(ExtensionContext context) {
        Object element = context.getElement().orElseThrow();
        String[] versions = AnnotationSupport.findAnnotation(context.getElement(), KafkaVersions.class)
                .map(KafkaVersions::value)
                .orElseThrow();
        if (versions.length == 0) {
            throw new ExtensionConfigurationException(
                    "%s would never run: its @KafkaVersions is empty. List at least one release, such as \"4.3.1\"."
                            .formatted(element));
        }
        if (ReleaseRuns.isWithinKafkaVersions(context.getParent())) {
            throw new ExtensionConfigurationException(
                    "%s was not run on %s: its enclosing class also has @KafkaVersions, and the two cannot be combined. Remove one of them."
                            .formatted(element, Arrays.toString(versions)));
        }
        return Arrays.stream(versions).map(Run::new);
    }

    private record Run(String version) implements TestTemplateInvocationContext, ClassTemplateInvocationContext {
        @Override
        public String getDisplayName(int invocationIndex) {
            return "Kafka " + version;
        }

        @Override
        public void prepareInvocation(ExtensionContext context) {
            // Both interfaces have an empty default for this method, so Java requires an override.
        }

        @Override
        public List<Extension> getAdditionalExtensions() {
            return List.of(new KafkaTestExtension(version));
        }
    }
}
