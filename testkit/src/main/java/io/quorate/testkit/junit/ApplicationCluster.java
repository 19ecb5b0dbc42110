// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.junit;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.internal.OpenClusters;
import io.quorate.testkit.internal.ApplicationProperties;
import java.util.Map;
import java.util.Optional;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.HierarchicalBeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.util.ClassUtils;

/**
 * Starts the cluster for the application context of a Spring test, and points the application at that cluster.
 * {@link ApplicationClusterFactory} adds this post-processor to the context.
 *
 * <p>The cluster starts before Spring processes the application's configuration. It is closed after all other beans, so that the
 * application's clients close while the brokers are still running.
 */
final class ApplicationCluster implements BeanDefinitionRegistryPostProcessor {
    private static final String NAME = "quorateTestCluster";
    private static final String BINDER =
            "org.springframework.cloud.stream.binder.kafka.properties.KafkaBinderConfigurationProperties";

    private final ClusterSettings settings;
    private final ConfigurableApplicationContext application;

    ApplicationCluster(ClusterSettings settings, ConfigurableApplicationContext application) {
        this.settings = settings;
        this.application = application;
    }

    /** Spring calls this method before it processes the application's configuration, so no bean has read a property yet. */
    @Override
    public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
        DefaultListableBeanFactory beans = (DefaultListableBeanFactory) registry;
        TestCluster cluster =
                clusterOfParentContext(beans).orElseGet(() -> start(beans)).cluster();
        Map<String, Object> connection = ApplicationProperties.connection(cluster.clientConfig());
        ApplicationRedirect redirect = new ApplicationRedirect(application.getEnvironment(), connection);
        if (ClassUtils.isPresent(BINDER, beans.getBeanClassLoader())) {
            redirect.failIfBindersBypassIt();
        }
        redirect.apply();
        beans.addBeanPostProcessor(redirect);
        ConnectionDetails.register(beans, connection);
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        ConnectionDetails.preferOurs(beans);
    }

    /** Returns the cluster of a parent context, if it has equal settings. The contexts of a hierarchy form one application. */
    private Optional<SharedCluster> clusterOfParentContext(HierarchicalBeanFactory beans) {
        BeanFactory parent = beans.getParentBeanFactory();
        return parent == null
                ? Optional.empty()
                : Optional.ofNullable(
                                parent.getBeanProvider(SharedCluster.class).getIfAvailable())
                        .filter(shared -> shared.settings().equals(settings));
    }

    private SharedCluster start(DefaultListableBeanFactory beans) {
        SharedCluster started = new SharedCluster(settings, application.getEnvironment()::resolvePlaceholders);
        // At JVM exit, Spring closes the context and then the cluster. If the testkit's shutdown hook closed the
        // cluster at the same time, the application's clients would lose their brokers while they close.
        OpenClusters.addWithoutClosing(started.cluster());
        beans.registerSingleton(NAME, started.cluster());
        beans.registerSingleton(NAME + "OfTests", started);
        // With @DirtiesContext, the context can close before JUnit closes the objects that were injected into the test.
        // Close those objects first, so that no fault keeps a broker hanging while the application shuts down.
        application.addApplicationListener(
                (ApplicationListener<ContextClosedEvent>) event -> started.closeInjectedObjects());
        // Spring destroys beans in reverse order of registration, so the cluster is closed last.
        beans.registerDisposableBean(NAME, started::close);
        return started;
    }
}
