// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.kafka.config.AbstractKafkaListenerContainerFactory;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.core.KafkaOperations;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.kafka.listener.AbstractMessageListenerContainer;
import org.springframework.kafka.listener.MessageListenerContainer;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Finds the client factory behind a bean. Many applications create their factory inside a {@code @Bean} method for a template or a
 * listener container factory, so that it is no bean itself.
 *
 * <p>The result may be a mock or a custom factory whose {@code getConfigurationProperties()} is empty or unsupported. It is never a
 * scoped proxy, and none is asked for its factory.
 */
final class ClientFactories {
    /** Factories come first, so that one that is a bean is reported under its own name. */
    static final List<Class<?>> HOLDERS = List.of(
            ProducerFactory.class,
            KafkaOperations.class,
            ConsumerFactory.class,
            AbstractKafkaListenerContainerFactory.class,
            MessageListenerContainer.class);

    private static final String CONSUMER_FACTORY = "consumerFactory";

    private ClientFactories() {}

    /** The bean itself, or the factory of a {@code KafkaTemplate}. */
    static Optional<ProducerFactory<?, ?>> producers(Object bean) {
        Object found = bean;
        try {
            if (bean instanceof KafkaOperations<?, ?> template && mayBeCalled(bean, "producerFactory")) {
                found = template.getProducerFactory();
            }
        } catch (UnsupportedOperationException _) {
            // A RoutingKafkaTemplate has a factory for each topic pattern, and lists none of them.
            return Optional.empty();
        }
        return found instanceof ProducerFactory<?, ?> factory && !ApplicationBeans.isScopedProxy(factory)
                ? Optional.of(factory)
                : Optional.empty();
    }

    /** The bean itself, or the factory of a listener container factory or of a listener container. */
    static Optional<ConsumerFactory<?, ?>> consumers(Object bean) {
        Object found = bean;
        if (bean instanceof AbstractKafkaListenerContainerFactory<?, ?, ?> containers) {
            found = mayBeCalled(bean, CONSUMER_FACTORY) ? containers.getConsumerFactory() : null;
        } else if (bean instanceof AbstractMessageListenerContainer<?, ?>) {
            // A container has no getter for it, only a protected field.
            found = field(bean, CONSUMER_FACTORY);
        }
        return found instanceof ConsumerFactory<?, ?> factory && !ApplicationBeans.isScopedProxy(factory)
                ? Optional.of(factory)
                : Optional.empty();
    }

    /** A mock has empty fields, and a call of its getter would fail {@code verifyNoInteractions} in the application's tests. */
    private static boolean mayBeCalled(Object bean, String field) {
        return !ApplicationBeans.isScopedProxy(bean)
                && (field(bean, field) != null
                        || Proxy.isProxyClass(bean.getClass())
                        || bean.getClass().getName().contains(ClassUtils.CGLIB_CLASS_SEPARATOR));
    }

    private static @Nullable Object field(Object bean, String name) {
        Field field = ReflectionUtils.findField(bean.getClass(), name);
        return field != null && field.trySetAccessible() ? ReflectionUtils.getField(field, bean) : null;
    }
}
