// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import java.util.function.Supplier;
import org.apache.kafka.common.config.AbstractConfig;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggingSystem;

/**
 * Suppresses the dump of all settings, some eighty lines, that Kafka logs whenever it parses a client's configuration. Used for the audit
 * and for the first client of each connection of the start-up check. Clients that the connection creates later still log their settings.
 */
final class ConfigDumps {
    private ConfigDumps() {}

    /**
     * Runs {@code work} with the logger of the dump set to WARN. That is the logger of {@code config}, such as {@code ProducerConfig}, in
     * kafka-clients 3, and that of {@code AbstractConfig} in later versions.
     */
    static synchronized <T> T without(Class<?> config, BeanFactory beans, Supplier<T> work) {
        LoggingSystem logging = beans.getBeanProvider(LoggingSystem.class).getIfAvailable();
        return logging == null
                ? work.get()
                : quietly(logging, config, () -> quietly(logging, AbstractConfig.class, work));
    }

    private static <T> T quietly(LoggingSystem logging, Class<?> logger, Supplier<T> work) {
        LoggerConfiguration before = logging.getLoggerConfiguration(logger.getName());
        logging.setLogLevel(logger.getName(), LogLevel.WARN);
        try {
            return work.get();
        } finally {
            logging.setLogLevel(logger.getName(), before == null ? null : before.getConfiguredLevel());
        }
    }
}
