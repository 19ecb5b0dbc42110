// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.NewTopic;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.kafka.core.KafkaAdmin;

/**
 * The topics that the application declares for the cluster of one {@code KafkaAdmin}: properties and {@link NewTopic} beans, merged into
 * policies. The start-up check and the health monitors use it.
 */
final class ClusterTopics {
    private final SpringAdmin admin;
    private final ClientSources sources;
    private final TopicPolicies fromProperties;
    private final Set<String> propertyTopics;
    private final Set<String> namedByVariables;
    private final Map<String, NewTopic> beans = new TreeMap<>();
    private final List<String> unchecked = new ArrayList<>();
    private final TopicPolicies policies;
    private final List<NewTopic> found;
    private final List<ClusterTopics> others = new ArrayList<>();

    ClusterTopics(
            SpringAdmin admin,
            TopicPolicies fromProperties,
            Set<String> namedByVariables,
            List<NewTopic> found,
            ClientSources sources) {
        this.sources = sources;
        this.admin = admin;
        this.found = found;
        this.fromProperties = fromProperties;
        this.propertyTopics = fromProperties.topics();
        this.namedByVariables = namedByVariables;
        Map<String, TopicPolicy> merged = new TreeMap<>();
        selectCheckableBeans().stream()
                .collect(Collectors.groupingBy(NewTopic::name, TreeMap::new, Collectors.toList()))
                .forEach((name, same) -> adoptBeans(name, same).ifPresent(policy -> merged.put(name, policy)));
        this.policies = mergeWithProperties(merged);
    }

    /** Returns the beans of this admin. If they must all be left to Spring, adds the reason to {@code unchecked} and returns none. */
    private List<NewTopic> selectCheckableBeans() {
        List<NewTopic> selected = admin.select(found);
        if (admin.isOpaque() && !selected.isEmpty()) {
            unchecked.add(
                    "The NewTopic beans are left to " + admin.admin().getClass().getName()
                            + ", which is a proxy, or overrides how it connects or finds them.");
            return List.of();
        } else if (!selected.isEmpty() && sources.isRejected(admin.admin())) {
            // They have no effect without Quorate, so they must neither create a topic nor stop the application.
            unchecked.add("The NewTopic beans are left to KafkaAdmin, which cannot connect, because it lacks the"
                    + " security settings of the other clients. Set them under spring.kafka or spring.kafka.admin.");
            return List.of();
        }
        return selected;
    }

    private TopicPolicies mergeWithProperties(Map<String, TopicPolicy> merged) {
        try {
            TopicPolicies.Builder others = TopicPolicies.builder();
            merged.values().stream()
                    .filter(policy -> !propertyTopics.contains(policy.subject()))
                    .forEach(others::topic);
            return TopicPolicies.merge(List.of(
                    fromProperties.with(policy -> merged.getOrDefault(policy.subject(), policy)), others.build()));
        } catch (IllegalArgumentException e) {
            throw Refusals.newTopics(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Returns the policy for the {@code NewTopic} beans of one topic, merged with the properties, and records the bean in {@code beans}. If
     * the beans contradict each other or make no valid policy, adds the reason to {@code unchecked} and leaves them to Spring.
     */
    private Optional<TopicPolicy> adoptBeans(String name, List<NewTopic> same) {
        List<NewTopic> userBeans = same.stream()
                .filter(bean -> !NewTopicBeans.isForRetries(bean))
                .distinct()
                .toList();
        if (userBeans.size() > 1) {
            unchecked.add("Several NewTopic beans declare topic " + name + " differently.");
            return Optional.empty();
        }
        // Several listeners may have a retry bean for one topic, and the largest is the one that could add partitions.
        NewTopic bean = userBeans.isEmpty()
                ? Collections.max(same, Comparator.comparingInt(NewTopic::numPartitions))
                : userBeans.getFirst();
        try {
            TopicPolicy policy = NewTopicBeans.policy(bean);
            // A topic that the properties name is merged only with that entry, which overrides the bean. Any other
            // topic is merged with the patterns that match it, and the bean overrides them.
            for (TopicPolicy declared : fromProperties.policies()) {
                if (declared.appliesTo(name) && declared.topic().isPresent() == propertyTopics.contains(name)) {
                    policy = declared.topic().isPresent()
                            ? NewTopicBeans.merge(declared, policy)
                            : NewTopicBeans.merge(policy, declared);
                }
            }
            beans.put(name, bean);
            return Optional.of(policy);
        } catch (IllegalArgumentException e) {
            unchecked.add(String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }

    /** Each cluster of the application, the primary one first. */
    @SuppressWarnings("ReferenceEquality") // beans are compared by identity
    static List<ClusterTopics> of(QuorateProperties properties, ConfigurableApplicationContext context) {
        List<NewTopic> beans =
                properties.startup().newTopics() ? NewTopicBeans.find(context.getBeanFactory()) : List.of();
        DeclaredTopics declared = new DeclaredTopics(
                properties,
                context.getEnvironment(),
                beans.stream().map(NewTopic::name).collect(Collectors.toSet()));
        List<String> names = List.of(context.getBeanNamesForType(KafkaAdmin.class, false, false));
        declared.adminNames().stream()
                .filter(name -> !names.contains(name))
                .findFirst()
                .ifPresent(name -> {
                    throw Refusals.unknownAdmin(name, names);
                });
        KafkaAdmin primary = isPrimaryOnDemand(context.getBeanFactory())
                        && DeclaredTopics.isEmpty(declared.of(Set.of(DeclaredTopics.PRIMARY)))
                ? null
                : context.getBeanProvider(KafkaAdmin.class).getIfUnique();
        if (primary == null && !DeclaredTopics.isEmpty(declared.of(Set.of(DeclaredTopics.PRIMARY)))) {
            throw Refusals.noAdmin(names);
        }
        ClientSources sources = context.getBean(ClientSources.class);
        List<SpringAdmin> admins = new ArrayList<>();
        Set<String> primaryNames = new TreeSet<>(Set.of(DeclaredTopics.PRIMARY));
        if (primary != null) {
            admins.add(new SpringAdmin(DeclaredTopics.PRIMARY, primary));
        }
        for (String name : names) {
            // Do not create a lazy or scoped KafkaAdmin that no topic names.
            boolean unused = ApplicationBeans.isOnDemand(context.getBeanFactory(), name)
                    && !declared.adminNames().contains(name);
            if (!unused && context.getBean(name) instanceof KafkaAdmin admin) {
                if (admin == primary) {
                    primaryNames.add(name);
                } else {
                    admins.add(new SpringAdmin(name, admin));
                }
            }
        }
        List<ClusterTopics> clusters = new ArrayList<>();
        for (SpringAdmin admin : admins) {
            TopicPolicies policies = declared.of(admin.admin() == primary ? primaryNames : Set.of(admin.name()));
            Set<String> named = policies.topics();
            List<NewTopic> own = beans.stream()
                    .filter(bean -> named.contains(bean.name()) || belongsTo(admin, bean, admins))
                    .toList();
            clusters.add(new ClusterTopics(admin, policies, declared.entries().namedByVariables(), own, sources));
        }
        for (ClusterTopics cluster : clusters) {
            clusters.stream().filter(other -> other != cluster).forEach(cluster.others::add);
        }
        // Such a variable belongs to no cluster, so it is reported once, with the first one.
        declared.entries()
                .ineffective()
                .forEach(variable -> clusters.stream()
                        .limit(1)
                        .forEach(cluster -> cluster.unchecked.add("The environment variable " + variable
                                + " matches no declared topic and property, and has no effect.")));
        return clusters;
    }

    /** Whether asking for the primary or only {@code KafkaAdmin} would create one that the application may not need, or return a scoped proxy. */
    static boolean isPrimaryOnDemand(ConfigurableListableBeanFactory beans) {
        List<String> all = List.of(beans.getBeanNamesForType(KafkaAdmin.class, true, false));
        List<String> onDemand = all.stream()
                .filter(name -> ApplicationBeans.isOnDemand(beans, name))
                .toList();
        return onDemand.stream()
                .anyMatch(name -> onDemand.equals(all)
                        || beans.getMergedBeanDefinition(name).isPrimary());
    }

    /**
     * Whether the bean declares a topic of the admin's cluster, provided that the admin's own filter keeps it. A bean belongs to every
     * admin that may create it. If none of {@code all} does, it belongs to the primary one.
     */
    private static boolean belongsTo(SpringAdmin admin, NewTopic bean, List<SpringAdmin> all) {
        return admin.autoCreates()
                || admin.isOpaque()
                || (admin.name().equals(DeclaredTopics.PRIMARY)
                        && all.stream()
                                .noneMatch(other -> other.autoCreates()
                                        && !other.select(List.of(bean)).isEmpty()));
    }

    SpringAdmin admin() {
        return admin;
    }

    /** The topics of the application's other {@code KafkaAdmin} beans, which may be of the same cluster. */
    List<ClusterTopics> others() {
        return others;
    }

    boolean sharesAddressWith(ClusterTopics other) {
        return sources.own(admin.admin()).sharesAddressWith(sources.own(other.admin.admin()));
    }

    /** Whether the properties name or match the topic of a bean that the other {@code KafkaAdmin} may create. */
    boolean declaresBeanOf(ClusterTopics other) {
        return other.found.stream()
                .anyMatch(bean -> fromProperties.policies().stream().anyMatch(policy -> policy.appliesTo(bean.name())));
    }

    /** Returns the topics without the beans that the declarations of other {@code KafkaAdmin} beans have overruled by now. */
    ClusterTopics reread() {
        ClusterTopics again = new ClusterTopics(admin, fromProperties, namedByVariables, found, sources);
        again.others.addAll(others);
        return again;
    }

    /**
     * Returns the settings to connect with. The topics of {@code NewTopic} beans are created only with the settings of their
     * {@code KafkaAdmin}, so another client's settings are considered only if there are no such beans.
     */
    ClientSource connection() {
        return beans.isEmpty() ? sources.choose(admin.admin()) : sources.own(admin.admin());
    }

    TopicPolicies policies() {
        return policies;
    }

    /** Whether the {@code quorate.*} properties declare anything for this cluster, as opposed to {@code NewTopic} beans alone. */
    boolean hasProperties() {
        return !DeclaredTopics.isEmpty(fromProperties);
    }

    boolean isInProperties(String topic) {
        return propertyTopics.contains(topic);
    }

    boolean isNamedByVariable(String topic) {
        return namedByVariables.contains(topic) && isInProperties(topic);
    }

    Optional<NewTopic> bean(String topic) {
        return Optional.ofNullable(beans.get(topic));
    }

    Set<String> beanTopics() {
        return beans.keySet();
    }

    /** The topics that a {@code NewTopic} bean declares, and the properties do not. */
    Set<String> topicsOfBeansAlone() {
        return beans.keySet().stream().filter(topic -> !isInProperties(topic)).collect(Collectors.toSet());
    }

    /** The topics that the application may be able to use even if {@code source} may not describe them. */
    Set<String> topicsThatMayBeHiddenFrom(ClientSource source) {
        return sources.allClientsConnectAs(source) ? Set.of() : topicsOfBeansAlone();
    }

    /** Without the topics that only {@code @RetryableTopic} asks for. */
    Set<String> declaredTopics() {
        Set<String> topics = policies.topics();
        topics.removeIf(topic -> !isInProperties(topic)
                && bean(topic).filter(NewTopicBeans::isForRetries).isPresent());
        return topics;
    }

    /** The reasons why some declarations are not checked. {@link TopicsAtStart} logs them, or refuses the start for them. */
    List<String> unchecked() {
        return unchecked;
    }
}
