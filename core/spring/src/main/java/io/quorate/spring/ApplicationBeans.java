// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Looks at the application's beans without creating one, and without calling a scoped proxy. A prototype may need arguments, a lazy bean
 * may never be needed, and a scope such as that of a request is not active while the application starts.
 */
final class ApplicationBeans {
    /** By name, because spring-aop is no dependency of the starter. */
    private static final String SCOPED_OBJECT = "org.springframework.aop.scope.ScopedObject";

    private static final String TARGET_OF_PROXY = "scopedTarget.";

    private ApplicationBeans() {}

    /** Returns the singletons of a type that exist by now, by name. Omits what a {@code FactoryBean} makes, such as a scoped proxy. */
    static <T> Map<String, T> existing(ConfigurableListableBeanFactory beans, Class<T> type) {
        Map<String, T> found = new LinkedHashMap<>();
        for (String name : beans.getBeanNamesForType(type, false, false)) {
            Object bean = beans.containsSingleton(name) ? beans.getSingleton(name) : null;
            if (type.isInstance(bean)) {
                found.put(name, type.cast(bean));
            }
        }
        return found;
    }

    /** Whether Spring creates the bean, or the target of this scoped proxy, only if the application asks for it, and has no singleton of it. */
    static boolean isOnDemand(ConfigurableListableBeanFactory beans, String name) {
        if (beans.containsBeanDefinition(TARGET_OF_PROXY + name)) {
            return true;
        }
        if (beans.containsSingleton(name)) {
            return false;
        }
        BeanDefinition definition = beans.getMergedBeanDefinition(name);
        return definition.isLazyInit() || !definition.isSingleton();
    }

    static boolean isScopedProxy(Object bean) {
        return Stream.of(bean.getClass().getInterfaces())
                .anyMatch(type -> type.getName().equals(SCOPED_OBJECT));
    }
}
