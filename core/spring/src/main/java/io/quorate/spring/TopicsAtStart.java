// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import io.quorate.observe.ClusterObservationException;
import io.quorate.spring.QuorateProperties.OnDrift;
import io.quorate.topic.Mode;
import io.quorate.topic.TopicPolicies;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.ApplicationContext;
import org.springframework.kafka.core.KafkaAdmin;

/** Has the topics checked before there is a producer or a consumer, and those that come later when all beans are there. */
final class TopicsAtStart implements InitializingBean, SmartInitializingSingleton {
    private static final Logger LOGGER = LoggerFactory.getLogger(TopicsAtStart.class);

    private final QuorateProperties properties;
    private final ApplicationContext context;
    private final ObjectProvider<KafkaAdmin> admins;
    private final NewTopicBeans beans;

    TopicsAtStart(QuorateProperties properties, ApplicationContext context) {
        this.properties = properties;
        this.context = context;
        this.admins = context.getBeanProvider(KafkaAdmin.class);
        this.beans = new NewTopicBeans(context);
    }

    /** One part of what is declared, and what may be done about it. */
    private record Part(TopicPolicies policies, Mode mode) {
        boolean isEmpty() {
            // Rules concern every topic, whatever its name.
            return policies.policies().isEmpty() && !policies.concerns("");
        }
    }

    @Override
    public void afterPropertiesSet() {
        Part declared = new Part(
                DeclaredTopics.of(properties, context.getEnvironment()),
                properties.startup().mode());
        KafkaAdmin kafka = admins.getIfUnique();
        if (kafka == null) {
            if (!declared.isEmpty()) {
                throw Refusals.noAdmin(context.getBeanNamesForType(KafkaAdmin.class));
            }
            return;
        }
        check(kafka, declared, new Part(newTopics(beans::early), modeOfBeans()));
    }

    @Override
    public void afterSingletonsInstantiated() {
        KafkaAdmin kafka = admins.getIfUnique();
        if (kafka != null) {
            check(kafka, new Part(newTopics(beans::late), modeOfBeans()));
        }
    }

    private TopicPolicies newTopics(Supplier<TopicPolicies> found) {
        try {
            return properties.startup().newTopics()
                    ? found.get()
                    : TopicPolicies.builder().build();
        } catch (IllegalArgumentException e) {
            throw Refusals.newTopics(e);
        }
    }

    /** A bean asks to be created, as ever, unless that was turned off in Spring. */
    private Mode modeOfBeans() {
        Mode mode = properties.startup().mode();
        boolean creates = context.getEnvironment().getProperty("spring.kafka.admin.auto-create", Boolean.class, true);
        return creates && mode == Mode.VALIDATE ? Mode.CREATE_MISSING : mode;
    }

    private void check(KafkaAdmin kafka, Part... parts) {
        List<Part> wanted =
                List.of(parts).stream().filter(part -> !part.isEmpty()).toList();
        if (wanted.isEmpty()) {
            return;
        }
        Map<String, Object> configs = TopicCheck.adminConfigs(
                kafka.getConfigurationProperties(), properties.startup().timeout());
        List<TopicCheck.Found> found = new ArrayList<>();
        try (Admin admin = ConfigDumps.without(AdminClientConfig.class, context, () -> Admin.create(configs))) {
            TopicCheck check = new TopicCheck(admin, properties.startup());
            wanted.forEach(part -> found.add(check.check(part.policies(), part.mode())));
        } catch (ClusterObservationException | KafkaException e) {
            throw Refusals.unreachable(configs.get(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG), e);
        } catch (IllegalArgumentException e) {
            throw Refusals.notPossible(e);
        }
        tell(new TopicFindings(found));
    }

    private void tell(TopicFindings findings) {
        findings.warning().ifPresent(LOGGER::warn);
        if (findings.areAsDeclared()) {
            LOGGER.info(findings.summary());
        } else if (properties.startup().onDrift() == OnDrift.WARN) {
            LOGGER.warn(findings.drifts());
        } else {
            throw Refusals.drift(findings.drifts());
        }
    }
}
