// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.junit;

import io.quorate.testkit.internal.ApplicationProperties;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.env.CompositePropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Overrides an application's Kafka addresses and security settings with those of the test cluster. Each is overridden under the name that
 * the application uses, so that Boot binds it to the same field or map key. {@link ApplicationCluster} uses it in the test's JVM, and
 * {@link ChildRedirect} in the process of a {@code TestApplication}.
 */
final class ApplicationRedirect implements BeanPostProcessor {
    private static final String PROPERTIES = "@KafkaTest";

    /** Boot reads names as environment variables only from a source with this suffix. */
    private static final String VARIABLES =
            PROPERTIES + "-" + StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;

    private final ConfigurableEnvironment environment;
    private final Map<String, Object> connection;
    private List<String> appliedFingerprint = List.of();

    ApplicationRedirect(ConfigurableEnvironment environment, Map<String, Object> connection) {
        this.environment = environment;
        this.connection = connection;
    }

    /**
     * Applies the overrides again, because properties can be added while beans are created, for example by a
     * {@code DynamicPropertyRegistrar}.
     */
    @Override
    public Object postProcessBeforeInitialization(Object bean, String beanName) {
        apply();
        return bean;
    }

    /** Puts the overrides before all other sources, including the test's own, which may name another test's broker. */
    synchronized void apply() {
        if (appliedFingerprint.equals(fingerprint())) {
            return;
        }
        Map<String, Object> properties = new TreeMap<>(ApplicationProperties.of(connection));
        Map<String, Object> variables = new TreeMap<>();
        MutablePropertySources sources = environment.getPropertySources();
        for (PropertySource<?> source : sources) {
            // Skip the two sources that an earlier call has added.
            if (source.getName().startsWith(PROPERTIES)) {
                continue;
            }
            names(source).forEach(name -> {
                boolean isVariable = source instanceof SystemEnvironmentPropertySource && !name.contains(".");
                ApplicationProperties.replacement(name, connection)
                        .ifPresent(value -> (isVariable ? variables : properties).put(name, value));
                properties.putAll(ApplicationProperties.ofNamedBinder(name, connection));
            });
        }
        sources.addFirst(new SystemEnvironmentPropertySource(VARIABLES, variables));
        sources.addFirst(new MapPropertySource(PROPERTIES, properties));
        appliedFingerprint = fingerprint();
    }

    /**
     * A Cloud Stream binder runs in its own application context, where system properties and environment variables take
     * precedence over all inherited properties. They cannot be overridden there.
     */
    void failIfBindersBypassIt() {
        List<String> bypassing = Stream.concat(
                        conflictingBinderSettings(
                                "system property ", StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME),
                        conflictingBinderSettings(
                                "environment variable ", StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME))
                .sorted()
                .toList();
        if (!bypassing.isEmpty()) {
            throw new IllegalStateException(
                    ("The application was not started, because Spring Cloud Stream would not use the cluster of @KafkaTest. Its binders"
                                    + " give precedence to: %s. Unset these for the tests, or move them to a configuration file,"
                                    + " where @KafkaTest overrides them.")
                            .formatted(String.join(", ", bypassing)));
        }
    }

    private Stream<String> conflictingBinderSettings(String kind, String sourceName) {
        PropertySource<?> source = environment.getPropertySources().get(sourceName);
        if (source == null) {
            return Stream.empty();
        }
        return names(source)
                .filter(ApplicationProperties::isReadByBinder)
                .filter(name -> ApplicationProperties.replacement(name, connection)
                        // Ignore values that are only blanked, such as a store location that is unused without TLS.
                        .filter(ours -> !ours.equals("") && !ours.equals(source.getProperty(name)))
                        .isPresent())
                .map(name -> kind + name);
    }

    /** Returns the name and size of each property source, which reveals whether properties were added since the last update. */
    private List<String> fingerprint() {
        return environment.getPropertySources().stream()
                .map(source -> source.getName() + "=" + names(source).count())
                .toList();
    }

    private static Stream<String> names(PropertySource<?> source) {
        if (source instanceof CompositePropertySource composite) {
            return composite.getPropertySources().stream().flatMap(ApplicationRedirect::names);
        }
        return source instanceof EnumerablePropertySource<?> enumerable
                ? Stream.of(enumerable.getPropertyNames())
                : Stream.empty();
    }
}
