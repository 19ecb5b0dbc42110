// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import io.quorate.client.AuditReport;
import io.quorate.client.ClientAudit;
import io.quorate.client.ClientGoal;
import io.quorate.client.ClientRole;
import io.quorate.spring.QuorateProperties.ClientPreset;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.kafka.security.jaas.KafkaJaasLoginModuleInitializer;

/**
 * Audits the effective settings of the application's producer and consumer factories when the context has been refreshed, and logs the
 * errors. A finding never stops the application.
 */
final class ClientsAtStart implements ApplicationListener<ContextRefreshedEvent> {
    private static final Logger LOGGER = LoggerFactory.getLogger(ClientsAtStart.class);
    private static final String NO_LOGIN = "C09";

    private final QuorateProperties.Clients settings;
    private final ConfigurableApplicationContext context;

    ClientsAtStart(QuorateProperties.Clients settings, ConfigurableApplicationContext context) {
        this.settings = settings;
        this.context = context;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // a context also gets the events of its children
    public void onApplicationEvent(ContextRefreshedEvent event) {
        if (event.getApplicationContext() != context || !settings.audit()) {
            return;
        }
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        existingFactoryHolders().forEach((name, bean) -> {
            ClientFactories.producers(bean).filter(seen::add).ifPresent(factory -> auditProducer(name, factory));
            ClientFactories.consumers(bean).filter(seen::add).ifPresent(factory -> auditConsumer(name, factory));
        });
    }

    /** Returns the existing beans that are or hold a client factory, by name. A lazy bean is not created for the audit. */
    private Map<String, Object> existingFactoryHolders() {
        Map<String, Object> found = new LinkedHashMap<>();
        for (Class<?> type : ClientFactories.HOLDERS) {
            found.putAll(ApplicationBeans.existing(context.getBeanFactory(), type));
        }
        return found;
    }

    private void auditProducer(String name, ProducerFactory<?, ?> factory) {
        Map<String, Object> config = FactorySettings.of(factory).read();
        if (config.isEmpty()) {
            return;
        }
        if (factory.transactionCapable()) {
            // Spring appends a number to the prefix.
            config.putIfAbsent("transactional.id", factory.getTransactionIdPrefix() + "0");
        }
        logErrors(name, audit(ClientRole.PRODUCER, settings.producer(), config));
    }

    /** Assumes that listeners use the factory: they bring their own group id, and Spring turns auto-commit off unless it is set. */
    private void auditConsumer(String name, ConsumerFactory<?, ?> factory) {
        Map<String, Object> config = FactorySettings.of(factory).read();
        if (config.isEmpty()) {
            return;
        }
        config.putIfAbsent("group.id", "that of the listener");
        config.putIfAbsent("enable.auto.commit", false);
        logErrors(name, audit(ClientRole.CONSUMER, settings.consumer(), config));
    }

    private AuditReport audit(ClientRole role, @Nullable ClientPreset preset, Map<String, Object> config) {
        ClientAudit audit = ClientAudit.builder(role)
                .goal(preset == null ? ClientGoal.UNSTATED : preset.goal())
                .build();
        Class<?> parsed = role == ClientRole.PRODUCER ? ProducerConfig.class : ConsumerConfig.class;
        return ConfigDumps.without(parsed, context, () -> audit.audit(config));
    }

    private void logErrors(String name, AuditReport report) {
        String client = "Kafka " + report.role().lowerCase() + " settings (" + name + "): ";
        // The audit sees only a client's settings, and spring.kafka.jaas gives the login to the JVM.
        boolean hasLogin = context.getBeanNamesForType(KafkaJaasLoginModuleInitializer.class, false, false).length > 0;
        List<String> errors = report.errors().stream()
                .filter(finding -> !(hasLogin && finding.rule().equals(NO_LOGIN)))
                .map(finding -> finding.describe().strip())
                .toList();
        if (!errors.isEmpty()) {
            LOGGER.warn("{}{}", client, String.join(" | ", errors));
        } else {
            LOGGER.info("{}no errors", client);
        }
    }
}
