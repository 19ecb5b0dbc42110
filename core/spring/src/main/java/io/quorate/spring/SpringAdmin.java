// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import java.lang.reflect.Field;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.util.ReflectionUtils;

/** A {@code KafkaAdmin} bean and its settings. Most have no getter, so they are read from its fields. */
record SpringAdmin(String name, KafkaAdmin admin) {
    /** Keeps {@code KafkaAdmin} from topics that are already checked or that must not be created yet, and from {@link OverruledBeans}. */
    private record Filter(Predicate<NewTopic> own, Predicate<String> withheld, Predicate<NewTopic> overruled)
            implements Predicate<NewTopic> {
        @Override
        public boolean test(NewTopic topic) {
            return !withheld.test(topic.name()) && !overruled.test(topic) && own.test(topic);
        }
    }

    /** A mock, a proxy, or a subclass that finds its own beans or makes its own client. Its beans are left to it. */
    boolean isOpaque() {
        return ownFilter().isEmpty()
                || Stream.of("newTopics", "createAdmin", "getAdminConfig")
                        .map(method -> ReflectionUtils.findMethod(admin.getClass(), method))
                        .anyMatch(method -> method != null && method.getDeclaringClass() != KafkaAdmin.class);
    }

    /** The beans that it would create. */
    List<NewTopic> select(List<NewTopic> beans) {
        return beans.stream().filter(ownFilter().orElse(topic -> true)).toList();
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
        filter().ifPresent(old -> admin.setCreateOrModifyTopic(new Filter(old.own(), topics, old.overruled())));
    }

    /** Keeps these beans from the {@code KafkaAdmin}, even after {@link #release}. Each call replaces the previous selection. */
    void overrule(Predicate<NewTopic> beans) {
        filter().ifPresent(old -> admin.setCreateOrModifyTopic(new Filter(old.own(), old.withheld(), beans)));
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
                        : new Filter((Predicate<NewTopic>) filter, topic -> false, bean -> false));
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
