// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.util.ReflectionUtils;

/** A {@code KafkaAdmin} bean and its settings. Most have no getter, so they are read from its fields. */
record SpringAdmin(String name, KafkaAdmin admin) {
    /**
     * Keeps {@code KafkaAdmin} from topics that are already checked or that must not be created yet, and from {@link OverruledBeans}.
     *
     * @param overruled by the name of the {@code KafkaAdmin} whose declarations overrule the beans
     */
    private record Filter(
            Predicate<NewTopic> own, Predicate<String> withheld, Map<String, Predicate<NewTopic>> overruled)
            implements Predicate<NewTopic> {
        @Override
        public boolean test(NewTopic topic) {
            return !withheld.test(topic.name())
                    && overruled.values().stream().noneMatch(beans -> beans.test(topic))
                    && own.test(topic);
        }
    }

    /** A mock, a proxy, or a subclass that finds its own beans or makes its own client. Its beans are left to it. */
    boolean isOpaque() {
        return ownFilter().isEmpty()
                || Stream.of("newTopics", "createAdmin", "getAdminConfig")
                        .map(method -> ReflectionUtils.findMethod(admin.getClass(), method))
                        .anyMatch(method -> method != null && method.getDeclaringClass() != KafkaAdmin.class);
    }

    /** The beans that it would create, without those that the declarations of another {@code KafkaAdmin} overrule. */
    List<NewTopic> select(List<NewTopic> beans) {
        Map<String, Predicate<NewTopic>> ofOthers = new HashMap<>(overruled());
        ofOthers.remove(name);
        return beans.stream()
                .filter(ownFilter().orElse(topic -> true))
                .filter(bean -> ofOthers.values().stream().noneMatch(overruled -> overruled.test(bean)))
                .toList();
    }

    boolean autoCreates() {
        return isSet("autoCreate");
    }

    boolean modifiesConfigs() {
        return isSet("modifyTopicConfigs");
    }

    boolean failsFast() {
        return isSet("fatalIfBrokerNotAvailable");
    }

    /** Keeps the {@code KafkaAdmin} from creating or modifying these topics. Each call replaces the previous selection. */
    void withhold(Predicate<String> topics) {
        changeFilter(old -> new Filter(old.own(), topics, old.overruled()));
    }

    /**
     * Keeps these beans from the {@code KafkaAdmin}, even after {@link #release}. Each call replaces the previous selection of {@code declaring},
     * which is this admin or another one of its cluster.
     */
    void overrule(SpringAdmin declaring, Predicate<NewTopic> beans) {
        changeFilter(old -> {
            Map<String, Predicate<NewTopic>> overruled = new HashMap<>(old.overruled());
            overruled.put(declaring.name(), beans);
            return new Filter(old.own(), old.withheld(), Map.copyOf(overruled));
        });
    }

    boolean isOverruledBy(SpringAdmin declaring) {
        return overruled().containsKey(declaring.name());
    }

    private Map<String, Predicate<NewTopic>> overruled() {
        return filter().map(Filter::overruled).orElse(Map.of());
    }

    private void changeFilter(UnaryOperator<Filter> change) {
        // The background checks of two admins may change the same filter.
        synchronized (SpringAdmin.class) {
            filter().map(change).ifPresent(admin::setCreateOrModifyTopic);
        }
    }

    /** Withholds no topic any more, so that a later {@code initialize()} gets every bean that is not overruled. */
    void release() {
        withhold(topic -> false);
    }

    private Optional<Predicate<NewTopic>> ownFilter() {
        return filter().map(Filter::own);
    }

    @SuppressWarnings("unchecked") // the type of the field
    private Optional<Filter> filter() {
        return field(KafkaAdmin.class, "createOrModifyTopic", admin)
                .map(filter -> filter instanceof Filter ours
                        ? ours
                        : new Filter((Predicate<NewTopic>) filter, topic -> false, Map.of()));
    }

    private boolean isSet(String flag) {
        return field(KafkaAdmin.class, flag, admin).filter(Boolean.TRUE::equals).isPresent();
    }

    static Optional<Object> field(Class<?> type, String name, Object bean) {
        Field field = ReflectionUtils.findField(type, name);
        return field != null && field.trySetAccessible()
                ? Optional.ofNullable(ReflectionUtils.getField(field, bean))
                : Optional.empty();
    }
}
