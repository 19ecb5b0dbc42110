// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

/**
 * Checks topics at startup in an application that uses spring-kafka. {@code quorate.enabled=false} turns all of Quorate off.
 *
 * <p>The annotations of this class refer to optional classes by name, because Spring 7 requires every class literal in an annotation to be
 * on the classpath.
 */
@AutoConfiguration(
        afterName = {
            "org.springframework.boot.autoconfigure.kafka.KafkaAutoConfiguration", // Spring Boot 3
            "org.springframework.boot.kafka.autoconfigure.KafkaAutoConfiguration" // Spring Boot 4
        })
@ConditionalOnClass(name = "org.springframework.kafka.core.KafkaAdmin")
@ConditionalOnProperty(name = "quorate.enabled", matchIfMissing = true)
@EnableConfigurationProperties(QuorateProperties.class)
public final class QuorateAutoConfiguration {
    /** Made by Spring Boot. */
    QuorateAutoConfiguration() {}

    @Bean
    static ConfigurationPropertiesBindHandlerAdvisor quorateTopicsFileVariable() {
        return TopicsFileVariable::new;
    }

    @Bean
    ClientSources quorateClientSources(ConfigurableApplicationContext context) {
        return new ClientSources(context);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnProperty(name = "quorate.startup.enabled", matchIfMissing = true)
    static final class Topics {
        /** Eager even with {@code spring.main.lazy-initialization}, because possibly no other bean requests it. */
        @Bean(TopicsBeforeClients.CHECK)
        @Lazy(false)
        TopicsAtStart quorateTopics(
                QuorateProperties properties, ConfigurableApplicationContext context, Connections connections) {
            return new TopicsAtStart(properties, context, connections);
        }

        /**
         * Checks the topics that were declared after an early first check. This bean is created after the application's own beans, and
         * before {@code KafkaAdmin} creates topics.
         */
        @Bean
        @Lazy(false)
        InitializingBean quorateTopicsOfLaterBeans(TopicsAtStart topics) {
            return topics::prepare;
        }

        @Bean
        Connections quorateConnections(QuorateProperties properties, ApplicationContext context) {
            return new Connections(properties.startup().timeout(), context);
        }

        @Bean
        static TopicsBeforeClients quorateTopicsBeforeClients(ConfigurableListableBeanFactory beans) {
            return new TopicsBeforeClients(beans);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnProperty(name = "quorate.clients.audit", matchIfMissing = true)
    static final class Clients {
        @Bean
        ClientsAtStart quorateClients(QuorateProperties properties, ConfigurableApplicationContext context) {
            return new ClientsAtStart(properties.clientsInEffect(), context);
        }
    }
}
