// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import io.quorate.observe.ConnectionDiagnosis;
import io.quorate.observe.ConnectionProblem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.security.JaasUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.kafka.config.KafkaStreamsConfiguration;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.kafka.security.jaas.KafkaJaasLoginModuleInitializer;

/**
 * Chooses the settings with which the start-up check and the health monitors connect: those of the {@code KafkaAdmin}, or else those of a
 * producer, a consumer or Kafka Streams. The choice is needed because Spring Boot defines a {@code KafkaAdmin} even for an application that
 * never uses it, and that has given its security settings only to its other clients. Thread-safe.
 */
final class ClientSources {
    private static final Logger LOGGER = LoggerFactory.getLogger(ClientSources.class);
    private static final Duration CONNECTION_TEST_TIMEOUT = Duration.ofSeconds(2);
    private static final Set<String> BOOT_FACTORY_BEANS =
            Set.of("kafkaProducerFactory", "kafkaConsumerFactory", "defaultKafkaStreamsConfig");
    /** The problems that do not show whether the cluster would accept a client's settings. */
    private static final Set<ConnectionProblem> UNDECIDED = Set.of(
            ConnectionProblem.UNKNOWN_HOST,
            ConnectionProblem.PORT_CLOSED,
            ConnectionProblem.PORT_SILENT,
            ConnectionProblem.NOT_KAFKA,
            ConnectionProblem.UNDETERMINED);

    private final ConfigurableApplicationContext context;
    private final ConfigurableListableBeanFactory beans;
    private final Map<Map<String, String>, Optional<ConnectionProblem>> tested = new ConcurrentHashMap<>();
    private final Set<KafkaJaasLoginModuleInitializer> logins = ConcurrentHashMap.newKeySet();
    private final Set<String> logged = ConcurrentHashMap.newKeySet();

    ClientSources(ConfigurableApplicationContext context) {
        this.context = context;
        this.beans = context.getBeanFactory();
    }

    /**
     * Returns the admin's own settings. First installs the JVM-wide login of {@code spring.kafka.jaas}, which Spring itself installs only
     * after all beans exist.
     */
    ClientSource own(KafkaAdmin admin) {
        for (String name : beans.getBeanNamesForType(KafkaJaasLoginModuleInitializer.class, false, false)) {
            if (bean(name, true).orElse(null) instanceof KafkaJaasLoginModuleInitializer login && logins.add(login)) {
                login.afterSingletonsInstantiated();
            }
        }
        List<String> names = List.of(beans.getBeanNamesForType(KafkaAdmin.class, false, false));
        String name = names.stream()
                .filter(one -> names.size() == 1
                        || bean(one, false).filter(admin::equals).isPresent())
                .findFirst()
                .orElse("KafkaAdmin");
        return new ClientSource(name, ClientSource.ADMIN, admin::getConfigurationProperties);
    }

    /** Whether the cluster was seen to reject the admin, and another client takes its place. */
    boolean isRejected(KafkaAdmin admin) {
        ClientSource own = own(admin);
        return findSubstitute(own).isPresent() && isRejected(own);
    }

    private boolean isRejected(ClientSource source) {
        return testConnection(source)
                .filter(found -> !UNDECIDED.contains(found))
                .isPresent();
    }

    /** The admin's own settings if they work, and otherwise those of a client with the same address. */
    ClientSource choose(KafkaAdmin admin) {
        ClientSource own = own(admin);
        ClientSource chosen = findSubstitute(own).orElse(own);
        if (!chosen.isAdmin() && logged.add(chosen.bean())) {
            LOGGER.info(
                    "Quorate connects with the security settings of the bean {}, which {} lacks.",
                    chosen.bean(),
                    own.bean());
        }
        return chosen;
    }

    /**
     * Returns a client whose settings should be used instead of the admin's; empty if the admin can connect, or if no client is suitable.
     * Test connections are opened only if there is a candidate.
     */
    private Optional<ClientSource> findSubstitute(ClientSource admin) {
        Map<String, String> own = admin.security();
        // A candidate shares an address with the admin, and has a security setting that the admin lacks. If the admin
        // has a login or a key store, the candidate must have the same one, because the ACLs belong to it.
        List<ClientSource> candidates = clients().stream()
                .filter(client -> client.sharesAddressWith(admin)
                        && !own.entrySet().containsAll(client.security().entrySet())
                        && Stream.of(ClientSource.LOGIN, "ssl.keystore.location", "ssl.keystore.key")
                                .filter(own::containsKey)
                                .allMatch(key ->
                                        client.security().getOrDefault(key, "").equals(own.get(key))))
                .map(client -> client.withTimeoutsOf(admin))
                .toList();
        if (candidates.isEmpty() || testConnection(admin).isEmpty()) {
            return Optional.empty();
        }
        boolean hasLoginOfJvm = own.getOrDefault(ClientSource.PROTOCOL, "").matches("(?i)SASL.*")
                && (!logins.isEmpty() || System.getProperty(JaasUtils.JAVA_LOGIN_CONFIG_PARAM) != null);
        // If the cluster rejects the admin, prefer a candidate that it does not reject. Otherwise, as in an outage, the
        // likely settings are those that only add to the admin's, unless the admin uses the JVM's login.
        return candidates.stream()
                .filter(client -> isRejected(admin) && !isRejected(client))
                .findFirst()
                .or(() -> candidates.stream()
                        .filter(client ->
                                !hasLoginOfJvm && client.security().entrySet().containsAll(own.entrySet()))
                        .findFirst());
    }

    /**
     * Opens a test connection, once for each combination of address and security settings. A problem with an advertised address does not
     * count.
     */
    private Optional<ConnectionProblem> testConnection(ClientSource source) {
        Map<String, Object> settings = source.settings();
        return tested.computeIfAbsent(
                ClientSource.identity(settings),
                key -> ConnectionDiagnosis.of(settings, CONNECTION_TEST_TIMEOUT)
                        .problem()
                        .filter(found -> found != ConnectionProblem.ADVERTISED_ADDRESS));
    }

    /**
     * Whether the application may work although its admin cannot connect. That is so if the admin has only Spring Boot's default address,
     * if the application's clients all use other addresses, or if the remedy for the failure concerns security and the admin's security
     * settings are absent or differ from a client's.
     */
    boolean mayConnectOtherwise(KafkaAdmin admin, String remedy) {
        ClientSource own = own(admin);
        List<ClientSource> clients = clients();
        boolean otherSecurity = own.security().isEmpty()
                || clients.stream().anyMatch(client -> !client.security().equals(own.security()));
        return origins(own).hasDefaultAddress()
                || (!clients.isEmpty() && clients.stream().noneMatch(own::sharesAddressWith))
                || (otherSecurity && SettingOrigins.concernsSecurity(remedy));
    }

    /**
     * Whether the application has clients, and all of them connect as {@code source} does, so that they are denied what it is denied. A
     * bean that does not exist yet may connect otherwise.
     */
    boolean allClientsConnectAs(ClientSource source) {
        List<ClientSource> clients = clients();
        return !clients.isEmpty()
                && clients.stream()
                        .allMatch(client -> client.sharesAddressWith(source)
                                && client.security().equals(source.security()))
                && clientTypes().stream()
                        .flatMap(type -> Stream.of(beans.getBeanNamesForType(type, true, false)))
                        .allMatch(beans::containsSingleton);
    }

    /**
     * Returns a test of whether a client that shares an address with {@code source} now has since failed over to other addresses, while
     * {@code source} has not.
     */
    BooleanSupplier watchForFailoverWithout(ClientSource source) {
        List<String> addresses = source.addresses();
        List<ClientSource> sharing =
                clients().stream().filter(source::sharesAddressWith).toList();
        return () -> source.addresses().equals(addresses) && !sharing.stream().allMatch(source::sharesAddressWith);
    }

    SettingOrigins origins(ClientSource source) {
        boolean ofBoot = beans.containsBeanDefinition(source.bean())
                && String.valueOf(beans.getBeanDefinition(source.bean()).getFactoryBeanName())
                        .startsWith("org.springframework.boot.");
        return new SettingOrigins(source, context.getEnvironment(), ofBoot);
    }

    /**
     * Returns the settings of the producers, consumers and Streams configurations that are available now. Creates Spring Boot's factories
     * if necessary. The application's own factories are created early only if all beans are lazy.
     */
    private List<ClientSource> clients() {
        boolean allLazy = areAllBeansLazy();
        Set<Class<?>> factories = Set.of(ProducerFactory.class, ConsumerFactory.class, KafkaStreamsConfiguration.class);
        List<ClientSource> clients = new ArrayList<>();
        for (Class<?> type : clientTypes()) {
            for (String name : beans.getBeanNamesForType(type, false, false)) {
                boolean create = allLazy
                        ? factories.contains(type)
                        : BOOT_FACTORY_BEANS.contains(name) && !ApplicationBeans.isOnDemand(beans, name);
                bean(name, create)
                        .flatMap(bean -> source(name, bean))
                        .filter(client -> !client.settings().isEmpty())
                        .ifPresent(clients::add);
            }
        }
        return clients;
    }

    /** The property {@code spring.main.lazy-initialization} would not tell, because an application may also turn this on in code. */
    private boolean areAllBeansLazy() {
        return context instanceof AbstractApplicationContext application
                && application.getBeanFactoryPostProcessors().stream()
                        .anyMatch(LazyInitializationBeanFactoryPostProcessor.class::isInstance);
    }

    private static List<Class<?>> clientTypes() {
        List<Class<?>> types = new ArrayList<>(ClientFactories.HOLDERS);
        types.add(KafkaStreamsConfiguration.class);
        return types;
    }

    private static Optional<ClientSource> source(String name, Object bean) {
        if (bean instanceof KafkaStreamsConfiguration streams) {
            return Optional.of(new ClientSource(name, "streams", () -> UsedTopics.adminSettings(streams)));
        }
        return ClientFactories.producers(bean)
                .map(FactorySettings::of)
                .or(() -> ClientFactories.consumers(bean).map(FactorySettings::of))
                .map(factory -> new ClientSource(name, factory.role(), factory::read));
    }

    private Optional<Object> bean(String name, boolean create) {
        try {
            return beans.containsSingleton(name) || (create && !beans.isCurrentlyInCreation(name))
                    ? Optional.of(beans.getBean(name)).filter(bean -> !ApplicationBeans.isScopedProxy(bean))
                    : Optional.empty();
        } catch (BeansException e) {
            // The bean may depend on the one that is being created. If it is broken, Spring reports that when the
            // application needs it.
            LOGGER.debug("The settings of the bean {} are not available yet.", name, e);
            return Optional.empty();
        }
    }
}
