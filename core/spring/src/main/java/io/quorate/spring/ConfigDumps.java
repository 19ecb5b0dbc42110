// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import java.util.function.Supplier;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggingSystem;

/** Kafka logs all settings, some eighty lines, whenever it parses them: also for what lives for a moment. */
final class ConfigDumps {
    private ConfigDumps() {}

    /** Does something without these lines; {@code config} is a class of Kafka's such as {@code ProducerConfig}. */
    static synchronized <T> T without(Class<?> config, BeanFactory beans, Supplier<T> work) {
        LoggingSystem logging = beans.getBeanProvider(LoggingSystem.class).getIfAvailable();
        if (logging == null) {
            return work.get();
        }
        LoggerConfiguration before = logging.getLoggerConfiguration(config.getName());
        logging.setLogLevel(config.getName(), LogLevel.WARN);
        try {
            return work.get();
        } finally {
            logging.setLogLevel(config.getName(), before == null ? null : before.getConfiguredLevel());
        }
    }
}
