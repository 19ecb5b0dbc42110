// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import io.quorate.topic.Mode;
import io.quorate.topic.TopicPolicies;
import java.time.Duration;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.BeanCurrentlyInCreationException;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.kafka.core.ProducerFactory;

/**
 * Runs the check before any factory hands out a producer or a consumer, even to a bean that sends while it is created.
 *
 * <p>The trigger is the first client, not the factory bean. A {@code KafkaAdmin} may therefore depend on a factory, and other beans may
 * still change its settings.
 */
final class TopicsBeforeClients implements BeanPostProcessor, SmartInitializingSingleton {
    static final String CHECK = "quorateTopics";

    private final ConfigurableListableBeanFactory beans;
    private final Set<Object> guarded = Collections.synchronizedSet(Collections.newSetFromMap(new IdentityHashMap<>()));
    private volatile boolean checked;

    TopicsBeforeClients(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (checked) {
            return bean;
        }
        if (bean instanceof KafkaAdmin admin && isPrimary(name)) {
            requireClusterId(admin);
        }
        ClientFactories.producers(bean).filter(guarded::add).ifPresent(this::checkBeforeFirstClient);
        ClientFactories.consumers(bean).filter(guarded::add).ifPresent(this::checkBeforeFirstClient);
        return bean;
    }

    @Override
    public void afterSingletonsInstantiated() {
        checked = true;
        guarded.clear();
    }

    private <K, V> void checkBeforeFirstClient(ProducerFactory<K, V> factory) {
        // A custom factory may ignore post-processors, so for it the check runs at once.
        if (factory instanceof DefaultKafkaProducerFactory) {
            factory.addPostProcessor(producer -> afterCheck(producer, () -> producer.close(Duration.ZERO)));
        } else {
            triggerCheck();
        }
    }

    private <K, V> void checkBeforeFirstClient(ConsumerFactory<K, V> factory) {
        if (factory instanceof DefaultKafkaConsumerFactory) {
            factory.addPostProcessor(consumer -> afterCheck(consumer, consumer::close));
        } else {
            triggerCheck();
        }
    }

    private <T> T afterCheck(T client, Runnable close) {
        try {
            triggerCheck();
            return client;
        } catch (RuntimeException e) {
            close.run();
            throw e;
        }
    }

    /** Runs the start-up check, if it has not run yet, by requesting the bean {@link TopicsAtStart}. */
    private void triggerCheck() {
        try {
            if (!checked) {
                beans.getBean(CHECK);
            }
        } catch (BeanCreationException e) {
            // The check itself is creating the bean that asks for a client.
            if (!e.contains(BeanCurrentlyInCreationException.class)) {
                throw e;
            }
        }
    }

    private boolean isPrimary(String name) {
        List<String> names = List.of(beans.getBeanNamesForType(KafkaAdmin.class, false, false));
        return names.equals(List.of(name))
                || (names.contains(name) && beans.getMergedBeanDefinition(name).isPrimary());
    }

    /**
     * Verifies {@code quorate.cluster-id} as soon as the primary {@code KafkaAdmin} exists, because any bean that gets it could create
     * topics in the wrong cluster.
     */
    private void requireClusterId(KafkaAdmin admin) {
        QuorateProperties properties = beans.getBean(QuorateProperties.class);
        String id = properties.clusterId();
        if (id == null
                || id.isBlank()
                || !properties.checksAtStart()
                || properties.startup().startsWithoutCluster()) {
            return;
        }
        ClientSource source = beans.getBean(ClientSources.class).choose(admin);
        try {
            beans.getBean(Connections.class)
                    .check(
                            source,
                            properties.startup().timeout(),
                            properties.startup().timeout(),
                            (topics, timeout) -> topics.ensure(
                                    TopicPolicies.builder().clusterId(id).build(), Mode.VALIDATE, timeout));
        } catch (UnreachableException e) {
            throw beans.getBean(Connections.class).refusal(source, e);
        }
    }
}
