// SPDX-License-Identifier: Apache-2.0
package startup;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import java.time.Duration;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;
import org.apache.kafka.clients.admin.NewTopic;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import static org.assertj.core.api.Assertions.assertThat;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.util.ClassUtils;
import org.apache.kafka.common.config.types.Password;
import org.springframework.boot.test.context.runner.ContextConsumer;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

/** An application with Spring Boot's Kafka clients and the starter, on whichever line of Spring Boot is on the class path. */
record App(ApplicationContextRunner runner) {
    static App of(Map<String, Object> client, String... properties) {
        String otherLine = SpringBootVersion.getVersion().startsWith("3.") ? "Boot4" : "Boot3";
        Class<?>[] parts = ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                .filter(name -> (name.startsWith("io.quorate.") || name.endsWith(".KafkaAutoConfiguration")) && !name.contains(otherLine))
                .map(name -> ClassUtils.resolveClassName(name, null))
                .toArray(Class<?>[]::new);
        String[] connection = client.entrySet().stream()
                .map(entry -> (entry.getKey().equals("bootstrap.servers") ? "spring.kafka.bootstrap-servers" : "spring.kafka.properties." + entry.getKey())
                        + "=" + (entry.getValue() instanceof Password secret ? secret.value() : entry.getValue()))
                .toArray(String[]::new);
        return new App(new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(parts)).withPropertyValues(connection))
                .with("quorate.health.enabled=false")
                .with(properties);
    }

    App with(String... properties) {
        return new App(runner.withPropertyValues(properties));
    }

    App with(Class<?> configuration) {
        return new App(runner.withUserConfiguration(configuration));
    }

    App with(NewTopic topic) {
        return bean("topic" + System.identityHashCode(topic), NewTopic.class, topic);
    }

    <T> App bean(String name, Class<T> type, T bean) {
        return new App(runner.withBean(name, type, () -> bean));
    }

    App withVariable(String name, String value) {
        return new App(runner.withInitializer(context -> context.getEnvironment().getPropertySources()
                .addFirst(new SystemEnvironmentPropertySource("test-systemEnvironment", Map.of(name, value)))));
    }

    App withHealth() {
        return with("quorate.health.enabled=true", "quorate.health.interval=500ms");
    }

    /** Returns what Quorate logged. */
    String starts() {
        return starts(context -> {});
    }

    String starts(ContextConsumer<ApplicationContext> running) {
        return run(context -> {
            assertThat(context).hasNotFailed();
            running.accept(context);
        });
    }

    /** Returns the messages of the failure and its causes. */
    String fails() {
        StringBuilder messages = new StringBuilder();
        run(context -> {
            assertThat(context).hasFailed();
            Stream.iterate(context.getStartupFailure(), Objects::nonNull, Throwable::getCause).forEach(messages::append);
        });
        return messages.toString();
    }

    private String run(ContextConsumer<AssertableApplicationContext> check) {
        LoggerContext logging = (LoggerContext) LoggerFactory.getILoggerFactory();
        logging.getLogger("ROOT").setLevel(Level.WARN);
        logging.getLogger("io.quorate").setLevel(Level.INFO);
        LOG.clear();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                LOG.add(event.getLevel() + " " + event.getFormattedMessage());
            }
        };
        appender.start();
        logging.getLogger("io.quorate").addAppender(appender);
        try {
            runner.run(check);
        } finally {
            logging.getLogger("io.quorate").detachAppender(appender);
        }
        return log();
    }

    private static final List<String> LOG = new CopyOnWriteArrayList<>();

    /** What Quorate has logged in the current or last run. */
    static String log() {
        return String.join("\n", LOG);
    }

    /** Such as {@code UP {reason=...}}. The types differ between the lines. */
    static String health(ApplicationContext context) throws ReflectiveOperationException {
        Object indicator = context.getBean("quorateHealthIndicator");
        return indicator.getClass().getInterfaces()[0].getMethod("health").invoke(indicator).toString();
    }

    static void eventually(ThrowingRunnable assertion) {
        Awaitility.await().pollInSameThread().pollDelay(Duration.ZERO).atMost(Duration.ofMinutes(1)).ignoreExceptions().untilAsserted(assertion);
    }
}
