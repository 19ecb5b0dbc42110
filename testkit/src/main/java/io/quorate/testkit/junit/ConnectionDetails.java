// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.junit;

import io.quorate.testkit.internal.ApplicationProperties;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;

/**
 * Registers a {@code KafkaConnectionDetails} bean with the test cluster's address, for {@link ApplicationCluster}. Spring Boot prefers such
 * a bean to properties, and the application or one of its test containers may define its own.
 *
 * <p>The bean is a proxy, because the same interface is in one package up to Boot 3.5 and in another since 4.0.
 */
final class ConnectionDetails {
    private static final String NAME = "quorateKafkaConnectionDetails";

    private ConnectionDetails() {}

    @SuppressWarnings("ReferenceEquality") // equals would call this handler again
    static void register(ConfigurableListableBeanFactory beans, Map<String, Object> connection) {
        List<String> servers = ApplicationProperties.servers(connection);
        String protocol = ApplicationProperties.protocol(connection);
        type(beans)
                .ifPresent(type -> beans.registerSingleton(
                        NAME,
                        Proxy.newProxyInstance(
                                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                                    return switch (method.getName()) {
                                        case "getBootstrapServers" -> servers;
                                        case "getSecurityProtocol" -> protocol;
                                        case "equals" -> proxy == arguments[0];
                                        case "hashCode" -> System.identityHashCode(proxy);
                                        case "toString" -> NAME + servers;
                                        default -> InvocationHandler.invokeDefault(proxy, method, arguments);
                                    };
                                })));
    }

    /** Excludes all other such beans from autowiring. Ours is not affected, because it is a singleton without a bean definition. */
    static void preferOurs(ConfigurableListableBeanFactory beans) {
        // The flags of getBeanNamesForType: include beans of any scope, and create none in order to find its type.
        type(beans).stream()
                .flatMap(type -> Arrays.stream(beans.getBeanNamesForType(type, true, false)))
                .filter(beans::containsBeanDefinition)
                .map(beans::getBeanDefinition)
                .forEach(other -> other.setAutowireCandidate(false));
    }

    private static Optional<Class<?>> type(ConfigurableListableBeanFactory beans) {
        return Stream.of(
                        "org.springframework.boot.kafka.autoconfigure.KafkaConnectionDetails",
                        "org.springframework.boot.autoconfigure.kafka.KafkaConnectionDetails")
                .filter(name -> ClassUtils.isPresent(name, beans.getBeanClassLoader()))
                .findFirst()
                .map(name -> ClassUtils.resolveClassName(name, beans.getBeanClassLoader()));
    }
}
