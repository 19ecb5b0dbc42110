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
    /** Keeps {@code KafkaAdmin} from topics that are already checked, or that must not be created yet. */
    private record Filter(Predicate<NewTopic> own, Predicate<String> withheld) implements Predicate<NewTopic> {
        @Override
        public boolean test(NewTopic topic) {
            return !withheld.test(topic.name()) && own.test(topic);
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
        ownFilter().ifPresent(own -> admin.setCreateOrModifyTopic(new Filter(own, topics)));
    }

    /** Restores its own filter, so that a later {@code initialize()} works as without Quorate. */
    void release() {
        ownFilter().ifPresent(admin::setCreateOrModifyTopic);
    }

    @SuppressWarnings("unchecked") // the type of the field
    private Optional<Predicate<NewTopic>> ownFilter() {
        return field(KafkaAdmin.class, "createOrModifyTopic", admin)
                .map(filter -> filter instanceof Filter ours ? ours.own() : (Predicate<NewTopic>) filter);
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
