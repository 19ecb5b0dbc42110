// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import io.quorate.topic.TopicPolicy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.BeanCurrentlyInCreationException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.kafka.support.TopicForRetryable;

/**
 * Finds {@link NewTopic} beans as {@code KafkaAdmin} does, and turns them into policies.
 *
 * <p>Each {@code KafkaAdmin} gets the beans that it would get without Quorate, except {@link OverruledBeans}. With {@code autoCreate} off, a missing
 * topic is a warning. A bean without partitions or with replica assignments is created by {@code KafkaAdmin}, and then
 * checked. Beans that contradict each other or whose min ISR leaves no spare replica, and a {@code KafkaAdmin} that is
 * a proxy or overrides how it connects, are left to {@code KafkaAdmin} with a warning. If its {@code operation-timeout}
 * is longer than the check's timeout, it first waits that long for a cluster that does not respond. If it is shorter, the
 * check waits no longer than that for the first response.
 */
final class NewTopicBeans {
    private NewTopicBeans() {}

    /**
     * Returns the {@code NewTopic} beans, also those inside {@code KafkaAdmin.NewTopics}, and creates them if necessary. Omits those that
     * depend on a bean that is still being created.
     */
    static List<NewTopic> find(ConfigurableListableBeanFactory beans) {
        Stream<?> wrapped = available(beans, KafkaAdmin.NewTopics.class)
                .flatMap(wrapper -> SpringAdmin.field(KafkaAdmin.NewTopics.class, "newTopics", wrapper).stream())
                .flatMap(topics -> ((Collection<?>) topics).stream());
        return Stream.concat(available(beans, NewTopic.class), wrapped.map(NewTopic.class::cast))
                .toList();
    }

    private static <T> Stream<T> available(ConfigurableListableBeanFactory beans, Class<T> type) {
        List<T> found = new ArrayList<>();
        for (String name : beans.getBeanNamesForType(type, false, false)) {
            if (isWaiting(beans, name)) {
                continue;
            }
            try {
                Object bean = beans.getBean(name);
                if (type.isInstance(bean) && !ApplicationBeans.isScopedProxy(bean)) {
                    found.add(type.cast(bean));
                }
            } catch (BeanCreationException e) {
                if (!e.contains(BeanCurrentlyInCreationException.class)) {
                    throw e;
                }
            }
        }
        return found.stream();
    }

    /** The beans whose configuration class is still being created. */
    static List<String> waiting(ConfigurableListableBeanFactory beans) {
        return Stream.of(NewTopic.class, KafkaAdmin.NewTopics.class)
                .flatMap(type -> Stream.of(beans.getBeanNamesForType(type, false, false)))
                .filter(name -> isWaiting(beans, name))
                .toList();
    }

    /**
     * Whether the bean does not exist yet and its configuration class is still being created. Such a bean must not be requested: where
     * circular references are allowed, Spring would call its {@code @Bean} method before the fields of the class are injected.
     */
    private static boolean isWaiting(ConfigurableListableBeanFactory beans, String name) {
        String owner = beans.containsBeanDefinition(name)
                ? beans.getBeanDefinition(name).getFactoryBeanName()
                : null;
        return !beans.containsSingleton(name) && owner != null && beans.isCurrentlyInCreation(owner);
    }

    /** Registered by {@code @RetryableTopic}, with values that the user may not have chosen. */
    static boolean isForRetries(NewTopic topic) {
        return topic instanceof TopicForRetryable;
    }

    /** @throws IllegalArgumentException if Quorate accepts no such policy */
    static TopicPolicy policy(NewTopic topic) {
        TopicPolicy.Builder policy = TopicPolicy.named(topic.name());
        if (isForRetries(topic)) {
            return policy.build();
        }
        Map<Integer, List<Integer>> assignments = topic.replicasAssignments();
        if (assignments != null) {
            policy.partitions(assignments.size());
        } else if (topic.numPartitions() > 0) {
            policy.partitions(topic.numPartitions());
        }
        if (topic.replicationFactor() > 0) {
            policy.replicationFactor(topic.replicationFactor());
        }
        Map<String, String> configs = topic.configs();
        if (configs != null) {
            configs.forEach((key, value) -> policy.config(key, String.valueOf(value)));
        }
        return policy.owner("its NewTopic bean").build();
    }

    /** The first policy, with what only the second declares. */
    static TopicPolicy merge(TopicPolicy first, TopicPolicy second) {
        TopicPolicy.Builder merged = first.toBuilder();
        if (first.partitions().isEmpty()) {
            second.partitions().ifPresent(range -> merged.partitionsBetween(range.minimum(), range.maximum()));
        }
        if (first.replicationFactor().isEmpty() && !first.usesDefaultReplicationFactor()) {
            second.replicationFactor().ifPresent(merged::replicationFactor);
        }
        second.configs().forEach((key, value) -> {
            if (!first.configs().containsKey(key)) {
                merged.config(key, value);
            }
        });
        if (second.isKeyed()) {
            merged.keyed();
        }
        if (second.isExact()) {
            merged.exact();
        }
        return merged.build();
    }
}
