// SPDX-License-Identifier: Apache-2.0
package io.quorate.conditions;

import io.quorate.spring.QuorateAutoConfiguration;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.springframework.beans.BeansException;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.kafka.core.KafkaAdmin;

/** Starts and stops an application that has a {@code KafkaAdmin} and one {@code NewTopic} bean. */
final class SpringApplication {
    private SpringApplication() {}

    static Result withStarter(Map<String, Object> client, NewTopic topic, Map<String, Object> properties) {
        return start(client, topic, context -> {
            context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("test", properties));
            context.register(QuorateAutoConfiguration.class);
        });
    }

    static Result plain(Map<String, Object> client, NewTopic topic) {
        return start(client, topic, context -> {});
    }

    private static Result start(
            Map<String, Object> client, NewTopic topic, Consumer<AnnotationConfigApplicationContext> setUp) {
        KafkaAdmin admin = new KafkaAdmin(client);
        // By default, it would log a failure and let the application start without its topic.
        admin.setFatalIfBrokerNotAvailable(true);
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
            context.registerBean(KafkaAdmin.class, () -> admin);
            context.registerBean(NewTopic.class, () -> topic);
            setUp.accept(context);
            context.refresh();
            return Result.of(true, "");
        } catch (BeansException | IllegalStateException e) {
            return Result.of(
                    false,
                    Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
                            .toList()
                            .toString());
        }
    }
}
